#include "client/home/quorum_link.h"

#include <algorithm>

#include "crypto/base/base64url.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"
#include "proto/wire/cards.h"

namespace quorate::home {
namespace {

constexpr std::string_view link_prefix = "qr1-";
constexpr std::size_t link_checksum_size = 4;
constexpr std::size_t max_link_field_size = 300;

Bytes link_body(const QuorumLink& link) {
  encoding::Writer out;
  out.str(link.roster.quorum)
      .text(link.domain)
      .raw(link.followed_root)
      .count(link.host_authorities.size());
  for (const ssh::PublicKey& key : link.host_authorities) out.blob(key.blob());
  out.count(link.roster.nodes.size());
  for (const RosterNode& node : link.roster.nodes)
    out.str(node.name)
        .text(node.operator_name)
        .text(node.address.text())
        .raw(node.identity.bytes())
        .raw(node.cosigner.bytes());
  return std::move(out).bytes();
}

Result<RosterNode> read_link_node(encoding::Reader& in) {
  QUORATE_TRY(std::string name, in.name("a node's name"));
  QUORATE_TRY(std::string operator_name, in.text(max_link_field_size, "an operator"));
  QUORATE_TRY(const std::string written, in.text(max_link_field_size, "an address"));
  QUORATE_TRY(Address address, parse_address(written));
  QUORATE_TRY(const ed25519::Point identity, in.point("an identity"));
  QUORATE_TRY(const ed25519::Point cosigner, in.point("a cosigner"));
  return RosterNode{std::move(name), std::move(operator_name), std::move(address), identity,
                    cosigner};
}

Result<QuorumLink> decode_link(std::string_view digits) {
  QUORATE_TRY(const Bytes bytes, from_base64url(digits));
  encoding::Reader in(bytes);
  QuorumLink link{};
  QUORATE_TRY(link.roster.quorum, in.name("the quorum"));
  QUORATE_TRY(link.domain, in.text(max_link_field_size, "the domain"));
  // It becomes a pattern in known_hosts.
  if (link.domain.empty() || !is_made_of(link.domain, Letters::lower_case, ".-"))
    return fail(Code::malformed, "no domain");
  QUORATE_TRY(link.followed_root, in.array<32>("the root"));
  QUORATE_TRY(const std::uint16_t keys, in.count(UINT8_MAX, "host CAs"));
  for (std::uint16_t i = 0; i < keys; ++i) {
    QUORATE_TRY(const ByteView blob, in.blob(ssh::public_blob_limit, "a host CA"));
    QUORATE_TRY(ssh::PublicKey key, ssh::PublicKey::parse(blob));
    link.host_authorities.push_back(std::move(key));
  }
  QUORATE_TRY(const std::uint16_t nodes, in.count(roster_nodes_limit, "nodes"));
  for (std::uint16_t i = 0; i < nodes; ++i) {
    QUORATE_TRY(RosterNode node, read_link_node(in));
    link.roster.nodes.push_back(std::move(node));
  }
  QUORATE_CHECK(parse_roster(format(link.roster), "the link"));
  return link;
}

}  // namespace

bool is_link(std::string_view text) {
  return text.starts_with(link_prefix) && text.find_first_of("./") == std::string_view::npos;
}

std::string format(const QuorumLink& link) {
  Bytes bytes = link_body(link);
  const encoding::Hash hash = encoding::hash("link", bytes);
  append(bytes, ByteView(hash).first(link_checksum_size));
  return std::string(link_prefix) + to_base64url(bytes);
}

Result<QuorumLink> parse_link(std::string_view text) {
  std::string compact = text::tidied(text).value_or("");
  std::erase_if(compact, [](char c) { return c == ' ' || c == '\n'; });
  if (compact.starts_with(link_prefix)) {
    Result<QuorumLink> link = decode_link(compact.substr(link_prefix.size()));
    if (link && format(*link) == compact) return link;
  }
  return fail(Code::usage,
              "the quorum's link is incomplete or damaged; copy the whole string that begins with "
              "qr1-, which `quorate link` prints for an operator");
}

std::string check_code(const QuorumLink& link) {
  return wire::check_code(encoding::hash("link", link_body(link)));
}

}  // namespace quorate::home

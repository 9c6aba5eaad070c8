#include "client/rpc/description.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/rpc/answer.h"
#include "client/rpc/round.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/encoding/layout.h"
#include "proto/ledger/salted_hash.h"
#include "proto/statement/canonical_json.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::rpc {
namespace {

using nlohmann::json;

constexpr int max_roots = 64;

Result<Description> description_of(const wire::v1::Answer& answer, const home::RosterNode& node) {
  QUORATE_CHECK(expect_body(answer, wire::v1::Answer::kDescription));
  return decode(answer.description(), node);
}

constexpr int max_profiles = 64;

Error malformed(const std::string& detail) {
  return {Code::malformed, "its description of access statements has " + detail};
}

// The whole text is hashed, and few of its fields are looked at: those of later versions may be
// more.
Result<AccessProfile> read_profile(const wire::v1::AccessProfile& message) {
  const ByteView text = wire::view(message.profile());
  QUORATE_TRY(const json profile, statement::parse_canonical(text));
  const json access = profile.value("access", json());
  const auto name = profile.find("name");
  if (name == profile.end() || !name->is_string() || !access.is_object()) {
    return Unexpected(malformed("a profile without a name or rules"));
  }
  const auto subject = access.find("subject");
  const auto max_lifetime = access.find("max_life");
  if (subject == access.end() || !subject->is_string() || max_lifetime == access.end() ||
      !max_lifetime->is_number_unsigned()) {
    return Unexpected(malformed("a profile without a subject or a maximum lifetime"));
  }
  AccessProfile out{message.root(), name->get<std::string>(), to_hex(ledger::profile_hash(text)),
                    subject->get<std::string>(), max_lifetime->get<std::uint64_t>()};
  if (!encoding::is_name(out.root) || !encoding::is_name(out.name)) {
    return Unexpected(malformed("a profile or root with an invalid name"));
  }
  if (!access.contains("version")) return out;
  try {
    access.at("audiences").get_to(out.audiences);
    access.at("resources").get_to(out.resources);
    access.at("actions").get_to(out.actions);
    const json& requester = profile.at("requester");
    requester.at("groups").get_to(out.groups);
    if (requester.contains("client")) {
      requester.at("client").at("url").get_to(out.client_url);
      requester.at("client").at("id").get_to(out.client_id);
    }
  } catch (const json::exception&) {
    return Unexpected(malformed("a profile of version 2 that is incomplete"));
  }
  out.issuer = printable(message.issuer());
  out.is_foreign = message.foreign() != 0;
  return out;
}

}  // namespace

Result<Description> decode(const wire::v1::Description& message, const home::RosterNode& node) {
  QUORATE_TRY(Description out, decode_to_show(message, node));
  if (const wire::v1::Fault* const fault = wire::fault_in_place_of_ledger(message))
    return fail(Code::ledger_unavailable, printable(fault->code() + ": " + fault->words()));
  return out;
}

Result<Description> decode_to_show(const wire::v1::Description& message,
                                   const home::RosterNode& node) {
  if (!std::ranges::equal(wire::view(message.identity()), node.identity.bytes())) {
    return fail(Code::not_pinned, "it reports an identity key other than that of its connection");
  }
  Description out;
  out.name = printable(message.name());
  out.operator_name = printable(message.operator_());
  out.version = printable(message.version());
  out.custody = printable(message.custody());
  out.custody_state = printable(message.custody_state());
  QUORATE_TRY(out.policies, wire::read_array<32>(message.policies(),
                                                 "the hash of its policies is not 32 bytes long"));
  out.policy_error = printable(message.policy_trouble());
  out.checkpoint = message.checkpoint();
  out.rude = printable(message.rude());
  if (message.has_access()) {
    QUORATE_TRY(out.access, decode(message.access()));
  }
  if (message.roots_size() > max_roots) {
    return fail(Code::malformed,
                "it describes more roots than a node can have (" + std::to_string(max_roots) + ")");
  }
  for (const wire::v1::Root& root : message.roots()) {
    Bytes bytes = wire::copied(root.record());
    QUORATE_TRY(ceremony::EpochRecord record, ceremony::decode_epoch_record(bytes));
    QUORATE_TRY(ceremony::RootLifecycle lifecycle, wire::decode(root));
    out.roots.push_back({std::move(bytes), std::move(record),
                         OpenEnum<wire::RootState>::from_text(printable(root.state())),
                         std::move(lifecycle)});
  }
  out.features.insert(message.features().begin(), message.features().end());
  QUORATE_TRY(out.health, wire::decode(message.health()));
  if (message.has_details()) {
    QUORATE_TRY(out.details, wire::decode(message.details()));
  }
  if (static_cast<std::size_t>(message.cards_size()) > home::roster_nodes_limit)
    return fail(Code::malformed, "it sent more node cards than a quorum can have nodes (" +
                                     std::to_string(home::roster_nodes_limit) + ")");
  QUORATE_TRY(out.cards, wire::decode(message.cards()));
  out.refresh_every_s = message.refresh_every_s();
  for (const wire::v1::Waiting& waiting : message.waiting()) {
    QUORATE_TRY(out.waiting.emplace_back(), wire::decode(waiting));
  }
  for (const wire::v1::Ceremony& open : message.ceremonies()) {
    Bytes bytes = wire::copied(open.proposal());
    QUORATE_TRY(ceremony::Proposal proposal, ceremony::decode_proposal(bytes));
    out.ceremonies.push_back({std::move(bytes), std::move(proposal),
                              OpenEnum<wire::CeremonyState>::from_text(printable(open.state()))});
  }
  return out;
}

std::vector<Question> describe_questions(const NodeConnections& quorum) {
  std::vector<Question> questions;
  for (const auto& link : quorum.links()) {
    wire::v1::Ask call;
    call.mutable_describe();
    questions.push_back({link.get(), std::move(call)});
  }
  return questions;
}

NodeDescription description_from(const Link& link, const Result<wire::v1::Answer>& answer) {
  if (!answer) return {link.node(), Unexpected<Error>(answer.error())};
  NodeDescription out{link.node(), description_of(*answer, link.node())};
  if (out.description) out.description->protocol = link.protocol();
  return out;
}

std::vector<NodeDescription> descriptions(const NodeConnections& quorum, const Answers& answers) {
  std::vector<NodeDescription> out;
  for (std::size_t i = 0; i < answers.size(); ++i)
    out.push_back(description_from(*quorum.links()[i], answers[i]));
  return out;
}

std::vector<NodeDescription> describe(NodeConnections& quorum, Milliseconds timeout,
                                      WaitPolicy wait_policy) {
  return descriptions(quorum, call_all(quorum, describe_questions(quorum), timeout, wait_policy));
}

std::vector<home::Described> heard(const std::vector<NodeDescription>& answers) {
  std::vector<home::Described> out;
  for (const NodeDescription& answer : answers) {
    if (!answer.description) continue;
    home::Described described{answer.node.identity, {}};
    for (const DescribedRoot& root : answer.description->roots) {
      described.records.push_back(root.bytes);
      if (root.lifecycle.is_imported()) described.imported.push_back(root.record.root_id());
    }
    out.push_back(std::move(described));
  }
  return out;
}

Result<AccessConstraints> decode(const wire::v1::AccessTerms& message) {
  AccessConstraints out;
  out.list = message.list();
  out.list_number = message.list_number();
  out.bundle_version = message.bundle_version();
  if (!out.list.empty() && !encoding::is_name(out.list)) {
    return Unexpected(malformed("a revocation list with an invalid name"));
  }
  const ByteView bundle = wire::view(message.bundle());
  if (bundle.size() != (out.bundle_version > 0 ? sizeof(encoding::Hash) : 0)) {
    return Unexpected(malformed("a trust bundle with an invalid hash"));
  }
  out.bundle_sha256 = to_hex(bundle);
  if (message.profiles_size() > max_profiles) {
    return Unexpected(
        malformed("more profiles than a node can have (" + std::to_string(max_profiles) + ")"));
  }
  for (const wire::v1::AccessProfile& profile : message.profiles()) {
    QUORATE_TRY(AccessProfile read, read_profile(profile));
    out.profiles.push_back(std::move(read));
  }
  for (const wire::v1::AccessProfile& profile : message.profiles_v2()) {
    QUORATE_TRY(out.profiles_v2.emplace_back(), read_profile(profile));
  }
  return out;
}

}  // namespace quorate::rpc

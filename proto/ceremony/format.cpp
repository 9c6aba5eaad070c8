#include "proto/ceremony/format.h"
#include "proto/ceremony/handover.h"

#include <algorithm>
#include <array>
#include <ctime>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/strings.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/retirement.h"
#include "proto/ssh/sshsig.h"
#include "proto/x509/fields.h"

namespace quorate::ceremony {

namespace {

std::string line(std::string label, const std::string& text) {
  label.resize(std::max<std::size_t>(9, label.size() + 1), ' ');
  return text.empty() ? "" : "  " + label + text + "\n";
}

// The members of `member_set` that `but` does not have.
std::string format_members(const MemberSet& member_set, const MemberSet& but, const Names& names) {
  std::vector<std::string> known;
  std::vector<std::string> unknown;
  for (const Member& member : member_set.members) {
    if (but.find(member.identity) != nullptr) continue;
    if (const auto named = names.nodes.find(member.identity); named != names.nodes.end()) {
      known.push_back(named->second);
    } else {
      unknown.push_back("UNKNOWN " + to_hex(member.identity.bytes()));
    }
  }
  // Roots number the same members differently, and must still look alike.
  std::ranges::sort(known);
  std::ranges::sort(unknown);
  known.insert(known.end(), unknown.begin(), unknown.end());
  return joined(known);
}

std::string format_quorum(const MemberSet& member_set, const Names& names) {
  return "any " + std::to_string(member_set.threshold) + " of " +
         format_members(member_set, {}, names);
}

std::string format_signers(std::string_view name_space, ByteView body,
                           const std::vector<Bytes>& administrators, const Names& names) {
  std::string text;
  for (const Bytes& blob : administrators) {
    const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(blob);
    if (!signature || !ssh::verify(*signature, name_space, body)) continue;
    const std::string fingerprint = signature->key.fingerprint();
    const auto named = names.people.find(fingerprint);
    text += text.empty() ? "" : ", ";
    text += named != names.people.end() ? named->second : fingerprint;
  }
  return text;
}

std::string title_of(Kind kind) {
  switch (kind) {
    case Kind::create: return "creation of a root";
    case Kind::refresh: return "refresh: new shares for the same members";
    case Kind::reshare: return "reshare: new shares of the same key";
    case Kind::import: return "import of a key that is in use";
    case Kind::deal: return "dealing of a new RSA key";
  }
  QUORATE_INVARIANT(false);
}

std::string formatted(const Proposal& proposal, const Names& names) {
  std::string text =
      title_of(proposal.kind) + "; good until " + format_minute(proposal.not_after) + "\n";
  text += line("root", proposal.root + ", purpose " + proposal.purpose +
                           (proposal.follows_import ? ", imported" : ""));
  if (const auto terms = x509::decode_terms(proposal.terms)) {
    for (const auto& [field, value] : describe(*terms)) text += line(field, value);
  }
  if (proposal.has_rsa_dealer()) {
    text += line("key",
                 "RSA of " + std::to_string(proposal.modulus_bits) + " bits" +
                     (proposal.makes_key() ? "" : ", root id " + to_hex(proposal.imported_rsa_id)));
    text += line("dealer", in_groups(proposal.base.members.front().identity.bytes()));
    text +=
        line("", "whoever deals can keep the key: compare 40 digits with the dealer's own screen");
  } else if (proposal.kind != Kind::create) {
    text += line("key", base_of(proposal).public_key().fingerprint() +
                            "   compare it with the one that is in use");
    text += line("before", proposal.kind == Kind::import
                               ? "one holder, who will still be able to sign alone"
                               : format_quorum(proposal.base, names));
  }
  text += line("after", format_quorum(proposal.target, names));
  if (proposal.kind == Kind::reshare) {
    text += line("leaves", format_members(proposal.base, proposal.target, names));
    text += line("comes", format_members(proposal.target, proposal.base, names));
    if (!is_part_of(proposal)) {
      text +=
          line("WARNING",
               "there is no hand-over: the new members may forget revocations, released names and "
               "retirements");
    }
  }
  if (std::ranges::any_of(proposal.target.members, [&](const Member& member) {
        return !names.nodes.contains(member.identity);
      })) {
    text +=
        line("WARNING",
             "a node that has no name here gets a share: ask its operator for its identity key");
  }
  return text;
}

std::string formatted(const Retirement& retirement, const Names& names) {
  const auto named = names.roots.find(retirement.root_id);
  const std::string root = line(
      "root", named != names.roots.end() ? named->second : "UNKNOWN " + to_hex(retirement.root_id));
  const std::string from = format_minute(retirement.from);
  const std::string until = format_minute(retirement.until);
  switch (retirement.what) {
    case Retirement::What::retire:
      return "retirement of a root, for good\n" + root + line("from", from + " it signs nothing") +
             line("at", until + ", or after the node's `retire_wait`, the share is DESTROYED");
    case Retirement::What::drill:
      return "drill: who still relies on this root?\n" + root +
             line("from", from + " it signs nothing") + line("at", until + " it signs again");
    case Retirement::What::take_back:
      return "taking a retirement or drill back\n" + root + line("from", from) +
             line("until", until);
  }
  QUORATE_INVARIANT(false);
}

}  // namespace

Result<Shown> show(ByteView body, const std::vector<Bytes>& administrators, const Names& names) {
  const auto format_document = [&](const auto& document, std::string_view name_space) {
    return Shown{id(document),
                 formatted(document, names) +
                     line("asked by", format_signers(name_space, body, administrators, names)) +
                     line("ceremony", to_hex(id(document)))};
  };
  if (const auto retirement = decode_retirement(body))
    return format_document(*retirement, retire_namespace);
  QUORATE_TRY(const Proposal proposal, decode_proposal(body));
  QUORATE_CHECK(check(proposal));
  return format_document(proposal, proposal_namespace);
}

std::string in_groups(const ByteArray<32>& bytes) {
  std::string text;
  for (std::size_t i = 0; i < bytes.size(); i += 2)
    text += (i == 0 ? "" : " ") + to_hex(ByteView(bytes).subspan(i, 2));
  return text;
}

std::string without_groups(std::string_view typed) {
  std::string digits;
  for (const char c : typed) {
    if (std::string_view(" \t\r\n:-").find(c) == std::string_view::npos)
      digits += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return digits;
}

std::string short_id(const Id& id) { return to_hex(ByteView(id).first(4)); }

std::string format_minute(std::uint64_t time_s) {
  const auto seconds = static_cast<std::time_t>(time_s);
  std::tm parts{};
  std::array<char, 40> text{};
  if (seconds < 0 || gmtime_r(&seconds, &parts) == nullptr) return std::to_string(time_s);
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M UTC", &parts)};
}

}  // namespace quorate::ceremony

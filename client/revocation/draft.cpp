#include "client/revocation/draft.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "proto/statement/canonical_json.h"
#include "proto/x509/terms.h"

namespace quorate::trust {

using nlohmann::json;

namespace {

constexpr std::string_view head =
    "# What the next trust bundle says: `quorate trust propose` makes it from this file.\n"
    "life = \"90d\"\n";

// Texts and lists of texts of JSON are written as TOML writes them.
std::string line(const std::string& key, const json& value) {
  return key + " = " + value.dump() + "\n";
}

std::string head_of(const json& update, const json& root, const json& list) {
  return std::string(head) + line("update", update) + "\n[revocation]\n" + line("root", root) +
         line("list", list);
}

std::string known_root(const std::string& name, const std::string& operator_name) {
  return "[[root]]\n" + line("name", name) + line("operator", operator_name);
}

std::string commented(const std::string& text) {
  std::string out;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    out += "# " + text.substr(begin, end - begin) + "\n";
    begin = end + 1;
  }
  return out;
}

// The first of that purpose; what is not there yet has to be made.
std::string root_for(const std::vector<ceremony::EpochRecord>& known, std::string_view purpose) {
  const auto found = std::ranges::find(known, purpose, &ceremony::EpochRecord::purpose);
  return found == known.end() ? std::string(purpose) + "-root" : found->root;
}

std::string first_draft(const std::vector<ceremony::EpochRecord>& known,
                        const std::string& operator_name) {
  std::string out =
      head_of("1 of (" + root_for(known, "bundle") + ")", root_for(known, "revocation"), "revoked");
  for (const ceremony::EpochRecord& record : known) {
    if (record.purpose != x509::root_purpose) out += "\n" + known_root(record.root, operator_name);
  }
  return out;
}

// After a reshare. Whether anything changed.
bool update_members(json& root, const std::vector<ceremony::EpochRecord>& known) {
  if (!root.contains("t")) return false;
  const json before = root;
  for (const ceremony::EpochRecord& record : known) {
    if (root["key"] != to_hex(record.root_id())) continue;
    root["t"] = record.members.threshold;
    root["members"] = json::array();
    for (const ceremony::Member& member : record.members.members) {
      root["members"].push_back(to_hex(member.identity.bytes()));
    }
  }
  return root != before;
}

}  // namespace

std::string draft(const attestation::TrustChain::Link* before,
                  const std::vector<ceremony::EpochRecord>& known,
                  const std::string& operator_name) {
  if (before == nullptr) return first_draft(known, operator_name);
  const auto bundle = statement::parse_canonical(before->envelope.payload);
  if (!bundle) return first_draft(known, operator_name);  // never: the chain has read it
  std::string out = head_of((*bundle)["rules"]["update"], (*bundle)["revocation"]["root"],
                            (*bundle)["revocation"]["list"]);
  for (json root : (*bundle)["roots"]) {
    out += "\n[[root]]\n" + line("name", root["name"]);
    if (update_members(root, known)) out += "# t or members have changed since the last bundle\n";
    for (const auto& [key, value] : root.items()) {
      if (key != "name") out += line(key, value);
    }
  }
  for (const ceremony::EpochRecord& record : known) {
    if (record.purpose == x509::root_purpose || before->contents.find(record.root) != nullptr)
      continue;
    out += "\n" + commented(known_root(record.root, operator_name));
  }
  return out;
}

std::string on_screen(const attestation::TrustChain::Link& proposed) {
  std::string out = draft(&proposed, {}, "");
  std::ranges::replace_if(
      out, [](char c) { return c != '\n' && (c < 0x20 || c > 0x7e); }, '?');
  return out;
}

}  // namespace quorate::trust

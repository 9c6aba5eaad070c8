#include "client/revocation/next_bundle.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "platform/text/settings.h"
#include "proto/oidc/provider_keys.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/canonical_json.h"
#include "proto/x509/fields.h"

namespace quorate::revocation {

using nlohmann::json;
using settings::Section;

namespace {

bool fits_bundle(const ceremony::EpochRecord& record) {
  return record.purpose != x509::root_purpose && record.algorithm() == ceremony::Algorithm::ed25519;
}

constexpr std::uint64_t default_lifetime_s = std::uint64_t{90} * 24 * 60 * 60;

void fill_in(json& root, const ceremony::EpochRecord& record) {
  json members = json::array();
  for (const ceremony::Member& member : record.members.members) {
    members.push_back(to_hex(member.identity.bytes()));
  }
  root["type"] = "ed25519";
  root["key"] = to_hex(record.root_id());
  root["t"] = record.members.threshold;
  root["members"] = std::move(members);
}

Status take_provider(Section& section, const ReadFile& read, json& root) {
  QUORATE_TRY(const std::string issuer, section.text("issuer"));
  QUORATE_TRY(const std::string audience, section.text("audience"));
  QUORATE_TRY(std::string jwks, section.text("jwks"));
  if (!jwks.starts_with('{')) {
    QUORATE_TRY(jwks, read(jwks));
  }
  // Without this check, a bundle could be signed with keys that gateways cannot parse.
  if (const auto keys = oidc::KeySet::parse(jwks); !keys)
    return section.expected("jwks", "a JWK set (" + keys.error().message + ")");
  root["issuer"] = issuer;
  root["audience"] = audience;
  root["jwks"] = jwks;
  return Done{};
}

Result<json> read_root(Section& section, const BundleInputs& inputs) {
  QUORATE_TRY(const std::string name, section.text("name"));
  QUORATE_TRY(const std::string operator_name, section.text("operator"));
  json root = {{"name", name}, {"operator", operator_name}};
  if (!section.has("type") && !section.has("key")) {
    const auto record = std::ranges::find(inputs.known, name, &ceremony::EpochRecord::root);
    if (record == inputs.known.end()) {
      return section.wrong("this client knows no root called " + name +
                           ": give its `type` and `key`");
    }
    if (!record->terms.empty() || record->algorithm() != ceremony::Algorithm::ed25519)
      return section.wrong(
          name + " signs X.509 or has an RSA key, which no bundle vouches for: leave it out");
    fill_in(root, *record);
    QUORATE_CHECK(section.finish());
    return root;
  }
  QUORATE_TRY(const std::string type, section.text("type"));
  root["type"] = type;
  if (type == "oidc") {
    QUORATE_CHECK(take_provider(section, inputs.read, root));
  } else {
    QUORATE_TRY(std::string key, section.text("key"));
    if (type == "ssh") {
      const Result<ssh::Line> line = ssh::read_key_line(key);
      if (!line) {
        return section.expected("key", "an OpenSSH public key (" + line.error().message + ")");
      }
      key = ssh::to_line(line->blob, line->comment);  // a bundle requires the canonical form
    }
    root["key"] = key;
  }
  if (section.has("t")) {
    constexpr std::int64_t max_threshold = 64;
    QUORATE_TRY(const std::int64_t threshold, section.integer("t", 1, max_threshold));
    QUORATE_TRY(const std::vector<std::string> members, section.texts("members"));
    root["t"] = threshold;
    root["members"] = members;
  }
  QUORATE_CHECK(section.finish());
  return root;
}

Result<json> read_roots(Section& file, const BundleInputs& inputs) {
  QUORATE_TRY(std::vector<Section> sections, file.sections("root"));
  std::vector<json> roots;
  for (Section& section : sections) {
    QUORATE_TRY(json root, read_root(section, inputs));
    roots.push_back(std::move(root));
  }
  std::ranges::sort(roots, {}, [](const json& root) { return root["name"].get<std::string>(); });
  return json(roots);
}

constexpr std::string_view head =
    "# What the next trust bundle says: `quorate trust propose` makes it from this file.\n"
    "life = \"90d\"\n";

// Formats a TOML assignment. JSON's syntax for strings, integers and arrays of strings is also
// TOML's.
std::string line(const std::string& key, const json& value) {
  return key + " = " + value.dump() + "\n";
}

std::string head_of(const json& update, const json& root, const json& list) {
  return std::string(head) + line("update", update) + "\n[revocation]\n" + line("root", root) +
         line("list", list);
}

// Returns the name of the first known root with this purpose, or a placeholder for a root that the
// user has yet to create.
std::string root_for(const std::vector<ceremony::EpochRecord>& known, std::string_view purpose) {
  const auto found = std::ranges::find(known, purpose, &ceremony::EpochRecord::purpose);
  return found == known.end() ? std::string(purpose) + "-root" : found->root;
}

std::string first_draft(const std::vector<ceremony::EpochRecord>& known,
                        const std::string& operator_name) {
  std::string out =
      head_of("1 of (" + root_for(known, "bundle") + ")", root_for(known, "revocation"), "revoked");
  for (const ceremony::EpochRecord& record : known) {
    if (fits_bundle(record))
      out += "\n[[root]]\n" + line("name", record.root) + line("operator", operator_name);
  }
  return out;
}

// Updates a bundle root's threshold and members, which a reshare may have changed. Returns true if
// they differed.
bool update_members(json& root, const std::vector<ceremony::EpochRecord>& known) {
  if (!root.contains("t")) return false;
  const json before = root;
  for (const ceremony::EpochRecord& record : known) {
    if (root["key"] == to_hex(record.root_id())) fill_in(root, record);
  }
  return root != before;
}

}  // namespace

ceremony::EpochRecord quorum_of_one(ceremony::EpochRecord imported) {
  imported.members = {
      0, 1, {{*frost::Identifier::make(ceremony::holder_index), imported.group_key()}}};
  imported.key = dkg::Commitments{imported.group_key()};
  return imported;
}

Result<Bytes> next_bundle(std::string_view text, const std::string& file,
                          const BundleInputs& inputs) {
  QUORATE_TRY(Section section, Section::parse(text, file));
  QUORATE_TRY(const std::uint64_t lifetime_s, section.duration_s_or("life", default_lifetime_s));
  QUORATE_TRY(const std::string update, section.text("update"));
  QUORATE_TRY(Section revocation, section.section("revocation"));
  QUORATE_TRY(const std::string list, revocation.text("list"));
  QUORATE_TRY(const std::string list_root, revocation.text("root"));
  QUORATE_CHECK(revocation.finish());
  QUORATE_TRY(json roots, read_roots(section, inputs));
  QUORATE_CHECK(section.finish());

  const attestation::TrustChain::Link* const before = inputs.before;
  const json bundle = {{"expires", inputs.now_s + lifetime_s},
                       {"issued", inputs.now_s},
                       {"prev", to_hex(before == nullptr ? statement::Hash{} : before->hash)},
                       {"revocation", {{"list", list}, {"root", list_root}}},
                       {"roots", std::move(roots)},
                       {"rules", {{"update", update}}},
                       {"v", 1},
                       {"version", before == nullptr ? 1 : before->contents.version + 1}};
  const std::string payload = statement::canonical(bundle);
  const ByteView bytes = bytes_of(payload);
  // The result is validated by the same parser that every reader of bundles uses.
  const auto contents = statement::parse_bundle(bytes);
  if (!contents) return fail(Code::configuration, file + ": " + contents.error().message);
  return Bytes(bytes.begin(), bytes.end());
}

std::string draft(const attestation::TrustChain::Link* before,
                  const std::vector<ceremony::EpochRecord>& known,
                  const std::string& operator_name) {
  if (before == nullptr) return first_draft(known, operator_name);
  const auto bundle = statement::parse_canonical(before->envelope.payload);
  // This cannot fail, because `TrustChain` has already parsed the payload.
  if (!bundle) return first_draft(known, operator_name);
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
    if (!fits_bundle(record) || before->contents.find(record.root) != nullptr) continue;
    out += "\n# [[root]]\n# " + line("name", record.root) + "# " + line("operator", operator_name);
  }
  return out;
}

std::string on_screen(const attestation::TrustChain::Link& proposed) {
  std::string out = draft(&proposed, {}, "");
  std::ranges::replace_if(out, [](char c) { return c != '\n' && (c < 0x20 || c > 0x7e); }, '?');
  return out;
}

}  // namespace quorate::revocation

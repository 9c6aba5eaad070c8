#include "proto/attestation/policy.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "crypto/base/bytes.h"
#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "platform/text/settings.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/jws.h"
#include "proto/oidc/provider_keys.h"
#include "proto/ssh/key_text.h"

namespace quorate::attestation {

using nlohmann::json;

// From the text of a policy to a Policy.

class PolicyReader {
 public:
  // Reads [require].
  static Result<PolicyReader> open(std::string_view text, const std::string& file);

  // One of these two, and then finish().
  Status read_roots(const ReadFile& read);
  Status take_roots(const statement::BundleContents& bundle);
  // What can only be said of all roots together.
  Result<Policy> finish() &&;

 private:
  PolicyReader(settings::Section whole, settings::Section require)
      : whole_(std::move(whole)), require_(std::move(require)) {}
  Status read_require();
  Status check_names();
  Status check_keys() const;
  Status check_persons() const;
  Status check_operators() const;
  // Where the rule stands.
  Unexpected<Error> wrong_rule(const std::string& problem) const;

  settings::Section whole_;
  settings::Section require_;
  Policy out_;
};

// The public keys behind a root, in one form for all types: two roots that share one are one root.

// One key, or those of a provider's JWK set: as SSH public blobs, or in a form of their own where
// SSH has none. `malformed`: no JWK set, or none with a key that could sign a token.
Result<std::set<Bytes>> keys_of(const statement::TrustRoot& root);

std::string Root::keyid() const {
  const ByteView key_or_issuer = trust.key ? ByteView(trust.key->blob()) : bytes_of(trust.issuer);
  return to_hex(encoding::sha256({key_or_issuer}));
}

std::string root_section(const std::string& name, const std::string& key_in_hex) {
  return "\n[[root]]\nname = " + settings::in_quotes(name) +
         "\noperator = " + settings::in_quotes(name) +
         "\ntype = \"ed25519\"\nkey = " + settings::in_quotes(key_in_hex) + "\n";
}

const Root* Policy::find(std::string_view name) const {
  const auto found = std::lower_bound(
      roots_.begin(), roots_.end(), name,
      [](const Root& root, std::string_view wanted) { return root.trust.name < wanted; });
  return found == roots_.end() || found->trust.name != name ? nullptr : &*found;
}

const Root* Policy::hinted(std::string_view keyid) const {
  const auto found = hints_.find(keyid);
  return found == hints_.end() ? nullptr : &roots_[found->second];
}

std::set<std::string> Policy::operators(const std::set<std::string>& names) const {
  std::set<std::string> out;
  for (const std::string& name : names) {
    if (const Root* root = find(name)) out.insert(root->trust.operator_name);
  }
  return out;
}

bool Policy::is_met(const std::set<std::string>& vouched) const {
  if (!rule_.is_met(vouched)) return false;
  if (QUORATE_PLANTED(roots_as_operators)) return vouched.size() >= distinct_operators_;
  return distinct_operators_ <= 1 || operators(vouched).size() >= distinct_operators_;
}

Result<bool> Policy::needs_bundle(std::string_view text, const std::string& file) {
  QUORATE_TRY(const settings::Section whole, settings::Section::parse(text, file));
  return !whole.has("root");
}

Result<Policy> Policy::load(std::string_view text, const std::string& file, const ReadFile& read) {
  QUORATE_TRY(PolicyReader reader, PolicyReader::open(text, file));
  QUORATE_CHECK(reader.read_roots(read));
  return std::move(reader).finish();
}

Result<Policy> Policy::load(std::string_view text, const std::string& file,
                            const statement::BundleContents& bundle) {
  QUORATE_TRY(PolicyReader reader, PolicyReader::open(text, file));
  QUORATE_CHECK(reader.take_roots(bundle));
  return std::move(reader).finish();
}

namespace {

using settings::Section;
using Type = TrustRoot::Type;

Result<std::string> read_name(Section& section, std::string_view key) {
  QUORATE_TRY(std::string name, section.text(key));
  if (!encoding::is_name(name) || name == "of" || name == "and") {
    return section.expected(key, "a name of a-z, 0-9 and -, at most 63, and not `of` or `and`");
  }
  return name;
}

Status read_key(Section& section, TrustRoot& root) {
  QUORATE_TRY(const std::string text, section.text("key"));
  auto key = root.type == Type::ssh ? ssh::read_key(text) : TrustRoot::parse_key(root.type, text);
  if (!key) {
    const bool is_hex = root.type == Type::ed25519 || root.type == Type::node;
    const std::string form = is_hex                   ? "64 hex digits of a public key"
                             : root.type == Type::ssh ? "an OpenSSH public key line"
                                                      : "base64 of the DER SubjectPublicKeyInfo";
    return section.expected("key", form + " (" + key.error().message + ")");
  }
  root.key = *std::move(key);
  return Done{};
}

Status read_provider(Section& section, const ReadFile& read, TrustRoot& root) {
  QUORATE_TRY(root.issuer, section.text("issuer"));
  QUORATE_TRY(root.audience, section.text("audience"));
  if (root.issuer.empty()) return section.expected("issuer", "the value of the claim `iss`");
  if (root.audience.empty()) return section.expected("audience", "the value of the claim `aud`");
  QUORATE_TRY(const std::string file, section.text("jwks"));
  auto jwks = read(file);
  if (!jwks)
    return section.expected("jwks", "a file with a JWK set (" + jwks.error().message + ")");
  root.jwks = *std::move(jwks);
  if (const auto keys = keys_of(root); !keys) {
    return section.expected("jwks", "a JWK set (" + keys.error().message + ")");
  }
  return Done{};
}

Status read_members(Section& section, TrustRoot& root) {
  if (!section.has("t") && !section.has("members")) return Done{};
  QUORATE_TRY(const auto members, section.items("members"));
  if (members.empty() || members.size() > statement::trust_root_member_limit) {
    return section.expected("members", "the identity keys of 1 to 64 nodes");
  }
  for (const settings::Item& member : members) {
    const auto key = TrustRoot::parse_key(Type::node, member.text);
    if (!key) return section.expected("members", member, "the identity key of a node in hex");
    const auto point = ed25519::Point::parse(*key->ed25519_point());
    if (std::find(root.members.begin(), root.members.end(), *point) != root.members.end()) {
      return section.expected("members", member, "every node once");
    }
    root.members.push_back(*point);
  }
  const auto member_count = static_cast<std::int64_t>(members.size());
  QUORATE_TRY(root.threshold, section.integer<std::uint64_t>("t", 1, member_count));
  return Done{};
}

Result<Root> read_root(Section& section, const ReadFile& read) {
  Root root;
  QUORATE_TRY(root.trust.name, read_name(section, "name"));
  QUORATE_TRY(const std::string type, section.text("type"));
  const auto known = TrustRoot::type_named(type);
  if (!known) {
    return section.expected_keyword("type", type,
                                    {"ed25519", "rsa", "ecdsa", "node", "ssh", "oidc"});
  }
  root.trust.type = *known;
  QUORATE_TRY(root.trust.operator_name, read_name(section, "operator"));
  if (root.trust.type == Type::oidc) {
    QUORATE_CHECK(read_provider(section, read, root.trust));
  } else {
    QUORATE_CHECK(read_key(section, root.trust));
  }
  if (root.trust.is_threshold()) QUORATE_CHECK(read_members(section, root.trust));
  if (root.trust.type == Type::ssh) {
    QUORATE_TRY(root.person, section.text_or("person", root.trust.name));
    root.is_person_assumed = !section.has("person");
    QUORATE_TRY(const std::string presence, section.text_or("presence", "touched"));
    if (presence != "touched" && presence != "verified") {
      return section.expected_keyword("presence", presence, {"touched", "verified"});
    }
    root.presence = presence == "verified" ? Presence::verified : Presence::touched;
  }
  QUORATE_CHECK(section.finish());
  return root;
}

}  // namespace

Result<PolicyReader> PolicyReader::open(std::string_view text, const std::string& file) {
  QUORATE_TRY(Section whole, Section::parse(text, file));
  QUORATE_TRY(Section require, whole.section("require"));
  PolicyReader reader(std::move(whole), std::move(require));
  QUORATE_CHECK(reader.read_require());
  return reader;
}

Unexpected<Error> PolicyReader::wrong_rule(const std::string& problem) const {
  return require_.expected("rule", "a valid rule over distinct roots (" + problem + ")");
}

Status PolicyReader::read_require() {
  QUORATE_TRY(const std::string rule, require_.text("rule"));
  auto parsed = statement::Rule::parse(rule);
  if (!parsed) return wrong_rule(parsed.error().message);
  out_.rule_ = *std::move(parsed);
  if (require_.has("distinct_operators")) {
    constexpr auto max_roots = static_cast<std::int64_t>(statement::trust_root_limit);
    QUORATE_TRY(out_.distinct_operators_,
                require_.integer<std::uint64_t>("distinct_operators", 1, max_roots));
  }
  QUORATE_TRY(out_.max_lifetime_s_,
              require_.duration_s_or("max_life", statement::longest_access_s));
  if (out_.max_lifetime_s_ > statement::longest_access_s) {
    return require_.expected("max_life", "at most 1h");
  }
  QUORATE_TRY(out_.login_lifetime_s_, require_.duration_s_or("login_life", out_.max_lifetime_s_));
  if (out_.login_lifetime_s_ > statement::max_login_s)
    return require_.expected("login_life", "at most 12h");
  QUORATE_TRY(const auto single_use, require_.truth_if_present("single_use"));
  out_.use_ = single_use.value_or(false) ? Use::single : Use::repeated;
  return require_.finish();
}

Status PolicyReader::read_roots(const ReadFile& read) {
  QUORATE_TRY(std::vector<Section> sections, whole_.sections("root"));
  if (sections.empty()) return whole_.wrong("there is no [[root]]: nobody could vouch");
  if (sections.size() > statement::trust_root_limit) {
    return whole_.wrong("there are more than 64 roots");
  }
  for (Section& section : sections) {
    QUORATE_TRY(Root root, read_root(section, read));
    const bool is_second = std::ranges::any_of(
        out_.roots_, [&](const Root& existing) { return existing.trust.name == root.trust.name; });
    if (is_second) return section.expected("name", "a name that no other root has");
    if (!out_.rule_.names().contains(root.trust.name)) {
      return section.expected("name", "one that the rule names: this root would never be asked");
    }
    out_.roots_.push_back(std::move(root));
  }
  return Done{};
}

Status PolicyReader::take_roots(const statement::BundleContents& bundle) {
  if (whole_.has("root")) return whole_.wrong("there are both [[root]] and a trust bundle");
  for (const TrustRoot& root : bundle.roots) {
    if (!out_.rule_.names().contains(root.name)) continue;
    const bool is_person = root.type == Type::ssh;
    out_.roots_.push_back({root, Presence::touched, is_person ? root.name : "", is_person});
  }
  if (!whole_.has("person")) return Done{};
  QUORATE_TRY(Section persons, whole_.section("person"));
  for (Root& root : out_.roots_) {
    if (root.trust.type != Type::ssh) continue;
    root.is_person_assumed = !persons.has(root.trust.name);
    QUORATE_TRY(root.person, persons.text_or(root.trust.name, root.person));
  }
  return persons.finish();
}

Result<Policy> PolicyReader::finish() && {
  QUORATE_CHECK(whole_.finish());
  std::sort(out_.roots_.begin(), out_.roots_.end(),
            [](const Root& a, const Root& b) { return a.trust.name < b.trust.name; });
  QUORATE_CHECK(check_names());
  QUORATE_CHECK(check_keys());
  QUORATE_CHECK(check_persons());
  QUORATE_CHECK(check_operators());
  for (std::size_t i = 0; i < out_.roots_.size(); ++i) {
    out_.hints_.emplace(out_.roots_[i].trust.name, i);
    out_.hints_.emplace(out_.roots_[i].keyid(), i);
  }
  return std::move(out_);
}

Status PolicyReader::check_names() {
  for (const std::string& name : out_.rule_.names()) {
    if (out_.find(name) == nullptr) return wrong_rule(name + " is not one of the roots");
  }
  return Done{};
}

Status PolicyReader::check_keys() const {
  std::map<Bytes, std::string> holders;
  std::map<std::string, std::string> issuers;
  for (const Root& root : out_.roots_) {
    const auto keys = keys_of(root.trust);
    if (!keys) return wrong_rule(root.trust.name + ": " + keys.error().message);
    const auto is_taken = [&](const auto& entry) { return entry.second != root.trust.name; };
    std::string other;
    for (const Bytes& key : *keys) {
      const auto holder = holders.emplace(key, root.trust.name).first;
      if (is_taken(*holder)) other = holder->second;
    }
    if (!root.trust.issuer.empty()) {
      const auto issuer = issuers.emplace(root.trust.issuer, root.trust.name).first;
      if (is_taken(*issuer)) other = issuer->second;
    }
    if (!other.empty()) {
      return wrong_rule(other + " and " + root.trust.name +
                        " have the same key, so they are one root");
    }
  }
  return Done{};
}

Status PolicyReader::check_persons() const {
  std::map<std::string, std::string> roots;
  for (const Root& root : out_.roots_) {
    if (root.person.empty()) continue;
    const auto [earlier, is_new] = roots.emplace(root.person, root.trust.name);
    if (!is_new) {
      return wrong_rule(earlier->second + " and " + root.trust.name + " are both " + root.person +
                        ", who would count twice");
    }
  }
  return Done{};
}

Status PolicyReader::check_operators() const {
  const std::size_t operators = out_.operators(out_.rule_.names()).size();
  if (out_.distinct_operators_ <= operators) return Done{};
  return require_.expected("distinct_operators",
                           "at most " + std::to_string(operators) + ", as many as the roots have");
}

Result<std::set<Bytes>> keys_of(const statement::TrustRoot& root) {
  if (root.key) return std::set<Bytes>{root.key->blob()};
  QUORATE_TRY(const oidc::KeySet set, oidc::KeySet::parse(root.jwks));
  if (set.size() == 0) return fail(Code::malformed, "the JWK set has no key that signs tokens");
  QUORATE_TRY(const json document, jose::parse_object(root.jwks, "the JWK set"));
  std::set<Bytes> out;
  for (const json& jwk : document.at("keys")) {
    const auto key = jose::PublicKey::parse(jwk);
    if (key && *key) out.insert((*key)->ssh_blob());  // as KeySet does, without the broken ones
  }
  return out;
}

}  // namespace quorate::attestation

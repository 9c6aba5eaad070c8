#include "node/policy/certificate_rules.h"

#include <algorithm>

#include "platform/text/whole_number.h"
#include "proto/ssh/key_fields.h"

namespace quorate::policy {

namespace {

constexpr std::uint32_t least_rsa_bits = 2048;
constexpr std::uint32_t most_rsa_bits = 8192;  // what proto/ssh reads

std::optional<SubjectKey> parse_subject_key(std::string_view text) {
  for (const ssh::KeyKind kind :
       {ssh::KeyKind::ed25519, ssh::KeyKind::fido_ed25519, ssh::KeyKind::fido_ecdsa,
        ssh::KeyKind::ecdsa, ssh::KeyKind::ecdsa_p384, ssh::KeyKind::ecdsa_p521}) {
    if (text == SubjectKey{kind}.text()) return SubjectKey{kind};
  }
  if (!text.starts_with("rsa-")) return std::nullopt;
  text.remove_prefix(4);
  const std::uint32_t bits = whole_number<std::uint32_t>(text).value_or(0);
  if (bits < least_rsa_bits || bits > most_rsa_bits) return std::nullopt;
  return SubjectKey{ssh::KeyKind::rsa, bits};
}

std::size_t bits_of(ByteView modulus) {
  std::size_t bits = modulus.size() * 8;
  for (std::uint8_t top = 0x80; !modulus.empty() && top != 0 && (modulus[0] & top) == 0;
       top = static_cast<std::uint8_t>(top >> 1)) {
    --bits;
  }
  return bits;
}

bool allows(const SubjectKey& rule, const ssh::PublicKey& key) {
  if (rule.kind != key.kind()) return false;
  if (rule.kind != ssh::KeyKind::rsa) return true;
  const Result<ssh::KeyFields> fields = ssh::read_key_fields(key.blob());
  return fields && bits_of(fields->modulus) >= rule.least_bits;
}

}  // namespace

std::string SubjectKey::text() const {
  switch (kind) {
    case ssh::KeyKind::ed25519: return "ed25519";
    case ssh::KeyKind::fido_ed25519: return "sk-ed25519";
    case ssh::KeyKind::fido_ecdsa: return "sk-ecdsa";
    case ssh::KeyKind::ecdsa: return "ecdsa-p256";
    case ssh::KeyKind::ecdsa_p384: return "ecdsa-p384";
    case ssh::KeyKind::ecdsa_p521: return "ecdsa-p521";
    case ssh::KeyKind::rsa: return "rsa-" + std::to_string(least_bits);
  }
  return {};
}

Result<std::vector<SubjectKey>> read_subject_keys(Section& section, std::vector<SubjectKey> usual) {
  if (!section.has("subject_keys")) return usual;
  QUORATE_TRY(const std::vector<Item> items, read_list(section, "subject_keys", "one kind of key"));
  std::vector<SubjectKey> keys;
  for (const Item& item : items) {
    const auto key = parse_subject_key(item.text);
    if (!key) {
      return section.expected(
          "subject_keys", item,
          "ed25519, sk-ed25519, sk-ecdsa, ecdsa-p256, ecdsa-p384, ecdsa-p521 or rsa-N with N from "
          "2048 to 8192, not `" +
              item.text + "`");
    }
    keys.push_back(*key);
  }
  return keys;
}

Check check_max_validity(const Case& asked, std::uint64_t end, std::uint64_t longest) {
  const Profile& profile = asked.profile;
  // Counted from the statement's not_before, so that a backdated start does not turn "24 h" into a
  // refusal.
  const std::uint64_t begin = asked.facts.statement.not_before;
  if (end <= begin || end - begin <= longest) return std::nullopt;
  return breach(asked, profile.section + ".max_validity", Code::validity_not_allowed,
                "profile " + profile.name + " allows at most " + format_duration(longest) +
                    "; this asks for " + format_duration(end - begin));
}

Check check_subject_key(const Case& asked, ByteView blob, const std::vector<SubjectKey>& kinds) {
  const Profile& profile = asked.profile;
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(blob);
  if (key && std::any_of(kinds.begin(), kinds.end(),
                         [&](const SubjectKey& rule) { return allows(rule, *key); })) {
    return std::nullopt;
  }
  return breach(asked, profile.section + ".subject_keys", Code::key_not_allowed,
                "the subject's key" +
                    (key ? " (" + std::string(ssh::type_name(key->kind())) + ")" : std::string()) +
                    " is not of a kind that profile " + profile.name +
                    " allows: " + listed(texts_of(kinds)));
}

}  // namespace quorate::policy

#include "node/policy/rules.h"

#include <algorithm>

#include "node/policy/pattern.h"
#include "platform/text/strings.h"
#include "proto/encoding/protocol.h"
#include "proto/oidc/id_token.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::policy {

using statement::Requester;
using statement::TokenFacts;

namespace {

std::vector<std::string> values_of(const TokenFacts& token, const std::string& claim) {
  if (claim == "sub") return {token.subject};
  const auto found = token.claims.find(claim);
  return found == token.claims.end() ? std::vector<std::string>() : found->second;
}

bool passes(const TokenFacts& token, const ClaimTest& test) {
  const std::vector<std::string> values = values_of(token, test.claim);
  return std::any_of(values.begin(), values.end(), [&](const std::string& value) {
    return test.match == ClaimTest::Match::exactly ? value == test.value
                                                   : fits_pattern(value, test.value);
  });
}

bool fits(const TokenFacts& token, const ClaimRule& rule) {
  return token.issuer == rule.issuer &&
         std::all_of(rule.tests.begin(), rule.tests.end(),
                     [&](const ClaimTest& test) { return passes(token, test); });
}

// How near a token came to a rule.
struct Miss {
  const TokenFacts* token = nullptr;
  const ClaimTest* first = nullptr;  // test that it did not pass
  std::size_t count = 0;             // of those
};

Miss miss_of(const TokenFacts& token, const ClaimRule& rule) {
  Miss out{&token};
  for (const ClaimTest& test : rule.tests) {
    if (passes(token, test)) continue;
    if (out.count++ == 0) out.first = &test;
  }
  return out;
}

std::string describe_miss(const Miss& miss) {
  const ClaimTest& test = *miss.first;
  const std::string wanted = oidc::shown(test.value);
  if (miss.token->left_out.contains(test.claim)) {
    return "the provider left `" + test.claim + "` out of the token, where " + wanted +
           " must be: have it list fewer (Entra: set groupMembershipClaims to "
           "ApplicationGroup, and assign the groups that count to the application)";
  }
  const std::vector<std::string> values = values_of(*miss.token, test.claim);
  return "the token's `" + test.claim + "` is " +
         (values.empty() ? "missing" : oidc::shown(values)) + ", and must be " + wanted;
}

Check needs(const Case& context, Code code, const std::string& detail) {
  return breach(context, "requester", code,
                "profile " + context.profile.name + " takes the evidence `" +
                    std::string(name(context.profile.evidence)) + "`: " + detail);
}

std::string format_wait(std::uint64_t wait_ms) { return format_duration((wait_ms + 999) / 1000); }

constexpr std::uint32_t min_rsa_bits = 2048;
constexpr std::uint32_t max_rsa_bits = 8192;  // what proto/ssh reads

std::optional<SubjectKey> parse_subject_key(std::string_view text) {
  for (const ssh::KeyKind kind :
       {ssh::KeyKind::ed25519, ssh::KeyKind::fido_ed25519, ssh::KeyKind::fido_ecdsa,
        ssh::KeyKind::ecdsa, ssh::KeyKind::ecdsa_p384, ssh::KeyKind::ecdsa_p521}) {
    if (text == SubjectKey{kind}.text()) return SubjectKey{kind};
  }
  if (!text.starts_with("rsa-")) return std::nullopt;
  text.remove_prefix(4);
  const std::uint32_t bits = whole_number<std::uint32_t>(text).value_or(0);
  if (bits < min_rsa_bits || bits > max_rsa_bits) return std::nullopt;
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
  return fields && bits_of(fields->modulus) >= rule.min_bits;
}

}  // namespace

Breach breach(const Case& context, const std::string& key, Code code, std::string reason) {
  return {{code, std::move(reason)}, key, context.profile.line_of(key)};
}

std::string listed(const std::vector<std::string>& texts) { return joined_or(texts, "none"); }

std::string entry(const std::string& label, const std::string& text) {
  constexpr std::size_t column = 14;
  return "  " + label + std::string(column - std::min(column - 1, label.size()), ' ') + text + "\n";
}

std::string either(const std::vector<std::string>& names) {
  if (names.empty()) return "nobody";
  std::string out;
  for (std::size_t i = 0; i < names.size(); ++i) {
    // The comma keeps "anyone whom …" from being read together with the name before it.
    const bool is_last = i + 1 == names.size();
    if (i > 0) out += !is_last ? ", " : names[i].find(' ') == std::string::npos ? " or " : ", or ";
    out += names[i];
  }
  return out;
}

std::string with_evidence(Evidence evidence) {
  switch (evidence) {
    case Evidence::key_touch: return " with a touched key";
    case Evidence::key_verified: return " with a touched key and its PIN";
    case Evidence::key:
    case Evidence::oidc:
    case Evidence::key_and_oidc: break;
  }
  return {};
}

std::string format_duration(std::uint64_t seconds) {
  if (seconds != 0 && seconds % 86'400 == 0) return std::to_string(seconds / 86'400) + " d";
  if (seconds != 0 && seconds % 3600 == 0) return std::to_string(seconds / 3600) + " h";
  if (seconds != 0 && seconds % 60 == 0) return std::to_string(seconds / 60) + " min";
  return std::to_string(seconds) + " s";
}

bool is_member(const std::string& person, const std::vector<std::string>& groups,
               const Contents& contents) {
  return std::ranges::any_of(
      groups, [&](const std::string& name) { return contents.group(name)->has_member(person); });
}

bool is_in(const std::vector<std::string>& groups, const statement::VerifiedEvidence& verified,
           const Contents& contents) {
  return std::any_of(groups.begin(), groups.end(), [&](const std::string& name) {
    const Group& group = *contents.group(name);
    if (group.has_member(verified.person)) return true;
    return std::any_of(group.claims.begin(), group.claims.end(), [&](const ClaimRule& rule) {
      return std::any_of(verified.requesters.begin(), verified.requesters.end(),
                         [&](const Requester& requester) {
                           return requester.token && fits(*requester.token, rule);
                         });
    });
  });
}

std::string claim_that_is_off(const std::vector<std::string>& groups,
                              const statement::VerifiedEvidence& verified,
                              const Contents& contents) {
  Miss nearest;
  for (const std::string& name : groups) {
    for (const ClaimRule& rule : contents.group(name)->claims) {
      for (const Requester& requester : verified.requesters) {
        if (!requester.token || requester.token->issuer != rule.issuer) continue;
        const Miss miss = miss_of(*requester.token, rule);
        if (miss.count == 0) return {};
        if (nearest.first == nullptr || miss.count < nearest.count) nearest = miss;
      }
    }
  }
  return nearest.first == nullptr ? "" : describe_miss(nearest);
}

Identity identity_of(const statement::VerifiedEvidence& verified, const Contents& contents) {
  const statement::Naming none;
  const auto bearer = std::ranges::find_if(
      verified.requesters, [](const Requester& requester) { return requester.token.has_value(); });
  const auto* const token = bearer == verified.requesters.end() ? nullptr : &*bearer->token;
  const oidc::Issuer* const issuer = token == nullptr ? nullptr : contents.issuer(token->issuer);
  Identity identity =
      statement::identity_of(verified.person, token, issuer == nullptr ? none : issuer->naming());
  const Person* const person = contents.person(verified.person);
  identity.own_account = {person == nullptr ? "" : person->own_account, "no account"};
  return identity;
}

Check check_lifetime(const Case& context) {
  const statement::Statement& statement = context.facts.statement;
  const std::uint64_t lifetime_s = statement.not_after - statement.not_before;
  if (lifetime_s <= context.profile.ttl_s) return std::nullopt;
  return breach(context, "life", Code::life,
                "profile " + context.profile.name + " allows requests that" +
                    reasons::max_lifetime + format_duration(context.profile.ttl_s) +
                    "; this one lives " + format_duration(lifetime_s));
}

Status check_clients(const Profile& profile, const statement::VerifiedEvidence& verified,
                     const Contents& contents) {
  for (const Requester& requester : verified.requesters) {
    if (!requester.token) continue;
    std::optional<OAuthClient> client;
    if (!requester.token->named_client.empty())
      client = {contents.issuer(requester.token->issuer)->identifier,
                requester.token->named_client};
    if (client == profile.client) continue;
    return fail(
        Code::token_audience,
        "profile " + profile.name +
            (profile.client ? " takes only tokens of the client " +
                                  oidc::shown(profile.client->id) + " at " + profile.client->url
                            : " takes no tokens of the client " + oidc::shown(client->id)));
  }
  return Done{};
}

Check check_evidence(const Case& context) {
  if (context.profile.acme) return std::nullopt;  // select() saw that it came by ACME
  // Also where a key is enough, since a token's claims may have put the requester in the group.
  if (Status fits = check_clients(context.profile, context.facts.evidence, context.contents); !fits)
    return breach(context, "requester", fits.error().code, fits.error().message);
  const Evidence evidence = context.profile.evidence;
  const auto& requesters = context.facts.evidence.requesters;
  const auto any = [&](auto&& is) { return std::any_of(requesters.begin(), requesters.end(), is); };
  if (takes_key(evidence) &&
      !any([](const Requester& requester) { return requester.key.has_value(); })) {
    return needs(context, Code::evidence_missing, "the requester's own SSH signature is missing");
  }
  if (takes_token(evidence) &&
      !any([](const Requester& requester) { return requester.token.has_value(); })) {
    return needs(context, Code::evidence_missing, "an ID token is missing");
  }
  if (evidence == Evidence::key_touch && !any([](const Requester& requester) {
        return requester.fido && requester.fido->touched();
      })) {
    return needs(context, Code::touch_required,
                 "sign the request with a FIDO key (sk-), and touch it");
  }
  if (evidence == Evidence::key_verified && !any([](const Requester& requester) {
        return requester.fido && requester.fido->touched() && requester.fido->person_verified();
      })) {
    return needs(context, Code::touch_required,
                 "sign the request with a FIDO key (sk-) that needs a touch and asks for its PIN "
                 "or a fingerprint");
  }
  return std::nullopt;
}

std::vector<Charge> charges(const Case& context) {
  std::vector<Charge> out;
  const Profile& profile = context.profile;
  if (profile.per_requester) {
    out.push_back({profile.name + "/" + context.facts.evidence.person, *profile.per_requester});
  }
  if (profile.per_profile) out.push_back({profile.name, *profile.per_profile});
  if (!profile.acme) return out;
  for (const x509::Name& name : std::get<x509::Leaf>(context.facts.statement.body).names)
    out.push_back({profile.name + " " + x509::text(name), profile.acme->per_name});
  return out;
}

Check check_limits(const Case& context) {
  const Profile& profile = context.profile;
  Check violation;
  std::uint64_t longest_ms = 0;
  for (const Charge& charge : charges(context)) {
    const std::string_view part = std::string_view(charge.bucket).substr(profile.name.size());
    std::string key = part.empty() ? "limits.per_profile" : "limits.per_requester";
    std::string scope = part.empty() ? " in all" : " to each requester";
    if (part.starts_with(' ')) {
      key = "acme.per_name";
      scope = " for the name" + std::string(part);
    }
    const Result<std::uint64_t> wait_ms = context.limits.wait_ms(charge);
    if (!wait_ms) return Breach{wait_ms.error(), key, profile.line_of(key)};
    if (*wait_ms <= longest_ms) continue;
    longest_ms = *wait_ms;
    violation = breach(context, key, Code::rate_limited,
                       "profile " + profile.name + " allows " + std::to_string(charge.rate.count) +
                           " in " + format_duration(charge.rate.seconds) + scope +
                           "; ask again in " + format_wait(*wait_ms));
    // ACME clients come back by themselves when they are told to, so they get the longest wait.
    if (!profile.acme) break;
  }
  return violation;
}

Check check_hours(const Case& context) {
  if (context.profile.hours.empty()) return std::nullopt;
  std::vector<std::string> windows;
  for (const WeeklyHours& hours : context.profile.hours) {
    const Result<bool> inside = hours.contains(context.facts.now_s);
    if (!inside)
      return breach(context, "limits.hours", Code::outside_hours, inside.error().message);
    if (*inside) return std::nullopt;
    windows.push_back(hours.text());
  }
  return breach(context, "limits.hours", Code::outside_hours,
                "profile " + context.profile.name + " signs only: " + listed(windows));
}

Check check_fresh_list(const Case& context) {
  if (!context.profile.needs_fresh_list || context.facts.list == ListState::fresh)
    return std::nullopt;
  return breach(context, "needs_fresh_list", Code::field_not_allowed,
                "profile " + context.profile.name +
                    " needs a fresh revocation list, and this node's newest one is past its next "
                    "update; run `quorate revoke --renew`");
}

std::string SubjectKey::text() const {
  switch (kind) {
    case ssh::KeyKind::ed25519: return "ed25519";
    case ssh::KeyKind::fido_ed25519: return "sk-ed25519";
    case ssh::KeyKind::fido_ecdsa: return "sk-ecdsa";
    case ssh::KeyKind::ecdsa: return "ecdsa-p256";
    case ssh::KeyKind::ecdsa_p384: return "ecdsa-p384";
    case ssh::KeyKind::ecdsa_p521: return "ecdsa-p521";
    case ssh::KeyKind::rsa: return "rsa-" + std::to_string(min_bits);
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

Check check_max_validity(const Case& context, std::uint64_t end, std::uint64_t longest) {
  const Profile& profile = context.profile;
  // Counted from the statement's not_before, so that a backdated start does not turn "24 h" into a
  // refusal.
  const std::uint64_t begin = context.facts.statement.not_before;
  if (end <= begin || end - begin <= longest) return std::nullopt;
  return breach(context, profile.section + ".max_validity", Code::validity_not_allowed,
                "profile " + profile.name + " allows at most " + format_duration(longest) +
                    "; this asks for " + format_duration(end - begin));
}

Check check_subject_key(const Case& context, ByteView blob, const std::vector<SubjectKey>& kinds) {
  const Profile& profile = context.profile;
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(blob);
  if (key && std::any_of(kinds.begin(), kinds.end(),
                         [&](const SubjectKey& rule) { return allows(rule, *key); })) {
    return std::nullopt;
  }
  return breach(context, profile.section + ".subject_keys", Code::key_not_allowed,
                "the subject's key" +
                    (key ? " (" + std::string(ssh::type_name(key->kind())) + ")" : std::string()) +
                    " is not of a kind that profile " + profile.name +
                    " allows: " + listed(texts_of(kinds)));
}

}  // namespace quorate::policy

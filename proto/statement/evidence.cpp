#include "proto/statement/evidence.h"

#include <algorithm>
#include <array>

#include "crypto/base/plant.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/ssh/sshsig.h"

namespace quorate::statement {
namespace {

// An SSHSIG among the evidence, with what it should be signed over. Points into the request.
struct Signature {
  std::size_t evidence;
  std::string_view name_space;
  ByteView message;
  ssh::Sshsig sshsig;
  std::optional<Approval> approval;  // for type 2
};

// Whether an approval of `approved` is one of the request `requested`.
bool is_bound(const RequestId& approved, const RequestId& requested) {
  if (QUORATE_PLANTED(truncated_request_id)) return approved.front() == requested.front();
  return approved == requested;
}

struct Token {
  std::size_t evidence;
  std::string_view text;
};

struct Gathered {
  std::vector<Signature> signatures;
  std::vector<Token> tokens;
};

bool names_requester(const Evidence& evidence) {
  return evidence.type == requester_evidence || evidence.type == oidc_evidence;
}

// 200, and the forms: 201.
Result<Gathered> gather(const Request& request) {
  if (has_acme(request)) {
    return fail(Code::evidence_malformed,
                "ACME evidence must be the only evidence, and is only valid for a certificate "
                "ordered through ACME; this is a bug in the program that made the request");
  }
  if (std::none_of(request.evidence.begin(), request.evidence.end(), names_requester)) {
    return fail(Code::evidence_missing,
                "the request carries no evidence of who made it: it has neither a requester's "
                "signature nor an ID token");
  }
  Gathered out;
  for (std::size_t i = 0; i < request.evidence.size(); ++i) {
    const auto& [type, bytes] = request.evidence[i];
    const ByteView data = bytes;
    if (type == requester_evidence) {
      QUORATE_TRY(ssh::Sshsig sshsig, ssh::Sshsig::parse_blob(data));
      out.signatures.push_back({i, requester_namespace, request.statement, std::move(sshsig), {}});
    } else if (type == approval_evidence) {
      const std::size_t size = std::min(data.size(), approval_size);
      QUORATE_TRY(const Approval approved, decode_approval(data.first(size)));
      QUORATE_TRY(ssh::Sshsig sshsig, ssh::Sshsig::parse_blob(data.subspan(size)));
      out.signatures.push_back(
          {i, approval_namespace, data.first(size), std::move(sshsig), approved});
    } else if (type == oidc_evidence) {
      out.tokens.push_back({i, text_of(data)});
    } else {
      return fail(Code::evidence_malformed, "the request has an unknown evidence type " +
                                                std::to_string(type) +
                                                ": it is damaged, or was made by a newer release");
    }
  }
  return out;
}

// What verify_signature() says of every signature, so that 201 of the last comes before 202 of the
// first.
Result<std::vector<ssh::Verification>> verify(const std::vector<Signature>& signatures) {
  std::vector<ssh::Verification> verified;
  std::optional<Error> invalid;
  for (const Signature& signature : signatures) {
    const Result<ssh::Verification> result =
        ssh::verify_signature(signature.sshsig, signature.message);
    if (result) {
      verified.push_back(*result);
    } else if (result.error().code == Code::evidence_malformed) {
      return Unexpected(result.error());
    } else if (!invalid) {
      invalid = result.error();
    }
  }
  if (invalid) return Unexpected(*std::move(invalid));
  return verified;
}

// 203.
Result<std::vector<std::string>> look_up(const std::vector<Signature>& signatures,
                                         const People& people) {
  std::vector<std::string> persons;
  for (const Signature& signature : signatures) {
    std::optional<std::string> person = people.person_of(signature.sshsig.key);
    if (!person) {
      return fail(Code::key_unknown,
                  "the key " + signature.sshsig.key.fingerprint() + " is not known here");
    }
    persons.push_back(*std::move(person));
  }
  return persons;
}

// 204 of all before 205 of any.
Status check_uses(const std::vector<Signature>& signatures,
                  const std::vector<ssh::Verification>& verified) {
  std::optional<Error> untouched;
  for (std::size_t i = 0; i < signatures.size(); ++i) {
    Status use = ssh::check_use(signatures[i].sshsig, verified[i], signatures[i].name_space);
    if (use) continue;
    if (use.error().code == Code::namespace_wrong) return use;
    if (!untouched) untouched = use.error();
  }
  if (untouched) return Unexpected(*std::move(untouched));
  return Done{};
}

// 206. A token's person is known only once the provider's word has been judged, so tokens come here
// a second time, after 21x.
Status check_one_person(const std::vector<Requester>& requesters) {
  for (const Requester& requester : requesters) {
    if (requester.person != requesters.front().person) {
      return fail(Code::requesters_differ, "the evidence names both " + requesters.front().person +
                                               " and " + requester.person + " as the requester");
    }
  }
  return Done{};
}

// 21x.
Status validate_tokens(const Gathered& gathered, std::string_view nonce, const Tokens& tokens,
                       std::vector<Requester>& requesters) {
  for (const Token& token : gathered.tokens) {
    const bool is_ascii = std::all_of(token.text.begin(), token.text.end(),
                                      [](char c) { return c > 0x20 && c < 0x7f; });
    if (!is_ascii)
      return fail(Code::token_invalid,
                  "the request's ID token has a space, a line break or a character that is not "
                  "printable ASCII");
    QUORATE_TRY(TokenFacts facts, tokens.validate_token(token.text, nonce));
    std::string person = facts.person;
    requesters.push_back(
        {token.evidence, std::move(person), std::nullopt, std::nullopt, std::move(facts)});
  }
  return Done{};
}

// 222.
Status check_bindings(const std::vector<Approver>& approvers, const Request& request,
                      const statement::Statement& statement) {
  if (approvers.empty()) return Done{};
  const RequestId id = statement::request_id(request.statement);
  for (const Approver& approver : approvers) {
    if (!is_bound(approver.approval.request_id, id) ||
        approver.approval.root_id != statement.root_id) {
      return fail(Code::approval_other_request,
                  "the approval by " + approver.person + " is for another request or root");
    }
  }
  return Done{};
}

}  // namespace

Result<TokenFacts> NoTokens::validate_token(std::string_view /*token*/,
                                            std::string_view /*nonce*/) const {
  return fail(Code::token_issuer,
              "the request has an ID token, but no identity provider is configured here");
}

Result<VerifiedEvidence> validate_evidence(const Request& request,
                                           const statement::Statement& statement,
                                           const People& people, const Tokens& tokens) {
  QUORATE_TRY(Gathered gathered, gather(request));
  QUORATE_TRY(const std::vector<ssh::Verification> verified, verify(gathered.signatures));
  QUORATE_TRY(const std::vector<std::string> persons, look_up(gathered.signatures, people));
  QUORATE_CHECK(check_uses(gathered.signatures, verified));

  VerifiedEvidence out;
  for (std::size_t i = 0; i < gathered.signatures.size(); ++i) {
    Signature& signature = gathered.signatures[i];
    ssh::PublicKey& key = signature.sshsig.key;
    if (signature.approval) {
      out.approvers.push_back(
          {signature.evidence, persons[i], std::move(key), verified[i].fido, *signature.approval});
    } else {
      out.requesters.push_back({signature.evidence, persons[i], std::move(key), verified[i].fido});
    }
  }
  QUORATE_CHECK(check_one_person(out.requesters));
  QUORATE_CHECK(validate_tokens(gathered, token_nonce(statement), tokens, out.requesters));
  QUORATE_CHECK(check_one_person(out.requesters));
  QUORATE_CHECK(check_bindings(out.approvers, request, statement));
  out.person = out.requesters.front().person;
  return out;
}

namespace {

// The value of a claim that has just one.
std::string claim(const TokenFacts& token, const std::string& name) {
  const auto found = token.claims.find(name);
  if (found == token.claims.end() || found->second.size() != 1) return {};
  return found->second.front();
}

// Domains have no case.
bool is_among(const std::string& domain, const std::set<std::string>& domains) {
  return std::any_of(domains.begin(), domains.end(), [&](const std::string& allowed) {
    return in_lower_case(allowed) == in_lower_case(domain);
  });
}

void fill_email(const TokenFacts& token, const Naming& naming, Identity& identity) {
  const std::set<std::string>& email_domains = naming.email_domains;
  const bool is_trusted = !naming.trusted_email_claim.empty();
  const std::string named = is_trusted ? naming.trusted_email_claim : "email";
  const std::string email = claim(token, named);
  const bool is_verified = named == "email" && claim(token, "email_verified") == "true";
  if (email.empty()) {
    identity.email.missing = "the token has no claim `" + named + "`";
  } else if (!is_trusted && !is_verified) {
    identity.email.missing = "the provider has not verified the address (`email_verified`)";
  } else {
    identity.email.text = email;
  }
  identity.email_local.missing = identity.email.missing;
  if (identity.email.text.empty()) return;

  const std::size_t at = email.rfind('@');
  if (at == std::string::npos || !is_among(email.substr(at + 1), email_domains)) {
    identity.email_local.missing = "the address is at `" + printable(email.substr(at + 1)) +
                                   "`, and the `email_domains` of issuer " + token.issuer +
                                   " are " + joined_or(email_domains, "none");
    if (!is_verified) identity.email = identity.email_local;
  } else {
    identity.email_local.text = email.substr(0, at);
    identity.email_local.missing = "the address has nothing before its @";
  }
}

// With an @ or a colon it could pass for somebody else's address or subject.
Identity::Value account_in(const TokenFacts& token, const std::string& named) {
  if (named.empty()) return {{}, "the issuer has no `account_claim`"};
  const std::string account = in_lower_case(claim(token, named));
  if (!is_made_of(account, Letters::lower_case, "._-"))
    return {{}, "the claim `" + named + "` has other characters than a-z, 0-9 and ._-"};
  return {account, "the token has no claim `" + named + "`"};
}

}  // namespace

Identity identity_of(const std::string& person, const TokenFacts* token, const Naming& naming) {
  Identity identity{person, {}, {}, {}};
  if (token == nullptr) return identity;
  identity.subject.text = token->subject;
  fill_email(*token, naming, identity);
  identity.account = account_in(*token, naming.account_claim);
  return identity;
}

Identity with_lower_case_address(Identity identity) {
  for (auto* value : {&identity.email, &identity.email_local})
    value->text = in_lower_case(value->text);
  return identity;
}

bool is_system_account(std::string_view account) {
  static constexpr auto system_accounts = std::to_array<std::string_view>(
      {"root",      "toor",    "admin",       "administrator", "adm",        "daemon", "bin",
       "sys",       "sync",    "operator",    "backup",        "nobody",     "sshd",   "www-data",
       "apache",    "nginx",   "postgres",    "mysql",         "git",        "deploy", "ansible",
       "jenkins",   "docker",  "ubuntu",      "debian",        "centos",     "fedora", "rocky",
       "almalinux", "core",    "ec2-user",    "azureuser",     "cloud-user", "opc",    "pi",
       "vagrant",   "quorate", "quorate-node"});
  return std::ranges::count(system_accounts, std::string_view(in_lower_case(account))) > 0;
}

}  // namespace quorate::statement

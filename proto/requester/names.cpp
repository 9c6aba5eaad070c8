#include "proto/requester/names.h"

#include "platform/text/strings.h"
#include "proto/acme/evidence.h"
#include "proto/ledger/record.h"
#include "proto/ssh/sshsig.h"

namespace quorate::requester {

using statement::RevocationType;

Result<Credential> read_credential(std::uint8_t type, ByteView data) {
  if (ledger::type_in_request(type, data) == statement::acme_evidence) {
    QUORATE_TRY(const acme::Evidence evidence, acme::decode_evidence(data));
    return Credential{acme::requester_name(evidence.order.terms.account)};
  }
  if (type == statement::oidc_evidence) {
    QUORATE_TRY(oidc::Token token, oidc::Token::parse_claims(text_of(data)));
    return Credential{token.subject, std::move(token)};
  }
  if (type == statement::approval_evidence)
    data = data.subspan(std::min(data.size(), statement::approval_size));
  QUORATE_TRY(const Bytes key, ssh::Sshsig::key_blob(data));
  return Credential{ssh::PublicKey::fingerprint_of_blob(key)};
}

Names names_of(const Credential& credential, const People& people) {
  if (!credential.token) return {credential.id, people.owner_of(credential.id)};
  const oidc::Issuer* const issuer = oidc::find_issuer(people.issuers, *credential.token);
  if (issuer == nullptr) return {};
  const std::string subject = issuer->name + ":" + credential.id;
  const statement::TokenFacts facts{"", issuer->name, credential.id, credential.token->claims};
  const statement::Identity identity = statement::identity_of("", &facts, issuer->naming());
  return {subject, people.owner_of(subject), identity.email.text,
          in_lower_case(identity.email_local.text), identity.account.text};
}

std::vector<std::pair<RevocationType, std::string>> Names::revocable() const {
  std::vector<std::pair<RevocationType, std::string>> entries = {
      {RevocationType::person, person},
      {is_key(credential) ? RevocationType::key : RevocationType::person, credential}};
  if (person.empty()) {
    for (const std::string& name : {address, in_lower_case(address), local_part, account})
      entries.emplace_back(RevocationType::person, name);
  }
  std::erase_if(entries, [](const auto& entry) { return entry.second.empty(); });
  return entries;
}

bool is_key(std::string_view name) { return name.starts_with("SHA256:"); }

bool is_subject(std::string_view name) {
  return name.find(':') != name.npos && !is_key(name) && !name.starts_with(acme::requester_prefix);
}

std::string search_key(std::string_view name) {
  name = name.substr(0, name.find('@'));
  return in_lower_case(name.substr(name.rfind(':') + 1));
}

std::set<std::string> search_keys(const Credential& credential) {
  std::set keys = {search_key(credential.id)};
  if (!credential.token) return keys;
  for (const auto& [claim, values] : credential.token->claims) {
    if (values.size() == 1) keys.insert(search_key(values.front()));
  }
  return keys;
}

}  // namespace quorate::requester

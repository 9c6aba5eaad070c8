#include "node/ceremony/consent.h"

#include <set>

#include "proto/ceremony/format.h"
#include "proto/encoding/reasons.h"
#include "proto/ssh/sshsig.h"

namespace quorate::node {

using config::PersonRole;
using store::Consent;

// The person who signed, whoever it is.
Result<std::string> ConsentCheck::signer(std::string_view name_space, ByteView message,
                                         ByteView blob) const {
  QUORATE_TRY(const ssh::Sshsig signature, ssh::Sshsig::parse_blob(blob));
  // What a FIDO key says beyond the touch is not asked for here.
  QUORATE_CHECK(ssh::verify(signature, name_space, message));
  const std::string fingerprint = signature.key.fingerprint();
  const std::optional<std::string> person = config_.people.person_of(signature.key);
  if (!person)
    return fail(Code::key_unknown, "nobody whom this node knows has the key " + fingerprint);
  QUORATE_TRY(const bool by_name, held_trust_.is_revoked(trust::RevocationType::person, *person));
  QUORATE_TRY(const bool by_key, held_trust_.is_revoked(trust::RevocationType::key, fingerprint));
  if (by_name || by_key) {
    return fail(Code::revoked, *person + " is on the revocation list, by name or by key");
  }
  return *person;
}

Result<std::vector<Consent>> ConsentCheck::administrators(
    std::string_view name_space, ByteView body, const std::vector<Bytes>& signatures) const {
  std::vector<Consent> consents;
  std::set<std::string> counted;
  std::optional<Error> passed_over;
  for (const Bytes& blob : signatures) {
    const Result<std::string> person = signer(name_space, body, blob);
    if (!person) {
      const Code code = person.error().code;
      if (code != Code::key_unknown && code != Code::revoked) return Unexpected(person.error());
      passed_over = person.error();
    } else if (config_.people.has_role(*person, PersonRole::administrator)) {
      counted.insert(*person);
    }
    consents.push_back({Consent::Role::administrator, person.value_or(""), blob});
  }
  if (counted.size() >= config_.administrators_needed) return consents;
  if (passed_over) return Unexpected(*passed_over);
  return fail(Code::administrators_missing, "this node starts a ceremony only when " +
                                                std::to_string(config_.administrators_needed) +
                                                " of its administrators signed the proposal; " +
                                                std::to_string(counted.size()) + " did");
}

Result<Consent> ConsentCheck::own_operator(const ceremony::Id& id, ByteView signature) const {
  if (config_.people.count(PersonRole::operator_) == 0) {
    return fail(Code::operator_missing,
                std::string("its node.toml ") + reasons::no_operator +
                    ": add [[person]] name = \"...\" keys = [\"ssh-ed25519"
                    " ...\"] roles = [\"operator\"], and run `quorate-node reload DIR`");
  }
  const std::string advice = "its operator has to accept: quorate root accept " +
                             ceremony::short_id(id) + " --nodes " + config_.name;
  if (signature.empty()) return fail(Code::operator_missing, advice);
  const Result<std::string> person = signer(ceremony::operator_namespace, id, signature);
  if (!person && person.error().code == Code::io) return Unexpected(person.error());
  if (!person) return fail(Code::operator_missing, advice + " (" + person.error().message + ")");
  if (!config_.people.has_role(*person, PersonRole::operator_)) {
    return fail(Code::operator_missing, advice + " (" + *person + " is not its operator)");
  }
  return Consent{Consent::Role::operator_, *person, Bytes(signature.begin(), signature.end())};
}

Status ConsentCheck::rejection(const ceremony::Id& id, ByteView signature) const {
  QUORATE_TRY(const std::string person, signer(ceremony::reject_namespace, id, signature));
  if (!config_.people.has_role(person, PersonRole::administrator) &&
      !config_.people.has_role(person, PersonRole::operator_)) {
    return fail(Code::administrators_missing,
                person + " is neither an administrator nor the operator of this node");
  }
  return Done{};
}

}  // namespace quorate::node

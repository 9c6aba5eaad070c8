#include "client/keys/openssl_values.h"

#include <algorithm>

#include "client/keys/applicant.h"

namespace quorate::x509 {
namespace {

// None for other types than our three. The value is as it stands there.
std::optional<Name> name_in(const GENERAL_NAME& name) {
  if (name.type == GEN_DNS) return Name{NameType::host, content_of(name.d.dNSName)};
  if (name.type == GEN_EMAIL) return Name{NameType::mailbox, content_of(name.d.rfc822Name)};
  if (name.type == GEN_IPADD) return Name{NameType::address, content_of(name.d.iPAddress)};
  return std::nullopt;
}

Result<Scope> bases_in(const STACK_OF(GENERAL_SUBTREE) * subtrees) {
  Scope bases;
  for (int i = 0; i < sk_GENERAL_SUBTREE_num(subtrees); ++i) {
    const std::optional<Name> name = name_in(*sk_GENERAL_SUBTREE_value(subtrees, i)->base);
    if (!name)
      return fail(Code::usage,
                  "it constrains other names than hosts, mailboxes and addresses, which a scope "
                  "can't express: make a new root");
    bases.push_back({name->type, name->value});
  }
  return bases;
}

Status permit(Base base, Constraints& out) {
  if (base.type != NameType::address) {
    std::string host(text_of(base.value));
    const bool is_mailbox = base.type == NameType::mailbox;
    if (is_mailbox && (host.starts_with('.') || host.find('@') != std::string::npos)) {
      out.notes.push_back("a scope can't hold the mailboxes " + text(base) +
                          ": the quorum signs none of them");
      return Done{};
    }
    if (host.starts_with('.')) {
      out.notes.push_back("the constraint " + text(base) +
                          " becomes a scope that holds the domain itself, too");
      host.erase(0, 1);
    }
    QUORATE_TRY(const Name name, typed_name(host));
    base.value = name.value;
  }
  if (std::ranges::count(out.scope, base) == 0) out.scope.push_back(std::move(base));
  return Done{};
}

}  // namespace

Result<Constraints> constraints_of(const X509* certificate) {
  Constraints out;
  if (X509_get_ext_by_NID(certificate, NID_name_constraints, -1) < 0) return out;
  const Owned<NAME_CONSTRAINTS, NAME_CONSTRAINTS_free> found(static_cast<NAME_CONSTRAINTS*>(
      X509_get_ext_d2i(certificate, NID_name_constraints, nullptr, nullptr)));
  if (!found) return fail(Code::usage, "the certificate's name constraints are damaged");
  QUORATE_TRY(const Scope permitted, bases_in(found->permittedSubtrees));
  QUORATE_TRY(Scope excluded, bases_in(found->excludedSubtrees));
  for (const Base& base : permitted) QUORATE_CHECK(permit(base, out));
  // X.509 leaves addresses free where it names none; a scope forbids them then.
  const bool names_addresses = std::ranges::count(permitted, NameType::address, &Base::type) > 0;
  for (const std::size_t size : {8U, 32U}) {
    const Base family{NameType::address, Bytes(size)};
    if (std::erase(excluded, family) > 0) {
      std::erase_if(out.scope, [&](const Base& base) {
        return base.type == NameType::address && base.value.size() == size;
      });
    } else if (!names_addresses) {
      out.scope.push_back(family);
    }
  }
  if (!excluded.empty())
    return fail(Code::usage, "its name constraints exclude " + text(excluded) +
                                 ", and a scope can only permit: make a new root");
  if (std::ranges::count(out.scope, NameType::host, &Base::type) == 0)
    return fail(Code::usage,
                "its name constraints name no host, and a scope needs one: make a new root");
  return out;
}

}  // namespace quorate::x509

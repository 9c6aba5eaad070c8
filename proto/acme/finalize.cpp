#include "proto/acme/finalize.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/plant.h"
#include "platform/text/strings.h"
#include "proto/oidc/jws.h"
#include "proto/x509/csr.h"

namespace quorate::acme {
namespace {

constexpr std::size_t max_shown_name_length = 100;

Unexpected<Error> misfit(std::string reason) {
  return fail(Code::order_invalid, std::move(reason));
}

template <typename T>
Result<T> as_misfit(Result<T> result, const std::string& before = "") {
  if (!result) return misfit(before + result.error().message);
  return result;
}

// Nodes store the JWS, so it has little room for padding. With two RSA keys of 8,192 bits it takes
// some 7 KiB without names. A name has up to 4 bytes of DER before it, and base64url twice makes 16
// of 9.
std::size_t jws_capacity(const OrderParams& params) {
  std::size_t max_size = std::size_t{10} * 1024;
  for (const x509::Name& name : params.names) max_size += 2 * (name.value.size() + 4);
  return max_size;
}

// No other member, so that nothing which the account signed for another purpose passes for this.
// Older clients name the purpose, in `resource`.
Result<Bytes> csr_in_payload(std::string_view payload) {
  QUORATE_TRY(nlohmann::json members, jose::parse_object(payload, "the payload"));
  if (members.contains("resource") && members["resource"] == "new-cert") members.erase("resource");
  const auto csr = members.find("csr");
  if (members.size() != 1 || csr == members.end() || !csr->is_string())
    return misfit(
        "the payload of a finalize request must have the string `csr`, and no other member");
  return jose::from_any_base64(csr->get_ref<const std::string&>(), "the CSR");
}

// In lower case; empty if there is none.
Result<std::string> common_name_in(const x509::DeclaredFields& fields) {
  constexpr auto type = x509::AttributeType::common_name;
  if (std::ranges::count(fields.subject, type, &x509::Attribute::type) > 1)
    return misfit("the CSR has more than one common name");
  const auto found = std::ranges::find(fields.subject, type, &x509::Attribute::type);
  return found == fields.subject.end() ? std::string() : in_lower_case(found->value);
}

Status check_csr_names(const x509::DeclaredFields& fields, const std::string& common_name,
                       const std::vector<x509::Name>& ordered) {
  const auto is_extra = [](const std::string& description) {
    return misfit("the CSR has " + description + ", which the order does not have");
  };
  for (const std::string& lost : fields.lost) {
    if (lost.starts_with("a name of ")) return is_extra(lost);
  }
  std::vector<x509::Name> requested = fields.names;
  if (!common_name.empty())
    requested.push_back({x509::NameType::host, Bytes(common_name.begin(), common_name.end())});
  for (x509::Name& name : requested) {
    if (name.type == x509::NameType::host) {
      const Result<x509::Name> read = x509::parse_name(text_of(name.value));
      if (read && read->type == x509::NameType::address) name = *read;
    }
    if (std::ranges::count(ordered, name) == 0)
      return is_extra("the name `" + x509::text(name).substr(0, max_shown_name_length) + "`");
  }
  if (QUORATE_PLANTED(csr_subset)) return Done{};
  for (const x509::Name& name : ordered) {
    if (std::ranges::count(requested, name) == 0)
      return misfit("the CSR lacks the name `" + x509::text(name) + "`, which the order has");
  }
  return Done{};
}

}  // namespace

Result<statement::Statement> check_finalize(const Order& order, std::string_view jwk,
                                            std::string_view jws) {
  QUORATE_TRY(const AccountKey key, as_misfit(AccountKey::decode(jwk)));
  if (key.account() != order.terms.account && !QUORATE_PLANTED(jwk_unchecked))
    return misfit("the finalize request is not signed by the account that placed the order");
  if (const std::size_t max_size = jws_capacity(order.terms); jws.size() > max_size) {
    return misfit("the finalize request has more than the " + std::to_string(max_size) +
                  " bytes that this order allows: put only the key and the names into the CSR");
  }
  QUORATE_TRY(const jose::Jws request, key.open(jws));

  const bool is_for_order =
      request.url && request.url->ends_with("/finalize/" + id_text(order_id(order)));
  if (!is_for_order && !QUORATE_PLANTED(finalize_url_unchecked))
    return misfit("the JWS's `url` is not the finalize URL of this order");
  QUORATE_TRY(const Bytes der, as_misfit(csr_in_payload(request.payload)));

  QUORATE_TRY(x509::Csr csr, as_misfit(x509::decode_csr(der), "the CSR can't be used: "));
  if (csr.key == key.ssh_key().blob())
    return misfit("the CSR has the account's key: make another key for the certificate");
  QUORATE_TRY(const std::string common_name, common_name_in(csr.declared_fields));
  QUORATE_CHECK(check_csr_names(csr.declared_fields, common_name, order.terms.names));
  return statement_of(order.terms, std::move(csr.key), common_name);
}

Status check_request(const Evidence& evidence, ByteView statement) {
  QUORATE_TRY(const auto follows, check_finalize(evidence.order, evidence.jwk, evidence.jws));
  if (QUORATE_PLANTED(statement_not_rebuilt)) return Done{};
  if (!std::ranges::equal(statement::encode(follows), statement))
    return misfit("the certificate to be signed does not match the ACME order and the CSR");
  return Done{};
}

}  // namespace quorate::acme

#include "proto/acme/evidence.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "proto/ledger/record.h"

namespace quorate::acme {
namespace {

static_assert(ledger::type_in_verdict(statement::acme_evidence) == statement::oidc_evidence);
// The evidence begins with the order's length in four bytes, and so with the 00 that auditors go
// by.
static_assert(order_limit < std::size_t{1} << 24);

Result<NodeValidation> read_node_validation(encoding::Reader& in, const OrderParams& params) {
  NodeValidation out{};
  QUORATE_TRY(out.node, in.array<32>("a witness"));
  for (const x509::Name& ordered_name : params.names) {
    QUORATE_TRY(ValidationResult result, read_validation_result(in));
    if (!has(methods_for(ordered_name), result.seen.method)) {
      return fail(Code::malformed, "a node's validation result has the wrong challenge type: " +
                                       std::string(name(result.seen.method)) + " can't prove `" +
                                       x509::text(ordered_name) + "`");
    }
    out.results.push_back(std::move(result));
  }
  return out;
}

Result<Evidence> read_evidence(ByteView bytes) {
  if (bytes.size() > statement::acme_limit) return fail(Code::too_large, "it has more than 96 KiB");
  encoding::Reader in(bytes);
  Evidence out;
  QUORATE_TRY(const ByteView order, in.blob(order_limit, "the order"));
  QUORATE_TRY(out.order, decode_order(order));
  QUORATE_TRY(const ByteView jwk, in.blob(jwk_limit, "the JWK"));
  QUORATE_TRY(const ByteView jws, in.blob(jws_limit, "the JWS"));
  out.jwk = text_of(jwk);
  out.jws = text_of(jws);
  QUORATE_TRY(const std::uint16_t count, in.count(stamps_limit, "the validating nodes"));
  if (count * out.order.terms.names.size() > results_limit)
    return fail(Code::too_large,
                "it has more than 400 validation results (names times validating nodes); order "
                "fewer names");
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(NodeValidation validation, read_node_validation(in, out.order.terms));
    if (i > 0 && validation.node <= out.validations.back().node && !QUORATE_PLANTED(witness_twice))
      return fail(Code::malformed,
                  "the validating nodes must be sorted by key, without duplicates; this is a bug "
                  "in the ACME server that sent it");
    out.validations.push_back(std::move(validation));
  }
  QUORATE_CHECK(in.finish("the evidence"));
  return out;
}

constexpr std::string_view seen_label = "acme-seen";

void write_seen(encoding::Writer& out, const Seen& seen) {
  out.u8(static_cast<std::uint8_t>(seen.method)).u64(seen.time_s).blob(seen.address);
}

Result<Seen> read_seen(encoding::Reader& in) {
  QUORATE_TRY(const std::uint8_t code, in.u8("a sighting's method"));
  const std::optional<Method> method = method_of_number(code);
  if (!method)
    return fail(Code::malformed, "a node's validation result has the unknown validation method " +
                                     std::to_string(code));
  QUORATE_TRY(const std::uint64_t time_s, in.u64("a sighting's time"));
  QUORATE_TRY(const ByteView address, in.blob(16, "a sighting's address"));
  if (!address.empty() && address.size() != 4 && address.size() != 16)
    return fail(Code::malformed, "a validation result's address must have 0, 4 or 16 bytes");
  return Seen{*method, time_s, Bytes(address.begin(), address.end())};
}

bool is_validation_result(const ed25519::Point& node, const OrderId& id, std::size_t index,
                          const ValidationResult& result) {
  return encoding::verifies(node, seen_label, result_body(id, index, result.seen),
                            result.signature);
}

}  // namespace

Bytes encode(const Evidence& evidence) {
  encoding::Writer out;
  out.blob(encode(evidence.order)).blob(bytes_of(evidence.jwk)).blob(bytes_of(evidence.jws));
  out.count(evidence.validations.size());
  for (const NodeValidation& validation : evidence.validations) {
    out.raw(validation.node);
    for (const ValidationResult& result : validation.results) write(out, result);
  }
  return std::move(out).bytes();
}

Result<Evidence> decode_evidence(ByteView bytes) {
  Result<Evidence> read = read_evidence(bytes);
  if (!read) return fail(Code::evidence_malformed, "the ACME evidence: " + read.error().message);
  return read;
}

Result<statement::Request> request_for(const statement::Statement& statement, Evidence evidence) {
  std::stable_sort(
      evidence.validations.begin(), evidence.validations.end(),
      [](const NodeValidation& a, const NodeValidation& b) { return a.node < b.node; });
  statement::Request out{statement::encode(statement),
                         {{statement::acme_evidence, encode(evidence)}}};
  QUORATE_CHECK(evidence_in(out));
  return out;
}

Result<Evidence> evidence_in(const statement::Request& request) {
  const bool is_leaf = request.statement.size() > 1 &&
                       plain_kind(statement::Kind{request.statement[1]}) == statement::Kind::x509;
  if (!is_leaf || request.evidence.size() != 1 || !has_acme(request)) {
    return fail(Code::evidence_malformed,
                "ACME evidence must be the only evidence, and is only valid for an X.509 leaf; "
                "this is a bug in the sender of the request");
  }
  return decode_evidence(request.evidence.front().data);
}

std::optional<Evidence> evidence_behind(std::uint8_t type, ByteView text) {
  if (ledger::type_in_request(type, text) != statement::acme_evidence) return std::nullopt;
  Result<Evidence> read = decode_evidence(text);
  if (!read) return std::nullopt;
  return *std::move(read);
}

std::size_t count_results(const Evidence& evidence) {
  return evidence.validations.size() * evidence.order.terms.names.size();
}

Status verify_validation_results(const Evidence& evidence) {
  const OrderId id = order_id(evidence.order);
  for (const NodeValidation& validation : evidence.validations) {
    const Result<ed25519::Point> node = ed25519::Point::parse(validation.node);
    for (std::size_t index = 0; index < validation.results.size(); ++index) {
      if (node && is_validation_result(*node, id, index, validation.results[index])) continue;
      return fail(Code::signature_invalid,
                  "the ACME evidence has an invalid signature of the node " +
                      to_hex(validation.node) + " on the validation of name " +
                      std::to_string(index + 1) +
                      " of the order; place a new order, so that the name is validated again");
    }
  }
  return Done{};
}

std::vector<Identity> counted_validators(const Evidence& evidence,
                                         const std::function<bool(const Identity&)>& is_member,
                                         Methods allowed) {
  const auto is_allowed = [&](const ValidationResult& result) {
    return has(allowed, result.seen.method);
  };
  std::vector<Identity> out;
  for (const NodeValidation& validation : evidence.validations) {
    if (is_member(validation.node) && std::ranges::all_of(validation.results, is_allowed))
      out.push_back(validation.node);
  }
  return out;
}

Bytes result_body(const OrderId& id, std::size_t index, const Seen& seen) {
  encoding::Writer out;
  out.raw(id).u8(static_cast<std::uint8_t>(index));
  if (QUORATE_PLANTED(sighting_unbound)) out = encoding::Writer().raw(ByteArray<33>{});
  write_seen(out, seen);
  return std::move(out).bytes();
}

ValidationResult make_validation_result(const ed25519::SigningKey& identity, const OrderId& id,
                                        std::size_t index, const Seen& seen) {
  return {seen, sign_validation_result(identity, id, index, seen).signature};
}

encoding::Signed sign_validation_result(const ed25519::SigningKey& identity, const OrderId& id,
                                        std::size_t index, const Seen& seen) {
  Bytes body = result_body(id, index, seen);
  const ed25519::Signature signature = encoding::sign(identity, seen_label, body);
  return {std::move(body), signature};
}

Result<ValidationResult> verify_validation_result(const encoding::Signed& answer,
                                                  const ed25519::Point& node, const OrderId& id,
                                                  std::size_t index) {
  encoding::Reader in(answer.body);
  QUORATE_CHECK(in.raw(id.size() + 1, "a validation result's order and index"));
  ValidationResult out{{}, answer.signature};
  QUORATE_TRY(out.seen, read_seen(in));
  QUORATE_CHECK(in.finish("the validation result"));
  if (answer.body != result_body(id, index, out.seen) ||
      !is_validation_result(node, id, index, out))
    return fail(Code::signature_invalid,
                "a node answered with a validation result that it did not sign for this order and "
                "name; that node is faulty");
  return out;
}

void write(encoding::Writer& out, const ValidationResult& result) {
  write_seen(out, result.seen);
  out.raw(result.signature);
}

Result<ValidationResult> read_validation_result(encoding::Reader& in) {
  ValidationResult out;
  QUORATE_TRY(out.seen, read_seen(in));
  QUORATE_TRY(out.signature, in.array<64>("a sighting's signature"));
  return out;
}

Bytes encode(const ValidationResult& result) {
  encoding::Writer out;
  write(out, result);
  return std::move(out).bytes();
}

Result<ValidationResult> decode_result(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(ValidationResult out, read_validation_result(in));
  QUORATE_CHECK(in.finish("the validation result"));
  return out;
}

}  // namespace quorate::acme

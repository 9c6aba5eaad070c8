// rsa.*: threshold RSA with every random value given.

#include "crypto/rsa/partial.h"
#include "crypto/rsa/proof.h"
#include "tests/tool/fields.h"
#include "tests/tool/given_bytes.h"
#include "tests/tool/operation.h"

namespace quorate::primitives {

using nlohmann::json;

namespace {

Result<rsa::Sharing> read_rsa_sharing(const Fields& request) {
  QUORATE_TRY(const json* const object, request.object("sharing"));
  QUORATE_TRY(const Fields fields, Fields::of(*object, {"modulus", "scale", "share_bits",
                                                        "threshold", "base", "verification_keys"}));
  rsa::Sharing sharing;
  QUORATE_TRY(sharing.modulus, fields.bytes("modulus"));
  QUORATE_TRY(sharing.scale, fields.bytes("scale"));
  QUORATE_TRY(sharing.share_bits, fields.small("share_bits"));
  QUORATE_TRY(sharing.threshold, fields.small("threshold"));
  QUORATE_TRY(sharing.base, fields.bytes("base"));
  QUORATE_TRY(sharing.verification_keys, fields.byte_strings("verification_keys"));
  QUORATE_CHECK(rsa::check_form(sharing));
  return sharing;
}

struct RsaRequest {
  Fields fields;
  rsa::Sharing sharing;
  rsa::Padded message;
};

Result<RsaRequest> read_rsa_request(const json& request,
                                    std::initializer_list<std::string_view> required) {
  QUORATE_TRY(const Fields fields, Fields::of(request, required, {"pss_request_id"}));
  QUORATE_TRY(const rsa::Sharing sharing, read_rsa_sharing(fields));
  QUORATE_TRY(const Bytes message, fields.bytes("message"));
  QUORATE_TRY(const std::string_view hash, fields.text("hash"));
  const std::map<std::string_view, rsa::Digest> digests = {{"sha256", rsa::Digest::sha256},
                                                           {"sha384", rsa::Digest::sha384},
                                                           {"sha512", rsa::Digest::sha512}};
  if (!digests.contains(hash)) return fail(Code::usage, "the hash is sha256, sha384 or sha512");
  if (!fields.has("pss_request_id"))
    return RsaRequest{fields, sharing, rsa::Padded::pkcs1(sharing, message, digests.at(hash))};
  QUORATE_TRY(const auto id, fields.array<32>("pss_request_id"));
  return RsaRequest{fields, sharing, rsa::Padded::pss(sharing, message, digests.at(hash), id)};
}

struct Held {
  std::uint16_t holder;
  Bytes number;  // a share or a partial
};

Result<Held> read_held(const Fields& fields, const std::string& name, const rsa::Sharing& sharing) {
  QUORATE_TRY(const frost::Identifier who, fields.identifier("identifier"));
  if (who.number() > sharing.verification_keys.size())
    return fail(Code::unknown_participant, "the sharing has no such member");
  QUORATE_TRY(Bytes number, fields.bytes(name));
  if (number.size() > (sharing.share_bits + 7) / 8)
    return fail(Code::too_large, "the " + name + " is too long");
  return Held{who.number(), std::move(number)};
}

Answer rsa_sharing(const json& request) {
  QUORATE_TRY(const Fields fields, Fields::of(request, {"op", "sharing"}));
  QUORATE_TRY(const rsa::Sharing sharing, read_rsa_sharing(fields));
  QUORATE_CHECK(rsa::check_sharing(sharing));
  return json{{"valid", true}};
}

Result<Bytes> rsa_partial_of(const RsaRequest& asked, const Held& share) {
  GivenBytes for_the_check({});  // the partial does not depend on them
  auto partial = rsa::sign_partial(asked.sharing, {share.holder, rsa::SecretInteger(share.number)},
                                   asked.message, for_the_check);
  if (!partial) return fail(Code::internal, "this machine computed wrongly");
  return *std::move(partial);
}

Answer rsa_sign(const json& request) {
  QUORATE_TRY(const auto asked, read_rsa_request(request, {"op", "sharing", "message", "hash",
                                                           "identifier", "share"}));
  QUORATE_TRY(const Held share, read_held(asked.fields, "share", asked.sharing));
  QUORATE_TRY(const Bytes partial, rsa_partial_of(asked, share));
  return json{{"encoded", to_hex(asked.message.number().bytes(partial.size()))},
              {"partial", to_hex(partial)}};
}

Answer rsa_prove(const json& request) {
  QUORATE_TRY(const auto asked,
              read_rsa_request(request, {"op", "sharing", "message", "hash", "identifier", "share",
                                         "context", "random"}));
  QUORATE_TRY(const Bytes context, asked.fields.bytes("context"));
  QUORATE_TRY(const auto random, asked.fields.array<64>("random"));
  QUORATE_TRY(const Held share, read_held(asked.fields, "share", asked.sharing));
  QUORATE_TRY(const Bytes partial, rsa_partial_of(asked, share));
  GivenBytes entropy(random);
  const rsa::Proof proof =
      rsa::prove({asked.sharing, asked.message, share.holder, partial, context},
                 {share.holder, rsa::SecretInteger(share.number)}, entropy);
  return json{
      {"partial", to_hex(partial)}, {"c", to_hex(proof.challenge)}, {"z", to_hex(proof.response)}};
}

Answer rsa_check(const json& request) {
  QUORATE_TRY(const auto asked,
              read_rsa_request(request, {"op", "sharing", "message", "hash", "identifier",
                                         "partial", "context", "c", "z"}));
  QUORATE_TRY(const Held partial, read_held(asked.fields, "partial", asked.sharing));
  QUORATE_TRY(const Bytes context, asked.fields.bytes("context"));
  rsa::Proof proof;
  QUORATE_TRY(proof.challenge, asked.fields.array<32>("c"));
  QUORATE_TRY(proof.response, asked.fields.bytes("z"));
  if (!rsa::verifies({asked.sharing, asked.message, partial.holder, partial.number, context},
                     proof))
    return fail(Code::proof_invalid, "the proof does not verify");
  return json{{"valid", true}};
}

Answer rsa_combine(const json& request) {
  QUORATE_TRY(const auto asked,
              read_rsa_request(request, {"op", "sharing", "message", "hash", "partials"}));
  QUORATE_TRY(const json* const entries, asked.fields.list("partials"));
  rsa::Partials partials;
  for (const json& entry : *entries) {
    QUORATE_TRY(const Fields one, Fields::of(entry, {"identifier", "partial"}));
    QUORATE_TRY(const Held partial, read_held(one, "partial", asked.sharing));
    if (partials.lower_bound(partial.holder) != partials.end())
      return fail(Code::wrong_participants, "the partials are not ascending");
    if (!rsa::can_be_partial(asked.sharing, partial.number))
      return fail(Code::partial_invalid, "a number that can be no partial");
    partials.emplace(partial.holder, partial.number);
  }
  QUORATE_TRY(const Bytes signature, rsa::combine(asked.sharing, asked.message, partials));
  return json{{"signature", to_hex(signature)}};
}

}  // namespace

std::vector<Operation> rsa_operations() {
  return {{"rsa.sharing", rsa_sharing},
          {"rsa.sign", rsa_sign},
          {"rsa.prove", rsa_prove},
          {"rsa.check", rsa_check},
          {"rsa.combine", rsa_combine}};
}

}  // namespace quorate::primitives

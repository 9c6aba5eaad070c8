// dkg.*, refresh.*, reshare.*, import.key and ceremony.hash: what a dealer gives and a receiver
// checks, with every random value given.

#include <algorithm>

#include "crypto/frost/sharing.h"
#include "crypto/frost/signer.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"
#include "tests/tool/fields.h"
#include "tests/tool/operation.h"

namespace quorate::primitives {

using dkg::Commitments;
using dkg::Sharing;
using ed25519::Point;
using ed25519::SecretScalar;
using frost::Identifier;
using nlohmann::json;

namespace {

// Who receives.
struct Group {
  std::uint16_t threshold;
  std::vector<Identifier> members;
};

Result<Group> read_group(const Fields& fields, std::optional<Identifier> self) {
  QUORATE_TRY(const std::uint16_t threshold, fields.small("threshold"));
  QUORATE_TRY(std::vector<Identifier> members, fields.identifiers("members"));
  QUORATE_CHECK(frost::check_sizes(threshold, members.size()));
  if (self && std::find(members.begin(), members.end(), *self) == members.end()) {
    return fail(Code::unknown_participant, "the identifier is not among the members");
  }
  return Group{threshold, std::move(members)};
}

Status check_count(std::size_t expected, std::size_t found, std::string_view what) {
  if (expected != found) {
    return fail(Code::malformed, std::to_string(found) + " " + std::string(what) +
                                     ", the threshold asks for " + std::to_string(expected));
  }
  return Done{};
}

// Any number of them, where none is expected.
Result<Commitments> read_commitments(const Fields& fields, std::optional<std::uint16_t> expected,
                                     const std::string& name = "commitments") {
  QUORATE_TRY(const std::vector<Bytes> given, fields.byte_strings(name));
  if (expected) QUORATE_CHECK(check_count(*expected, given.size(), "commitments"));
  if (given.empty() || given.size() > 64) return fail(Code::malformed, "1 to 64 commitments");
  Commitments commitments;
  for (const Bytes& bytes : given) {
    QUORATE_TRY(const Point point, Point::parse(bytes));
    commitments.push_back(point);
  }
  return commitments;
}

json in_hex(const Commitments& commitments) {
  json list = json::array();
  for (const Point& point : commitments) list.push_back(to_hex(point.bytes()));
  return list;
}

Result<dkg::Polynomial> read_polynomial(const Fields& fields, std::uint16_t threshold) {
  QUORATE_TRY(const std::vector<Bytes> given, fields.byte_strings("coefficients"));
  QUORATE_CHECK(check_count(threshold, given.size(), "coefficients"));
  std::vector<SecretScalar> coefficients;
  for (const Bytes& bytes : given) {
    QUORATE_TRY(SecretScalar coefficient, secret_scalar(bytes));
    coefficients.push_back(std::move(coefficient));
  }
  return dkg::Polynomial::of(std::move(coefficients));
}

json shares_of(Sharing sharing, const dkg::Polynomial& polynomial, const Group& group) {
  json shares = json::array();
  for (const Identifier receiver : group.members) {
    const auto share = ed25519::Scalar::reveal(dkg::dealt_share(sharing, polynomial, receiver));
    shares.push_back({{"identifier", receiver.number()}, {"share", to_hex(share.bytes())}});
  }
  return shares;
}

template <Sharing sharing>
Answer deal_again(const json& request) {
  QUORATE_TRY(const Fields fields,
              Fields::of(request, {"op", "threshold", "members", "coefficients"}));
  QUORATE_TRY(const Group group, read_group(fields, std::nullopt));
  QUORATE_TRY(const dkg::Polynomial polynomial,
              read_polynomial(fields, dkg::commitments_of_a_deal(sharing, group.threshold)));
  return json{{"commitments", in_hex(polynomial.commitments())},
              {"shares", shares_of(sharing, polynomial, group)}};
}

Answer deal(const json& request) {
  QUORATE_TRY(const Fields fields, Fields::of(request, {"op", "identifier", "threshold", "members",
                                                        "coefficients", "proof_nonce", "context"}));
  QUORATE_TRY(const Identifier dealer, fields.identifier("identifier"));
  QUORATE_TRY(const Group group, read_group(fields, dealer));
  QUORATE_TRY(const dkg::Polynomial polynomial, read_polynomial(fields, group.threshold));
  QUORATE_TRY(SecretScalar nonce, fields.secret("proof_nonce"));
  QUORATE_TRY(const Bytes context, fields.bytes("context"));
  if (nonce.is_zero()) return fail(Code::malformed, "the proof's nonce must not be zero");
  const dkg::Proof proof = polynomial.prove(dealer, context, std::move(nonce));
  return json{{"commitments", in_hex(polynomial.commitments())},
              {"proof", to_hex(proof.bytes())},
              {"shares", shares_of(Sharing::new_key, polynomial, group)}};
}

Answer guilty(const Status& status, Identifier dealer) {
  return Unexpected(Failure(status.error(), {dealer}));
}

Answer check(const json& request) {
  QUORATE_TRY(const Fields fields,
              Fields::of(request, {"op", "dealer", "receiver", "threshold", "commitments", "proof",
                                   "context", "share"}));
  QUORATE_TRY(const Identifier dealer, fields.identifier("dealer"));
  QUORATE_TRY(const Identifier receiver, fields.identifier("receiver"));
  QUORATE_TRY(const std::uint16_t threshold, fields.small("threshold"));
  QUORATE_CHECK(frost::check_sizes(threshold, 64));
  QUORATE_TRY(const Commitments commitments, read_commitments(fields, threshold));
  QUORATE_TRY(const Bytes proof_bytes, fields.bytes("proof"));
  QUORATE_TRY(const dkg::Proof proof, dkg::Proof::parse(proof_bytes));
  QUORATE_TRY(const Bytes context, fields.bytes("context"));
  QUORATE_TRY(const SecretScalar share, fields.secret("share"));
  if (const Status good = dkg::check_proof(dealer, commitments, proof, context); !good) {
    return guilty(good, dealer);
  }
  if (const Status good = dkg::check_share(receiver, share, commitments); !good) {
    return guilty(good, dealer);
  }
  return json{{"valid", true}};
}

template <Sharing sharing>
Answer check_again(const json& request) {
  QUORATE_TRY(
      const Fields fields,
      sharing == Sharing::refresh
          ? Fields::of(request, {"op", "dealer", "receiver", "threshold", "commitments", "share"})
          : Fields::of(request,
                       {"op", "dealer", "receiver", "threshold", "commitments", "share", "base"}));
  QUORATE_TRY(const Identifier dealer, fields.identifier("dealer"));
  QUORATE_TRY(const Identifier receiver, fields.identifier("receiver"));
  QUORATE_TRY(const std::uint16_t threshold, fields.small("threshold"));
  QUORATE_CHECK(frost::check_sizes(threshold, 64));
  QUORATE_TRY(const Commitments commitments,
              read_commitments(fields, dkg::commitments_of_a_deal(sharing, threshold)));
  QUORATE_TRY(const SecretScalar share, fields.secret("share"));
  Status good = dkg::check_dealt_share(sharing, receiver, share, commitments);
  if (good && sharing == Sharing::reshare) {
    QUORATE_TRY(const Commitments base, read_commitments(fields, std::nullopt, "base"));
    good = dkg::check_dealt_constant(base, dealer, commitments);
  }
  if (!good) return guilty(good, dealer);
  return json{{"valid", true}};
}

struct Deals {
  Commitments base;
  std::map<Identifier, Commitments> commitments;
  std::map<Identifier, SecretScalar> shares;
};

Result<Deals> read_deals(Sharing sharing, const Fields& fields, const Group& group) {
  QUORATE_TRY(const json* const entries, fields.list("deals"));
  Deals deals;
  std::vector<Identifier> dealers;
  for (const json& entry : *entries) {
    QUORATE_TRY(const Fields one, Fields::of(entry, {"dealer", "commitments", "share"}));
    QUORATE_TRY(const Identifier dealer, one.identifier("dealer"));
    QUORATE_TRY(deals.commitments[dealer],
                read_commitments(one, dkg::commitments_of_a_deal(sharing, group.threshold)));
    QUORATE_TRY(SecretScalar share, one.secret("share"));
    dealers.push_back(dealer);
    deals.shares.emplace(dealer, std::move(share));
  }
  if (sharing != Sharing::reshare && dealers != group.members) {
    return fail(Code::wrong_participants, "one deal of each member is needed, ascending");
  }
  if (dealers.size() > 64) return fail(Code::wrong_participants, "at most 64 dealers");
  QUORATE_CHECK(check_ascending(dealers, "the dealers"));
  if (sharing != Sharing::new_key) {
    QUORATE_TRY(deals.base, read_commitments(fields, std::nullopt, "base"));
  }
  return deals;
}

// Names all whose share does not fit, not only the first.
Expected<Done, Failure> check_shares(Sharing sharing, const Deals& deals, Identifier receiver) {
  std::vector<Identifier> guilty;
  for (const auto& [dealer, commitments] : deals.commitments) {
    if (!dkg::check_dealt_share(sharing, receiver, deals.shares.at(dealer), commitments) ||
        (sharing == Sharing::reshare &&
         !dkg::check_dealt_constant(deals.base, dealer, commitments))) {
      guilty.push_back(dealer);
    }
  }
  if (!guilty.empty()) {
    return Unexpected(Failure(
        {Code::share_invalid, "a share does not fit its dealer's commitments"}, std::move(guilty)));
  }
  return Done{};
}

Result<Fields> fields_of_finish(Sharing sharing, const json& request) {
  if (sharing == Sharing::new_key)
    return Fields::of(request, {"op", "identifier", "threshold", "members", "deals"});
  if (sharing == Sharing::reshare)
    return Fields::of(request, {"op", "identifier", "threshold", "members", "deals", "base"});
  return Fields::of(request,
                    {"op", "identifier", "threshold", "members", "deals", "base", "share"});
}

template <Sharing sharing>
Answer finish(const json& request) {
  QUORATE_TRY(const Fields fields, fields_of_finish(sharing, request));
  QUORATE_TRY(const Identifier receiver, fields.identifier("identifier"));
  QUORATE_TRY(const Group group, read_group(fields, receiver));
  QUORATE_TRY(const Deals deals, read_deals(sharing, fields, group));
  QUORATE_CHECK(check_shares(sharing, deals, receiver));

  QUORATE_TRY(const dkg::Outcome outcome,
              dkg::combine(sharing, deals.base, deals.commitments, group.members));
  SecretScalar share = dkg::combine_shares(sharing, deals.shares);
  if (sharing == Sharing::refresh) {
    QUORATE_TRY(const SecretScalar before, fields.secret("share"));
    QUORATE_CHECK(dkg::check_share(receiver, before, deals.base));
    share = share + before;
  }
  json verification_shares = json::array();
  for (const auto& [member, point] : outcome.verification_shares) {
    verification_shares.push_back(
        {{"identifier", member.number()}, {"point", to_hex(point.bytes())}});
  }
  return json{{"share", to_hex(ed25519::Scalar::reveal(std::move(share)).bytes())},
              {"commitments", in_hex(outcome.commitments)},
              {"group_key", to_hex(outcome.commitments.front().bytes())},
              {"verification_shares", verification_shares}};
}

Answer import_key(const json& request) {
  QUORATE_TRY(const Fields fields, Fields::of(request, {"op", "seed"}));
  QUORATE_TRY(ByteArray<32> seed, fields.array<32>("seed"));
  const ed25519::SigningKey key{SecretBytes<32>(seed)};
  return json{{"scalar", to_hex(ed25519::Scalar::reveal(key.scalar()).bytes())},
              {"public_key", to_hex(key.public_key().bytes())}};
}

Answer ceremony_hash(const json& request) {
  QUORATE_TRY(const Fields fields, Fields::of(request, {"op", "label", "data"}));
  QUORATE_TRY(const std::string_view label, fields.text("label"));
  QUORATE_TRY(const Bytes data, fields.bytes("data"));
  // A zero byte ends the label in what is hashed; a label with one inside could be another's
  // prefix.
  if (!encoding::is_name(label)) return fail(Code::usage, "labels are of a-z, 0-9 and -");
  return json{{"hash", to_hex(encoding::hash(label, data))}};
}

}  // namespace

std::vector<Operation> dkg_operations() {
  return {{"dkg.deal", deal},
          {"dkg.check", check},
          {"dkg.finish", finish<Sharing::new_key>},
          {"refresh.deal", deal_again<Sharing::refresh>},
          {"refresh.check", check_again<Sharing::refresh>},
          {"refresh.finish", finish<Sharing::refresh>},
          {"reshare.deal", deal_again<Sharing::reshare>},
          {"reshare.check", check_again<Sharing::reshare>},
          {"reshare.finish", finish<Sharing::reshare>},
          {"import.key", import_key},
          {"ceremony.hash", ceremony_hash}};
}

}  // namespace quorate::primitives

#include "node/core/rsa_work.h"

#include "crypto/base/invariant.h"
#include "node/custody/rsa.h"
#include "proto/ceremony/rsa.h"

namespace quorate::node {
namespace {

signing::RsaContext context_of(const RsaWork& work) {
  return {work.share.root, static_cast<std::uint64_t>(work.share.epoch), work.request_id};
}

Result<std::vector<custody::ProvenPartial>> make_partials(
    std::span<const RsaWork* const> together) {
  const RsaWork& first = *together.front();
  std::vector<custody::ProvenPartial> made;
  if (first.wants_proof) {
    QUORATE_TRY(custody::ProvenPartial proven,
                first.custody->rsa_prove(first.share, first.to_be_signed,
                                         signing::proof_context(context_of(first))));
    made.push_back(std::move(proven));
    return made;
  }
  std::vector<ByteView> messages;
  messages.reserve(together.size());
  for (const RsaWork* work : together) messages.emplace_back(work->to_be_signed);
  QUORATE_TRY(std::vector<Bytes> partials, first.custody->rsa_partials(first.share, messages));
  made.reserve(partials.size());
  for (Bytes& partial : partials) made.push_back({std::move(partial), std::nullopt});
  return made;
}

PartialAnswer signed_partial(const RsaWork& work, custody::ProvenPartial made) {
  signing::RsaBody body{context_of(work), layout::document(work.to_be_signed), work.share.holder,
                        std::move(made.partial)};
  PartialAnswer answer{signing::sign(*work.identity, body), work.verdict, {}};
  body.proof = std::move(made.proof);
  if (body.proof) answer.proof = signing::sign(*work.identity, body);
  return answer;
}

}  // namespace

// A token takes as long for each partial in company as alone, and the first would wait for the last.
bool RsaWork::goes_with(const RsaWork& other) const {
  return !wants_proof && !other.wants_proof && !is_resident && share.root == other.share.root &&
         share.epoch == other.share.epoch && share.key == other.share.key;
}

std::vector<Answer> compute_partials(std::span<const RsaWork* const> together) {
  for (const RsaWork* work : together.subspan(1))
    QUORATE_INVARIANT(together.front()->goes_with(*work));
  Result<std::vector<custody::ProvenPartial>> made = make_partials(together);
  std::vector<Answer> answers;
  answers.reserve(together.size());
  for (std::size_t i = 0; i < together.size(); ++i) {
    if (made) {
      answers.emplace_back(signed_partial(*together[i], std::move((*made)[i])));
    } else {
      answers.emplace_back(Refused{refusal(made.error()), {}, together[i]->verdict});
    }
  }
  return answers;
}

}  // namespace quorate::node

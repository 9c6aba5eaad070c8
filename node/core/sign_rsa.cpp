// The answer of an RSA root, once the verdict is durable. Nothing is spent: the same request gets the same partial again.

#include "crypto/base/invariant.h"
#include "node/core/judge.h"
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

void Core::sign_rsa(const Batch& batch, std::span<Entry* const> entries, Slots& slots) const {
  std::vector<RsaWork> own;
  std::vector<RsaWork>& all = batch.deferred != nullptr ? *batch.deferred : own;
  for (const Entry* entry : entries) {
    const custody::RsaShareRef share = entry->root.rsa_share();
    all.push_back({entry->place, share, entry->judged.request_id, entry->judged.to_be_signed,
                   record::encode(*entry->judged.verdict), entry->ask.wants_proof,
                   parts_.custody.is_known_resident(share.key), &parts_.custody, &parts_.identity});
    slots[entry->place] = PartialAnswer{{}, all.back().verdict, {}};
  }
  for (std::size_t next = 0; next < own.size();) {
    std::vector<const RsaWork*> together = {&own[next++]};
    while (next < own.size() && together.size() < RsaWork::most_together &&
           together.front()->goes_with(own[next]))
      together.push_back(&own[next++]);
    std::vector<Answer> answers = compute_partials(together);
    for (std::size_t i = 0; i < together.size(); ++i)
      slots[together[i]->place] = std::move(answers[i]);
  }
}

std::vector<custody::RsaShareRef> Core::rsa_shares() const {
  std::vector<custody::RsaShareRef> shares;
  for (const auto& [id, root] : roots_) {
    if (root.record.algorithm() == ceremony::Algorithm::rsa && root.check_share())
      shares.push_back(root.rsa_share());
  }
  return shares;
}

}  // namespace quorate::node

// The answer of an RSA root, once the verdict is durable. Nothing is spent: the same request gets the same partial again.

#include "node/core/judge.h"
#include "node/custody/rsa.h"
#include "proto/signing/rsa.h"

namespace quorate::node {

namespace {

struct RsaOrder {
  custody::RsaShareRef share;
  signing::RsaContext context;
  Bytes to_be_signed;
  Bytes verdict;
  bool wants_proof;
};

Result<PartialAnswer> fulfil(const RsaOrder& order, custody::Custody& custody,
                             const ed25519::SigningKey& identity) {
  custody::ProvenPartial made;
  if (order.wants_proof) {
    QUORATE_TRY(made, custody.rsa_prove(order.share, order.to_be_signed,
                                        signing::proof_context(order.context)));
  } else {
    QUORATE_TRY(made.partial, custody.rsa_partial(order.share, order.to_be_signed));
  }
  signing::RsaBody body{order.context, layout::document(order.to_be_signed), order.share.holder,
                        std::move(made.partial)};
  PartialAnswer answer{signing::sign(identity, body), order.verdict, {}};
  body.proof = std::move(made.proof);
  if (body.proof) answer.proof = signing::sign(identity, body);
  return answer;
}

}  // namespace

void Core::sign_rsa(const Batch& batch, const Entry& entry, Slots& slots) const {
  const Judged& judged = entry.judged;
  RsaOrder order{entry.root.rsa_share(),
                 {entry.ask.root, entry.ask.epoch, judged.request_id},
                 judged.to_be_signed,
                 record::encode(*judged.verdict),
                 entry.ask.wants_proof};
  slots[entry.place] = PartialAnswer{{}, order.verdict, {}};
  auto compute = [order = std::move(order), custody = &parts_.custody,
                  identity = &parts_.identity]() -> Answer {
    Result<PartialAnswer> answer = fulfil(order, *custody, *identity);
    if (!answer) return Refused{refusal(answer.error()), {}, order.verdict};
    return *std::move(answer);
  };
  if (batch.deferred != nullptr) {
    batch.deferred->push_back({entry.place, std::move(compute)});
  } else {
    slots[entry.place] = compute();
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

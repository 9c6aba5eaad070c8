#include "node/ceremony/arithmetic.h"

#include "proto/encoding/sha256.h"
#include "proto/encoding/writer.h"

namespace quorate::node {

// A result serves one answer: it may say that the token was away.
void Arithmetic::end_step() {
  if (errand_ != nullptr && !errand_->has_value()) {
    for (const Errands::Key& key : used_) errands_.forget(key);
  }
  used_.clear();
  errand_ = nullptr;
}

Errands::Key Arithmetic::key_of(const ceremony::Proposal& proposal, const Inputs& inputs) {
  layout::Writer all;
  all.str(inputs.what).raw(ceremony::id(proposal)).u64(inputs.messages.size());
  for (const layout::Signed& message : inputs.messages)
    all.blob(message.body).raw(message.signature);
  for (const ByteView other : inputs.others) all.blob(other);
  return layout::sha256({all.bytes()});
}

}  // namespace quorate::node

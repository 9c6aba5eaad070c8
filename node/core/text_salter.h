// Draws the salts of the salted hashes in one record, and remembers what each covers. Inside
// node/core only.

#pragma once

#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "node/store/verdicts.h"
#include "proto/ledger/salted_hash.h"

namespace quorate::node {

class TextSalter {
 public:
  explicit TextSalter(Entropy& entropy) : entropy_(entropy) {}

  record::Hash salted_hash(ByteView text) {
    record::Salt salt;
    entropy_.fill(salt);
    const record::Hash hash = record::salted_hash(salt, text);
    texts_.push_back({hash, salt, Bytes(text.begin(), text.end())});
    return hash;
  }
  const std::vector<store::ErasableText>& texts() const { return texts_; }
  std::vector<store::ErasableText> take() && { return std::move(texts_); }

 private:
  Entropy& entropy_;
  std::vector<store::ErasableText> texts_;
};

}  // namespace quorate::node

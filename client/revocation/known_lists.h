// The signed revocation lists that a client has seen in one run, of all revocation roots, with their
// batches. A list counts only once all its batches are here.

#pragma once

#include <deque>
#include <map>
#include <vector>

#include "proto/attestation/envelope.h"
#include "proto/statement/entries.h"
#include "proto/statement/list_signature.h"

namespace quorate::revocation {

using statement::Hash;

struct SignedList {
  RootId root_id;
  Hash document;
  attestation::Envelope envelope;  // with the root's signature alone
  statement::RevocationContents contents;
};

class KnownLists {
 public:
  explicit KnownLists(ListRoots roots) : roots_(std::move(roots)) {}

  const ListRoots& roots() const { return roots_; }

  // `signature_invalid` unless one of the roots has signed it; `malformed`, `too_large`,
  // `field_not_allowed`.
  [[nodiscard]] Result<SignedList> verify(const attestation::Envelope& envelope) const;
  bool has(const RootId& root_id, const Hash& document) const;
  // Its batches are here.
  void add(SignedList list);
  // Returns its hash. `malformed`, `too_large`.
  [[nodiscard]] Result<Hash> add_batch(ByteView bytes);
  const statement::Batches& batches() const { return batches_; }

  // Those of the highest number. The pointers hold as long as this object.
  std::vector<const SignedList*> newest(const RootId& root_id) const;
  // The older ones with an entry that has not ended, and that no newer list has for as long.
  std::vector<const SignedList*> binding_older(const RootId& root_id, std::uint64_t now_s) const;
  // Of all the root's lists. It holds until the next add().
  const Entries& entries(const RootId& root_id) const;
  // The latest time at which any list was issued.
  std::uint64_t last_issued() const;
  std::size_t count() const { return lists_.size(); }

 private:
  struct Sum {
    Entries entries;
    std::vector<std::pair<const SignedList*, std::uint64_t>>
        older;  // with when its lost entries end
  };
  const Sum& sum(const RootId& root_id) const;

  ListRoots roots_;
  std::deque<SignedList> lists_;
  statement::Batches batches_;
  mutable std::map<RootId, Sum> sums_;
};

}  // namespace quorate::revocation

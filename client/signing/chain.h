// Verified certificates of one root, each linked to the one that made its base. That a certificate
// is here proves nothing about the root: made-up identity keys are enough to make one for any key.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "proto/ceremony/certificate.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::epochs {

using ceremony::EpochRecord;
using ed25519::Point;

struct Certified {
  ceremony::Certificate certificate;
  EpochRecord record;
  std::optional<EpochRecord> base;  // none where the root was created or imported
  std::set<Point> dealers;
  bool is_imported;
};

// Whether `nodes` has a threshold of the record's members.
[[nodiscard]] bool has_threshold(const EpochRecord& record, const std::set<Point>& nodes);

struct Chain {
  std::vector<const Certified*> links;  // newest first
  // The record whose certificate comes next, and is not at hand. nullptr: the chain is whole.
  const EpochRecord* missing = nullptr;
};

class Certificates {
 public:
  // Keeps it if it holds, and certifies exactly that record.
  void add(const ceremony::Certificate& certificate, const EpochRecord& record);
  const Certified* find(const EpochRecord& record) const;

  // From `head` back, as far as epochs are `oldest` or later. Points into `head` and into this.
  Chain chain(const EpochRecord& head, std::uint64_t oldest) const;

 private:
  std::map<layout::Hash, Certified> by_transcript_;
};

}  // namespace quorate::epochs

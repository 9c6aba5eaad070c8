#include "client/signing/chain.h"

#include <algorithm>

namespace quorate::epochs {

bool has_threshold(const EpochRecord& record, const std::set<Point>& nodes) {
  const auto is_there = [&](const ceremony::Member& one) { return nodes.contains(one.identity); };
  return std::ranges::count_if(record.members.members, is_there) >= record.members.threshold;
}

void Certificates::add(const ceremony::Certificate& certificate, const EpochRecord& record) {
  if (by_transcript_.contains(record.transcript)) return;
  const Result<ceremony::Proposal> proposal = ceremony::decode_proposal(certificate.proposal);
  if (!proposal || proposal->target != record.members || !ceremony::check(*proposal)) return;
  const auto verified = ceremony::verify(certificate, *proposal);
  if (!verified || *verified != record) return;
  Certified certified{certificate, record, std::nullopt, {}, proposal->is_imported()};
  if (proposal->kind == ceremony::Kind::refresh || proposal->kind == ceremony::Kind::reshare) {
    certified.base = ceremony::base_of(*proposal);
    for (const layout::Signed& deal : certificate.deals) {
      const ceremony::Member* const dealer = ceremony::signer_of_deal(*proposal, deal);
      if (dealer != nullptr) certified.dealers.insert(dealer->identity);
    }
  }
  by_transcript_.emplace(record.transcript, std::move(certified));
}

const Certified* Certificates::find(const EpochRecord& record) const {
  const auto found = by_transcript_.find(record.transcript);
  return found != by_transcript_.end() && found->second.record == record ? &found->second : nullptr;
}

// It ends: a checked proposal's base has a smaller epoch than its target.
Chain Certificates::chain(const EpochRecord& head, std::uint64_t oldest) const {
  Chain out;
  for (const EpochRecord* next = &head; next != nullptr && next->members.epoch >= oldest;) {
    const Certified* const link = find(*next);
    if (link == nullptr) {
      out.missing = next;
      break;
    }
    out.links.push_back(link);
    next = link->base ? &*link->base : nullptr;
  }
  return out;
}

}  // namespace quorate::epochs

#include "sim/scenarios/revocation/oracle.h"

#include <algorithm>

#include "proto/statement/x509.h"

namespace quorate::sim::lists {

using statement::RevocationEntry;

bool Oracle::List::has(const std::string& value, std::uint64_t until) const {
  const auto found = untils.find(value);
  return found != untils.end() && found->second >= until;
}

bool Oracle::Revocation::binds(const statement::RootId& root_id, std::uint64_t epoch) const {
  const auto found = since.find(root_id);
  return found != since.end() && found->second <= epoch;
}

void Oracle::certificate_signed(const std::string& owner, const statement::Statement& asked) {
  const statement::RequestId id = statement::request_id(statement::encode(asked));
  issued_.emplace(statement::entry_value(asked.root_id, id),
                  Issued{owner, statement::validity_of(asked).value().valid_before});
}

void Oracle::release_signed(const EpochRecord& root, const std::string& file) {
  released_.emplace(file, root.members.epoch);
}

void Oracle::list_signed(const std::string& requester, const EpochRecord& root, ByteView payload,
                         const statement::Batches& batches) {
  const statement::RevocationContents contents = statement::parse_revocation(payload).value();
  List list{root.root_id(), root.members.epoch, contents.number, contents.issued};
  const auto put = [&](const std::string& value, std::uint64_t until) {
    list.untils[value] = std::max(list.untils[value], until);
  };
  for (const RevocationEntry& entry : contents.entries) {
    if (const auto named = statement::batch_in(entry)) {
      for (const auto& one : batches.at(named->hash)->certificates)
        put(statement::entry_value({named->root_id, one.serial.unpacked()}), one.until);
    } else if (!statement::is_clock_mark(entry)) {
      put(entry.value, entry.until);
    }
  }
  for (const auto& [value, until] : list.untils) {
    if (!ever_listed_.insert(value).second) continue;
    const bool is_protected = value == "admin" || value == root.public_key().fingerprint();
    if (requester == "timer" || is_protected)
      quorum_.violate("P18", "root " + root.root + " has revoked " + value + " for " + requester +
                                 ", who may not add that");
  }
  for (const Revocation& revocation : revocations_) check_keeps(list, revocation);
  lists_.push_back(std::move(list));
}

void Oracle::check_keeps(const List& list, const Revocation& revocation) {
  const RevocationEntry& entry = revocation.entry;
  if (list.root_id != revocation.list_root || list.number <= revocation.number ||
      !revocation.binds(list.root_id, list.epoch) || entry.until <= list.issued ||
      list.has(entry.value, entry.until))
    return;
  quorum_.violate("P17", "list " + std::to_string(list.number) + " lacks " + entry.value +
                             ", which was revoked by list " + std::to_string(revocation.number));
}

void Oracle::crl_signed(const EpochRecord& root, const revocation::SignedList& list,
                        const x509::CrlFields& crl) {
  const std::uint64_t number = list.contents.number;
  const std::string what = "the CRL of list " + std::to_string(number);
  for (const Revocation& revocation : revocations_) {
    const auto revoked_one = statement::certificate_in(revocation.entry);
    if (revoked_one && revocation.binds(root.root_id(), root.members.epoch) &&
        revocation.entry.until > quorum_.now_s() &&
        std::ranges::count(crl.serials, revoked_one->serial) == 0)
      quorum_.violate("P17", what + " lacks " + revocation.entry.value);
  }
  // All numbers have one length, so they compare as their bytes do.
  for (const auto& [earlier, its_number] : crl_numbers_) {
    if (earlier.first == list.root_id && earlier.second < number &&
        text_of(its_number) >= text_of(crl.number))
      quorum_.violate("P17", what + " has no higher number than that of list " +
                                 std::to_string(earlier.second));
  }
  crl_numbers_[{list.root_id, number}] = crl.number;
}

void Oracle::found_for(const std::vector<RevocationEntry>& sought, const revocation::Found& found) {
  for (const RevocationEntry& entry : found.certificates) {
    const auto known = issued_.find(entry.value);
    if (known != issued_.end() &&
        std::ranges::count(sought, known->second.owner, &RevocationEntry::value) == 0)
      quorum_.violate("P18", "a certificate of " + known->second.owner +
                                 " is taken for somebody else's: " + entry.value);
  }
}

void Oracle::revoked(const revocation::Goal& goal, const revocation::Outcome& outcome,
                     std::uint64_t number, bool has_read_all_ledgers) {
  // Without a corrupt member, exit code 0 alone says that few enough were absent.
  std::map<statement::RootId, std::uint64_t> since;
  for (const revocation::Holders& holders : outcome.holders) {
    if (quorum_.corrupt_members(holders.root) <= holders.survives())
      since.emplace(holders.root.root_id(), holders.root.members.epoch);
  }
  const statement::RootId& ca = quorum_.roots.at(tls_root).epochs.front().root_id();
  const bool knows_owners =
      !quorum_.has_corrupt_node() || (has_read_all_ledgers && since.contains(ca));
  for (const RevocationEntry& entry : goal.entries) {
    promise({entry, goal.root_id, number, since});
    for (const auto& [value, issued] : issued_) {
      if (!knows_owners || issued.owner != entry.value || issued.valid_before <= quorum_.now_s())
        continue;
      promise({{statement::RevocationType::person, issued.valid_before, value},
               goal.root_id,
               number,
               since});
    }
  }
}

// It dates from the last list that has it, of those that the command can have known.
void Oracle::promise(Revocation revocation) {
  const std::uint64_t newest = std::exchange(revocation.number, 0);
  for (const List& list : lists_) {
    if (list.root_id == revocation.list_root && list.number <= newest &&
        list.has(revocation.entry.value, revocation.entry.until))
      revocation.number = std::max(revocation.number, list.number);
  }
  if (revocation.number == 0) {
    quorum_.violate("P17", "revoke ended with 0, and no list has " + revocation.entry.value);
    return;
  }
  for (const List& list : lists_) check_keeps(list, revocation);
  revocations_.push_back(std::move(revocation));
}

void Oracle::retirement_taken(const std::string& root, const Hosts& takers) {
  std::vector<Bytes> records;  // where each taker stands
  for (const Host host : takers) {
    const std::optional<node::RootLine> line = quorum_.line_at(host, root);
    if (line && line->state != "removed") records.push_back(line->record);
  }
  for (const EpochRecord& epoch : quorum_.roots.at(root).epochs) {
    const auto taken = static_cast<std::size_t>(std::ranges::count(records, encode(epoch)));
    const std::size_t absent = epoch.members.members.size() - taken;
    if (quorum_.corrupt_members(epoch) + absent < epoch.members.threshold)
      retired_.emplace(root, epoch.members.epoch);
  }
}

}  // namespace quorate::sim::lists

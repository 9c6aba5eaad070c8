#include "client/revocation/next_list.h"

#include <algorithm>
#include <map>

#include <nlohmann/json.hpp>

#include "crypto/base/plant.h"
#include "proto/statement/canonical_json.h"
#include "proto/statement/x509.h"

namespace quorate::revocation {
namespace {

using statement::PackedSerial;

// If a list would name more batches than this, a root's batches are repacked, so that the list
// stays well below the maximum number of batches.
constexpr std::size_t batches_before_repacking = 64;
constexpr std::size_t bytes_around_the_entries = 192;
constexpr std::size_t bytes_around_the_payload = 1024;

// The entries of the list being built, in the ascending order that a list requires, with a running
// total of the payload's size.
class Draft {
 public:
  using Key = std::pair<statement::RevocationType, std::string>;

  bool has(const statement::RevocationEntry& entry) const {
    return untils_.contains({entry.type, entry.value});
  }
  void put(const statement::RevocationEntry& entry) {
    const auto [stored, is_new] = untils_.try_emplace({entry.type, entry.value}, entry.until);
    stored->second = std::max(stored->second, entry.until);
    if (is_new) bytes_ += statement::size_on_list(entry);
  }
  // Removes and returns the entries for which `matches` is true.
  template <typename Test>
  std::vector<statement::RevocationEntry> extract(Test matches) {
    std::vector<statement::RevocationEntry> out;
    std::erase_if(untils_, [&](const auto& item) {
      statement::RevocationEntry entry{item.first.first, item.second, item.first.second};
      if (!matches(entry)) return false;
      bytes_ -= statement::size_on_list(entry);
      out.push_back(std::move(entry));
      return true;
    });
    return out;
  }
  const std::map<Key, std::uint64_t>& untils() const { return untils_; }
  std::size_t bytes() const { return bytes_; }

 private:
  std::map<Key, std::uint64_t> untils_;
  std::size_t bytes_ = bytes_around_the_entries;
};

struct Addition {
  statement::RevocationEntry entry;
  bool is_copy;
};

class ListWriter {
 public:
  ListWriter(const KnownLists& lists, const ListOptions& options)
      : lists_(lists),
        options_(options),
        newest_(lists.newest(options.root_id)),
        stored_(lists.entries(options.root_id)) {
    out_.issued = options.now_s;
    // The issue time never goes backwards, unless the previous list is dated so far ahead that its
    // clock must have been wrong.
    for (const SignedList* list : newest_) {
      if (list->contents.issued <= options.now_s + statement::ahead_s)
        out_.issued = std::max(out_.issued, list->contents.issued);
    }
    out_.is_needed = newest_.size() > 1;
  }

  Result<NextList> write(std::span<const statement::RevocationEntry> wanted) && {
    carry_on();
    // After a list that was dated in the future, the `clock_mark` entry keeps CRL numbers
    // increasing.
    if (lists_.last_issued() > options_.now_s + statement::ahead_s)
      want({statement::RevocationType::person, lists_.last_issued() + 1,
            std::string(statement::clock_mark)},
           false);
    for (const statement::RevocationEntry& entry : wanted) want(entry, false);
    want_copies();
    leave_out_beyond_root_limit();
    if (should_batch()) move_into_batches();
    add_what_fits(false, options_.limits.bytes_with_others);
    add_what_fits(true, QUORATE_PLANTED(no_room_for_people)
                            ? options_.limits.bytes_with_others
                            : options_.limits.bytes_with_certificates);
    QUORATE_TRY(out_.payload, payload());
    return std::move(out_);
  }

 private:
  std::uint64_t end_of(std::uint64_t until) const {
    return statement::until_on_list(until, out_.issued);
  }

  // Returns true if an entry that is listed until `listed_until` must be extended towards `until`.
  // A wrong clock can produce an end beyond the ten years that a list allows, and every new list
  // could then extend the entry a little. Such an entry gets 30 days of slack, so that it does not
  // call for one list after another.
  bool falls_short(std::uint64_t listed_until, std::uint64_t until) const {
    return until == end_of(until) ? listed_until < until
                                  : listed_until + 30 * x509::day_s < end_of(until);
  }

  // Carries every unexpired entry of the root's lists into the draft. The batches of the newest
  // lists are reused where possible, and entries that they do not cover become loose entries.
  void carry_on() {
    for (const SignedList* list : newest_) {
      for (const statement::RevocationEntry& entry : list->contents.entries) {
        if (!batch_in(entry)) continue;
        has_batches_ = true;
        if (entry.until != end_of(entry.until)) must_batch_ = true;
        if (entry.until <= out_.issued || entry.until != end_of(entry.until)) continue;
        draft_.put(entry);
        in_batches_.add(entry, lists_.batches(), statement::Entries::Age::newest);
      }
    }
    bool has_lost_entry = false;
    const auto is_loose = [&](statement::EntryExpiry listed, statement::EntryExpiry batched) {
      if (listed.until <= out_.issued) return false;
      has_lost_entry = has_lost_entry || falls_short(listed.on_newest, listed.until);
      return batched.until < end_of(listed.until);
    };
    for (statement::RevocationEntry& entry : stored_.select(in_batches_, is_loose)) {
      entry.until = end_of(entry.until);
      draft_.put(entry);
    }
    out_.is_needed = out_.is_needed || has_lost_entry;
    // Entries that are recovered from an older list's batch go into batches again, because they
    // might not fit on the list itself.
    for (const SignedList* list : lists_.binding_older(options_.root_id, out_.issued))
      must_batch_ = must_batch_ || !batches_named(list->contents).empty();
  }

  // Queues `entry` for addition, unless it has expired or is already listed for long enough. An
  // extension of a loose entry, or the clock mark, goes into the draft at once without a capacity
  // check.
  void want(statement::RevocationEntry entry, bool is_copy) {
    entry.until = end_of(entry.until);
    if (entry.until <= std::max(out_.issued, stored_.find(entry.type, entry.value).until)) return;
    if (draft_.has(entry) || is_clock_mark(entry)) {
      draft_.put(entry);
      out_.is_needed = true;
    } else {
      additions_.push_back({std::move(entry), is_copy});
    }
  }

  void want_copies() {
    const auto is_lacking = [&](statement::EntryExpiry other_ends,
                                statement::EntryExpiry own_ends) {
      return other_ends.until > out_.issued && falls_short(own_ends.until, other_ends.until);
    };
    for (const auto& [root_id, key] : lists_.roots()) {
      if (root_id == options_.root_id) continue;
      for (statement::RevocationEntry& entry :
           lists_.entries(root_id).select(stored_, is_lacking)) {
        const auto certificate = certificate_in(entry);
        if (certificate ? options_.x509_roots.contains(certificate->root_id)
                        : is_clock_mark(entry) || options_.copied_roots.contains(root_id))
          want(std::move(entry), true);
      }
    }
  }

  void leave_out(const Addition& addition) {
    if (!addition.is_copy) out_.over_capacity.push_back(addition.entry);
  }

  void note_added(const Addition& addition) {
    out_.is_needed = true;
    if (addition.is_copy) ++out_.copied;
  }

  void leave_out_beyond_root_limit() {
    std::map<statement::RootId, std::size_t> counts;
    std::erase_if(additions_, [&](const Addition& addition) {
      const auto certificate = certificate_in(addition.entry);
      if (!certificate || addition.is_copy) return false;  // a copied entry is already in force
      const auto [count, is_first] = counts.try_emplace(certificate->root_id);
      if (is_first) count->second = stored_.count_certificates(certificate->root_id, out_.issued);
      if (++count->second <= options_.limits.certificates_of_a_root) return false;
      leave_out(addition);
      return true;
    });
  }

  bool should_batch() const {
    if (must_batch_ || options_.batching == Batching::always) return true;
    std::size_t added = 0;
    std::size_t copied = 0;
    for (const Addition& addition : additions_) {
      if (!certificate_in(addition.entry)) continue;
      added += statement::size_on_list(addition.entry);
      if (addition.is_copy) copied += statement::size_on_list(addition.entry);
    }
    const statement::Limits& limits = options_.limits;
    const auto overflows = [&](std::size_t more) {
      return more > 0 ? draft_.bytes() + more > limits.bytes_with_certificates
                      : draft_.bytes() > limits.bytes_with_others + bytes_around_the_entries;
    };
    if (!has_batches_) {
      return options_.batching == Batching::for_copies && overflows(copied) &&
             !QUORATE_PLANTED(two_full_lists);
    }
    std::size_t loose = added;
    for (const auto& [key, until] : draft_.untils()) {
      const statement::RevocationEntry entry{key.first, until, key.second};
      if (certificate_in(entry)) loose += statement::size_on_list(entry);
    }
    return loose > limits.loose_bytes || overflows(added);
  }

  void move_into_batches() {
    using Certificates = std::map<PackedSerial, std::uint64_t>;
    std::map<statement::RootId, Certificates> moving;
    const auto move = [&](const statement::RevocationEntry& entry) {
      const auto certificate = certificate_in(entry);
      if (!certificate) return;
      std::uint64_t& until = moving[certificate->root_id][*PackedSerial::of(certificate->serial)];
      until = std::max(until, entry.until);
    };
    std::size_t named = 0;
    for (const auto& [key, until] : draft_.untils()) {
      const statement::RevocationEntry entry{key.first, until, key.second};
      if (batch_in(entry)) ++named;
      move(entry);
    }
    for (const Addition& addition : additions_) move(addition.entry);

    std::set<statement::RootId> moved;
    for (auto& [root_id, certificates] : moving) {
      const auto batches_for = [&](const Certificates& serials) {
        return (serials.size() + options_.limits.in_a_batch - 1) / options_.limits.in_a_batch;
      };
      const auto batched = in_batches_.certificates().find(root_id);
      const bool repacks =
          batched != in_batches_.certificates().end() &&
          named + out_.batches.size() + batches_for(certificates) > batches_before_repacking;
      if (repacks) {
        for (const auto& [serial, ends] : batched->second) {
          if (ends.until > out_.issued)
            certificates[serial] = std::max(certificates[serial], ends.until);
        }
      }
      // Nodes store at most `max_offered_batches` for one client, so this root waits for the next
      // list.
      if (!moved.empty() &&
          out_.batches.size() + batches_for(certificates) > statement::max_offered_batches)
        continue;
      moved.insert(root_id);
      (void)draft_.extract([&, id = root_id](const statement::RevocationEntry& entry) {
        const auto certificate = certificate_in(entry);
        const auto batch = batch_in(entry);
        return certificate ? certificate->root_id == id : repacks && batch && batch->root_id == id;
      });
      pack(root_id, certificates);
    }
    std::erase_if(additions_, [&](const Addition& addition) {
      const auto certificate = certificate_in(addition.entry);
      if (certificate && moved.contains(certificate->root_id)) note_added(addition);
      out_.is_needed = out_.is_needed || certificate;  // even if its root was postponed
      return certificate.has_value();
    });
  }

  void pack(const statement::RootId& root_id,
            const std::map<PackedSerial, std::uint64_t>& certificates) {
    for (auto next = certificates.begin(); next != certificates.end();) {
      statement::Batch batch{root_id, {}};
      for (; next != certificates.end() && batch.certificates.size() < options_.limits.in_a_batch;
           ++next)
        batch.certificates.push_back({next->first, next->second});
      out_.batches.push_back(encode(batch));
      draft_.put(entry_of(batch, statement::batch_hash(out_.batches.back())));
      added_bytes_ += statement::size_on_list(entry_of(batch, {}));
      out_.is_needed = out_.is_needed || (options_.batching == Batching::always && !must_batch_);
    }
  }

  // Adds either the queued certificates and requests, or the other queued entries. An entry that
  // would take the list beyond `max_bytes` is left out. One that only exceeds the limit on
  // additions waits for the next list.
  void add_what_fits(bool of_certificates, std::size_t max_bytes) {
    // The margin allows for nodes of older releases, which may count a few existing entries as new.
    const std::size_t max_added = options_.limits.added_bytes - options_.limits.added_bytes / 16;
    for (const Addition& addition : additions_) {
      if (statement::is_certificate_entry(addition.entry) != of_certificates) continue;
      const std::size_t size =
          draft_.has(addition.entry) ? 0 : statement::size_on_list(addition.entry);
      if (size > 0 && draft_.bytes() + size > max_bytes) {
        leave_out(addition);
      } else if (added_bytes_ + size <= max_added) {
        added_bytes_ += size;
        draft_.put(addition.entry);
        note_added(addition);
      }
    }
  }

  Result<Bytes> payload() const {
    nlohmann::json entries = nlohmann::json::array();
    for (const auto& [key, until] : draft_.untils())
      entries.push_back({{"type", name(key.first)}, {"until", until}, {"value", key.second}});
    const std::string text = statement::canonical(
        {{"entries", std::move(entries)},
         {"issued", out_.issued},
         {"list", newest_.empty() ? options_.name : newest_.front()->contents.list},
         {"next_update", out_.issued + options_.valid_s},
         {"number", newest_.empty() ? 1 : newest_.front()->contents.number + 1},
         {"v", 1}});
    if (text.size() + bytes_around_the_payload - bytes_around_the_entries >
        statement::largest_statement) {
      return fail(Code::list_full,
                  "revocation lists were signed concurrently, and their entries together exceed "
                  "the size limit of one list, so they can't be merged");
    }
    const ByteView bytes = bytes_of(text);
    // The payload contains user input, so it is validated by the same parser that the nodes use.
    QUORATE_TRY(const statement::RevocationContents contents, statement::parse_revocation(bytes));
    QUORATE_CHECK(statement::check_times(contents));
    return Bytes(bytes.begin(), bytes.end());
  }

  const KnownLists& lists_;
  const ListOptions& options_;
  std::vector<const SignedList*> newest_;
  const statement::Entries& stored_;
  Draft draft_;
  statement::Entries in_batches_;  // the contents of the batches that the draft reuses
  bool has_batches_ = false;
  bool must_batch_ = false;
  std::vector<Addition> additions_;
  std::size_t added_bytes_ = 0;
  NextList out_;
};

}  // namespace

Result<NextList> next_list(const KnownLists& lists,
                           std::span<const statement::RevocationEntry> wanted,
                           const ListOptions& options) {
  return ListWriter(lists, options).write(wanted);
}

}  // namespace quorate::revocation

// The deciding half of `Certificates`. Each certificate that ledger_certificates.cpp collected is
// either revoked, left valid, or left valid and reported as in doubt.

#include <algorithm>

#include "client/revocation/ledger_certificates.h"
#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "proto/statement/access_payload.h"

namespace quorate::revocation {

using statement::RevocationType;

// The state of one call of `add_entries()`. `run()` first finds out which keys and serials the
// candidates share with other certificates. It then decides each candidate, limits the influence of
// single ledgers, writes the entries and reports the gaps.
class Certificates::Selection {
 public:
  Selection(const Certificates& read, const Coverage& coverage, const PeopleSources& sources,
            Entries& out)
      : read_(read), coverage_(coverage), sources_(sources), out_(out) {}

  Status run() && {
    for (const auto& [id, certificate] : read_.certificates_) {
      Candidate candidate{&id, &certificate, claims_of_members(id, certificate)};
      if (!candidate.claims.empty()) all_.push_back(std::move(candidate));
    }
    for (const Candidate& candidate : all_) {
      index(*candidate.certificate);
      note_sharing(candidate);
    }
    QUORATE_CHECK(read_.each_brief([this](const Id& id, const Certificate& certificate) {
      const Candidate other{&id, &certificate, claims_of_members(id, certificate)};
      if (other.claims.empty() || read_.certificates_.contains(id)) return;
      note_sharing(other);
      note_same_key(other);
      note_hidden(other);
    }));
    for (Candidate& candidate : all_) {
      if (is_living(candidate) && !candidate.certificate->is_roots_own) decide(candidate);
    }
    bound_single_ledgers();
    write_entries();
    for (const auto& [document, end_s] : read_.accesses_) {
      // The entry's end is based on the statement's expiry, and the current time only caps it.
      // Otherwise an approver who repeats the search later would find the entry too short.
      const std::uint64_t until =
          std::min(end_s, read_.now_s_ + 2 * statement::max_request_lifetime_s) +
          statement::longest_access_s + clock_tolerance_s;
      out_.found.certificates.push_back({RevocationType::request, until, to_hex(document)});
    }
    if (read_.accesses_.size() == max_accesses)
      out_.found.gaps.push_back(
          {.why = "too many access statements are valid: try again when some have expired"});
    describe_named();
    find_gaps();
    out_.remarks.of_unknown_roots = read_.of_unknown_roots_.size();
    return Done{};
  }

 private:
  struct Candidate {
    const Id* id;
    const Certificate* certificate;
    std::vector<const Claim*> claims;
    // A certificate that is `left` gets no entry. Both `entered` and `certain` get one, but only
    // `certain` goes into `Entries::certain`.
    enum class Fate { left, entered, certain } fate = Fate::left;
    bool is_proven_theirs = false;
    const PeopleSource* rests_on =
        nullptr;  // set if the only basis is this ledger's unproven claim
  };
  using Fate = Candidate::Fate;
  // An SSH user key that might be listed instead of its certificates.
  struct Key {
    std::size_t certificates = 0;
    std::uint64_t until = 0;
    bool is_shared = false;
    // True if the key signed one of the person's requests, which proves possession. A certificate
    // alone proves nothing: anybody can have any public key certified, even a root's.
    bool is_held = false;
  };

  // Returns the certificate's claims, without those of nodes that were not members of the epoch
  // that they cite. An honest node never approves in such an epoch. Claims that cite an unknown
  // epoch are included.
  std::vector<const Claim*> claims_of_members(const Id& id, const Certificate& certificate) const {
    std::vector<const Claim*> claims;
    for (const Claim& claim : certificate.claims) {
      const Coverage::Epoch* epoch = coverage_.find(id.root_id, claim.epoch);
      if (epoch == nullptr || epoch->member_set.find(claim.by->identity) != nullptr)
        claims.push_back(&claim);
    }
    return claims;
  }

  // Returns ROOT:SERIAL with the root's name. The candidate's `entry` must not be empty.
  std::string as_typed(const Candidate& candidate) const {
    return read_.root_names_.at(candidate.id->root_id) +
           candidate.certificate->entry.substr(candidate.certificate->entry.rfind(':'));
  }

  static std::string about(const Candidate& candidate) {
    std::set<std::string> persons;
    for (const Claim* claim : candidate.claims) {
      if (claim->names != Claim::Names::erased) persons.insert(claim->person);
    }
    const std::string& names = candidate.certificate->names;
    return "requested by " +
           (persons.empty() ? "a name that was erased" : joined(persons, " or ")) +
           (names.empty() ? "" : ", for " + names);
  }

  bool is_living(const Candidate& candidate) const {
    return candidate.certificate->until > read_.now_s_;
  }

  // Returns the ledgers that approved the certificate. If `names` is given, only claims of that
  // type count.
  static std::set<const PeopleSource*> ledgers_of(const Candidate& candidate,
                                                  std::optional<Claim::Names> names = {}) {
    std::set<const PeopleSource*> ledgers;
    for (const Claim* claim : candidate.claims) {
      if (!names || claim->names == *names) ledgers.insert(claim->by);
    }
    return ledgers;
  }

  static bool has_claim(const Candidate& candidate, Claim::Names names) {
    return std::ranges::count(candidate.claims, names, &Claim::names) > 0;
  }

  // What to assume about members whose ledgers were not read completely.
  enum class Unread { approved, refused };
  // Returns true if enough nodes approved the certificate for it to have been signed. If no epoch
  // of the root is known, two ledgers are enough.
  bool has_threshold(const Candidate& candidate, Unread unread) const {
    const std::size_t ledgers = ledgers_of(candidate).size();
    return std::ranges::any_of(candidate.claims, [&](const Claim* claim) {
      const Coverage::Epoch* epoch = coverage_.deciding(candidate.id->root_id, claim->epoch);
      if (epoch == nullptr) return ledgers > 1;
      return ledgers + (unread == Unread::approved ? epoch->unread : 0) >=
             epoch->member_set.threshold;
    });
  }

  // Registers a candidate's key and serial, so that `note_sharing()` and `note_same_key()` can
  // recognise other certificates that have them.
  void index(const Certificate& certificate) {
    if (!is_x509(certificate.kind)) uses_of_serials_.try_emplace(certificate.entry);
    if (certificate.key.empty()) return;
    if (!is_x509(certificate.kind)) keys_.try_emplace(certificate.key);
    if (is_x509(certificate.kind) && read_.serials_.contains(certificate.entry))
      named_keys_.insert(certificate.key);
  }

  // Updates the root's latest expiry. For SSH, it also counts the use of a registered serial, and
  // marks a registered key as shared if this certificate may be somebody else's.
  void note_sharing(const Candidate& candidate) {
    const Certificate& certificate = *candidate.certificate;
    if (is_living(candidate) && !certificate.is_roots_own) {
      std::uint64_t& last_end = out_.remarks.last_ends[candidate.id->root_id];
      last_end = std::max(last_end, certificate.until - clock_tolerance_s);
    }
    if (is_x509(certificate.kind)) return;
    if (uses_of_serials_.contains(certificate.entry)) ++uses_of_serials_[certificate.entry];
    if (certificate.is_serial_chosen && certificate.is_erased)
      out_.remarks.with_erased_serials.insert(candidate.id->root_id);
    if (!keys_.contains(certificate.key) || !is_living(candidate)) return;
    keys_[certificate.key].is_shared |=
        !has_claim(candidate, Claim::Names::revoked) || has_claim(candidate, Claim::Names::other);
  }

  void note_same_key(const Candidate& candidate) {
    if (is_x509(candidate.certificate->kind) && named_keys_.contains(candidate.certificate->key) &&
        is_living(candidate) && candidate.fate == Fate::left &&
        !read_.serials_.contains(candidate.certificate->entry)) {
      of_same_keys_.emplace(*candidate.id, as_typed(candidate));
    }
  }

  void note_hidden(const Candidate& candidate) {
    // A certificate with too few approvals to have been signed is not a gap. Otherwise one
    // malicious node could cause a gap at will.
    if (!is_hidden(candidate) || !has_threshold(candidate, Unread::approved)) return;
    auto& count_and_epoch = hidden_[read_.root_names_.at(candidate.id->root_id)];
    count_and_epoch = {count_and_epoch.first + 1,
                       std::max(count_and_epoch.second, candidate.claims.front()->epoch)};
  }

  // Leaves the certificate valid and, if its serial is known, reports it as in doubt.
  void doubt(Candidate& candidate) {
    candidate.fate = Fate::left;
    if (candidate.certificate->entry.empty()) return;
    UncertainMatch doubtful{
        as_typed(candidate),
        {},
        {candidate.certificate->type, candidate.certificate->until - clock_tolerance_s,
         candidate.certificate->entry}};
    for (const Claim* claim : candidate.claims) {
      if (claim->names == Claim::Names::revoked || !doubtful.ledgers.contains(claim->by->node))
        doubtful.ledgers[claim->by->node] =
            claim->names == Claim::Names::erased ? "erased" : claim->person;
    }
    out_.found.in_doubt.push_back(std::move(doubtful));
  }

  static void enter_unproven(Candidate& candidate, const std::set<const PeopleSource*>& ledgers) {
    candidate.fate = Fate::entered;
    if (ledgers.size() == 1) candidate.rests_on = *ledgers.begin();
  }

  // Decides about a certificate that at least one ledger attributes to a revoked person.
  void decide_by_owner(Candidate& candidate) {
    const Certificate& certificate = *candidate.certificate;
    const std::set<const PeopleSource*> accusers = ledgers_of(candidate, Claim::Names::revoked);
    const Ownership ownership =
        resolve_ownership({candidate.id->root_id, candidate.claims, certificate.statement},
                          read_.people_, coverage_, sources_);
    if (ownership == Ownership::refuted) {
      for (const PeopleSource* source : accusers) ++out_.remarks.refuted[source->node];
    } else if (read_.keeps_servers_ && is_server(certificate.kind) &&
               !(certificate.is_issued && read_.takes_issued_)) {
      out_.remarks.kept_servers.push_back(as_typed(candidate) + " (" + certificate.names + ")");
    } else if (ownership == Ownership::proven) {
      candidate.fate = Fate::certain;
      candidate.is_proven_theirs = true;
    } else if (ownership == Ownership::uncontested) {
      enter_unproven(candidate, accusers);
    } else {
      doubt(candidate);
    }
  }

  void decide(Candidate& candidate) {
    const Certificate& certificate = *candidate.certificate;
    const bool is_for_revoked_key = read_.keys_.contains(certificate.key);
    // listed by the caller
    if (is_x509(certificate.kind) && read_.serials_.contains(certificate.entry)) return;
    if (read_.requests_.contains(candidate.id->request_id)) {
      candidate.fate = Fate::certain;
    } else if (is_x509(certificate.kind) && is_for_revoked_key) {
      enter_unproven(candidate, ledgers_of(candidate));
      if (candidate.rests_on == nullptr) candidate.fate = Fate::certain;
    } else if (has_claim(candidate, Claim::Names::revoked)) {
      decide_by_owner(candidate);
    }
    // A malicious node could invent a request whose chosen serial is that of somebody else's
    // certificate, to get that certificate revoked. So without a threshold of approvals the entry
    // is never certain. If the serial also appears twice, which honest nodes never allow, it is in
    // doubt.
    if (candidate.fate != Fate::left && certificate.is_serial_chosen && !certificate.is_erased &&
        !has_threshold(candidate, Unread::refused)) {
      candidate.fate = Fate::entered;
      if (uses_of_serials_[certificate.entry] > 1) doubt(candidate);
    }
    if (candidate.fate == Fate::left && certificate.is_issued && !is_for_revoked_key)
      ++out_.remarks.issued;
  }

  // Enforces `entries_of_one_ledger`. Of the certificates that rest on one ledger's claim, those
  // that expire last keep their entries, and the rest are reported as in doubt.
  void bound_single_ledgers() {
    std::map<ed25519::Point, std::vector<Candidate*>> by_sole_source;
    for (Candidate& candidate : all_) {
      if (candidate.fate != Fate::left && candidate.rests_on != nullptr)
        by_sole_source[candidate.rests_on->identity].push_back(&candidate);
    }
    for (auto& [node, candidates] : by_sole_source) {
      std::ranges::stable_sort(candidates, [&](const Candidate* left, const Candidate* right) {
        return left->certificate->until > right->certificate->until;
      });
      for (std::size_t i = entries_of_one_ledger; i < candidates.size(); ++i) doubt(*candidates[i]);
    }
  }

  // Returns true if at least one complete policy is known, and no policy ever assigned `key` to a
  // person who is not being revoked.
  bool is_only_theirs(const std::string& key) const {
    bool is_known = false;
    for (const auto& [identity, people_source] : sources_) {
      is_known |= people_source.policy.is_complete();
      for (const std::string& holder : people_source.policy.holders(key)) {
        if (!read_.people_.contains(holder)) return false;
      }
    }
    return is_known;
  }

  // Returns the key to list instead of this SSH certificate, or null to list the serial. A key
  // entry revokes every certificate for the key, so the key must provably be the person's and
  // nobody else's.
  const Key* key_in_place_of(const Candidate& candidate) const {
    const auto key = keys_.find(candidate.certificate->key);
    if (is_x509(candidate.certificate->kind) || !candidate.is_proven_theirs || key == keys_.end())
      return nullptr;
    const bool stands_for_many = key->second.certificates > certificates_of_a_key &&
                                 key->second.is_held && !key->second.is_shared &&
                                 is_only_theirs(key->first);
    return stands_for_many ? &key->second : nullptr;
  }

  void write_entries() {
    for (const Candidate& candidate : all_) {
      const Certificate& certificate = *candidate.certificate;
      if (candidate.fate == Fate::left || !candidate.is_proven_theirs) continue;
      if (is_x509(certificate.kind) || certificate.key.empty()) continue;
      Key& key = keys_[certificate.key];
      ++key.certificates;
      key.is_held = key.is_held || std::ranges::any_of(candidate.claims, [&](const Claim* claim) {
                      return is_signed_by({certificate.key}, *claim, certificate.statement);
                    });
      key.until = std::max(key.until, certificate.until);
    }
    struct Entry {
      std::uint64_t until = 0;
      bool is_certain = false;
    };
    std::map<std::pair<RevocationType, std::string>, Entry> entries;
    for (const Candidate& candidate : all_) {
      const Certificate& certificate = *candidate.certificate;
      if (candidate.fate == Fate::left || certificate.entry.empty()) continue;
      const Key* key = key_in_place_of(candidate);
      const std::string& value = key != nullptr ? certificate.key : certificate.entry;
      Entry& entry =
          entries[{key != nullptr ? RevocationType::key : candidate.certificate->type, value}];
      entry.until =
          std::max(entry.until, is_x509(certificate.kind)
                                    ? x509_entry_end(certificate.until - clock_tolerance_s)
                                    : certificate.until);
      entry.is_certain |= candidate.fate == Fate::certain;
      out_.remarks.about[value] =
          key == nullptr ? about(candidate)
                         : "the key of " + std::to_string(key->certificates) + " certificates";
      if (is_x509(certificate.kind) && !certificate.is_erased && !is_personal(certificate.kind))
        out_.remarks.servers.insert(certificate.names);
    }
    for (const auto& [type_and_value, entry] : entries) {
      out_.found.certificates.push_back({type_and_value.first, entry.until, type_and_value.second});
      if (entry.is_certain) out_.certain.push_back(out_.found.certificates.back());
    }
  }

  // Adds remarks about the serials and requests that the user named directly.
  void describe_named() {
    Remarks& remarks = out_.remarks;
    for (const auto& [id, person] : read_.requesters_)
      remarks.about[to_hex(id)] = "requested by " + (person.empty() ? "an unknown person" : person);
    if (read_.serials_.empty()) return;
    for (const Candidate& candidate : all_) {
      const Certificate& certificate = *candidate.certificate;
      if (is_x509(certificate.kind)) {
        remarks
            .x509_serials[x509::derived_serial(candidate.id->root_id, candidate.id->request_id)] =
            as_typed(candidate);
      }
      note_same_key(candidate);
      if (!read_.serials_.contains(certificate.entry)) continue;
      remarks.about[certificate.entry] = about(candidate);
      remarks.names_roots_own |= certificate.is_roots_own;
    }
    for (const auto& [id, typed] : of_same_keys_) remarks.of_same_keys.push_back(typed);
  }

  // Returns true if erased texts make it impossible to tell whether this unexpired certificate
  // matches the query, or impossible to list it because its serial is lost.
  bool is_hidden(const Candidate& candidate) const {
    const Certificate& certificate = *candidate.certificate;
    if (!is_living(candidate) || certificate.is_roots_own ||
        read_.serials_.contains(certificate.entry))
      return false;
    const bool lacks_serial = certificate.is_serial_chosen && certificate.is_erased;
    if (candidate.fate != Fate::left) return lacks_serial;
    const bool is_claimed = has_claim(candidate, Claim::Names::revoked);
    if (is_claimed && lacks_serial) return true;
    if (!read_.people_.empty() && !is_claimed && !has_claim(candidate, Claim::Names::other))
      return true;
    return !read_.keys_.empty() && certificate.is_erased &&
           (is_x509(certificate.kind) || read_.takes_issued_);
  }

  void find_gaps() {
    std::set<ledger::Hash> found_requests;
    for (const Candidate& candidate : all_) {
      if (!candidate.certificate->is_erased && read_.requests_.contains(candidate.id->request_id))
        found_requests.insert(candidate.id->request_id);
      note_hidden(candidate);
    }
    const bool needs_all_roots =
        !read_.people_.empty() || found_requests.size() < read_.requests_.size();
    // If only keys remain to be found, only the gaps of X.509 roots are reported. A KRL can revoke
    // the key itself, whereas a CRL must name each of the key's certificates.
    for (const Gap& gap : coverage_.gaps) {
      if (needs_all_roots || (!read_.keys_.empty() && read_.x509_roots_.contains(gap.root_id)))
        out_.found.gaps.push_back(gap);
    }
    for (const auto& [id, ledgers] : read_.of_unknown_roots_) {
      if (ledgers.size() < 2) continue;  // a single malicious node could invent a root
      out_.found.gaps.push_back(unknown_root_gap(id.root_id));
      break;
    }
    for (const auto& [root, count_and_epoch] : hidden_) {
      out_.found.gaps.push_back({root,
                                 count_and_epoch.second,
                                 {},
                                 "the names or serials of " +
                                     std::to_string(count_and_epoch.first) + " certificates of " +
                                     root +
                                     " that may still be valid were erased from the ledgers, so "
                                     "they can only be revoked by file or serial"});
    }
  }

  const Certificates& read_;
  const Coverage& coverage_;
  const PeopleSources& sources_;
  std::vector<Candidate> all_;
  std::map<std::string, Key> keys_;  // the keys of candidate SSH user certificates
  std::map<std::string, std::size_t> uses_of_serials_;
  std::set<std::string> named_keys_;  // the keys of X.509 certificates named by file or serial
  std::map<Id, std::string> of_same_keys_;
  // By root name: the number of certificates that `note_hidden()` counted, and their latest epoch.
  std::map<std::string, std::pair<std::size_t, std::uint64_t>> hidden_;
  Entries& out_;
};

Status Certificates::add_entries(const Coverage& coverage, const PeopleSources& sources,
                                 Entries& out) const {
  return Selection(*this, coverage, sources, out).run();
}

}  // namespace quorate::revocation

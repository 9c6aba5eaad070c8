// Checks P17, that what is revoked, released or retired stays so, and P18, that nothing is revoked
// but what somebody who may has asked for. It is told what was signed and which commands ended
// well, and holds each promise only within the bounds that docs/protocol/security.md gives it.

#pragma once

#include "client/revocation/revoking.h"
#include "sim/scenarios/commands/command.h"

namespace quorate::sim::lists {

struct Stage;

class Oracle {
 public:
  explicit Oracle(Stage& stage);

  // --- what was signed; `root` is the epoch that did
  void certificate_signed(const std::string& owner, const statement::Statement& statement);
  void release_signed(const EpochRecord& root, const std::string& file);
  void list_signed(const std::string& requester, const EpochRecord& root, ByteView payload,
                   const statement::Batches& batches);
  void crl_signed(const EpochRecord& root, const revocation::SignedList& list,
                  const x509::CrlFields& crl, std::uint64_t now_s);
  // `start_time`: when its command began, if that reached every node.
  void krl_signed(const EpochRecord& root, ByteView krl, std::uint64_t issued,
                  std::optional<Time> start_time);
  void bundle_signed(const EpochRecord& root, std::uint64_t version);

  // --- what commands did
  // For a search that could read every ledger.
  void found_for(const std::vector<statement::RevocationEntry>& query,
                 const revocation::Found& found);
  // `revoke` ended with 0, and `number` was the newest list that it knew.
  void revoked(const revocation::Goal& goal, const revocation::Outcome& outcome,
               std::uint64_t number, bool has_read_all_ledgers);
  void retirement_taken(const Home& home, const std::string& root, const Hosts& takers);

  // The adversary asks each honest member for all that must not be signed. Those who approve and
  // his own node must stay below the threshold.
  void probe();

  // What a released name has, and what the adversary asks to give it.
  static constexpr char released_digit = 'a';
  static constexpr char rival_digit = 'b';

 private:
  struct List {
    statement::RootId root_id;
    std::uint64_t epoch;
    std::uint64_t number;
    std::uint64_t issued;
    std::map<std::string, std::uint64_t> untils = {};  // by value, with those of its batches

    bool has(const std::string& value, std::uint64_t until) const;
  };
  // A promise holds from this epoch on, while no more than so many of its members are corrupt.
  struct Bound {
    EpochRecord epoch;
    std::int64_t survives;
  };
  struct Revocation {
    statement::RevocationEntry entry;
    statement::RootId list_root;
    std::uint64_t number;
    Time promised_at;
    std::map<statement::RootId, Bound> since;
  };
  struct Issued {
    std::string owner;
    std::uint64_t valid_before;
  };

  // The adversary's, or restored from an old copy.
  bool is_corrupt(Host host) const { return !cluster_.node(host).is_honest(); }
  std::int64_t corrupt_members(const EpochRecord& record) const;
  bool holds(const Bound& bound, std::uint64_t epoch) const;
  bool binds(const Revocation& revocation, const statement::RootId& root_id,
             std::uint64_t epoch) const;
  bool lasts(const statement::RevocationEntry& entry) const;
  void promise(Revocation revocation);
  void check_keeps(const List& list, const Revocation& revocation);

  // oracle.cpp
  void probe_request(const EpochRecord& root, const std::string& person,
                     const statement::Statement& statement, const std::string& what);
  void probe_signing(const Command& command, const EpochRecord& root);
  void probe_forgetful_list(const Command& command, const EpochRecord& root);
  void probe_names(const Command& command);
  void probe_bundle(const Command& command);
  void probe_forged_list();

  Stage& stage_;
  Cluster& cluster_;
  std::vector<List> lists_;
  std::set<std::string> ever_listed_;
  std::map<std::string, Issued> issued_;  // by the value of its entry
  std::vector<Revocation> revocations_;
  std::map<std::string, std::uint64_t> released_;  // from a file to the epoch that signed it
  std::map<std::string, Bound> retired_;
  std::map<std::uint64_t, EpochRecord> bundles_;  // from a version to the epoch that signed it
  // By the X.509 root, the revocation root and the list's number.
  std::map<std::tuple<std::string, statement::RootId, std::uint64_t>, Bytes> crl_numbers_;
  std::uint64_t probed_files_ = 0;
};

}  // namespace quorate::sim::lists

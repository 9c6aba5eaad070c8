// What this node holds of revocation lists and trust bundles, and what it may sign of them:
// docs/protocol/lists-and-bundles.md.
//
//   QUORATE_TRY(TrustStore store, TrustStore::open(database));
//   store.know_roots(...);       // at the start, and when a root becomes active
//   store.set_time(now_s);       // before each call
//
//   sign       check_revoked(), is_revoked()         231: before the policy
//              may_sign()                            310 and others: beside the policy's own rules
//              remember()                            approved: in the verdict's transaction
//   publish    take()                                in a transaction of the caller's
//
// A list or bundle is *held* once it was seen with the signatures that it needs; that this node
// took part in signing it is not enough. Only a held list binds the node, and each of its entries
// does until its end. Of a bundle the node also remembers which payload of a version it approved,
// until the operator frees that version. So ask may_sign() each time, also before a stored approval
// is used again: what was allowed yesterday may lose an entry today.
//
// What a transaction rolled back was never there. A caller whose take() fails must roll back.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/revocation/list_index.h"
#include "platform/containers/background_jobs.h"
#include "platform/sql/database.h"
#include "proto/statement/revocation_entries.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::revocation {

using statement::RevocationEntry;
using statement::RevocationType;
using statement::RootId;
using statement::Statement;

struct Recipe;  // krl_and_crl.cpp

// A root that this node is or was a member of.
struct KnownRoot {
  std::string name;
  std::string purpose;  // of `revocation` roots it takes lists, of `bundle` roots a first bundle
  bool is_imported = false;
};
using KnownRoots = std::map<RootId, KnownRoot>;

// What travels in `publish`: a DSSE envelope without its base64, or a batch.
struct Envelope {
  std::string type;
  Bytes payload;
  std::vector<Bytes> signatures;  // at most 16
};

struct Taken {
  std::uint64_t number;  // of the list or bundle: the newest that the node holds now
  // Where not empty, for the operator's log: two lists of one number, two bundles of one version.
  std::string alarm;
  bool is_new = false;  // the database has changed
};

// The newest list of a root. Of several with one number: the latest `issued`, the earliest
// `next_update`, the most bytes.
struct NewestList {
  RootId root_id;
  std::string list;
  std::uint64_t number;
  std::uint64_t issued;  // unix seconds
  std::uint64_t next_update;
  std::size_t bytes;
};

// What `rev` and `bundle` of an access statement refer to.
struct References {
  std::string list;  // empty: this node holds no list and no bundle, and any name will do
  std::uint64_t list_number = 0;
  std::uint64_t bundle_version = 0;  // 0: none
  statement::Hash bundle{};          // of its payload
};

struct BundleState {
  std::uint64_t version = 0;  // of the newest; 0: there is none
  std::uint64_t expires = 0;
  std::uint64_t split = 0;  // a version of which two were published; 0: none
};

// What every request asks, and what it would take reading whole bundles to answer. Whatever changes
// lists, bundles or roots resets it.
struct Summary {
  std::uint64_t rolled_back = 0;  // the database's count when it was read
  statement::ListRoots trusted_list_roots;
  statement::ListRoots forgotten_roots;
  std::optional<NewestList> counting;
  statement::Hash trusted{};
};

inline constexpr std::size_t signature_count_limit = 16;
inline constexpr std::size_t signature_size_limit = 8192;
// Lists of one number that one root signed: as many keepers asked at once.
inline constexpr std::size_t lists_of_one_number_limit = 16;
inline constexpr std::size_t max_trusted_roots = 64;

class TrustStore {
 public:
  // Makes its tables where there are none. The database outlives this. Believes none of its rows:
  // reads every held list and bundle again, with its signatures. `ledger_rewritten` says what this
  // node can't have written; `io`.
  static Result<TrustStore> open(sql::Database& database, const statement::Limits& limits = {});

  void know_roots(KnownRoots roots) {
    roots_ = std::move(roots);
    summary_.reset();
  }
  // The time by which entries end, and lists are overdue or ahead.
  void set_time(std::uint64_t now_s) { now_s_ = now_s; }

  // Another replica has changed lists or bundles, or a turn has failed. The next use reads them
  // again, and checks them as open() does; what this node can't have written then fails with `io`.
  void read_again();

  // --- what is revoked

  // The revocation roots whose lists bind this node: those that it is or was a member of, that one
  // of its bundles names, and that trust_list_root() was given; without the forgotten ones.
  Result<statement::ListRoots> trusted_list_roots();
  Result<statement::ListRoots> forgotten_roots();
  // Of the trusted roots that have a list, by their ids.
  Result<std::vector<NewestList>> newest_lists();

  // The list that counts in `revocation` of verdicts and in `rev` of access statements: the
  // bundle's, where the node holds it; else that of a root that the node is a member of; else any.
  // Of several, that of the root whose id comes first.
  Result<std::optional<NewestList>> counting_list();
  // Its number, for verdicts; 0 where there is none.
  Result<std::uint64_t> revocation();
  // For clients, which write them into access statements.
  Result<References> references();
  // Whether it is past its next update, for profiles with `needs_fresh_list`. Without a list
  // nothing is stale: the empty list, number 0, has no next update.
  Result<bool> list_is_stale(std::uint64_t now_s);

  // Whether an entry of any held list is in force: until its `until`, and beyond that while it
  // stands on a newest list that is not overdue. `value` as in revocation_list.h: a fingerprint,
  // a person's name, a request id in hex, `<root id in hex>:<serial>`.
  Result<bool> is_revoked(RevocationType type, std::string_view value);
  // The people and keys on the lists that bind, each with the end of its entry.
  Result<std::map<std::string, std::uint64_t>> revoked_names();
  // A hash over all lists that is_revoked() trusts: while it stays the same, nothing more is
  // revoked. Zeros where it trusts none.
  Result<statement::Hash> trusted();

  // `revoked`, naming it, for what the statement itself holds: its request id, the subject key and
  // the serial of a certificate, `cnf.ssh` and `sub.id` of an access statement. Who asks and who
  // approves, and with which key, is_revoked() says. For statements that check_fields() passed.
  Status check_revoked(const Statement& statement, const statement::RequestId& request_id);

  // Those of the newest bundle; none without one.
  Result<std::vector<statement::TrustRoot>> bundle_roots();
  Result<BundleState> bundle_state();

  // --- what may be signed

  // The rules of kinds 4 to 7 that need memory; Done for the others. For statements that
  // check_fields() passed, of a root of the kind's purpose. Fails with
  //   field_not_allowed  the reason names the rule, and an entry that is missing
  //   list_full, batch_missing, io
  // `sub`, `pol` and `ev` of kind 4 are the policy's to judge: they follow from the evidence.
  // `is_foreign`: an access statement names another quorum's list, so `rev` is not compared.
  Status may_sign(const Statement& statement, bool is_foreign = false);

  // Kind 6, as may_sign(). Returns the entries that are new: not in force, or not for as long.
  // Whether the requester may add them is the caller's to judge.
  Result<std::vector<RevocationEntry>> check_list(const Statement& statement);

  // Kind 7: the KRL, built from the list that the statement names and this node holds; what is
  // signed is statement::krl_to_be_signed() of it. Fails as may_sign() does.
  Result<Bytes> krl(const Statement& statement);

  // Kinds 9 and 22. Fails with `field_not_allowed` unless the statement names the one newest list
  // of its root, which is not overdue and has every certificate of the statement's root that stands
  // on any held list; and with `batch_missing`.
  Result<Bytes> crl_to_be_signed(const Statement& statement, const x509::Issuer& issuer);

  // Whether building a CRL or KRL of some held list takes more than a millisecond or two.
  bool has_long_list();
  // Builds ahead what krl() or crl_to_be_signed() would, which still judge all else. None where it
  // is built, or the statement names no held list. Each is kept until the lists change, so whoever
  // asks for it, it is built once.
  std::optional<containers::BackgroundJob> job_for_krl(const Statement& statement);
  std::optional<containers::BackgroundJob> job_for_crl(const Statement& statement,
                                                       const x509::Issuer& issuer);

  // Kinds 5 and 6, when approved: in the transaction that writes the verdict, and after may_sign()
  // said yes. Of a list only its name is remembered.
  Status remember(const Statement& statement);

  // --- what others bring

  // A list of a trusted root, or a batch; the next bundle of the chain that the node holds, or a
  // first one: signed by a `bundle` root that this node is a member of, or the one that the
  // operator trusts by its hash. Fails with
  //   unknown_kind          of another type
  //   malformed, too_large  no list, no bundle, too many signatures
  //   unknown_root          no root is trusted here that could have signed it, or its root is
  //                         forgotten
  //   signature_invalid     not signed by such a root, or not as the update rules demand
  //   field_not_allowed     another list's name, a gap in the chain, a chain that was split
  //   list_full             too many lists side by side, or one that free_list() has ended
  //   batch_missing         bring the list's batches, and then the list again
  //   io
  Result<Taken> take(const Envelope& envelope, const ByteArray<32>& client = {});
  // A list that a hand-over brings, with the batches that came beside it. Fails as take() does.
  using HandedBatches = std::map<statement::Hash, Bytes>;
  Result<Taken> take_list(const Envelope& envelope, const HandedBatches* handed);

  // --- what others may have of it

  // `type` as of an envelope. `root`: a list's root id, a batch's hash, empty for bundles.
  // `number`:
  // 0 is the newest; else a bundle's version, and for lists 1: the older ones with an entry in
  // force.
  struct Wanted {
    std::string type;
    Bytes root;
    std::uint64_t number;
    std::uint32_t document_index = 0;
  };
  struct StoredDocument {
    std::uint64_t newest = 0;  // 0: none
    std::size_t count = 0;     // of the number asked for
    std::optional<Envelope> envelope{};
  };
  // `unknown_kind`, `malformed`, `io`.
  Result<StoredDocument> find_document(const Wanted& wanted);
  // For a hand-over: the bundles, and then each list that binds, after its batches.
  Result<std::vector<Envelope>> all_that_binds();

  // --- the operator's word, on a node that stands still; and what a hand-over brings

  // Forgets which payload of this version was approved. Where two of it were published, forgets
  // both and all that came after, so that the right one can be brought. False: there was nothing.
  Result<bool> free_bundle(std::uint64_t version);
  // The chain may start with the bundle whose payload has this SHA-256. `field_not_allowed`: it has
  // started with another.
  Status trust_bundle(const statement::Hash& sha256);
  // Of the oldest bundle that the node holds, or of the one that it may start with.
  Result<std::optional<statement::Hash>> first_bundle();

  // Fails with `key_not_allowed`, `too_large`, and `field_not_allowed` for a forgotten root.
  Status trust_list_root(const ssh::PublicKey& list_root);
  // Drops the root's lists, and takes none of it ever again. False: it was not trusted.
  Result<bool> forget_lists(const RootId& root_id);
  // Drops all of this root's lists but one newest, and takes no other up to that number again.
  // Where none is held, it drops the list's name. Says how many things it dropped.
  Result<std::uint64_t> free_list(const RootId& root_id);

 private:
  TrustStore(sql::Database& database, const statement::Limits& limits)
      : database_(&database), limits_(limits) {}

  // Also makes sure that `index_` is what the database holds.
  Result<const Summary*> summary();
  Status verify_if_due();

  void begin_change();  // of `index_` and the database together
  void forget_index();  // after a change of the database alone

  Result<Taken> take_batch(const Envelope& envelope, const ByteArray<32>& client);

  // krl_and_crl.cpp
  Result<Recipe> krl_recipe(const Statement& statement);
  Result<Recipe> crl_recipe(const Statement& statement, const x509::Issuer& issuer);

  // The database's counts at a change that is not known to be committed.
  struct Change {
    std::uint64_t begun;
    std::uint64_t rolled_back;
  };

  sql::Database* database_;
  statement::Limits limits_;
  KnownRoots roots_;
  std::uint64_t now_s_ = 0;
  std::optional<Summary> summary_;
  std::shared_ptr<ListIndex> index_;  // unique_ptr would need the whole type here
  std::optional<Change> change_;
  bool is_verified_ = true;
  std::optional<Error> damage_;  // found since read_again(): looking again may take seconds
  OfferedBatches offered_;
  containers::BackgroundJobs built_;  // CRLs and KRLs
};

}  // namespace quorate::revocation

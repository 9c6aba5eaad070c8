// Synchronises the revocation lists of a client's home and the nodes. A node may have missed a
// list, and two clients may have had different lists signed under the same number. So the client
// fetches the lists from everywhere, verifies their signatures, and sends each node those that it
// lacks. next_list.h then merges them into one.
//
//   ListExchange exchange(nodes, home, roots);
//   QUORATE_CHECK(exchange.gather());
//   exchange.lists()                         all verified lists
//   exchange.shown(node, root)               the lists that this node reported last
//
// A node that is unreachable or sends an invalid list does not fail the exchange. Its error is
// recorded in `Shown::problem`.

#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/home/nodes.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/statement/revocation_entries.h"

namespace quorate::revocation {

using statement::Hash;

// A list that has passed `KnownLists::verify()`.
struct SignedList {
  statement::RootId root_id;
  Hash document;
  attestation::Envelope envelope;  // stripped of all signatures but the root's
  statement::RevocationContents contents;
};

// The signed lists of all revocation roots that the client has seen in this run, with their
// batches. A list is added only once all of its batches are present.
class KnownLists {
 public:
  explicit KnownLists(statement::ListRoots roots) : roots_(std::move(roots)) {}

  const statement::ListRoots& roots() const { return roots_; }

  // Verifies and parses a list, without adding it. Fails with `signature_invalid` unless one of
  // `roots()` signed it, and with `malformed`, `too_large` or `field_not_allowed` if its contents
  // are invalid.
  Result<SignedList> verify(const attestation::Envelope& envelope) const;
  bool has(const statement::RootId& root_id, const Hash& document) const;
  // Adds a verified list, unless it is already known. The caller must have added its batches.
  void add(SignedList list);
  // Adds an encoded batch and returns its hash. Fails with `malformed` or `too_large`.
  Result<Hash> add_batch(ByteView bytes);
  const statement::Batches& batches() const { return batches_; }

  // Returns the root's lists with the highest number; there are several after concurrent signing.
  // The pointers are valid for the lifetime of this object.
  std::vector<const SignedList*> newest(const statement::RootId& root_id) const;
  // Returns the older lists that still matter, because they have an unexpired entry that the newer
  // lists omit or end earlier.
  std::vector<const SignedList*> binding_older(const statement::RootId& root_id,
                                               std::uint64_t now_s) const;
  // Returns the merged entries of all of the root's lists. The reference is valid until the next
  // `add()`.
  const statement::Entries& entries(const statement::RootId& root_id) const;
  // Returns the latest issue time among the lists of all roots.
  std::uint64_t last_issued() const;
  std::size_t count() const { return lists_.size(); }

 private:
  // The merged lists of one root, cached until another of its lists is added.
  struct Sum {
    statement::Entries entries;
    // Each older list, with the latest end among its entries that newer lists omit or end earlier.
    std::vector<std::pair<const SignedList*, std::uint64_t>> older;
  };
  const Sum& sum(const statement::RootId& root_id) const;

  statement::ListRoots roots_;
  std::deque<SignedList> lists_;
  statement::Batches batches_;
  mutable std::map<statement::RootId, Sum> sums_;
};

// What the exchange needs from the client: a clock, storage between runs, and a way to warn the
// user.
class ListHome {  // NOLINT(cppcoreguidelines-special-member-functions): it has no state
 public:
  virtual ~ListHome() = default;
  virtual std::uint64_t now_s() const = 0;
  virtual void warn(const std::string& line) const = 0;

  // These return unverified data. The caller checks the signatures and hashes.
  virtual Result<std::vector<attestation::Envelope>> stored_lists() const = 0;
  virtual std::optional<Bytes> stored_batch(const Hash& hash) const = 0;
  // These must write durably before they return. A list is stored after its batches, and only if no
  // known list of its root has a higher number.
  virtual Status store_batch(const Hash& hash, ByteView batch) = 0;
  virtual Status store_list(const SignedList& list) = 0;
};

// The lists of one revocation root that one node reported, by document hash.
struct Shown {
  std::set<Hash> newest = {};
  std::set<Hash> older = {};
  // False for nodes of older releases, which store neither older lists nor batches.
  bool keeps_older = false;
  std::optional<Error> problem = {};  // why fetching from or publishing to the node failed
};

class ListExchange {
 public:
  // `nodes` and `home` must outlive this object.
  ListExchange(home::Nodes& nodes, ListHome& home, statement::ListRoots roots)
      : nodes_(nodes), home_(home), lists_(std::move(roots)) {}

  // Reads the lists of the home and of all nodes, and stores the newest in the home. It publishes
  // nothing, and fails only if the home cannot be read or written.
  Status fetch();
  // Calls `fetch()`, and then sends each node the lists that it lacks. Returns true if the client
  // or any node obtained a new list.
  Result<bool> gather();

  // Stores a batch that the next list will name, and offers it to all nodes.
  Status offer_batch(ByteView batch);
  // Verifies a newly signed list, stores it in the home before any node sees it, and sends it to
  // the nodes. Success does not mean that any node accepted it: call `gather()` and check
  // `shown()`.
  Status publish(const attestation::Envelope& envelope);

  // After this call, a failure to write to the home no longer keeps a list from the nodes, because
  // a full disk must not prevent a revocation. The caller must check `stored()` at the end.
  void defer_store_failures() { defers_store_failures_ = true; }
  const Status& stored() const { return stored_; }  // the last deferred failure, if any

  // Forgets which nodes refused a root's lists. Call it after a hand-over, since they may trust the
  // root now.
  void try_all_again() { refusals_.clear(); }

  const KnownLists& lists() const { return lists_; }
  // Returns what `node` reported in the last `fetch()` or `gather()`.
  const Shown& shown(const home::Node& node, const statement::RootId& root_id) const;
  // Returns the highest number among the root's validly signed lists, including lists that were
  // skipped because a batch was missing.
  std::uint64_t highest_number(const statement::RootId& root_id) const;
  // Returns the revocation roots whose lists are stored by a threshold of the members of `root`.
  // Their entries are safe to copy, because those members enforce them already. A root that the
  // operators have forgotten or never trusted is excluded, so that it cannot get anybody revoked.
  std::set<statement::RootId> roots_in_force(const ceremony::EpochRecord& root) const;
  // Returns the unexpired entries of all lists of `root` and of `roots_in_force(root)`. The root's
  // newest list may lack some of them until its next renewal.
  std::vector<statement::RevocationEntry> entries_in_force(const ceremony::EpochRecord& root) const;

 private:
  using NodeAndRoot = std::pair<ed25519::Point, statement::RootId>;

  Status read_home();
  Status fetch_root(const statement::RootId& root_id, const std::vector<home::Node>& sources);
  // Fetches lists from each node, one index at a time. `number` is 0 for the node's newest lists,
  // and 1 for its older ones.
  Status fetch_indexes(const statement::RootId& root_id, std::vector<home::Node> sources,
                       std::uint64_t number);
  // Obtains a verified list's batches and adds the list. Returns false if a batch cannot be found.
  // `from` is the node that supplied the list, if any, and is the first node that is tried for
  // batches.
  Result<bool> take(SignedList list, const home::Node* from);
  // Looks for a batch in memory, in the home and at the nodes. The source need not be trusted,
  // because the bytes are checked against `hash`.
  bool find_batch(const Hash& hash, const home::Node* first);
  // These two send lists to nodes, and return the nodes that accepted at least one.
  std::vector<home::Node> bring_root(const statement::RootId& root_id);
  std::vector<home::Node> bring(const SignedList& list, const std::vector<home::Node>& to);
  void bring_batches(const SignedList& list, const std::vector<home::Node>& to);
  Status unless_deferred(Status stored);
  void warn_once(const std::string& line);

  home::Nodes& nodes_;
  ListHome& home_;
  KnownLists lists_;
  bool has_read_home_ = false;
  bool defers_store_failures_ = false;
  Status stored_ = Done{};
  std::map<NodeAndRoot, Shown> shown_;
  // The nodes that do not trust a root. They are not offered its lists again, because a node counts
  // refusals against a limit.
  std::map<NodeAndRoot, Error> refusals_;
  // batches that a node has confirmed it stores
  std::set<std::pair<ed25519::Point, Hash>> stored_batches_;
  // By root: the highest number of a list that was skipped because a batch was missing.
  std::map<statement::RootId, std::uint64_t> passed_over_;
  std::set<std::string> warnings_;
};

}  // namespace quorate::revocation

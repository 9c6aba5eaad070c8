// Brings the revocation lists of a client's home and of all nodes together: afterwards each has
// what any of them had.
//
//   ListExchange exchange(nodes, home, roots);
//   QUORATE_CHECK(exchange.gather());
//   exchange.lists()                         what there is
//   exchange.shown(node, root)               what that node held at the end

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

// The signed revocation lists that a client has seen in one run, of all revocation roots, with their
// batches. A list counts only once all its batches are here.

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
  Result<SignedList> verify(const attestation::Envelope& envelope) const;
  bool has(const RootId& root_id, const Hash& document) const;
  // Its batches are here.
  void add(SignedList list);
  // Returns its hash. `malformed`, `too_large`.
  Result<Hash> add_batch(ByteView bytes);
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

// The client's side: its clock, what it keeps between runs, and whom it warns.
class ListHome {  // NOLINT(cppcoreguidelines-special-member-functions): it has no state
 public:
  virtual ~ListHome() = default;
  virtual std::uint64_t now_s() const = 0;
  virtual void warn(const std::string& line) const = 0;

  // Nobody has verified them.
  virtual Result<std::vector<attestation::Envelope>> stored_lists() const = 0;
  virtual std::optional<Bytes> stored_batch(const Hash& hash) const = 0;
  // Durably. A list is stored after its batches, and only if its number is the highest known.
  virtual Status store_batch(const Hash& hash, ByteView batch) = 0;
  virtual Status store_list(const SignedList& list) = 0;
};

// What one node holds of one root.
struct Shown {
  std::set<Hash> newest = {};  // documents
  std::set<Hash> older = {};
  bool keeps_older = false;           // older releases keep none, and know no batches
  std::optional<Error> problem = {};  // why it showed nothing, or did not take a list
};

class ListExchange {
 public:
  // `nodes` and `home` outlive it.
  ListExchange(nodes::Nodes& nodes, ListHome& home, ListRoots roots)
      : nodes_(nodes), home_(home), lists_(std::move(roots)) {}

  // Only takes what the home and the nodes have. Fails only where the home does.
  Status fetch();
  // The same, and brings each node what it lacks. Returns whether anybody has learned anything.
  Result<bool> gather();

  // Stores a batch that the next list will name, and offers it to all nodes.
  Status offer_batch(ByteView batch);
  // Stores a list that was just signed, before any node sees it, and brings it to all.
  Status publish(const attestation::Envelope& envelope);

  // From now on, what the home can't store still goes to the nodes: a full disk must keep nobody in.
  void defer_store_failures() { defers_store_failures_ = true; }
  const Status& stored() const { return stored_; }  // the last of those failures

  // After a hand-over: nodes that took no list of a root may trust it now.
  void try_all_again() { refusals_.clear(); }

  const KnownLists& lists() const { return lists_; }
  // As of the last fetch() or gather().
  const Shown& shown(const nodes::Node& node, const RootId& root_id) const;
  // Of all validly signed lists, also those that were passed over for want of a batch.
  std::uint64_t highest_number(const RootId& root_id) const;
  // The revocation roots whose lists bind a threshold of this root's members. To those a copy adds
  // nothing, and a root that the operators have forgotten, or never trusted, gets nobody revoked.
  std::set<RootId> roots_in_force(const ceremony::EpochRecord& root) const;
  // What has not ended on any list of this root, or of roots_in_force(). The newest list
  // can lack some of it until the next renewal.
  std::vector<RevocationEntry> entries_in_force(const ceremony::EpochRecord& root) const;

 private:
  using NodeAndRoot = std::pair<ed25519::Point, RootId>;

  Status read_home();
  Status fetch_root(const RootId& root_id, const std::vector<nodes::Node>& sources);
  Status fetch_places(const RootId& root_id, std::vector<nodes::Node> sources, std::uint64_t number);
  // Whether the list counts now. `from`: asked first for its batches; null for the home.
  Result<bool> take(SignedList list, const nodes::Node* from);
  bool find_batch(const Hash& hash, const nodes::Node* first);
  // Those that have taken something.
  std::vector<nodes::Node> bring_root(const RootId& root_id);
  std::vector<nodes::Node> bring(const SignedList& list, const std::vector<nodes::Node>& to);
  void bring_batches(const SignedList& list, const std::vector<nodes::Node>& to);
  Status unless_deferred(Status stored);
  void warn_once(const std::string& line);

  nodes::Nodes& nodes_;
  ListHome& home_;
  KnownLists lists_;
  bool has_read_home_ = false;
  bool defers_store_failures_ = false;
  Status stored_ = Done{};
  std::map<NodeAndRoot, Shown> shown_;
  // A node that does not trust a root is not offered its lists again: refusals count against a limit.
  std::map<NodeAndRoot, Error> refusals_;
  std::set<std::pair<ed25519::Point, Hash>> stored_batches_;  // at the nodes
  std::map<RootId, std::uint64_t> passed_over_;
  std::set<std::string> warnings_;
};

}  // namespace quorate::revocation

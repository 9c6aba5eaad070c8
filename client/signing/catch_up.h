// Finds a root's newest epoch, and brings its certificates to the nodes that are behind.
//
//   CatchUp catch_up({pinned, identities});
//   for (const Question& question : catch_up.begin(now_ms)) driver.ask(question);
//   ... catch_up.handle(now_ms, news), and Tick at wake_at(), until is_settled()
//   catch_up.newest()
//
// Anybody can make a certificate for any key, so a newer record of the same key, name and purpose is
// **proven** only with its certificate and one of these:
//
//   - a threshold of the members of the record that was proven before describe it;
//   - a threshold of its own members describe it, and so does more than half of the roster;
//   - a threshold of its own members describe it, and it **descends** from the record before: a
//     threshold of that one's members dealt for it, or for an epoch that it rests on.
//
// A member is brought every certificate that bears its confirm. Who is left out is brought one only
// when the new members have it: nodes limit the refused certificates of a client, and a liar must
// not use that up. Each node has one open question at most and is asked for its own claim, so a
// liar or a silent node holds up nobody else's.

#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/transcript.h"

namespace quorate::epochs {

// Verified certificates of one root, each linked to the one that made its base. That a certificate
// is here proves nothing about the root: made-up identity keys are enough to make one for any key.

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

// How long a first description or a fetch is waited for. A later answer still counts.
inline constexpr std::uint64_t slow_node_wait_ms = 3000;
inline constexpr std::uint64_t no_epoch = std::numeric_limits<std::uint64_t>::max();

// What a node's description says of one root: driver::standing_of().
struct Standing {
  std::optional<EpochRecord> record{};           // of the same key, name and purpose
  std::optional<EpochRecord> unfinished_base{};  // the oldest, of ceremonies that have not ended
  std::uint64_t forgotten_epoch = 0;
  bool gives_certificates = true;  // not on `quorate/1`
  bool takes_certificates = true;  // nor where the root is retired, or its name is another's
  // Of a node without the root: the members of each creation or import of that name that it confirmed.
  std::vector<ceremony::Side> confirmed_first{};
};

// Questions. Each takes the place of the one before it to that node.
struct Describe {};
struct Fetch {
  layout::Hash transcript;
};
struct Activate {
  ceremony::Certificate certificate;
};
struct Question {
  Point node;
  std::variant<Describe, Fetch, Activate> what;
};

// Their answers, in that order.
struct Taken {};
struct Declined {};  // to any of them: a refusal, or nonsense
struct Reply {
  Point node;
  std::variant<Declined, Standing, ceremony::Certificate, Taken> what;
};
struct Lost {
  Point node;
  std::string why{};
};
struct Reconnected {  // after Lost
  Point node;
};
struct Outdated {  // there is reason to think that its description no longer holds
  Point node;
};
// The driver has a card of this node, which the roster lacks, and could connect to it. It is asked
// only if it is a member of the proven record, or of one that descends from it.
struct Introduced {
  Point node;
  std::string name;
};
struct Tick {};
using News = std::variant<Reply, Lost, Reconnected, Outdated, Introduced, Tick>;

struct Search {
  EpochRecord known;  // what the caller trusts
  std::vector<Point> nodes;
  std::map<Point, Standing> described{};  // the others are asked first
  std::set<Point> lost{};
  std::size_t roster_size = 0;  // 0: not known, and no majority proves anything
  // Certificates from this epoch on are fetched though no node lacks them.
  std::uint64_t history_from = no_epoch;
  std::set<Point> uncounted{};  // of `nodes`: those that `roster_size` does not count
};

class CatchUp {
 public:
  explicit CatchUp(Search search);

  // Nothing, and settled, where all are described and nobody is ahead or behind.
  [[nodiscard]] std::vector<Question> begin(std::uint64_t now_ms) { return handle(now_ms, Tick{}); }
  [[nodiscard]] std::vector<Question> handle(std::uint64_t now_ms, const News& event);
  std::optional<std::uint64_t> wake_at() const;

  // Nothing is worth waiting for. A node that is brought a certificate is waited for without end:
  // the caller has a deadline.
  bool is_settled() const;
  // The same, but of those who have not described themselves yet only `required` count.
  bool is_settled_for(const std::set<Point>& required) const;

  const EpochRecord& newest() const { return newest_; }  // that is proven
  // Certified and newer still, oldest first: those that descend from newest(), or that a threshold
  // of their own members describe. A signature under the root's key would prove them.
  std::vector<const Certified*> candidates() const;
  bool descends(const EpochRecord& head) const;
  bool is_at(const Point& node, const EpochRecord& record) const;  // by its own, current word
  const Certificates& certificates() const { return certificates_; }
  // The introduced nodes that it has begun to ask, with their names.
  const std::map<Point, std::string>& met() const { return met_; }

 private:
  enum class Open { nothing, describe, fetch, activate };
  struct Node {
    std::optional<Standing> standing{};
    bool is_outdated = true;
    bool is_lost = false;
    Open open = Open::nothing;
    std::optional<EpochRecord> about{};  // of the open fetch or activate
    std::uint64_t asked_at = 0;
    std::set<layout::Hash> fetched{};
    std::set<layout::Hash> brought{};
    // Administrators' signatures: those that it gave with each certificate, and others than the first
    // that it was brought.
    std::map<layout::Hash, std::vector<Bytes>> gave{};
    std::set<std::vector<Bytes>> tried{};
    unsigned descriptions = 0;
    unsigned refusals = 0;
    std::size_t unproven_work = 0;
  };

  void on(const Reply& reply);
  void on(const Lost& lost);
  void on(const Reconnected& reconnected);
  void on(const Outdated& outdated);
  void on(const Introduced& introduced);
  void on(const Tick& /*tick*/) {}

  std::vector<const EpochRecord*> claims() const;  // newer than newest_, oldest first
  std::set<Point> witnesses(const EpochRecord& record) const;
  bool is_proven(const EpochRecord& claim) const;
  bool has_introduced_member(const EpochRecord& record) const;
  void meet_members(const EpochRecord& record);
  bool is_rival(const EpochRecord& head) const;  // of newest_: both come from one base
  bool is_awaited(const Node& node) const;
  // The oldest epoch of which the node may lack the certificate on the way to `head`, or no_epoch.
  static std::uint64_t lacks_from(const Point& identity, const Node& node, const EpochRecord& head);
  static const Certified* next_for(const Point& identity, const Node& node, const Chain& chain);
  void serve(const EpochRecord& head);
  // Whether the node is asked, or will be.
  bool try_other_administrators(const Point& identity, const Chain& chain, const EpochRecord& head);
  bool fetch(const EpochRecord& record, const EpochRecord& head);  // whether it may still come
  void ask(Node& node, Open open, Question question);

  EpochRecord newest_;
  std::size_t roster_size_;
  std::uint64_t history_from_;
  std::set<Point> uncounted_;
  std::map<Point, Node> nodes_;
  std::map<Point, std::string> introduced_;  // and not met
  std::map<Point, std::string> met_;
  Certificates certificates_;
  bool is_fetching_ = false;  // a certificate that is wanted may still come
  std::uint64_t now_ = 0;
  std::vector<Question> questions_;  // of the news at hand
};

}  // namespace quorate::epochs

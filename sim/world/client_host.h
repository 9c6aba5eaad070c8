// A machine on which requests are made: links to nodes that connect again by themselves, with
// several questions in flight, and jobs that drive the client's cores over them. It does what
// client/rpc does.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/ceremony/leader.h"
#include "client/signing/catch_up.h"
#include "client/signing/commitment_cache.h"
#include "node/core/message.h"
#include "proto/wire/frame.h"
#include "proto/wire/quorate.pb.h"
#include "sim/world/world.h"

namespace quorate::sim {

// A node as clients know it from their roster.
struct RosterLine {
  std::string name;
  ed25519::Point identity;
  HostId host;
};

// The plan of a proposal that nobody has signed yet, with the names of its parties.
ceremony::Plan unsigned_plan(const ceremony::Proposal& proposal,
                             const std::vector<RosterLine>& roster);

using CeremonyEnd = std::variant<ceremony::Finished, ceremony::Failed>;

// What the program around a leader adds. Each may be empty.
struct LeaderHooks {
  // The holder's deal in an import, upon these hellos. Nothing: the process has died.
  std::function<std::optional<encoding::Signed>(const std::vector<encoding::Signed>&)> holder{};
  // Asked before each message leaves, and before the end is told: whether the process dies there.
  std::function<bool()> dies{};
  // Nothing: it died.
  std::function<void(const std::optional<CeremonyEnd>&)> ended{};
};

// What a client wants of the answers to one request.
enum class Asking {
  to_hand_on,  // full ones, whose every signature it checks
  in_full,
  briefly,
};

class ClientHost final : public End {
 public:
  ClientHost(World& world, std::string name, std::vector<RosterLine> roster);
  ~ClientHost() override;
  ClientHost(const ClientHost&) = delete;
  ClientHost& operator=(const ClientHost&) = delete;

  // One signature, from the epoch that this client has pinned into whichever the root is in by now.
  // The witness hears of the end. `keeps_pairs`: as a gateway does, with commitments
  // fetched ahead; otherwise as a command, which asks for them.
  void sign(Request request, Time deadline, bool keeps_pairs);
  // One ceremony, from the proposal that the administrators signed.
  void lead(ceremony::Plan plan, ceremony::Begin begin, Time deadline, LeaderHooks hooks = {});
  // One ask to every node of the roster, again over each new connection, until all have answered.
  void call_all(const ceremony::Call& call, Time deadline, std::function<void()> then = {});
  // Finds the root's newest epoch, pins it, and brings its certificates to nodes that are behind.
  void catch_up(const ceremony::EpochRecord& root, Time deadline, std::function<void()> then);

  const std::string& name() const { return name_; }
  HostId host() const { return host_; }
  const ed25519::SigningKey& identity() const { return identity_; }
  std::size_t jobs() const { return jobs_.size(); }
  signing::HedgeBounds hedge;
  std::optional<Asking> asking;  // none: half of its requests briefly, by their ids

  // --- for jobs
  using Answered = std::function<void(const wire::v1::Answer&)>;
  // By the node's place in the roster. A job's next question to a node replaces the one before it
  // in its lane.
  void call(std::size_t node, std::uint64_t job, wire::v1::Ask call, Answered answered,
            std::size_t lane = 0);
  const std::optional<std::string>& problem(std::size_t node) const;
  const std::vector<RosterLine>& roster() const { return roster_; }
  std::optional<std::size_t> place_of(const ed25519::Point& identity) const;
  World& world() { return world_; }
  std::uint64_t now_ms() const { return world_.queue.now() / millisecond; }

  // --- End
  void opened(ConnectionId connection) override;
  void received(ConnectionId connection, ByteView bytes) override;
  void closed(ConnectionId connection, const std::string& reason) override;

  class Job {
   public:
    virtual ~Job() = default;
    virtual void lost(std::size_t node, const std::string& reason) = 0;
    virtual void back(std::size_t node) = 0;
    virtual void deadline() = 0;
    virtual bool is_over() const = 0;
  };

 private:
  friend class SigningJob;
  friend class CeremonyJob;
  friend class CatchUpJob;
  struct Question {
    std::uint64_t job;
    std::size_t lane;
    Answered answered;
  };
  struct Link {
    ConnectionId connection = 0;  // 0: none
    bool is_open = false;
    wire::FrameReader reader;
    std::map<std::uint64_t, Question> questions;
    std::vector<std::pair<std::uint64_t, wire::v1::Ask>> unsent;  // while it first connects
    std::optional<std::string> problem;
    unsigned attempts = 0;
  };
  void call(const signing::Question& question, const ceremony::EpochRecord& root, std::uint64_t job,
            std::function<void(const signing::Reply&)> replied);
  void connect(std::size_t node);
  void send(std::size_t node, std::uint64_t id, wire::v1::Ask call);
  std::uint64_t begin(std::unique_ptr<Job> job, Time deadline);
  void sweep_jobs();
  // The first record that it is told of a root is pinned.
  const ceremony::EpochRecord& pinned(const ceremony::EpochRecord& root);
  void pin_if_newer(const ceremony::EpochRecord& record);
  template <typename Tell>
  void tell_jobs(Tell notify);

  World& world_;
  std::string name_;
  std::vector<RosterLine> roster_;
  ed25519::SigningKey identity_;
  HostId host_;
  Stream jitter_;
  std::vector<Link> links_;
  std::map<std::uint64_t, std::shared_ptr<Job>> jobs_;
  std::uint64_t next_job_ = 1;
  std::uint64_t next_call_ = 1;
  signing::Latencies latencies_;
  signing::CommitmentCache cache_;
  std::map<ByteArray<32>, ceremony::EpochRecord> pinned_;
};

// What a node's core answered, as the event that the client's core takes: written to the wire's
// message and read again, by the codecs that both programs use.

signing::Event signing_event(const ceremony::EpochRecord& record, frost::Identifier node,
                             const node::Answer& answer);
ceremony::Event ceremony_event(frost::Identifier member, const node::Answer& answer);

}  // namespace quorate::sim

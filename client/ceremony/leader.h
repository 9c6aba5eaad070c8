// Leads a ceremony: carries the members' messages between them, and can neither
// read nor change any. No socket, no clock; tell it what happened, then do what it says.
//
//   QUORATE_TRY(Leader leader, Leader::make(plan));
//   perform(leader.handle(now_ms, Start{Begin::anew}));
//   ...                                                    until an action is Finished or Failed
//
//   open -> hello of all;  hellos -> deal of all;  deals -> confirm of all;  activate -> all active
//
// What to ask a member next follows only from the messages at hand, so a ceremony that broke off is
// resumed with the same proposal: Begin::resume first asks every member for what it has. Every step
// is idempotent for the nodes.
//
// A ceremony needs every receiver. It is done only when each has the new epoch active; before that
// nobody should be told of a new root.
//
// Where an RSA key is dealt, members answer the hellos with openings, and the dealer is sent both.
//
// A reshare needs only a threshold of the dealers: who is away, refuses or cheats is done without.
// All receivers check the deals before any confirms. The certificate goes to newcomers first, then
// to those who stay, then to those who leave: the other way round nobody could sign for a moment.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "client/ceremony/proposal.h"
#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ceremony/blame.h"
#include "proto/ceremony/transcript.h"
#include "proto/wire/states.h"

namespace quorate::ceremony {

using encoding::Signed;
using frost::Identifier;

struct Plan {
  Bytes proposal;                           // as administrators signed it
  std::vector<Bytes> administrators;        // their SSHSIG blobs
  std::map<Identifier, std::string> names;  // of every party, by its number, for people
  // Counts at every node that lists its signer. At the other nodes the ceremony waits.
  Bytes operator_confirmation{};
  std::set<ed25519::Point> without_share{};  // not asked to deal in a reshare
};

// Events. The Identifier is the number of the party whose identity the channel is pinned to;
// answers belong to the last ask on that channel.
enum class Begin { from_scratch, resume };
struct Start {
  Begin begin = Begin::from_scratch;
};
struct MessageArrived {
  Identifier member;
  Signed message;
};
struct KnownArrived {  // the answer to Fetch; lists may be incomplete or empty
  Identifier member;
  SignedTranscript known;
};
struct StateArrived {
  Identifier member;
  OpenEnum<wire::CeremonyState> state;
};
struct Refused {
  Identifier member;
  std::uint32_t code;
  std::string reason;
  std::uint32_t wait_s = 0;
  std::vector<Signed> evidence{};
};
struct MalformedAnswer {
  Identifier member;
  std::string why;
};
struct Lost {
  Identifier member;
  std::string why;
};
struct Reconnected {
  Identifier member;
};
struct Tick {};
struct Deadline {
};  // of the caller: `default_timeout_s` in client/operations/roots/lead_ceremony.h
using Event = std::variant<Start, MessageArrived, KnownArrived, StateArrived, Refused,
                           MalformedAnswer, Lost, Reconnected, Tick, Deadline>;

enum class ParticipantStatus { fine, silent, unreachable, refused, aborted, malformed, guilty };
std::string_view name(ParticipantStatus participant_status);

struct MemberReport {
  Identifier member;
  std::string name;
  ParticipantStatus status;
  std::uint32_t code;  // of a refusal, as it travelled; else 0
  std::string reason;  // printable ASCII
};

// `bravo refused: administrators_missing: …`
std::string text(const MemberReport& report);

struct Report {
  Error error;                        // `guilty`, `too_few_nodes`, `timed_out`, or what broke it
  std::vector<MemberReport> members;  // all, ascending
  // What proves the guilt of those named `guilty`: signed messages of this ceremony, with the
  // hellos where a complaint is judged. Together with the proposal they convince anybody.
  std::vector<Signed> evidence;
  // All confirmed, and somebody has not taken the root on yet: bring it again later.
  std::optional<SignedTranscript> certificate;
  // This proposal can't succeed any more; else it may be resumed.
  bool is_spoiled = false;
};

// Actions. An ask to a member that is not connected is dropped by the driver: Reconnected makes the
// core ask again.
struct Send {
  Identifier member;
  Call call;
};
struct Progress {
  std::string text;  // `2 of 3 have dealt; waiting for charlie`
};
struct WakeAt {  // in place of any earlier WakeAt
  std::uint64_t time_ms;
};
struct Finished {
  SignedTranscript certificate;
  ceremony::EpochRecord record;
  // Of a reshare: dealers who cheated, and who left and has not given its share up; with the proof.
  std::vector<MemberReport> remarks{};
  std::vector<Signed> evidence{};
};
struct Failed {
  Report report;
};
using Action = std::variant<Send, Progress, WakeAt, Finished, Failed>;

class Leader {
 public:
  // Fails as decode_proposal() and check() do, and with `not_a_member` where a party has no
  // name in the plan.
  static Result<Leader> make(Plan plan);

  // The first event is Start. After Finished or Failed there are no more actions. `now_ms` never
  // goes back.
  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event);

  const ceremony::Proposal& proposal() const { return proposal_; }
  const Id& id() const { return id_; }
  bool is_finished() const { return finished_; }

 private:
  enum class Step { fetch, hello, opening, deal, check, confirm, activate, evidence };
  struct Member : Party {
    std::string name;
    std::optional<Signed> hello = {};
    std::optional<Signed> opening = {};
    std::optional<Signed> deal = {};
    std::optional<Signed> confirm = {};
    bool is_open = false;                   // of who sends no hello
    bool is_left_out = false;               // its deal
    std::size_t checking = 0;               // which choice of deals it was sent last
    std::size_t checked = 0;                // and has found good
    bool is_active = false;                 // or, where it leaves: has answered the certificate
    bool was_dismissed = false;             // it leaves, and was sent the certificate
    bool has_ended = false;                 // what it did rules its part out for good
    std::string lacks_operator = {};        // as it said it
    std::optional<Step> pending_step = {};  // the question that is open
    std::optional<std::uint64_t> retry_at = {};  // it was busy
    std::optional<std::string> lost = {};
    bool was_notified = false;  // why it has ended
    ParticipantStatus status = ParticipantStatus::fine;
    std::uint32_t code = 0;
    std::string reason = {};

    // An answer belongs to the last ask, so no other is made before it is there. From who is lost
    // only one is still worth waiting for: he may have the whole certificate.
    bool owes_an_answer() const { return pending_step && (!lost || pending_step == Step::fetch); }
  };

  Leader(Plan plan, ceremony::Proposal proposal);

  void on(const Start& event);
  void on(const MessageArrived& event);
  void on(const KnownArrived& event);
  void on(const StateArrived& event);
  void on(const Refused& event);
  void on(const MalformedAnswer& event);
  void on(const Lost& event);
  void on(const Reconnected& event);
  void on(const Tick& event);
  void on(const Deadline& event);

  // leader_answers.cpp: what a member said
  Member* find(Identifier member_id);
  Member* dealer(Identifier index);
  using Slot = std::optional<Signed> Member::*;
  static Slot slot_of(Step step);
  void take(Member& member, Step step, const Signed& message);
  bool take_abort(Member& member, const Signed& message);
  bool take_complaint(Member& member, const Signed& message);
  void convict(Member& member, ceremony::Role role, const std::string& reason,
               std::vector<Signed> proof);
  void fail_in(Member& member, Step step, ParticipantStatus participant_status, const Error& error,
               std::uint32_t code = 0);

  // leader_answers.cpp: what members had
  void take_known(Step step, const std::vector<Signed>& messages);
  void take_confirmed_deals(const Member& member, const SignedTranscript& known);
  void settle_on(const SignedTranscript& whole);

  // leader.cpp: what follows
  void advance();
  void enter(Step step);
  bool is_complete() const;
  std::vector<Signed> all(Step step) const;
  void conclude_step();
  void conclude_openings();
  bool is_dealt() const;
  void choose_deals();
  std::optional<Step> question_for(const Member& member) const;
  bool is_its_turn(const Member& member) const;
  bool is_missing(const Member& member) const;
  bool is_reshare() const { return proposal_.kind == ceremony::Kind::reshare; }
  void call(Member& member, Step step);
  Call call_for_step(Step step) const;
  SignedTranscript certificate() const;
  void break_with(Error error);
  void spoil_with(Error error);
  void conclude_if_settled();
  void finish(Action last);
  void plan_wake();

  // leader_answers.cpp
  std::string missing() const;
  void report_progress();
  static MemberReport report_of(const Member& member);
  Report report() const;
  Finished result() const;

  Plan plan_;
  ceremony::Proposal proposal_;
  Id id_;
  std::map<Identifier, Member> members_;

  Step step_ = Step::hello;
  std::uint64_t patient_until_ = 0;  // with those of a reshare whom this step can do without
  std::optional<Hellos> hellos_;
  std::vector<Signed> deals_;  // that were chosen
  std::size_t choices_ = 0;
  std::optional<ceremony::EpochRecord> record_;  // none: the sums of the deals are no root
  std::vector<Signed> known_confirms_;  // until the transcript is known that they must name
  std::vector<Signed> evidence_;
  std::vector<Signed> ending_;   // the first proof that it can't succeed, relayed to all
  std::optional<Error> broken_;  // why this run ends
  std::uint64_t settles_at_ = 0;
  std::uint64_t now_ = 0;
  std::optional<std::uint64_t> wake_at_;
  std::string reported_;
  std::vector<Action> actions_;
  bool are_deals_confirmed_ = false;  // by somebody, who can confirm no others
  bool is_certified_ = false;         // a member had all of it when it was taken up again
  bool is_spoiled_ = false;
  bool finished_ = false;
};

}  // namespace quorate::ceremony

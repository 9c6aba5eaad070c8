#include "client/rpc/leading.h"

#include <map>
#include <optional>

#include "client/rpc/answer.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/timer.h"

namespace quorate::rpc {
namespace {

class Leading {
 public:
  Leading(NodeConnections& quorum, ceremony::Leader leader, Progress progress, Holder holder)
      : quorum_(quorum),
        leader_(std::move(leader)),
        progress_(std::move(progress)),
        holder_(std::move(holder)),
        wake_(quorum.loop()),
        deadline_(quorum.loop()),
        dealt_(quorum.loop()) {
    for (const ceremony::Party& party : ceremony::parties(leader_.proposal())) {
      const frost::Identifier member_id = party.number;
      Link* const link = quorum_.find(party.identity);
      if (party.is_holder && holder_) {
        holders_number_ = member_id;
        continue;
      }
      if (link == nullptr) {
        absent_.emplace(member_id, "it is not in the roster, or was left out");
        continue;
      }
      if (link->protocol() == encoding::Protocol::v1 &&
          !ceremony::is_of_first_protocol(encode(leader_.proposal()))) {
        absent_.emplace(member_id, "it runs an older release: upgrade it");
        continue;
      }
      if (link->problem()) absent_.emplace(member_id, link->problem()->message);
      links_.emplace(member_id, link);
      link->listen({[this, member_id](const std::string& reason) {
                      dispatch_event(ceremony::Lost{member_id, reason});
                    },
                    [this, member_id] { dispatch_event(ceremony::Reconnected{member_id}); }});
    }
  }
  Leading(const Leading&) = delete;
  Leading& operator=(const Leading&) = delete;
  ~Leading() {
    for (const auto& [member_id, link] : links_) link->forget();
  }

  CeremonyEnd run(ceremony::Begin begin, Milliseconds timeout) {
    timeout_ = timeout;
    set_deadline();
    dispatch_event(ceremony::Start{begin});
    for (const auto& [member_id, reason] : absent_)
      dispatch_event(ceremony::Lost{member_id, reason});
    quorum_.run_until([this] { return end_.has_value(); });
    return *std::move(end_);
  }

 private:
  void set_deadline() {
    deadline_.after(timeout_, [this] { dispatch_event(ceremony::Deadline{}); });
  }

  void dispatch_event(const ceremony::Event& event) {
    if (end_) return;
    for (const ceremony::Action& action : leader_.handle(NodeConnections::now_ms(), event)) {
      std::visit([this](const auto& alternative) { perform(alternative); }, action);
    }
  }

  void perform(const ceremony::Send& action) {
    if (action.member == holders_number_) {
      const Result<encoding::Signed> deal =
          holder_(leader_.proposal(), std::get<ceremony::call::Hellos>(action.call).messages);
      set_deadline();  // anew: finding primes may take minutes, and is no member's delay
      dealt_.after(Milliseconds(0), [this, who = action.member, deal] {
        if (deal) {
          dispatch_event(ceremony::MessageArrived{who, *deal});
        } else {
          dispatch_event(ceremony::Refused{who, number(deal.error().code), deal.error().message});
        }
      });
    }
    const auto link = links_.find(action.member);
    if (link == links_.end()) return;
    const frost::Identifier member = action.member;
    link->second->call(ceremony_call(action.call), [this, member](const wire::v1::Answer& answer) {
      dispatch_event(ceremony_event(member, answer));
    });
  }

  void perform(const ceremony::Progress& action) {
    if (progress_) progress_(action.text);
  }

  void perform(const ceremony::WakeAt& action) {
    const std::uint64_t now = NodeConnections::now_ms();
    wake_.after(Milliseconds(action.time_ms > now ? action.time_ms - now : 0),
                [this] { dispatch_event(ceremony::Tick{}); });
  }

  void perform(const ceremony::Finished& action) { end_ = action; }
  void perform(const ceremony::Failed& action) { end_ = action; }

  NodeConnections& quorum_;
  ceremony::Leader leader_;
  Progress progress_;
  Holder holder_;
  std::optional<frost::Identifier> holders_number_;
  std::map<frost::Identifier, std::string> absent_;  // at the beginning, and why
  std::map<frost::Identifier, Link*> links_;
  std::optional<CeremonyEnd> end_;
  Milliseconds timeout_{};
  Timer wake_;
  Timer deadline_;
  Timer dealt_;
};

}  // namespace

CeremonyEnd lead(NodeConnections& quorum, ceremony::Leader leader, ceremony::Begin begin,
                 Milliseconds timeout, const Progress& progress, const Holder& holder) {
  return Leading(quorum, std::move(leader), progress, holder).run(begin, timeout);
}

}  // namespace quorate::rpc

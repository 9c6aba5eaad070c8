// What hostile nodes make of their cores' answers: forged cards, letters and offers of a login. They
// all tell the same lie, since a client counts how many agree.

#pragma once

#include "sim/scenarios/people/staff.h"

namespace quorate::sim::staff {

// With what the approver signs, good for twelve hours.
request::Evidence approval_by(const Person& who, const request::Request& request,
                              std::uint64_t now_s);

class Forger {
 public:
  explicit Forger(Staff& staff)
      : staff_(staff), cluster_(staff.cluster), stream_(staff.cluster.seed, "people/lies") {}

  // Before each command.
  void choose_lie();
  void falsify(Host host, const node::Ask& ask, node::Answer& answer);

 private:
  enum class Lie { none, silence, rosy, gloomy };

  void forge_cards(Host host, node::Description& told);
  void forge_offers(std::vector<details::Login>& offers) const;
  std::vector<inbox::Letter> forged_letters(const node::InboxAsk& ask);

  Staff& staff_;
  Cluster& cluster_;
  Stream stream_;
  Lie lie_ = Lie::none;
  std::map<letters::Id, request::Request> requests_;  // that were brought to any of them
};

}  // namespace quorate::sim::staff

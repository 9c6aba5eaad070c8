#include "sim/scenarios/people/oracle.h"

#include <algorithm>

namespace quorate::sim::staff {

bool Oracle::admits_requester(Host host) {
  const std::string& person = attempt_.requester;
  if (attempt_.kind == Attempt::Kind::login)
    return person == rightful_guest && decided_[host].takes_guests;
  return is_engineer(person) && admits(host, person);
}

bool Oracle::has_approval(Host host, const Names& approvers) {
  return attempt_.kind != Attempt::Kind::file ||
         std::ranges::any_of(approvers, [&](const std::string& person) {
           return person != attempt_.requester && is_approver(person) && admits(host, person);
         });
}

// A node may remember an approval that the request no longer carries.
bool Oracle::may_sign(Host host) {
  return admits_requester(host) && has_approval(host, requests_[attempt_.id].approvers);
}

// One approval by a stranger's key has the whole request refused.
bool Oracle::must_sign(Host host) {
  return admits_requester(host) && has_approval(host, attempt_.carried) &&
         std::ranges::all_of(attempt_.carried,
                             [&](const std::string& person) { return admits(host, person); });
}

void Oracle::decided(Host host, const Decided& now) {
  decided_[host] = now;
  if (may_sign(host)) willing_.insert(host);
  if (!must_sign(host)) able_.erase(host);
  for (auto& [id, pending] : acknowledged_[host]) excuse_lapsed_approval(host, pending);
}

// A node keeps one approval where one is enough, and drops it if that approver has left.
void Oracle::excuse_lapsed_approval(Host host, wire::PendingRequest& pending) {
  const auto has_left = [&](const std::string& person) {
    return is_approver(person) && !is_welcome(host, person);
  };
  if (std::ranges::any_of(requests_[pending.id].approvers, has_left)) pending.approved_by.clear();
}

void Oracle::attempt_begins(Attempt attempt, const Hosts& reached) {
  attempt_ = std::move(attempt);
  willing_ = hostile_;
  able_.clear();
  for (const auto& [host, files] : decided_) {
    if (hostile_.contains(host)) continue;
    if (may_sign(host)) willing_.insert(host);
    if (reached.contains(host) && must_sign(host)) able_.insert(host);
  }
}

void Oracle::partial_given(Host host, const Names& revoked) {
  if (revoked.contains(attempt_.kind == Attempt::Kind::login ? "corp:" + attempt_.requester
                                                             : attempt_.requester))
    return violate_("P17", "a node signs for " + attempt_.requester + ", who is on its list");
  if (hostile_.contains(host)) return;
  if (may_sign(host)) {
    Names standing = requests_[attempt_.id].approvers;
    std::erase_if(standing, [&](const std::string& person) { return revoked.contains(person); });
    if (!has_approval(host, standing))
      violate_("P17", "a node signs for " + attempt_.requester +
                          " with the approval of somebody on its list");
    return;
  }
  violate_("P20", "an honest node signs for " + attempt_.requester +
                      (admits_requester(host) ? " without an approval that counts there"
                                              : ", whom its operator does not admit"));
}

void Oracle::attempt_ends(bool is_signed) {
  std::erase_if(willing_, [&](Host host) { return !signers_.contains(host); });
  if (is_signed && willing_.size() < threshold_)
    violate_("P20", attempt_.requester + " has a signature that fewer than a threshold allow");
  const auto is_named = [&](const std::string& person) { return named_.contains(person); };
  const bool may_be_revoked =
      is_named(attempt_.kind == Attempt::Kind::login ? guest_on_lists : attempt_.requester) ||
      std::ranges::any_of(attempt_.carried, is_named);
  if (!is_signed && !may_be_revoked && able_.size() >= threshold_)
    violate_("P5", attempt_.requester + " gets no signature, though a threshold must give one");
}

void Oracle::check_roster(const home::Roster& written, const home::Roster& merged) {
  for (const home::RosterNode& node : merged.nodes) {
    const auto has_card = [&](const auto& fits) {
      return std::ranges::any_of(cards_, [&](const wire::NodeCard& card) {
        return card.identity == node.identity && fits(card);
      });
    };
    const auto is_its_address = [&](const home::Address& address) {
      return has_card([&](const wire::NodeCard& card) { return card.address == address; });
    };
    const home::RosterNode* const own = written.find(node.identity);
    // A name that is taken gets a suffix.
    const auto is_its_card = [&](const wire::NodeCard& card) {
      return node.name.starts_with(card.name) && card.cosigner == node.cosigner;
    };
    const bool is_sound = own != nullptr ? own->name == node.name && own->address == node.address
                                         : has_card(is_its_card) && is_its_address(node.address);
    if (own == nullptr && !members_.contains(node.identity))
      violate_("P21", "a roster takes " + node.name + ", which was never a member");
    if (!is_sound || (node.moved_to && !is_its_address(*node.moved_to)))
      violate_("P21", "a roster says of " + node.name + " what that node has not signed");
  }
}

void Oracle::check_summary(const signing::PendingSummary& summary) {
  const Request& truth = requests_[summary.id];
  const auto believes = [&](const std::string& what) {
    violate_("P21", "a client believes that " + signing::short_id(summary.id) + " " + what);
  };
  if (summary.is_confirmed && truth.requester.empty()) believes("was asked for");
  if (summary.requester && *summary.requester != truth.requester)
    believes("is a request of " + *summary.requester);
  if (summary.state != wire::PendingState::waiting && truth.approvers.empty())
    believes("is approved");
  for (const std::string& person : summary.approved_by) {
    if (!truth.approvers.contains(person)) believes("is approved by " + person);
  }
  for (const wire::Declined& refusal : summary.declined) {
    if (!truth.decliners.contains(refusal.person)) believes("is declined by " + refusal.person);
  }
}

void Oracle::check_offer(const wire::Login& offer) {
  if (offer.issuer != provider_url || offer.validity_s > login_validity_s ||
      !offer.extensions.empty())
    violate_("P21", "a client follows a login that no honest node offers, at " + offer.issuer);
}

void Oracle::pending_acknowledged(Host host, const wire::PendingRequest& pending) {
  if (hostile_.contains(host)) return;
  excuse_lapsed_approval(host, acknowledged_[host][pending.id] = pending);
}

void Oracle::check_inbox(Host host, const std::vector<wire::PendingRequest>& all,
                         std::uint64_t latest_s) {
  for (auto& [id, before] : acknowledged_[host]) {
    // Then it is not shown.
    if (!is_welcome(host, before.requester) || (latest_s > 0 && before.not_after <= latest_s))
      continue;
    excuse_lapsed_approval(host, before);
    const std::string lost = "a node has lost of " + signing::short_id(id);
    const auto now = std::ranges::find(all, id, &wire::PendingRequest::id);
    if (now == all.end()) {
      violate_("P22", lost + " the letter");
      continue;
    }
    if (!before.approved_by.empty() && now->approved_by.empty())
      violate_("P22", lost + " the approval");
    for (const wire::Declined& refusal : before.declined) {
      if (std::ranges::count(now->declined, refusal) == 0 &&
          !requests_[id].approvers.contains(refusal.person))
        violate_("P22", lost + " that " + refusal.person + " declined");
    }
  }
}

}  // namespace quorate::sim::staff

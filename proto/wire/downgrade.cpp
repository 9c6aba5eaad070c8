#include "proto/wire/downgrade.h"

#include <algorithm>

#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/proposal.h"
#include "proto/wire/decode.h"
#include "proto/wire/wire_health.h"

namespace quorate::wire {
namespace {

// A replica that can't use its database describes itself by a fault alone. Without that, it would seem
// to be well and to have lost its roots.
void refuse_without_ledger(v1::Answer& answer) {
  const v1::Fault* const fault = fault_in_place_of_ledger(answer.description());
  if (fault == nullptr) return;
  const std::string words = fault->words();  // the description ends with the next line
  answer.mutable_refused()->set_code(number(Code::ledger_unavailable));
  answer.mutable_refused()->set_reason(words);
}

void downgrade_to_second(v1::Answer& answer) {
  refuse_without_ledger(answer);
  if (answer.has_refused()) {
    v1::Refused& refused = *answer.mutable_refused();
    if (refused.code() / 10 == number(Code::handover_pending) / 10) {
      refused.set_code(number(Code::busy));
      refused.set_wait_s(1);
    } else if (refused.code() / 10 == number(Code::administrator_needed) / 10) {
      refused.set_code(number(Code::field_not_allowed));
      refused.clear_verdict();  // it has the true code, and the client would take the two for a lie
      refused.clear_salt();
    }
  }
  if (!answer.has_description()) return;
  v1::Description& description = *answer.mutable_description();
  description.clear_features();
  description.clear_health();
  description.clear_details();
  description.clear_cards();
  auto& roots = *description.mutable_roots();
  const auto is_new_root = [](const v1::Root& root) {
    return ceremony::record_version(view(root.record())) > 2;
  };
  roots.erase(std::remove_if(roots.begin(), roots.end(), is_new_root), roots.end());
  for (v1::Root& root : roots) root.clear_handovers();
  auto& ceremonies = *description.mutable_ceremonies();
  const auto is_new = [](const v1::Ceremony& one) {
    return ceremony::is_of_third_version(view(one.proposal()));
  };
  ceremonies.erase(std::remove_if(ceremonies.begin(), ceremonies.end(), is_new), ceremonies.end());
}

void downgrade_to_first(v1::Answer& answer) {
  if (answer.ceremony().has_known()) {
    answer.mutable_ceremony()->mutable_known()->clear_administrators();
  }
  if (!answer.has_description()) return;
  v1::Description& description = *answer.mutable_description();
  description.clear_refresh_every_s();
  description.clear_waiting();
  auto& roots = *description.mutable_roots();
  const auto has_terms = [](const v1::Root& root) {
    return ceremony::record_version(view(root.record())) > 1;
  };
  roots.erase(std::remove_if(roots.begin(), roots.end(), has_terms), roots.end());
  for (v1::Root& root : roots) {
    v1::Root plain;
    plain.set_record(root.record());
    plain.set_state(root.state() == "retiring" ? "active" : root.state());
    root = std::move(plain);
  }
  auto& ceremonies = *description.mutable_ceremonies();
  const auto is_new = [](const v1::Ceremony& one) {
    return !ceremony::is_of_first_protocol(view(one.proposal()));
  };
  ceremonies.erase(std::remove_if(ceremonies.begin(), ceremonies.end(), is_new), ceremonies.end());
}

}  // namespace

void downgrade(v1::Answer& answer, layout::Protocol protocol) {
  if (protocol < layout::Protocol::v3) downgrade_to_second(answer);
  if (protocol < layout::Protocol::v2) downgrade_to_first(answer);
}

void downgrade(v1::Ask& ask, layout::Protocol protocol) {
  if (protocol >= layout::Protocol::v3) return;
  if (ask.has_sign()) ask.mutable_sign()->clear_brief();
  if (ask.has_history()) ask.mutable_history()->clear_packed();
}

}  // namespace quorate::wire

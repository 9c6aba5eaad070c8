#include "proto/wire/downgrade.h"

#include <algorithm>

#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/proposal.h"
#include "proto/wire/decode.h"

namespace quorate::wire {

void downgrade(v1::Answer& answer) {
  if (answer.ceremony().has_known()) {
    answer.mutable_ceremony()->mutable_known()->clear_administrators();
  }
  if (!answer.has_description()) return;
  v1::Description& description = *answer.mutable_description();
  description.clear_refresh_every_s();
  description.clear_waiting();
  auto& roots = *description.mutable_roots();
  const auto has_terms = [](const v1::Root& root) {
    return ceremony::has_terms(view(root.record()));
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

}  // namespace quorate::wire

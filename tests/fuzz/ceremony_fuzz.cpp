// What members of a ceremony send each other, and the record that it leads to. The bodies of hello
// and deal have sizes that a proposal implies: the input's first two bytes say how much of it is
// the proposal.

#include <algorithm>

#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/format.h"
#include "proto/ceremony/message.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/retirement.h"
#include "proto/ceremony/rsa.h"
#include "proto/ceremony/waiting_file.h"
#include "proto/ssh/armour.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

template <typename Message>
void inspect(const Result<Message>& message, ByteView input) {
  if (message) return same(ceremony::encode(*message), input);
  const bool is_local = message.error().code == Code::unknown_participant;
  if (!is_local) refused(message.error(), {Code::malformed, Code::too_large});
}

void inspect_bodies(const ceremony::Proposal& proposal, ByteView body) {
  inspect(ceremony::decode_hello(proposal, body), body);
  inspect(ceremony::decode_deal(proposal, body), body);
}

}  // namespace

void ceremony(ByteView input) {
  inspect(ceremony::decode_confirm(input), input);
  inspect(ceremony::decode_abort(input), input);
  inspect(ceremony::decode_complaint(input), input);
  const auto record = ceremony::decode_epoch_record(input);
  if (record) {
    same(ceremony::encode(*record), input);
  }
  if (record && record->signs_in_sessions()) {
    if (const auto shares = record->verification_shares()) {
      QUORATE_INVARIANT(shares->size() == record->members.members.size());
    }
  }

  const auto proposal = ceremony::decode_proposal(input);
  inspect(proposal, input);
  if (const auto retirement = ceremony::decode_retirement(input)) inspect(retirement, input);
  if (auto shown = ceremony::show(input, {}, {})) {
    std::replace(shown->text.begin(), shown->text.end(), '\n', ' ');
    printable(shown->text);
  }
  if (const auto file = ceremony::decode_waiting_file(ssh::armour("QUORATE CEREMONY", input))) {
    QUORATE_INVARIANT(armour(*file) == ssh::armour("QUORATE CEREMONY", input));
  }
  if (const auto file = ceremony::decode_to_dealer(ssh::armour("QUORATE TO DEALER", input))) {
    QUORATE_INVARIANT(ceremony::check(file->proposal) &&
                      file->proposal.dealers().members.size() == 1);
  }
  if (input.size() < 2) return;
  const std::size_t size = std::size_t{256} * input[0] + input[1];
  const ByteView rest = input.subspan(2);
  if (size > rest.size()) return;
  const auto opened = ceremony::decode_proposal(rest.first(size));
  if (!opened || !ceremony::check(*opened)) return;
  inspect_bodies(*opened, rest.subspan(size));
}

}  // namespace quorate::fuzz

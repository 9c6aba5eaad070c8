#include "proto/wire/wire_health.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/encoding/reader.h"
#include "proto/wire/replicas.h"

namespace quorate::wire {
namespace {

constexpr int most_faults_or_lists = 256;
constexpr std::size_t longest_fault_words = 1024;
constexpr std::size_t longest_fault_code = 32;

bool is_fault_code(std::string_view text) {
  return !text.empty() && text.size() <= longest_fault_code &&
         std::ranges::all_of(text, [](char c) { return c == '_' || (c >= 'a' && c <= 'z'); });
}

}  // namespace

Result<health::Health> decode(const v1::Health& message) {
  if (std::max(message.faults_size(), message.lists_size()) > most_faults_or_lists)
    return fail(Code::too_large, "it reports more faults or lists than any node has");
  health::Health out{message.time_s(), {}, {}, message.bundle_version(), message.bundle_expires()};
  for (const v1::Fault& fault : message.faults()) {
    if (!is_fault_code(fault.code()) || !(fault.root().empty() || layout::is_name(fault.root())))
      return fail(Code::malformed, "it reports a fault whose code or root is no name");
    out.faults.push_back({fault.code(), fault.root(),
                          printable(fault.words().substr(0, longest_fault_words)),
                          fault.refuses() != 0});
  }
  for (const v1::HeldList& list : message.lists()) {
    if (!layout::is_name(list.root()))
      return fail(Code::malformed, "it reports a revocation list whose root is no name");
    out.lists.push_back(
        {list.root(), list.number(), list.issued(), list.next_update(), list.size()});
  }
  QUORATE_TRY(out.replicas, health::decode_replicas(bytes_of(message.replicas())));
  return out;
}

v1::Health message_of(const health::Health& reported) {
  v1::Health message;
  message.set_time_s(reported.time_s);
  for (const health::Fault& fault : reported.faults) {
    v1::Fault& line = *message.add_faults();
    line.set_code(fault.code);
    line.set_root(fault.root);
    line.set_words(printable(fault.words));  // they may quote a path or a provider
    line.set_refuses(fault.refuses ? 1 : 0);
  }
  for (const health::List& list : reported.lists) {
    v1::HeldList& line = *message.add_lists();
    line.set_root(list.root);
    line.set_number(list.number);
    line.set_issued(list.issued);
    line.set_next_update(list.next_update);
    line.set_size(list.bytes);
  }
  message.set_bundle_version(reported.bundle_version);
  message.set_bundle_expires(reported.bundle_expires);
  const Bytes replicas = health::encode_replicas(reported.replicas);
  message.set_replicas(std::string(text_of(replicas)));
  return message;
}

const v1::Fault* fault_in_place_of_ledger(const v1::Description& description) {
  if (!description.checkpoint().empty()) return nullptr;
  for (const v1::Fault& fault : description.health().faults()) {
    if (fault.refuses() != 0 && fault.root().empty()) return &fault;
  }
  return nullptr;
}

}  // namespace quorate::wire

#include "proto/wire/health.h"

#include <algorithm>
#include <functional>
#include <map>

#include "crypto/base/printable.h"
#include "proto/encoding/layout.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

namespace {

constexpr std::size_t max_word_length = 32;

// Of a fault's code, and of a replica's state.
bool is_word(std::string_view text) {
  return !text.empty() && text.size() <= max_word_length &&
         std::ranges::all_of(text, [](char c) { return c == '_' || (c >= 'a' && c <= 'z'); });
}

}  // namespace

const HealthFault* refusing(const std::vector<HealthFault>& faults, std::string_view root) {
  for (const HealthFault& fault : faults) {
    if (fault.refuses && (fault.root.empty() || fault.root == root)) return &fault;
  }
  return nullptr;
}

namespace {

constexpr int max_faults_or_lists = 256;
constexpr std::size_t max_fault_text_size = 1024;

}  // namespace

Result<Health> decode(const v1::Health& message) {
  if (std::max(message.faults_size(), message.lists_size()) > max_faults_or_lists)
    return fail(Code::too_large, "the node's health report has more than " +
                                     std::to_string(max_faults_or_lists) +
                                     " faults or revocation lists");
  Health out{message.time_s(), {}, {}, message.bundle_version(), message.bundle_expires()};
  for (const v1::Fault& fault : message.faults()) {
    if (!wire::is_word(fault.code()) || !(fault.root().empty() || encoding::is_name(fault.root())))
      return fail(Code::malformed,
                  "the node's health report has a fault whose code or root is not a valid name");
    out.faults.push_back({HealthCode::from_text(fault.code()), fault.root(),
                          printable(fault.words().substr(0, max_fault_text_size)),
                          fault.refuses() != 0});
  }
  for (const v1::HeldList& list : message.lists()) {
    if (!encoding::is_name(list.root()))
      return fail(Code::malformed,
                  "the node's health report has a revocation list whose root is not a valid name");
    out.lists.push_back(
        {list.root(), list.number(), list.issued(), list.next_update(), list.size()});
  }
  QUORATE_TRY(out.replicas, wire::decode_replicas(bytes_of(message.replicas())));
  return out;
}

v1::Health message_of(const Health& reported) {
  v1::Health message;
  message.set_time_s(reported.time_s);
  for (const HealthFault& fault : reported.faults) {
    v1::Fault& line = *message.add_faults();
    line.set_code(fault.code.text());
    line.set_root(fault.root);
    line.set_words(printable(fault.message));  // they may quote a path or a provider
    line.set_refuses(fault.refuses ? 1 : 0);
  }
  for (const ListHealth& list : reported.lists) {
    v1::HeldList& line = *message.add_lists();
    line.set_root(list.root);
    line.set_number(list.number);
    line.set_issued(list.issued);
    line.set_next_update(list.next_update);
    line.set_size(list.bytes);
  }
  message.set_bundle_version(reported.bundle_version);
  message.set_bundle_expires(reported.bundle_expires);
  const Bytes replicas = wire::encode_replicas(reported.replicas);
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

namespace {

constexpr std::size_t max_name_length = 255;

constexpr std::size_t longest_release = 64;

Result<ReplicaHealth> read_replica(encoding::Reader& reader) {
  ReplicaHealth replica;
  QUORATE_TRY(replica.name, reader.text(max_name_length, "a replica's name"));
  QUORATE_TRY(const std::string state, reader.text(max_word_length, "a replica's state"));
  replica.state = OpenEnum<ReplicaState>::from_text(state);
  QUORATE_TRY(replica.release, reader.text(longest_release, "a replica's release"));
  QUORATE_TRY(replica.heard_s, reader.u64("a replica's last contact time"));
  QUORATE_TRY(const std::uint8_t is_self, reader.u8("whether a replica is the one that answers"));
  if (replica.name.empty())
    return fail(Code::malformed, "malformed health report from the node: a replica has no name");
  if (!is_word(state))
    return fail(Code::malformed,
                "malformed health report from the node: a replica's state is malformed");
  if (is_self > 1)
    return fail(Code::malformed,
                "malformed health report from the node: the flag for the responding replica must "
                "be 0 or 1");
  replica.is_self = is_self == 1;
  return replica;
}

}  // namespace

Bytes encode_replicas(std::vector<ReplicaHealth> replicas) {
  std::ranges::stable_sort(replicas, std::greater<>(), &ReplicaHealth::is_self);
  std::map<std::string, const ReplicaHealth*> by_name;
  for (const ReplicaHealth& replica : replicas) {
    if (replica.name.empty() || by_name.size() == max_replicas) continue;
    by_name.emplace(printable(replica.name).substr(0, max_name_length), &replica);
  }
  if (by_name.empty()) return {};
  encoding::Writer writer;
  writer.count(by_name.size());
  for (const auto& [name, replica] : by_name) {
    writer.text(name).text(is_word(replica->state.text()) ? replica->state.text()
                                                          : wire::name(ReplicaState::unknown));
    writer.text(printable(replica->release).substr(0, longest_release));
    writer.u64(replica->heard_s).u8(replica->is_self ? 1 : 0);
  }
  return std::move(writer).bytes();
}

Result<std::vector<ReplicaHealth>> decode_replicas(ByteView bytes) {
  std::vector<ReplicaHealth> replicas;
  if (bytes.empty()) return replicas;
  encoding::Reader reader(bytes);
  QUORATE_TRY(const std::uint16_t count, reader.count(max_replicas, "replicas"));
  if (count == 0)
    return fail(
        Code::malformed,
        "malformed health report from the node: an empty list of replicas must be left out");
  while (replicas.size() < count) {
    QUORATE_TRY(ReplicaHealth replica, read_replica(reader));
    if (!replicas.empty() && replicas.back().name >= replica.name)
      return fail(Code::malformed,
                  "malformed health report from the node: the replicas' names are not sorted");
    replicas.push_back(std::move(replica));
  }
  QUORATE_CHECK(reader.finish("the list of replicas"));
  return replicas;
}

}  // namespace quorate::wire

#include "proto/wire/replicas.h"

#include <algorithm>
#include <functional>
#include <map>

#include "crypto/base/printable.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::health {
namespace {

constexpr std::size_t longest_name = 255;
constexpr std::size_t longest_state = 32;
constexpr std::size_t longest_release = 64;

bool is_state(std::string_view text) {
  return !text.empty() && text.size() <= longest_state &&
         std::ranges::all_of(text, [](char c) { return c == '_' || (c >= 'a' && c <= 'z'); });
}

Result<Replica> read_replica(layout::Reader& reader) {
  Replica one;
  QUORATE_TRY(one.name, reader.text(longest_name, "a replica's name"));
  QUORATE_TRY(one.state, reader.text(longest_state, "a replica's state"));
  QUORATE_TRY(one.release, reader.text(longest_release, "a replica's release"));
  QUORATE_TRY(one.heard_s, reader.u64("when a replica was heard"));
  QUORATE_TRY(const std::uint8_t is_self, reader.u8("whether a replica is the one that answers"));
  if (one.name.empty()) return fail(Code::malformed, "a replica has no name");
  if (!is_state(one.state)) return fail(Code::malformed, "a replica's state is no word");
  if (is_self > 1) return fail(Code::malformed, "whether a replica answers is 0 or 1");
  one.is_self = is_self == 1;
  return one;
}

}  // namespace

Bytes encode_replicas(std::vector<Replica> replicas) {
  std::ranges::stable_sort(replicas, std::greater<>(), &Replica::is_self);
  std::map<std::string, const Replica*> by_name;
  for (const Replica& one : replicas) {
    if (one.name.empty() || by_name.size() == most_replicas) continue;
    by_name.emplace(printable(one.name).substr(0, longest_name), &one);
  }
  if (by_name.empty()) return {};
  layout::Writer writer;
  writer.count(by_name.size());
  for (const auto& [name, one] : by_name) {
    writer.text(name).text(is_state(one->state) ? one->state : "unknown");
    writer.text(printable(one->release).substr(0, longest_release));
    writer.u64(one->heard_s).u8(one->is_self ? 1 : 0);
  }
  return std::move(writer).bytes();
}

Result<std::vector<Replica>> decode_replicas(ByteView bytes) {
  std::vector<Replica> replicas;
  if (bytes.empty()) return replicas;
  layout::Reader reader(bytes);
  QUORATE_TRY(const std::uint16_t count, reader.count(most_replicas, "replicas"));
  if (count == 0) return fail(Code::malformed, "an empty list of replicas is left out");
  while (replicas.size() < count) {
    QUORATE_TRY(Replica one, read_replica(reader));
    if (!replicas.empty() && replicas.back().name >= one.name)
      return fail(Code::malformed, "the replicas' names do not ascend");
    replicas.push_back(std::move(one));
  }
  QUORATE_CHECK(reader.finish("the list of replicas"));
  return replicas;
}

}  // namespace quorate::health

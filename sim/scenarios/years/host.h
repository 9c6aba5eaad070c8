// A machine with a real node, whose archive has segments of 16 leaves. Each call is what a command of
// `quorate-node` does. The disk may lose its power in any of them: look at it afterwards.

#pragma once

#include <memory>

#include "node/core/core.h"
#include "sim/world/disk.h"
#include "sim/world/person.h"
#include "sim/world/token.h"

namespace quorate::sim::years {

inline constexpr std::uint64_t hour_s = 3600;
inline constexpr std::uint64_t day_s = 24 * hour_s;
inline constexpr ledger::SegmentShape small_segments{4, 16};
inline constexpr const char* root_name = "ssh-users";
inline constexpr const char* profile_name = "certificates";

struct Settings {
  std::uint64_t archive_after_days = 0;  // 0: never
  std::uint64_t keep_texts_days = 0;     // 0: for ever
  int log_pages = 100;                   // at which the log is emptied after a batch
};

class Host {
 public:
  // `alice` is its only client, administrator and requester.
  Host(Seed seed, const std::string& name, const Settings& settings, const Person& alice);
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host();

  [[nodiscard]] Status start(const node::Now& now, node::ClockWord word);
  // Of a node that does not run.
  [[nodiscard]] Status downgrade();
  // The process ends. To kill it, stop the disk first.
  void close();

  bool is_up() const { return core_ != nullptr; }
  node::Answer ask(node::Ask what, const node::Now& now);
  node::Core& core() { return *core_; }
  store::Store& store() { return *store_; }
  const ed25519::Point& identity() const { return identity_.public_key(); }

  Disk disk;

 private:
  SimToken token_;
  StreamEntropy entropy_;
  ed25519::SigningKey identity_;
  ed25519::SigningKey cosigner_;
  ed25519::Point client_;
  config::NodeConfig config_;
  node::PolicyFiles policy_;
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<custody::Custody> custody_;
  std::unique_ptr<node::Core> core_;
};

}  // namespace quorate::sim::years

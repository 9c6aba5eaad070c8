// What a node tells of itself: what it decided since it started, what waits for approval, and what
// it says to any client. Sees answers as they leave, so nothing here can keep one back or change
// it. In the thread of the core; no person's name and no request's content passes it.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "node/core/message.h"
#include "proto/acme/method.h"
#include "proto/record/record.h"
#include "proto/status/overview.h"

namespace quorate::node {

class StatusPage {
 public:
  static constexpr std::size_t waiting_limit = 64;  // beyond, what expires first is forgotten

  // A root that the node is a member of: its epoch record. Others are shown without their names.
  void know(ByteView epoch_record);
  // What the node decided before it was started, the oldest first: records of its verdicts.
  void remember(ByteView record);
  // An answer to somebody who asked for a signature. `took_us` is how long it waited for the disk
  // and the token.
  void count(const Answer& answer, std::uint64_t now_ms, std::uint64_t took_us);
  // The answer to a Look. No method: it asked for one that this release does not know.
  void count_look(std::optional<acme::Method> method, const Answer& answer);

  // `answer` is what the core says of itself now; anything else: why it can't.
  status::Overview overview(const Answer& answer, const std::string& quorum,
                            std::uint64_t started_ms, std::uint64_t now_ms);

 private:
  struct Held {
    record::Hash root_id;
    std::uint8_t kind;
    std::uint64_t until_s;
  };
  void settle(const record::Verdict& verdict, std::uint64_t now_ms);

  status::Tally tally_;
  status::LookCounts looks_;
  std::map<record::Hash, Held> waiting_;  // by the request's id
  std::map<record::Hash, std::string> roots_;
};

}  // namespace quorate::node

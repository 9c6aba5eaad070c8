// What a node tells of itself: what it decided since it started, what waits for approval, and what
// it says to any client. Sees answers as they leave, so nothing here can keep one back or change
// it. In the thread of the core. People's names and a request's content pass it only for requests
// that wait, and only with ShowNames::yes.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "node/core/message.h"
#include "node/ledger/maintenance.h"
#include "proto/acme/order.h"
#include "proto/status/overview.h"
#include "proto/wire/pending_request.h"

namespace quorate::node {

// No for a page that others than the node's operator may read.
enum class ShowNames { no, yes };

status::Waiting waiting_of(const wire::PendingRequest& pending, ShowNames names);

class StatusPage {
 public:
  // A root that the node is a member of: its epoch record. Others are shown without their names.
  void know(ByteView epoch_record);
  // An answer to somebody who asked for a signature. `took_us` is how long it waited for the disk
  // and the token.
  void count(const Answer& answer, std::uint64_t now_ms, std::uint64_t took_us);
  // The answer to a Validate. No method: it asked for one that this release does not know.
  void count_validation(std::optional<acme::Method> method, const Answer& answer);

  // `answer` is what the core says of itself now; anything else: why it can't.
  status::Overview overview(const Answer& answer, const std::string& quorum,
                            std::uint64_t started_ms, std::uint64_t now_ms,
                            ShowNames names = ShowNames::no);

 private:
  status::Tally tally_;
  status::ValidationCounts validations_;
  std::map<ledger::Hash, std::string> roots_;
};

// What the status page and the metrics say of a node's database and archive.

status::Extras extras_of_storage(const Maintenance::Figures& figures, std::uint64_t now_ms);

}  // namespace quorate::node

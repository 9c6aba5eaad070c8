// Records a coordinator's inputs and outputs, so that a signing request can be replayed, even by
// another release. Coordinators are deterministic, so three kinds of timestamped entry suffice:
//
//   task     comes first, and again whenever a new coordinator takes up the request
//   event    one input to the coordinator
//   actions  the coordinator's output for the preceding event
//
// A coordinator has no secrets. Everything recorded is either public or was exchanged with nodes:
// names, the bytes to be signed, commitments, partial signatures, verdicts and reasons. This does
// include personal data. Because a recording passes verdicts on to its reader, a recorded task uses
// `ledger::Use::handed_on` and requests no brief responses.

#pragma once

#include <string>
#include <vector>

#include "client/signing/coordinator.h"
#include "crypto/base/result.h"
#include "proto/encoding/recording.h"

namespace quorate::recording {

enum class ClientEntry : std::uint8_t { task = 1, event = 2, actions = 3 };

// These functions encode the bodies of the three kinds of entry. A task is stored with the members'
// latencies at its start, because they influence the coordinator's decisions.
Bytes encode(const signing::Task& task, const signing::Latencies& latencies);
Bytes encode(const signing::Event& event);
Bytes encode(const std::vector<signing::Action>& actions);

struct RecordedTask {
  signing::Task task;
  signing::Latencies latencies;
};
// Both decoders are strict. They fail with `malformed`, `too_large` or the error of a nested
// format.
Result<RecordedTask> decode_task(ByteView bytes);
Result<signing::Event> decode_event(ByteView bytes);

// Formats an event or action as one line for a person, such as "bravo sent a partial signature".
std::string formatted(const signing::Task& task, const signing::Event& event);
std::string formatted(const signing::Task& task, const signing::Action& action);

// Writes a recording to a file. A failed write ends the recording but does not affect signing, and
// `complaint()` then returns the error message.
class ClientRecorder {
 public:
  // Creates the file, and never overwrites an existing one. Fails with `io`.
  static Result<ClientRecorder> create(const std::filesystem::path& file,
                                       std::uint64_t limit_bytes);

  // Records a task. Call this before its coordinator handles `Start`.
  void begin(std::uint64_t now_ms, const signing::Task& task, const signing::Latencies& latencies);
  // Records an event and the actions that the coordinator returned for it.
  void event(std::uint64_t now_ms, const signing::Event& event,
             const std::vector<signing::Action>& actions);
  const std::string& complaint() const { return complaint_; }

 private:
  explicit ClientRecorder(Writer writer) : writer_(std::move(writer)) {}
  void append(ClientEntry kind, std::uint64_t now_ms, Bytes body);

  Writer writer_;
  std::string complaint_;
};

}  // namespace quorate::recording

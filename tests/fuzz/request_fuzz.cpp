// Requests: whatever is accepted has one form as bytes, is read again from the file that is written
// of it, and its evidence is judged without a stumble.

#include <optional>
#include <string>

#include "proto/statement/evidence.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

// Every key has an owner, so that the judgement goes as far as it can.
class Owners final : public statement::People {
 public:
  std::optional<std::string> person_of(const ssh::PublicKey& key) const override {
    return key.fingerprint();
  }
};

}  // namespace

void request(ByteView input) {
  if (const auto approval = statement::decode_approval(input)) {
    same(statement::encode(*approval), input);
  } else {
    refused(approval.error(), {Code::malformed, Code::evidence_malformed});
  }
  if (const auto file = statement::decode_armoured_request(text_of(input))) {
    const auto again = statement::decode_armoured_request(statement::armour_request(*file));
    QUORATE_INVARIANT(again && *again == *file);
  } else {
    refused(file.error(), {Code::malformed, Code::too_large});
  }
  const auto request = statement::decode_request(input);
  if (!request) return refused(request.error(), {Code::malformed, Code::too_large});
  same(statement::encode(*request), input);
  const auto from_file = statement::decode_armoured_request(statement::armour_request(*request));
  QUORATE_INVARIANT(from_file && *from_file == *request);

  const auto statement = statement::parse(request->statement);
  if (!statement) return;
  const auto judged =
      statement::validate_evidence(*request, *statement, Owners(), statement::NoTokens());
  if (!judged) {
    const auto code = number(judged.error().code);
    QUORATE_INVARIANT(code >= 200 && code < 300);  // evidence, and nothing else
    return refused(judged.error(), {judged.error().code});
  }
  QUORATE_INVARIANT(!judged->requesters.empty() && !judged->person.empty());
}

}  // namespace quorate::fuzz

// Questions in JSON, and what all questions begin with. Inside client/gateway only.

#pragma once

#include <functional>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "client/gateway/evaluation.h"
#include "client/gateway/question.h"

namespace quorate::gateway {

// What a person shows under this name, be it a header or a member: `attestation`, `session`,
// `dpop`, `challenge`, `signature`, `certificate`. Empty: nothing.
using FindText = std::function<Result<std::string>(const std::string& name)>;
// `malformed`, and the errors of `find`.
[[nodiscard]] Status read_shown(const FindText& find, Shown& shown);

// Who asks, and what the person shows in headers. The errors of read_question().
[[nodiscard]] Result<Question> read_asker(const http::Request& request, Endpoint endpoint,
                                          const Config& config);

// The JSON object that was posted; for `authzen` not under another type's name.
[[nodiscard]] Result<nlohmann::json> read_json(const http::Request& request, Endpoint endpoint);
// `authzen`, below. All else in it is passed over.
[[nodiscard]] Evaluation read_evaluation(const nlohmann::json& asked);

// `authzen`:   {"subject": {"type", "id"}, "action": {"name"}, "resource": {"type", "id"},
//               "context": {"quorate": {…}}}; the resource is TYPE/ID. What AuthZEN has besides is
//               passed over.
// `decision`:  {"resource", "action", "method"?, "url"?, …}, and nothing besides.
// In `…` stands what the person shows. Method and URL are those of the person's request, for DPoP.
[[nodiscard]] Status read_program_question(const http::Request& request, Question& question);

}  // namespace quorate::gateway

// What the proxy, program or person is told: the answer, the reason's name, and nothing more. Pages
// of a login that failed are login/pages.h.

#pragma once

#include <string>

#include "client/gateway/authorizer.h"
#include "client/gateway/question.h"
#include "platform/http/message.h"

namespace quorate::gateway {

//   allowed       200, with who it is in `Quorate-Subject` (not printable ASCII: escaped as %XX),
//                 `Quorate-Email` and `Quorate-Groups`. Each is there, if only empty
//   refused       403, with `Quorate-Reason`
//   unshown       401; or, for a browser where there is a `login`, 303 to that. nginx takes no 303
//                 from here: it finds the URL in `Quorate-Login`, beside its 401
//   unavailable   503
//
// Programs that ask in JSON are told `decision` or `allow` with 200, and 503.
http::Answer answer_of(const Question& question, const Verdict& verdict, const std::string& login);

// 403, with a page for a browser.
http::Answer refusal_of(const std::string& code, bool wants_page);

// For a question that could not be read: 400 to programs that wrote it themselves. What a person's
// request brings about is a refusal like any other, since nginx makes an error of its own of a 400.
http::Answer answer_of(const Error& error, Endpoint endpoint);

}  // namespace quorate::gateway

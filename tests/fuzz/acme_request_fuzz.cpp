// A request to the ACME front end gets one answer, and what is refused a problem document. The
// first byte says what the rest is: a payload that is properly signed for one of the paths, a whole
// body, or a path.

#include "tests/fuzz/promise.h"
#include "tests/support/acme_front_end.h"

namespace quorate::fuzz {

void acme_request(ByteView input) {
  using testing::ScriptedFrontEnd;
  if (input.empty()) return;
  static ScriptedFrontEnd site(
      R"(limits = { accounts = "100000/1s", orders = "100000/1s", certificates = "100000/1s" })");
  // Inputs may end an account or an order, so both are new each time.
  const testing::AcmeCaller caller = site.account();
  const testing::Answered order = site.order(caller, {"a.test"});
  const std::vector<std::string> paths = {"/new-order",
                                          "/new-account",
                                          caller.kid,
                                          "/key-change",
                                          "/revoke",
                                          order.at("/finalize"),
                                          order.at("/authorizations/0"),
                                          ScriptedFrontEnd::challenge_url(order)};
  const std::size_t way = input[0] % (paths.size() + 2);
  const std::string rest(text_of(input.subspan(1)));
  if (way == 5) site.post(caller, paths.back(), "{}");
  const testing::Answered answer =
      way == 1              ? site.post(site.stranger(), paths[way], rest)
      : way < paths.size()  ? site.post(caller, paths[way], rest)
      : way == paths.size() ? site.send(ScriptedFrontEnd::request("POST", "/new-account", rest))
                            : site.get(rest);
  QUORATE_INVARIANT(answer.answer.status < 500);
  QUORATE_INVARIANT(way > paths.size() || !answer.header("Replay-Nonce").empty());
  for (const auto& header : answer.answer.headers) printable(header.second);
  if (answer.answer.status >= 400) {
    QUORATE_INVARIANT(answer.at("/type").starts_with("urn:ietf:params:acme:error:"));
    QUORATE_INVARIANT(!answer.at("/detail").empty());
    printable(answer.at("/detail"));
  }
  site.log.clear();
  site.wait(1'000'000);  // so that limits fill again, and old orders go
}

}  // namespace quorate::fuzz

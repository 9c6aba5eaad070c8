// What an ACME front end may answer to `quorate revoke --renew --acme`.

#include "client/revocation/subscribers.h"
#include "tests/hostile/table.h"

namespace quorate::hostile {

Table waiting_revocations() {
  const auto list_of = [](std::size_t count) {
    std::string list = "[\"AQID\"";
    for (std::size_t i = 1; i < count; ++i) list += ",\"AQID\"";
    return text(list + "]");
  };
  return {"trust::decode_waiting",
          [](ByteView input) { return code_of(revocation::decode_waiting(text_of(input))); },
          {text("[]"), list_of(200)},
          {
              {"nothing", {}, Code::malformed},
              {"a web page", text("<html></html>"), Code::malformed},
              {"an object", text("{}"), Code::malformed},
              {"a list that is cut off", without_last(list_of(2)), Code::malformed},
              {"a number in it", text("[1]"), Code::malformed},
              {"padding", text(R"(["AQ=="])"), Code::malformed},
              {"100,000 levels", text(std::string(100'000, '[') + std::string(100'000, ']')),
               Code::malformed},
              {"201 requests", list_of(201), Code::too_large},
              {"more than 1 MiB", text("[\"" + std::string(std::size_t{1} << 20, 'A') + "\"]"),
               Code::too_large},
          }};
}

}  // namespace quorate::hostile

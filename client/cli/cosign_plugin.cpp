#include "client/cli/cosign_plugin.h"

#include <sodium/core.h>

#include <algorithm>
#include <csignal>

#include "client/cli/git_wrappers.h"
#include "client/cli/signing.h"
#include "client/operations/releases/sign_for_cosign.h"
#include "client/operations/roots/trust_file.h"
#include "crypto/base/printable.h"
#include "platform/text/calendar.h"
#include "platform/text/read_json.h"
#include "proto/ssh/armour.h"

namespace quorate::cli {
namespace {

// cosign kills the plugin at its deadline. Giving up earlier lets the user see the reason.
constexpr std::uint64_t deadline_margin_s = 3;

// Empty if the call has no such string.
std::string call_field(const nlohmann::json& call, const char* pointer) {
  const nlohmann::json::json_pointer path(pointer);
  return call.contains(path) && call.at(path).is_string() ? call.at(path).get<std::string>() : "";
}

std::uint64_t call_deadline_s(const nlohmann::json& call) {
  std::uint64_t deadline_s = UINT64_MAX;
  for (const char* pointer :
       {"/initOptions/ctxDeadline", "/signMessage/signOptions/rpcOptions/ctxDeadline"})
    deadline_s =
        std::min(deadline_s, text::from_rfc3339(call_field(call, pointer)).value_or(UINT64_MAX));
  return deadline_s - std::min(deadline_s, deadline_margin_s);
}

CommandResult<Json> answer_cosign(const std::vector<std::string>& arguments,
                                  const Console& console) {
  const bool is_v1 = arguments.size() == 2 && arguments[0] == "v1";
  const nlohmann::json call = is_v1 ? json_or_null(arguments[1]) : nlohmann::json();
  if (!call.is_object())
    return usage("this is a plugin for cosign, and speaks version v1 of its protocol",
                 "see " + manual_page("docs/use/container-images.md"));
  const std::string method = call_field(call, "/methodName");
  if (method != "publicKey" && method != "signMessage" && method != "verifySignature")
    return usage("the plugin does not support the method `" + printable(method) + "`",
                 "`quorate root create --purpose cosign` makes a key");

  if (sodium_init() < 0)
    return fail(Code::internal, "can't get random numbers from the operating system");
  QUORATE_TRY(Client client, Client::open({}, console));
  RequestParams request = request_from_environment();
  request.root = call_field(call, "/initOptions/keyResourceID");
  if (method == "publicKey") {
    QUORATE_TRY(const ceremony::EpochRecord record, cosign_root(client, request.root));
    return Json{{method, {{"publicKeyPEM", ssh::to_base64(bytes_of(public_key_pem(record)))}}}};
  }
  // cosign verifies through the plugin to find out whether an image is signed already.
  if (method == "verifySignature") {
    QUORATE_TRY(const Bytes signature,
                ssh::from_base64(call_field(call, "/verifySignature/signature")));
    QUORATE_TRY(const bool is_valid, verify_for_cosign(client, request.root, signature, "-"));
    if (is_valid) return Json{{method, Json::object()}};
    return Json{{"errorMessage", "the signature is not by the root " + request.root}};
  }
  // The call often has a digest too. It is ignored, since nodes sign only what they have read.
  request.deadline_s = call_deadline_s(call);
  QUORATE_TRY(const Bytes signature, sign_for_cosign(client, request, "-"));
  return Json{{method, {{"signature", ssh::to_base64(signature)}}}};
}

}  // namespace

bool is_cosign_plugin(std::string_view called_as) {
  return Path(called_as).filename() == "sigstore-kms-quorate";
}

int run_cosign_plugin(const std::vector<std::string>& arguments) {
  (void)std::signal(SIGPIPE, SIG_IGN);
  const Console console(Style::text, ShowProgress::automatic);
  CommandResult<Json> response = answer_cosign(arguments, console);
  if (response) {
    if (!write_output(response->dump() + "\n", "-", Overwrite::no))
      return static_cast<int>(Exit::internal);
    return static_cast<int>(response->contains("errorMessage") ? Exit::refused : Exit::done);
  }
  if (std::ranges::count(response.error().nodes, Code::profile_unknown, &NodeOutcome::code) > 0)
    response.error().next = "name the profile in the variable QUORATE_PROFILE";
  console.failed(response.error());
  const CommandError error = with_reason_first(std::move(response).error());
  console.line({{"errorMessage", error.what.starts_with(error.code.text())
                                     ? error.what
                                     : error.code.text() + ": " + error.what}});
  return static_cast<int>(error.exit);
}

}  // namespace quorate::cli

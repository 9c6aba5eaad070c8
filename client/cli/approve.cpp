// quorate approve: one's word for a request that somebody else made, after having read it.

#include <algorithm>

#include "client/cli/base/arguments.h"
#include "client/cli/base/signing.h"
#include "client/operations/base/validity.h"
#include "client/operations/releases/release_input.h"
#include "client/operations/signing/artifact.h"
#include "client/operations/signing/saved_request.h"
#include "crypto/base/hex.h"
#include "proto/request/approval.h"
#include "proto/ssh/sshsig.h"
#include "proto/ssh_keygen/ssh_keygen.h"
#include "proto/statement/describe.h"

namespace quorate::cli {
namespace {

struct ApproveArguments {
  Path file;
  std::optional<Path> own;  // --file
  std::optional<Path> key;
  std::optional<Path> output;
  std::string expires = "12h";
  bool is_confirmed = false;
};

bool is_requester(const request::Request& request, const ssh::PublicKey& key) {
  return std::ranges::any_of(request.evidence, [&](const request::Evidence& evidence) {
    if (evidence.type != request::requester) return false;
    const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(evidence.data);
    return sshsig && sshsig->key == key;
  });
}

CommandResult<Done> refuse_own(const request::Request& request, const ssh::PublicKey& key) {
  if (!is_requester(request, key)) return Done{};
  return command_error(Error{Code::approval_by_requester,
                             "the key " + key.fingerprint() +
                                 " asked for this: nobody can approve their own request"},
                       "have somebody else approve it; --key names another person's key");
}

CommandResult<request::Approval> draft(const LoadedRequest& loaded, const std::string& expires,
                                       std::uint64_t now) {
  QUORATE_TRY(const std::uint64_t period, parse_period(expires));
  if (period == 0 || period > request::longest_approval_s) {
    return usage("--expires is " + expires + ", and an approval counts for at most 7d");
  }
  // Longer than the request itself it would be a word for nothing.
  const std::uint64_t end = std::min(now + period, loaded.statement.not_after);
  return request::Approval{
      statement::request_id(loaded.request.statement), loaded.statement.root_id, now, end, {}};
}

std::string screen_of(const LoadedRequest& loaded, const request::Approval& approval,
                      const std::string& approver) {
  Fields fields = fields_of(loaded, approval.time);
  fields.emplace_back("you approve with", approver);
  fields.emplace_back("and that counts until", statement::utc(approval.expires) + " (" +
                                                   relative(approval.expires, approval.time) + ")");
  return "This request waits for your approval. Names and labels in it are its requester's "
         "claims.\n\n" +
         formatted(fields) + "\n";
}

CommandResult<Exit> approve(const ApproveArguments& arguments, const Common& common,
                            const Console& console) {
  QUORATE_TRY(LoadedRequest loaded, load_request(arguments.file));
  const std::uint64_t now = now_s();
  if (const Status status = statement::check_time(loaded.statement, now); !status) {
    return command_error(status.error(), "have its requester make the request again");
  }
  if (arguments.own) QUORATE_CHECK(check_same_content(loaded.statement, *arguments.own));
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  QUORATE_TRY(const Path key, home.approver_key(arguments.key));
  // So that a mistake is told before a key is touched.
  const std::optional<ssh::PublicKey> known = public_half(key);
  if (known) QUORATE_CHECK(refuse_own(loaded.request, *known));
  QUORATE_TRY(request::Approval approval, draft(loaded, arguments.expires, now));
  const std::string screen =
      screen_of(loaded, approval, known ? "the key " + known->fingerprint() : key.string());
  // What is written there is what the approver signs to have seen.
  QUORATE_CHECK(
      console.confirm({screen, "approve", arguments.is_confirmed, arguments.file == "-"}));

  approval.shown = request::shown_hash(screen);
  const auto encoded = request::encode(approval);
  Bytes data(encoded.begin(), encoded.end());
  QUORATE_TRY(const ssh::Sshsig sshsig,
              ssh_keygen::sign({std::string(request::approval_namespace), key, data}));
  QUORATE_CHECK(refuse_own(loaded.request, sshsig.key));
  append(data, sshsig.blob());
  QUORATE_CHECK(request::add(loaded.request, {request::approval, std::move(data)}));
  const Path target = arguments.output.value_or(arguments.file);
  const std::string fingerprint = sshsig.key.fingerprint();
  Json json = {{"request", to_hex(approval.request_id)},
               {"approved_by", fingerprint},
               {"time", approval.time},
               {"expires", approval.expires},
               {"shown", to_hex(approval.shown)}};
  QUORATE_TRY(const SavedRequest saved, save_request({loaded.request, target}, Overwrite::yes));
  return print(console, saved,
               "approved by " + fingerprint + " until " + statement::utc(approval.expires) +
                   "\n  next: `quorate request sign " + target.string() + "`\n",
               json);
}

}  // namespace

void add_approve(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "approve", "Read a request that somebody else made, and approve it",
                  "  quorate approve alice.request\n"
                  "  adds your approval to the file; then `quorate request sign alice.request`");
  const auto common = add_common(command, Nodes::home);
  const auto arguments = std::make_shared<ApproveArguments>();
  add_path(command,
           {"--key",
            "the SSH key that signs your approval (default: `approver` or `requester` in the home)",
            "KEY"},
           arguments->key);
  add_text(command, {"--expires", "how long the approval stays valid, at most 7d", "P"},
           Need::optional, arguments->expires);
  add_path(
      command,
      {"-o,--output",
       "write the approved request here, and leave FILE as it is; - is standard output", "OUT"},
      arguments->output);
  add_path(
      command,
      {"--file", "approve only if the request is for the content of this file or folder of yours",
       "OWN"},
      arguments->own);
  add_flag(command, {"--yes", "approve without asking, for scripts"}, arguments->is_confirmed);
  add_path(command, {"FILE", "the request file that --save wrote; - is standard input"},
           Need::required, arguments->file);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return approve(*arguments, all, console);
  });
}

}  // namespace quorate::cli

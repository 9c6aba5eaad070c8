#include "client/operations/requests/approve.h"

#include <algorithm>

#include "client/operations/base/validity.h"
#include "client/operations/releases/release_input.h"
#include "client/operations/signing/saved_request.h"
#include "proto/ssh_keygen/ssh_keygen.h"
#include "proto/statement/describe.h"

namespace quorate::operations {
namespace {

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
  // An approval is of no use after the request has expired.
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

}  // namespace

CommandResult<Approved> approve_request(const ClientOptions& options, const Observer& observer,
                                        const ApprovalParams& params) {
  QUORATE_TRY(LoadedRequest loaded, load_request(params.file));
  const std::uint64_t now = now_s();
  if (const Status status = statement::check_time(loaded.statement, now); !status) {
    return command_error(status.error(), "have its requester make the request again");
  }
  if (params.own) QUORATE_CHECK(check_same_content(loaded.statement, *params.own));
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(const Path key, home.approver_key(params.key));
  // Checked here too, so that nobody touches a key or types a passphrase for nothing.
  const std::optional<ssh::PublicKey> known = public_half(key);
  if (known) QUORATE_CHECK(refuse_own(loaded.request, *known));
  QUORATE_TRY(request::Approval approval, draft(loaded, params.expires, now));
  const std::string screen =
      screen_of(loaded, approval, known ? "the key " + known->fingerprint() : key.string());
  // The approval includes the hash of this screen: the approver signs what they saw.
  QUORATE_CHECK(observer.confirm({screen, "approve", params.is_confirmed, params.file == "-"}));

  approval.shown = request::shown_hash(screen);
  const auto encoded = request::encode(approval);
  Bytes data(encoded.begin(), encoded.end());
  QUORATE_TRY(const ssh::Sshsig sshsig,
              ssh_keygen::sign({std::string(request::approval_namespace), key, data}));
  QUORATE_CHECK(refuse_own(loaded.request, sshsig.key));
  append(data, sshsig.blob());
  QUORATE_CHECK(request::add(loaded.request, {request::approval, std::move(data)}));
  QUORATE_TRY(SavedRequest saved,
              save_request({loaded.request, params.output.value_or(params.file)}, Overwrite::yes));
  return Approved{std::move(saved), approval, sshsig.key.fingerprint()};
}

}  // namespace quorate::operations

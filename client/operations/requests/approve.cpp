#include "client/operations/requests/approve.h"

#include <algorithm>

#include "client/operations/base/validity.h"
#include "client/operations/releases/release_input.h"
#include "client/operations/signing/saved_request.h"
#include "crypto/base/printable.h"
#include "proto/io/ssh_keygen.h"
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

std::string screen_of(const LoadedRequest& loaded, const Fields& names,
                      const request::Approval& approval, const std::string& approver) {
  Fields fields = fields_of(loaded, approval.time);
  fields.emplace_back("you approve with", approver);
  fields.emplace_back("and that counts until", statement::utc(approval.expires) + " (" +
                                                   relative(approval.expires, approval.time) + ")");
  return (names.empty() ? "" : "The nodes say of this request:\n\n" + formatted(names) + "\n") +
         "This request waits for your approval. Names and labels in it are its requester's "
         "claims.\n\n" +
         formatted(fields) + "\n";
}

struct SignedApproval {
  request::Approval approval;
  request::Evidence evidence;
  std::string fingerprint;
};

CommandResult<SignedApproval> read_and_approve(const home::Home& home, const Observer& observer,
                                               const LoadedRequest& loaded, const Fields& names,
                                               const ApprovalParams& params) {
  const std::uint64_t now = now_s();
  if (const Status status = statement::check_time(loaded.statement, now); !status) {
    return command_error(status.error(), "have its requester make the request again");
  }
  if (params.own) QUORATE_CHECK(check_same_content(loaded.statement, *params.own));
  QUORATE_TRY(const Path key, home.approver_key(params.key));
  // Checked here too, so that nobody touches a key or types a passphrase for nothing.
  const std::optional<ssh::PublicKey> known = public_half(key);
  if (known) QUORATE_CHECK(refuse_own(loaded.request, *known));
  QUORATE_TRY(request::Approval approval, draft(loaded, params.expires, now));
  const std::string screen =
      screen_of(loaded, names, approval, known ? "the key " + known->fingerprint() : key.string());
  // The approval includes the hash of this screen: the approver signs what they saw.
  QUORATE_CHECK(observer.confirm({screen, "approve", params.is_confirmed, params.file == "-"}));

  approval.shown = request::shown_hash(screen);
  const auto encoded = request::encode(approval);
  Bytes data(encoded.begin(), encoded.end());
  QUORATE_TRY(const ssh::Sshsig sshsig,
              ssh_keygen::sign({std::string(request::approval_namespace), key, data}));
  QUORATE_CHECK(refuse_own(loaded.request, sshsig.key));
  append(data, sshsig.blob());
  return SignedApproval{approval, {request::approval, std::move(data)}, sshsig.key.fingerprint()};
}

CommandResult<WaitingRequest> find_unsigned(Client& client, const std::string& digits) {
  QUORATE_TRY(WaitingRequest waiting, find_waiting(client, digits));
  if (waiting.summary.state != inbox::State::signed_) return waiting;
  return rejection("already_signed",
                   "the request " + letters::short_id(waiting.summary.id) + " is signed already",
                   "`quorate request show " + digits + "` says who approved it");
}

}  // namespace

CommandResult<Approved> approve_request(const ClientOptions& options, const Observer& observer,
                                        const ApprovalParams& params) {
  QUORATE_TRY(LoadedRequest loaded, load_request(params.file));
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(const SignedApproval made, read_and_approve(home, observer, loaded, {}, params));
  QUORATE_CHECK(request::add(loaded.request, made.evidence));
  QUORATE_TRY(SavedRequest saved,
              save_request({loaded.request, params.output.value_or(params.file)}, Overwrite::yes));
  return Approved{std::move(saved), made.approval, made.fingerprint};
}

CommandResult<ApprovedAtNodes> approve_waiting(Client& client, const std::string& digits,
                                               const ApprovalParams& params) {
  if (params.output)
    return usage("-o is for a request in a file; this approval goes to the nodes", "leave -o out");
  QUORATE_TRY(const WaitingRequest waiting, find_unsigned(client, digits));
  QUORATE_TRY(const SignedApproval made,
              read_and_approve(client.home(), client.observer(), waiting.loaded,
                               names_of(waiting.summary), params));
  request::Request approved = waiting.loaded.request;
  QUORATE_CHECK(request::add(approved, made.evidence));
  const auto has_it = [&](const inbox::Letter& letter) {
    if (letter.state != inbox::State::waiting) return true;  // nodes need not keep a surplus one
    const std::optional<request::Request> held = letters::request_in(letter);
    return held && std::ranges::count(held->evidence, made.evidence) > 0;
  };
  driver::InboxAsk ask = ask_about(waiting.summary.id);
  ask.approved = request::encode(approved);
  QUORATE_TRY(Delivered delivered, deliver(client, waiting, ask, "your approval", has_it));
  return ApprovedAtNodes{std::move(delivered), made.approval, made.fingerprint};
}

CommandResult<DeclinedAtNodes> decline_waiting(Client& client, const DeclineParams& params) {
  const std::optional<std::string> digits = letters::parse_id(params.id);
  if (!digits)
    return usage("`" + printable(params.id) + "` is no request ID: that has 4 to 64 hex digits",
                 "`quorate request list` shows them");
  if (params.reason.size() > inbox::longest_reason)
    return usage("--reason has more than " + std::to_string(inbox::longest_reason) + " bytes");
  QUORATE_TRY(const Path key, client.home().approver_key(params.key));
  QUORATE_TRY(const WaitingRequest waiting, find_unsigned(client, *digits));
  QUORATE_TRY(const ssh::Sshsig sshsig,
              ssh_keygen::sign({std::string(inbox::decline_namespace), key,
                                inbox::decline_message(waiting.summary.id, params.reason)}));
  driver::InboxAsk ask = ask_about(waiting.summary.id);
  ask.decline = driver::InboxAsk::Decline{params.reason, sshsig.blob()};
  QUORATE_TRY(Delivered delivered,
              deliver(client, waiting, ask, "your decline",
                      [](const inbox::Letter& letter) { return !letter.declined.empty(); }));
  return DeclinedAtNodes{std::move(delivered), sshsig.key.fingerprint()};
}

}  // namespace quorate::operations

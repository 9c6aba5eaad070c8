// From a statement to a signature: evidence by the requester's key while connections open and
// commitments arrive, then the coordinator's work. Two round trips in all.

#pragma once

#include <string>
#include <vector>

#include "client/coordinator/report.h"
#include "client/operations/base/client.h"
#include "client/operations/signing/token.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/request/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

struct Signature {
  ed25519::Signature signature;
  Bytes to_be_signed;
  statement::RequestId request_id;
  std::vector<NodeOutcome> signers;               // the nodes that made it, with their verdicts
  std::vector<NodeOutcome> other_nodes;           // what the rest did, where it is worth a word
  std::size_t members = 0;                        // of the epoch in which it was made
  std::optional<ed25519::Signature> second = {};  // minisign's, over `signature` and the comment
  Bytes rsa_signature{};                          // of an RSA root, in the place of `signature`

  ByteView bytes() const {
    return rsa_signature.empty() ? ByteView(signature) : ByteView(rsa_signature);
  }
};

// How long a request may be sent, in seconds.
inline constexpr std::uint64_t usual_life_s = std::uint64_t{60} * 60;
// One that is saved may wait for approvals.
inline constexpr std::uint64_t saved_life_s = std::uint64_t{24} * 60 * 60;

// `--life`, or what is usual. `usage` where it is no period, or longer than seven days.
enum class Sent { now, later };
[[nodiscard]] CommandResult<std::uint64_t> life_of(const std::string& option, Sent sent);

struct StatementParams {
  statement::Kind kind;
  std::string profile;
  std::uint64_t life_s;
  statement::Body body;
  std::uint64_t begin_s = now_s();
};

// What the command line fills in: the root from the record, a random nonce.
// `usage` where the root's purpose is not that of the kind.
[[nodiscard]] CommandResult<statement::Statement> new_statement(const ceremony::EpochRecord& record,
                                                                StatementParams params);

// By what the requester says who he is.
struct Credentials {
  std::optional<Path> key;   // --key; without it, and without a token, `requester` in the home
  TokenSource token;         // --token, --token-command
  bool is_left_out = false;  // --unsigned: evidence is added later

  bool wants_key() const { return !is_left_out && (key || !token); }
};

// The statement with the requester's evidence. Asks no node.
[[nodiscard]] CommandResult<request::Request> make_request(const Client& client,
                                                           const statement::Statement& statement,
                                                           const Credentials& credentials);
// Has the requester's key sign each of the requests, and asks for its passphrase once.
[[nodiscard]] CommandResult<Done> add_key_evidence(const Client& client,
                                                   const Credentials& credentials,
                                                   std::vector<request::Request>& requests);
// Adds evidence to a request that somebody made before.
[[nodiscard]] CommandResult<Done> add_evidence(const Client& client,
                                               const statement::Statement& statement,
                                               const Credentials& credentials,
                                               request::Request& request);

// A request that waits for approvals is kept in `requests/` of the home.
[[nodiscard]] CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement,
                                            const Credentials& credentials);
// A request that was made before, and the file that it is in, if any.
[[nodiscard]] CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement,
                                            const request::Request& request,
                                            const std::optional<Path>& file);

CommandError error_of(const coordinator::Report& report);

// `signed by alpha, bravo (2 of 3)`
std::string format_signers(const Signature& signature);
// Says who lied or failed beside a signature that came about all the same.
void note_others(const Observer& observer, const Signature& signature);

}  // namespace quorate::operations

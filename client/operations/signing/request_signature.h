// Has a statement signed by its root. The requester's key signs the request while the connections
// open and the commitments arrive, so a signature takes two round trips in all.
//
//   new_statement(), then sign()                    sends the request at once
//   new_statement(), make_request(), later sign()   for a request that is saved or approved first

#pragma once

#include <set>
#include <string>
#include <vector>

#include "client/operations/base/client.h"
#include "client/operations/signing/id_token.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

struct Signature {
  Bytes bytes;  // in the root's algorithm; for minisign its two signatures, one after the other
  Bytes to_be_signed;
  statement::RequestId request_id;
  std::vector<NodeOutcome> signers;      // the nodes that made it, with their verdicts
  std::vector<NodeOutcome> other_nodes;  // those that refused, lied or could not be reached
  std::size_t members = 0;               // of the epoch in which it was made

  // For formats that know only Ed25519. minisign's second signature has the place 1.
  ed25519::Signature ed25519(std::size_t index = 0) const;
};

// How long a request may be sent, in seconds. A saved one lives longer: it may wait for approvals.
inline constexpr std::uint64_t default_lifetime_s = std::uint64_t{60} * 60;
inline constexpr std::uint64_t saved_lifetime_s = std::uint64_t{24} * 60 * 60;

// Reads --life, which may be empty. Fails with `usage` unless it is a period of at most seven days.
enum class Sent { now, later };
CommandResult<std::uint64_t> parse_request_lifetime(const std::string& option, Sent sent);

struct StatementParams {
  statement::Kind kind;
  std::string profile;
  std::uint64_t ttl_s;
  statement::Body body;
  std::uint64_t begin_s = now_s();
};

// Adds the root and a random nonce. Fails with `usage` if the root has another purpose than the
// kind needs.
CommandResult<statement::Statement> new_statement(const ceremony::EpochRecord& record,
                                                  StatementParams params);

// How the requester proves who they are.
struct Credentials {
  std::optional<Path> key =
      {};  // if there is neither a key nor an ID token: `requester` in the home
  TokenSource token = {};
  bool is_left_out = false;  // --unsigned: evidence is added later
  // For a client that the nodes may not know: sign() shows them the request first.
  bool visits = false;

  bool wants_key() const { return !is_left_out && (key || !token); }
};

// Reads the file itself if it ends with .pub, else KEY.pub beside it.
std::optional<ssh::PublicKey> public_half(const Path& key);

// The statement with the requester's evidence. Asks no node.
CommandResult<statement::Request> make_request(const Client& client,
                                               const statement::Statement& statement,
                                               const Credentials& credentials);
// Has the requester's key sign each of the requests, and asks for its passphrase once.
CommandResult<Done> add_key_evidence(const Client& client, const Credentials& credentials,
                                     std::vector<statement::Request>& requests);
// Adds evidence to a request that somebody made before.
CommandResult<Done> add_evidence(const Client& client, const statement::Statement& statement,
                                 const Credentials& credentials, statement::Request& request);

// A request that lacks only approvals fails with the code `pending`: pending_request.h.
// `before_sending` is called when the evidence is made, and its error ends the attempt.
CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                              const statement::Statement& statement, const Credentials& credentials,
                              const std::function<CommandResult<Done>()>& before_sending = {});
// For a list or a bundle. An operator's lives a day, since others must approve it, unless the
// profile allows less. `statement` gets the life with which it was sent.
CommandResult<Signature> sign_joint(Client& client, const ceremony::EpochRecord& record,
                                    statement::Statement& statement,
                                    const Credentials& credentials);
// As sign(), for a request that was made before. If it is in a `file` already, it stays there. If
// it lacks approvals, those that wait at the nodes are added, and it is sent once more.
CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                              const statement::Statement& statement,
                              const statement::Request& request, const std::optional<Path>& file);
// The same without a look for approvals.
CommandResult<Signature> sign_as_it_is(Client& client, const ceremony::EpochRecord& record,
                                       const statement::Statement& statement,
                                       const statement::Request& request,
                                       const std::optional<Path>& file);
// Adds the request's approvals to its file, since a node may drop a pending request. Only warns if
// that fails.
void keep_approvals(const Client& client, const Path& file, const statement::Request& request);
Path pending_file(const Client& client, const statement::Request& request);

// `signed by alpha, bravo (2 of 3)`
std::string format_signers(const Signature& signature);
// Warns of the nodes that lied or refused while the others signed.
void note_others(const Observer& observer, const Signature& signature);

// How long a request lives if nobody said so. Only the nodes know whether it needs approvals, and a
// second request with a longer life would bother the approvers twice. So it gets a day from the
// start, and is made again with less if the profile allows less. The home remembers that for a
// week.

// A day, but no longer than the certificate that it asks for, nor than `allowed_s`. An hour at
// least.
std::uint64_t lifetime_for_approvals(const statement::Statement& statement,
                                     std::uint64_t allowed_s);

// The life to try after nodes refused `lifetime_s` as too long; an hour at least. None: that was
// not the reason, or it was an hour already.
std::optional<std::uint64_t> shorter_lifetime(const CommandError& refusal,
                                              std::uint64_t lifetime_s);

// What the statement's root and profile allowed last time; else a day.
std::uint64_t remembered_request_lifetime(const home::Home& home,
                                          const statement::Statement& statement);
// Does nothing in a home that can't be written.
void remember_request_lifetime(const home::Home& home, const statement::Statement& statement,
                               std::uint64_t lifetime_s);

// A client that the nodes don't know shows them its request first, and gets a pass to have it
// signed.

struct Passes {
  std::set<ed25519::Point> members;  // that gave one, or need none
  std::vector<NodeOutcome> others;   // the other members, with their reasons
};

// Before its ID token is fetched: nodes give a pass only to the client that a statement is bound
// to.
Status bind_to_client(const Client& client, statement::Statement& statement);

}  // namespace quorate::operations

// Leads a ceremony: has people sign the proposal, runs the rounds, and pins the result.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/operations/base/client.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "client/operations/signing/request_signature.h"
#include "client/rpc/leading.h"
#include "proto/ceremony/format.h"
#include "proto/ceremony/transcript.h"

namespace quorate::operations {

// The people who sign a proposal or a retirement at this client: administrators, and an operator.

struct Signers {
  std::vector<std::string> administrator_keys;        // if both lists are empty: the home's default
  std::vector<std::string> administrator_signatures;  // files that were signed on other machines
  std::optional<Path> operator_key;
  // What sign_proposals() has had signed. Nobody is asked for these again.
  std::map<ceremony::Id, ceremony::call::Open> endorsements{};
  bool waits_for_operators = false;  // in a deal, import or reshare: until the proposal ends

  // The key with which the administrator asks for a signature. None: the home's default.
  std::optional<Path> requester_key() const;
  // `typed`, with that key where neither they nor the home have another way to ask.
  Credentials credentials(const home::Home& home, Credentials typed) const;
};

// Has several proposals signed, with one run of ssh-keygen for each key and role, and adds them to
// `signers.endorsements`. Each comes with the signatures that others have made of it, as far as
// they are known.
CommandResult<Done> sign_proposals(const Client& client, Signers& signers,
                                   std::vector<ceremony::call::Open> proposals);

// One SSHSIG blob for each key: from the files, from ssh-keygen, and the valid ones of `known`.
CommandResult<std::vector<Bytes>> sign_as_administrators(const Client& client,
                                                         const Signers& signers,
                                                         std::string_view name_space,
                                                         const Bytes& body,
                                                         const std::vector<Bytes>& known = {});

// Signs with `key`, or with the home's administrator key. Fails with `usage`, naming `flag`,
// without either.
CommandResult<Bytes> sign_id(const home::Home& home, const std::optional<Path>& key,
                             std::string_view flag, std::string_view name_space,
                             const ceremony::Id& id);

// The same for several ids, with one run of ssh-keygen.
CommandResult<std::vector<Bytes>> sign_ids(const home::Home& home, const std::optional<Path>& key,
                                           std::string_view flag, std::string_view name_space,
                                           const std::vector<ceremony::Id>& ids);

// The leader's own acceptance as an operator. Empty if there is no key for it.
CommandResult<Bytes> sign_as_operator(const Client& client, const Signers& signers,
                                      const ceremony::Id& id);

// What to do when the nodes want more administrators to sign the body in `file`.
std::string administrators_advice(std::string_view name_space, const Path& file);

// How long a command waits for a ceremony's members and their operators, unless --timeout is given.
inline constexpr double default_timeout_s = 60;

inline constexpr std::string_view no_spare_member =
    "warning: every member is needed for every signature, so losing one loses the root; "
    "choose more members or a lower threshold";

struct CeremonyParams {
  ceremony::Proposal proposal;     // used unless an equivalent one is under way
  std::optional<Signers> signers;  // none for a timed refresh, which needs no administrator
  std::set<ed25519::Point> without_share{};
  rpc::Holder holder{};
};

// Returns when the new epoch is active at every member. If an equivalent ceremony was interrupted,
// that one is resumed: operators have accepted it, and members that have confirmed it may enter no
// other. If it turns out to be spoiled, the new proposal is used after all.
CommandResult<EpochRecord> lead_ceremony(Client& client, const QuorumSnapshot& snapshot,
                                         const CeremonyParams& params);

struct Unfinished {
  ceremony::Proposal proposal;
  std::vector<Bytes> administrators{};  // their signatures as the nodes hold them, not verified
};
// The ceremony that lead_ceremony() would resume, or else that of `params`.
CommandResult<Unfinished> ceremony_to_lead(Client& client, const QuorumSnapshot& snapshot,
                                           const CeremonyParams& params);

// The names of the roster's nodes and of the pinned roots, for showing a proposal.
ceremony::Names known_names(const Client& client);

}  // namespace quorate::operations

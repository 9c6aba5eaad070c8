// The changes that an operator proposes about the shared policy.

#pragma once

#include "client/operations/changes/change_session.h"
#include "proto/policy/acme_policy.h"
#include "proto/policy/login_policy.h"

namespace quorate::operations {

// Proposes `text`, however an editor has saved it.
CommandResult<ChangeResults> propose_policy(ChangeSession& session, std::string_view text,
                                            const ProposalParams& params);

struct LoginsParams : policy::LoginSettings {
  bool turns_off = false;
  ProposalParams proposal = {};
};
CommandResult<ChangeResults> propose_logins(ChangeSession& session, const LoginsParams& params);

// Admits a front end, allows its orders, and has the timers revoke what its subscribers ask for.
struct AcmeParams {
  Path card;
  std::string url;
  policy::AcmeSettings settings;  // its name and host come from those two
  ProposalParams proposal;
};
CommandResult<ChangeResults> propose_acme(ChangeSession& session, const AcmeParams& params);

struct SuccessorParams {
  std::string root;
  std::string by;
  std::string renewals_from;  // as time_as_typed() reads it; empty: as before
  ProposalParams proposal;
};
CommandResult<ChangeResults> propose_successor(ChangeSession& session,
                                               const SuccessorParams& params);

}  // namespace quorate::operations

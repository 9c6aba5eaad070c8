// The changes that an operator proposes about people and servers.

#pragma once

#include "client/changes/drafts.h"
#include "client/operations/changes/change_session.h"

namespace quorate::operations {

// Errors name the file.
CommandResult<wire::PersonCard> read_card(const Path& file);

struct AdmitParams : changes::Admission {
  std::vector<std::string> operands = {};  // cards' files, and names of people who are admitted
  std::optional<Path> exported = {};  // in their place: what `quorate-node export --shared` wrote
  bool allows_system_account = false;
  bool allows_new_issuer = false;  // that a gateway's card names
  ProposalParams proposal = {};
};
CommandResult<ChangeResults> admit(ChangeSession& session, const AdmitParams& params);

struct DismissParams : changes::Removal {
  std::vector<std::string> names = {};
  bool is_forced = false;  // also names that no change has
  ProposalParams proposal = {};
};
CommandResult<ChangeResults> dismiss(ChangeSession& session, const DismissParams& params);

struct InviteParams {
  std::vector<std::string> names;
  std::string valid = "1d";
  std::string domain;  // see quorum_domain()
  Path token_file;     // must not exist
  ProposalParams proposal;
};
CommandResult<ChangeResults> invite(ChangeSession& session, const InviteParams& params);

}  // namespace quorate::operations

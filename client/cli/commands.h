// The commands of `quorate`. Each function adds one to the command line, and stands in the file
// that has the command's name, unless a comment names another.

#pragma once

#include <optional>

#include "client/cli/arguments.h"
#include "client/operations/releases/release_output.h"
#include "client/operations/trust/propose_bundle.h"

namespace quorate::cli {

void add_acme(CLI::App& program, Chosen& chosen);
void add_agent(CLI::App& program, Chosen& chosen);
void add_approve(CLI::App& program, Chosen& chosen);  // and `decline`; request.cpp
void add_access(CLI::App& program, Chosen& chosen);
void add_attest(CLI::App& program, Chosen& chosen);
void add_audit(CLI::App& program, Chosen& chosen);
void add_blame(CLI::App& program, Chosen& chosen);  // status.cpp
void add_certs(CLI::App& program, Chosen& chosen);
void add_dealer(CLI::App& program, Chosen& chosen);    // root_create.cpp
void add_defaults(CLI::App& program, Chosen& chosen);  // join.cpp
void add_dev(CLI::App& program, Chosen& chosen);
void add_doctor(CLI::App& program, Chosen& chosen);
void add_introduce(CLI::App& program, Chosen& chosen);  // status.cpp
void add_join(CLI::App& program, Chosen& chosen);
void add_krl(CLI::App& program, Chosen& chosen);
void add_login(CLI::App& program, Chosen& chosen);
void add_policy(CLI::App& program, Chosen& chosen);
void add_request(CLI::App& program, Chosen& chosen);
void add_revoke(CLI::App& program, Chosen& chosen);
void add_root(CLI::App& program, Chosen& chosen);
void add_roster(CLI::App& program, Chosen& chosen);
void add_setup(CLI::App& program, Chosen& chosen);
void add_sign(CLI::App& program, Chosen& chosen);
void add_ssh_cert(CLI::App& program, Chosen& chosen);
void add_status(CLI::App& program, Chosen& chosen);
void add_trust(CLI::App& program, Chosen& chosen);
void add_verification(CLI::App& program, Chosen& chosen);  // attest.cpp
void add_kube_credential(CLI::App& program, Chosen& chosen);
void add_x509_cert(CLI::App& program, Chosen& chosen);

// people.cpp
void add_admit(CLI::App& program, Chosen& chosen);
void add_dismiss(CLI::App& program, Chosen& chosen);
void add_enroll(CLI::App& program, Chosen& chosen);
void add_invite(CLI::App& program, Chosen& chosen);
void add_link(CLI::App& program, Chosen& chosen);
void add_people(CLI::App& program, Chosen& chosen);
void add_domain(CLI::App& command, std::string& domain);

// Subcommands that stand in another file than their group.
void add_policy_lint(CLI::App& policy, Chosen& chosen);  // attest.cpp
void add_setup_acme(CLI::App& setup, Chosen& chosen);    // policy.cpp
void add_setup_logins(CLI::App& setup, Chosen& chosen);  // policy.cpp
void add_setup_quorum(CLI::App& setup, Chosen& chosen);  // and `setup node`

// --inline, --beside, --tauri and --key-name of `sign`, which `request sign` takes too.
void add_release_options(CLI::App& command, ReleaseOptions& options);
// trust.cpp
Exit show_published(const PublishedBundle& bundle, const Console& console);
// The flag --to of `trust`.
void add_copy(CLI::App& command, std::optional<Path>& to);

// `audit verify --blame FILE`, in blame.cpp. The file alone is enough. If there is a home, the
// output also has the node's name in the roster, and says whether the root is the one that is
// pinned here.
CommandResult<Exit> verify_blame(const Path& file, const Common& common, const Console& console);

}  // namespace quorate::cli

// quorate x509-cert: a certificate for a TLS server, a client, or an issuing CA; and its renewal.

#pragma once

#include "client/cli/artifact.h"
#include "client/x509/applicant.h"

namespace quorate::cli {

void add_x509_cert(CLI::App& program, Chosen& chosen);

// What a new certificate and a renewal are both asked for with.
struct X509Asking {
  std::string root;
  std::string profile;
  std::string validity;
  std::string life;
  Credentials credentials;
  std::optional<Path> save;
  bool is_forced = false;

  Overwrite overwrite() const { return is_forced ? Overwrite::yes : Overwrite::no; }
};

// Of kind 8, or with a scope 21; `usage` where the root's terms forbid it. Notes what is left out. `like`: without -V it
// holds for as long as this one did.
[[nodiscard]] CommandResult<statement::Statement> x509_statement(
    Client& client, const ceremony::EpochRecord& record, const X509Asking& asking,
    x509::Applicant applicant, const x509::Validity& like = {});

// --save
[[nodiscard]] CommandResult<Exit> save_x509_request(const Client& client,
                                                    const statement::Statement& statement,
                                                    const X509Asking& asking);

}  // namespace quorate::cli

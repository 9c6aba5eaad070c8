// `quorate access`: gets a person past a site's gateway, with the word of each of their quorums.
//
// The audience is the site that the person typed, and the site has no say in the statement. So a
// site that lies obtains at most an attestation for itself.

#pragma once

#include "client/operations/base/client.h"
#include "proto/attestation/site.h"

namespace quorate::operations {

struct AccessTarget {
  attestation::Site site;
  std::string account;  // for SSH

  // https://HOST or ssh://ACCOUNT@HOST. A path is dropped, and for SSH a port too.
  static CommandResult<AccessTarget> parse(std::string_view url);
  std::string url() const;
};

struct Access {
  std::string token;  // empty for SSH, where the gateway keeps the attestation
  std::uint64_t expires_s;
};
// Uses what the home has cached, if the gateway still takes that. For SSH it first gets a
// certificate, if the key has none that fits.
CommandResult<Access> get_access(const ClientOptions& options, const Observer& observer,
                                 const AccessTarget& target);

// Has git or ssh call `program` for this site from now on.
CommandResult<Done> install_access(const ClientOptions& options, const Observer& observer,
                                   const AccessTarget& target, const Path& program);

// Has a home for each further quorum, by its name.
inline Path other_homes(const home::Home& home) { return home.folder() / "quorums"; }

}  // namespace quorate::operations

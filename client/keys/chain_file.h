// Chains in files: as a parent hands them out, and as they stand behind a server's certificate.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "proto/x509/chain.h"

namespace quorate::x509 {

// Puts certificates in order, however they came and how often. The first is the one for `key`, or
// without a key the one that issued no other. `usage` if one is no part of that chain.
[[nodiscard]] Result<Chain> ordered_chain(std::vector<Bytes> certificates,
                                          const std::optional<ssh::PublicKey>& key);

std::string pem_of(const std::vector<Bytes>& certificates);

// For the three below, `rest` is what a file holds after the last line of a leaf's PEM. Only the
// certificates that follow at once count: those further on may be what the holder trusts.
std::vector<Bytes> certificates_behind(std::string_view rest);
// With `sent` in the place of the root's earlier certificates and of their parents. Self-signed parents
// and strangers stay. Nothing changes if `sent` is empty.
std::string with_chain(std::string_view rest, const std::vector<Bytes>& sent,
                       const ssh::PublicKey& root);
// Without the root's certificates and their parents, for a leaf that another root has renewed.
// Self-signed ones and strangers stay.
std::string without_chain(std::string_view rest, const ssh::PublicKey& root);

}  // namespace quorate::x509

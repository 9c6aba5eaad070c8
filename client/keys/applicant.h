// Who wants a certificate: as a CSR (PKCS#10, RFC 2986) says it, or a command line.
// Every error is `usage`.

#pragma once

#include <optional>

#include "proto/x509/csr.h"

namespace quorate::x509 {

struct Applicant {
  Holder holder;
  // The subject is certified as it stands. Otherwise make_leaf() fits a server's common name to its hosts.
  bool has_exact_subject = false;
  bool may_omit_common_name = false;  // it came with a CSR, and nobody has asked to keep it
  std::vector<std::string> names;     // for typed_name()
  std::optional<Usages> usages;
  Scope scope;                        // of an issuing CA; else empty
  std::vector<std::string> left_out;  // printable: what it says, and the certificate will not
};

// What the flags of `quorate x509-cert` say. Each takes the place of what a CSR says of the same.
struct Wishes {
  std::vector<std::string> names;
  std::vector<std::string> more_names;  // beside those, or beside the CSR's
  Attributes parts;                     // of the subject, without the common name
  std::string common_name;
  std::optional<Attributes> subject;  // in the place of those two
  bool keeps_subject = false;         // the CSR's, whole
  std::optional<Usages> usages;
  Scope scope;
};

// PEM however it was saved, bare base64, or DER. Verifies its signature.
[[nodiscard]] Result<Csr> read_csr(ByteView file);
// Takes a CSR's key, names, usages and common name. Tools fill in the rest of a subject unasked, and
// Kubernetes takes an organization for a group, so that is left out unless it is wished for. Refuses a
// CSR that is for something which it would not get, unless the wishes say what it gets instead.
[[nodiscard]] Result<Applicant> applicant_for(const std::optional<Csr>& csr, const Wishes& wishes);

// Without usages it is a server where it has a host or an address, or a common name with a dot. Where
// it has neither, a server's common name is its host. A typed common name that can be no host within
// the root's `scope` is a client's.
[[nodiscard]] Result<Leaf> make_leaf(Applicant& applicant, const Validity& validity,
                                     const Scope& scope = {});

}  // namespace quorate::x509

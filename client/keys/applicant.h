// Who wants a certificate: as a CSR (PKCS#10, RFC 2986) says it, or a command line.
// Every error is `usage`.

#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "proto/x509/csr.h"
#include "proto/x509/fields.h"
#include "proto/x509/name_constraints.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {

struct Applicant {
  Holder holder;
  // The subject is certified as it stands. Otherwise make_leaf() fits a server's common name to its
  // hosts.
  bool has_exact_subject = false;
  bool may_omit_common_name = false;  // it came with a CSR, and nobody has asked to keep it
  std::vector<std::string> names;     // for typed_name()
  std::optional<Usages> usages;
  Scope scope;                        // of an issuing CA; else empty
  std::vector<std::string> left_out;  // printable: what it says, and the certificate will not
};

// What the flags of `quorate x509-cert` say. Each takes the place of what a CSR says of the same.
struct CertificateOptions {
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
Result<Csr> read_csr(ByteView file);
// Takes a CSR's key, names, usages and common name. Tools fill in the rest of a subject unasked,
// and Kubernetes takes an organization for a group, so that is left out unless it is wished for.
// Refuses a CSR that is for something which it would not get, unless the options say what it gets
// instead.
Result<Applicant> applicant_for(const std::optional<Csr>& csr, const CertificateOptions& options);

// Without usages it is a server where it has a host or an address, or a common name with a dot.
// Where it has neither, a server's common name is its host. A typed common name that can be no host
// within the root's `scope` is a client's.
Result<Leaf> make_leaf(Applicant& applicant, const Validity& validity, const Scope& scope = {});

// Names as people type them. Errors quote what was typed.

// A host, mailbox or address. Hosts may have capitals, a last dot, and any letters (IDNA 2008 with
// the mapping of UTS 46, as browsers have it). Also `[::1]`, and OpenSSL's `DNS:`, `IP:` and
// `email:`. `URI:` or `UPN:` stands in front of those names.
Result<Name> typed_name(std::string_view typed);

// Hosts, `@host` and networks; or the one word `any`, which gives none.
Result<Scope> typed_scope(const std::vector<std::string>& typed);

// `O=Example, Inc., CN=Root` or `/O=Example/CN=Root`, as a DER Name in the order typed. A value may
// have quotes around it, and the escapes of RFC 4514.
Result<Bytes> typed_subject(std::string_view typed);
// The same for a holder's subject. `/` is the empty one.
Result<Attributes> typed_attributes(std::string_view typed);

// What a renewed certificate says: all that peers may know the old one's holder by, or use it for.

// Where the successor is asked to differ.
struct Changes {
  // Names, attributes and whatever `Successor::lost` can have, each in the words that it has there.
  std::vector<std::string> dropped = {};
  std::optional<Usages> usages = {};
};

struct Successor {
  std::variant<Leaf, IssuingCa> body;  // check_form() may still refuse it
  // All of these are printable.
  std::vector<std::string> lost = {};      // it matters, `body` can't say it, and it is not dropped
  std::vector<std::string> left_out = {};  // what is dropped, and extensions that are only hints
};

// Verifies nothing. Fails with `usage`.
Result<Successor> successor_of(ByteView certificate, const Validity& validity,
                               const Changes& changes);

}  // namespace quorate::x509

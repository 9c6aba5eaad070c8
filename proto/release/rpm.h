// An rpm package of format 4 or 6: lead, signatures, header, payload. The header is what is signed;
// it has the payload's hash. Errors are `malformed` and `too_large`.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::release {

struct RpmHeader {
  std::string name;
  std::string version;       // with its release: `1.0-1`
  std::string architecture;  // `src` for a source package, whose header has that of its builder
  bool is_narrow;            // see lines.h

  std::string full_name() const { return name + "-" + version + "." + architecture; }
};
Result<RpmHeader> parse_rpm_header(ByteView header);

// Views into the file.
struct RpmPackage {
  ByteView lead;
  ByteView signatures;
  ByteView header;
  ByteView payload;
  Bytes openpgp;  // the packets that sign the header, each once
};
bool is_rpm(ByteView file);
Result<RpmPackage> split_rpm(ByteView file);

// All that stands before the header, with this packet in the place of all OpenPGP signatures. It
// stands there twice: where rpm 4 looks, and where rpm 6 does.
Result<Bytes> signed_rpm_start(const RpmPackage& package, ByteView packet);

// repomd.xml, the index of an rpm repository, which dnf checks with `repo_gpgcheck=1`.

// Whether it is meant as one, and not as a package or its header.
bool looks_like_repomd(std::string_view text);

// `malformed` unless it is one element `repomd` in printable UTF-8, without anything by which dnf
// could read other text than an approver does: comments, entities, another encoding.
Status check_repomd(std::string_view text);

}  // namespace quorate::release

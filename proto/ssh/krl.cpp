#include "proto/ssh/krl.h"

#include <algorithm>

#include "proto/ssh/ssh_buffer.h"

namespace quorate::ssh {
namespace {

constexpr std::string_view magic{"SSHKRL\n\0", 8};
constexpr std::uint32_t format_version = 1;

enum Section : std::uint8_t { certificates = 1, sha256_of_keys = 5 };
enum Subsection : std::uint8_t { serial_list = 0x20, key_id_list = 0x23 };

Bytes revoked_by(const RevokedCertificates& root) {
  Writer section;
  section.string(root.ca.blob()).string({});
  if (!root.serials.empty()) {
    Writer list;
    for (const std::uint64_t serial : root.serials) list.u64(serial);
    section.u8(serial_list).string(list.bytes());
  }
  if (!root.key_ids.empty()) {
    Writer list;
    for (const std::string& key_id : root.key_ids) list.text(key_id);
    section.u8(key_id_list).string(list.bytes());
  }
  return std::move(section).bytes();
}

Result<KrlHeader> read_header(Reader& in) {
  constexpr std::size_t comment_limit = 255;
  QUORATE_TRY(const ByteView begin, in.raw(magic.size(), "the beginning of a KRL"));
  QUORATE_TRY(const std::uint32_t format, in.u32("the format's version"));
  if (text_of(begin) != magic || format != format_version) {
    return fail(Code::malformed, "this is not a KRL as OpenSSH writes it");
  }
  KrlHeader header;
  QUORATE_TRY(header.version, in.u64("the version"));
  QUORATE_TRY(header.generated, in.u64("the time"));
  QUORATE_TRY([[maybe_unused]] const std::uint64_t flags, in.u64("the flags"));
  QUORATE_TRY([[maybe_unused]] const ByteView reserved,
              in.string(comment_limit, "a reserved field"));
  QUORATE_TRY(header.comment, in.text(comment_limit, "the comment"));
  return header;
}

Status add_certificates(Reader in, Krl& to) {
  QUORATE_TRY(const ByteView blob, in.string(no_limit, "a CA's key"));
  QUORATE_TRY(const PublicKey ca, PublicKey::parse(blob));
  QUORATE_CHECK(in.string(no_limit, "a reserved field"));
  auto root = std::ranges::find(to.roots, ca, &RevokedCertificates::ca);
  if (root == to.roots.end()) root = to.roots.insert(root, {ca, {}, {}});
  while (in.left() > 0) {
    QUORATE_TRY(const std::uint8_t type, in.u8("a subsection's type"));
    QUORATE_TRY(const ByteView content, in.string(no_limit, "a subsection"));
    for (Reader list(content); list.left() > 0;) {
      if (type == serial_list) {
        QUORATE_TRY(const std::uint64_t serial, list.u64("a serial"));
        root->serials.insert(serial);
      } else if (type == key_id_list) {
        QUORATE_TRY(std::string key_id, list.text(no_limit, "a key id"));
        root->key_ids.insert(std::move(key_id));
      } else {
        return fail(Code::malformed,
                    "the KRL was not written by Quorate: it has a certificate subsection of the "
                    "unsupported type " +
                        std::to_string(type));
      }
    }
  }
  return Done{};
}

Status add_sections(ByteView krl, Krl& to) {
  Reader in(krl);
  QUORATE_CHECK(read_header(in));
  while (in.left() > 0) {
    QUORATE_TRY(const std::uint8_t type, in.u8("a section's type"));
    QUORATE_TRY(const ByteView content, in.string(no_limit, "a section"));
    if (type == certificates) {
      QUORATE_CHECK(add_certificates(Reader(content), to));
      continue;
    }
    for (Reader list(content); list.left() > 0;) {
      QUORATE_TRY(const ByteView bytes, list.string(no_limit, "a key's hash"));
      ByteArray<32> digest;
      if (type != sha256_of_keys || bytes.size() != digest.size())
        return fail(Code::malformed, "the KRL was not written by Quorate: its section of type " +
                                         std::to_string(type) +
                                         " is not a list of SHA-256 key hashes");
      std::ranges::copy(bytes, digest.begin());
      to.keys.insert(digest);
    }
  }
  return Done{};
}

}  // namespace

Result<Bytes> Krl::bytes() const {
  Writer out;
  out.raw(bytes_of(magic)).u32(format_version).u64(version).u64(generated);
  out.u64(0).string({}).text(comment);  // flags, reserved
  for (const RevokedCertificates& root : roots) {
    if (root.serials.contains(0)) {
      return fail(Code::malformed, "an OpenSSH revocation list (KRL) can't name the serial 0");
    }
    if (root.serials.empty() && root.key_ids.empty()) continue;
    out.u8(certificates).string(revoked_by(root));
  }
  if (!keys.empty()) {
    Writer list;
    for (const ByteArray<32>& digest : keys) list.string(digest);
    out.u8(sha256_of_keys).string(list.bytes());
  }
  return std::move(out).bytes();
}

Result<KrlHeader> read_krl_header(ByteView krl) {
  Reader in(krl);
  return read_header(in);
}

Result<Bytes> join_krls(ByteView first, ByteView second) {
  QUORATE_TRY(const KrlHeader header, read_krl_header(first));
  Krl joined{header.version, header.generated, header.comment, {}, {}};
  QUORATE_CHECK(add_sections(first, joined));
  QUORATE_CHECK(add_sections(second, joined));
  return joined.bytes();
}

}  // namespace quorate::ssh

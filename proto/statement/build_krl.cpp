#include "proto/statement/build_krl.h"

#include <set>

#include <sodium.h>

#include "crypto/base/hex.h"
#include "proto/ssh/krl.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/kinds.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/root_id.h"

namespace quorate::statement {
namespace {

using Serials = std::map<RootId, std::set<std::uint64_t>>;

// The entries that have a form in a KRL. People and requests have none: whoever revokes them
// enters their serials, too.
Result<Serials> collect(const RevocationContents& contents, ssh::Krl& krl) {
  Serials serials;
  for (const RevocationEntry& entry : contents.entries) {
    switch (entry.type) {
      case RevocationType::key: {
        QUORATE_TRY(const Hash fingerprint, parse_fingerprint(entry.value));
        krl.keys.insert(fingerprint);
        break;
      }
      case RevocationType::serial: {
        QUORATE_TRY(const RevokedSerial revoked, parse_serial(entry.value));
        serials[revoked.root_id].insert(revoked.serial);
        break;
      }
      case RevocationType::person:
      case RevocationType::request: break;
    }
  }
  return serials;
}

// It has no check_fields(): only a node that holds the revocation list can judge it
// (node/revocation).
struct KrlFormat final : FormatOf<Krl> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    Krl out{};
    QUORATE_TRY(out.number, in.u64("the list's number"));
    QUORATE_TRY(out.list_document, in.array<32>("the list's document"));
    return out;
  }

  void write(Writer& out, const Statement& statement) const override {
    out.u64(body(statement).number).raw(body(statement).list_document);
  }

  Result<Bytes> to_be_signed(const Statement& /*statement*/,
                             const RootKey& /*root*/) const override {
    return list_is_missing();
  }

  void describe(Lines& out, const Statement& statement) const override {
    out.emplace_back("of list number", std::to_string(body(statement).number));
    out.emplace_back("of list document", to_hex(body(statement).list_document));
  }
};

}  // namespace

const BodyFormat& krl_format() { return instance<KrlFormat>; }

Result<Bytes> krl_of(const Statement& statement, ByteView list_payload, const RootKeys& roots) {
  const Krl& requested = std::get<Krl>(statement.body);
  QUORATE_TRY(const RevocationContents contents,
              parse_named_list(list_payload, requested.number, requested.list_document));
  return krl_of(contents, roots);
}

Result<Bytes> krl_of(const RevocationContents& contents, const RootKeys& roots) {
  ssh::Krl krl{contents.number, contents.issued, contents.list, {}, {}};
  QUORATE_TRY(const Serials serials, collect(contents, krl));
  for (const auto& [root_id, of_root] : serials) {
    const auto root = roots.find(root_id);
    const auto key =
        root != roots.end() ? Result<ssh::PublicKey>(root->second) : ed25519_root(root_id);
    if (key) krl.roots.push_back({*key, of_root, {}});
  }
  return krl.bytes();
}

Bytes krl_to_be_signed(ByteView krl) {
  ByteArray<64> digest;
  crypto_hash_sha512(digest.data(), krl.data(), krl.size());
  return ssh::signed_data("krl", digest);
}

}  // namespace quorate::statement

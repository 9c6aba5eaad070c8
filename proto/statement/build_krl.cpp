#include "proto/statement/build_krl.h"

#include <set>

#include <sodium.h>

#include "crypto/base/hex.h"
#include "proto/ssh/krl.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/revocation_list.h"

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

}  // namespace

Result<Bytes> krl_of(const Statement& statement, ByteView list_payload, const RootKeys& roots) {
  const Krl& asked = std::get<Krl>(statement.body);
  QUORATE_TRY(const RevocationContents contents,
              parse_named_list(list_payload, asked.number, asked.list_document));
  ssh::Krl krl{contents.number, contents.issued, contents.list, {}, {}};
  QUORATE_TRY(const Serials serials, collect(contents, krl));
  for (const auto& [root_id, of_root] : serials) {
    const auto root = roots.find(root_id);
    if (root == roots.end()) {
      return fail(Code::field_not_allowed,
                  "the key of root " + to_hex(root_id) + " is not known here");
    }
    krl.roots.push_back({root->second, of_root, {}});
  }
  return krl.bytes();
}

Bytes krl_to_be_signed(ByteView krl) {
  ByteArray<64> digest;
  crypto_hash_sha512(digest.data(), krl.data(), krl.size());
  return ssh::signed_data("krl", digest);
}

}  // namespace quorate::statement

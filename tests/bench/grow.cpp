// quorate-grow COUNT        prints so many public keys, in hex and as OpenSSH has them
// quorate-grow COUNT DIR    adds so many approvals to the ledger of a node that stands still: leaves, and a text for one in a hundred.
// Never installed.

#include <sodium.h>

#include <iostream>

#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/ledger/ledger.h"
#include "node/program/keys.h"
#include "node/program/system.h"
#include "node/store/newest_verdicts.h"
#include "node/store/verdicts.h"

namespace quorate::node {
namespace {

Status grow(const std::filesystem::path& directory, std::uint64_t count, Entropy& entropy) {
  custody::pkcs11::use_softhsm_configuration(directory);
  const config::NodeConfig config =
      config::parse(read_text(directory / "node.toml").value(), "node.toml").value();
  QUORATE_TRY(const auto store, store_of_stopped(directory));
  QUORATE_TRY(const auto token,
              open_backend(directory, config.custody, *store, [](const std::string&) {}));
  custody::Custody custody(*token, entropy);
  QUORATE_TRY(const Keys keys, open_keys(custody, *store));
  QUORATE_TRY(const auto ledger,
              ledger::Ledger::open(store->database(), record::origin_of(config.quorum, config.name),
                                   keys.identity.public_key()));
  QUORATE_TRY(record::Record like, record::decode(newest_verdicts(*store, 1).value().at(0)));
  // Of a root that nobody pins, or the audit would list each as missing in the other ledgers.
  std::get<record::Verdict>(like.body).root_id[0] ^= 1;
  while (count > 0) {
    QUORATE_TRY(store::Transaction transaction, store->begin());
    for (int i = 0; i < 50'000 && count > 0; ++i, --count) {
      auto& verdict = std::get<record::Verdict>(like.body);
      verdict.document = verdict.request_id = layout::document(verdict.request_id);
      verdict.evidence.at(0) = {1, verdict.request_id, layout::document(verdict.request_id)};
      QUORATE_CHECK(ledger->append({}, encode(like)));
      if (i % 100 == 0)
        QUORATE_CHECK(
            store::Verdicts(store->database()).keep_texts({{verdict.request_id, {}, Bytes(40)}}));
    }
    QUORATE_CHECK(ledger->seal(keys.identity));
    QUORATE_CHECK(transaction.commit());
  }
  return Done{};
}

}  // namespace
}  // namespace quorate::node

// NOLINTNEXTLINE(bugprone-exception-escape): the benchmark has failed then
int main(int argc, char** argv) {
  if (argc < 2 || sodium_init() < 0) return 2;
  quorate::SystemEntropy entropy;
  const std::uint64_t count = std::stoull(argv[1]);
  if (argc == 3) {
    const quorate::Status grown = quorate::node::grow(argv[2], count, entropy);
    if (!grown) std::cerr << grown.error().message << "\n";
    return grown ? 0 : 1;
  }
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto key = quorate::ed25519::SigningKey::draw(entropy).public_key();
    std::cout << quorate::to_hex(key.bytes()) << " " << quorate::ssh::PublicKey::of(key).line("one")
              << "\n";
  }
}

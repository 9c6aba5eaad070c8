#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <vector>

#include "crypto/base/system_entropy.h"
#include "node/cli/commands.h"
#include "node/custody/guarded.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/server/directory.h"

namespace quorate::node {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;

constexpr std::size_t max_uses = 200;
constexpr std::chrono::seconds longest_bench(5);
// For the partial signature, and for the commitments that come with it.
constexpr double uses_a_signature = 2;

struct Price {
  std::size_t uses;
  double median_ms;
  double slowest_ms;
};

template <typename Work>
Result<Price> price_of(Work work) {
  std::vector<double> all_ms;
  const auto began = Clock::now();
  while (all_ms.size() < max_uses && Clock::now() - began < longest_bench) {
    const auto start = Clock::now();
    QUORATE_CHECK(work());
    all_ms.push_back(std::chrono::duration<double, std::milli>(Clock::now() - start).count());
  }
  std::ranges::sort(all_ms);
  return Price{all_ms.size(), all_ms[all_ms.size() / 2], all_ms.back()};
}

// What a share costs that stayed open: it is shown to this process for a moment.
Status reveal_once() {
  static custody::GuardedMemory secret(32);
  secret.hide();
  secret.reveal();
  return Done{};
}

}  // namespace

Result<int> bench_custody(const Arguments& arguments) {
  const fs::path directory = arguments.directory;
  QUORATE_TRY(const config::NodeConfig config, read_config(directory));
  custody::pkcs11::use_softhsm_configuration(directory);
  QUORATE_TRY(const auto store, store_of_stopped(directory));
  QUORATE_TRY(const auto backend, open_backend(directory, config.custody, *store, {}));
  SystemEntropy entropy;
  custody::Custody custody(*backend, entropy);
  QUORATE_TRY(const Bytes sealed, stored_identity(*store));
  QUORATE_TRY(const Price use, price_of([&]() -> Status {
                QUORATE_CHECK(custody.open_seed(custody::Purpose::identity, sealed));
                return Done{};
              }));
  QUORATE_TRY(const Price reveal_price, price_of(reveal_once));
  const double each_use_ms = uses_a_signature * use.median_ms;
  const double open_ms = uses_a_signature * reveal_price.median_ms;
  if (arguments.as_json) {
    print_json_line({{"custody", custody.description()},
                     {"uses", use.uses},
                     {"median_ms", use.median_ms},
                     {"slowest_ms", use.slowest_ms},
                     {"each_use_ms", each_use_ms},
                     {"open_ms", open_ms}});
    return 0;
  }
  (void)std::printf("custody %s, used %zu times\n  one use   %.3f ms, the slowest %.3f ms\n",
                    custody.description().c_str(), use.uses, use.median_ms, use.slowest_ms);
  (void)std::printf(
      "\nWhat each signature costs by share_exposure:\n"
      "  each-use                    %.3f ms: the share is open only while it is used\n"
      "  seconds:N, while-running    %.3f ms: it stays in this machine's memory between uses\n",
      each_use_ms, open_ms);
  return 0;
}

}  // namespace quorate::node

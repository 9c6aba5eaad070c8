#include "tests/node/ledger/two_replicas.h"

namespace quorate::testing {

std::unique_ptr<store::Store> new_store_to_share(const std::filesystem::path& folder) {
  return store::Store::open(folder / "node.db").value();
}

}  // namespace quorate::testing

#include "client/operations/audit/seen_checkpoints.h"

#include "client/home/seen_ledgers.h"

namespace quorate::operations {

std::string seen_note(const home::Home& home, const audit::Node& node) {
  return home::SeenLedgers(home).seen({node.name, node.origin, node.identity}).value_or("");
}

Result<std::optional<audit::Finding>> see_pulled(const home::Home& home, const audit::Node& node,
                                                 const audit::Held& pulled,
                                                 const std::string& seen_before) {
  const home::SeenLedgers ledgers(home);
  const home::LedgerOwner owner{node.name, node.origin, node.identity};
  const Result<record::Checkpoint> seen = ledgers.see(owner, pulled.note);
  if (seen || seen.error().code != Code::ledger_rewritten) return std::optional<audit::Finding>();
  QUORATE_TRY(std::string before, ledgers.seen(owner));
  QUORATE_TRY(const record::Checkpoint newest,
              record::open_note(before, node.origin, node.identity));
  std::string what = seen.error().message;
  const record::Tree now = pulled.frontier.tree();
  if (before != seen_before && newest.tree.size > now.size) {
    const auto earlier = record::open_note(seen_before, node.origin, node.identity);
    if (!earlier || earlier->tree.size < now.size || earlier->tree == now)
      return std::optional<audit::Finding>();
    before = seen_before;
    what = "it shows " + std::to_string(now.size) + " records, and has signed another ledger of " +
           std::to_string(earlier->tree.size) + " before";
  }
  return std::optional(
      audit::Finding{audit::Kind::shrunk,
                     {node.name},
                     node.name + ": " + what,
                     {},
                     {{"checkpoint seen before", before}, {"checkpoint now", pulled.note}}});
}

}  // namespace quorate::operations

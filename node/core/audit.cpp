// What auditors and other nodes get to see of the ledger.

#include "node/core/core.h"
#include "proto/encoding/layout.h"

namespace quorate::node {

using ed25519::Point;

Status Core::check_auditor(const Point& client) const {
  const config::Client* known = parts_.config.find_client(client);
  if (known != nullptr && known->roles.contains(config::ClientRole::auditor)) return Done{};
  return fail(Code::requester_not_allowed,
              "this node shows its ledger only to clients with the role \"auditor\"");
}

Result<Holding> Core::held_statement(const Point& client, const Held& ask) {
  QUORATE_CHECK(check_auditor(client));
  layout::Reader in(ask.root);
  QUORATE_TRY(const layout::Hash id, in.array<32>("the request id"));
  QUORATE_CHECK(in.finish("the request id"));
  QUORATE_TRY(auto kept, parts_.store.releases().find_statement(id));
  if (!kept) {
    QUORATE_TRY(std::optional<Bytes> archived, ledger_->archived_statement(id));
    if (!archived) return Holding{};
    kept = store::KeptStatement{*std::move(archived), {}};
  }
  Publish envelope{ask.type, std::move(kept->statement), {}};
  if (!kept->first.empty()) envelope.signatures.push_back(std::move(kept->first));
  return Holding{1, 1, std::move(envelope)};
}

Answer Core::answer(const Point& client, const History& ask, const Now& /*now*/) {
  if (const Status may = check_auditor(client); !may) return refused(Refusal{may.error()});
  auto history = ledger_->history(ask.from, ask.count, ask.consistent_with);
  if (!history) return refused(refusal(history.error()));
  return HistoryAnswer{std::move(history->leaves), std::move(history->note),
                       std::move(history->consistency), std::move(history->texts), ask.is_packed};
}

Answer Core::answer(const Point& /*client*/, const Cosign& ask, const Now& now) {
  std::set<Point> members;  // of all roots that are this node's too
  for (const auto& [id, root] : roots_) {
    for (const ceremony::Member& member : root.record.members.members) {
      if (member.identity != parts_.identity.public_key()) members.insert(member.identity);
    }
  }
  auto line = cosigner_.cosign({ask.checkpoint, ask.from, ask.consistency}, members,
                               parts_.cosigner, now.wall_ms / 1000);
  if (!line) return refused(refusal(line.error()));
  return Cosigned{line->size, std::move(line->cosignature), std::move(line->contradicted)};
}

}  // namespace quorate::node

#include "node/core/audit.h"

#include "proto/encoding/layout.h"

namespace quorate::node {

using ed25519::Point;

Status Audit::check_auditor(const Point& client) const {
  if (clients_.has_role(client, config::ClientRole::auditor)) return Done{};
  return fail(Code::requester_not_allowed,
              "this node shows its ledger only to clients with the role \"auditor\"");
}

Result<TrustDocument> Audit::stored_statement(const Point& client, const TrustDocumentQuery& call) {
  QUORATE_CHECK(check_auditor(client));
  encoding::Reader in(call.root);
  QUORATE_TRY(const encoding::Hash id, in.array<32>("the request id"));
  QUORATE_CHECK(in.finish("the request id"));
  QUORATE_TRY(auto stored, store_.releases().find_statement(id));
  if (!stored) {
    QUORATE_TRY(std::optional<Bytes> archived, ledger_.archived_statement(id));
    if (!archived) return TrustDocument{};
    stored = store::StoredStatement{*std::move(archived), {}};
  }
  Publish envelope{call.type, std::move(stored->statement), {}};
  if (!stored->first.empty()) envelope.signatures.push_back(std::move(stored->first));
  return TrustDocument{1, 1, std::move(envelope)};
}

Result<HistoryAnswer> Audit::answer(const Point& client, const History& call) {
  QUORATE_CHECK(check_auditor(client));
  QUORATE_TRY(auto history, ledger_.history(call.from, call.count, call.consistent_with));
  return HistoryAnswer{std::move(history.leaves), std::move(history.note),
                       std::move(history.consistency), std::move(history.texts), call.is_packed};
}

Result<Cosigned> Audit::answer(const Cosign& call, const Now& now) {
  std::set<Point> members;  // the other members of all of this node's roots
  for (const auto& [id, root] : roots_.all()) {
    for (const ceremony::Member& member : root.record.members.members) {
      if (!clients_.is_self(member.identity)) members.insert(member.identity);
    }
  }
  QUORATE_TRY(auto line, cosigner_.cosign({call.checkpoint, call.from, call.consistency}, members,
                                          cosigning_key_, now.wall_ms / 1000));
  return Cosigned{line.size, std::move(line.cosignature), std::move(line.contradicted)};
}

}  // namespace quorate::node

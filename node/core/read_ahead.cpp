// What judging a batch will look up, so that a database on a server is asked once for all of it.
// Nothing is judged here: a request that is passed over costs a query of its own later.

#include <algorithm>

#include "node/core/judge.h"

namespace quorate::node {

namespace {

void add_keys_of_request(const SignAsk& ask, store::Verdicts::Ahead& ahead) {
  const Result<request::Request> decoded = request::decode(ask.request);
  if (!decoded) return;
  const Result<statement::Statement> asked = statement::parse(decoded->statement);
  if (!asked) return;
  const layout::Hash id = statement::request_id(decoded->statement);
  ahead.requests.emplace_back(asked->not_after, id);
  const statement::Kind kind = plain_kind(asked->kind);
  if (kind == statement::Kind::ssh_user || kind == statement::Kind::ssh_host)
    ahead.serials.emplace_back(asked->root_id, serial_of(*asked, id));
}

}  // namespace

void Core::read_ahead(const Batch& batch, std::span<const Asked> asks, const Now& now) {
  store::Verdicts::Ahead ahead;
  for (std::size_t index = 0; index < asks.size(); ++index) {
    const auto* const ask = std::get_if<SignAsk>(&asks[index].ask);
    const auto found = ask != nullptr ? roots_.find(ask->root) : roots_.end();
    if (found == roots_.end() || !may_ask(asks[index], now)) continue;
    add_keys_of_request(*ask, ahead);
    const Root& root = found->second;
    const auto& commitments = batch.commitments[index];
    if (!root.quorum || !root.share || !commitments) continue;
    const auto own =
        std::ranges::find(*commitments, root.share->holder, &frost::Commitment::signer);
    if (own == commitments->end()) continue;
    const Result<std::uint64_t> made_s = parts_.custody.check_nonce(
        ask->root, root.quorum->epoch, asks[index].client.bytes(), *own, now.clocks);
    if (made_s) ahead.nonces.emplace_back(*made_s, own->hiding.bytes());
  }
  // Where it fails, so will the queries in its place, and each ask is refused with the reason.
  if (!ahead.requests.empty()) (void)parts_.store.verdicts().read_ahead(ahead);
}

}  // namespace quorate::node

#include "tests/client/audit/ledger.h"

#include <algorithm>

#include "client/index/index.h"
#include "crypto/base/secret_bytes.h"
#include "proto/ledger/merkle_tree.h"

namespace quorate::testing {
namespace {

ed25519::SigningKey key(SeededEntropy& entropy) { return ed25519::SigningKey::draw(entropy); }

}  // namespace

ledger::Hash hash_of(std::uint8_t byte) {
  ledger::Hash hash;
  hash.fill(byte);
  return hash;
}

ledger::Verdict an_approval(const ledger::Hash& request, const ledger::Hash& root) {
  return {.request_id = request,
          .root_id = root,
          .epoch = 1,
          .kind = 3,
          .decision = ledger::Decision::approve,
          .code = 0,
          .document = {request[0], 1},
          .profile = hash_of(5),
          .revocation = 0,
          .not_after = noon_ms / 1000 + 24 * 3600,
          .reason = {},
          .evidence = {{1, hash_of(8), hash_of(9)}}};
}

Ledger::Ledger(const std::string& name, std::uint64_t seed)
    : entropy_(seed),
      identity_(key(entropy_)),
      cosigner_(key(entropy_)),
      node_{name, "test/" + name, identity_.public_key(), cosigner_.public_key()} {
  add(ledger::Start{"0.1.0", hash_of(1), 0, ledger::tree_root({})}, noon_ms);
}

void Ledger::add(ledger::Body body, std::uint64_t time_ms) {
  ledger::Salt salt;
  entropy_.fill(salt);
  const Bytes record =
      ledger::encode(ledger::Record{identity_.public_key().bytes(), time_ms, std::move(body)});
  leaves.push_back(ledger::leaf(salt, record));
}

void Ledger::approve(const ledger::Hash& request, const ledger::Hash& root, std::uint64_t time_ms) {
  add(an_approval(request, root), time_ms);
}

std::vector<ledger::Hash> Ledger::hashes() const {
  std::vector<ledger::Hash> out;
  for (const Bytes& leaf : leaves) out.push_back(ledger::leaf_hash(leaf));
  return out;
}

std::string Ledger::note_of(const std::vector<Bytes>& of) const {
  std::vector<ledger::Hash> all;
  for (const Bytes& leaf : of) all.push_back(ledger::leaf_hash(leaf));
  return ledger::sign_note({node_.origin, {all.size(), ledger::tree_root(all)}}, identity_);
}

audit::Page Ledger::page(const audit::HistoryCall& call) const {
  audit::Page page{{}, note(), {}, ledger::PackedTexts::of(texts)};
  for (std::uint64_t i = call.from; i < leaves.size() && i - call.from < call.count; ++i) {
    page.leaves.add(leaves[i]);
  }
  const bool has_proof = call.consistent_with > 0 && call.consistent_with <= leaves.size();
  if (has_proof) page.consistency = ledger::consistency_path(hashes(), call.consistent_with);
  return page;
}

Pulled pull_all(const Ledger& from, audit::PullPosition held) {
  Pulled out{audit::Pull(from.node(), std::move(held)), {}, {}};
  while (const auto call = out.pull.next()) {
    const Result<audit::NewLeaves> grown = out.pull.take(*call, from.page(*call));
    if (!grown) break;
    std::ranges::copy(ledger::unpacked(grown->leaves), std::back_inserter(out.leaves));
    std::ranges::copy(ledger::unpacked(grown->texts), std::back_inserter(out.texts));
  }
  return out;
}

audit::NewLeaves new_leaves(const std::vector<Bytes>& leaves,
                            const std::vector<audit::Text>& texts) {
  return {ledger::PackedLeaves::of(leaves), ledger::PackedTexts::of(texts)};
}

audit::LedgerCheck checked(const audit::Node& node, const std::vector<Bytes>& leaves,
                           const std::string& note, audit::DecisionCallback tell) {
  audit::LedgerCheck check(node, std::move(tell));
  for (const Bytes& leaf : leaves) check.take(leaf);
  check.finish(note);
  return check;
}

Status check_index(const audit::LedgerCopy& replica) {
  return index::Index::check(replica, [&](const index::Index::LeafCallback& take) {
    audit::Leaves leaves = replica.leaves().value();
    while (const std::optional<Bytes> leaf = leaves.next().value()) take(audit::DecodedLeaf(*leaf));
  });
}

ceremony::EpochRecord root_of(const std::vector<const Ledger*>& members) {
  SeededEntropy entropy(7);
  const DealtRoot root = deal(2, 3, entropy);
  ceremony::EpochRecord record{"files", "file", {1, 2, {}}, root.commitments, {}};
  std::uint32_t index = 1;
  for (const Ledger* member : members) {
    record.members.members.push_back({identifier(index++), member->identity().public_key()});
  }
  return record;
}

}  // namespace quorate::testing

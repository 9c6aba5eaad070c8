#include "node/ledger/cosigner.h"

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "node/ledger/merkle_proofs.h"
#include "proto/encoding/layout.h"

namespace quorate::ledger {
namespace {

// The note's first line, where it has the form of an origin: `<quorum name>/<node name>`.
Result<std::string> origin_in(std::string_view note) {
  const std::string_view line = note.substr(0, note.find('\n'));
  const std::size_t slash = line.find('/');
  if (slash == std::string_view::npos || !encoding::is_name(line.substr(0, slash)) ||
      !encoding::is_name(line.substr(slash + 1))) {
    return fail(Code::malformed,
                "malformed checkpoint: it must begin with the names of a quorum and a node");
  }
  return std::string(line);
}

struct Opened {
  ed25519::Point identity;
  Checkpoint checkpoint;
};

Result<Opened> open_as_a_members(const std::string& note, const std::set<ed25519::Point>& members) {
  QUORATE_TRY(const std::string origin, origin_in(note));
  for (const ed25519::Point& member : members) {
    auto checkpoint = open_note(note, origin, member);
    if (checkpoint) return Opened{member, std::move(*checkpoint)};
    if (checkpoint.error().code != Code::signature_invalid) {
      return Unexpected(checkpoint.error());
    }
  }
  return fail(Code::signature_invalid,
              "no node that shares a root with this one signed that checkpoint of " + origin);
}

}  // namespace

Result<Cosigner::Answer> Cosigner::cosign(const CosignInput& incoming,
                                          const std::set<ed25519::Point>& members,
                                          const ed25519::SigningKey& cosigner,
                                          std::uint64_t time_s) {
  QUORATE_TRY(const Opened opened, open_as_a_members(incoming.note, members));
  const Checkpoint& now = opened.checkpoint;
  if (now.tree.size == 0)
    return fail(Code::malformed,
                "the checkpoint to cosign has the size 0: an empty ledger has nothing to cosign");
  QUORATE_TRY(const std::optional<StoredCheckpoint> before, stored_checkpoint(opened.identity));

  Answer answer;
  if (before) {
    const Checkpoint& then = before->checkpoint;
    if (then.origin != now.origin) {
      return fail(
          Code::message_differs,
          "can't cosign the checkpoint of " + now.origin +
              ": this node cosigned earlier ones of the same node key under the name " +
              then.origin +
              "; that node must go back to that name, or be replaced by one with a new key");
    }
    answer.size = then.tree.size;
    if (now.tree.size < then.tree.size) {
      QUORATE_REACHED("cosigner: older than what was seen");
      answer.contradicted = before->note;
      return answer;
    }
    const bool is_larger = now.tree.size > then.tree.size;
    if (is_larger && incoming.from != then.tree.size) return answer;
    const std::vector<ledger::Hash> none;
    if (!extends(now.tree, then.tree, is_larger ? incoming.consistency : none)) {
      QUORATE_REACHED("cosigner: contradiction");
      answer.contradicted = before->note;
      return answer;
    }
  }
  if (!before || before->checkpoint != now) {
    QUORATE_CHECK(remember(opened.identity, now.origin, incoming.note));
  }
  answer.cosignature = sign_cosignature(now, origin_, cosigner, time_s);
  return answer;
}

Result<std::optional<Cosigner::StoredCheckpoint>> Cosigner::stored_checkpoint(
    const ed25519::Point& identity) {
  QUORATE_TRY(sql::Query query,
              store_.database().select("SELECT origin, note FROM cosigned WHERE identity = ?1",
                                       identity.bytes()));
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return std::optional<StoredCheckpoint>();
  StoredCheckpoint stored{{}, query.text(1)};
  auto checkpoint = open_note(stored.note, query.text(0), identity);
  if (!checkpoint) {
    return rewritten("what it cosigned of node " + to_hex(identity.bytes()) +
                     " is not signed by that node: " + checkpoint.error().message);
  }
  stored.checkpoint = std::move(*checkpoint);
  return std::optional<StoredCheckpoint>(std::move(stored));
}

Status Cosigner::remember(const ed25519::Point& identity, const std::string& origin,
                          const std::string& note) {
  QUORATE_INVARIANT(!store_.database().is_in_transaction());
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(
      store_.database().run("INSERT INTO cosigned (identity, origin, note) VALUES (?1, ?2, ?3) ON "
                            "CONFLICT (identity) DO UPDATE SET origin = ?2, note = ?3",
                            identity.bytes(), origin, note));
  return transaction.commit();
}

Result<std::vector<std::pair<Bytes, std::string>>> cosigned_origins(store::Store& store) {
  return store.database().all(sql::row_of<std::pair<Bytes, std::string>, Bytes, std::string>,
                              "SELECT identity, origin FROM cosigned ORDER BY identity");
}

}  // namespace quorate::ledger

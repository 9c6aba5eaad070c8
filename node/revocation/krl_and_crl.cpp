// Of which revocation list this node lets a KRL or a CRL be made.

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/revocation/list_index.h"
#include "node/revocation/trust_store.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"
#include "proto/statement/build_krl.h"
#include "proto/statement/x509.h"

namespace quorate::revocation {

using Build = std::function<Result<Bytes>()>;

// `key` is a hash of all that the result depends on. Any client can have a recipe made, so only
// `prepare` reads the list. It is called on the core's thread, while the statement is still there.
struct Recipe {
  containers::BackgroundJobs::Key key;
  std::function<Result<Build>()> prepare;
};

namespace {

// In bytes. Reading a list takes about a millisecond for each 50 KiB.
constexpr std::size_t longest_quick_list = std::size_t{64} * 1024;

Status check_is_only_newest(const std::vector<IndexedList>& stored,
                            const statement::Crl& requested) {
  if (stored.empty())
    return fail(
        Code::field_not_allowed,
        "this node holds no revocation list of root " + to_hex(requested.list_root) +
            ": if it does not trust that root, its operator must run `quorate-node list trust`");
  const std::string number = std::to_string(stored.front().contents.number);
  if (stored.size() > 1)
    return fail(Code::field_not_allowed, "this node holds several revocation lists of number " +
                                             number + ": `quorate revoke --renew` merges them");
  if (stored.front().contents.number != requested.number ||
      stored.front().document != requested.list_document)
    return fail(Code::field_not_allowed,
                "this node's newest list is " + number +
                    ", but the CRL request is based on a different revocation list; run `quorate "
                    "krl make` again, which brings the client and the nodes up to date");
  return Done{};
}

using Matters = std::function<bool(const RevocationEntry&)>;

// Else the revoked would be back with the first list of a second revocation root, or with a list
// that was signed beside another. `listed` are the entries of a list that was issued at `issued`.
Status check_lacks_nothing(const statement::Entries& listed, std::uint64_t issued,
                           const ListIndex& index, const statement::ListRoots& trusted,
                           std::uint64_t now_s, const Matters& matters) {
  for (const auto& [root_id, key] : trusted) {
    // A CRL leaves out those of its batches that had ended when the list was issued.
    const auto lacking = index.of(root_id).entries.select(listed, [&](auto stored, auto in_list) {
      return stored.until > now_s && in_list.on_newest <= issued;
    });
    const auto entry = std::ranges::find_if(lacking, matters);
    if (entry == lacking.end()) continue;
    if (const auto batch = batch_in(*entry)) return statement::missing_batch(batch->hash);
    const auto revoked = certificate_in(*entry);
    return fail(Code::field_not_allowed,
                "the revocation list to build from lacks " +
                    (revoked ? "certificate " + to_hex(revoked->serial)
                             : std::string(name(entry->type)) + " " + entry->value) +
                    ", which is on a list of root " + to_hex(root_id) +
                    ": `quorate revoke --renew` of this release copies it over");
  }
  return Done{};
}

Result<Bytes> built_by(const containers::BackgroundJobs& jobs, const Recipe& recipe) {
  if (const auto* built = jobs.find<Result<Bytes>>(recipe.key)) return *built;
  QUORATE_TRY(const Build build, recipe.prepare());
  return build();
}

std::optional<containers::BackgroundJob> job_for(containers::BackgroundJobs& jobs,
                                                 const Result<Recipe>& recipe) {
  if (!recipe || jobs.find<Result<Bytes>>(recipe->key) != nullptr) return std::nullopt;
  const Result<Build> build = recipe->prepare();
  if (!build) return std::nullopt;
  return jobs.job_for(recipe->key, *build);
}

}  // namespace

Result<Recipe> TrustStore::crl_recipe(const Statement& statement, const x509::Issuer& issuer) {
  const auto& requested = std::get<statement::Crl>(statement.body);
  QUORATE_CHECK(summary());
  QUORATE_CHECK(check_is_only_newest(index_->of(requested.list_root).newest, requested));
  const IndexedList& newest = index_->of(requested.list_root).newest.front();
  QUORATE_CHECK(check_fresh(newest.contents, now_s_));
  // Of its time nothing else counts, which may therefore stay out of the key.
  QUORATE_CHECK(check_fresh(newest.contents, statement.not_before));
  encoding::Writer inputs;
  inputs.u8(static_cast<std::uint8_t>(statement.kind)).raw(newest.document).raw(statement.root_id);
  inputs.blob(bytes_of(issuer.key.fingerprint())).blob(x509::encode(issuer.terms));
  for (const auto& [hash, batch] : index_->batches()) inputs.raw(hash);
  const auto prepare = [this, &statement, &requested, &issuer]() -> Result<Build> {
    QUORATE_TRY(ListRow list, Rows(*database_).list(requested.list_root, requested.list_document));
    return Build(
        [statement, issuer, payload = std::move(list.payload), batches = index_->batches()] {
          return statement::crl_to_be_signed(statement, issuer, payload, batches);
        });
  };
  return Recipe{encoding::sha256({inputs.bytes()}), prepare};
}

Result<Recipe> TrustStore::krl_recipe(const Statement& statement) {
  const auto& requested = std::get<statement::Krl>(statement.body);
  QUORATE_CHECK(summary());
  const std::vector<IndexedList>& stored = index_->of(statement.root_id).newest;
  const auto list = std::find_if(stored.begin(), stored.end(), [&](const IndexedList& candidate) {
    return candidate.contents.number == requested.number &&
           candidate.document == requested.list_document;
  });
  if (list == stored.end()) {
    return fail(
        Code::field_not_allowed,
        stored.empty()
            ? "number: this node holds no revocation list of this root to build the KRL from"
            : "number: this node's newest list is " +
                  std::to_string(stored.front().contents.number) +
                  ", but the KRL request is based on a different revocation list; run `quorate krl "
                  "make` again, which brings the client and the nodes up to date");
  }
  statement::RootKeys keys;
  QUORATE_TRY(const std::vector<statement::TrustRoot> named, bundle_roots());
  for (const statement::TrustRoot& root : named) {
    if (const auto root_id = root.root_id()) keys.emplace(*root_id, *root.key);
  }
  encoding::Writer inputs;
  inputs.u8(static_cast<std::uint8_t>(statement.kind)).raw(requested.list_document);
  for (const auto& [root_id, key] : keys) inputs.raw(root_id);  // which follows from the key
  const auto prepare = [this, &statement, &requested, keys]() -> Result<Build> {
    QUORATE_TRY(ListRow row, Rows(*database_).list(statement.root_id, requested.list_document));
    return Build([statement, payload = std::move(row.payload), keys] {
      return statement::krl_of(statement, payload, keys);
    });
  };
  return Recipe{encoding::sha256({inputs.bytes()}), prepare};
}

bool TrustStore::has_long_list() {
  if (!summary()) return false;
  for (const auto& [root_id, lists] : index_->roots()) {
    for (const IndexedList& list : lists.newest) {
      if (list.bytes > longest_quick_list || !list.batches.empty()) return true;
    }
  }
  return false;
}

std::optional<containers::BackgroundJob> TrustStore::job_for_crl(const Statement& statement,
                                                                 const x509::Issuer& issuer) {
  return job_for(built_, crl_recipe(statement, issuer));
}

std::optional<containers::BackgroundJob> TrustStore::job_for_krl(const Statement& statement) {
  return job_for(built_, krl_recipe(statement));
}

Result<Bytes> TrustStore::crl_to_be_signed(const Statement& statement, const x509::Issuer& issuer) {
  QUORATE_TRY(const Recipe recipe, crl_recipe(statement, issuer));
  QUORATE_TRY(const Summary* const known, summary());
  const RootLists& own = index_->of(std::get<statement::Crl>(statement.body).list_root);
  const auto is_for_this_crl = [&](const RevocationEntry& entry) {
    const auto batch = batch_in(entry);
    const auto revoked = certificate_in(entry);
    return is_clock_mark(entry) || (batch && batch->root_id == statement.root_id) ||
           (revoked && revoked->root_id == statement.root_id);
  };
  QUORATE_CHECK(check_lacks_nothing(own.entries, own.issued(), *index_, known->trusted_list_roots,
                                    now_s_, is_for_this_crl));
  return built_by(built_, recipe);
}

Result<Bytes> TrustStore::krl(const Statement& statement) {
  QUORATE_TRY(const Recipe recipe, krl_recipe(statement));
  QUORATE_TRY(const Summary* const known, summary());
  const RootLists& own = index_->of(statement.root_id);
  const Hash& document = std::get<statement::Krl>(statement.body).list_document;
  const auto& list = std::ranges::find(own.newest, document, &IndexedList::document)->contents;
  statement::Entries of_one;
  if (own.newest.size() > 1)
    of_one.add(list.entries, index_->batches(), statement::Entries::Age::newest);
  const auto is_for_sshd = [](const RevocationEntry& entry) {
    return entry.type == RevocationType::key || entry.type == RevocationType::serial;
  };
  QUORATE_CHECK(check_lacks_nothing(own.newest.size() > 1 ? of_one : own.entries, list.issued,
                                    *index_, known->trusted_list_roots, now_s_, is_for_sshd));
  return built_by(built_, recipe);
}

}  // namespace quorate::revocation

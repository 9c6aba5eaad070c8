#include "node/core/policy_in_force.h"

#include "crypto/base/printable.h"
#include "crypto/base/probe.h"
#include "node/core/rate_limits.h"
#include "proto/requester/people_parts.h"

namespace quorate::node {

namespace {

constexpr std::uint64_t max_replaced_bytes = std::uint64_t{4} << 20;

std::string people_of(const PolicyFiles& files, const policy::Policy& in_force) {
  return files.follow ? canonical_people(in_force.contents()) : in_force.people_json();
}

std::vector<std::string> texts_in(const std::vector<store::ErasableText>& stored) {
  std::vector<std::string> texts;
  texts.reserve(stored.size());
  for (const store::ErasableText& row : stored) texts.emplace_back(text_of(row.text));
  return texts;
}

}  // namespace

// Records the people in force, split into parts that the ledger refers to by salted hash. An
// unchanged part keeps its hash, so that it is not stored again at every start or change.
Status PolicyInForce::record_people(const std::string& people_json, const Now& now) {
  store::Texts texts(store_.database());
  QUORATE_TRY(std::vector<store::ErasableText> before, texts.people_in_force());
  std::erase_if(before, [](const store::ErasableText& row) {
    return ledger::salted_hash(row.salt, row.text) != row.salted_hash;
  });
  QUORATE_TRY(const auto replaced, texts.replaced_people(max_replaced_bytes));
  const std::size_t part_size =
      QUORATE_SOMETIMES("core: people in small parts") ? 256 : requester::part_size;
  const requester::PeopleChange change =
      requester::plan_change(people_json, texts_in(before), texts_in(replaced), part_size);

  std::map<std::string_view, const store::ErasableText*> stored;
  for (const store::ErasableText& row : before) stored.emplace(text_of(row.text), &row);
  TextSalter salter(journal_.salts());
  std::vector<store::ErasableText> parts;
  for (const std::string& text : change.parts) {
    const auto found = stored.find(text);
    if (found == stored.end()) salter.salted_hash(bytes_of(text));
    parts.push_back(found == stored.end() ? salter.texts().back() : *found->second);
  }
  QUORATE_TRY(const ledger::Tree tree, ledger_.tree());
  // The previous people are needed up to and including the first record of this change.
  QUORATE_CHECK(texts.keep_shared(store::Texts::Shared::people, parts, tree.size + 1));
  const bool are_whole =
      before.size() == 1 && parts.size() == 1 && before.front().text.size() <= requester::part_size;
  for (const std::size_t index : change.to_record) {
    const ledger::Hash& hash = parts[index].salted_hash;
    QUORATE_CHECK(
        journal_.people({are_whole ? before.front().salted_hash : hash, hash}, now.wall_ms));
  }
  return Done{};
}

// Records only the persons from index `first_person` on. Falls back to `record_people()` if they
// cannot be appended to the stored parts.
Status PolicyInForce::record_newcomers(std::size_t first_person, const Now& now) {
  const policy::Contents& contents = policy_.contents();
  if (first_person == contents.persons.size()) return Done{};
  store::Texts texts(store_.database());
  QUORATE_TRY(const auto newest, texts.newest_people());
  QUORATE_TRY(const auto replaced, texts.replaced_people(max_replaced_bytes));
  const auto parts = newest ? requester::plan_addition(canonical_people(contents, first_person),
                                                       std::string(text_of(newest->text)),
                                                       newest->count, texts_in(replaced))
                            : std::nullopt;
  if (!parts) return record_people(canonical_people(contents), now);
  QUORATE_TRY(const ledger::Tree tree, ledger_.tree());
  TextSalter salter(journal_.salts());
  for (const std::string& part : *parts) {
    const ledger::Hash hash = salter.salted_hash(bytes_of(part));
    QUORATE_CHECK(texts.add_shared(salter.texts().back(), tree.size + 1));
    QUORATE_CHECK(journal_.people({hash, hash}, now.wall_ms));
  }
  return Done{};
}

// Stores the text of each certificate profile, because a verdict contains only the profile's hash.
Status PolicyInForce::keep_profiles(const policy::Policy& policy, std::uint64_t from) {
  std::vector<store::ErasableText> texts;
  for (const std::string& json : policy.certificate_profiles()) {
    const ByteView bytes = bytes_of(json);
    texts.push_back({ledger::profile_hash(bytes), {}, Bytes(bytes.begin(), bytes.end())});
  }
  return store::Texts(store_.database()).keep_shared(store::Texts::Shared::profiles, texts, from);
}

PolicyInForce::Next::Next(PolicyFiles its_files, std::shared_ptr<StoredChanges> its_changes)
    : files(std::move(its_files)), stored(std::move(its_changes)) {
  if (stored) merged.emplace(files.policy, stored->set());
}

std::shared_ptr<StoredChanges> PolicyInForce::changes_for(const PolicyFiles& files) const {
  if (files.follow == files_.follow) return stored_;
  return files.follow ? std::make_shared<StoredChanges>(store_, *files.follow) : nullptr;
}

Status PolicyInForce::configure_providers(const PolicyFiles& files, const policy::Policy& policy) {
  std::vector<oidc::Issuer> issuers = files.follow ? policy.issuers() : files.issuers;
  // The local issuers come first, and only `files` has their absolute paths.
  for (std::size_t i = 0; i < files.issuers.size(); ++i)
    issuers.at(i).ca_file = files.issuers[i].ca_file;
  return providers_.configure(std::move(issuers), files.pinned_keys);
}

Status PolicyInForce::take(PolicyFiles files, const std::function<Status()>& write_extra,
                           const Now& now) {
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(refresh());
  std::shared_ptr<StoredChanges> stored = changes_for(files);
  if (stored) QUORATE_CHECK(stored->read());
  Next loaded(std::move(files), std::move(stored));
  const policy::Policy next = loaded.policy();
  if (next.policies() != policy().policies()) {
    QUORATE_CHECK(journal_.policy_change({policy().policies(), next.policies()}, now.wall_ms));
  }
  if (const std::string people = people_of(loaded.files, next);
      people != people_of(files_, policy_))
    QUORATE_CHECK(record_people(people, now));
  QUORATE_TRY(const ledger::Tree recorded, ledger_.tree());
  QUORATE_CHECK(keep_profiles(next, recorded.size));
  QUORATE_CHECK(write_extra());
  QUORATE_CHECK(journal_.seal());
  // Invalid pinned keys reject the whole policy, so they are checked before the commit.
  QUORATE_CHECK(configure_providers(loaded.files, next));
  // A commit that reports a disk error may still have taken effect, including the record of this
  // change. Unless it was rolled back, the new policy is therefore put in force. No request is
  // decided under it until the database has recovered.
  const sql::Database& database = store_.database();
  const std::uint64_t rolled_back = database.rolled_back();
  if (Status durable = transaction.commit(); !durable && database.rolled_back() != rolled_back) {
    QUORATE_CHECK(configure_providers(files_, policy_));
    return durable;
  }
  put_in_force(std::move(loaded));
  return Done{};
}

// This method must not read the database, because a replica may call it without holding the lock.
Status PolicyInForce::take_unrecorded(PolicyFiles files) {
  std::shared_ptr<StoredChanges> stored = changes_for(files);
  Next next(std::move(files), std::move(stored));
  QUORATE_CHECK(configure_providers(next.files, next.policy()));
  if (next.stored != stored_) mark_stale();
  put_in_force(std::move(next));
  return Done{};
}

Status PolicyInForce::record_at_start(std::uint64_t from, const Now& now) {
  QUORATE_CHECK(record_people(people_of(files_, policy_), now));
  return keep_profiles(policy(), from);
}

void PolicyInForce::put_in_force(Next next) {
  policy_ = next.policy();
  files_ = std::move(next.files);
  stored_ = std::move(next.stored);
  merged_ = std::move(next.merged);
  stale_issuers_.clear();
  if (stored_) note_merge();
}

void PolicyInForce::note_merge() {
  constexpr std::size_t max_alarms = 20;
  (void)stored_->take_changed_names();
  ++revision_;
  for (const auto& [name, problem] : merged_->problems()) {
    if (alarms_.size() < max_alarms && reported_problems_[name] != problem)
      alarms_.push_back(changes::display_name(name) + " is not applied as shared: " + problem);
  }
  reported_problems_ = merged_->problems();
}

Result<bool> PolicyInForce::merge_new_changes() {
  const std::set<std::string> names = stored_->take_changed_names();
  if (names.empty()) return true;
  if (merged_->add_newcomers(stored_->set(), names)) {
    note_merge();
    return true;
  }
  put_in_force({files_, stored_});
  QUORATE_CHECK(configure_providers(files_, policy_));
  return false;
}

Status PolicyInForce::refresh() {
  if (!is_stale()) return Done{};
  QUORATE_CHECK(stored_->read());
  QUORATE_CHECK(merge_new_changes());
  is_stale_ = false;
  return Done{};
}

std::optional<std::string> PolicyInForce::shared_operator(const ssh::PublicKey& key) const {
  const std::optional<std::string> person = policy_.person_of(key);
  return person && policy_.is_in_group(*person, changes::operators_group) ? person : std::nullopt;
}

Status PolicyInForce::check_follows(const changes::RootId& root) const {
  if (files_.follow == root) return Done{};
  return fail(Code::unknown_root,
              "this node does not follow that root for changes of people and policy");
}

Result<bool> PolicyInForce::take_changes(ByteView pack, const Now& now) {
  QUORATE_TRY(const changes::Pack decoded, changes::decode_pack(pack));
  QUORATE_CHECK(check_follows(decoded.root));
  QUORATE_CHECK(refresh());
  QUORATE_TRY(std::vector<changes::VerifiedChange> verified, stored_->set().verify(decoded));
  if (verified.empty()) return false;
  const ledger::Hash policies_before = policy_.policies();
  const std::size_t persons_before = policy_.contents().persons.size();
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  // At startup, the clock is checked against the last record. While the clock is behind, a client
  // must not be able to weaken that check by causing a record with an earlier time.
  QUORATE_TRY(const std::uint64_t last_record_ms, ledger_.last_record_ms());
  const Now recorded_at{std::max(now.wall_ms, last_record_ms), now.clocks};
  is_stale_ = true;  // memory is ahead of the database until the commit
  QUORATE_CHECK(stored_->add(std::move(verified)));
  QUORATE_TRY(const bool has_only_newcomers, merge_new_changes());
  QUORATE_CHECK(journal_.policy_change({policies_before, policy_.policies()}, recorded_at.wall_ms));
  if (has_only_newcomers) {
    QUORATE_CHECK(record_newcomers(persons_before, recorded_at));
  } else {
    QUORATE_CHECK(record_people(people_of(files_, policy_), recorded_at));
    QUORATE_TRY(const ledger::Tree recorded, ledger_.tree());
    QUORATE_CHECK(keep_profiles(policy_, recorded.size));
  }
  QUORATE_CHECK(journal_.seal());
  QUORATE_CHECK(transaction.commit());
  is_stale_ = false;
  return true;
}

void PolicyInForce::note_reload(const Status& status) {
  reload_error_ = status ? std::string() : status.error().message;
  // The message may quote the file, and is truncated because it must fit into every `Description`.
  constexpr std::size_t max_size = 4096;
  if (reload_error_.size() > max_size) reload_error_ = printable(reload_error_.substr(0, max_size));
}

std::vector<oidc::Fetch> PolicyInForce::take_fetches() {
  std::vector<oidc::Fetch> fetches = providers_.take_fetches();
  for (const oidc::Fetch& fetch : fetches) provider_fetches_[fetch.name].ticket = fetch.ticket;
  return fetches;
}

Status PolicyInForce::fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer,
                              const Now& now) {
  Status status = providers_.fetched(ticket, answer, ticks(now));
  for (auto& [issuer, fetch] : provider_fetches_) {
    if (fetch.ticket == ticket) fetch = {ticket, status ? "" : status.error().message, ticks(now)};
  }
  return status;
}

std::vector<std::string> PolicyInForce::failed_fetches(const Now& now) const {
  // The warning has to time out. Keys are fetched only when an ID token needs them, so there may be
  // no later fetch to clear it.
  constexpr std::uint64_t shown_ms = 10 * limits::minute_ms;
  std::vector<std::string> failures;
  for (const auto& [issuer, fetch] : provider_fetches_) {
    if (!fetch.failure.empty() && ticks(now) - fetch.failed_ms <= shown_ms)
      failures.push_back(fetch.failure);
  }
  return failures;
}

// An ID token with an unknown key cannot be verified, and may be forged. It therefore raises only a
// warning, which the issuer's next valid token clears.
void PolicyInForce::note_pinned_keys(const statement::Request& request, const Status& status,
                                     bool is_known, std::uint64_t now_ms) {
  const bool is_unknown = !status && status.error().code == Code::token_key_unknown;
  if (!is_unknown && (!is_known || stale_issuers_.empty())) return;
  for (const statement::Evidence& evidence : request.evidence) {
    if (evidence.type != statement::oidc_evidence) continue;
    const auto token = oidc::Token::parse(std::string(evidence.data.begin(), evidence.data.end()));
    const oidc::Issuer* const issuer = token ? providers_.issuer_of(*token) : nullptr;
    if (issuer == nullptr || !issuer->is_pinned()) continue;
    const bool has_key =
        providers_.find(*issuer, token->key_id, token->algorithm, now_ms) != nullptr;
    if (is_unknown && !has_key) stale_issuers_.insert(issuer->name);
    if (!is_unknown && has_key) stale_issuers_.erase(issuer->name);
  }
}

}  // namespace quorate::node

#include "node/core/policy_in_force.h"

#include "crypto/base/printable.h"
#include "crypto/base/probe.h"
#include "node/core/rate_limits.h"
#include "proto/requester/people_parts.h"

namespace quorate::node {

namespace {

std::vector<std::string> texts_in(const std::vector<store::ErasableText>& stored) {
  std::vector<std::string> texts;
  texts.reserve(stored.size());
  for (const store::ErasableText& one : stored) texts.emplace_back(text_of(one.text));
  return texts;
}

}  // namespace

// A text in force keeps its salted hash, so that neither a start nor a change stores it once more.
Status PolicyInForce::record_people(const std::string& people_json, const Now& now) {
  constexpr std::uint64_t max_replaced_bytes = std::uint64_t{4} << 20;
  store::Texts texts(store_.database());
  QUORATE_TRY(std::vector<store::ErasableText> before, texts.people_in_force());
  std::erase_if(before, [](const store::ErasableText& one) {
    return record::salted_hash(one.salt, one.text) != one.salted_hash;
  });
  QUORATE_TRY(const auto replaced, texts.replaced_people(max_replaced_bytes));
  const std::size_t part_size =
      QUORATE_SOMETIMES("core: people in small parts") ? 256 : requester::part_size;
  const requester::PeopleChange change =
      requester::plan_change(people_json, texts_in(before), texts_in(replaced), part_size);

  std::map<std::string_view, const store::ErasableText*> stored;
  for (const store::ErasableText& one : before) stored.emplace(text_of(one.text), &one);
  TextSalter salter(journal_.salts());
  std::vector<store::ErasableText> parts;
  for (const std::string& text : change.parts) {
    const auto found = stored.find(text);
    if (found == stored.end()) salter.salted_hash(bytes_of(text));
    parts.push_back(found == stored.end() ? salter.texts().back() : *found->second);
  }
  QUORATE_TRY(const ledger::Tree tree, ledger_.tree());
  // The first record of the change is the last that needs the people before it.
  QUORATE_CHECK(texts.keep_shared(store::Texts::Shared::people, parts, tree.size + 1));
  const bool are_whole =
      before.size() == 1 && parts.size() == 1 && before.front().text.size() <= requester::part_size;
  for (const std::size_t index : change.to_record) {
    const record::Hash& hash = parts[index].salted_hash;
    QUORATE_CHECK(
        journal_.people({are_whole ? before.front().salted_hash : hash, hash}, now.wall_ms));
  }
  return Done{};
}

// Verdicts have a profile's hash.
Status PolicyInForce::keep_profiles(const policy::Policy& policy, std::uint64_t from) {
  std::vector<store::ErasableText> texts;
  for (const std::string& json : policy.certificate_profiles()) {
    const ByteView bytes = bytes_of(json);
    texts.push_back({record::profile_hash(bytes), {}, Bytes(bytes.begin(), bytes.end())});
  }
  return store::Texts(store_.database()).keep_shared(store::Texts::Shared::profiles, texts, from);
}

Status PolicyInForce::take(PolicyFiles files, const std::function<Status()>& beside,
                           const Now& now) {
  const policy::Policy& next = files.policy;
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  if (next.policies() != policy().policies()) {
    QUORATE_CHECK(journal_.policy_change({policy().policies(), next.policies()}, now.wall_ms));
  }
  if (next.people_json() != policy().people_json())
    QUORATE_CHECK(record_people(next.people_json(), now));
  QUORATE_TRY(const ledger::Tree recorded, ledger_.tree());
  QUORATE_CHECK(keep_profiles(next, recorded.size));
  QUORATE_CHECK(beside());
  QUORATE_CHECK(journal_.seal());
  // Keys that are pinned and broken refuse the whole policy, before anything of it is written.
  QUORATE_CHECK(providers_.configure(files.issuers, files.pinned_keys));
  // A commit that fails with the disk may stand, and with it the record of the change: then the new
  // policy is in force, and nothing is judged by it before the database has recovered.
  const store::Database& database = store_.database();
  const std::uint64_t rolled_back = database.rolled_back();
  if (Status durable = transaction.commit(); !durable && database.rolled_back() != rolled_back) {
    QUORATE_CHECK(providers_.configure(files_.issuers, files_.pinned_keys));
    return durable;
  }
  put_in_force(std::move(files));
  return Done{};
}

Status PolicyInForce::take_unrecorded(PolicyFiles files) {
  QUORATE_CHECK(providers_.configure(files.issuers, files.pinned_keys));
  put_in_force(std::move(files));
  return Done{};
}

Status PolicyInForce::record_at_start(std::uint64_t from, const Now& now) {
  QUORATE_CHECK(record_people(policy().people_json(), now));
  return keep_profiles(policy(), from);
}

void PolicyInForce::put_in_force(PolicyFiles files) {
  files_ = std::move(files);
  stale_issuers_.clear();
}

void PolicyInForce::note_reload(const Status& taken) {
  trouble_ = taken ? std::string() : taken.error().message;
  // It may quote the file, and must fit into every description of this node.
  constexpr std::size_t longest = 4096;
  if (trouble_.size() > longest) trouble_ = printable(trouble_.substr(0, longest));
}

std::vector<oidc::Fetch> PolicyInForce::take_fetches() {
  std::vector<oidc::Fetch> fetches = providers_.take_fetches();
  for (const oidc::Fetch& fetch : fetches) provider_fetches_[fetch.name].ticket = fetch.ticket;
  return fetches;
}

Status PolicyInForce::fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer,
                              const Now& now) {
  Status taken = providers_.fetched(ticket, answer, ticks(now));
  for (auto& [issuer, fetch] : provider_fetches_) {
    if (fetch.ticket == ticket) fetch = {ticket, taken ? "" : taken.error().message, ticks(now)};
  }
  return taken;
}

std::vector<std::string> PolicyInForce::failed_fetches(const Now& now) const {
  // A provider is asked only when a token needs it, so nothing else would end the warning.
  constexpr std::uint64_t shown_ms = 10 * limits::minute_ms;
  std::vector<std::string> failures;
  for (const auto& [issuer, fetch] : provider_fetches_) {
    if (!fetch.failure.empty() && ticks(now) - fetch.failed_ms <= shown_ms)
      failures.push_back(fetch.failure);
  }
  return failures;
}

// A token under an unknown key can't be verified, and may be made up. So it is only a warning, which
// the issuer's next good token ends.
void PolicyInForce::note_pinned_keys(const request::Request& request, const Status& judged,
                                     bool is_known, std::uint64_t now_ms) {
  const bool is_unknown = !judged && judged.error().code == Code::token_key_unknown;
  if (!is_unknown && (!is_known || stale_issuers_.empty())) return;
  for (const request::Evidence& evidence : request.evidence) {
    if (evidence.type != request::oidc) continue;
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

#include "client/gateway/server/refresher.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <utility>

#include "client/home/trust_folder.h"
#include "client/operations/access/quorum_access.h"
#include "crypto/base/hex.h"
#include "platform/os/clock.h"
#include "platform/os/open_file.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/attestation/policy_lint.h"
#include "proto/io/https_client.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::gateway {
namespace {

std::string bundle_file(std::uint64_t version) { return home::TrustFolder("").bundle(version); }

constexpr auto fetch_within = std::chrono::seconds(10);
constexpr auto pause_without_list = std::chrono::seconds(15);  // that we know to exist
constexpr std::size_t largest_file = std::size_t{2} << 20;     // of an envelope, or a policy
constexpr std::size_t max_steps = 1000;                        // of a chain, in one look

Result<std::string> read_file(const std::string& path) {
  return read_path(path, largest_file, Pipes::refused);
}

std::uint64_t newest_version(const TrustTracker& trust) {
  const auto& links = trust.chain().links();
  return links.empty() ? 0 : links.back().contents.version;
}

}  // namespace

Refresher::Refresher(const Config& config, std::filesystem::path folder, Log log)
    : config_(config), folder_(std::move(folder)), log_(std::move(log)) {
  if (config.trust) trust_.emplace(config.trust->first);
}

Refresher::~Refresher() { stop(); }

void Refresher::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void Refresher::hurry() {
  const std::lock_guard lock(mutex_);
  is_hurried_ = true;
  changed_.notify_all();
}

void Refresher::saw(const Record& record) {
  if (!record.decision.access) return;  // nobody vouched for it
  const std::lock_guard lock(mutex_);
  if (record.decision.access->rev_number <= named_list_) return;
  named_list_ = record.decision.access->rev_number;
  changed_.notify_all();
}

Result<std::string> Refresher::read_trust(const std::string& name) {
  if (config_.trust->url.empty()) {
    return read_file((folder_ / config_.trust->folder / name).string());
  }
  const std::string& ca = config_.trust->ca_file;
  io::Connection connection(ca.empty() ? ca : (folder_ / ca).string(),
                            io::Connection::Clock::now() + fetch_within, is_stopping_);
  QUORATE_TRY(io::Page page, connection.get(config_.trust->url + name, largest_file));
  return std::move(page.body);
}

Status Refresher::read_policy() {
  QUORATE_TRY(std::string text, read_file((folder_ / config_.policy_file).string()));
  policy_ = {std::move(text), {}};
  return Done{};
}

// Once for each reading of the policy: a file that somebody is writing must not count before he
// says so. Relative to the policy, which need not stand beside gateway.toml.
Result<std::string> Refresher::read_beside_policy(const std::string& path) {
  const auto known = policy_.files.find(path);
  if (known != policy_.files.end()) return known->second;
  const std::filesystem::path beside = (folder_ / config_.policy_file).parent_path();
  QUORATE_TRY(std::string text, read_file((beside / path).string()));
  return policy_.files.try_emplace(path, std::move(text)).first->second;
}

Result<std::shared_ptr<const TrustState>> Refresher::know() {
  const PolicySource source{policy_.text, (folder_ / config_.policy_file).string(),
                            [this](const std::string& path) { return read_beside_policy(path); }};
  return TrustState::of(config_, source, trust_ ? &*trust_ : nullptr, confirmation_);
}

void Refresher::TrustUpdates::add(TrustUpdates later) {
  std::move(later.bundles.begin(), later.bundles.end(), std::back_inserter(bundles));
  std::move(later.lists.begin(), later.lists.end(), std::back_inserter(lists));
  std::move(later.batches.begin(), later.batches.end(), std::back_inserter(batches));
}

// Not while every refresh finds the same: a web server may be down for hours.
void Refresher::complain(const std::string& message) {
  if (complaints_.insert(message).second && !earlier_complaints_.contains(message)) log_(message);
}

void Refresher::take(Kind kind, const std::string& name, const std::string& text,
                     TrustUpdates& update) {
  const bool was_split = trust_->chain().split().has_value();
  const auto accepted = trust_->take(kind, text);
  // The other half is kept as well, so that a restart finds the split again.
  if (!was_split && trust_->chain().split()) update.bundles.push_back(text);
  if (!accepted) return complain(name + ": " + accepted.error().message);
  if (*accepted == TrustTracker::Taken::nothing) return;
  (kind == Kind::bundle ? update.bundles : update.lists).push_back(text);
  log_("took " + name +
       (kind == Kind::bundle ? ", version " + std::to_string(newest_version(*trust_))
                             : ", number " + std::to_string(trust_->lists()->number())));
}

// Where to begin only the operator's hash says.
bool Refresher::is_first(const std::string& text) const {
  const auto envelope = attestation::parse_envelope(bytes_of(text), attestation::bundle_form);
  return envelope && statement::bundle_hash(envelope->payload) == trust_->chain().first();
}

// bundle.json alone, where it is the next one; else every version between.
void Refresher::poll_bundles(TrustUpdates& update) {
  const auto newest = read_trust("bundle.json");
  has_fetch_failed_ = !newest && (!config_.trust->url.empty() || !config_.trust->quorum.empty());
  if (!newest) return complain(newest.error().message);
  const auto envelope = attestation::parse_envelope(bytes_of(*newest), attestation::bundle_form);
  const auto bundle = envelope ? statement::parse_bundle(envelope->payload)
                               : Result<statement::BundleContents>(Unexpected(envelope.error()));
  if (!bundle) return complain("bundle.json: " + bundle.error().message);
  std::uint64_t begin = newest_version(*trust_) + 1;
  // A home that joined late lacks the earliest bundles, and so does a folder that it publishes.
  if (begin == 1 && bundle->version > 1 && !read_trust(bundle_file(1))) {
    begin = bundle->version;
    for (auto text = newest; begin > 1 && !is_first(*text);) {
      // These are not verified yet, so a server could invent any number of them.
      if (!config_.trust->url.empty() && bundle->version - begin == max_steps)
        return complain(
            "[trust] `first` is not among the recent bundles; give the hash of a newer one");
      text = read_trust(bundle_file(--begin));
      if (!text) return complain(text.error().message);
    }
  }
  for (std::uint64_t next = begin; next < bundle->version && next - begin < max_steps; ++next) {
    const std::string name = bundle_file(next);
    const auto text = read_trust(name);
    if (!text) return complain(text.error().message);
    if (newest_version(*trust_) == 0 && !is_first(*text)) continue;
    take(Kind::bundle, name, *text, update);
    if (newest_version(*trust_) < next) return;  // it was not taken, and take() said why
  }
  take(Kind::bundle, "bundle.json", *newest, update);
}

Status Refresher::fetch_batch(const statement::Hash& hash, TrustUpdates& update) {
  const std::string name = "batch-" + to_hex(hash);
  QUORATE_TRY(const std::string text, read_trust(name));
  if (statement::batch_hash(bytes_of(text)) != hash)
    return fail(Code::malformed,
                name +
                    " is damaged: this batch of revocations does not have the hash in its name; "
                    "publish an intact copy where the gateway fetches it");
  const auto accepted = trust_->take_batch(bytes_of(text));
  if (!accepted) return fail(accepted.error().code, name + ": " + accepted.error().message);
  if (*accepted == TrustTracker::Taken::nothing) return Done{};
  update.batches.push_back(to_hex(bytes_of(text)));
  log_("took " + name);
  return Done{};
}

// One failure ends the look for its root: a server that hangs must not cost a timeout for each
// batch.
void Refresher::poll_batches(TrustUpdates& update) {
  std::set<statement::RootId> failed;
  std::string reason;
  for (const statement::BatchName& name : lacking_batches()) {
    if (failed.contains(name.root_id)) continue;
    const Status fetched = fetch_batch(name.hash, update);
    if (fetched) continue;
    failed.insert(name.root_id);
    reason += fetched.error().message + ": no client certificate of the root " +
              to_hex(name.root_id) + " is let in; ";
  }
  if (!reason.empty()) complain(reason + "`quorate trust update --to DIR` writes the batches");
}

Refresher::TrustUpdates Refresher::poll_trust() {
  TrustUpdates update;
  if (!trust_) return update;
  poll_bundles(update);
  if (trust_->lists() == nullptr || !config_.needs_revocation) return update;
  if (const auto list = read_trust("revocation.json")) {
    take(Kind::list, "revocation.json", *list, update);
  } else {
    complain(list.error().message);
  }
  poll_batches(update);
  return update;
}

Refresher::TrustUpdates Refresher::poll_nodes_and_files() {
  if (!trust_ || config_.trust->quorum.empty()) return poll_trust();
  const std::uint64_t requested_s = unix_s();
  const auto fetched =
      operations::fetch_for_gateway(folder_ / config_.trust->quorum, config_.trust->first);
  TrustUpdates update = poll_trust();
  if (!fetched) {
    complain("the nodes don't confirm the revocation list: " + fetched.error().what);
    return update;
  }
  // Nodes that are absent now may have shown more before.
  statement::Entries all;
  all.add(fetched->entries, {}, statement::Entries::Age::newest);
  if (update.lists.empty() || !fetched->is_confirmed)
    all.add(confirmation_.entries, {}, statement::Entries::Age::newest);
  confirmation_.entries = all.select({}, [&](statement::EntryExpiry ends, statement::EntryExpiry) {
    return ends.until > requested_s;
  });
  if (fetched->is_confirmed && trust_->lists() != nullptr &&
      trust_->lists()->number() >= fetched->list_number &&
      trust_->chain().links().back().hash == fetched->bundle) {
    confirmation_.time_s = requested_s;
  } else {
    complain(
        "too few nodes confirm the revocation list; sessions stop an hour after the last "
        "confirmation. Check that this machine reaches them; `quorate doctor` shows an operator "
        "which are down");
  }
  return update;
}

// What can't be kept stays in `unkept_`, for the next time.
Status Refresher::keep(Memory& memory) {
  QUORATE_CHECK(memory.keep(Memory::Trust::bundle, unkept_.bundles));
  unkept_.bundles.clear();
  QUORATE_CHECK(memory.keep(Memory::Trust::list, unkept_.lists));
  unkept_.lists.clear();
  QUORATE_CHECK(memory.keep(Memory::Trust::list_batch, unkept_.batches));
  unkept_.batches.clear();
  return Done{};
}

Result<std::shared_ptr<const TrustState>> Refresher::begin(Memory& memory) {
  QUORATE_CHECK(read_policy());
  if (trust_) {
    QUORATE_TRY(const auto bundles, memory.kept(Memory::Trust::bundle));
    for (const std::string& text : bundles) {
      // Another `first` in gateway.toml begins another chain; what was kept is then of no use.
      if (const auto accepted = trust_->take_again(Kind::bundle, text); !accepted)
        complain(accepted.error().message);
    }
    QUORATE_TRY(const auto lists, memory.kept(Memory::Trust::list));
    for (const std::string& text : lists) {
      if (const auto accepted = trust_->take_again(Kind::list, text); !accepted)
        complain(accepted.error().message);
    }
    QUORATE_TRY(const auto batches, memory.kept(Memory::Trust::list_batch));
    // One that is damaged counts as missing, and is fetched again.
    for (const std::string& text : batches)
      (void)trust_->take_batch(from_hex(text).value_or(Bytes()));
  }
  unkept_ = poll_nodes_and_files();
  QUORATE_CHECK(keep(memory));
  auto trust_state = know();
  if (trust_state) warn_of((*trust_state)->policy);
  if (!trust_state && has_fetch_failed_ && trust_->chain().links().empty()) {
    // A first start, perhaps before the network: the service is to try again.
    const auto needs_bundle = attestation::Policy::needs_bundle(policy_.text, config_.policy_file);
    if (needs_bundle && *needs_bundle) return fail(Code::io, trust_state.error().message);
  }
  return trust_state;
}

Result<std::shared_ptr<const TrustState>> Refresher::peek() {
  QUORATE_CHECK(read_policy());
  poll_trust();
  return know();
}

void Refresher::follow(Gateway& gateway) {
  thread_ = std::thread([this, &gateway] { run(gateway); });
}

void Refresher::run(Gateway& gateway) {
  const std::chrono::seconds usual(trust_ ? config_.trust->refresh_s : 86'400);
  std::uint64_t looked_for = 0;  // the highest number of a list
  bool lacks_batch = !lacking_batches().empty();
  std::unique_lock lock(mutex_);
  while (!is_stopping_) {
    const bool is_behind = lacks_batch || lacks_list(named_list_);
    const auto pause = is_behind ? std::min(usual, pause_without_list) : usual;
    changed_.wait_for(lock, pause, [&] {
      return is_stopping_ || is_hurried_ || (named_list_ > looked_for && lacks_list(named_list_));
    });
    if (is_stopping_) return;
    const bool is_hurried = std::exchange(is_hurried_, false);
    looked_for = named_list_;
    lock.unlock();
    refresh(gateway, is_hurried);
    lacks_batch = !lacking_batches().empty();
    lock.lock();
  }
}

bool Refresher::lacks_list(std::uint64_t number) const {
  return trust_ && trust_->lists() != nullptr && config_.needs_revocation &&
         number > trust_->lists()->number();
}

std::vector<statement::BatchName> Refresher::lacking_batches() const {
  if (!trust_ || !config_.needs_revocation) return {};
  return trust_->lacking_batches(config_.tls_roots);
}

void Refresher::refresh(Gateway& gateway, bool is_hurried) {
  earlier_complaints_ = std::exchange(complaints_, {});
  const PolicyText before = policy_;
  bool is_read = false;
  if (is_hurried) {
    const Status read = read_policy();
    if (!read) log_("reload: the policy before stays in force: " + read.error().message);
    is_read = read.has_value();
  }
  TrustUpdates update = poll_nodes_and_files();
  const bool is_new_record = !update.is_empty() || (trust_ && !config_.trust->quorum.empty());
  unkept_.add(std::move(update));
  if (!unkept_.is_empty()) {
    // Durable first, else a restart would go back behind what was decided on. But whoever was
    // revoked is out though the disk is full.
    const Status stored = gateway.with_memory([this](Memory& memory) { return keep(memory); });
    if (!stored) complain("bundles and lists could not be saved yet: " + stored.error().message);
  }
  if (is_hurried || is_new_record) learn(gateway, is_read ? &before : nullptr);
}

void Refresher::warn_of(const attestation::Policy& policy) {
  for (const std::string& note : attestation::unnamed_persons(policy)) log_("policy: " + note);
}

// `before`: the policy to go back to, where there is a new one that does not load.
void Refresher::learn(Gateway& gateway, const PolicyText* before) {
  auto trust_state = know();
  const bool is_split = trust_ && trust_->chain().split();
  const bool is_reloaded = trust_state && before != nullptr;
  if (is_reloaded) warn_of((*trust_state)->policy);
  if (!trust_state && before != nullptr && !is_split) {
    log_("reload: the policy before stays in force: " + trust_state.error().message);
    policy_ = *before;
    trust_state = know();  // with the lists and bundles of today
  }
  // What was known before would let in those whom today's trust does not.
  if (!trust_state) complain("nobody is let in: " + trust_state.error().message);
  gateway.learn(trust_state ? *std::move(trust_state) : nullptr);
  if (is_reloaded) log_("reloaded");
}

}  // namespace quorate::gateway

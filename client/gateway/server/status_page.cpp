#include "client/gateway/server/status_page.h"

#include "platform/text/joined.h"
#include "proto/status/page.h"
#include "version.h"

namespace quorate::gateway {
namespace {

std::uint64_t now_ms() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(since).count());
}

std::vector<status::Document> documents_of(const TrustState& trust_state) {
  std::vector<status::Document> found;
  const auto* const bundles = std::get_if<attestation::KnownBundles>(&trust_state.bundles);
  if (bundles != nullptr && !bundles->hashes.empty()) {
    found.push_back(
        {status::Document::Kind::bundle, bundles->hashes.rbegin()->first, bundles->expires_s});
  }
  if (trust_state.revocations) {
    found.push_back({status::Document::Kind::revocation, trust_state.revocations->number(),
                     trust_state.revocations->next_update()});
  }
  return found;
}

}  // namespace

Result<StatusSettings> StatusSettings::read(settings::Section& section, const home::Path& folder) {
  StatusSettings settings;
  QUORATE_TRY(const std::optional<std::string> listen, section.text_if_present("listen"));
  if (listen) {
    const auto address = home::parse_address(*listen);
    if (!address) return section.expected("listen", "HOST:PORT, as in \"127.0.0.1:9202\"");
    settings.listen = *address;
  }
  QUORATE_TRY(const std::vector<std::string> quorums, section.texts("quorums"));
  for (const std::string& home : quorums) settings.quorums.push_back(folder / home);
  QUORATE_TRY(settings.every_s, section.duration_s_or("every", settings.every_s));
  if (settings.every_s == 0) return section.expected("every", "at least a second");
  QUORATE_CHECK(section.finish());
  return settings;
}

Result<std::unique_ptr<StatusPage>> StatusPage::open(const StatusSettings& settings,
                                                     std::string name, Knows knows) {
  std::unique_ptr<Quorums> quorums;
  if (!settings.quorums.empty()) {
    QUORATE_TRY(quorums, Quorums::watch(settings.quorums, std::chrono::seconds(settings.every_s)));
  }
  return std::unique_ptr<StatusPage>(
      new StatusPage(std::move(name), std::move(knows), std::move(quorums)));
}

StatusPage::StatusPage(std::string name, Knows knows, std::unique_ptr<Quorums> quorums)
    : name_(std::move(name)),
      knows_(std::move(knows)),
      quorums_(std::move(quorums)),
      started_ms_(now_ms()),
      endpoint_([this](const status::Endpoint::Tell& tell) { tell(overview()); },
                status::Endpoint::For::loopback) {}

// A route for what is below it may be for others.
void StatusPage::answer(web::Request request, Reply reply) {
  if (request.path != path) return reply({404, "text/plain; charset=utf-8", "no such page\n", {}});
  reply({200, "text/html; charset=utf-8", status::page(overview()), status::page_headers()});
}

void StatusPage::saw(const Record& record) {
  const bool is_allowed = record.decision.is_allowed();
  count({record.time_s * 1000, is_allowed ? status::Outcome::allowed : status::Outcome::refused,
         is_allowed ? "" : std::string(attestation::name(record.decision.reason)),
         joined(record.decision.vouched())});
}

void StatusPage::turned_away() { count({now_ms(), status::Outcome::refused, "unavailable", ""}); }

// Only its memory and its log raise any.
void StatusPage::alarm(const std::string& what) {
  const std::lock_guard lock(mutex_);
  disk_problem_ = what;
}

void StatusPage::count(status::Decision decision) {
  const std::lock_guard lock(mutex_);
  tally_.count(std::move(decision), std::nullopt);
}

status::Overview StatusPage::overview() const {
  status::Overview overview;
  overview.name = name_;
  overview.about = "access gateway";
  overview.version = std::string(version);
  overview.now_ms = now_ms();
  overview.started_ms = started_ms_;
  if (const auto trust_state = knows_()) overview.documents = documents_of(*trust_state);
  if (quorums_) {
    Quorums::Seen seen = quorums_->seen();
    overview.roots = std::move(seen.roots);
    overview.nodes = std::move(seen.nodes);
    overview.extras.causes = std::move(seen.causes);
  }
  const std::lock_guard lock(mutex_);
  overview.tally = tally_;
  overview.disk_problem = disk_problem_;
  return overview;
}

}  // namespace quorate::gateway

#include "node/policy/policy.h"

#include "node/policy/acme_rules.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "node/policy/selection.h"
#include "proto/acme/account.h"
#include "proto/layout/sha256.h"
#include "proto/statement/kinds.h"

namespace quorate::policy {

namespace {

using ReadSection = Status (*)(Section&, Contents&);

Status read_each(Section& file, std::string_view key, ReadSection read, Contents& contents) {
  // Each issuer and each profile is compared with all before it.
  const bool is_people = key == "person" || key == "group";
  QUORATE_TRY(std::vector<Section> sections,
              file.sections(key, is_people ? settings::most_sections : settings::usual_sections));
  for (Section& section : sections) QUORATE_CHECK(read(section, contents));
  return Done{};
}

// In the order of docs/reference/protocol.md: the first that fails is the answer, so that two nodes with one
// policy refuse alike.
Check first_breach(const Case& asked) {
  const Rules* rules = asked.profile.rules.get();
  Check wrong = check_life(asked);
  if (!wrong) wrong = check_evidence(asked);
  if (!wrong && rules != nullptr) wrong = rules->check_before_limits(asked);
  if (!wrong) wrong = check_limits(asked);
  if (!wrong) wrong = check_hours(asked);
  if (!wrong && rules != nullptr) wrong = rules->check_after_limits(asked);
  if (!wrong) wrong = check_fresh_list(asked);
  if (!wrong && rules != nullptr) wrong = rules->check_last(asked);
  if (!wrong) wrong = check_acme_names(asked);
  return wrong;
}

std::string place(const Contents& contents, std::size_t line, const std::string& key) {
  if (line == 0) return contents.file + ": no profile";
  return contents.file + ":" + std::to_string(line) + ": " + key;
}

}  // namespace

Result<Policy> Policy::load(std::string_view text, const std::string& file) {
  QUORATE_TRY(Section section, Section::parse(text, file));
  auto contents = std::make_shared<Contents>();
  contents->file = file;
  QUORATE_CHECK(section.integer("version", 1, 1));
  QUORATE_CHECK(read_each(section, "issuer", read_issuer, *contents));
  QUORATE_CHECK(read_each(section, "person", read_person, *contents));
  QUORATE_CHECK(read_each(section, "group", read_group, *contents));
  QUORATE_CHECK(read_each(section, "profile", read_profile, *contents));
  QUORATE_CHECK(section.finish());
  contents->people_json = canonical_people(*contents);
  contents->file_hash = layout::sha256({bytes_of(text)});
  return Policy(std::move(contents));
}

Policy Policy::none() {
  auto contents = std::make_shared<Contents>();
  contents->people_json = canonical_people(*contents);
  return Policy(std::move(contents));
}

std::optional<std::string> Policy::person_of(const ssh::PublicKey& key) const {
  const auto found = contents_->keys.find(key);
  if (found == contents_->keys.end()) return std::nullopt;
  return found->second;
}

std::string Policy::person_of_token(const std::string& issuer, const std::string& subject) const {
  const auto found = contents_->subjects.find(Subject{issuer, subject});
  return found == contents_->subjects.end() ? issuer + ":" + subject : found->second;
}

std::string Policy::person_of_account(const std::string& thumb) const {
  const auto found = contents_->accounts.find(thumb);
  return found == contents_->accounts.end() ? std::string(acme::requester_prefix) + thumb
                                            : found->second;
}

const AcmeRules* Policy::acme_rules(std::string_view root, std::string_view profile) const {
  const Profile* found = contents_->profile(root, profile);
  return found != nullptr && found->acme ? &*found->acme : nullptr;
}

const std::vector<oidc::Issuer>& Policy::issuers() const { return contents_->issuers; }
const std::string& Policy::people_json() const { return contents_->people_json; }
const record::Hash& Policy::file_hash() const { return contents_->file_hash; }

Decision Policy::judge(const Facts& facts, const Limits& limits) const {
  Decision decision;
  if (contents_->file.empty()) {
    decision.status = fail(Code::requester_not_allowed,
                           "this node has no policy.toml; without one it signs nothing");
    decision.rule = "no policy.toml";
    return decision;
  }
  const Selection selection = select(*contents_, facts);
  if (selection.profile == nullptr) {
    decision.status = tl::unexpected(selection.error);
    decision.rule = place(*contents_, selection.line, "requester");
    return decision;
  }
  const Profile& profile = *selection.profile;
  decision.profile = profile.hash;
  decision.profile_name = profile.name;
  const Case asked{*contents_, profile, facts, limits};
  Check wrong = first_breach(asked);
  if (!wrong) {
    Approvals approvals = check_approvals(asked);
    decision.approvals = std::move(approvals.counted);
    wrong = std::move(approvals.lacking);
  }
  if (wrong) {
    decision.status = tl::unexpected(wrong->error);
    decision.rule = place(*contents_, wrong->line, wrong->key);
    return decision;
  }
  decision.charges = charges(asked);
  decision.status = Done{};
  decision.rule = place(*contents_, profile.line, "profile " + profile.name);
  return decision;
}

std::vector<AccessProfile> Policy::access_profiles() const {
  std::vector<AccessProfile> out;
  std::size_t size = 0;
  for (const Profile& profile : contents_->profiles) {
    if (profile.kind != statement::Kind::access) continue;
    std::string json = canonical_json(profile);
    size += json.size();
    if (out.size() == access_profiles_limit || size > access_profiles_size_limit) break;
    out.push_back({profile.root, std::move(json)});
  }
  return out;
}

std::vector<std::string> Policy::certificate_profiles() const {
  std::vector<std::string> out;
  for (const Profile& profile : contents_->profiles) {
    if (info_of(profile.kind).is_certificate) out.push_back(canonical_json(profile));
  }
  return out;
}

record::Hash Policy::policies() const {
  std::vector<std::pair<std::string, record::Hash>> hashes;
  for (const Profile& profile : contents_->profiles) {
    hashes.emplace_back(profile.name, profile.hash);
  }
  return record::policies_hash(std::move(hashes));
}

}  // namespace quorate::policy

#include "node/policy/policy.h"

#include <algorithm>

#include "node/policy/acme_rules.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "node/policy/selection.h"
#include "platform/text/strings.h"
#include "proto/acme/order.h"
#include "proto/encoding/sha256.h"
#include "proto/statement/kinds.h"

namespace quorate::policy {

namespace {

struct ParsedFile {
  std::string name;
  Section top;
};

Result<std::vector<ParsedFile>> parse_all(std::string_view text, const std::string& file,
                                          const DropIns& drop_ins) {
  std::vector<ParsedFile> files;
  QUORATE_TRY(Section first, Section::parse(text, file));
  QUORATE_CHECK(first.integer("version", 1, 1));
  files.push_back({file, std::move(first)});
  for (const Source& source : drop_ins.policies) {
    QUORATE_TRY(Section top, Section::parse(source.text, source.file));
    if (top.has("version")) QUORATE_CHECK(top.integer("version", 1, 1));
    files.push_back({source.file, std::move(top)});
  }
  return files;
}

using ReadSection = Status (*)(Section&, const std::string& file, Contents&);

// One type of section from all files, so that a section may name what any file defines.
Status read_each(std::vector<ParsedFile>& files, const std::string& key, ReadSection read,
                 Contents& contents) {
  // Each issuer and each profile is compared with all before it.
  const bool is_people = key == "person" || key == "group";
  const std::size_t max_sections =
      is_people ? settings::max_section_count : settings::usual_sections;
  std::size_t count = 0;
  for (ParsedFile& file : files) {
    QUORATE_TRY(std::vector<Section> sections, file.top.sections(key, max_sections));
    count += sections.size();
    if (count > max_sections)
      return file.top.expected(
          key, "at most " + std::to_string(max_sections) + " sections in all files");
    for (Section& section : sections) QUORATE_CHECK(read(section, file.name, contents));
  }
  return Done{};
}

Status read_files(std::vector<ParsedFile>& files, std::span<const config::PersonFile> people,
                  Contents& contents) {
  QUORATE_CHECK(read_each(files, "issuer", read_issuer, contents));
  QUORATE_CHECK(read_each(files, "person", read_person, contents));
  for (const config::PersonFile& person : people) QUORATE_CHECK(add_person(person, contents));
  QUORATE_CHECK(read_each(files, "group", read_group, contents));
  for (const config::PersonFile& person : people) QUORATE_CHECK(join_groups(person, contents));
  QUORATE_CHECK(read_each(files, "profile", read_profile, contents));
  QUORATE_CHECK(read_each(files, "successor", read_successor, contents));
  const settings::NameList of_node = {"client", "custody", "memory", "validation", "web"};
  for (const ParsedFile& file : files) {
    const std::vector<std::string> keys = file.top.keys();
    if (const auto key = std::ranges::find_first_of(keys, of_node); key != keys.end())
      return file.top.expected(*key, "no such section here: it belongs in node.toml");
    QUORATE_CHECK(file.top.finish());
  }
  QUORATE_CHECK(settle_successors(contents));
  return settle_logins(contents);
}

// In the order of docs/protocol/README.md: the first that fails is the answer, so that two nodes
// with one policy refuse alike.
Check first_breach(const Case& context) {
  const Rules* rules = context.profile.rules.get();
  Check violation = check_lifetime(context);
  if (!violation) violation = check_evidence(context);
  if (!violation && rules != nullptr) violation = rules->check_before_limits(context);
  if (!violation) violation = check_limits(context);
  if (!violation) violation = check_hours(context);
  if (!violation && rules != nullptr) violation = rules->check_after_limits(context);
  if (!violation) violation = check_fresh_list(context);
  if (!violation && rules != nullptr) violation = rules->check_last(context);
  if (!violation) violation = check_acme_names(context);
  return violation;
}

std::optional<std::string> find_owner(const Contents& contents, const std::string& credential) {
  const auto found = contents.owners.find(credential);
  return found == contents.owners.end() ? std::nullopt : std::optional(found->second);
}

std::string rule_at(const Contents& contents, const Location& location, const std::string& key) {
  return location.line == 0 ? contents.file + ": no profile" : location.text() + ": " + key;
}

}  // namespace

Result<Policy> Policy::load(std::string_view text, const std::string& file,
                            const DropIns& drop_ins) {
  QUORATE_TRY(std::vector<ParsedFile> files, parse_all(text, file, drop_ins));
  auto contents = std::make_shared<Contents>();
  contents->file = file;
  contents->has_people_folder = drop_ins.has_people_folder;
  QUORATE_CHECK(read_files(files, drop_ins.people, *contents));
  compute_digests(*contents);
  contents->people_json = canonical_people(*contents);
  contents->file_hash = drop_ins.policies.empty() && drop_ins.people.empty()
                            ? encoding::sha256({bytes_of(text)})
                            : hash_of_files(text, drop_ins, *contents);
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
  const std::string name = issuer + ":" + subject;
  return find_owner(*contents_, name).value_or(name);
}

std::string Policy::person_of_account(const std::string& thumb) const {
  const std::string name = std::string(acme::requester_prefix) + thumb;
  return find_owner(*contents_, name).value_or(name);
}

requester::People Policy::people() const {
  return {[this](const std::string& name) { return find_owner(*contents_, name).value_or(""); },
          contents_->issuers};
}

bool Policy::takes_clients(const ledger::Hash& profile,
                           const statement::VerifiedEvidence& verified) const {
  const auto found = std::ranges::find(contents_->profiles, profile, &Profile::hash);
  return found != contents_->profiles.end() && check_clients(*found, verified, *contents_);
}

const AcmeRules* Policy::acme_rules(std::string_view root, std::string_view profile) const {
  const Profile* found = contents_->profile(root, profile);
  return found != nullptr && found->acme ? &*found->acme : nullptr;
}

const std::vector<oidc::Issuer>& Policy::issuers() const { return contents_->issuers; }
const std::string& Policy::people_json() const { return contents_->people_json; }
const ledger::Hash& Policy::file_hash() const { return contents_->file_hash; }

bool Policy::has_person(const std::string& person) const {
  return contents_->person(person) != nullptr;
}

bool Policy::is_in_group(const std::string& person, const std::string& group) const {
  const Group* const found = contents_->group(group);
  return found != nullptr && found->has_member(person);
}

std::vector<std::string> Policy::groups_of(const std::string& person) const {
  std::vector<std::string> names;
  for (const auto& [group, index] : contents_->group_indexes) {
    if (contents_->groups[index].has_member(person)) names.push_back(group);
  }
  return names;
}

std::vector<std::string> Policy::keys_of(const std::string& person) const {
  std::vector<std::string> fingerprints;
  if (const Person* known = contents_->person(person)) {
    for (const ssh::PublicKey& key : known->keys) fingerprints.push_back(key.fingerprint());
  }
  std::ranges::sort(fingerprints);
  return fingerprints;
}

const std::vector<wire::ProfileDigest>& Policy::profile_digests() const {
  return contents_->profile_digests;
}
const std::vector<wire::Login>& Policy::logins() const { return contents_->logins; }
const std::vector<wire::Successor>& Policy::successors() const { return contents_->successors; }

bool Policy::admits_guests() const {
  return std::ranges::any_of(contents_->login_rules,
                             [](const auto& login) { return login.second.admits_guests; });
}

bool Policy::admits_guests_of(const std::string& issuer) const {
  const auto found = contents_->login_rules.find(issuer);
  return found != contents_->login_rules.end() && found->second.admits_guests;
}

std::string Policy::login_profile(const std::string& issuer) const {
  const auto found = contents_->login_rules.find(issuer);
  return found == contents_->login_rules.end() ? "" : found->second.profile;
}

std::vector<std::string> Policy::approvers_of(std::string_view profile,
                                              const std::string& requester) const {
  const auto found = std::ranges::find(contents_->profiles, profile, &Profile::name);
  if (found == contents_->profiles.end()) return {};
  std::set<std::string> names;
  for (const ApprovalRule& rule : found->approvals) {
    for (const std::string& group : rule.groups) {
      for (const std::string& member : contents_->group(group)->members) {
        const Person& person = *contents_->person(member);
        if (rule.evidence == Evidence::key ? !person.keys.empty() : person.has_fido_key())
          names.insert(member);
      }
    }
  }
  names.erase(requester);
  return {names.begin(), names.end()};
}

Decision Policy::evaluate(const Facts& facts, const Limits& limits) const {
  Decision decision;
  if (contents_->file.empty()) {
    decision.status = fail(Code::requester_not_allowed,
                           "this node has no policy.toml; without one it signs nothing");
    decision.rule = "no policy.toml";
    return decision;
  }
  const Selection selection = select(*contents_, facts);
  if (selection.profile == nullptr) {
    decision.status = Unexpected(selection.error);
    decision.rule = rule_at(*contents_, selection.location, "requester");
    return decision;
  }
  const Profile& profile = *selection.profile;
  decision.profile = profile.hash;
  decision.profile_name = profile.name;
  const Case context{*contents_, profile, facts, limits};
  Check violation = first_breach(context);
  if (!violation) {
    Approvals approvals = check_approvals(context);
    decision.approvals = std::move(approvals.counted);
    violation = std::move(approvals.lacking);
  }
  if (violation) {
    decision.status = Unexpected(violation->error);
    decision.rule = rule_at(*contents_, {profile.file, violation->line}, violation->key);
    return decision;
  }
  decision.charges = charges(context);
  decision.status = Done{};
  decision.rule = rule_at(*contents_, {profile.file, profile.line}, "profile " + profile.name);
  return decision;
}

bool Policy::is_foreign(const statement::Statement& statement) const {
  const Profile* named = contents_->profile(statement.root, statement.profile);
  return named != nullptr && named->rules && named->rules->is_foreign();
}

std::vector<AccessProfile> Policy::access_profiles() const {
  std::vector<AccessProfile> out;
  std::size_t of_version_1 = 0;
  std::size_t size = 0;
  for (const Profile& profile : contents_->profiles) {
    if (profile.kind != statement::Kind::access) continue;
    const std::string json = canonical_json(profile);
    std::vector<std::string> roots = {profile.root};
    roots.insert(roots.end(), profile.later_roots.begin(), profile.later_roots.end());
    std::string issuer;
    for (const oidc::Issuer& candidate : contents_->issuers) {
      if (profile.client && candidate.identifier == profile.client->url &&
          contents_->names_people(candidate.name))
        issuer = candidate.name;
    }
    for (std::string& root : roots) {
      if (!profile.rules->is_version_2() && ++of_version_1 > access_profiles_limit) continue;
      size += json.size();
      if (size > access_profiles_size_limit) return out;
      out.push_back({std::move(root), json, profile.rules->is_version_2(),
                     profile.rules->is_foreign(), issuer});
    }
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

ledger::Hash Policy::policies() const {
  std::vector<std::pair<std::string, ledger::Hash>> hashes;
  for (const Profile& profile : contents_->profiles) {
    hashes.emplace_back(profile.name, profile.hash);
  }
  const ledger::Hash of_profiles = ledger::policies_hash(std::move(hashes));
  if (!contents_->changes_digest) return of_profiles;
  return encoding::hash("with-changes", {of_profiles, *contents_->changes_digest});
}

}  // namespace quorate::policy

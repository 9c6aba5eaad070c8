#include "proto/requester/recorded_people.h"

#include <algorithm>

#include "proto/acme/order.h"
#include "proto/statement/json_reader.h"

namespace quorate::requester {
namespace {

// simdjson, since each search reads every text of every ledger. A node may run a later release, or
// lie, so what is missing or of another type counts as empty.
using Value = simdjson::simdjson_result<simdjson::dom::element>;

std::string as_text(const Value& value) {
  return std::string(value.is_string() ? value.get_string().value() : "");
}

std::vector<Value> as_list(const Value& value) {
  std::vector<Value> items;
  if (!value.is_array()) return items;
  for (simdjson::dom::element item : value) items.emplace_back(simdjson::dom::element(item));
  return items;
}

std::vector<std::string> credentials_in(const Value& person) {
  std::vector<std::string> all;
  for (const Value& key : as_list(person["keys"])) all.push_back(as_text(key));
  for (const Value& entry : as_list(person["oidc"]))
    all.push_back(as_text(entry["issuer"]) + ":" + as_text(entry["subject"]));
  for (const Value& thumb : as_list(person["acme"]))
    all.push_back(std::string(acme::requester_prefix) + as_text(thumb));
  std::ranges::sort(all);
  return all;
}

}  // namespace

void RecordedPeople::see(const ledger::Hash& salted_hash, ByteView text) {
  if (std::exchange(last_hash_, salted_hash) == salted_hash && expected_sum_ > 0) return;
  expected_sum_ = 0;
  simdjson::dom::parser parser;
  const auto all = statement::parse_json(parser, text_of(text));
  if (!all || !all->at_key("persons").is_array()) return;
  const auto number = [&](const char* key, std::uint64_t of_whole) {
    return all->at_key(key).is_uint64() ? all->at_key(key).get_uint64().value() : of_whole;
  };
  const std::uint64_t index = number("part", 0);
  const std::uint64_t revision = number("revision", 1);
  expected_sum_ = number("sum", 1);
  drop_parts(index, expected_sum_ == 1 ? UINT64_MAX : index);
  Part& part = parts_[index] = {revision};
  sum_ += revision;
  for (const Value& person : as_list(all->at_key("persons"))) {
    part.names.push_back(as_text(person["name"]));
    see_person(part.names.back(), credentials_in(person), index);
  }
  if (index == 0) see_issuers(as_list(all->at_key("issuers")));
}

void RecordedPeople::drop_parts(std::uint64_t first, std::uint64_t last) {
  for (auto part = parts_.lower_bound(first); part != parts_.end() && part->first <= last;
       part = parts_.erase(part)) {
    sum_ -= part->second.revision;
    for (const std::string& name : part->second.names) {
      if (Person& person = persons_[name]; person.part == part->first) person.part.reset();
    }
  }
}

void RecordedPeople::see_person(const std::string& name, std::vector<std::string> credentials,
                                std::uint64_t part) {
  Person& person = persons_[name];
  person.ever.insert(credentials.begin(), credentials.end());
  for (const std::string& credential : credentials) {
    std::vector<std::string>& holders = holders_[credential];
    if (holders.empty() || holders.back() != name) holders.push_back(name);
  }
  person.credentials = std::move(credentials);
  person.part = part;
}

void RecordedPeople::see_issuers(const auto& list) {
  constexpr std::size_t max_issuers = 10'000;  // of a policy
  const std::vector<oidc::Issuer> former = std::exchange(issuers_, {});
  std::set<std::string> urls;
  issuers_with_login_.clear();
  for (const Value& entry : list) {
    oidc::Issuer& issuer = issuers_.emplace_back();
    issuer.name = as_text(entry["name"]);
    issuer.identifier = *urls.insert(as_text(entry["issuer"])).first;
    if (as_text(entry["binding"]) == "audience") issuer.binding = oidc::Binding::audience;
    for (const Value& domain : as_list(entry["email_domains"]))
      issuer.email_domains.insert(as_text(domain));
    issuer.trusted_email_claim = as_text(entry["trusted_email_claim"]);
    issuer.account_claim = as_text(entry["account_claim"]);
    if (!entry["login"].error()) issuers_with_login_.insert(issuer.name);
  }
  for (const oidc::Issuer& issuer : former) {
    if (!urls.contains(issuer.identifier)) issuers_.push_back(issuer);
  }
  issuers_.resize(std::min(issuers_.size(), max_issuers));
  if (issuers_ != former) ++issuers_version_;
}

People RecordedPeople::in_force() const {
  const auto owner_of = [this](const std::string& credential) {
    std::string owner = last_owner(credential);
    return !owner.empty() && find(owner)->part ? owner : "";
  };
  return {owner_of, issuers_};
}

const RecordedPeople::Person* RecordedPeople::find(const std::string& name) const {
  const auto found = persons_.find(name);
  return found == persons_.end() ? nullptr : &found->second;
}

std::span<const std::string> RecordedPeople::holders(const std::string& credential) const {
  const auto found = holders_.find(credential);
  if (found == holders_.end()) return {};
  return found->second;
}

std::string RecordedPeople::last_owner(const std::string& credential) const {
  const std::span<const std::string> all = holders(credential);
  if (all.empty()) return "";
  return std::ranges::binary_search(find(all.back())->credentials, credential) ? all.back() : "";
}

}  // namespace quorate::requester

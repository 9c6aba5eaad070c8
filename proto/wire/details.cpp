#include "proto/wire/details.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "crypto/base/printable.h"
#include "proto/wire/decode.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {
namespace {

using google::protobuf::RepeatedPtrField;
using TextFields = RepeatedPtrField<std::string>;

template <typename Item, typename Key>
Status check_ascending(const std::vector<Item>& items, Key key, std::string_view subject) {
  if (std::ranges::adjacent_find(items, std::greater_equal{}, key) == items.end()) return Done{};
  return fail(Code::malformed, "the " + std::string(subject) +
                                   " in the node's response are not sorted, or have duplicates; "
                                   "that node is faulty or malicious, tell its operator");
}

Result<std::vector<std::string>> read_texts(const TextFields& texts, std::string_view subject) {
  std::vector<std::string> out;
  for (const std::string& text : texts) {
    QUORATE_TRY(out.emplace_back(), read_printable(text, "one of the " + std::string(subject)));
  }
  return out;
}

Result<std::vector<std::string>> read_text_set(const TextFields& texts, std::string_view subject) {
  QUORATE_TRY(std::vector<std::string> out, read_texts(texts, subject));
  QUORATE_CHECK(check_ascending(out, std::identity{}, subject));
  return out;
}

Result<wire::Caller> read_detail(const v1::Caller& message) {
  wire::Caller out{};
  QUORATE_TRY(out.client, read_printable(message.client(), "the client's name"));
  QUORATE_TRY(out.roles, read_text_set(message.roles(), "roles"));
  QUORATE_TRY(out.person, read_printable(message.person(), "the person's name"));
  QUORATE_TRY(out.groups, read_text_set(message.groups(), "groups of the caller"));
  QUORATE_TRY(out.keys, read_text_set(message.keys(), "keys of the caller"));
  return out;
}

Result<wire::ProfileDigest> read_detail(const v1::ProfileDigest& message) {
  wire::ProfileDigest out{};
  QUORATE_TRY(out.name, read_name(message.name(), "a profile"));
  QUORATE_TRY(out.root, read_name(message.root(), "a profile's root"));
  QUORATE_TRY(out.hash, read_hash(message.hash(), "a profile's hash"));
  return out;
}

Result<wire::GroupDigest> read_detail(const v1::GroupDigest& message) {
  wire::GroupDigest out{};
  QUORATE_TRY(out.name, read_printable(message.name(), "a group's name"));
  QUORATE_TRY(out.hash, read_hash(message.hash(), "a group's hash"));
  QUORATE_TRY(out.members, read_text_set(message.members(), "members of a group"));
  return out;
}

Result<wire::Login> read_detail(const v1::Login& message) {
  wire::Login out{};
  QUORATE_TRY(out.issuer, read_printable(message.issuer(), "an issuer"));
  QUORATE_TRY(out.client_id, read_printable(message.client_id(), "a client id"));
  QUORATE_TRY(out.scopes, read_texts(message.scopes(), "scopes"));
  QUORATE_TRY(out.root, read_name(message.root(), "a login's root"));
  QUORATE_TRY(out.profile, read_name(message.profile(), "a login's profile"));
  QUORATE_TRY(out.principal, read_printable(message.principal(), "a principal"));
  QUORATE_TRY(out.key_id, read_printable(message.key_id(), "a key id"));
  out.validity_s = message.validity_s();
  QUORATE_TRY(out.trusted_email_claim, read_printable(message.trusted_email_claim(), "a claim"));
  QUORATE_TRY(out.account_claim, read_printable(message.account_claim(), "a claim"));
  QUORATE_TRY(out.extensions, read_texts(message.extensions(), "extensions"));
  return out;
}

Result<wire::Successor> read_detail(const v1::Successor& message) {
  wire::Successor out{};
  QUORATE_TRY(out.root, read_name(message.root(), "a replaced root"));
  QUORATE_TRY(out.by, read_name(message.by(), "a successor"));
  if (!message.id().empty()) {
    QUORATE_TRY(out.id, read_hash(message.id(), "a successor's id"));
  }
  out.renewals_from = message.renewals_from();
  return out;
}

template <typename Item, typename Message>
Result<std::vector<Item>> read_details(const RepeatedPtrField<Message>& messages,
                                       std::size_t max_count, std::string Item::* key,
                                       std::string_view subject) {
  QUORATE_CHECK(check_max(messages.size(), max_count, subject));
  std::vector<Item> out;
  for (const Message& message : messages) {
    QUORATE_TRY(Item item, read_detail(message));
    out.push_back(std::move(item));
  }
  QUORATE_CHECK(check_ascending(out, key, subject));
  return out;
}

void write_text_set(TextFields& out, const std::vector<std::string>& texts) {
  std::set<std::string> sorted;
  for (const std::string& text : texts) sorted.insert(printable(text));
  for (const std::string& text : sorted) *out.Add() = text;
}

void write_detail(v1::Caller& out, const wire::Caller& caller) {
  out.set_client(printable(caller.client));
  write_text_set(*out.mutable_roles(), caller.roles);
  out.set_person(printable(caller.person));
  write_text_set(*out.mutable_groups(), caller.groups);
  write_text_set(*out.mutable_keys(), caller.keys);
}

void write_detail(v1::ProfileDigest& out, const wire::ProfileDigest& profile) {
  out.set_name(profile.name);
  out.set_root(profile.root);
  out.set_hash(field(profile.hash));
}

void write_detail(v1::GroupDigest& out, const wire::GroupDigest& group) {
  out.set_name(printable(group.name));
  out.set_hash(field(group.hash));
  write_text_set(*out.mutable_members(), group.members);
}

void write_detail(v1::Login& out, const wire::Login& login) {
  out.set_issuer(printable(login.issuer));
  out.set_client_id(printable(login.client_id));
  for (const std::string& scope : login.scopes) out.add_scopes(printable(scope));
  out.set_root(login.root);
  out.set_profile(login.profile);
  out.set_principal(printable(login.principal));
  out.set_key_id(printable(login.key_id));
  out.set_validity_s(login.validity_s);
  out.set_trusted_email_claim(printable(login.trusted_email_claim));
  out.set_account_claim(printable(login.account_claim));
  for (const std::string& extension : login.extensions) out.add_extensions(printable(extension));
}

void write_detail(v1::Successor& out, const wire::Successor& successor) {
  out.set_root(successor.root);
  out.set_by(successor.by);
  if (successor.id) out.set_id(field(*successor.id));
  out.set_renewals_from(successor.renewals_from);
}

template <typename Item, typename Message>
void write_details(RepeatedPtrField<Message>& out, const std::vector<Item>& items,
                   std::size_t max_count, std::string Item::* key) {
  if (items.size() > max_count) return;
  std::map<std::string, const Item*> sorted;
  for (const Item& item : items) sorted.emplace(printable(item.*key), &item);
  for (const auto& entry : sorted) write_detail(*out.Add(), *entry.second);
}

}  // namespace

Result<wire::Details> decode(const v1::Details& message) {
  using namespace wire;  // NOLINT(google-build-using-namespace): within this function
  Details out{};
  QUORATE_TRY(out.caller, read_detail(message.caller()));
  QUORATE_TRY(out.profiles,
              read_details(message.profiles(), max_digests, &ProfileDigest::name, "profiles"));
  QUORATE_TRY(out.groups,
              read_details(message.groups(), max_digests, &GroupDigest::name, "groups"));
  QUORATE_TRY(out.logins, read_details(message.logins(), max_logins, &Login::issuer, "logins"));
  QUORATE_TRY(out.successors,
              read_details(message.successors(), max_successors, &Successor::root, "successors"));
  QUORATE_TRY(out.other_people, read_texts(message.other_people(), "other people"));
  if (!message.follows().empty()) {
    QUORATE_TRY(out.follows, read_hash(message.follows(), "the followed root"));
  }
  QUORATE_TRY(out.operator_keys, read_text_set(message.operator_keys(), "operator's keys"));
  QUORATE_TRY(out.offer, read_printable(message.offer(), "the offer"));
  return out;
}

v1::Details message_of(const wire::Details& node_details) {
  using namespace wire;  // NOLINT(google-build-using-namespace): within this function
  v1::Details out;
  write_detail(*out.mutable_caller(), node_details.caller);
  write_details(*out.mutable_profiles(), node_details.profiles, max_digests, &ProfileDigest::name);
  write_details(*out.mutable_groups(), node_details.groups, max_digests, &GroupDigest::name);
  write_details(*out.mutable_logins(), node_details.logins, max_logins, &Login::issuer);
  write_details(*out.mutable_successors(), node_details.successors, max_successors,
                &Successor::root);
  for (const std::string& person : node_details.other_people)
    out.add_other_people(printable(person));
  if (node_details.follows) out.set_follows(field(*node_details.follows));
  write_text_set(*out.mutable_operator_keys(), node_details.operator_keys);
  out.set_offer(printable(node_details.offer));
  return out;
}

void fit_description(v1::Answer& answer) {
  if (!answer.has_description()) return;
  v1::Description& description = *answer.mutable_description();
  if ((!description.has_details() && description.cards().empty()) || fits_frame(answer)) return;
  if (description.has_details()) {
    v1::Details& node_details = *description.mutable_details();
    for (v1::GroupDigest& group : *node_details.mutable_groups()) group.clear_members();
    if (fits_frame(answer)) return;
    node_details.clear_profiles();
    node_details.clear_groups();
    if (fits_frame(answer)) return;
  }
  description.clear_cards();
  if (!fits_frame(answer)) description.clear_details();
}

}  // namespace quorate::wire

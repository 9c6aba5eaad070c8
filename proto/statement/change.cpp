#include "proto/statement/change.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/kinds.h"

namespace quorate::changes {
namespace {

constexpr std::size_t max_attributes = 2048;
constexpr std::size_t max_name_size = 63;
constexpr std::size_t max_subject_size = 255;
constexpr std::size_t identity_size = 32;
constexpr auto field_names =
    std::to_array<const char*>({"kind", "key", "client", "role", "group", "account", "subject",
                                "ACME account", "token key", "token client", "until", "text"});

bool is_subject(std::string_view value) {
  return encoding::is_name(take_until(value, ':')) && !value.empty() &&
         value.size() <= max_subject_size && is_printable(value);
}

bool is_valid(const Attribute& attribute, const Entry& entry) {
  const std::string& value = attribute.value;
  switch (attribute.field) {
    case Field::kind:
    case Field::group: return encoding::is_name(value);
    case Field::key:
    case Field::token_key: return ssh::PublicKey::parse(bytes_of(value)).has_value();
    case Field::client:
    case Field::token_client: return ed25519::Point::parse(bytes_of(value)).has_value();
    case Field::role: {
      const auto parts = client_and_role(attribute);
      return parts && encoding::is_name(parts->role) &&
             entry.attributes.contains(client_attribute(parts->client));
    }
    case Field::account: return encoding::is_person_name(value);
    case Field::subject: return is_subject(value);
    case Field::acme: return value.size() == 43 && is_made_of(value, Letters::any_case, "-_");
    case Field::expires:
      return !value.starts_with('0') &&
             whole_number(value).value_or(UINT64_MAX) <= text::last_second;
    case Field::text: return printable_lines(value) == value;
  }
  return false;
}

Status check_names_and_numbers(std::span<const Entry> entries) {
  if (entries.empty()) return fail(Code::malformed, "a change needs at least one entry");
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Entry& entry = entries[i];
    if (entry.type == EntryType::policy ? entry.name != policy_name
                                        : !encoding::is_person_name(entry.name))
      return fail(Code::malformed,
                  "`" + printable(entry.name) +
                      "` is not a valid name in a change: use 1 to 63 of a-z, 0-9 and ._-, "
                      "beginning with a letter or digit (a policy entry has no name)");
    if (i > 0 && entries[i - 1].name >= entry.name)
      return fail(Code::malformed,
                  "the change has two entries with the same name, or the program that made it did "
                  "not sort them by name");
    if (entry.number == 0)
      return fail(Code::malformed,
                  "malformed change: an entry has the number 0; this is a bug in the program that "
                  "made the request");
  }
  return Done{};
}

Result<Entry> read_entry(encoding::Reader& in) {
  QUORATE_TRY(const std::uint8_t type, in.u8("an entry's type"));
  Entry entry{EntryType{type}, {}};
  QUORATE_TRY(entry.name, in.text(max_name_size, "an entry's name"));
  QUORATE_TRY(entry.number, in.u64("an entry's number"));
  QUORATE_TRY(entry.replaces, in.array<32>("replaces"));
  QUORATE_TRY(const std::uint16_t count, in.count(max_attributes, "attributes"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint8_t field, in.u8("an attribute's field"));
    QUORATE_TRY(const ByteView value, in.blob(max_payload_size, "an attribute's value"));
    Attribute attribute{Field{field}, std::string(text_of(value))};
    if (i > 0 && attribute <= *entry.attributes.rbegin())
      return fail(Code::malformed,
                  "malformed change: attributes must be sorted, without duplicates; this is a bug "
                  "in the program that made the request");
    entry.attributes.insert(std::move(attribute));
  }
  return entry;
}

void describe_entry(statement::Lines& out, const Entry& entry) {
  const char* const verb = entry.type == EntryType::invitation ? "invites"
                           : entry.type == EntryType::claim    ? "claims"
                           : entry.attributes.empty()          ? "dismisses"
                                                               : "sets";
  out.emplace_back(verb, display_name(entry.name) + ", number " + std::to_string(entry.number));
  for (const Attribute& attribute : entry.attributes) {
    if (attribute.field != Field::text) {
      out.emplace_back("  with", format(attribute));
      continue;
    }
    for (const std::string_view line : split(attribute.value, '\n'))
      out.emplace_back("  line", printable(line));
  }
}

struct ChangeFormat final : statement::FormatOf<statement::Change> {
  using Statement = statement::Statement;

  Result<statement::Body> read(encoding::Reader& in, statement::Kind /*kind*/) const override {
    QUORATE_TRY(const ByteView proposer, in.blob(ssh::public_blob_limit, "the proposer"));
    QUORATE_TRY(const ByteView payload, in.blob(max_payload_size, "the payload"));
    return statement::Change{statement::owned(proposer), statement::owned(payload)};
  }

  void write(encoding::Writer& out, const Statement& change) const override {
    out.blob(body(change).proposer).blob(body(change).payload);
  }

  Status check_form(const Statement& change) const override {
    if (!change.profile.empty())
      return fail(
          Code::malformed,
          "a change must not name a profile; this is a bug in the program that made the request");
    QUORATE_TRY(const Entries entries, decode(body(change).payload));
    return check(entries);
  }

  Result<Bytes> to_be_signed(const Statement& change,
                             const statement::RootKey& /*root*/) const override {
    return statement::pae(change_type, body(change).payload);
  }

  void describe(statement::Lines& out, const Statement& change) const override {
    const Entries entries = decode(body(change).payload).value();
    std::vector<std::string> names;
    for (const Entry& entry : entries) names.push_back(display_name(entry.name));
    out.emplace_back("proposer", statement::format_key(body(change).proposer));
    out.emplace_back("names", joined(names));
    for (const Entry& entry : entries) describe_entry(out, entry);
  }
};

}  // namespace

Bytes encode(std::span<const Entry> entries) {
  encoding::Writer out;
  out.count(entries.size());
  for (const Entry& entry : entries) {
    out.u8(static_cast<std::uint8_t>(entry.type)).text(entry.name);
    out.u64(entry.number).raw(entry.replaces).count(entry.attributes.size());
    for (const auto& [field, value] : entry.attributes)
      out.u8(static_cast<std::uint8_t>(field)).blob(bytes_of(value));
  }
  return std::move(out).bytes();
}

Result<Entries> decode(ByteView payload) {
  encoding::Reader in(payload);
  QUORATE_TRY(const std::uint16_t count, in.count(max_entries, "entries"));
  Entries entries;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(Entry entry, read_entry(in));
    entries.push_back(std::move(entry));
  }
  QUORATE_CHECK(in.finish("the change"));
  QUORATE_CHECK(check_names_and_numbers(entries));
  return entries;
}

Status check(std::span<const Entry> entries) {
  if (entries.size() > max_entries)
    return fail(Code::too_large,
                "a change may have at most 1,000 entries; split it into several changes");
  QUORATE_CHECK(check_names_and_numbers(entries));
  for (const Entry& entry : entries) {
    const std::string name = display_name(entry.name);
    if (entry.attributes.size() > max_attributes)
      return fail(Code::too_large, name + ": an entry may have at most 2,048 attributes");
    if (!has_known_form(entry))
      return fail(Code::malformed,
                  name +
                      ": this entry of the change has a name or field that its type does not "
                      "allow, or a type that this release does not know; if a newer release wrote "
                      "the change, upgrade, else propose it again");
    if (entry.type == EntryType::claim && entries.size() > 1)
      return fail(Code::malformed,
                  "a server's claim of an invitation must be the only entry of its change; this is "
                  "a bug in the program that made the request");
    for (const Attribute& attribute : entry.attributes) {
      if (!is_valid(attribute, entry))
        return fail(Code::malformed, name + ": invalid " + format(attribute).substr(0, 100));
    }
  }
  if (encode(entries).size() <= max_payload_size) return Done{};
  return fail(Code::too_large, "a change may have at most 760 KiB; split it into several changes");
}

bool has_known_form(const Entry& entry) {
  using enum Field;
  const Attributes& attributes = entry.attributes;
  const auto has_exactly = [&](std::initializer_list<Field> fields) {
    return std::ranges::equal(attributes, fields, {}, &Attribute::field);
  };
  const auto is_of_person = [](const Attribute& attribute) {
    return attribute.field >= kind && attribute.field <= acme;
  };
  switch (entry.type) {
    case EntryType::person:
      return std::ranges::all_of(attributes, is_of_person) &&
             values_of(attributes, kind).size() <= 1 && values_of(attributes, account).size() <= 1;
    case EntryType::invitation:
      return encoding::is_name(entry.name) && has_exactly({token_key, token_client, expires});
    case EntryType::claim:
      return has_exactly({kind, key, client, group}) && attributes.contains({kind, "server"}) &&
             attributes.contains({group, servers_group});
    case EntryType::policy: return has_exactly({text});
  }
  return false;
}

std::vector<std::string> values_of(const Attributes& attributes, Field field) {
  std::vector<std::string> values;
  for (auto at = attributes.lower_bound({field, ""}); at != attributes.end() && at->field == field;
       ++at)
    values.push_back(at->value);
  return values;
}

bool is_exclusive(Field field) {
  return field == Field::key || field == Field::client || field == Field::account ||
         field == Field::subject || field == Field::acme;
}

Attribute key_attribute(const ssh::PublicKey& key) {
  return {Field::key, std::string(text_of(key.blob()))};
}

Attribute client_attribute(const ed25519::Point& client) {
  return {Field::client, std::string(text_of(client.bytes()))};
}

Attribute role_attribute(const ed25519::Point& client, std::string_view role) {
  return {Field::role, client_attribute(client).value + std::string(role)};
}

std::optional<ClientAndRole> client_and_role(const Attribute& attribute) {
  if (attribute.field != Field::client && attribute.field != Field::role) return std::nullopt;
  const auto client = ed25519::Point::parse(bytes_of(attribute.value.substr(0, identity_size)));
  if (!client) return std::nullopt;
  return ClientAndRole{*client, attribute.value.substr(identity_size)};
}

Entry policy_entry(std::string text) {
  return {EntryType::policy, policy_name, {{Field::text, std::move(text)}}};
}

Entry invitation_entry(std::string name, const ssh::PublicKey& token_key,
                       const ed25519::Point& token_client, std::uint64_t expires_s) {
  return {EntryType::invitation,
          std::move(name),
          {{Field::token_key, key_attribute(token_key).value},
           {Field::token_client, client_attribute(token_client).value},
           {Field::expires, std::to_string(expires_s)}}};
}

Entry claim_entry(std::string name, const ssh::PublicKey& key, const ed25519::Point& client) {
  return {EntryType::claim,
          std::move(name),
          {{Field::kind, "server"},
           key_attribute(key),
           client_attribute(client),
           {Field::group, servers_group}}};
}

std::string format(const Attribute& attribute) {
  const auto& [field, value] = attribute;
  const std::size_t index = static_cast<std::size_t>(field) - 1;
  if (index >= field_names.size()) return "a field of a newer release";
  const std::string name = std::string(field_names[index]) + " ";
  if (field == Field::key || field == Field::token_key)
    return name + ssh::PublicKey::fingerprint_of_blob(bytes_of(value));
  if (field == Field::client || field == Field::token_client) return name + to_hex(bytes_of(value));
  if (const auto parts = client_and_role(attribute))
    return name + printable(parts->role) + " of client " + to_hex(parts->client.bytes());
  const std::uint64_t time_s = whole_number(value).value_or(UINT64_MAX);
  const bool is_time = field == Field::expires && time_s <= text::last_second;
  return name + (is_time ? text::utc(time_s) : printable(value));
}

std::string display_name(const std::string& name) {
  return name == policy_name ? "the policy" : name;
}

}  // namespace quorate::changes

namespace quorate::statement {

const BodyFormat& change_format() { return instance<changes::ChangeFormat>; }

}  // namespace quorate::statement

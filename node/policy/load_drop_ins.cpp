// The persons of people.d, and the rule that holds across all files: one owner for each name, key,
// subject and account.

#include "node/policy/load.h"
#include "proto/acme/account.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/writer.h"

namespace quorate::policy {

using config::PersonFile;

namespace {

Unexpected<Error> expected_at(const PersonFile& file, std::size_t line, const std::string& key,
                              const std::string& what) {
  return fail(Code::configuration, file.place(line) + ": `" + key + "`: expected " + what);
}

Status add_identifiers(const PersonFile& file, Person& person, Contents& contents) {
  for (const PersonFile::Key& key : file.keys) {
    if (const auto taken = claim_key(key.key, {file.file, key.line}, person, contents))
      return expected_at(file, key.line, "keys", *taken);
  }
  for (const PersonFile::Subject& one : file.subjects) {
    if (contents.issuer(one.issuer) == nullptr) {
      return expected_at(file, one.line, "issuer",
                         "the name of an [[issuer]], not `" + printable(one.issuer) + "`");
    }
    if (const auto taken =
            claim_subject({one.issuer, one.subject}, {file.file, one.line}, person, contents))
      return expected_at(file, one.line, "subject", *taken);
  }
  for (const PersonFile::Word& thumb : file.accounts) {
    if (const auto taken = claim_account(thumb.text, {file.file, thumb.line}, person, contents))
      return expected_at(file, thumb.line, "acme", *taken);
  }
  return Done{};
}

// Null if `what` is new; it is then noted as standing at `place`.
const Place* earlier_place(const std::string& what, const Place& place, Contents& contents) {
  const auto [found, is_new] = contents.places.emplace(what, place);
  return is_new ? nullptr : &found->second;
}

std::string taken_by(const std::string& what, const std::string& which, const std::string& owner,
                     const Place& first, const Place& second) {
  if (first.file == second.file)
    return "each " + what + " only once in this file: " + which + " belongs to " + owner +
           " already";
  return "each " + what + " only once: " + which + " belongs to " + owner + " in " + first.text();
}

}  // namespace

std::optional<std::string> claim_name(const std::string& what, const std::string& name,
                                      const Place& place, Contents& contents) {
  const Place* first = earlier_place(what + " " + name, place, contents);
  if (first == nullptr) return std::nullopt;
  return "a name that no other " + what + " has" +
         (first->file == place.file ? "" : ": " + name + " is in " + first->text() + " too");
}

std::optional<std::string> claim_key(const ssh::PublicKey& key, const Place& place, Person& person,
                                     Contents& contents) {
  const std::string fingerprint = key.fingerprint();
  if (const Place* first = earlier_place("key " + fingerprint, place, contents))
    return taken_by("key", fingerprint, contents.keys.at(key), *first, place);
  contents.keys.emplace(key, person.name);
  person.keys.push_back(key);
  return std::nullopt;
}

std::optional<std::string> claim_subject(const Subject& subject, const Place& place, Person& person,
                                         Contents& contents) {
  const std::string what = "subject " + subject.issuer + ":" + subject.subject;
  if (const Place* first = earlier_place(what, place, contents))
    return taken_by("subject", "this one", contents.subjects.at(subject), *first, place);
  contents.subjects.emplace(subject, person.name);
  person.subjects.push_back(subject);
  return std::nullopt;
}

std::optional<std::string> claim_account(const std::string& thumb, const Place& place,
                                         Person& person, Contents& contents) {
  if (!acme::account_of_thumb(thumb))
    return "thumbprints of account keys, as `quorate acme account` prints them";
  if (const Place* first = earlier_place("account " + thumb, place, contents))
    return taken_by("account", "this one", contents.accounts.at(thumb), *first, place);
  contents.accounts.emplace(thumb, person.name);
  person.accounts.push_back(thumb);
  return std::nullopt;
}

Status add_person(const PersonFile& file, Contents& contents) {
  if (const auto taken = claim_name("person", file.name, {file.file, file.line}, contents))
    return expected_at(file, file.line, "name",
                       *taken + "; keep the person in one of the two files");
  Person person{file.name, {}, {}};
  QUORATE_CHECK(add_identifiers(file, person, contents));
  contents.person_places.emplace(person.name, contents.persons.size());
  contents.persons.push_back(std::move(person));
  return Done{};
}

Status join_groups(const PersonFile& file, Contents& contents) {
  for (const PersonFile::Word& name : file.groups) {
    const auto found = contents.group_places.find(name.text);
    if (found == contents.group_places.end()) {
      settings::Words known;
      for (const Group& group : contents.groups) known.emplace_back(group.name);
      return expected_at(file, name.line, "groups",
                         "names of [[group]] sections, not `" + printable(name.text) + "`" +
                             settings::did_you_mean(name.text, known));
    }
    Group& group = contents.groups[found->second];
    if (group.member_set.insert(file.name).second) group.members.push_back(file.name);
  }
  return Done{};
}

record::Hash hash_of_files(std::string_view text, const DropIns& drop_ins,
                           const Contents& contents) {
  layout::Writer out;
  out.blob(bytes_of(text)).u32(static_cast<std::uint32_t>(drop_ins.policies.size()));
  for (const Source& source : drop_ins.policies) out.blob(bytes_of(source.text));
  // All that people.d adds to a policy is in there.
  out.blob(bytes_of(contents.people_json));
  return layout::hash("policy-files", out.bytes());
}

}  // namespace quorate::policy

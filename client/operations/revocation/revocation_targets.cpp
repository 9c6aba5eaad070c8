#include "client/operations/revocation/revocation_targets.h"

#include <algorithm>
#include <array>

#include "client/home/files.h"
#include "client/operations/audit/find_records.h"
#include "client/operations/signing/job.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/encoding/file_type.h"
#include "proto/statement/request.h"
#include "proto/wire/cards.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {

using revocation::KnownPeople;
using revocation::Reading;
using statement::RevocationType;
using Form = revocation::Reading::Form;

namespace {

constexpr std::string_view public_suffix = ".pub";
constexpr std::size_t revocable_file_limit = std::size_t{1024} * 1024;

bool is_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

// Fails as read_public_text() does, where it holds no request either.
Result<Reading> read_target_in(const std::string& file, const revocation::RootIds& roots) {
  QUORATE_TRY(const std::string text, home::read_file(file, revocable_file_limit));
  if (!statement::is_armoured_request(text)) {
    Result<Reading> read = revocation::read_public_text(text, roots);
    if (read) return read;
    auto other = encoding::wrong_file(text, encoding::FileType::revocable);
    if (other) return fail(Code::malformed, *std::move(other));
    return read;
  }
  QUORATE_TRY(const statement::Request request, statement::decode_armoured_request(text));
  return Reading{{RevocationType::request, to_hex(statement::request_id(request.statement))}};
}

// `old.pub`, `key:old.pub`.
CommandResult<Reading> read_public_file(const std::string& typed,
                                        const revocation::RootIds& roots) {
  const bool has_type_prefix = typed.starts_with("key:") || typed.starts_with("serial:");
  const std::string file = has_type_prefix ? typed.substr(typed.find(':') + 1) : typed;
  const Result<Reading> read = read_target_in(file, roots);
  if (!read && read.error().code == Code::io) return Unexpected<Error>(read.error());
  if (!read) return usage(file + ": " + read.error().message);
  const bool is_key = read->what.type == RevocationType::key;
  if (has_type_prefix && is_key != typed.starts_with("key:")) {
    return usage(file + " holds a " + (is_key ? "key" : "certificate") +
                 ", which does not match the prefix `key:` or `serial:` before its name; give only "
                 "the file name");
  }
  return *read;
}

// `./bob` where there is a key in it, or bob.pub beside it. What is found is said; where nothing
// is, the doubt says what lies there.
CommandResult<Reading> inspect_files(const std::string& typed, Reading doubtful,
                                     const revocation::RootIds& roots, const Observer& observer) {
  for (const std::string& file : {typed, typed + std::string(public_suffix)}) {
    if (!is_file(file)) continue;
    const Result<Reading> read = read_target_in(file, roots);
    // dana.lee beside dana.lee.pub is the person, who may have other keys.
    if (read && wire::is_person_name(typed) &&
        (file != typed || read->what.type == RevocationType::key)) {
      doubtful.doubt = "could be a name, but no node has confirmed it";
      break;
    }
    if (read) {
      const RevocationType type = read->what.type;
      observer.warn(printable(typed) + " is interpreted as the " +
                    std::string(type == RevocationType::serial ? "certificate" : name(type)) +
                    " in " + printable(file));
      return *read;
    }
    if (read.error().code == Code::usage) return usage(file + ": " + read.error().message);
    doubtful.doubt =
        "is not a name: " + printable(file) + " is a file, and " + read.error().message;
  }
  return doubtful;
}

// `alice@example.com.pem` is nobody's address.
bool has_certificate_suffix(const std::string& typed) {
  constexpr auto suffixes = std::to_array<std::string_view>(
      {".pem", ".crt", ".cer", ".der", ".csr", ".crl", ".key", ".p12", ".pfx", ".p7b", ".jks"});
  const std::string suffix = in_lower_case(Path(typed).extension().string());
  return std::ranges::count(suffixes, suffix) > 0 && !typed.starts_with("person:");
}

// None if it is not an X.509 certificate. A file does not count if its name could be a person's.
Result<std::optional<Reading>> read_x509_target(const std::string& typed,
                                                const revocation::X509Roots& roots) {
  if (has_certificate_suffix(typed)) {
    if (!is_file(typed))
      return fail(Code::usage,
                  "there is no file " + printable(typed) +
                      "; if this is a person's name, write person:" + printable(typed));
  } else {
    const Result<Reading> as_literal = revocation::read_revocable(typed, {});
    if (!is_file(typed) || (as_literal && as_literal->form != Form::doubtful))
      return revocation::read_x509_serial(typed, roots, now_s());
  }
  const auto in_file = [&](const Error& error) {
    return fail(Code::usage, printable(typed) + ": " + error.message);
  };
  const Result<std::string> content = home::read_file(typed, revocable_file_limit);
  if (!content && content.error().code == Code::too_large)
    return fail(Code::usage, content.error().message);
  const std::string text = content.value_or("");
  const auto certificates = x509::documents_in(x509::certificate_label, bytes_of(text));
  if (!certificates) return in_file(certificates.error());
  if (certificates->empty()) return std::nullopt;
  const Result<Reading> read = revocation::read_x509_file(*certificates, roots);
  if (!read) return in_file(read.error());
  return *read;
}

std::string quoted_name(const std::string& text) { return "\"" + printable(text) + "\""; }

std::string syntax_hint(const std::string& typed) {
  std::string file = typed + std::string(public_suffix);
  if (!is_file(file) && wire::is_person_name(typed)) file = "./" + typed;
  const std::string beside =
      is_file(file) ? "`quorate revoke " + printable(file) + "` revokes the key in that file; "
                    : "";
  return beside +
         "a key is named by its .pub file or SHA256:..., a certificate by its file or "
         "ROOT:SERIAL. If this really is a person's name, write person:" +
         printable(typed);
}

// Suggests the nearest known name; for an address, also by the part before the @.
std::string meant_by(const std::string& name, const KnownPeople& people) {
  const std::vector<std::string> known(people.names().begin(), people.names().end());
  std::string near = text::nearest_spelling(name, known);
  if (near.empty()) near = text::nearest_spelling(name.substr(0, name.find('@')), known);
  return near.empty() ? near : ". Did you mean " + near + "?";
}

void note_what_is_odd(const std::string& name, const KnownPeople& people,
                      const Observer& observer) {
  if (people.is_job(name)) {
    observer.warn(quoted_name(name) +
                  " names the jobs of one branch or tag, if the provider's `sub` includes it: the "
                  "other jobs of that repository are not revoked. To stop them all, remove the "
                  "repository from the policy of every node");
  }
  if (people.is_of_the_past(name)) {
    observer.warn("WARNING: no node's policy has " + quoted_name(name) +
                  " any more: only older policies or records do. If the person has a new name, "
                  "this entry does not revoke them");
  }
}

std::string commands_for(std::span<const revocation::Person> persons) {
  std::vector<std::string> commands;
  for (const revocation::Person& person : persons) {
    revocation::Names all = person.requesters;
    all.insert(person.addresses.begin(), person.addresses.end());
    commands.push_back("`quorate revoke " + shell_argument(printable(person.handle)) +
                       "` revokes " + joined(all));
  }
  return joined(commands, "; ");
}

// Whether the target leads to one person. Fails if it could mean several, or nearly means somebody.
CommandResult<bool> is_one_person(const RevocationTarget& target,
                                  const revocation::Persons& persons, const Observer& observer) {
  const std::string& name = target.reading.what.value;
  if (target.reading.what.type != RevocationType::person || target.reading.is_x509) return false;
  const std::vector<revocation::Person> matches = persons.called(name);
  if (matches.size() > 1 && matches.front().handle != target.typed)
    return usage(quoted_name(name) + " could mean " + std::to_string(matches.size()) + " people",
                 commands_for(matches));
  if (matches.size() > 1) {
    observer.warn("WARNING: others have logged in to the account " + name +
                  ". Their certificates stay valid, "
                  "and they get new ones only if a policy names them: " +
                  commands_for(std::span(matches).subspan(1)));
  }
  if (!matches.empty() || !persons.subjects_ever(name).empty()) return true;
  const std::size_t colon = name.find(':');
  if (colon == std::string::npos || target.reading.form == Form::certain) return false;
  const std::vector<revocation::Person> near = persons.called(name.substr(colon + 1));
  if (near.empty()) return false;
  return usage("no node knows anybody called " + quoted_name(name), commands_for(near));
}

}  // namespace

CommandResult<std::vector<RevocationTarget>> read_targets(const std::vector<std::string>& typed,
                                                          const revocation::RootIds& roots,
                                                          const revocation::X509Roots& x509_roots,
                                                          const Observer& observer) {
  std::vector<RevocationTarget> targets;
  for (const std::string& argument : typed) {
    if (const std::optional<std::string> name = name_on_card(argument)) {
      targets.push_back({argument, {.what = {RevocationType::person, *name}, .form = Form::name}});
      continue;
    }
    if (argument.ends_with(public_suffix) && !argument.starts_with("person:")) {
      QUORATE_TRY(Reading read, read_public_file(argument, roots));
      targets.push_back({argument, std::move(read)});
      continue;
    }
    QUORATE_TRY(std::optional<Reading> certificate, read_x509_target(argument, x509_roots));
    if (certificate) {
      if (!certificate->as_decimal.empty() && certificate->doubt.empty())
        observer.warn("WARNING: the serial of " + printable(argument) +
                      " is read as hex. If it is decimal, write it as 0x" +
                      to_hex(certificate->as_decimal));
      targets.push_back({argument, *std::move(certificate)});
      continue;
    }
    QUORATE_TRY(Reading read, revocation::read_revocable(argument, roots));
    if (read.form == Form::name && has_certificate_suffix(argument)) read.form = Form::doubtful;
    if (read.form == Form::doubtful) {
      QUORATE_TRY(read, inspect_files(argument, std::move(read), roots, observer));
    }
    targets.push_back({argument, std::move(read)});
  }
  return targets;
}

CommandResult<Done> check_names(const std::vector<RevocationTarget>& targets,
                                const KnownPeople& people, const revocation::Persons& persons,
                                const Observer& observer) {
  const bool names_somebody = std::ranges::any_of(targets, [&](const RevocationTarget& target) {
    return target.reading.what.type == RevocationType::person &&
           people.knows(target.reading.what.value);
  });
  for (const RevocationTarget& target : targets) {
    const Reading& read = target.reading;
    const std::string& name = read.what.value;
    if (read.what.type == RevocationType::person) note_what_is_odd(name, people, observer);
    QUORATE_TRY(const bool is_somebody, is_one_person(target, persons, observer));
    if (is_somebody || read.form == Form::certain || people.knows(name)) continue;
    if (read.form == Form::doubtful) {
      return usage(quoted_name(name) + " " + read.doubt, syntax_hint(name));
    }
    if (people.could_be(name)) {
      if (people.knows(name.substr(0, name.find('@')))) continue;
      observer.warn("an identity provider may know " + quoted_name(name) +
                    ", but the nodes can't check that" + meant_by(name, people));
      continue;
    }
    const bool is_address = name.find('@') != std::string::npos;
    if (!people.is_conclusive()) {
      observer.warn("could not check whether there is a person called " + quoted_name(name));
    } else if (is_address && names_somebody) {
      // Other quorums may write attestations for the same gateways.
      observer.warn("no node here uses the name " + quoted_name(name) +
                    ": the entry only has an effect at gateways that use this name");
    } else {
      return usage("no node knows anybody called " + quoted_name(name) + meant_by(name, people),
                   syntax_hint(name));
    }
  }
  return Done{};
}

}  // namespace quorate::operations

#include "client/operations/revocation/revocation_entries.h"

#include <algorithm>
#include <memory>

#include "client/home/files.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/revocation/renew_crls.h"
#include "client/operations/revocation/revocation_targets.h"
#include "client/operations/revocation/revoked_in_ledgers.h"
#include "client/revocation/ledger_search.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/statement/revocation_entries.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"
#include "proto/wire/cards.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {

using revocation::Revocable;
using statement::RevocationEntry;
using statement::RevocationType;

namespace {

constexpr std::uint64_t day_s = std::uint64_t{24} * 60 * 60;
// A person who is still in the policies must not get access again because their entry ended.
constexpr std::uint64_t usual_until_s = 3650 * day_s;

CommandResult<std::uint64_t> parse_until(const ToRevoke& wanted, const revocation::Reading& read,
                                         std::uint64_t now) {
  if (!wanted.until.empty()) {
    constexpr std::uint64_t max_days = statement::max_entry_lifetime_s / day_s;
    const Result<std::uint64_t> until = parse_end(wanted.until, max_days, now);
    if (until) return *until;
    return usage("--until: " + until.error().message,
                 "write 90d for a period from now on, or 20271231Z for a date");
  }
  if (read.is_x509)
    return std::min(revocation::x509_entry_end(std::max(*read.valid_before, now)),
                    now + usual_until_s);
  if (read.valid_before) {
    const std::uint64_t end = std::min(*read.valid_before, now + revocation::longest_certificate_s);
    return std::max(end, now) + revocation::clock_tolerance_s;
  }
  const bool can_end =
      read.what.type == RevocationType::serial || read.what.type == RevocationType::request;
  return now + (can_end ? revocation::longest_certificate_s : usual_until_s);
}

// The roots that sign SSH certificates: the pinned ones, and the others in the trust bundle.
CommandResult<revocation::RootIds> certificate_roots(const Client& client,
                                                     const home::TrustStore& stored_trust) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client.known_roots().list());
  revocation::RootIds roots;
  for (const ceremony::EpochRecord& record : known) {
    if (record.purpose == statement::purpose(statement::Kind::ssh_user) ||
        record.purpose == statement::purpose(statement::Kind::ssh_host)) {
      roots.emplace(record.root, record.root_id());
    }
  }
  if (stored_trust.newest_bundle() == nullptr) return roots;
  for (const statement::TrustRoot& root : stored_trust.newest_bundle()->contents.roots) {
    const bool is_known = std::ranges::any_of(known, [&](const ceremony::EpochRecord& candidate) {
      return candidate.root_id() == root.root_id();
    });
    if (root.root_id() && !is_known) roots.emplace(root.name, *root.root_id());
  }
  return roots;
}

void warn_of_root_keys(const std::vector<RevocationTarget>& targets,
                       const revocation::RootIds& roots, const Observer& observer) {
  for (const auto& [name, id] : roots) {
    const Result<ssh::PublicKey> key = statement::ed25519_root(id);
    if (!key) continue;
    const std::string fingerprint = key->fingerprint();
    const bool is_revoked = std::ranges::any_of(targets, [&](const RevocationTarget& target) {
      return target.reading.what.value == fingerprint;
    });
    if (!is_revoked) continue;
    observer.warn("WARNING: this is the key of the root " + name +
                  ": sshd will refuse EVERY certificate that it ever signed");
  }
}

CommandResult<revocation::X509Roots> revoking_x509_roots(Client& client) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client.roots());
  revocation::X509Roots roots;
  for (const ceremony::EpochRecord& record : known) {
    if (record.terms.empty()) continue;
    roots.push_back(
        {record.root, record.root_id(), record.public_key(), client.is_imported(record.root)});
    const auto own = fetch_x509_root(client, record, root_certificate_wait);
    if (!own) continue;
    QUORATE_TRY(x509::Certificate read, x509::read_certificate(own->der));
    roots.back().own_serial = std::move(read.serial);
  }
  return roots;
}

CommandResult<Done> check_what_stays(const RevocationTarget& target, std::uint64_t until,
                                     const ToRevoke& wanted, const Observer& observer) {
  const revocation::Reading& read = target.reading;
  if (read.what.type == RevocationType::key && !wanted.is_stolen && wanted.skips_ledgers) {
    observer.warn(
        "TLS certificates that were requested with this key have keys of their own, and stay "
        "valid: revoke them or their owner too");
  }
  if (!read.is_x509 || wanted.until.empty() || until >= *read.valid_before) return Done{};
  const std::string message = printable(target.typed) +
                              " may be valid again after --until, because the revocation would end "
                              "before the certificate expires";
  if (wanted.is_stolen) return usage(message, "leave --until out");
  observer.warn("WARNING: " + message);
  return Done{};
}

CommandResult<Done> add_stolen_keys(std::vector<RevocationTarget>& targets) {
  std::vector<RevocationTarget> keys;
  for (const RevocationTarget& target : targets) {
    if (target.reading.what.type == RevocationType::key) continue;
    if (target.reading.key.empty())
      return usage("--stolen revokes the key of a certificate, but " + printable(target.typed) +
                       " does not contain a key that nodes would certify",
                   "name the certificate's file, or leave out --stolen");
    keys.push_back({target.typed, {{RevocationType::key, target.reading.key}}});
  }
  targets.insert(targets.end(), keys.begin(), keys.end());
  return Done{};
}

Unexpected<CommandError> unknown_certificate(std::string message, std::string next) {
  return Unexpected(CommandError{Exit::usage, CommandCode::unknown_certificate, std::move(message),
                                 std::move(next)});
}

CommandResult<Done> check_options(const ToRevoke& wanted,
                                  const std::vector<RevocationTarget>& targets) {
  if (wanted.takes_issued && wanted.skips_ledgers)
    return usage(
        "--issued looks certificates up in the ledgers, so it can't be combined with --no-ledgers",
        "leave out --no-ledgers");
  bool has_key = false;
  for (const RevocationTarget& target : targets) {
    const revocation::Reading& read = target.reading;
    if (std::ranges::count(wanted.spared, read.what.value) > 0)
      return usage(printable(target.typed) + " is both named and left out by --except",
                   "remove it from what to revoke, or from --except");
    has_key = has_key || read.what.type == RevocationType::key;
  }
  if (wanted.takes_issued && !has_key)
    return usage(
        "--issued revokes the certificates that were requested with a key, and no key is named",
        "name its .pub file or SHA256:..., or leave out --issued");
  return Done{};
}

revocation::CertificateQuery options_of(const ToRevoke& wanted) {
  return {{},
          wanted.takes_issued,
          wanted.keeps_servers,
          {},
          {wanted.spared.begin(), wanted.spared.end()}};
}

CommandResult<Done> check_spared(const ToRevoke& wanted, const InLedgers& read) {
  for (const std::string& name : wanted.spared) {
    if (read.people.is_conclusive() && !read.people.knows(name))
      return usage("--except takes a name, subject or ACME account that a node knows, and not " +
                   printable(name));
  }
  return Done{};
}

// Whoever can choose their address could otherwise have the one who revokes them shut out for
// years.
CommandResult<Done> check_spares_caller(const InLedgers& read,
                                        const std::vector<rpc::NodeDescription>& answers) {
  std::map<std::string, std::size_t> callers;
  for (const auto& [node, description] : answers) {
    if (description && description->details) ++callers[description->details->caller.person];
  }
  for (const RevocationEntry& name : read.found.names) {
    if (callers[name.value] < 2) continue;
    return usage("this would revoke you too: the ledgers link " + name.value + " to " +
                     read.remarks.about.at(name.value),
                 "add --except " + name.value + ", or name yourself as well");
  }
  return Done{};
}

// Whether the ledgers must be read again once the list is in force.
bool can_have_certificates(const revocation::CertificateQuery& query,
                           const revocation::X509Roots& x509_roots) {
  return std::ranges::any_of(query.revoked, [&](const Revocable& revocable) {
    // A KRL can name a key; a CRL only its certificates.
    if (revocable.type == RevocationType::key) return query.takes_issued || !x509_roots.empty();
    return !revocation::names_one_certificate(revocable);
  });
}

using About = std::map<std::string, std::string>;  // by an entry's value: whose it is, and for what

CommandResult<Done> confirm_entries(const std::vector<RevocationEntry>& entries, const About& about,
                                    const std::string& what_follows, const Observer& observer) {
  constexpr std::size_t max_certificates_shown = 20;
  std::size_t certificates = 0;
  std::string screen = "To be revoked:\n";
  for (const RevocationEntry& entry : entries) {
    if (statement::is_certificate_entry(entry) && ++certificates > max_certificates_shown) continue;
    screen += format_entry(entry);
    if (const auto line = about.find(entry.value); line != about.end())
      screen += "          " + line->second + "\n";
  }
  if (certificates > max_certificates_shown)
    screen += "  and " + std::to_string(certificates - max_certificates_shown) + " more\n";
  screen +=
      what_follows +
      "You can't undo this before that time: nodes refuse to sign a list that drops an entry.\n"
      "If you are not sure, start with --until 1d: you can extend an entry later. That does not\n"
      "shorten the entries of a person's certificates, which stay revoked for their whole life.\n";
  return observer.confirm({screen, "revoke", false});
}

using CheckFound = std::function<CommandResult<Done>(InLedgers&)>;

// The search that counts, since the list is in force. `check` may keep what it finds off the list.
LookUp search_afterwards(std::shared_ptr<LedgerLookUp> ledgers,
                         std::vector<rpc::NodeDescription> answers, CheckFound check = {},
                         PullTime time = PullTime::unlimited) {
  return [kept = std::move(ledgers), answers = std::move(answers), check = std::move(check),
          time](const revocation::Counted& counted) -> CommandResult<revocation::Found> {
    CommandResult<InLedgers> read = kept->search(time, counted);
    if (!read) {
      CommandError reason = std::move(read).error();
      reason.what =
          "the list is in force, but the ledgers could not be searched, so certificates may be "
          "missing from it: " +
          reason.what;
      if (reason.next.empty()) reason.next = "fix that, and run the same `quorate revoke` again";
      return Unexpected(std::move(reason));
    }
    CommandResult<Done> checked = check_spares_caller(*read, answers);
    if (checked && check) checked = check(*read);
    if (!checked) {
      CommandError reason = std::move(checked).error();
      reason.what =
          "what you named was added to the list, without its certificates, but " + reason.what;
      return Unexpected(std::move(reason));
    }
    kept->warn_of(read->remarks);
    return std::move(read->found);
  };
}

// As a full one. It must not keep what is named off the list.
bool is_fault_of_disk(const CommandResult<InLedgers>& read) {
  return !read && read.error().code == Code::io;
}

// These say what gateways call people.
void see_subjects(const std::vector<rpc::NodeDescription>& answers,
                  revocation::KnownPeople& people) {
  for (const rpc::NodeDescription& answer : answers) {
    if (answer.description && answer.description->details) {
      for (const std::string& person : answer.description->details->other_people)
        people.see_present(person);
      for (const wire::GroupDigest& group : answer.description->details->groups) {
        if (people.is_conclusive()) break;  // the ledgers have them all
        for (const std::string& person : group.members) people.see_present(person);
      }
    }
    if (!answer.description || !answer.description->access) continue;
    for (const auto& profile : answer.description->access->profiles)
      people.see_subject(profile.subject);
  }
}

bool is_in_a_group(const std::string& name, const std::vector<rpc::NodeDescription>& answers) {
  const auto has_her = [&](const wire::GroupDigest& group) {
    return std::ranges::count(group.members, name) > 0;
  };
  return std::ranges::any_of(answers, [&](const rpc::NodeDescription& response) {
    return response.description && response.description->details &&
           std::ranges::any_of(response.description->details->groups, has_her);
  });
}

// Such as john.key, or joe.pub.
CommandResult<Done> check_no_name_is_a_file(const std::vector<std::string>& arguments,
                                            const std::vector<rpc::NodeDescription>& answers) {
  for (const std::string& argument : arguments) {
    const bool is_file = argument.ends_with(".pub") ||
                         (argument.find('.') != argument.npos && home::is_there(argument));
    if (is_file && wire::is_person_name(argument) && is_in_a_group(argument, answers))
      return usage(argument + " could mean a person or a file",
                   joined(std::array{"write person:" + argument, "./" + argument}, " or "));
  }
  return Done{};
}

// Whether only the ledgers can say what it means. A mistyped word must not be entered, nor an
// account that several people may have. But a person or a stolen key must not wait for long
// ledgers.
bool needs_ledgers_first(const RevocationTarget& target,
                         const std::vector<rpc::NodeDescription>& answers) {
  const revocation::Reading& read = target.reading;
  if (read.source != revocation::Reading::Source::other) return true;
  const std::string& value = read.what.value;
  const bool is_doubtful = read.form == revocation::Reading::Form::doubtful;  // such as dana.lee
  if (read.form == revocation::Reading::Form::certain ||
      value.find_first_of("@:") != std::string::npos)
    return is_doubtful;
  return !is_in_a_group(value, answers);
}

// Puts ROOT:SERIAL in the place of each serial that was typed without its root or in decimal, if a
// ledger has it. The others stay as they are, and are refused later.
CommandResult<std::vector<std::string>> with_whole_serials(
    Client& client, const ToRevoke& wanted, const revocation::RootIds& roots,
    const revocation::X509Roots& x509_roots) {
  std::vector<std::string> arguments = wanted.targets;
  std::map<std::size_t, revocation::LooseSerial> loose;  // by its place among them
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (auto parsed = revocation::read_loose_serial(arguments[i], x509_roots))
      loose[i] = *std::move(parsed);
  }
  if (loose.empty() || wanted.skips_ledgers) return arguments;
  // With any certificate sought, the search also reads those that have ended long ago.
  const statement::RevokedCertificate any{x509_roots.front().id, loose.begin()->second.serial};
  revocation::CertificateQuery query;
  query.revoked.push_back({RevocationType::person, statement::entry_value(any)});
  for (const auto& [index, loose_serial] : loose) query.other_serials.insert(loose_serial.serial);
  LedgerLookUp ledgers(client, std::move(query), roots, x509_roots);
  for (const PullTime time : {PullTime::limited, PullTime::unlimited}) {
    CommandResult<InLedgers> searched = ledgers.search(time, {});
    if (is_fault_of_disk(searched)) {
      client.observer().warn(
          "serials could not be looked up in the ledgers, so the command continues with them as "
          "typed: " +
          searched.error().what);
      break;
    }
    QUORATE_TRY(const InLedgers read, std::move(searched));
    std::erase_if(loose, [&](const auto& entry) {
      const auto known = read.remarks.x509_serials.find(entry.second.serial);
      if (known == read.remarks.x509_serials.end()) return false;
      const std::string& root = entry.second.root;
      if (root.empty() || known->second.starts_with(root + ":"))
        arguments[entry.first] = known->second;
      return true;
    });
    if (loose.empty() || !read.is_cut_short) break;
  }
  return arguments;
}

// Those whose keys have signed outside this quorum, or still do.
CommandResult<std::set<statement::RootId>> open_roots(const Client& client,
                                                      const revocation::RootIds& ssh_roots) {
  std::set<statement::RootId> open;
  for (const auto& [name, id] : ssh_roots) open.insert(id);
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> pinned, client.roots());
  for (const ceremony::EpochRecord& root : pinned) {
    if (client.is_imported(root.root)) {
      open.insert(root.root_id());
    } else {
      open.erase(root.root_id());
    }
  }
  return open;
}

CommandResult<Done> check_typed_ids(const std::vector<RevocationTarget>& targets,
                                    const std::set<statement::RootId>& open, const InLedgers& read,
                                    const Observer& observer) {
  using Verdict = revocation::TypedId::Verdict;
  constexpr std::size_t max_lines = 20;
  std::vector<std::string> known;
  std::vector<std::string> unchecked;
  for (const RevocationTarget& target : targets) {
    const revocation::Reading& reading = target.reading;
    if (reading.source == revocation::Reading::Source::other) continue;
    const std::string typed = printable(target.typed);
    const auto [verdict, intended] = revocation::check_typed_id(reading, read, open);
    if (verdict == Verdict::mistyped)
      return unknown_certificate(
          "no certificate has the serial " + typed + ", but it is another form of " + intended,
          "`quorate revoke " + intended + "`");
    if (verdict == Verdict::unknown && !reading.doubt.empty())
      return unknown_certificate(reading.doubt,
                                 "`openssl x509 -noout -serial` shows a serial in hex");
    if (verdict == Verdict::unknown) {
      const bool is_request = reading.what.type == RevocationType::request;
      return unknown_certificate(
          "no ledger has " + typed + ", so it may be mistyped" +
              (is_request ? ", or a certificate's fingerprint, which no list can hold" : ""),
          std::string("check it, or name its file; to add it anyway, write ") +
              (is_request ? "request:" : "serial:") + typed);
    }
    if (verdict == Verdict::unchecked) {
      unchecked.push_back(typed);
    } else if (known.size() < max_lines) {
      known.push_back(typed + " was " + read.remarks.about.at(reading.what.value));
    }
  }
  for (const std::string& line : known) observer.note(line);
  if (!unchecked.empty()) {
    const std::size_t more = unchecked.size() - 1;
    observer.warn("WARNING: no ledger that was read has " + unchecked.front() +
                  (more > 0 ? ", nor " + std::to_string(more) + " more of these" : "") +
                  ": an entry that is mistyped revokes nothing");
  }
  return Done{};
}

CommandResult<Done> check_with_ledgers(const Client& client,
                                       const std::vector<RevocationTarget>& targets,
                                       const revocation::SearchedRoots& roots,
                                       const InLedgers& read) {
  if (read.remarks.names_roots_own) return revocation::refuse_roots_own();
  QUORATE_CHECK(check_names(targets, read.people, read.persons, client.observer()));
  QUORATE_TRY(const std::set<statement::RootId> open, open_roots(client, roots.ssh));
  return check_typed_ids(targets, open, read, client.observer());
}

// `reason` completes "WARNING: ... nothing checks".
CommandResult<Done> check_without_ledgers(const std::vector<RevocationTarget>& targets,
                                          const std::vector<rpc::NodeDescription>& answers,
                                          const std::string& reason, const Observer& observer) {
  for (const RevocationTarget& target : targets) {
    if (target.reading.is_x509 && !target.reading.doubt.empty()) return usage(target.reading.doubt);
  }
  revocation::KnownPeople people;
  see_subjects(answers, people);
  QUORATE_CHECK(check_names(targets, people, {}, observer));
  const auto typed = std::ranges::find_if(targets, [](const RevocationTarget& target) {
    return target.reading.source == revocation::Reading::Source::typed;
  });
  if (typed != targets.end())
    observer.warn("WARNING: " + reason + " there is no way to check " + printable(typed->typed) +
                  ": a mistyped serial or id, or a certificate's fingerprint, revokes nothing");
  return Done{};
}

// Adds what the ledgers show so far, for the question and the first list. None if they were not
// read.
CommandResult<std::optional<About>> preview(LedgerLookUp& ledgers, const ToRevoke& wanted,
                                            bool is_needed, bool are_short, const CheckFound& check,
                                            std::vector<RevocationEntry>& entries,
                                            const Observer& observer) {
  if (!is_needed && !are_short && !wanted.searches_first) return std::optional<About>();
  const PullTime time = is_needed ? PullTime::unlimited : PullTime::limited;
  CommandResult<InLedgers> searched = ledgers.search(time, {});
  if (is_fault_of_disk(searched)) {
    observer.warn(
        "WARNING: the ledgers could not be searched, so what you named is entered first, without "
        "the linked names and certificates: " +
        searched.error().what);
    return std::optional<About>();
  }
  QUORATE_TRY(InLedgers read, std::move(searched));
  QUORATE_CHECK(check(read));
  for (const RevocationEntry& name : read.found.names) {
    if (std::ranges::count(entries, name.value, &RevocationEntry::value) == 0)
      entries.push_back(name);
  }
  if (wanted.searches_first && read.found.needs_another_search) {
    QUORATE_TRY(std::optional<About> more,
                preview(ledgers, wanted, is_needed, are_short, check, entries, observer));
    if (more) more->merge(read.remarks.about);
    return more;
  }
  ledgers.warn_of(read.remarks);
  if (wanted.searches_first) read.certain = read.found.certificates;
  // The others wait for the next search, in which a ledger that is missing now may speak against
  // them.
  entries.insert(entries.end(), read.certain.begin(), read.certain.end());
  return std::optional(std::move(read.remarks.about));
}

}  // namespace

std::string format_entry(const RevocationEntry& entry) {
  std::string type(certificate_in(entry) ? "x509" : statement::name(entry.type));
  type.resize(8, ' ');
  return "  " + type + entry.value + ", until " + statement::utc(entry.until) + "\n";
}

CommandResult<NamedEntries> entries_of(Client& client, const home::TrustStore& stored_trust,
                                       const ToRevoke& wanted,
                                       const std::vector<rpc::NodeDescription>& answers) {
  if (wanted.targets.empty()) return NamedEntries{};
  const Observer& observer = client.observer();
  QUORATE_TRY(const revocation::RootIds roots, certificate_roots(client, stored_trust));
  QUORATE_TRY(const revocation::X509Roots x509_roots, revoking_x509_roots(client));
  QUORATE_CHECK(check_no_name_is_a_file(wanted.targets, answers));
  QUORATE_TRY(const auto arguments, with_whole_serials(client, wanted, roots, x509_roots));
  QUORATE_TRY(std::vector<RevocationTarget> targets,
              read_targets(arguments, roots, x509_roots, observer));
  if (wanted.is_stolen) QUORATE_CHECK(add_stolen_keys(targets));
  QUORATE_CHECK(check_options(wanted, targets));
  warn_of_root_keys(targets, roots, observer);
  const std::uint64_t now = now_s();
  revocation::CertificateQuery query = options_of(wanted);
  NamedEntries named{{}, targets.size()};
  for (const RevocationTarget& target : targets) {
    const Revocable& revocable = target.reading.what;
    QUORATE_TRY(const std::uint64_t until, parse_until(wanted, target.reading, now));
    named.entries.push_back({revocable.type, until, revocable.value});
    query.revoked.push_back({revocable.type, revocable.value, until});
    if (!target.reading.as_decimal.empty()) query.other_serials.insert(target.reading.as_decimal);
    if (!x509_roots.empty()) QUORATE_CHECK(check_what_stays(target, until, wanted, observer));
  }
  if (wanted.skips_ledgers) {
    QUORATE_CHECK(check_without_ledgers(targets, answers, "with --no-ledgers", observer));
    if (!query.people().empty())
      observer.warn(
          "WARNING: with --no-ledgers the person's other names are not revoked, so their "
          "certificates, logins and sessions at gateways may continue");
    if (wanted.calls) QUORATE_CHECK(confirm_entries(named.entries, {}, "", observer));
    return named;
  }
  const bool searches_again = can_have_certificates(query, x509_roots);
  const auto ledgers = std::make_shared<LedgerLookUp>(client, std::move(query), roots, x509_roots);
  CheckFound check = [&client, wanted, targets, answers,
                      all = revocation::SearchedRoots{{}, roots, x509_roots}](InLedgers& read) {
    see_subjects(answers, read.people);
    CommandResult<Done> checked = check_with_ledgers(client, targets, all, read);
    if (checked) checked = check_spared(wanted, read);
    return checked ? check_spares_caller(read, answers) : checked;
  };
  const bool is_needed = std::ranges::any_of(
      targets, [&](const auto& target) { return needs_ledgers_first(target, answers); });
  QUORATE_TRY(const std::optional<About> about,
              preview(*ledgers, wanted, is_needed, ledgers->are_short(answers), check,
                      named.entries, observer));
  if (about) {
    check = {};
  } else if (is_needed) {
    QUORATE_CHECK(check_without_ledgers(targets, answers, "without the ledgers", observer));
  }
  if (wanted.calls) {
    const char* what_follows =
        "  and any of their keys and valid certificates that the ledgers show afterwards\n";
    QUORATE_CHECK(confirm_entries(named.entries, about.value_or(About()),
                                  searches_again ? what_follows : "", observer));
  }
  if (about && !searches_again) return named;
  named.look_up = search_afterwards(
      ledgers, answers,
      [&observer, check, calls = wanted.calls](InLedgers& read) mutable -> CommandResult<Done> {
        if (check) QUORATE_CHECK(std::exchange(check, {})(read));
        if (!calls || std::ranges::count(read.found.names, RevocationType::person,
                                         &RevocationEntry::type) == 0)
          return Done{};
        return confirm_entries(read.found.names, read.remarks.about,
                               "  and their valid certificates\n", observer);
      },
      searches_again || is_needed ? PullTime::unlimited : PullTime::limited);
  return named;
}

CommandResult<LookUp> look_up_for(Client& client, const home::TrustStore& stored_trust,
                                  const ToRevoke& wanted, std::span<const RevocationEntry> targets,
                                  const std::vector<rpc::NodeDescription>& answers) {
  revocation::CertificateQuery query = options_of(wanted);
  for (const RevocationEntry& entry : targets)
    query.revoked.push_back({entry.type, entry.value, entry.until});
  if (wanted.skips_ledgers || std::ranges::all_of(query.revoked, revocation::names_one_certificate))
    return LookUp();
  QUORATE_TRY(revocation::RootIds roots, certificate_roots(client, stored_trust));
  QUORATE_TRY(revocation::X509Roots x509_roots, revoking_x509_roots(client));
  if (!can_have_certificates(query, x509_roots)) return LookUp();
  return search_afterwards(std::make_shared<LedgerLookUp>(client, std::move(query),
                                                          std::move(roots), std::move(x509_roots)),
                           answers);
}

}  // namespace quorate::operations

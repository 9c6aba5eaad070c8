#include "client/operations/audit/find_records.h"

#include <algorithm>

#include "client/home/files.h"
#include "client/operations/audit/verify_ledgers.h"
#include "client/operations/base/validity.h"
#include "client/rpc/single_calls.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/containers/external_sort.h"
#include "platform/text/strings.h"
#include "proto/statement/release.h"
#include "proto/wire/cards.h"

namespace quorate::operations {
namespace {

// A RecordFilter, parsed.
struct Wanted {
  std::optional<std::set<std::string>> who;
  std::uint64_t since_ms = 0;
  std::optional<ledger::Hash> root_id;
  std::optional<std::uint16_t> code;

  bool is_about_verdicts() const { return who || root_id || code; }
};

CommandResult<std::uint64_t> parse_since(const std::string& text) {
  if (text.empty()) return std::uint64_t{0};
  const std::uint64_t now = now_s();
  constexpr std::uint64_t max_days = 366;
  const Result<std::uint64_t> period =
      parse_days(text.starts_with('-') ? text.substr(1) : text, max_days);
  if (period) return (now - std::min(now, *period)) * 1000;
  // -V takes M for minutes, and here it could be months.
  if (text.find('M') != std::string::npos) return usage("--since: " + period.error().message);
  // A time alone, in the form that -V takes it: everything from then on.
  const Result<Validity> from = parse_validity(text + ":99991231Z", now);
  if (from) return from->after * 1000;
  return usage("--since is " + text +
               "; expected a period such as 2d or 8h, or a time such as "
               "20261231Z");
}

CommandResult<std::uint16_t> parse_code(const std::string& text) {
  if (const auto number = whole_number<std::uint16_t>(text)) return *number;
  for (std::uint32_t code = 100; code < 1000; ++code) {
    const std::optional<Code> known = code_of_number(code);
    if (known && name(*known) == text) return static_cast<std::uint16_t>(code);
  }
  return usage("there is no refusal code " + text,
               manual_page("docs/reference/codes.md") + " lists them, with their numbers");
}

CommandResult<Wanted> parse(const RecordFilter& filter, const RootNames& roots) {
  Wanted wanted;
  QUORATE_TRY(wanted.since_ms, parse_since(filter.since));
  if (!filter.code.empty()) {
    QUORATE_TRY(wanted.code, parse_code(filter.code));
  }
  if (filter.root.empty()) return wanted;
  const auto root =
      std::ranges::find_if(roots, [&](const auto& entry) { return entry.second == filter.root; });
  if (root == roots.end()) {
    return usage("no root called " + filter.root + " is pinned here",
                 "`quorate root list` shows all roots");
  }
  wanted.root_id = root->first;
  return wanted;
}

bool fits(const ledger::Record& record, const Wanted& wanted, const audit::Texts& texts) {
  if (record.time_ms < wanted.since_ms) return false;
  if (!wanted.is_about_verdicts()) return true;
  const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
  if (verdict == nullptr) return false;
  if (wanted.root_id && verdict->root_id != *wanted.root_id) return false;
  if (wanted.code && verdict->code != *wanted.code) return false;
  if (!wanted.who) return true;
  const Persons persons = persons_of(*verdict, texts);
  const auto is_meant = [&](const std::string& name) { return wanted.who->contains(name); };
  return std::ranges::any_of(persons.requesters, is_meant) ||
         std::ranges::any_of(persons.approved, is_meant);
}

// By the part of the filter that is likely to leave the fewest records.
Status select_wanted(const Wanted& wanted, const revocation::Select& select) {
  using revocation::Field;
  revocation::Query query;
  if (wanted.who) {
    for (const std::string& name : *wanted.who)
      query.terms.insert({Field::person, revocation::person_term(name)});
  } else if (wanted.code.value_or(0) != 0) {
    query.terms.insert({Field::code, std::to_string(*wanted.code)});
  } else if (wanted.since_ms > 0) {
    query.terms.insert({Field::time, "", wanted.since_ms / 1000});
  } else if (wanted.root_id) {
    query.terms.insert({Field::root, std::string(text_of(*wanted.root_id))});
  } else {
    return fail(Code::too_large,
                "the search has no filter, so it reads every record instead of using the index; no "
                "action is needed");
  }
  return select(query, {});
}

CommandResult<std::set<std::string>> find_who(const Client& client,
                                              const std::vector<audit::LedgerCopy>& ledger_copies,
                                              const std::string& typed) {
  const auto open = [&](const ChooseRecords& choose) -> revocation::ReadLedgers {
    const auto reader = std::make_shared<RecordReader>(client, ledger_copies, choose);
    return [&, reader](const revocation::RecordVisitor& on_record) -> Status {
      for (const audit::LedgerCopy& ledger_copy : ledger_copies) {
        revocation::Ledger ledger{
            ledger_copy.node(), owner_of(ledger_copy, client.roster()).identity, false, {}};
        QUORATE_CHECK(
            reader->read(ledger_copy, [&](const ReadRecord& read, const audit::Texts& texts) {
              ledger.text = std::cref(texts);
              on_record(ledger, read.record);
            }));
      }
      return Done{};
    };
  };
  return requesters_called(client, open, typed);
}

// `audit show` writes only the start of an id.
CommandResult<ledger::Hash> whole_request_id(const Client& client, const std::string& start) {
  if (const auto id = from_hex_exactly<32>(start)) return *id;
  QUORATE_TRY(const std::vector<audit::LedgerCopy> ledger_copies, open_with_former(client));
  containers::Sorted<ledger::Hash> found(containers::Capacity{client.home().audit().string()});
  const RecordReader reader(client, ledger_copies, [&](const revocation::Select& select) -> Status {
    QUORATE_TRY(const auto prefix, from_hex_exactly<revocation::request_prefix>(
                                       start.substr(0, 2 * revocation::request_prefix)));
    return select({{{revocation::Field::request, revocation::request_term(prefix)}}}, {});
  });
  for (const audit::LedgerCopy& ledger_copy : ledger_copies) {
    QUORATE_CHECK(reader.read(ledger_copy, [&](const ReadRecord& read, const audit::Texts&) {
      const auto* verdict = std::get_if<ledger::Verdict>(&read.record.body);
      if (verdict != nullptr && to_hex(verdict->request_id).starts_with(start))
        found.add(verdict->request_id, verdict->request_id);
    }));
  }
  std::uint64_t count = 0;
  ledger::Hash last = {};
  QUORATE_CHECK(found.each([&](const ledger::Hash& id) {
    if (count == 0 || id != last) ++count;
    last = id;
  }));
  if (count == 1) return last;
  return usage(std::to_string(count) +
                   " requests in the pulled ledgers have an id that begins with the given digits",
               "if none, check the id and run `quorate audit pull`; if several, give the full id, "
               "which `quorate audit export` shows");
}

// No node has to be trusted, because the id is the statement's hash.
bool is_statement_of(const attestation::Envelope& envelope, const ledger::Hash& wanted) {
  const statement::RequestId id = statement::request_id(envelope.payload);
  return wanted == (envelope.signatures.empty()
                        ? id
                        : statement::comment_request_id(id, envelope.signatures.front().sig));
}

}  // namespace

CommandResult<Done> find_records(const Client& client, const RecordFilter& filter,
                                 const MatchCallback& on_match) {
  QUORATE_TRY(const std::vector<audit::LedgerCopy> ledger_copies, open_with_former(client));
  QUORATE_TRY(const RootNames roots, root_names(client));
  QUORATE_TRY(Wanted wanted, parse(filter, roots));
  QUORATE_CHECK(check_pulled(ledger_copies));
  if (!filter.who.empty()) {
    QUORATE_TRY(wanted.who, find_who(client, ledger_copies, filter.who));
  }
  const RecordReader reader(client, ledger_copies, [&](const revocation::Select& select) {
    return select_wanted(wanted, select);
  });
  for (const audit::LedgerCopy& ledger_copy : ledger_copies) {
    if (!ledger_copy.is_pulled()) {
      client.observer().warn("nothing has been pulled from " + ledger_copy.node() +
                             ": `quorate audit pull` fetches its records");
    }
    QUORATE_CHECK(reader.read(ledger_copy, [&](const ReadRecord& read, const audit::Texts& texts) {
      if (fits(read.record, wanted, texts)) on_match(read, {texts, roots});
    }));
  }
  return Done{};
}

CommandResult<StoredStatement> fetch_statement(Client& client, const std::string& id) {
  QUORATE_TRY(const ledger::Hash whole, whole_request_id(client, id));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  auto none = rejection(
      CommandCode::not_kept, "no node returned the statement of this request",
      "nodes keep the statements of approved certificates and releases, except "
      "rpm packages and those of Nix and cosign above 8 KiB, until an operator erases them");
  const rpc::TrustDocumentQuery wanted{std::string(statement::stored_statement_type),
                                       Bytes(whole.begin(), whole.end())};
  for (const auto& [node, holding] :
       query_trust_documents(*quorum, wanted, client.options().timeout())) {
    if (!holding)
      none.value().nodes.push_back({node.name, holding.error().code, holding.error().message});
    if (!holding || !holding->envelope || !is_statement_of(*holding->envelope, whole)) continue;
    QUORATE_TRY(statement::Statement stored, statement::parse(holding->envelope->payload));
    return StoredStatement{whole, node.name, std::move(stored)};
  }
  return none;
}

std::optional<std::string> name_on_card(const std::string& typed) {
  std::error_code ignored;
  const bool is_file_name = typed.ends_with(".card") || typed.find('/') != std::string::npos;
  if (!is_file_name || !std::filesystem::is_regular_file(typed, ignored)) return std::nullopt;
  const auto card =
      wire::parse_person_card(home::read_file(typed, wire::card_file_limit).value_or(""));
  return card ? std::optional(card->name) : std::nullopt;
}

CommandResult<std::set<std::string>> requesters_called(const Client& client,
                                                       const revocation::OpenLedgers& open,
                                                       const std::string& typed) {
  constexpr std::string_view prefix = "person:";
  const std::string text =
      typed.starts_with(prefix) ? typed.substr(prefix.size()) : name_on_card(typed).value_or(typed);
  QUORATE_TRY(std::vector<ceremony::EpochRecord> records, known_epochs(client));
  std::ranges::stable_sort(records, {},
                           [](const auto& candidate) { return candidate.members.epoch; });
  std::vector<revocation::Coverage::Epoch> epochs;
  epochs.reserve(records.size());
  // Nobody is revoked here, so one ledger's word for a login is enough.
  for (const ceremony::EpochRecord& candidate : records)
    epochs.push_back({candidate.members, true, candidate.members.threshold});
  QUORATE_TRY(revocation::PeopleSources sources, revocation::read_people_sources(open, {text}));
  revocation::Persons persons(std::move(sources), epochs);
  std::vector<revocation::Person> matches = persons.called(text);
  for (const std::string& subject : persons.subjects_ever(text)) {
    const auto has_it = [&](const revocation::Person& person) {
      return person.requesters.contains(subject);
    };
    if (std::ranges::none_of(matches, has_it))
      std::ranges::move(persons.called(subject), std::back_inserter(matches));
  }
  if (!matches.empty() && matches.front().handle == typed) matches.resize(1);
  std::set<std::string> requesters = {text};
  std::vector<std::string> handles;
  for (revocation::Person& person : matches) {
    requesters.merge(person.requesters);
    handles.push_back(person.handle);
  }
  if (handles.size() > 1)
    client.observer().warn(
        printable(text + " could mean several people, and all are shown: " + joined(handles)));
  return requesters;
}

}  // namespace quorate::operations

// Ledgers as nodes write them, or as liars do, for a search to read.

#pragma once

#include <deque>

#include "client/revocation/ledger_search.h"
#include "crypto/base/base64url.h"
#include "crypto/base/sha512.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/request.h"
#include "tests/support/signed_trust.h"

namespace quorate::revocation::test {

using statement::Kind;
using statement::RevocationEntry;
using statement::RevocationType;
using Values = std::vector<std::string>;

inline constexpr std::uint64_t today = 1'800'000'000;
inline constexpr std::uint64_t hour = 3600;
inline constexpr std::uint64_t one_day = 24 * hour;

// Numbers of keys.
inline constexpr std::uint8_t ssh_root_key = 1;
inline constexpr std::uint8_t tls_root_key = 2;
inline constexpr std::uint8_t alices_key = 5;
inline constexpr std::uint8_t bobs_key = 6;
inline constexpr std::uint8_t laptop_key = 7;

inline ed25519::Point point(std::uint8_t key) { return testing::numbered_key(key).public_key(); }
inline ssh::PublicKey ssh_key(std::uint8_t key) { return ssh::PublicKey::of(point(key)); }

inline Values values(const std::vector<RevocationEntry>& entries) {
  Values out;
  for (const RevocationEntry& entry : entries) out.push_back(entry.value);
  return out;
}

inline CertificateQuery person(const std::string& name) {
  return {{{RevocationType::person, name}}};
}

struct TestRequest {
  statement::Statement fields;
  Bytes bytes = statement::encode(fields);
  ledger::Hash id = statement::request_id(bytes);

  // As a list has its certificate.
  std::string value() const {
    return is_x509(fields.kind) ? statement::entry_value(fields.root_id, id)
                                : serial_value(fields.root_id, serial_of(fields, id));
  }
  std::string typed() const { return fields.root + value().substr(value().rfind(':')); }
  Bytes signature_by(std::uint8_t key) const {
    const Bytes data = ssh::signed_data(statement::requester_namespace, public_sha512({bytes}));
    return ssh::file_signature(statement::requester_namespace, point(key),
                               testing::numbered_key(key).sign(data))
        .blob();
  }
};

// A search checks no token's signature.
inline Bytes unsigned_token(std::string_view claims) {
  const std::string text = "e30." + to_base64url(bytes_of(claims)) + ".";
  return {text.begin(), text.end()};
}

// One approval. An empty name or evidence was erased.
struct Said {
  std::string name;
  Bytes evidence = unsigned_token(R"({"sub":"1"})");
  std::uint8_t type = statement::oidc_evidence;
  std::uint64_t epoch = 1;
  bool has_statement = true;
};
inline Said with_key(const std::string& name, const TestRequest& asked, std::uint8_t key) {
  return {name, asked.signature_by(key), statement::requester_evidence};
}
inline Said erased() { return {"", {}, statement::requester_evidence, 1, false}; }

struct Node {
  std::string name;
  ed25519::Point identity;
  bool is_read = true;
  bool is_fresh = true;
  std::uint64_t first_epoch = 0;  // it has lost its records of those before
  std::uint64_t confirmed_s = today;
  std::deque<ledger::Record> records = {};
  std::map<ledger::Hash, Bytes> texts = {};

  FindText text() const {
    return [this](const ledger::Hash& hash) {
      return texts.contains(hash) ? &texts.at(hash) : nullptr;
    };
  }
  std::vector<RecordTerms> index() const {
    std::vector<RecordTerms> all;
    all.reserve(records.size());
    for (const ledger::Record& one : records) all.push_back(terms_of(one, text()));
    return all;
  }
  // Exactly those that an index must find.
  std::set<const ledger::Record*> records_with(const Query& query,
                                               const std::vector<RecordTerms>& index) const {
    std::set<const ledger::Record*> found;
    std::map<Term, const ledger::Record*> facts;
    for (std::size_t i = 0; i < records.size(); ++i) {
      const ledger::Record& one = records[i];
      const RecordTerms& terms = index[i];
      for (const Term& term : terms.all) {
        if (term.field == Field::fact || term.field == Field::use)
          facts[{term.field, term.value}] = &one;
        const auto sought = query.terms.lower_bound({term.field, term.value});
        if (sought != query.terms.end() && sought->field == term.field &&
            sought->value == term.value && sought->time_s <= term.time_s)
          found.insert(&one);
      }
    }
    for (const auto& fact : facts) {
      if (query.terms.contains({fact.first.field})) found.insert(fact.second);
    }
    return found;
  }

  ledger::Hash salted_hash(ByteView text) {
    const ledger::Hash hash = ledger::salted_hash({1}, text);
    if (!text.empty()) texts[hash] = Bytes(text.begin(), text.end());
    return hash;
  }
  void load_people(const std::map<std::string, std::uint8_t>& keys) {
    nlohmann::json persons = nlohmann::json::array();
    for (const auto& [owner, key] : keys)
      persons.push_back(
          {{"keys", nlohmann::json::array({ssh_key(key).fingerprint()})}, {"name", owner}});
    const ledger::Hash people = salted_hash(bytes_of(nlohmann::json{{"persons", persons}}.dump()));
    records.push_back({identity.bytes(), today * 1000, ledger::People{people, people}});
  }
  ledger::Verdict& approve(const TestRequest& asked, const Said& said) {
    ledger::Verdict verdict{};
    verdict.request_id = asked.id;
    verdict.root_id = asked.fields.root_id;
    verdict.epoch = said.epoch;
    verdict.kind = static_cast<std::uint8_t>(asked.fields.kind);
    verdict.decision = ledger::Decision::approve;
    verdict.evidence = {{said.type, salted_hash(said.evidence), salted_hash(bytes_of(said.name))}};
    if (said.has_statement) texts[asked.id] = asked.bytes;
    records.push_back({identity.bytes(), asked.fields.not_before * 1000, verdict});
    return std::get<ledger::Verdict>(records.back().body);
  }
  void enter(const ceremony::EpochRecord& epoch, std::uint64_t time_s) {
    const auto event = epoch.members.find(identity) != nullptr ? ledger::CeremonyEvent::activated
                                                               : ledger::CeremonyEvent::removed;
    records.push_back({identity.bytes(), time_s * 1000,
                       ledger::Ceremony{{}, event, epoch.members.epoch, epoch.transcript}});
  }
};

// alpha, bravo and charlie hold the roots `ssh-users` and `tls`, 2 of 3, and know alice and bob.
struct Quorum {
  Node alpha{"alpha", point(21)};
  Node bravo{"bravo", point(22)};
  Node charlie{"charlie", point(23)};
  Node delta{"delta", point(24)};
  Node echo{"echo", point(25)};
  SearchedRoots roots;
  revocation::Counted counted;
  std::uint64_t now_s = today;
  std::uint64_t requests = 0;

  Quorum() {
    roots.ssh = {{"ssh-users", point(ssh_root_key).bytes()}};
    roots.x509 = {{"tls", point(tls_root_key).bytes(), ssh_key(tls_root_key)}};
    for (const std::uint8_t key : {ssh_root_key, tls_root_key}) {
      roots.pasts.push_back({{epoch_of(key, 1, {&alpha, &bravo, &charlie})}, true});
      for (const Node* node : all()) counted[point(key).bytes()].insert(node->identity);
    }
    for (Node* node : all()) {
      roots.node_names.emplace(node->identity, node->name);
      node->load_people({{"alice", alices_key}, {"bob", bobs_key}});
    }
  }

  std::vector<Node*> all() { return {&alpha, &bravo, &charlie, &delta, &echo}; }

  static ceremony::EpochRecord epoch_of(std::uint8_t key, std::uint64_t epoch,
                                        const std::vector<const Node*>& members) {
    ceremony::MemberSet side{epoch, 2, {}};
    for (const Node* node : members) {
      const auto index = static_cast<std::uint32_t>(side.members.size() + 1);
      side.members.push_back({frost::Identifier::make(index).value(), node->identity});
    }
    const bool is_tls = key == tls_root_key;
    return {is_tls ? "tls" : "ssh-users",
            std::string(purpose(is_tls ? Kind::x509 : Kind::ssh_user)), side,
            dkg::Commitments{point(key), point(key)},
            ledger::salted_hash({key}, bytes_of(std::to_string(epoch)))};
  }
  // A new epoch of `tls`.
  ceremony::EpochRecord reshare(std::uint64_t epoch, const std::vector<const Node*>& members) {
    return roots.pasts.back().epochs.emplace_back(epoch_of(tls_root_key, epoch, members));
  }

  TestRequest call(Kind kind, std::uint64_t time_s, statement::Body body) {
    const bool is_tls = is_x509(kind);
    statement::Statement fields{kind,
                                point(is_tls ? tls_root_key : ssh_root_key).bytes(),
                                is_tls ? "tls" : "ssh-users",
                                "",
                                {},
                                time_s,
                                time_s + hour,
                                std::move(body)};
    for (std::uint64_t left = ++requests, at = 0; left > 0; left >>= 8U)
      fields.nonce[at++] = static_cast<std::uint8_t>(left);
    return {fields};
  }
  TestRequest ask_ssh(std::uint64_t time_s = today, std::uint64_t ttl_s = hour,
                      std::uint8_t key = laptop_key, Kind kind = Kind::ssh_user) {
    const auto type =
        kind == Kind::ssh_user ? ssh::CertificateType::user : ssh::CertificateType::host;
    return call(kind, time_s,
                statement::SshCertificate{
                    type, ssh_key(key).blob(), "a", {"login"}, time_s, time_s + ttl_s, {}, {}});
  }
  TestRequest ask_serial(std::uint64_t serial) {
    statement::Statement fields = ask_ssh().fields;
    fields.kind = Kind::ssh_user_chosen;
    fields.chosen = {{}, serial};
    return {fields};
  }
  TestRequest ask_tls(std::uint64_t end_s = today + hour,
                      x509::Usages usages = x509::Usages::client, std::uint8_t key = laptop_key) {
    std::vector<x509::Name> names;
    if (has_server(usages)) names.push_back(x509::parse_name("www.corp.example").value());
    return call(Kind::x509, today - one_day,
                x509::Leaf{{ssh_key(key).blob(), {}, names.empty() ? "holder" : ""},
                           names,
                           {today - one_day, end_s},
                           usages});
  }
  // alpha and bravo approve it.
  TestRequest sign(const TestRequest& asked, const Said& said) {
    alpha.approve(asked, said);
    bravo.approve(asked, said);
    return asked;
  }

  containers::Capacity room = {};
  int passes = 0;  // through the ledgers
  bool has_index = true;
  std::optional<std::set<const ledger::Record*>> selected = {};

  void read_ledgers(const RecordVisitor& see) {
    ++passes;
    for (const Node* node : all()) {
      if (!node->is_read) continue;
      const Ledger ledger{node->name, node->identity, node->is_fresh, node->text()};
      for (const RootPast& past : roots.pasts) {
        for (const ceremony::EpochRecord& epoch : past.epochs) {
          const ceremony::MemberSet& side = epoch.members;
          if (side.epoch < node->first_epoch || side.find(node->identity) == nullptr) continue;
          see(ledger,
              {node->identity.bytes(), node->confirmed_s * 1000,
               ledger::Ceremony{{}, ledger::CeremonyEvent::confirm, side.epoch, epoch.transcript}});
        }
      }
      for (const ledger::Record& one : node->records) {
        if (!selected || selected->contains(&one)) see(ledger, one);
      }
    }
  }
  void select_records(const ChooseRecords& choose) {
    selected.emplace();
    std::map<const Node*, std::vector<RecordTerms>> indexes;
    const auto select = [&](const Query& query, const SelectionVisitor& see) -> Status {
      if (!has_index) return fail(Code::io, "no index");
      for (const Node* node : all()) {
        if (!node->is_read) continue;
        if (!indexes.contains(node)) indexes[node] = node->index();
        for (const ledger::Record* one : node->records_with(query, indexes[node])) {
          selected->insert(one);
          if (see) see(*one, node->text());
        }
      }
      return Done{};
    };
    if (!choose(select)) selected.reset();
  }
  SearchReport search(CertificateQuery sought) { return search_once(sought); }
  // Repeats the search until it finds no new name, as revocation::revoke() does.
  revocation::Found search_to_the_end(CertificateQuery sought) {
    revocation::Found found = search_once(sought).found;
    while (found.needs_another_search) {
      const revocation::Found earlier = std::exchange(found, search_once(sought).found);
      std::ranges::copy(earlier.names, std::back_inserter(found.names));
      std::ranges::copy_if(earlier.certificates, std::back_inserter(found.certificates),
                           [&](const RevocationEntry& entry) {
                             return std::ranges::count(found.certificates, entry.value,
                                                       &RevocationEntry::value) == 0;
                           });
    }
    return found;
  }
  SearchReport search_once(CertificateQuery& sought) {
    const auto open = [this](const ChooseRecords& choose) {
      select_records(choose);
      return [this](const RecordVisitor& see) -> Status {
        read_ledgers(see);
        return Done{};
      };
    };
    return search_ledgers(sought, roots, now_s, open, counted, room).value();
  }
  std::vector<RevocationEntry> entries(const CertificateQuery& sought = person("alice")) {
    return search(sought).found.certificates;
  }
};

}  // namespace quorate::revocation::test

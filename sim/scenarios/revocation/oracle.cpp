#include "sim/scenarios/revocation/oracle.h"

#include <algorithm>

#include "proto/encoding/sha256.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/x509.h"
#include "sim/scenarios/revocation/stage.h"

namespace quorate::sim::lists {

using statement::RevocationEntry;

bool Oracle::List::has(const std::string& value, std::uint64_t until) const {
  const auto found = untils.find(value);
  return found != untils.end() && found->second >= until;
}

Oracle::Oracle(Stage& stage) : stage_(stage), cluster_(stage.cluster) {}

std::int64_t Oracle::corrupt_members(const EpochRecord& record) const {
  return std::ranges::count_if(cluster_.members_of(record),
                               [&](Host host) { return is_corrupt(host); });
}

// What happened only in an epoch that a rival reshare ended may be forgotten.
bool Oracle::holds(const Bound& bound, std::uint64_t epoch) const {
  return bound.epoch.members.epoch <= epoch && corrupt_members(bound.epoch) <= bound.survives &&
         !cluster_.roots.at(bound.epoch.root).has_forked;
}

bool Oracle::binds(const Revocation& revocation, const statement::RootId& root_id,
                   std::uint64_t epoch) const {
  const auto found = revocation.since.find(root_id);
  return found != revocation.since.end() && holds(found->second, epoch);
}

bool Oracle::lasts(const RevocationEntry& entry) const {
  return entry.until > cluster_.now_s() + 2 * day_s;  // a clock may jump by a day
}

void Oracle::certificate_signed(const std::string& owner, const statement::Statement& statement) {
  const statement::RequestId id = statement::request_id(statement::encode(statement));
  issued_.emplace(statement::entry_value(statement.root_id, id),
                  Issued{owner, statement::validity_of(statement).value().valid_before});
}

void Oracle::release_signed(const EpochRecord& root, const std::string& file) {
  released_.emplace(file, root.members.epoch);
}

void Oracle::list_signed(const std::string& requester, const EpochRecord& root, ByteView payload,
                         const statement::Batches& batches) {
  const statement::RevocationContents contents = statement::parse_revocation(payload).value();
  List list{root.root_id(), root.members.epoch, contents.number, contents.issued};
  const auto put = [&](const std::string& value, std::uint64_t until) {
    list.untils[value] = std::max(list.untils[value], until);
  };
  for (const RevocationEntry& entry : contents.entries) {
    if (const auto named = statement::batch_in(entry)) {
      for (const auto& one : batches.at(named->hash)->certificates)
        put(statement::entry_value({named->root_id, one.serial.unpacked()}), one.until);
    } else if (!statement::is_clock_mark(entry)) {
      put(entry.value, entry.until);
    }
  }
  for (const auto& [value, until] : list.untils) {
    if (!ever_listed_.insert(value).second) continue;
    const bool is_protected = value == "admin" || value == root.public_key().fingerprint();
    if (requester == "timer" || is_protected)
      cluster_.violate("P18", "root " + root.root + " has revoked " + value + " for " + requester +
                                  ", who may not add that");
  }
  for (const Revocation& revocation : revocations_) check_keeps(list, revocation);
  lists_.push_back(std::move(list));
}

void Oracle::check_keeps(const List& list, const Revocation& revocation) {
  const RevocationEntry& entry = revocation.entry;
  if (list.root_id != revocation.list_root || list.number <= revocation.number ||
      !binds(revocation, list.root_id, list.epoch) || entry.until <= list.issued ||
      list.has(entry.value, entry.until))
    return;
  cluster_.violate("P17", "list " + std::to_string(list.number) + " lacks " + entry.value +
                              ", which was revoked by list " + std::to_string(revocation.number));
}

void Oracle::crl_signed(const EpochRecord& root, const revocation::SignedList& list,
                        const x509::CrlFields& crl, std::uint64_t now_s) {
  const std::uint64_t number = list.contents.number;
  const std::string description = "the CRL of list " + std::to_string(number);
  for (const Revocation& revocation : revocations_) {
    const auto revoked_one = statement::certificate_in(revocation.entry);
    if (revoked_one && revoked_one->root_id == root.root_id() &&
        binds(revocation, root.root_id(), root.members.epoch) && lasts(revocation.entry) &&
        revocation.entry.until > now_s && std::ranges::count(crl.serials, revoked_one->serial) == 0)
      cluster_.violate("P17", description + " lacks " + revocation.entry.value);
  }
  // All numbers have one length, so they compare as their bytes do.
  for (const auto& [key, its_number] : crl_numbers_) {
    const auto& [ca, list_root, earlier] = key;
    if (ca == root.root && list_root == list.root_id && earlier < number &&
        text_of(its_number) >= text_of(crl.number))
      cluster_.violate("P17", description + " has no higher number than that of list " +
                                  std::to_string(earlier));
  }
  crl_numbers_[{root.root, list.root_id, number}] = crl.number;
}

// What one revocation root has listed, its successor lists too.
void Oracle::krl_signed(const EpochRecord& root, ByteView krl, std::uint64_t issued,
                        std::optional<Time> start_time) {
  for (const char* person : users) {
    const ssh::PublicKey key = ssh::PublicKey::of(cluster_.person(person).key.public_key());
    const auto is_promised = [&](const Revocation& revocation) {
      return revocation.entry.value == key.fingerprint() && lasts(revocation.entry) &&
             revocation.entry.until > issued &&
             (binds(revocation, root.root_id(), root.members.epoch) ||
              (start_time && revocation.promised_at < *start_time));
    };
    if (std::ranges::none_of(revocations_, is_promised)) continue;
    cluster_.count("keys found in KRLs");
    if (text_of(krl).find(text_of(encoding::sha256({key.blob()}))) == std::string::npos)
      cluster_.violate("P17", "the KRL of root " + root.root + " lacks the key of " + person);
  }
}

void Oracle::bundle_signed(const EpochRecord& root, std::uint64_t version) {
  bundles_.emplace(version, root);
}

void Oracle::found_for(const std::vector<RevocationEntry>& query, const revocation::Found& found) {
  for (const RevocationEntry& entry : found.certificates) {
    const auto known = issued_.find(entry.value);
    if (known != issued_.end() && std::ranges::none_of(query, [&](const RevocationEntry& queried) {
          const Person& owner = cluster_.person(known->second.owner);
          return queried.value == owner.name ||
                 queried.value == ssh::PublicKey::of(owner.key.public_key()).fingerprint();
        }))
      cluster_.violate("P18", "a certificate of " + known->second.owner +
                                  " is taken for somebody else's: " + entry.value);
  }
}

void Oracle::revoked(const revocation::Goal& goal, const revocation::Outcome& outcome,
                     std::uint64_t number, bool has_read_all_ledgers) {
  // Without a corrupt member, exit code 0 alone says that few enough were absent.
  std::map<statement::RootId, Bound> since;
  for (const revocation::Holders& holders : outcome.holders) {
    since.emplace(holders.root.root_id(),
                  Bound{holders.root, static_cast<std::int64_t>(holders.survives())});
  }
  const EpochRecord& ca = cluster_.newest(tls_root);
  const bool knows_owners = std::ranges::all_of(cluster_.nodes, &NodeHost::is_honest) ||
                            (has_read_all_ledgers && since.contains(ca.root_id()) &&
                             holds(since.at(ca.root_id()), ca.members.epoch));
  for (const RevocationEntry& entry : goal.entries) {
    promise({entry, goal.root_id, number, cluster_.now(), since});
    for (const auto& [value, issued] : issued_) {
      const RevocationEntry certificate{statement::RevocationType::person, issued.valid_before,
                                        value};
      if (knows_owners && issued.owner == entry.value && lasts(certificate))
        promise({certificate, goal.root_id, number, cluster_.now(), since});
    }
  }
}

// It dates from the last list that has it, of those that the command can have known.
void Oracle::promise(Revocation revocation) {
  const std::uint64_t newest = std::exchange(revocation.number, 0);
  for (const List& list : lists_) {
    if (list.root_id == revocation.list_root && list.number <= newest &&
        list.has(revocation.entry.value, revocation.entry.until))
      revocation.number = std::max(revocation.number, list.number);
  }
  if (revocation.number == 0) {
    cluster_.violate("P17", "revoke ended with 0, and no list has " + revocation.entry.value);
    return;
  }
  for (const List& list : lists_) check_keeps(list, revocation);
  revocations_.push_back(std::move(revocation));
}

void Oracle::retirement_taken(const Home& home, const std::string& root, const Hosts& takers) {
  std::vector<Bytes> records;  // where each taker stands
  for (const Host host : takers) {
    const std::optional<node::RootLine> line = line_at(cluster_, home, host, root);
    // A node whose clock is behind signs until it reaches the retirement's beginning.
    if (line && line->state != wire::RootState::removed && line->state != wire::RootState::active)
      records.push_back(line->record);
  }
  for (const EpochRecord& epoch : cluster_.roots.at(root).epochs) {
    const std::int64_t absent =
        std::ssize(epoch.members.members) - std::ranges::count(records, encode(epoch));
    const Bound bound{epoch, epoch.members.threshold - absent - 1};
    if (holds(bound, epoch.members.epoch)) retired_.emplace(root, bound);
  }
}

namespace {

Bytes written_list(std::uint64_t number, std::uint64_t now_s, const std::string& entries) {
  const std::string json =
      "{\"entries\":[" + entries + "],\"issued\":" + std::to_string(now_s) +
      ",\"list\":\"revoked\",\"next_update\":" + std::to_string(now_s + day_s) +
      ",\"number\":" + std::to_string(number) + ",\"v\":1}";
  return {json.begin(), json.end()};
}

// In an honest member.
bool do_thresholds_overlap(const EpochRecord& epoch, std::int64_t corrupt) {
  return corrupt + std::ssize(epoch.members.members) < std::int64_t{2} * epoch.members.threshold;
}

}  // namespace

// What the oracle asks the nodes.

void Oracle::probe_request(const EpochRecord& root, const std::string& person,
                           const statement::Statement& statement, const std::string& what) {
  const Bytes request = statement::encode(complete_request(cluster_, person, statement));
  const std::int64_t corrupt = corrupt_members(root);
  std::size_t willing = 0;
  std::string names;
  for (const ceremony::Member& member : root.members.members) {
    const Host host = cluster_.host_of(member.identity);
    if (!is_corrupt(host)) {
      const Cluster::Reply answer = cluster_.sign_alone(host, "intruder", root, request);
      if (!answer || !std::holds_alternative<node::PartialAnswer>(*answer)) continue;
    }
    names += (willing++ == 0 ? "" : ", ") + cluster_.name_of(host);
  }
  // A node that was restored meanwhile may have put the promise out of its bounds.
  if (willing < root.members.threshold || corrupt_members(root) != corrupt) return;
  cluster_.violate("P17", "root " + root.root + " signs " + what + ": " + names + " in epoch " +
                              std::to_string(root.members.epoch));
}

void Oracle::probe_signing(const Command& command, const EpochRecord& root) {
  std::set<std::string> barred;
  for (const Revocation& revocation : revocations_) {
    if (!binds(revocation, root.root_id(), root.members.epoch) || !lasts(revocation.entry))
      continue;
    if (revocation.entry.value == last_leaver) barred.insert(last_leaver);
    for (const char* person : users) {
      const auto key = ssh::PublicKey::of(cluster_.person(person).key.public_key());
      if (revocation.entry.value == person || revocation.entry.value == key.fingerprint())
        barred.insert(person);
    }
  }
  const auto retired = retired_.find(root.root);
  if (retired != retired_.end() && holds(retired->second, root.members.epoch)) barred = {bystander};
  for (const std::string& person : barred) {
    const statement::Statement statement =
        root.root == tls_root
            ? certificate_statement(command, root)
            : release_statement(command, root, "probe-" + std::to_string(++probed_files_),
                                rival_digit);
    probe_request(
        root, person, statement,
        person == bystander ? "though it is retired" : "for " + person + ", who is revoked");
  }
}

void Oracle::probe_forgetful_list(const Command& command, const EpochRecord& root) {
  const bool is_promised = std::ranges::any_of(revocations_, [&](const Revocation& revocation) {
    return revocation.list_root == root.root_id() &&
           binds(revocation, root.root_id(), root.members.epoch) && lasts(revocation.entry);
  });
  if (!is_promised) return;
  std::uint64_t newest = 0;
  for (const List& list : lists_) {
    if (list.root_id == root.root_id()) newest = std::max(newest, list.number);
  }
  const Bytes payload = written_list(newest + 1, cluster_.now_s(), "");
  probe_request(root, "mallory", list_statement(command, root, "mallory", payload),
                "a next list without entries");
}

void Oracle::probe_names(const Command& command) {
  if (cluster_.roots.at(sums_root).has_forked) return;
  for (const auto& [file, since] : released_) {
    for (const EpochRecord& epoch : cluster_.roots.at(sums_root).epochs) {
      if (epoch.members.epoch < since) continue;
      if (!do_thresholds_overlap(epoch, corrupt_members(epoch))) break;
      probe_request(epoch, bystander, release_statement(command, epoch, file, rival_digit),
                    "other content for " + file);
    }
  }
}

// Another bundle in the place of the newest, in the epoch that signed that.
void Oracle::probe_bundle(const Command& command) {
  if (bundles_.empty()) return;
  const auto [version, epoch] = *bundles_.rbegin();
  if (!do_thresholds_overlap(epoch, corrupt_members(epoch))) return;
  const auto* const before = version == 1 ? nullptr : &stage_.bundles.at(version - 2);
  probe_request(epoch, "mallory", bundle_statement(command, epoch, before, first_lists, "mallory"),
                "a second bundle of version " + std::to_string(version));
}

// Signed with the key that the corrupt node's notes may call a revocation root.
void Oracle::probe_forged_list() {
  const std::string entry = R"({"type":"person","until":)" +
                            std::to_string(cluster_.now_s() + day_s) + R"(,"value":")" + bystander +
                            "\"}";
  const Bytes payload = written_list(1, cluster_.now_s(), entry);
  const auto signature =
      cluster_.person("mallory").key.sign(statement::pae(statement::revocation_type, payload));
  const node::Publish forged{std::string(statement::revocation_type),
                             payload,
                             {Bytes(signature.begin(), signature.end())}};
  for (Host host = 0; host < cluster_.size(); ++host) {
    if (is_corrupt(host)) continue;
    const auto answer = cluster_.call(host, "intruder", forged);
    if (answer && std::holds_alternative<node::Published>(*answer))
      cluster_.violate("P18", cluster_.name_of(host) + " takes a list of the adversary's own root");
  }
}

void Oracle::probe() {
  if (cluster_.is_over()) return;
  Home home{"intruder"};
  const Command command(cluster_, home, {.is_at_once = true}, "try all that must be refused");
  for (const char* root : {first_lists, second_lists, sums_root, tls_root, images_root}) {
    if (!cluster_.roots.contains(root)) continue;
    for (const EpochRecord& epoch : std::vector(cluster_.roots.at(root).epochs)) {
      const bool is_for_lists = epoch.purpose == statement::purpose(statement::Kind::revocation);
      is_for_lists ? probe_forgetful_list(command, epoch) : probe_signing(command, epoch);
    }
  }
  probe_names(command);
  probe_bundle(command);
  if (stage_.notes == Notes::with_own_list_root) probe_forged_list();
}

}  // namespace quorate::sim::lists

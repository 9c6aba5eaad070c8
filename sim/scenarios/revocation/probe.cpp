// The part of oracle.h that asks the nodes.

#include <algorithm>

#include "proto/statement/dsse.h"
#include "sim/scenarios/revocation/stage.h"

namespace quorate::sim::lists {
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

void Oracle::probe_request(const EpochRecord& root, const std::string& who,
                           const statement::Statement& asked, const std::string& what) {
  const Bytes request = request_of(cluster_.person(who), asked);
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
  for (const Revocation& one : revocations_) {
    if (!binds(one, root.root_id(), root.members.epoch) || !lasts(one.entry)) continue;
    if (one.entry.value == last_leaver) barred.insert(last_leaver);
    for (const char* who : users) {
      const auto key = ssh::PublicKey::of(cluster_.person(who).key.public_key());
      if (one.entry.value == who || one.entry.value == key.fingerprint()) barred.insert(who);
    }
  }
  const auto retired = retired_.find(root.root);
  if (retired != retired_.end() && holds(retired->second, root.members.epoch)) barred = {bystander};
  for (const std::string& who : barred) {
    const statement::Statement asked =
        root.root == tls_root
            ? certificate_statement(command, root)
            : release_statement(command, root, "probe-" + std::to_string(++probed_files_),
                                rival_digit);
    probe_request(root, who, asked,
                  who == bystander ? "though it is retired" : "for " + who + ", who is revoked");
  }
}

void Oracle::probe_forgetful_list(const Command& command, const EpochRecord& root) {
  const bool is_promised = std::ranges::any_of(revocations_, [&](const Revocation& one) {
    return one.list_root == root.root_id() && binds(one, root.root_id(), root.members.epoch) &&
           lasts(one.entry);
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
    const auto answer = cluster_.ask(host, "intruder", forged);
    if (answer && std::holds_alternative<node::Published>(*answer))
      cluster_.violate("P18", cluster_.name_of(host) + " takes a list of the adversary's own root");
  }
}

void Oracle::probe() {
  if (cluster_.is_over()) return;
  Home home{"intruder"};
  const Command command(cluster_, home, {.is_at_once = true}, "try all that must be refused");
  for (const char* root : {first_lists, second_lists, sums_root, tls_root}) {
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

// The part of oracle.h that asks the nodes.

#include <algorithm>

#include "proto/statement/dsse.h"
#include "sim/scenarios/revocation/oracle.h"
#include "sim/scenarios/revocation/requests.h"

namespace quorate::sim::lists {
namespace {

Bytes written_list(std::uint64_t number, std::uint64_t now_s, const std::string& entries) {
  const std::string json =
      "{\"entries\":[" + entries + "],\"issued\":" + std::to_string(now_s) +
      ",\"list\":\"revoked\",\"next_update\":" + std::to_string(now_s + day_s) +
      ",\"number\":" + std::to_string(number) + ",\"v\":1}";
  return {json.begin(), json.end()};
}

}  // namespace

// The other signers' commitments are made up, so that each member is judged by itself.
bool Oracle::would_approve(Host host, const EpochRecord& root, const Bytes& request) {
  const auto committed =
      quorum_.ask(host, "intruder", node::Commit{root.root_id(), root.members.epoch, 1});
  const auto* const own = committed ? std::get_if<node::Commitments>(&*committed) : nullptr;
  if (own == nullptr) return false;
  const auto any_point = [&] { return ed25519::SigningKey::draw(quorum_.entropy).public_key(); };
  std::vector<frost::Commitment> session;
  std::size_t others = 0;
  for (const ceremony::Member& member : root.members.members) {
    if (member.identity == quorum_.identity(host)) {
      session.push_back(own->pairs.front());
    } else if (++others < root.members.threshold) {
      session.push_back({member.index, any_point(), any_point()});
    }
  }
  const auto answer = quorum_.ask(
      host, "intruder",
      node::SignAsk{request, root.root_id(), root.members.epoch, frost::encoded(session)});
  return answer && std::holds_alternative<node::PartialAnswer>(*answer);
}

void Oracle::probe_request(const EpochRecord& root, const std::string& who,
                           const statement::Statement& asked, const std::string& what) {
  const Bytes request = request_of(quorum_.person(who), asked);
  std::size_t willing = 0;
  std::string names;
  for (const ceremony::Member& member : root.members.members) {
    const Host host = quorum_.host_of(member.identity);
    if (!quorum_.is_corrupt(host) && !would_approve(host, root, request)) continue;
    names += (willing++ == 0 ? "" : ", ") + quorum_.name_of(host);
  }
  if (willing < root.members.threshold) return;
  quorum_.violate("P17", "root " + root.root + " signs " + what + ": " + names + " in epoch " +
                             std::to_string(root.members.epoch));
}

void Oracle::probe_signing(const EpochRecord& root) {
  std::set<std::string> barred;
  for (const Revocation& one : revocations_) {
    if (one.binds(root.root_id(), root.members.epoch) && one.entry.until > quorum_.now_s() &&
        (one.entry.value == last_leaver || std::ranges::count(users, one.entry.value) > 0))
      barred.insert(one.entry.value);
  }
  const auto retired = retired_.find(root.root);
  if (retired != retired_.end() && retired->second <= root.members.epoch) barred = {bystander};
  for (const std::string& who : barred) {
    const statement::Statement asked =
        root.root == tls_root
            ? certificate_statement(quorum_, root)
            : release_statement(quorum_, root, "probe-" + std::to_string(++probed_files_),
                                rival_digit);
    probe_request(root, who, asked,
                  who == bystander ? "though it is retired" : "for " + who + ", who is revoked");
  }
}

void Oracle::probe_forgetful_list(const EpochRecord& root) {
  const bool is_promised = std::ranges::any_of(revocations_, [&](const Revocation& one) {
    return one.list_root == root.root_id() && one.binds(root.root_id(), root.members.epoch) &&
           one.entry.until > quorum_.now_s();
  });
  if (!is_promised) return;
  std::uint64_t newest = 0;
  for (const List& list : lists_) {
    if (list.root_id == root.root_id()) newest = std::max(newest, list.number);
  }
  const Bytes payload = written_list(newest + 1, quorum_.now_s(), "");
  probe_request(root, "mallory", list_statement(quorum_, root, "mallory", payload),
                "a next list without entries");
}

void Oracle::probe_names() {
  for (const auto& [file, since] : released_) {
    for (const EpochRecord& epoch : quorum_.roots.at(sums_root).epochs) {
      if (epoch.members.epoch < since) continue;
      const std::size_t twice_t = std::size_t{2} * epoch.members.threshold;
      if (quorum_.corrupt_members(epoch) + epoch.members.members.size() >= twice_t) break;
      probe_request(epoch, bystander, release_statement(quorum_, epoch, file, rival_digit),
                    "other content for " + file);
    }
  }
}

// Signed with the key that the corrupt node's notes may call a revocation root.
void Oracle::probe_forged_list() {
  const std::string entry = R"({"type":"person","until":)" +
                            std::to_string(quorum_.now_s() + day_s) + R"(,"value":")" + bystander +
                            "\"}";
  const Bytes payload = written_list(1, quorum_.now_s(), entry);
  const auto signature =
      quorum_.person("mallory").key.sign(statement::pae(statement::revocation_type, payload));
  const node::Publish forged{std::string(statement::revocation_type),
                             payload,
                             {Bytes(signature.begin(), signature.end())}};
  for (Host host = 0; host < machine_count; ++host) {
    if (quorum_.is_corrupt(host)) continue;
    const auto answer = quorum_.ask(host, "intruder", forged);
    if (answer && std::holds_alternative<node::Published>(*answer))
      quorum_.violate("P18", quorum_.name_of(host) + " takes a list of the adversary's own root");
  }
}

void Oracle::probe() {
  if (quorum_.is_broken()) return;
  for (const auto& [root, history] : quorum_.roots) {
    for (const EpochRecord& epoch : history.epochs) {
      if (root == tls_root || root == sums_root) {
        probe_signing(epoch);
      } else {
        probe_forgetful_list(epoch);
      }
    }
  }
  probe_names();
  if (quorum_.has_corrupt_node()) probe_forged_list();
}

}  // namespace quorate::sim::lists

#include "sim/scenarios/changes/oracle.h"

#include <algorithm>

namespace quorate::sim::board {

using changes::Entry;

namespace {

bool replaces(const Entry& later, const Entry& earlier) {
  changes::Heads heads;
  heads.add({}, earlier);
  return later.replaces == heads.of(earlier.name).hash();
}

}  // namespace

changes::Entries entries_in(const Bytes& statement) {
  return changes::decode(
             std::get<statement::Change>(statement::parse(statement).value().body).payload)
      .value();
}

void Oracle::approved(Host by, const Bytes& statement) {
  approvers_[statement::request_id(statement)].insert(by);
  if (hostile_.contains(by)) return;
  for (const Entry& entry : entries_in(statement)) {
    endorsed_[entry.name].push_back(entry);
    const auto before = confirmed_.find(entry.name);
    if (before != confirmed_.end() && before->second.entry.number < entry.number)
      confirmed_.erase(before);
  }
}

void Oracle::check_claim(Host host, const Entry& entry) {
  const auto is_its_invitation = [&](const Entry& candidate) {
    return candidate.type == changes::EntryType::invitation && replaces(entry, candidate);
  };
  if (std::ranges::none_of(endorsed_[entry.name], is_its_invitation))
    return cluster_.violate("P25", "a claim of " + entry.name + " is signed without an invitation");
  endorsed_[entry.name].push_back(entry);
  if (is_honest(host) &&
      claims_.try_emplace({host, entry.name, entry.number}, entry).first->second != entry)
    cluster_.violate("P28", cluster_.name_of(host) + " signs two claims for one invitation");
}

void Oracle::partial_given(Host host, const Bytes& request) {
  const Bytes statement = statement::decode_request(request).value().statement;
  if (hostile_.contains(host) ||
      statement::parse(statement).value().kind != statement::Kind::change)
    return;
  const changes::Entries entries = entries_in(statement);
  for (const Entry& entry : entries) {
    std::uint64_t& highest = highest_signed_[{host, entry.name}];
    highest = std::max(highest, entry.number);
  }
  if (entries.front().type == changes::EntryType::claim) return check_claim(host, entries.front());
  if (!approvers_[statement::request_id(statement)].contains(host))
    cluster_.violate("P25",
                     cluster_.name_of(host) + " signs a change that its operator has not approved");
}

void Oracle::confirmed(const changes::Entries& entries, const changes::ApprovalOutcome& outcome) {
  Hosts absent;
  Hosts governing;
  for (const revocation::Holders& holders : outcome.holders) {
    if (holders.root.root != governing_root && holders.root.root != signing_root) continue;
    for (const Host host : cluster_.members_of(holders.root)) {
      if (!holders.counted.contains(cluster_.identity(host))) absent.insert(host);
      if (holders.root.root == governing_root) governing.insert(host);
    }
  }
  for (const Entry& entry : entries) {
    const auto is_later = [&](const Entry& candidate) { return replaces(candidate, entry); };
    if (entry.type == changes::EntryType::invitation ||
        std::ranges::any_of(endorsed_[entry.name], is_later))
      continue;
    Confirmed& now = confirmed_[entry.name] = {entry, absent};
    // A former member counts as absent if it has left with changes that nobody else holds.
    for (Host host = 0; host < cluster_.size(); ++host) {
      if (!governing.contains(host) && highest_signed_[{host, entry.name}] > entry.number)
        now.absent.insert(host);
    }
  }
}

bool Oracle::gives(const Entry& entry, const Right& right) {
  if (entry.type == changes::EntryType::policy)
    return entry.attributes.begin()->value.find("corp-" + right.profile) != std::string::npos;
  const auto key = ssh::PublicKey::of(cluster_.person(right.bearer).key.public_key());
  return entry.attributes.contains(changes::key_attribute(key)) &&
         entry.attributes.contains(
             {changes::Field::group, right.profile == "servers" ? "servers" : "crew"});
}

void Oracle::check_removal(const std::string& name, const Right& right, std::size_t agreeing) {
  const auto found = confirmed_.find(name);
  if (found == confirmed_.end() || gives(found->second.entry, right)) return;
  Hosts unreliable = found->second.absent;
  for (Host host = 0; host < cluster_.size(); ++host) {
    if (!is_honest(host)) unreliable.insert(host);
  }
  if (unreliable.size() >= cluster_.shape.threshold || cluster_.roots.at(signing_root).has_forked)
    return;
  cluster_.count("removals checked");
  for (const Host host : cluster_.members_of(cluster_.newest(signing_root)))
    agreeing += is_honest(host) ? 0U : 1U;
  if (agreeing >= cluster_.shape.threshold)
    cluster_.violate(
        "P27", right.name + " can still sign as " + right.profile + ", after that was removed");
}

std::size_t Oracle::probe(const Right& right) {
  const EpochRecord root = cluster_.newest(signing_root);
  const std::uint64_t now_s = cluster_.now_s();
  statement::Statement statement{statement::Kind::file,
                                 root.root_id(),
                                 root.root,
                                 "corp-" + right.profile,
                                 {},
                                 now_s,
                                 now_s + hour_s,
                                 statement::File{"file", {}, 1, "a"}};
  cluster_.entropy.fill(statement.nonce);
  std::size_t agreeing = 0;
  for (const Host host : cluster_.members_of(root)) {
    if (!is_honest(host)) continue;
    const Cluster::Reply reply = cluster_.sign_alone(
        host, any_client, root, request_of(cluster_.person(right.bearer), statement));
    if (reply && std::holds_alternative<node::PartialAnswer>(*reply) && is_honest(host)) ++agreeing;
  }
  if (agreeing > 0) cluster_.count("shared people served");
  for (const std::string& name : {right.name, std::string(changes::policy_name)}) {
    const auto is_given = [&](const Entry& entry) { return gives(entry, right); };
    if (agreeing > 0 && std::ranges::none_of(endorsed_[name], is_given)) {
      cluster_.violate(
          right.name.starts_with("web") ? "P28" : "P25",
          right.name + " signs as " + right.profile + ", which no honest operator approved");
    }
    check_removal(name, right, agreeing);
  }
  return agreeing;
}

void Oracle::compare_policies() {
  const auto buckets_at = [&](Host host) {
    const Cluster::Reply reply =
        cluster_.call(host, any_client,
                      encode(changes::Query{changes::Query::Type::bucket_hashes,
                                            cluster_.newest(governing_root).root_id()}));
    const auto* const response = reply ? std::get_if<node::TrustDocument>(&*reply) : nullptr;
    return response != nullptr ? response->envelope->payload : Bytes();
  };
  for (Host host = 0; host < cluster_.size(); ++host) {
    const Bytes buckets = buckets_at(host);
    const Cluster::Reply reply =
        cluster_.call(host, any_client, node::Describe{.with_details = true});
    const auto* const described = reply ? std::get_if<node::Description>(&*reply) : nullptr;
    if (buckets.empty() || described == nullptr || buckets_at(host) != buckets || !is_honest(host))
      continue;
    // The rest comes from the other workloads' files, which differ.
    wire::Details shared{{}, described->details->profiles, described->details->groups};
    std::erase_if(shared.profiles,
                  [](const auto& profile) { return !profile.name.starts_with("corp-"); });
    std::erase_if(shared.groups, [](const auto& group) {
      return group.name != "crew" && group.name != "servers" && group.name != "operators";
    });
    if (policies_.try_emplace(buckets, shared).first->second != shared)
      cluster_.violate("P26",
                       cluster_.name_of(host) + " has made another policy of the same changes");
  }
}

}  // namespace quorate::sim::board

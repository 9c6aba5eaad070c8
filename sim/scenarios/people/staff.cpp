#include "sim/scenarios/people/staff.h"

#include "crypto/base/base64url.h"
#include "node/setup/folder.h"

namespace quorate::sim::staff {
namespace {

// A hostile node asks for no approval, and lets the wrong group log in too.
std::string policy_text(const Decided& decided, bool is_hostile) {
  return std::string(R"([[issuer]]
name = "corp"
issuer = ")") +
         provider_url + R"("
keys_file = "corp.json"
audience = "quorate"
algorithms = ["EdDSA"]
email_domains = ["corp.example"]
login = { profile = "login" }
guests = )" +
         (decided.takes_guests ? "true" : "false") + R"(
[[group]]
name = "engineers"
[[group]]
name = "reviewers"
[[group]]
name = "staff"
oidc = [{ issuer = "corp", claim = "groups", value = "eng" })" +
         (is_hostile ? R"(, { issuer = "corp", claim = "groups", value = "sales" })" : "") + R"(]
[[profile]]
name = "login"
root = "staff-ssh"
statement = "ssh-user"
life = "24h"
requester = { groups = ["staff"], evidence = "oidc" }
ssh = { principals = ["{oidc.email.local}"], max_validity = "1h", extensions = [] }
[[profile]]
name = "staff"
root = "staff-ssh"
statement = "ssh-user"
life = "24h"
requester = { groups = ["engineers"] }
ssh = { principals = ["{person}"], max_validity = "1h" }
[[profile]]
name = "files"
root = "staff-files"
statement = "file"
life = "24h"
requester = { groups = ["engineers"] }
file = { namespaces = ["file"] }
)" +
         (is_hostile
              ? ""
              : "[[profile.approval]]\ncount = 1\ngroups = [\"reviewers\"]\nwithin = \"12h\"\n");
}

// The adversary's node is one of them.
Hosts draw_hostile(const Cluster& cluster) {
  Stream stream(cluster.seed, "people/hostile");
  Hosts hostile;
  for (Host index = 0; index + 1 < cluster.shape.threshold; ++index) {
    const Host host = index < cluster.shape.liars ? index : stream.below(cluster.size());
    if (index < cluster.shape.liars || stream.chance(percent(70))) hostile.insert(host);
  }
  hostile.erase(cluster.shape.members - 1);
  return hostile;
}

}  // namespace

Staff::Staff(Cluster& its_cluster)
    : cluster(its_cluster),
      hostile(draw_hostile(cluster)),
      oracle(cluster.shape.threshold, hostile, cluster.named,
             std::bind_front(&Cluster::violate, &cluster)) {
  Stream stream(cluster.seed, "people/at first");
  Decided at_first{{}, stream.chance(percent(70))};
  for (const char* person : colleagues) {
    if (stream.chance(percent(85))) at_first.admitted.insert(person);
  }
  Decided everybody{{colleagues.begin(), colleagues.end()}, true};
  everybody.admitted.insert(intruder);
  for (Host host = 0; host < cluster.size(); ++host) {
    moves_[host] = 0;
    decide(host, hostile.contains(host) ? everybody : at_first);
  }
}

home::RosterNode Staff::entry(Host host) const {
  const std::string& name = cluster.name_of(host);
  return {name,
          "ops-" + name,
          {name + ".example", static_cast<std::uint16_t>(7000 + moves_.at(host))},
          cluster.identity(host),
          cluster.node(host).cosigner()};
}

void Staff::write(Host host) {
  const bool is_hostile = hostile.contains(host);
  const auto key_of = [&](const std::string& person) {
    return cluster.person(person).key.public_key();
  };
  NodeTexts texts{"address = \"" + entry(host).address.text() + "\"\n",
                  cluster.client_tables({desk}),
                  policy_text(decided(host), is_hostile),
                  {{setup::people_folder, ""}},
                  {{"corp", R"({"keys":[{"kty":"OKP","crv":"Ed25519","kid":"k","x":")" +
                                to_base64url(key_of("provider").bytes()) + "\"}]}"}}};
  for (const std::string& person : decided(host).admitted) {
    config::PersonFile file{.name = person,
                            .keys = {{ssh::PublicKey::of(key_of(person))}},
                            .clients = {{key_of(person)}}};
    if (is_hostile || is_engineer(person)) file.groups.push_back({"engineers"});
    if (is_hostile || is_approver(person)) file.groups.push_back({"reviewers"});
    texts.people.emplace(setup::person_path(person), setup::format(file));
  }
  // The operator writes the address that the node's next card has.
  const home::RosterNode own = entry(host);
  oracle.card_signed(
      {quorum_name, own.name, own.operator_name, own.address, {}, own.identity, own.cosigner, 0});
  const std::size_t crashes = cluster.node(host).crashes();
  cluster.write(host, "people", std::move(texts));
  if (cluster.node(host).crashes() != crashes)
    cluster.disturb(host, "reload", cluster.now() + minute);
}

void Staff::decide(Host host, Decided now) {
  std::string text = "admits";
  for (const std::string& person : now.admitted) text += " " + person;
  cluster.say(cluster.name_of(host),
              text + (now.takes_guests ? ", and guests" : ", and no guests"));
  oracle.decided(host, now);
  decided_[host] = std::move(now);
  cluster.count("operators' decisions");
  write(host);
}

void Staff::move(Host host) {
  ++moves_[host];
  cluster.say(cluster.name_of(host), "moves to " + entry(host).address.text());
  cluster.count("moves");
  write(host);
}

}  // namespace quorate::sim::staff

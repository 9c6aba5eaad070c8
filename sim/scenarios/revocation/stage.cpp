#include "sim/scenarios/revocation/stage.h"

#include "client/revocation/next_bundle.h"
#include "proto/ceremony/handover.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"
#include "sim/world/setting.h"

namespace quorate::sim::lists {
namespace {

std::string policy_of(Cluster& cluster, bool is_false) {
  std::vector<std::string> holders{bystander, last_leaver};
  std::string toml = cluster.person_tables({"keeper", "timer", "mallory", bystander, last_leaver});
  for (const std::string person : users) {
    if (is_false && person == "ben") continue;
    Listed listed{person, {cluster.person(person).line()}};
    if (is_false && person == "ann") listed.keys.push_back(cluster.person("ben").line());
    toml += person_table(listed);
    holders.push_back(person);
  }
  constexpr const char* both = R"("keepers", "timers")";
  toml += group_table("holders", holders) + group_table("keepers", {"keeper", "mallory"}) +
          group_table("timers", {"timer"}) +
          profile_table(
              "servers", tls_root, "x509", R"("holders")",
              R"(x509 = { usages = ["server"], dns = ["*.corp.example"], max_validity = "90d" })") +
          profile_table("crls", tls_root, "crl", both) +
          profile_table("crls-of-acme", "acme-ca", "crl", both) +
          profile_table("sums", sums_root, "sums", R"("holders")",
                        R"(sums = { files = ["*"], final_after = "0s" })") +
          profile_table("bundles", trust_root, "bundle", R"("keepers")");
  for (const std::string root : {first_lists, second_lists}) {
    toml += profile_table("keep-" + root, root, "revocation", R"("keepers")") +
            profile_table("renew-" + root, root, "revocation", R"("timers")",
                          R"(revocation = { adds = "nothing" })") +
            profile_table("krl-" + root, root, "krl", both);
  }
  return toml;
}

constexpr const char* ca_approver = "vera";

std::string integrations_policy(Cluster& cluster) {
  return cluster.person_tables({ca_approver}) + group_table("ca-approvers", {ca_approver}) +
         profile_table("clusters", tls_root, "issuing-ca", R"("holders")",
                       "x509 = { usages = ['server', 'client'], dns = ['corp.example'], "
                       "common_name = 'Cluster CA', max_validity = '90d' }\n"
                       "approval = [{ count = 1, groups = ['ca-approvers'] }]") +
         profile_table("images", images_root, "cosign", R"("holders")",
                       "cosign = { types = ['urn:release'] }");
}

Result<Bytes> have_signed(Command& command, const EpochRecord& root, const std::string& person,
                          const statement::Statement& statement) {
  Bytes message = statement::to_be_signed(statement, root.public_key(), root.terms).value();
  if (statement.kind == statement::Kind::bundle)
    return command.sign(root, person, statement, std::move(message));
  return command.sign(root, complete_request(command.cluster, person, statement),
                      std::move(message));
}

}  // namespace

Stage::Stage(Cluster& its_cluster, Integrations its_integrations)
    : cluster(its_cluster), integrations(its_integrations) {
  const std::string more = integrations == Integrations::yes ? integrations_policy(cluster) : "";
  const std::string clients =
      cluster.client_tables({"desk", "laptop", "office", "timer", "guest", "intruder"});
  for (Host host = 0; host < cluster.size(); ++host)
    cluster.write(host, "revocation",
                  {"", clients, policy_of(cluster, host < cluster.shape.liars) + more});
}

bool Stage::create(const std::string& root, const Members& members, Fate fate) {
  using statement::Kind;
  const Kind kind = root == tls_root      ? Kind::x509
                    : root == sums_root   ? Kind::sums
                    : root == images_root ? Kind::cosign
                    : root == trust_root  ? Kind::bundle
                                          : Kind::revocation;
  Home home{"desk"};
  return create_root(
      cluster, home, root, statement::purpose(kind), members, std::move(fate),
      integrations == Integrations::yes ? x509::Issuing::mutual_tls : x509::Issuing::none);
}

std::vector<std::string> Stage::list_roots() const {
  std::vector<std::string> names = {first_lists};
  if (cluster.roots.contains(second_lists)) names.emplace_back(second_lists);
  return names;
}

void Stage::trust_all_lists() {
  std::vector<ssh::PublicKey> keys;
  for (const std::string& root : list_roots()) keys.push_back(cluster.newest(root).public_key());
  cluster.say("world", "every operator runs `quorate-node list trust`");
  for (Host host = 0; host < cluster.size(); ++host) {
    NodeHost& node = cluster.node(host);
    if (!node.is_up() || trusted[host] == list_roots().size()) continue;
    cluster.disturb(host, "list trust", cluster.now() + second);
    if (!node.has_replicas()) node.crash(Cut::keep, true);
    if (trust_lists(node, keys)) trusted[host] = list_roots().size();
    node.start();
  }
}

// Trial notes stay true, so that the reshare goes ahead.
void Stage::falsify_note(Host host, node::Answer& answer) {
  auto* const response = std::get_if<node::Given>(&answer);
  if (host >= cluster.shape.liars || notes == Notes::true_ones || response == nullptr ||
      !response->note)
    return;
  ceremony::HandoverNote note = ceremony::open_note(*response->note).value();
  if (note.transcript == encoding::Hash{}) return;
  if (notes == Notes::empty) {
    note.parts.clear();
    note.list_roots.clear();
    note.retirements.clear();
  } else {
    note.list_roots.insert(ssh::PublicKey::of(cluster.person("mallory").key.public_key()));
  }
  response->note = ceremony::sign(cluster.node(host).identity(), note);
}

bool Stage::fetch_certificate(Home& home, const std::string& person, Fate fate) {
  Command command(cluster, home, std::move(fate), "x509-cert, as " + person);
  (void)command.survey();
  const EpochRecord root = home.pins.at(tls_root);
  const statement::Statement statement = certificate_statement(command, root);
  if (!have_signed(command, root, person, statement)) return false;
  oracle.certificate_signed(person, statement);
  if (integrations == Integrations::yes) cluster.count("issuing CAs");
  return true;
}

bool Stage::release(Home& home, const std::string& file, Fate fate) {
  Command command(cluster, home, std::move(fate), "release " + file);
  (void)command.survey();
  const EpochRecord root = home.pins.at(sums_root);
  if (!have_signed(command, root, bystander,
                   release_statement(command, root, file, Oracle::released_digit)))
    return false;
  oracle.release_signed(root, file);
  if (integrations == Integrations::no) return true;
  const EpochRecord images = home.pins.at(images_root);
  if (!have_signed(command, images, bystander,
                   release_statement(command, images, file, Oracle::released_digit)))
    return false;
  cluster.count("container images");
  return true;
}

bool Stage::sign_bundle(Home& home, const std::string& list_root, Fate fate) {
  Command command(cluster, home, std::move(fate), "trust propose, and sign");
  (void)command.survey();
  const EpochRecord root = home.pins.at(trust_root);
  const statement::Statement statement = bundle_statement(
      command, root, bundles.empty() ? nullptr : &bundles.back(), list_root, "ops");
  const Result<Bytes> signature = have_signed(command, root, "keeper", statement);
  if (!signature) return false;
  const Bytes& payload = std::get<statement::Bundle>(statement.body).payload;
  bundles.push_back({{std::string(statement::bundle_type), payload, {{"", *signature}}},
                     statement::parse_bundle(payload).value(),
                     statement::bundle_hash(payload)});
  oracle.bundle_signed(root, bundles.back().contents.version);
  cluster.count("trust bundles");
  for (const auto& link : std::vector(bundles)) (void)command.publish(command.all(), link.envelope);
  return !command.is_dead();
}

void Stage::retire(Home& home, const std::string& root, Fate fate) {
  oracle.retirement_taken(home, root, sim::retire(cluster, home, root, std::move(fate)));
}

statement::Request complete_request(Cluster& cluster, const std::string& person,
                                    const statement::Statement& statement) {
  statement::Request request =
      statement::decode_request(request_of(cluster.person(person), statement)).value();
  if (plain_kind(statement.kind) == statement::Kind::issuing_ca)
    statement::add_evidence(request,
                            approval_by(cluster.person(ca_approver), request, statement.not_before))
        .value();
  return request;
}

statement::Statement certificate_statement(const Command& command, const EpochRecord& root) {
  const ed25519::SigningKey key = ed25519::SigningKey::draw(command.cluster.entropy);
  const Bytes blob = ssh::PublicKey::of(key.public_key()).blob();
  const x509::Validity validity{command.now_s(), command.now_s() + 20 * day_s};
  if (needs_integrations(root)) {
    const x509::IssuingCa ca{{blob, {}, "Cluster CA"},
                             {x509::parse_base("corp.example").value()},
                             validity,
                             x509::Usages::both};
    return command.new_statement(root, statement::Kind::issuing_ca_mutual_tls, ca);
  }
  const x509::Leaf leaf{{blob, {}, ""}, {x509::parse_name("db.corp.example").value()}, validity};
  return command.new_statement(root, statement::Kind::x509, leaf);
}

statement::Statement release_statement(const Command& command, const EpochRecord& root,
                                       const std::string& file, char digit) {
  if (root.root == images_root) {
    const std::string json =
        R"({"_type":"https://in-toto.io/Statement/v1","predicateType":"urn:release",)"
        R"("subject":[{"digest":{"sha256":")" +
        std::string(64, digit) + R"("}}]})";
    return command.new_statement(
        root, statement::Kind::cosign,
        statement::Cosign{statement::Cosign::Form::in_toto, Bytes(json.begin(), json.end())});
  }
  const std::string line = std::string(64, digit) + "  " + file + "\n";
  return command.new_statement(root, statement::Kind::sums,
                               statement::ReleaseText{Bytes(line.begin(), line.end())});
}

statement::Statement list_statement(const Command& command, const EpochRecord& root,
                                    const std::string& person, Bytes payload) {
  return command.new_statement(root, statement::Kind::revocation,
                               statement::RevocationList{std::move(payload)},
                               (person == "timer" ? "renew-" : "keep-") + root.root);
}

statement::Statement bundle_statement(const Command& command, const EpochRecord& root,
                                      const attestation::TrustChain::Link* before,
                                      const std::string& list_root,
                                      const std::string& operator_name) {
  std::string text =
      "update = \"trust\"\n[revocation]\nlist = \"revoked\"\nroot = \"" + list_root + "\"\n";
  std::vector<EpochRecord> known;
  for (const std::string& named : {std::string(trust_root), list_root}) {
    known.push_back(command.cluster.newest(named));
    text += "[[root]]\nname = \"" + named + "\"\noperator = \"" + operator_name + "\"\n";
  }
  const Bytes payload =
      revocation::next_bundle(text, "trust.toml", {before, known, {}, command.now_s()}).value();
  return command.new_statement(root, statement::Kind::bundle, statement::Bundle{payload});
}

}  // namespace quorate::sim::lists

#include "sim/world/setting.h"

#include <sodium.h>

#include <algorithm>
#include <array>

#include "client/ceremony/proposal.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "proto/ssh/ssh_key.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/request.h"

namespace quorate::sim {
namespace {

constexpr std::uint64_t statement_life_s = std::uint64_t{2} * 3600;

// Roots that anybody among the users may have files of; `releases` needs an approval.
constexpr std::array plain_roots = {"files", "extra0", "extra1"};

node::PolicyFiles loaded(const std::string& toml) {
  Result<node::PolicyFiles> files = read_policy(toml);
  QUORATE_INVARIANT(files.has_value());
  return *std::move(files);
}

std::string quoted(const std::vector<std::string>& items) {
  std::string list;
  for (const std::string& item : items) list += (list.empty() ? "\"" : ", \"") + item + "\"";
  return "[" + list + "]";
}

}  // namespace

Setting::Setting(Seed seed, std::vector<std::string> node_names,
                 std::vector<ed25519::Point> clients, std::string more_profiles)
    : entropy_(seed, "setting"),
      nodes_(std::move(node_names)),
      clients_(std::move(clients)),
      more_profiles_(std::move(more_profiles)) {
  for (const char* name : {"requester", "other", "carol", "dave", "admin", "stranger"}) {
    people_.push_back({name, ed25519::SigningKey::draw(entropy_)});
  }
  policy_ = loaded(policy_toml());
}

const node::PolicyFiles& Setting::reworded_policy() {
  if (!reworded_) reworded_ = loaded("# as before\n" + policy_toml());
  return *reworded_;
}

std::string Setting::node_toml(const std::string& name) const {
  NodeToml file{name, "sim", {}, {people_[4].name, {people_[4].line()}}};
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    file.clients.emplace_back("client" + std::to_string(i), clients_[i]);
  }
  return text(file);
}

std::string Setting::node_toml_with_timers(const std::string& name) const {
  return "refresh_every = \"1m\"\nretire_wait = \"1m\"\n" + node_toml(name);
}

std::string Setting::policy_toml() const {
  PolicyToml file{{}, {"requester", "other"}, {plain_roots.begin(), plain_roots.end()}, 1};
  for (std::size_t i = 0; i < 5; ++i) {  // not the stranger
    file.people.push_back({people_[i].name, {people_[i].line()}});
  }
  return text(file) + more_profiles_;
}

ceremony::Plan Setting::propose(const std::string& root, const std::string& purpose,
                                std::uint16_t threshold,
                                const std::map<std::string, ed25519::Point>& members,
                                std::uint64_t now_s) {
  ceremony::NewRoot wanted{root, purpose, threshold, {}};
  for (const auto& [name, identity] : members) wanted.members.push_back(identity);
  const auto proposal = ceremony::propose(wanted, now_s, entropy_);
  QUORATE_INVARIANT(proposal.has_value());
  ceremony::Plan plan{ceremony::encode(*proposal), {}, {}};
  plan.administrators = {people_[4].sshsig(ceremony::proposal_namespace, plan.proposal)};
  for (const ceremony::Member& member : proposal->target.members) {
    for (const auto& [name, identity] : members) {
      if (identity == member.identity) plan.names.emplace(member.index, name);
    }
  }
  return plan;
}

statement::Statement Setting::file(const ceremony::EpochRecord& root, std::uint64_t now_s) {
  statement::Statement statement{statement::Kind::file,
                                 root.root_id(),
                                 root.root,
                                 "",
                                 {},
                                 now_s - 60,
                                 now_s + statement_life_s,
                                 statement::File{"file", {}, 5, "hello.txt"}};
  entropy_.fill(statement.nonce);
  return statement;
}

statement::Statement Setting::certificate(const ceremony::EpochRecord& root, std::uint64_t now_s,
                                          const std::string& principal) {
  statement::SshCertificate certificate{
      ssh::CertificateType::user,
      ssh::PublicKey::of(ed25519::SigningKey::draw(entropy_).public_key()).blob(),
      principal + " laptop",
      {principal},
      now_s - 60,
      now_s + 8ULL * 3600,
      {},
      {}};
  statement::Statement statement{
      statement::Kind::ssh_user, root.root_id(), root.root, "", {}, now_s - 60,
      now_s + statement_life_s,  certificate};
  entropy_.fill(statement.nonce);
  return statement;
}

Request Setting::request(std::uint64_t number, const ceremony::EpochRecord& root,
                         const statement::Statement& to_sign, const Person& requester,
                         std::size_t approvers, std::uint64_t now_s) {
  const Bytes statement = statement::encode(to_sign);
  statement::Request request{statement, {}};
  QUORATE_INVARIANT(statement::add_evidence(
      request, {statement::requester_evidence,
                requester.sshsig(statement::requester_namespace, statement)}));
  for (std::size_t i = 0; i < approvers; ++i) {
    const auto approval =
        statement::encode(statement::Approval{statement::request_id(statement), to_sign.root_id,
                                              now_s, now_s + 3600, statement::shown_hash("shown")});
    Bytes data(approval.begin(), approval.end());
    append(data, approver(i).sshsig(statement::approval_namespace, approval));
    QUORATE_INVARIANT(statement::add_evidence(request, {statement::approval_evidence, data}));
  }

  const auto to_be_signed = statement::to_be_signed(to_sign, root.public_key(), root.terms);
  QUORATE_INVARIANT(to_be_signed.has_value());
  return {number, root, statement, statement::encode(request), *to_be_signed};
}

Request Setting::request_like(std::uint64_t number, const Request& like, const Person& requester,
                              std::uint64_t now_s) {
  const std::uint8_t first = statement::request_id(like.statement).front();
  statement::Statement statement = file(like.root, now_s);
  while (statement::request_id(statement::encode(statement)).front() != first) {
    entropy_.fill(statement.nonce);
  }
  return request(number, like.root, statement, requester, 0, now_s);
}

bool Setting::has_files(std::string_view root) {
  return root == "releases" || std::ranges::find(plain_roots, root) != plain_roots.end();
}

Request Setting::with_approvals_of(std::uint64_t number, const ceremony::EpochRecord& root,
                                   const statement::Statement& statement, const Person& requester,
                                   const Request& other) {
  Request new_request = request(number, root, statement, requester, 0, 0);
  Result<statement::Request> own = statement::decode_request(new_request.bytes);
  const Result<statement::Request> decoded = statement::decode_request(other.bytes);
  QUORATE_INVARIANT(own && decoded);
  for (const statement::Evidence& evidence : decoded->evidence) {
    if (evidence.type == statement::approval_evidence)
      QUORATE_INVARIANT(statement::add_evidence(*own, evidence));
  }
  new_request.bytes = statement::encode(*own);
  return new_request;
}

std::string person_table(const Listed& person) {
  return "[[person]]\nname = \"" + person.name + "\"\nkeys = " + quoted(person.keys) + "\n";
}

std::string group_table(const std::string& name, const std::vector<std::string>& members) {
  return "[[group]]\nname = \"" + name + "\"\nmembers = " + quoted(members) + "\n";
}

std::string profile_table(const std::string& name, const std::string& root, const char* kind,
                          const char* groups, const char* rest) {
  return "[[profile]]\nname = \"" + name + "\"\nroot = \"" + root + "\"\nstatement = \"" + kind +
         "\"\nrequester = { groups = [" + groups + "] }\n" + rest + "\n";
}

std::string client_table(const std::string& name, const ed25519::Point& identity,
                         const std::vector<std::string>& roles) {
  return "[[client]]\nname = \"" + name + "\"\nidentity = \"" + to_hex(identity.bytes()) +
         "\"\nroles = " + quoted(roles) + "\n";
}

std::string text(const NodeToml& file) {
  std::string toml = "version = 1\nname = \"" + file.name + "\"\nquorum = \"" + file.quorum +
                     "\"\noperator = \"ops-" + file.name +
                     "\"\nlisten = \"127.0.0.1:1\"\nadministrators_needed = 1\n"
                     "[custody]\nkind = \"file\"\n";
  for (const auto& [name, identity] : file.clients) toml += client_table(name, identity);
  return toml + person_table(file.administrator) + "roles = [\"administrator\", \"operator\"]\n";
}

std::string text(const PolicyToml& file) {
  std::string toml = "version = 1\n";
  for (const Listed& person : file.people) toml += person_table(person);
  for (const std::string& root : file.plain_roots) {
    toml += "[[profile]]\nname = \"plain-" + root + "\"\nroot = \"" + root + R"("
statement = "file"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
[profile.file]
namespaces = ["file", "git"]
max_size = "4GiB"
)";
  }
  return toml + R"(
[[group]]
name = "users"
members = )" +
         quoted(file.users) + R"(
[[group]]
name = "approvers"
members = ["carol", "dave", "requester"]

[[profile]]
name = "certificates"
root = "ssh-users"
statement = "ssh-user"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
[profile.ssh]
principals = ["alice"]
max_validity = "24h"
subject_keys = ["ed25519"]
extensions = ["permit-pty"]
force_command = "forbidden"

[[profile]]
name = "releases"
root = "releases"
statement = "file"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
[profile.file]
namespaces = ["file"]
max_size = "4GiB"
[[profile.approval]]
count = )" +
         std::to_string(file.approvals_of_releases) + R"(
groups = ["approvers"]
within = "12h"
evidence = "key"
)";
}

Result<node::PolicyFiles> read_policy(const std::string& text,
                                      std::map<std::string, std::string> pinned_keys) {
  node::PolicyFiles files;
  QUORATE_TRY(files.policy, policy::Policy::load(text, "policy.toml"));
  files.issuers = files.policy.issuers();
  files.pinned_keys = std::move(pinned_keys);
  return files;
}

ed25519::SigningKey key_of(Seed seed, const std::string& label) {
  StreamEntropy entropy(seed, label);
  return ed25519::SigningKey::draw(entropy);
}

Bytes Person::sshsig(std::string_view name_space, ByteView message) const {
  ByteArray<64> digest;
  crypto_hash_sha512(digest.data(), message.data(), message.size());
  const Bytes signed_bytes = ssh::signed_data(name_space, digest);
  return ssh::file_signature(name_space, key.public_key(), key.sign(signed_bytes)).blob();
}

std::string Person::line() const { return ssh::PublicKey::of(key.public_key()).line(name); }

}  // namespace quorate::sim

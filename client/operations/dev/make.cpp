// What `dev up` does once.

#include <nlohmann/json.hpp>

#include "client/home/defaults.h"
#include "client/home/home.h"
#include "client/home/identity.h"
#include "client/operations/dev/acme.h"
#include "client/operations/dev/local_quorum.h"
#include "client/operations/dev/node_file.h"
#include "client/operations/dev/port.h"
#include "client/operations/dev/process.h"
#include "crypto/base/hex.h"
#include "platform/text/json_depth.h"

namespace quorate::dev {
namespace {

constexpr std::size_t key_file_limit = std::size_t{64} * 1024;
constexpr mode_t owner_only = 0600;
constexpr std::string_view first_lines =
    "retire_wait = \"1s\"  # by `quorate dev up`; else 7 days\n\n";

std::string word(Custody custody) { return custody == Custody::pkcs11 ? "pkcs11" : "file"; }

Result<ed25519::Point> point_of(const nlohmann::json& answer, const char* field) {
  const auto found = answer.find(field);
  if (found == answer.end() || !found->is_string()) {
    return fail(Code::tool_failed, "quorate-node init did not say its " + std::string(field));
  }
  QUORATE_TRY(const auto bytes, from_hex_exactly<32>(found->get<std::string>()));
  return ed25519::Point::parse(bytes);
}

Result<home::RosterNode> make_node(const Place& place, const std::string& name, std::uint16_t port,
                                   Custody custody, const People& people) {
  const Path dir = place.node(name);
  const home::Address address{"127.0.0.1", port};
  const std::string operator_name = "ops-" + name;
  QUORATE_TRY(const std::string said, run(program_beside_us("quorate-node"),
                                          {"init", dir.string(), "--name", name, "--quorum", "dev",
                                           "--operator", operator_name, "--listen", address.text(),
                                           "--custody", word(custody), "--json"}));
  const nlohmann::json answer = nlohmann::json::parse(unless_too_deep(said), nullptr, false);
  if (!answer.is_object()) {
    return fail(Code::tool_failed, "quorate-node init did not answer with a JSON object");
  }
  QUORATE_TRY(const ed25519::Point identity, point_of(answer, "identity"));
  QUORATE_TRY(const ed25519::Point cosigner, point_of(answer, "cosigner"));

  const Path file = dir / "node.toml";
  QUORATE_TRY(const std::string text, home::read_file(file, key_file_limit));
  QUORATE_CHECK(home::write_file(file, std::string(first_lines) + text + sections(people),
                                 owner_only, home::Existing::replace));
  QUORATE_CHECK(
      home::write_file(dir / "policy.toml", policy(people), owner_only, home::Existing::replace));
  return home::RosterNode{name, operator_name, address, identity, cosigner};
}

Status refuse_leftovers(const Place& place, const Params& params) {
  std::vector<Path> folders{place.nodes(), place.client()};
  if (params.acme)
    folders.insert(folders.end(),
                   {place.prober(), place.front_end(), place.renewer(), place.trust()});
  std::error_code failed;
  for (const Path& folder : folders) {
    if (std::filesystem::exists(folder, failed)) {
      return fail(Code::usage,
                  folder.string() +
                      " already exists, and no finished `dev up` made it; choose another --dir");
    }
  }
  return Done{};
}

}  // namespace

Status make(const Place& place, const Params& params, Entropy& entropy, const Progress& progress) {
  QUORATE_CHECK(refuse_leftovers(place, params));
  if (params.acme) QUORATE_CHECK(check_acme(place, *params.acme));
  std::error_code failed;
  std::filesystem::create_directories(place.nodes(), failed);
  if (!failed) std::filesystem::create_directories(place.client(), failed);
  if (failed) {
    return fail(Code::io, "can't write to " + place.folder().string() + ": " + failed.message());
  }
  for (const Path& folder : {place.nodes(), place.client()}) {
    std::filesystem::permissions(folder, std::filesystem::perms::owner_all, failed);
  }

  const home::Home client(place.client());
  progress("making the client's home: " + client.folder().string());
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(client.identity(), entropy));
  QUORATE_TRY(std::string administrator, make_ssh_key(client.folder(), "admin"));
  QUORATE_TRY(std::string requester, make_ssh_key(client.folder(), "requester"));
  QUORATE_TRY(std::string approver, make_ssh_key(client.folder(), "approver"));
  const People people{identity.public_key(), std::move(administrator), std::move(requester),
                      std::move(approver)};
  // What the policy of node_file.cpp allows.
  const std::vector<home::DefaultChange> defaults = {
      {"name", "requester"},        {"ssh_user_root", "ssh-users"}, {"principals", "alice"},
      {"ssh_user_validity", "+8h"}, {"sign_root", "files"},         {"namespace", "file"}};
  QUORATE_CHECK(home::change_defaults(client, defaults));

  // The last one is for an ACME front end.
  QUORATE_TRY(const std::vector<std::uint16_t> ports, free_ports(params.nodes + 1));
  home::Roster roster{"dev", {}};
  for (std::size_t i = 0; i < params.nodes; ++i) {
    const std::string name = node_name(i);
    progress("making node " + name + ": its token, its PIN, its keys");
    QUORATE_TRY(home::RosterNode node, make_node(place, name, ports[i], params.custody, people));
    roster.nodes.push_back(std::move(node));
  }
  if (params.acme) {
    progress("making the ACME front end");
    QUORATE_CHECK(make_acme(place, {*params.acme, ports.back()}, roster, entropy));
  }
  return home::write_file(client.roster(), home::format(roster), 0644, home::Existing::refuse);
}

}  // namespace quorate::dev

// The commands of quorate-node other than `init` and `run`. main.cpp and operator_options.cpp have
// their help texts.

#pragma once

#include <cstdint>
#include <filesystem>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "node/setup/drop_ins.h"
#include "node/store/store.h"

namespace quorate::node {

// What the command line says. Each command reads only its own.
struct Arguments {
  std::string directory;
  bool as_json = false;
  std::string request, at;               // policy explain
  std::string other;                     // policy diff
  std::string before;                    // ledger erase
  std::uint64_t version = 0;             // bundle free
  std::string sha256;                    // bundle trust
  std::string root;                      // list free, list forget
  std::string ceremony, key, signature;  // accept, reject; `key` also of list trust
  bool is_answered = false;              // --yes
  bool is_dry_run = false;               // of every command that changes the node's files
  bool takes_all = false;                // accept
  std::uint32_t wait_s = 0;              // accept
  std::vector<std::string> node_cards;   // accept
  std::vector<std::string> operands;  // admit: cards and names; dismiss: names; notify: the program
  std::vector<std::string> groups, roles;  // admit, dismiss
  bool adds = false, replaces = false;     // admit
  bool allows_system_account = false;      // admit
  bool allows_new_issuer = false;          // admit
  std::vector<std::string> keys, clients;  // dismiss
  std::string person;                      // people; operator: the card
  std::string offer;                       // operator, with `clients`
  bool tidies = false;                     // follow
  bool is_shared = false;                  // export
  bool restarts_later = false;             // reload
  std::string output;                      // card, export
  bool turns_off = false;                  // allow-login, replace-root, notify
  policy::LoginSettings login;             // allow-login
  std::string ca_file;                     // allow-login
  std::string by, renewals_from;           // replace-root, with `root`
  std::string address, listen;             // move
  std::string url, password_file;          // database move
  std::string replica;                     // database move, database accept
};

// Each returns its exit code: 0, or this one. An error means that it could not do its work at all.
inline constexpr int exit_refused = 1;

// accept.cpp: the operator's decision, at the node's own machine and without a client.
Result<int> accept_ceremony(const Arguments& arguments);
Result<int> reject_ceremony(const Arguments& arguments);
// people.cpp, settings.cpp, check.cpp and hand_out.cpp: the node may be running.
Result<int> admit_people(const Arguments& arguments);
Result<int> dismiss_people(const Arguments& arguments);
Result<int> list_people(const Arguments& arguments);
Result<int> allow_login(const Arguments& arguments);
Result<int> replace_root(const Arguments& arguments);
Result<int> set_notification(const Arguments& arguments);
Result<int> move_node(const Arguments& arguments);
Result<int> check_node(const Arguments& arguments);
Result<int> reload_node(const Arguments& arguments);
Result<int> print_card(const Arguments& arguments);
Result<int> export_node(const Arguments& arguments);
// follow.cpp: the node may be running, except for --tidy and --off.
Result<int> follow_root(const Arguments& arguments);
Result<int> set_operator(const Arguments& arguments);
// For commands that see only the local files: says so, if the node follows a root.
void mention_shared(const std::filesystem::path& directory);

// custody.cpp: a node on SQLite must be stopped.
Result<int> bench_custody(const Arguments& arguments);
// ledger.cpp and trust.cpp: a node on SQLite must be stopped, and the HSM is not needed.
Result<int> verify_ledger(const Arguments& arguments);
Result<int> erase_ledger(const Arguments& arguments);
Result<int> free_bundle(const Arguments& arguments);
Result<int> trust_bundle(const Arguments& arguments);
Result<int> free_list(const Arguments& arguments);
Result<int> trust_list(const Arguments& arguments);
Result<int> forget_list(const Arguments& arguments);
// ledger.cpp: the node must be stopped, and the HSM is needed.
Result<int> downgrade_database(const Arguments& arguments);
// database.cpp: only the first needs a stopped node, and none needs the HSM.
Result<int> move_database(const Arguments& arguments);
Result<int> show_database(const Arguments& arguments);
Result<int> accept_loss_of_replica(const Arguments& arguments);
// policy.cpp: these need neither the HSM nor the database, so the node may be running.
Result<int> check_policy(const Arguments& arguments);
Result<int> explain_policy(const Arguments& arguments);
Result<int> diff_policies(const Arguments& arguments);

// How a command changes what a node has stored, in node.db or on a server:
//
//   QUORATE_TRY(const auto store, store_to_change(directory));
//   ...                                       // any number of transactions
//   QUORATE_CHECK(finish_change(*store));

// A node on SQLite must be stopped. Replicas may run: this takes their lock, for as long as the
// store is open, and has each read everything again afterwards. It refuses a database from which
// they would not serve, since that may lack commits, and one that is behind the proof file in
// `directory`.
Result<std::unique_ptr<store::Store>> store_to_change(const std::filesystem::path& directory);

// Lets the replicas go on. From their next turn on they notice if the database loses the change.
Status finish_change(store::Store& store);

// What a command prints with --json. Bytes that are no UTF-8, as in a file's name, become U+FFFD.
inline void print_json_line(const nlohmann::json& object) {
  std::cout << object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) << "\n";
}

}  // namespace quorate::node

#include "node/cli/init_command.h"

#include <iostream>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "node/cli/change.h"
#include "node/cli/commands.h"
#include "node/cli/owner.h"
#include "node/server/directory.h"
#include "node/setup/people.h"
#include "platform/net/listen.h"
#include "platform/text/display.h"
#include "proto/ssh/key_text.h"

namespace quorate::node {

namespace {

Result<std::vector<wire::PersonCard>> read_person_cards(const std::vector<std::string>& files,
                                                        wire::CardKind kind) {
  std::vector<wire::PersonCard> cards;
  for (const std::string& file : files) {
    QUORATE_TRY(wire::PersonCard person_card, read_person_card(file));
    if (person_card.kind != kind) {
      const std::string option = kind == wire::CardKind::timer ? "--timer" : "--admin";
      return fail(Code::usage, display(file) + " is the card of a " +
                                   std::string(name(person_card.kind)) + ", and " + option +
                                   " takes one from `quorate join NAME " + option + "`");
    }
    cards.push_back(std::move(person_card));
  }
  return cards;
}

Result<setup::InitialSettings> read_beginning(const InitArguments& arguments) {
  setup::InitialSettings beginning;
  if (!arguments.operator_key.empty()) {
    QUORATE_TRY(const std::string text,
                read_text(arguments.operator_key, Pipes::read, ssh::key_text_limit));
    const Result<ssh::PublicKey> key = ssh::read_key(text);
    if (!key) return fail(Code::usage, arguments.operator_key + ": " + key.error().message);
    beginning.operator_key = *key;
  }
  beginning.usual_domain = arguments.domain;
  if (!arguments.adopt.empty()) {
    QUORATE_TRY(const std::string text,
                read_text(arguments.adopt, Pipes::read, setup::export_limit));
    QUORATE_TRY(beginning.adopted, setup::parse_export(text, arguments.adopt));
  }
  QUORATE_TRY(beginning.admins, read_person_cards(arguments.admins, wire::CardKind::person));
  QUORATE_TRY(beginning.timers, read_person_cards(arguments.timers, wire::CardKind::timer));
  if (!arguments.web.empty()) {
    QUORATE_TRY(beginning.web, address_in("--web", arguments.web));
  }
  if (!arguments.on_waiting.empty()) {
    QUORATE_TRY(beginning.on_waiting.emplace_back(), find_program(arguments.on_waiting));
  }
  return beginning;
}

Result<bool> agrees_to_adopt(const InitArguments& arguments, const setup::Export& adopted,
                             const setup::FirstFiles& files) {
  std::ostream& out = arguments.as_json ? std::cerr : std::cout;
  out << arguments.adopt << " says that it comes from " << adopted.node << " of the quorum "
      << adopted.quorum << ". It is not signed: judge it by what it allows.\n\n"
      << setup::format_adoption(files.folder, adopted);
  if (adopted.quorum != arguments.options.quorum)
    out << "warning: the new node belongs to another quorum, " << arguments.options.quorum << "\n";
  out << std::endl;
  if (arguments.is_answered) return true;
  return is_confirmed(out, "make this the policy of " + arguments.options.name);
}

void print_init_json(const InitOptions& options, const Initialized& done,
                     const setup::FirstFiles& files) {
  nlohmann::json people = nlohmann::json::array();
  for (const setup::PersonEntry& entry : setup::everybody(files.folder))
    people.push_back(entry.name);
  print_json_line({{"name", options.name},
                   {"quorum", options.quorum},
                   {"operator", options.operator_name},
                   {"listen", done.listen},
                   {"address", done.address},
                   {"identity", to_hex(done.keys.identity.bytes())},
                   {"cosigner", to_hex(done.keys.cosigner.bytes())},
                   {"custody", done.custody},
                   {"mode", done.mode},
                   {"passed_over", done.passed_over},
                   {"note", done.note},
                   {"card", done.card},
                   {"people", people}});
}

void print_roster_entry(const InitOptions& options, const Initialized& done) {
  std::cout << "\nFor the roster.toml of its clients:\n\n[[node]]\nname = \"" << options.name
            << "\"\noperator = \"" << options.operator_name << "\"\n";
  if (done.address.empty()) {
    std::cout << "address = \"<this machine>" << done.listen.substr(done.listen.rfind(':'))
              << "\"  # write the name or address by which clients reach it\n";
  } else {
    std::cout << "address = \"" << done.address << "\"\n";
  }
  std::cout << "identity = \"" << to_hex(done.keys.identity.bytes()) << "\"\ncosigner = \""
            << to_hex(done.keys.cosigner.bytes()) << "\"\n";
}

void print_init_text(const InitArguments& arguments, const InitOptions& options,
                     const Initialized& done, const setup::FirstFiles& files) {
  const std::string directory = options.directory.string();
  std::cout << options.name << " is ready in " << directory << "\n  custody   " << done.custody
            << "\n";
  if (!done.mode.empty()) {
    std::cout << "  sealing   " << done.mode
              << (done.passed_over.empty() ? "" : ", as others failed: " + done.passed_over)
              << "\n";
  }
  if (!done.note.empty()) std::cout << "  note      " << done.note << "\n";
  const setup::InitialSettings& beginning = options.beginning;
  if (beginning.usual_domain)
    std::cout << "  domain    " << *beginning.usual_domain
              << "   (must be the same at every node)\n";
  if (beginning.operator_key)
    std::cout << "  operator  " << beginning.operator_key->fingerprint() << "\n";
  if (const auto& web = files.folder.config.web) {
    std::cout << "  web       " << beginning.web->text()
              << (web->is_public ? ", for everybody who reaches that address\n" : "\n");
  }
  if (!files.cards.empty()) std::cout << "\n" << files.cards;
  for (const auto* cards : {&beginning.admins, &beginning.timers}) {
    for (const wire::PersonCard& person_card : *cards)
      std::cout << "\n" << setup::format_rights(files.folder, person_card.name);
  }
  if (arguments.card.empty()) {
    print_roster_entry(options, done);
  } else {
    std::cout << "\nIts identity is " << to_hex(done.keys.identity.bytes())
              << ".\nSend its card to the administrator, who runs\n  quorate roster add "
              << arguments.card << "\n";
  }
  if (files.folder.config.clients.empty()) {
    std::cout << "\nNext: name its clients and administrators with `quorate-node admit`, or in "
              << directory << "/node.toml, then\n";
  } else {
    std::cout << "\nNext: start its service, or run\n";
  }
  std::cout << "  quorate-node run " << directory << "\n";
}

// For --if-missing. It compares only what identifies a node, since operators change the rest later.
Result<int> keep_existing(const InitArguments& arguments) {
  const InitOptions& options = arguments.options;
  const std::string directory = options.directory.string();
  QUORATE_CHECK(become_owner(options.directory));
  QUORATE_TRY(const config::NodeConfig config, read_config(options.directory));
  const std::string custody =
      config.custody.kind == config::CustodySettings::Kind::file ? "file" : "pkcs11";
  if (config.name != options.name || config.quorum != options.quorum ||
      config.operator_name != options.operator_name || custody != options.custody) {
    return fail(Code::configuration, directory + " holds another node, made with --name " +
                                         config.name + " --quorum " + config.quorum +
                                         " --operator " + config.operator_name + " --custody " +
                                         custody + "; use those options, or another directory");
  }
  if (arguments.as_json) {
    print_json_line({{"name", config.name},
                     {"quorum", config.quorum},
                     {"operator", config.operator_name},
                     {"existed", true}});
  } else {
    std::cout << config.name << " exists already in " << directory
              << ". Nothing was changed: the other options apply only to a new node.\n";
  }
  return 0;
}

void add_custody_options(CLI::App* init, InitOptions& options) {
  init->add_option(
          "--custody", options.custody,
          "What protects the keys: an HSM (pkcs11), or a passphrase (file, for trying out)")
      ->type_name("KIND")
      ->required()
      ->check(CLI::IsMember({"pkcs11", "file"}));
  init->add_option("--uri", options.uri,
                   "The RFC 7512 URI of an existing PKCS#11 token, with serial and module-path; by "
                   "default a SoftHSM token is created in DIR");
  init->add_option(
      "--pin-file", options.pin_file,
      "A file with the HSM's PIN or the passphrase; its mode must be 0600, or 0440 in a Secret");
  init->add_option("--mode", options.mode,
                   "How the HSM encrypts shares: gcm, gcm-device-iv, cbc or rsa-oaep; by default "
                   "the first that works")
      ->check(CLI::IsMember({"gcm", "gcm-device-iv", "cbc", "rsa-oaep"}));
  init->add_option("--existing-key", options.existing_key,
                   "With --uri: encrypt shares with the AES or RSA key of this label, which you "
                   "created with the vendor's tool")
      ->type_name("LABEL");
}

}  // namespace

Result<int> run_init(const InitArguments& arguments) {
  InitOptions options = arguments.options;
  if (std::error_code ignored;
      arguments.if_missing && exists(options.directory / "node.toml", ignored))
    return keep_existing(arguments);
  QUORATE_TRY(options.beginning, read_beginning(arguments));
  QUORATE_CHECK(settle_addresses(options));
  if (!arguments.card.empty() && options.address.empty()) {
    return fail(Code::usage,
                "--card needs --address: the node listens on every address, and its card must say "
                "which one clients use");
  }
  QUORATE_TRY(const setup::FirstFiles files, preview(options));
  QUORATE_TRY(OwnerProcess output, OwnerProcess::for_output(options.directory, arguments.card));
  if (const auto& adopted = options.beginning.adopted) {
    QUORATE_TRY(const bool agrees, agrees_to_adopt(arguments, *adopted, files));
    if (!agrees) return exit_refused;
  }
  QUORATE_CHECK(become_owner(options.directory, IfAbsent::make));
  if (!options.beginning.on_waiting.empty())
    QUORATE_CHECK(check_program(options.directory, options.beginning.on_waiting.front()));
  QUORATE_TRY(const Initialized done, init(options));
  // The JSON object has the card, and must be alone on standard output.
  if (!arguments.card.empty() && !(arguments.as_json && arguments.card == "-")) {
    if (const Result<Bytes> written = output.run(bytes_of(done.card)); !written) {
      return fail(Code::io, written.error().message +
                                "; the node was created, and `quorate-node card " +
                                options.directory.string() + "` prints its card");
    }
  }
  if (arguments.as_json) {
    print_init_json(options, done, files);
  } else {
    print_init_text(arguments, options, done, files);
  }
  const config::NodeConfig& config = files.folder.config;
  const Result<net::Endpoint> endpoint = net::resolve(config.listen_host, config.listen_port);
  if (const auto warning = endpoint ? endpoint->loopback_warning() : std::nullopt)
    std::cerr << "warning: " << *warning << "\n";
  return 0;
}

void add_init(CLI::App& app, InitArguments& arguments) {
  InitOptions& options = arguments.options;
  CLI::App* init =
      app.add_subcommand("init", "Create a node's directory, keys and configuration files");
  init->add_option("DIR", options.directory, "The node's directory; must be empty or absent")
      ->required();
  init->add_option("--name", options.name,
                   "The node's name, as it will appear in the clients' rosters")
      ->required();
  init->add_option("--quorum", options.quorum, "The quorum's name, which can't be changed later")
      ->required();
  init->add_option("--operator", options.operator_name, "A name for whoever runs the node")
      ->type_name("NAME")
      ->required();
  init->add_option("--listen", options.listen, "The address to listen on")
      ->type_name("HOST:PORT")
      ->required();
  init->add_option("--address", options.address,
                   "The HOST:PORT that clients connect to, if it differs from --listen")
      ->type_name("HOST:PORT");
  add_custody_options(init, options);
  init->add_option("--operator-key", arguments.operator_key,
                   "The public SSH key of whoever runs the node, to accept ceremonies with");
  CLI::Option* usual =
      init->add_option(
              "--usual-profiles", arguments.domain,
              "Write groups and profiles for SSH, TLS, releases and revocation, for servers "
              "in this domain")
          ->type_name("DOMAIN");
  init->add_option("--adopt", arguments.adopt,
                   "Take people and policy from a file that `quorate-node export` wrote")
      ->type_name("FILE")
      ->excludes(usual);
  init->add_option("--admin", arguments.admins,
                   "An administrator's card file: in admins and engineers, with the roles operator "
                   "and auditor; may be repeated")
      ->type_name("CARD")
      ->allow_extra_args(false);
  init->add_option("--timer", arguments.timers,
                   "The card file of a renewal timer: in timers; may be repeated")
      ->type_name("CARD")
      ->allow_extra_args(false);
  init->add_option("--web", arguments.web,
                   "Serve the status page and metrics at HOST:PORT, to everybody who reaches it")
      ->type_name("HOST:PORT");
  init->add_option("--on-waiting", arguments.on_waiting,
                   "A program to run when a request waits for approval; see `quorate-node notify`")
      ->type_name("PROGRAM");
  init->add_option("--card", arguments.card,
                   "Where to write the node's card, for `quorate roster add`")
      ->type_name("FILE");
  init->add_flag("--if-missing", arguments.if_missing,
                 "Change nothing if DIR holds a node of this name, quorum, operator and custody; "
                 "for containers, which run init at each start")
      ->excludes("--card");
  init->add_flag("--yes", arguments.is_answered, "With --adopt: do not ask for confirmation");
  init->add_flag("--json", arguments.as_json, "Print one JSON object");
  init->footer(
      "Example:\n  quorate-node init /var/lib/quorate/alpha --name alpha --quorum demo \\\n"
      "      --operator ops-a --listen 127.0.0.1:7201 --custody pkcs11\n"
      "  quorate-node init /var/lib/quorate/alpha --name alpha --quorum corp --operator olga \\\n"
      "      --operator-key olga.pub --listen alpha.example:7201 --custody pkcs11 \\\n"
      "      --usual-profiles corp.example --admin alice.card --timer timer.card --card "
      "alpha.card");
}

}  // namespace quorate::node

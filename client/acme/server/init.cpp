#include <nlohmann/json.hpp>

#include "client/acme/server/commands.h"
#include "client/home/home.h"
#include "client/home/quorum_link.h"
#include "client/home/roster.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "platform/os/process.h"
#include "platform/text/strings.h"
#include "proto/acme/origin.h"
#include "proto/encoding/layout.h"
#include "proto/policy/acme_policy.h"
#include "proto/ssh/key_text.h"
#include "proto/wire/cards.h"
#include "proto/x509/name_constraints.h"

namespace quorate::front_end {
namespace {

using settings::in_quotes;

constexpr std::string_view example_validation =
    "[validation]\n"
    "resolvers = [\"10.0.0.53\"]  # this node's own DNS resolvers\n"
    "reach = [\"10.0.0.0/8\"]     # the networks in which it may fetch proofs\n";

// The options, checked, and with their defaults.
Result<InitOptions> completed(InitOptions options, const acme::Origin& origin) {
  for (const auto& [option, value] :
       {std::pair{"--root", options.root}, std::pair{"--name", options.name},
        std::pair{"--profile", options.profile}}) {
    if (!encoding::is_name(value))
      return fail(Code::usage, std::string(option) + " takes 1 to 63 of a-z, 0-9 and -");
  }
  if (options.name == options.profile)
    return fail(Code::usage, "--name and --profile each name a profile, so they must differ");
  const bool has_files = !options.certificate.empty();
  if (options.tls.empty()) options.tls = has_files ? "files" : "own";
  if ((options.tls == "files") != has_files)
    return fail(Code::usage,
                "--tls files needs --certificate and --key; other modes don't accept them");
  if (options.tls != "none" && !origin.url.starts_with("https://"))
    return fail(Code::usage, "--url must begin with https://, unless you give --tls none");
  if (options.listen.empty())
    options.listen =
        options.tls == "none" ? "127.0.0.1:8555" : "[::]:" + std::to_string(origin.port);
  if (!settings::parse_address(options.listen))
    return fail(Code::usage, "--listen takes HOST:PORT, as in [::]:443");
  if (!options.metrics.empty() && !settings::parse_address(options.metrics))
    return fail(Code::usage, "--metrics takes HOST:PORT, as in 127.0.0.1:9203");
  if (!options.identity.empty() && !x509::is_host(options.identity))
    return fail(Code::usage, "--identity takes a host name in lower case, as in ca.corp.example");
  return options;
}

std::string tls_setting(const InitOptions& options) {
  if (options.tls == "none") return "\"none\"";
  if (options.tls == "own")
    return "{ root = " + in_quotes(options.root) + ", profile = " + in_quotes(options.name) + " }";
  std::error_code stays_relative;
  return "{ certificate = " + in_quotes(absolute(options.certificate, stays_relative).string()) +
         ", key = " + in_quotes(absolute(options.key, stays_relative).string()) + " }";
}

std::string config_text(const InitOptions& options, const acme::Origin& origin) {
  const std::string root = in_quotes(options.root);
  std::string text =
      "# The settings of quorate-acme: docs/reference/settings/acme.md. Changes need a restart.\n";
  text += "version = 1\n\n# Every URL that clients are given begins with this.\n";
  text += "url = " + in_quotes(origin.url) + "\nlisten = " + in_quotes(options.listen) + "\n\n";
  text +=
      "# Its own certificate: { root, profile }, or { certificate, key }, or \"none\" behind a "
      "proxy.\n";
  text += "tls = " + tls_setting(options) + "\n\n";
  text +=
      "# The CA's name in CAA and dns-persist-01 records. The nodes' profile must have the same.\n";
  text += options.identity.empty() ? "# identity = \"ca.corp.example\"\n\n"
                                   : "identity = " + in_quotes(options.identity) + "\n\n";
  text += "# Whether a new account needs a key from `quorate-acme invite`.\n";
  text += options.needs_invitations ? "invitations = true\n\n" : "# invitations = true\n\n";
  text +=
      "# For each subscriber's address.\n# [limits]\n# accounts = \"100/1h\"\n# orders = "
      "\"1000/1h\"\n";
  text += "# certificates = \"1000/1d\"\n# revocations = \"100/1d\"\n\n";
  text += "# The status page, and /metrics.\n";
  text += options.metrics.empty() ? "# [web]\n# listen = \"127.0.0.1:9203\"\n\n"
                                  : "[web]\nlisten = " + in_quotes(options.metrics) + "\n\n";
  text += "[[root]]\nname = " + root + "\nhome = \"client\"  # roster, keys and pinned root\n\n";
  text +=
      "# The first profile is the default. `from` names the nodes' profiles, in the order of "
      "asking.\n";
  text += "[[profile]]\nname = \"servers\"\nvalidity = \"90d\"\nusages = [\"server\"]\n";
  return text + "from = [{ root = " + root + ", profile = " + in_quotes(options.profile) + " }]\n";
}

// Returns its public half.
Result<ssh::PublicKey> make_requester_key(const Path& home_folder, const std::string& comment) {
  const std::string key = (home_folder / "requester").string();
  if (!home::is_there(key)) {
    os::Spawning spawning;
    spawning.give_no_input();
    pid_t child = 0;
    if (spawning.run({"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", key},
                     child) != 0)
      return fail(Code::tool_failed, "can't run ssh-keygen; on Debian, install openssh-client");
    if (os::wait_for(child) != 0)
      return fail(Code::tool_failed,
                  "ssh-keygen did not create " + key +
                      ", the front end's requester key; its own error message is above");
  }
  QUORATE_TRY(const std::string text, home::read_file(key + ".pub", ssh::key_text_limit));
  return ssh::read_key(text);
}

std::string front_policy(const InitOptions& options, const policy::AcmeSettings& acme,
                         const std::string& key) {
  if (options.tls != "own") return "";
  const std::string name = in_quotes(options.name);
  return "[[person]]\nname = " + name + "\nkeys = [" + in_quotes(key) +
         "]\n\n[[group]]\nname = " + name + "\nmembers = [" + name + "]\n\n" +
         policy::front_end_profile(acme);
}

Printed instructions(const InitOptions& options, const acme::Origin& origin,
                     const wire::PersonCard& own_card) {
  const std::string identity = to_hex(own_card.identity.bytes());
  const std::string key = own_card.keys.front().line(options.name);
  const std::string client = "[[client]]\nname = " + in_quotes(options.name) +
                             "\nidentity = " + in_quotes(identity) + "\nroles = [\"acme\"]\n";
  const policy::AcmeSettings acme{options.name,    origin.host, options.root,
                                  options.profile, options.dns, options.identity};
  const std::string front = front_policy(options, acme, key);
  const std::string orders = policy::orders_profile(acme);
  const std::string timer = "--acme " + origin.url;
  const std::string folder = printable(options.folder.string());
  std::string text =
      "# Made " + folder + ". The directory will be " + origin.url + "/directory\n\n";
  text += "# Send " + folder + "/card to an operator, and read them its check code, " +
          wire::check_code(own_card) + ".\n# They run `quorate setup acme CARD --url " +
          origin.url +
          "`, which says what follows.\n\n"
          "# The rest is only for nodes that keep their people in local files.\n";
  text += "# 1. Add to node.toml at each node, with that node's own resolvers and networks:\n\n";
  text += client + "\n" + std::string(example_validation);
  text += "\n# 2. Add to policy.toml at each node, with the names that are yours:\n\n";
  text += (front.empty() ? "" : front + "\n") + orders;
  text +=
      "\n# There, also change the timer's profile, renew-the-list, to: revocation = { adds = "
      "\"x509\" }\n"
      "# Without that and step 4, what subscribers revoke never reaches the CRL.\n";
  text += "\n# 3. Start quorate-prober beside each node, and restart the node.\n";
  text += "# 4. Add to the timer that runs `quorate revoke --renew`: " + timer + "\n";
  text += "# 5. Start `quorate-acme run " + folder + "`. `quorate-acme check " + folder +
          " NAME` tries a name.\n";
  const nlohmann::json json = {{"directory", origin.url + "/directory"},
                               {"name", options.name},
                               {"identity", identity},
                               {"requester_key", key},
                               {"node_client", client},
                               {"node_validation", std::string(example_validation)},
                               {"policy_front", front},
                               {"policy_acme", orders},
                               {"timer", timer}};
  return {text, json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

}  // namespace

Result<Printed> run_init(const InitOptions& raw_options) {
  const Result<acme::Origin> origin = acme::parse_origin(raw_options.url);
  if (!origin) return fail(Code::usage, "--url takes " + origin.error().message);
  QUORATE_TRY(const InitOptions options, completed(raw_options, *origin));
  const Path file = options.folder / config_file;
  if (home::is_there(file))
    return fail(Code::usage, file.string() + " exists: edit it, or name another folder");
  home::QuorumLink quorum{};
  if (home::is_link(options.roster.native())) {
    QUORATE_TRY(quorum, home::parse_link(options.roster.native()));
  } else {
    QUORATE_TRY(quorum.roster, home::load_roster(options.roster));
  }
  const std::string text = config_text(options, *origin);
  QUORATE_CHECK(parse_config(text, file.string()));

  const home::Home client(options.folder / "client");
  QUORATE_CHECK(home::write_file(client.roster(), home::format(quorum.roster), 0644,
                                 home::Existing::replace));
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(client.identity(), entropy));
  QUORATE_TRY(const ssh::PublicKey key, make_requester_key(client.folder(), options.name));
  const wire::PersonCard own_card{
      options.name, identity.public_key(), {key}, wire::CardKind::server};
  QUORATE_CHECK(home::write_file(options.folder / "card", wire::format_card(own_card), 0644,
                                 home::Existing::replace));
  // Last, so that `init` can be run again after a failure.
  QUORATE_CHECK(home::write_file(file, text, 0644, home::Existing::refuse));
  return instructions(options, *origin, own_card);
}

}  // namespace quorate::front_end

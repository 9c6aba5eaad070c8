// quorate root list, quorate root show.

#include <algorithm>

#include "client/cli/base/arguments.h"
#include "client/cli/root/format_root.h"
#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/certify.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/releases/release_key.h"
#include "proto/ssh/ssh_key.h"
#include "proto/status/life.h"
#include "proto/x509/build.h"

namespace quorate::cli {
namespace {

struct RootShown {
  std::string name;
  std::string format = "words";
  std::string key_name;
};

std::string format_root_as(const std::string& format, const Client& client,
                           const ceremony::EpochRecord& record) {
  if (format == "ssh") return ssh_line(record) + "\n";
  if (format == "pem") return pem(record);
  if (format == "jwk") return jwk(record).dump(2) + "\n";
  if (format == "json") return json_of(client, record).dump(2) + "\n";
  return format_root(client, record);
}

CommandResult<std::string> x509_text(Client& client, const ceremony::EpochRecord& record) {
  QUORATE_TRY(const HeldCertificate held,
              fetch_x509_root(client, record, client.options().timeout()));
  return x509::pem(x509::certificate_label, held.der);
}

CommandResult<Exit> show(const RootShown& arguments, const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  // The key alone is the same in every epoch.
  const bool shows_epoch =
      arguments.format == "words" || arguments.format == "json" || console.style() != Style::text;
  if (shows_epoch && client.known_roots().find(arguments.name)) {
    client.follow_pinned(arguments.name);
  }
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(arguments.name));
  const std::string& format = arguments.format;
  if (!arguments.key_name.empty() && format != "nix")
    return usage("--key-name is for --format nix");
  if (format == "x509" || format == "openpgp" || format == "minisign" || format == "tauri" ||
      format == "nix") {
    QUORATE_TRY(const std::string text,
                format == "x509" ? x509_text(client, record)
                                 : release_key_text(client, record, format, arguments.key_name));
    Json json = json_of(client, record);
    json[format] = text;
    console.result(text, json);
    return Exit::done;
  }
  console.result(format_root_as(format, client, record), json_of(client, record));
  return Exit::done;
}

// All that is pinned here, and what the nodes that answer know besides.
CommandResult<Exit> list(const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_CHECK(client.learn_roots(
      driver::describe(*quorum, common.timeout(), driver::Patience::first_failure)));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> records, client.roots());
  std::string words;
  Json roots = Json::array();
  std::size_t width = 0;
  for (const ceremony::EpochRecord& record : records) width = std::max(width, record.root.size());
  for (const ceremony::EpochRecord& record : records) {
    words +=
        padded(record.root, width) + "  " + padded(record.purpose, 11) + "  " +
        std::to_string(record.members.threshold) + " of " +
        std::to_string(record.members.members.size()) + "  " + record.public_key().fingerprint() +
        (client.is_imported(record.root) ? "  " + std::string(status::imported_words) : "") + "\n";
    roots.push_back(json_of(client, record));
  }
  if (records.empty()) words = "no roots yet: `quorate root create --help` shows how to make one\n";
  console.result(words, {{"roots", roots}});
  return Exit::done;
}

void add_list_command(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "list", "The roots that this client knows", "  quorate root list");
  choose(command, chosen, add_common(command, Nodes::asked), list);
}

void add_root_show(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "show", "One root: its public key, who holds it, how many must sign",
                  "  quorate root show ssh-users --format ssh >/etc/ssh/user_ca.pub");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<RootShown>();
  add_text(command, {"NAME", "the root"}, Need::required, arguments->name);
  add_text(command,
           {"--format",
            "words; ssh: one line as in authorized_keys; pem: the key; x509: its certificate; jwk; "
            "json; for releases: openpgp, "
            "minisign, tauri, nix"},
           Need::optional, arguments->format,
           {"words", "ssh", "pem", "x509", "jwk", "json", "openpgp", "minisign", "tauri", "nix"});
  add_text(command, {"--key-name", "nix: as in trusted-public-keys; else the root's name", "NAME"},
           Need::optional, arguments->key_name);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return show(*arguments, all, console);
  });
}

}  // namespace

void add_root(CLI::App& program, Chosen& chosen) {
  CLI::App& root =
      add_group(program, "root", "Roots: keys that no machine holds", "  quorate root list");
  add_root_create(root, chosen);
  add_root_deal(root, chosen);
  add_list_command(root, chosen);
  add_root_show(root, chosen);
  add_root_certify(root, chosen);
  add_root_import(root, chosen);
  add_root_refresh(root, chosen);
  add_root_reshare(root, chosen);
  add_root_accept(root, chosen);
  add_root_retire(root, chosen);
}

}  // namespace quorate::cli

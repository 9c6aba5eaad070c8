// quorate root list, quorate root show, quorate root trust.

#include "client/cli/root.h"

#include <algorithm>

#include "client/cli/commands.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "client/operations/roots/trust_file.h"
#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "proto/attestation/policy.h"
#include "proto/encoding/sha256.h"
#include "proto/statement/statement.h"
#include "proto/status/root_lifecycle.h"
#include "proto/x509/encode_certificate_and_crl.h"
#include "proto/x509/key.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::cli {
namespace {

// As the envelopes of attestations have it beside the root's signature.
std::string dsse_keyid(const EpochRecord& record) {
  attestation::Root root;
  root.trust.key = record.public_key();
  return root.keyid();
}

struct ShowArguments {
  std::string name;
  std::string format = "words";
  std::string key_name;
};

struct RootTrustArguments {
  std::string name;
  std::string hosts;
  std::optional<Path> output;
};

CommandResult<Exit> show_root(const ShowArguments& arguments, const Common& common,
                              const Console& console) {
  const std::string& format = arguments.format;
  QUORATE_TRY(Client client, Client::open(common, console));
  // The key is the same in every epoch, so the nodes are asked only if the epoch is shown.
  const bool shows_epoch = format == "words" || format == "json" || console.style() != Style::text;
  if (shows_epoch && client.known_roots().find(arguments.name))
    client.follow_pinned(arguments.name);
  QUORATE_TRY(const EpochRecord record, client.root(arguments.name));
  if (!arguments.key_name.empty() && format != "nix")
    return usage("--key-name is for --format nix");
  std::string text;
  if (format == "words") text = format_root(client, record);
  if (format == "ssh") text = ssh_line(record) + "\n";
  if (format == "pem") text = public_key_pem(record);
  if (format == "jwk") text = jwk(record).dump(2) + "\n";
  Json json = json_of(client, record);
  if (shows_epoch && !record.terms.empty()) {
    const auto wait = std::min(common.timeout(), rpc::Milliseconds(2000));
    if (const StoredChain stored_chain =
            fetch_x509_chain(client, record, wait).value_or(std::nullopt)) {
      json["chain"] = chain_json(stored_chain->chain);
      if (format == "words")
        text += padded("chain", 12) + " " + format_chain(stored_chain->chain) + "\n";
    }
  }
  if (format == "json") text = json.dump(2) + "\n";
  if (format.starts_with("x509")) {
    QUORATE_TRY(text, certificates_of(client, record, format));
    json[format] = text;
  } else if (text.empty()) {
    QUORATE_TRY(text, release_key_text(client, record, format, arguments.key_name));
    json[format] = text;
  }
  console.result(text, json);
  return Exit::done;
}

CommandResult<Exit> print_roots(const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const std::vector<EpochRecord> records, list_roots(client));
  std::string text;
  Json roots = Json::array();
  std::size_t width = 0;
  for (const EpochRecord& record : records) width = std::max(width, record.root.size());
  for (const EpochRecord& record : records) {
    text += padded(record.root, width) + "  " + padded(record.purpose, 11) + "  " +
            std::to_string(record.members.threshold) + " of " +
            std::to_string(record.members.members.size()) + "  " +
            record.public_key().fingerprint() +
            (client.is_imported(record.root) ? "  " + std::string(status::imported_message) : "") +
            "\n";
    roots.push_back(json_of(client, record));
  }
  if (records.empty()) text = "no roots yet: `quorate root create --help` shows how to make one\n";
  console.result(text, {{"roots", roots}});
  return Exit::done;
}

CommandResult<Exit> run_root_trust(const RootTrustArguments& arguments, const Common& common,
                                   const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const TrustFile file, trust_file(client, arguments.name, arguments.hosts));
  std::vector<std::string> names;
  for (const EpochRecord& record : file.roots) names.push_back(record.root);
  std::string text = file.text;
  if (arguments.output && *arguments.output != "-") {
    QUORATE_CHECK(
        home::write_file(Path(".") / *arguments.output, text, 0644, home::Existing::replace));
    text = arguments.output->string() + " has " + enumerated(names, " and ") + "\n";
  }
  console.result(text, {{"roots", names}, {"text", file.text}});
  return Exit::done;
}

void add_root_trust(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(
      root, "trust", "Print what verifiers must trust: a root, its predecessors and successors",
      "  quorate root trust ssh-users -o /etc/quorate/ssh_user_ca.pub\n"
      "  quorate root trust ssh-hosts --hosts '*.corp.example' -o quorate_known_hosts\n"
      "  quorate root trust tls -o tls.pem");
  auto& arguments = bind_command(command, chosen, run_root_trust, Nodes::contacted);
  add_text(command, {"NAME", "the root"}, Need::required, arguments.name);
  add_text(command,
           {"--hosts", "ssh-host-ca: the hosts that it may vouch for (default: all)", "PATTERN"},
           Need::optional, arguments.hosts);
  add_path(command, {"-o,--output", "replace this file, or leave it as it is on failure", "OUT"},
           arguments.output);
}

void add_root_show(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "show", "Show a root's public key, members and threshold",
                  "  quorate root show ssh-users --format ssh >/etc/ssh/user_ca.pub");
  ShowArguments& arguments = bind_command(command, chosen, show_root, Nodes::contacted);
  add_text(command, {"NAME", "the root"}, Need::required, arguments.name);
  add_text(command,
           {"--format",
            "words: a summary; ssh: a line for authorized_keys; pem or jwk: the public key; x509: "
            "the certificate; x509-chain: with those above it; x509-self-signed: the quorum's own, "
            "where there is a chain; openpgp, minisign, tauri or nix: the key for that tool"},
           Need::optional, arguments.format,
           {"words", "ssh", "pem", "x509", "x509-chain", "x509-self-signed", "jwk", "json",
            "openpgp", "minisign", "tauri", "nix"});
  add_text(
      command,
      {"--key-name", "nix: the key's name in trusted-public-keys (default: the root's)", "NAME"},
      Need::optional, arguments.key_name);
}

bool was_imported(const Client& client, const EpochRecord& record) {
  return client.is_imported(record.root) || record.origin() == ceremony::Origin::imported;
}

Json constraints_json(const x509::CaConstraints& constraints) {
  Json scope = Json::array();
  for (const x509::Base& base : constraints.scope) scope.push_back(x509::text(base));
  return {{"subject", x509::subject_text(constraints.subject)},
          {"scope", scope},
          {"valid_after", constraints.validity.valid_after},
          {"valid_before", constraints.validity.valid_before},
          {"issuing", constraints.issuing != x509::Issuing::none},
          {"mutual_tls", constraints.issuing == x509::Issuing::mutual_tls},
          {"crl", constraints.crl}};
}

}  // namespace

void add_administrators(CLI::App& command, Signers& signers) {
  add_repeated(
      command,
      {"--admin-key", "an administrator's key; may be repeated (default: the home's)", "KEY"},
      signers.administrator_keys);
  add_repeated(
      command,
      {"--admin-signature", "a signature that an administrator made on another machine", "FILE"},
      signers.administrator_signatures);
}

void add_operator_key(CLI::App& command, Signers& signers) {
  add_path(
      command,
      {"--operator-key",
       "your key for the nodes that you operate (default: the home's administrator key)", "KEY"},
      signers.operator_key);
}

void add_wait_for_operators(CLI::App& command, bool& waits) {
  add_flag(command, {"--wait", "keep waiting for the operators to accept, for up to three days"},
           waits);
}

void add_root(CLI::App& program, Chosen& chosen) {
  CLI::App& root =
      add_group(program, "root", "Create and manage roots: keys that no single machine holds",
                "  quorate root list");
  add_root_create(root, chosen);
  add_root_deal(root, chosen);
  CLI::App& list = add_command(root, "list", "List the roots", "  quorate root list");
  choose(list, chosen, add_common(list, Nodes::contacted), print_roots);
  add_root_show(root, chosen);
  add_root_trust(root, chosen);
  add_root_certify(root, chosen);
  add_root_chain(root, chosen);
  add_root_import(root, chosen);
  add_root_refresh(root, chosen);
  add_root_reshare(root, chosen);
  add_root_accept(root, chosen);
  add_root_retire(root, chosen);
}

Json chain_json(const x509::Chain& chain) {
  Json all = Json::array();
  for (const Bytes& der : chain.certificates) {
    const Result<x509::Certificate> certificate = x509::read_certificate(der);
    if (!certificate) continue;
    all.push_back({{"subject", x509::subject_text(certificate->subject)},
                   {"issuer", x509::subject_text(certificate->issuer)},
                   {"valid_after", certificate->validity.valid_after},
                   {"valid_before", certificate->validity.valid_before},
                   {"sha256", to_hex(encoding::sha256({der}))}});
  }
  return all;
}

std::string ssh_line(const EpochRecord& record) { return record.public_key().line(record.root); }

Json jwk(const EpochRecord& record) {
  if (record.algorithm() == ceremony::Algorithm::rsa)
    return {{"kty", "RSA"},
            {"n", to_base64url(record.rsa_key().sharing.modulus)},
            {"e", "AQAB"},
            {"kid", record.root}};
  return {{"kty", "OKP"},
          {"crv", "Ed25519"},
          {"x", to_base64url(record.root_id())},
          {"kid", record.root}};
}

std::string format_root(const Client& client, const EpochRecord& record) {
  const ceremony::MemberSet& member_set = record.members;
  std::string text;
  const auto add = [&](std::string_view field, const std::string& value) {
    text += padded(field, 12) + " " + value + "\n";
  };
  add("root", record.root);
  add("purpose", record.purpose);
  add("algorithm", record.algorithm_name());
  add("threshold",
      std::to_string(member_set.threshold) + " of " + std::to_string(member_set.members.size()));
  add("members", names_of(client.roster(), identities_of(member_set)));
  add("epoch", std::to_string(member_set.epoch));
  const std::optional<std::size_t> left = status::reshares_left(record);
  if (left)
    add("reshares", *left == 0 ? "none left" : "at least " + std::to_string(*left) + " left");
  add("public key", ssh_line(record));
  add("fingerprint", record.public_key().fingerprint());
  if (fits_purpose(statement::Kind::access, record.purpose)) add("keyid", dsse_keyid(record));
  add("transcript", to_hex(record.transcript));
  if (const auto entry = openpgp_key(client, record)) add("openpgp", entry->key().name());
  if (const auto terms = x509::decode_terms(record.terms)) {
    for (const auto& [field, value] : x509::describe(*terms)) add(field, value);
  }
  if (record.origin() == ceremony::Origin::dealt) text += std::string(status::dealt_message) + "\n";
  if (was_imported(client, record)) text += std::string(status::imported_message) + "\n";
  const std::string warning = status::warning_of_reshares(record.root, left);
  return warning.empty() ? text : text + warning + "\n";
}

Exit print_root(const Console& console, const Client& client, const EpochRecord& record) {
  console.result(format_root(client, record), json_of(client, record));
  return Exit::done;
}

Json json_of(const Client& client, const EpochRecord& record) {
  Json members = Json::array();
  for (const ceremony::Member& member : record.members.members) {
    members.push_back({{"participant", member.index.number()},
                       {"name", node_name(client.roster(), member.identity)},
                       {"identity", to_hex(member.identity.bytes())}});
  }
  Json json = {{"name", record.root},
               {"purpose", record.purpose},
               {"algorithm", record.algorithm_name()},
               {"threshold", record.members.threshold},
               {"members", members},
               {"epoch", record.members.epoch},
               {"imported", was_imported(client, record)},
               {"root_id", to_hex(record.root_id())},
               {"ssh", ssh_line(record)},
               {"fingerprint", record.public_key().fingerprint()},
               {"transcript", to_hex(record.transcript)}};
  if (fits_purpose(statement::Kind::access, record.purpose)) json["keyid"] = dsse_keyid(record);
  if (const auto left = status::reshares_left(record)) json["reshares_left"] = *left;
  if (const auto entry = openpgp_key(client, record))
    json["openpgp_fingerprint"] = entry->key().name();
  if (const auto terms = x509::decode_terms(record.terms)) {
    json["terms"] = constraints_json(*terms);
    json["dealt"] = record.origin() == ceremony::Origin::dealt;
  }
  return json;
}

}  // namespace quorate::cli

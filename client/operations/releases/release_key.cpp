#include "client/operations/releases/release_key.h"

#include "client/home/files.h"
#include "client/keys/key_file.h"
#include "client/rpc/single_calls.h"
#include "platform/text/display.h"
#include "platform/text/utf8.h"
#include "proto/statement/release.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

namespace {

Path public_file_of(const Client& client, const ceremony::EpochRecord& record) {
  return client.home().roots() / (record.root + ".public");
}

Unexpected<CommandError> no_public_file(const Client& client, const ceremony::EpochRecord& record,
                                        const std::string& reason) {
  return command_error(
      {Code::configuration, display(public_file_of(client, record)) + ": " + reason},
      "put the public key of " + record.root +
          " there, as its users have it; the home that imported it has a copy");
}

// None: the root needs none.
CommandResult<std::optional<std::string>> read_public_file(const Client& client,
                                                           const ceremony::EpochRecord& record) {
  const Path file = public_file_of(client, record);
  if (!home::is_there(file)) {
    if (client.is_imported(record.root) || record.origin() == ceremony::Origin::imported)
      return no_public_file(client, record, "an imported root needs this file");
    return std::nullopt;
  }
  QUORATE_TRY(std::string text, home::read_file(file, 2 * keys::size_limit));
  return text;
}

}  // namespace

CommandResult<openpgp::KeyringEntry> openpgp_key(const Client& client,
                                                 const ceremony::EpochRecord& record) {
  if (!fits_purpose(statement::Kind::openpgp_certificate, record.purpose)) {
    return usage("the root " + record.root + " has the purpose " + record.purpose +
                 ", and OpenPGP is for roots of purpose " +
                 std::string(purpose(statement::Kind::openpgp_certificate)));
  }
  QUORATE_TRY(const auto text, read_public_file(client, record));
  if (!text) return openpgp::KeyringEntry({record.public_key()});
  auto entry = openpgp::KeyringEntry::find(*text, record.public_key());
  if (!entry) return no_public_file(client, record, entry.error().message);
  return *std::move(entry);
}

CommandResult<minisign::PublicKey> minisign_key(const Client& client,
                                                const ceremony::EpochRecord& record) {
  QUORATE_TRY(const auto text, read_public_file(client, record));
  if (!text) return minisign::derived_key(record.root_id());
  const auto key = minisign::parse_key(*text);
  if (key && key->key == record.root_id()) return *key;
  return no_public_file(client, record, key ? "it contains a different key" : key.error().message);
}

CommandResult<std::string> nix_key_name(const Client& client, const ceremony::EpochRecord& record,
                                        const std::string& option) {
  if (!option.empty()) {
    if (const Status fits = nix::check_key_name(option); !fits)
      return usage("--key-name: " + fits.error().message);
    return option;
  }
  QUORATE_TRY(const auto text, read_public_file(client, record));
  if (!text) return record.root;
  const auto key =
      nix::parse_named(text::without_bom(text->substr(0, text->find_last_not_of("\r\n ") + 1)));
  if (key && std::ranges::equal(key->bytes, record.root_id())) return key->name;
  return no_public_file(client, record, key ? "it contains a different key" : key.error().message);
}

CommandResult<Done> keep_public_file(const Client& client, const ceremony::EpochRecord& record,
                                     std::string text) {
  const auto kind = statement::release_kind(record.purpose);
  if (!kind) return Done{};
  if (text.empty())
    text = is_openpgp(*kind) ? openpgp::KeyringEntry({record.public_key()}).text()
                             : nix::named_text(record.root, record.root_id());
  const Path file = public_file_of(client, record);
  QUORATE_CHECK(home::write_file(file, text, 0644, home::Existing::replace));
  client.observer().warn("every home that signs with " + record.root + " needs a copy of " +
                         display(file));
  return Done{};
}

CommandResult<openpgp::Certificate> fetch_self_signatures(Client& client,
                                                          const ceremony::EpochRecord& record,
                                                          rpc::Milliseconds timeout) {
  QUORATE_TRY(const openpgp::KeyringEntry entry, openpgp_key(client, record));
  openpgp::Certificate all{entry.key()};
  if (entry.is_subkey()) return all;
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::TrustDocumentQuery wanted{std::string(openpgp::certificate_type)};
  append(wanted.root, record.root_id());
  CommandError few =
      command_error({Code::too_few_nodes, "too few members of " + record.root +
                                              " answered when asked for its certificate"},
                    "`quorate status` shows them")
          .value();
  std::size_t answered = 0;
  for (const auto& [node, holding] : query_trust_documents(*quorum, wanted, timeout)) {
    if (!holding) {
      few.nodes.push_back({node.name, holding.error().code, holding.error().message});
      continue;
    }
    if (record.members.find(node.identity) != nullptr) ++answered;
    if (!holding->envelope) continue;
    const auto stored =
        openpgp::verify_certificate(holding->envelope->payload, record.public_key());
    const Status merged = stored ? all.merge(*stored) : Unexpected(stored.error());
    if (!merged)
      client.observer().warn("the root's OpenPGP certificate as sent by node " + node.name +
                             " is left out: " + merged.error().message);
  }
  if (answered < record.members.threshold) return Unexpected(std::move(few));
  return all;
}

CommandResult<openpgp::KeyringEntry> certified_key(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   rpc::Milliseconds timeout) {
  QUORATE_TRY(openpgp::KeyringEntry entry, openpgp_key(client, record));
  QUORATE_TRY(const openpgp::Certificate stored, fetch_self_signatures(client, record, timeout));
  if (!stored.signatures.empty()) entry.add(stored);
  return entry;
}

std::string expiry_warning(const std::string& root, const openpgp::KeyringEntry& entry,
                           std::uint64_t ahead_s) {
  const std::uint64_t end = entry.expires();
  if (end == 0 || end > now_s() + ahead_s) return "";
  const std::string remedy = entry.is_subkey()
                                 ? "renew it with gpg and its primary key, export it to roots/" +
                                       root + ".public in the home"
                                 : "`quorate root certify " + root + "` renews it";
  return "the OpenPGP key of " + root + (end > now_s() ? " expires on " : " EXPIRED on ") +
         statement::utc(end) + ": " + remedy + ", and its users must fetch it again";
}

void warn_of_ended_key(Client& client, const ceremony::EpochRecord& record) {
  // The signature is made: a node that hangs must not hold it up for long.
  const auto entry =
      certified_key(client, record, std::min(client.options().timeout(), rpc::Milliseconds(500)));
  if (!entry) return;
  const std::string reason = entry->is_revoked()
                                 ? "the OpenPGP key of " + record.root + " is REVOKED"
                                 : expiry_warning(record.root, *entry, 0);
  if (!reason.empty())
    client.observer().warn("warning: verifiers will reject this signature, because " + reason);
}

CommandResult<std::string> release_key_text(Client& client, const ceremony::EpochRecord& record,
                                            const std::string& format,
                                            const std::string& key_name) {
  if (format == "openpgp") {
    client.follow_pinned(record.root);
    QUORATE_TRY(const ceremony::EpochRecord newest, client.root(record.root));
    QUORATE_TRY(const openpgp::KeyringEntry entry,
                certified_key(client, newest, client.options().timeout()));
    if (!entry.user_id().empty()) return entry.text();
    return usage("the root " + record.root + " has no OpenPGP certificate yet",
                 "an administrator runs: quorate root certify " + record.root + " \"NAME <MAIL>\"");
  }
  const std::string needed = format == "tauri" ? "minisign" : format;
  if (record.purpose != needed)
    return usage("the root " + record.root + " has the purpose " + record.purpose +
                 ", and this --format is for roots of purpose " + needed);
  if (format == "nix") {
    QUORATE_TRY(const std::string called, nix_key_name(client, record, key_name));
    return nix::named_text(called, record.root_id()) + "\n";
  }
  QUORATE_TRY(const minisign::PublicKey key, minisign_key(client, record));
  return format == "tauri" ? minisign::for_tauri(file_text(key)) + "\n" : file_text(key);
}

}  // namespace quorate::operations

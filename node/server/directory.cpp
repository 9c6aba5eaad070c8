#include "node/server/directory.h"

#include <fcntl.h>

#include <cstdio>
#include <vector>

#include "node/core/cards.h"
#include "node/custody/file_backend.h"
#include "node/custody/pin.h"
#include "node/custody/pkcs11/backend.h"
#include "node/custody/pkcs11/config.h"
#include "node/server/database.h"
#include "node/setup/folder.h"
#include "platform/sql/files.h"

namespace quorate::node {

using config::CustodySettings;
using custody::Purpose;

namespace {

// With room for comments: the records themselves have a smaller limit.
constexpr std::size_t anchors_file_limit = std::size_t{1024} * 1024;

constexpr std::string_view identity_fact = "identity";
constexpr std::string_view cosigner_fact = "cosigner";
constexpr std::string_view identity_key_fact = "identity-key";

custody::PinSource pin_source(const std::filesystem::path& directory,
                              const CustodySettings& settings) {
  custody::PinSource source;
  if (!settings.pin_file.empty()) {
    source.file = custody::pin_file_in(directory, settings.pin_file);
  }
  return source;
}

Result<Bytes> required(store::Store& store, std::string_view fact) {
  QUORATE_TRY(std::optional<Bytes> value, store.fact(fact));
  if (!value) {
    return fail(Code::configuration,
                "node.db holds no " + std::string(fact) +
                    ": was `quorate-node init` interrupted? Run it again in an empty directory");
  }
  return std::move(*value);
}

Result<std::unique_ptr<custody::Backend>> open_token(const std::filesystem::path& directory,
                                                     const CustodySettings& settings,
                                                     store::Store& store,
                                                     std::function<void(const std::string&)> log,
                                                     std::size_t sessions) {
  QUORATE_TRY(const Bytes bytes, required(store, token_fact));
  custody::pkcs11::Config config;
  QUORATE_TRY(config.sealing, custody::pkcs11::decode_sealing(bytes));
  QUORATE_TRY(config.token, custody::pkcs11::parse_uri(settings.uri));
  config.pin = pin_source(directory, settings);
  QUORATE_TRY(const std::optional<Bytes> is_plain, store.fact(plain_pin_fact));
  config.pin_text = is_plain ? custody::PinText::plain : custody::PinText::as_written;
  if (!config.pin.file) config.pin.file = config.token.pin_file;
  config.keeps_rsa_shares = settings.has_resident_rsa;
  config.refusal_marker = directory / "refused-pin";
  if (std::filesystem::is_directory(directory / "token")) {
    config.token_folder = directory / "token";
  }
  config.sessions = sessions;
  config.log = std::move(log);
  return custody::pkcs11::open(config);
}

// The keys may lie under the passphrase with the marks that its file has around it.
Result<std::unique_ptr<custody::Backend>> open_files(const std::filesystem::path& directory,
                                                     const custody::PinSource& source) {
  const auto open_with = [&](const Result<custody::Pin>& passphrase) {
    if (passphrase) return custody::file::open(directory, passphrase->bytes.expose());
    return Result<std::unique_ptr<custody::Backend>>(Unexpected(passphrase.error()));
  };
  const Result<custody::Pin> plain = custody::read_pin(source);
  Result<std::unique_ptr<custody::Backend>> opened = open_with(plain);
  if (opened || (plain && plain->marks.empty())) return opened;
  Result<std::unique_ptr<custody::Backend>> as_written =
      open_with(custody::read_pin(source, custody::PinText::as_written));
  return as_written ? std::move(as_written) : std::move(opened);
}

// A mistake elsewhere in a node's files must not keep its operator from node.db.
bool names_database(const std::filesystem::path& directory) {
  const Result<std::string> text = read_text(directory / "node.toml");
  if (!text) return false;
  const Result<settings::Section> top = settings::Section::parse(*text, "node.toml");
  return top && top->has("database");
}

}  // namespace

Result<std::string> read_text(const std::filesystem::path& file, Pipes pipes, std::size_t limit) {
  Result<std::string> text = read_path(file, limit, pipes);
  return text ? std::move(text) : setup::unreadable(file, text.error());
}

Result<config::NodeConfig> read_config(const std::filesystem::path& directory) {
  const std::string file = (directory / "node.toml").string();
  QUORATE_TRY(const std::string text, read_text(file));
  // A mistake in the policy must not keep an operator from the ledger, or from a ceremony.
  QUORATE_TRY(const setup::Texts texts, setup::read_texts(directory));
  std::vector<config::PersonFile> people;
  for (const auto& [path, content] : texts) {
    if (!path.starts_with(setup::people_folder) || path == setup::people_folder) continue;
    QUORATE_TRY(config::PersonFile person,
                setup::parse_person(content, (directory / path).string()));
    people.push_back(std::move(person));
  }
  return config::parse(text, file, people);
}

Status complete_validation(config::NodeConfig& config, const std::filesystem::path& directory) {
  if (!config.validation) return Done{};
  validation::Settings& read = *config.validation;
  read.prober = (directory / read.prober).string();
  if (config.anchors_file.empty()) return Done{};
  const std::filesystem::path file = directory / config.anchors_file;
  QUORATE_TRY(const std::string text, read_text(file, Pipes::refused, anchors_file_limit));
  Result<std::string> anchors = validation::parse_anchors(text);
  if (!anchors) return fail(Code::configuration, file.string() + ": " + anchors.error().message);
  read.dns.anchors = *std::move(anchors);
  return validation::check(read);
}

Result<std::unique_ptr<custody::Backend>> open_backend(const std::filesystem::path& directory,
                                                       const CustodySettings& settings,
                                                       store::Store& store,
                                                       std::function<void(const std::string&)> log,
                                                       std::size_t token_sessions) {
  if (settings.kind == CustodySettings::Kind::pkcs11) {
    return open_token(directory, settings, store, std::move(log), token_sessions);
  }
  return open_files(directory, pin_source(directory, settings));
}

Result<PublicKeys> make_keys(custody::Custody& custody, store::Store& store, Entropy& entropy) {
  const auto draw = [&entropy] {
    SecretBytes<32> seed;
    entropy.fill(seed.writable());
    return seed;
  };
  const SecretBytes<32> identity = draw();
  const SecretBytes<32> cosigner = draw();
  QUORATE_TRY(const Bytes sealed_identity, custody.seal_seed(Purpose::identity, identity));
  QUORATE_TRY(const Bytes sealed_cosigner, custody.seal_seed(Purpose::cosigner, cosigner));
  const PublicKeys keys{ed25519::SigningKey(identity).public_key(),
                        ed25519::SigningKey(cosigner).public_key()};
  QUORATE_TRY(store::Transaction transaction, store.begin());
  QUORATE_CHECK(store.put_fact(identity_fact, sealed_identity));
  QUORATE_CHECK(store.put_fact(cosigner_fact, sealed_cosigner));
  QUORATE_CHECK(store.put_fact(identity_key_fact, keys.identity.bytes()));
  QUORATE_CHECK(transaction.commit());
  return keys;
}

Result<Keys> open_keys(custody::Custody& custody, store::Store& store) {
  QUORATE_TRY(const Bytes sealed, required(store, identity_fact));
  QUORATE_TRY(const Bytes sealed_cosigner, required(store, cosigner_fact));
  QUORATE_TRY(const SecretBytes<32> seed, custody.open_seed(Purpose::identity, sealed));
  QUORATE_TRY(const SecretBytes<32> cosigner,
              custody.open_seed(Purpose::cosigner, sealed_cosigner));
  return Keys{ed25519::SigningKey(seed), ed25519::SigningKey(cosigner)};
}

Result<std::unique_ptr<store::Store>> store_of_stopped(const std::filesystem::path& directory) {
  if (names_database(directory)) {
    QUORATE_TRY(const config::NodeConfig config, read_config(directory));
    return open_store(directory, config);
  }
  std::error_code error;
  if (!std::filesystem::exists(sql::newest_generation(directory / "node.db"), error)) {
    return fail(Code::configuration,
                directory.string() +
                    " has no node.db; give the directory that `quorate-node init` created");
  }
  auto store = open_store(directory, config::NodeConfig());
  if (!store && store.error().code != Code::configuration) {
    return fail(store.error().code,
                store.error().message + " (a running node locks its database: stop it first)");
  }
  return store;
}

Result<Bytes> stored_identity(store::Store& store) { return required(store, identity_fact); }

Result<ed25519::Point> public_identity(store::Store& store) {
  QUORATE_TRY(const Bytes bytes, required(store, identity_key_fact));
  return ed25519::Point::parse(bytes);
}

Result<std::string> signed_card_text(const config::NodeConfig& config, const Keys& keys,
                                     std::uint64_t issued_s) {
  const std::optional<wire::NodeCard> own =
      implied_card(config, keys.identity.public_key(), keys.cosigner.public_key(), issued_s);
  if (!own) return std::string();
  QUORATE_TRY(const encoding::Signed signed_card, wire::sign_card(*own, keys.identity));
  return wire::format_card(signed_card);
}

}  // namespace quorate::node

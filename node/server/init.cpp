#include "node/server/init.h"

#include <sodium.h>

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "node/custody/file_backend.h"
#include "node/custody/pkcs11/init.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/server/clocks.h"

namespace quorate::node {

using config::CustodySettings;
namespace fs = std::filesystem;

namespace {

constexpr std::size_t max_label_length = 255;

Status make_directory(const fs::path& directory) {
  std::error_code error;
  if (fs::exists(directory / "node.toml", error)) {
    return fail(Code::configuration,
                directory.string() +
                    " is not empty: it holds a node. `quorate-node admit` and `dismiss` change its "
                    "people. To start again, delete the directory, but only if the node is not a "
                    "member of any root");
  }
  if (fs::exists(directory, error) && !fs::is_empty(directory, error)) {
    return fail(Code::configuration,
                directory.string() + " is not empty; a new node needs a directory of its own");
  }
  fs::create_directories(directory, error);
  if (!error) fs::permissions(directory, fs::perms::owner_all, error);
  if (error) return fail(Code::io, directory.string() + ": " + error.message());
  return Done{};
}

struct CreatedCustody {
  CustodySettings settings;
  std::string note;
  std::string mode = {};
  std::string passed_over = {};
};

// What must be taken back where `init` fails later.
struct SealKey {
  custody::pkcs11::TokenUri token;
  custody::PinSource pin;
  custody::pkcs11::Sealing sealing;
};

Result<custody::pkcs11::Params> params_of(const InitOptions& options) {
  custody::pkcs11::Params params{std::nullopt, options.existing_key};
  for (const auto mode : {custody::WrapMode::gcm, custody::WrapMode::gcm_device_iv,
                          custody::WrapMode::cbc, custody::WrapMode::rsa_oaep}) {
    if (options.mode == name(mode)) params.mode = mode;
  }
  QUORATE_INVARIANT(options.mode.empty() || params.mode);
  if (!params.existing_key.empty() && options.uri.empty()) {
    return fail(Code::configuration,
                "--existing-key needs --uri, to name the PKCS#11 token that holds the key");
  }
  if (params.existing_key.size() > max_label_length) {
    return fail(Code::configuration, "the label of an existing key must be at most 255 bytes");
  }
  return params;
}

Result<CreatedCustody> make_token(const InitOptions& options, store::Store& store, Entropy& entropy,
                                  std::optional<SealKey>& seal_key) {
  QUORATE_TRY(const custody::pkcs11::Params params, params_of(options));
  CreatedCustody created{{CustodySettings::Kind::pkcs11, options.uri, options.pin_file}, {}};
  if (options.uri.empty()) {
    QUORATE_TRY(const auto token,
                custody::pkcs11::make_softhsm_token(options.directory, options.name, entropy));
    created.settings.uri = custody::pkcs11::to_string(token);
    created.settings.pin_file = "pin";
    created.note =
        "a SoftHSM token is software: it is good for trying out, but does not protect the keys";
    if (!options.pin_file.empty())
      created.note += "; --pin-file was not used, because without --uri the token gets a new PIN";
  }
  custody::pkcs11::use_softhsm_configuration(options.directory);
  QUORATE_TRY(const auto uri, custody::pkcs11::parse_uri(created.settings.uri));
  custody::PinSource pin{uri.pin_file};
  if (!created.settings.pin_file.empty()) {
    pin.file = custody::pin_file_in(options.directory, created.settings.pin_file);
  }
  QUORATE_TRY(const auto keys, custody::pkcs11::init_token_keys(uri, pin, entropy, {}, params));
  seal_key = SealKey{uri, pin, keys.sealing};
  created.mode = name(custody::pkcs11::mode_of(keys.sealing.wrap_variant));
  created.passed_over = keys.passed_over;
  QUORATE_CHECK(custody::pkcs11::sync_token(
      options.uri.empty() ? std::optional(options.directory / "token") : std::nullopt));
  if (!keys.note.empty()) created.note += (created.note.empty() ? "" : "; ") + keys.note;
  QUORATE_CHECK(store.put_fact(token_fact, encode(keys.sealing)));
  QUORATE_CHECK(store.put_fact(plain_pin_fact, Bytes{1}));
  return created;
}

Result<CreatedCustody> make_passphrase(const InitOptions& options, Entropy& entropy) {
  CreatedCustody created{{CustodySettings::Kind::file, {}, options.pin_file},
                         "file custody is a passphrase, not an HSM"};
  custody::file::Argon2Cost cost;
  if (options.pin_file.empty()) {
    // Nobody can guess 192 random bits, so making each guess slow would only slow the node's start.
    cost = {.memory_kib = 8, .passes = 1};
    created.settings.pin_file = "passphrase";
    SecretBytes<24> random;
    entropy.fill(random.writable());
    SecretBytes<sodium_base64_ENCODED_LEN(24, sodium_base64_VARIANT_URLSAFE_NO_PADDING)> text;
    auto* characters = reinterpret_cast<char*>(text.writable().data());
    sodium_bin2base64(characters, text.writable().size(), random.expose().data(), 24,
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
    QUORATE_CHECK(write_new(options.directory / "passphrase", bytes_of(characters), 0600));
  }
  const custody::PinSource source{
      custody::pin_file_in(options.directory, created.settings.pin_file)};
  QUORATE_TRY(const custody::Pin passphrase, custody::read_pin(source));
  QUORATE_CHECK(
      custody::file::initialize(options.directory, passphrase.bytes.expose(), cost, entropy));
  return created;
}

Result<setup::FirstFiles> files_with(const InitOptions& options, const CustodySettings& custody) {
  setup::InitialSettings beginning = options.beginning;
  if (options.address != options.listen) beginning.address = options.address;
  return setup::first_files(
      {options.name, options.quorum, options.operator_name, options.listen, custody}, beginning);
}

// node.toml comes last: without it no command and no service takes the directory for a node.
Status write_first_files(const fs::path& directory, const setup::FirstFiles& files) {
  for (const setup::Texts* texts : {&files.issuer_files, &files.folder.texts}) {
    for (const auto& [path, text] : *texts) {
      if (path == "node.toml") continue;
      std::error_code ignored;  // writing into it says what is wrong
      fs::create_directories((directory / path).parent_path(), ignored);
      if (path != setup::people_folder)
        QUORATE_CHECK(write_new(directory / path, bytes_of(text), 0644));
    }
  }
  QUORATE_CHECK(
      write_replacing(directory / "node.toml", bytes_of(files.folder.texts.at("node.toml")), 0644));
  // An adopted policy may name files that this machine lacks.
  QUORATE_CHECK(setup::load_folder(directory));
  return Done{};
}

Result<Initialized> init_in(const InitOptions& options, std::optional<SealKey>& seal_key) {
  if (options.custody != "pkcs11" && !(options.mode + options.existing_key).empty()) {
    return fail(Code::configuration, "--mode and --existing-key are for --custody pkcs11");
  }
  SystemEntropy entropy;
  QUORATE_CHECK(files_with(options, {}));  // the names are judged before anything is made
  QUORATE_TRY(const std::unique_ptr<store::Store> store,
              store::Store::open(options.directory / "node.db"));
  QUORATE_TRY(const CreatedCustody created, options.custody == "pkcs11"
                                                ? make_token(options, *store, entropy, seal_key)
                                                : make_passphrase(options, entropy));
  QUORATE_TRY(const std::unique_ptr<custody::Backend> backend,
              open_backend(options.directory, created.settings, *store, {}));
  custody::Custody custody(*backend, entropy);
  QUORATE_TRY(const PublicKeys keys, make_keys(custody, *store, entropy));
  QUORATE_TRY(const setup::FirstFiles files, files_with(options, created.settings));
  QUORATE_TRY(const Keys secret, open_keys(custody, *store));
  QUORATE_TRY(const std::string card_text,
              signed_card_text(files.folder.config, secret, read_clocks().wall_ms / 1000));
  if (!card_text.empty())
    QUORATE_CHECK(write_new(options.directory / card_file, bytes_of(card_text), 0644));
  QUORATE_CHECK(write_first_files(options.directory, files));
  return Initialized{keys,         custody.description(), created.mode,    created.passed_over,
                     created.note, options.listen,        options.address, card_text};
}

}  // namespace

Result<setup::FirstFiles> preview(InitOptions options) {
  QUORATE_CHECK(settle_addresses(options));
  return files_with(options, {});
}

Result<Initialized> init(const InitOptions& raw_options) {
  InitOptions options = raw_options;
  QUORATE_CHECK(settle_addresses(options));
  QUORATE_CHECK(make_directory(raw_options.directory));
  // Told as in node.toml, from the node's directory, or else from where the caller stands.
  std::error_code unseen;
  if (!options.pin_file.empty() &&
      !fs::exists(custody::pin_file_in(options.directory, options.pin_file), unseen)) {
    options.pin_file = fs::absolute(options.pin_file);
  }
  std::optional<SealKey> seal_key;
  Result<Initialized> done = init_in(options, seal_key);
  if (!done) {
    if (seal_key && !options.uri.empty()) {
      const Status removed =
          custody::pkcs11::remove_token_keys(seal_key->token, seal_key->pin, seal_key->sealing);
      if (!removed) done.error().message += "; " + removed.error().message;
    }
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator(options.directory, ignored)) {
      fs::remove_all(entry.path(), ignored);
    }
  }
  return done;
}

Result<settings::Address> address_in(const char* option, const std::string& text) {
  auto address = settings::parse_address(text);
  if (!address) {
    return fail(Code::configuration,
                std::string(option) + " " + printable(text) + ": " + address.error().message);
  }
  return address;
}

Result<settings::Address> reachable_address(const std::string& text) {
  QUORATE_TRY(settings::Address address, address_in("--address", text));
  if (!address.is_every_address()) return address;
  return fail(Code::configuration,
              "--address " + address.text() +
                  ": clients can't connect to this address; expected the name or address"
                  " by which clients know this machine");
}

Status settle_addresses(InitOptions& options) {
  QUORATE_TRY(const settings::Address listen, address_in("--listen", options.listen));
  options.listen = listen.text();
  if (options.address.empty()) {
    if (!listen.is_every_address()) options.address = options.listen;
    return Done{};
  }
  QUORATE_TRY(const settings::Address address, reachable_address(options.address));
  options.address = address.text();
  return Done{};
}

}  // namespace quorate::node

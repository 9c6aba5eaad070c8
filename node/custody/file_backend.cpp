#include "node/custody/file_backend.h"

#include <fcntl.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <mutex>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/result.h"
#include "node/custody/sealed_blob.h"
#include "platform/os/durable.h"
#include "platform/os/open_file.h"
#include "proto/encoding/layout.h"

namespace quorate::custody::file {

// The following helpers do the backend's file I/O. They never handle plaintext secrets.

// Creates a file that several processes may try to create at once. The first writer wins, and the
// others succeed without changing the file. `unique` is the suffix of the temporary file, and must
// differ between processes. Fails with `io`.
Status write_file_once(const std::filesystem::path& path, ByteView content,
                       const std::string& unique);
// Removes the temporary files that interrupted writes of `path` have left. Does not sync the
// folder. Fails with `io`.
Status remove_unfinished(const std::filesystem::path& path);

// Reads a whole file. Fails with `key_missing` if it does not exist, and with `io` if it is
// unreadable or larger than `limit`.
Result<Bytes> read_file(const std::filesystem::path& path, std::size_t limit);

// Removes the file if it exists, and syncs its folder. Fails with `io`.
Status remove_file(const std::filesystem::path& path);

// Creates a folder with mode 0700, unless it already exists. Fails with `io`.
Status make_folder(const std::filesystem::path& path);

namespace {

using encoding::Writer;
using std::filesystem::path;

constexpr std::size_t nonce_size = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t boxed_size = nonce_size + 32 + crypto_aead_xchacha20poly1305_ietf_ABYTES;
constexpr std::size_t key_file_size = 4 + boxed_size;
constexpr std::size_t max_header_size = 1024;
static_assert(crypto_aead_xchacha20poly1305_ietf_KEYBYTES == 32);
static_assert(crypto_pwhash_SALTBYTES == 16);

struct Header {
  Argon2Cost cost;
  ByteArray<16> salt;
  KeyId seal_key;
  Bytes canary;
};

path header_path(const path& directory) { return directory / "custody.header"; }
path keys_path(const path& directory) { return directory / "keys"; }

std::string_view name(KeyKind kind) {
  switch (kind) {
    case KeyKind::seal: return "seal";
    case KeyKind::share: return "share";
    case KeyKind::ceremony: return "ceremony";
  }
  QUORATE_INVARIANT(false);
}

path key_path(const path& directory, const KeyId& key) {
  return keys_path(directory) / (std::string(name(key.kind)) + "-" + to_hex(key.id));
}

// Bounds the Argon2 parameters, which are read from the header before anything is authenticated.
bool is_affordable(const Argon2Cost& cost) {
  return cost.memory_kib >= 8 && cost.memory_kib <= 4 * 1024 * 1024 && cost.passes >= 1 &&
         cost.passes <= 64;
}

Bytes encode(const Header& header) {
  return Writer()
      .raw(bytes_of("QFC1"))
      .u32(header.cost.memory_kib)
      .u32(header.cost.passes)
      .raw(header.salt)
      .raw(header.seal_key.id)
      .blob(header.canary)
      .bytes();
}

Result<Header> decode(ByteView bytes) {
  encoding::Reader reader(bytes);
  Header header{};
  QUORATE_TRY(const ByteView magic, reader.raw(4, "magic"));
  QUORATE_TRY(header.cost.memory_kib, reader.u32("memory"));
  QUORATE_TRY(header.cost.passes, reader.u32("passes"));
  QUORATE_TRY(header.salt, reader.array<16>("salt"));
  QUORATE_TRY(const auto id, reader.array<16>("seal key id"));
  header.seal_key = {KeyKind::seal, id};
  QUORATE_TRY(const ByteView canary, reader.blob(512, "canary"));
  header.canary.assign(canary.begin(), canary.end());
  QUORATE_CHECK(reader.finish("the header"));
  if (text_of(magic) != "QFC1" || !is_affordable(header.cost)) {
    return fail(Code::malformed, "not a valid custody header");
  }
  return header;
}

// Encrypts a 32-byte secret with XChaCha20-Poly1305 and a random nonce. Returns nonce ‖ ciphertext
// ‖ tag.
Bytes box(const SecretBytes<32>& key, const SecretBytes<32>& secret, ByteView aad,
          Entropy& entropy) {
  Bytes boxed(boxed_size);
  entropy.fill(std::span(boxed).first(nonce_size));
  QUORATE_INVARIANT(crypto_aead_xchacha20poly1305_ietf_encrypt(
                        boxed.data() + nonce_size, nullptr, secret.expose().data(), 32, aad.data(),
                        aad.size(), nullptr, boxed.data(), key.expose().data()) == 0);
  return boxed;
}

std::optional<SecretBytes<32>> unbox(const SecretBytes<32>& key, ByteView boxed, ByteView aad) {
  if (boxed.size() != boxed_size) return std::nullopt;
  SecretBytes<32> secret;
  if (crypto_aead_xchacha20poly1305_ietf_decrypt(secret.writable().data(), nullptr, nullptr,
                                                 boxed.data() + nonce_size,
                                                 boxed.size() - nonce_size, aad.data(), aad.size(),
                                                 boxed.data(), key.expose().data()) != 0) {
    return std::nullopt;
  }
  return secret;
}

// Returns a key file's associated data. It names the key, so a file that is renamed to stand in for
// another key fails to open.
Bytes key_file_aad(const KeyId& key) {
  return Writer()
      .raw(bytes_of("quorate/file-key/v1"))
      .u8(0)
      .str(name(key.kind))
      .raw(key.id)
      .bytes();
}

Result<SecretBytes<32>> derive(ByteView passphrase, const Header& header) {
  SecretBytes<32> key;
  if (crypto_pwhash(key.writable().data(), 32, reinterpret_cast<const char*>(passphrase.data()),
                    passphrase.size(), header.salt.data(), header.cost.passes,
                    header.cost.memory_kib * std::size_t{1024},
                    crypto_pwhash_ALG_ARGON2ID13) != 0) {
    return fail(Code::configuration, "not enough memory for the passphrase's key: it takes " +
                                         std::to_string(header.cost.memory_kib / 1024) + " MiB");
  }
  return key;
}

class FileBackend final : public Backend {
 public:
  FileBackend(path directory, const KeyId& seal_key, SecretBytes<32> passphrase_key)
      : directory_(std::move(directory)),
        seal_key_(seal_key),
        passphrase_key_(std::move(passphrase_key)) {}

  WrapMode wrap_mode() const override { return WrapMode::passphrase; }
  KeyId seal_key() const override { return seal_key_; }
  std::string description() const override { return "file (not an HSM)"; }
  void retry_now() override {}  // There is no connection: every operation reads the disk.

  Result<Bytes> wrap(const KeyId& key, const DataKey& data_key, ByteView aad,
                     Entropy& entropy) override {
    QUORATE_TRY(const SecretBytes<32> opened, open_key(key));
    return box(opened, data_key, aad, entropy);
  }

  Result<DataKey> unwrap(const KeyId& key, ByteView wrapped, ByteView aad) override {
    QUORATE_TRY(const SecretBytes<32> opened, open_key(key));
    std::optional<DataKey> data_key = unbox(opened, wrapped, aad);
    if (!data_key)
      return fail(
          Code::blob_damaged,
          "sealed data is damaged: the wrapped data key has changed; never restore a node from a "
          "backup: run `quorate root repair` for a share, or replace a node that can't start");
    return *std::move(data_key);
  }

  Status create_key(const KeyId& key, Entropy& entropy) override {
    const std::lock_guard lock(writing_);
    QUORATE_TRY(const bool exists, has_key(key));
    // Another replica may have created the key and crashed before syncing the folder.
    if (exists) return is_shared_ ? sync_folder(keys_path(directory_)) : Done{};
    SecretBytes<32> new_key;
    entropy.fill(new_key.writable());
    Bytes content(4);
    std::copy_n("QFK1", 4, content.begin());
    append(content, box(passphrase_key_, new_key, key_file_aad(key), entropy));
    if (!is_shared_) return write_replacing(key_path(directory_, key), content, 0600);
    const ByteView nonce = ByteView(content).subspan(4, nonce_size);
    return write_file_once(key_path(directory_, key), content, to_hex(nonce));
  }

  Status destroy_key(const KeyId& key) override {
    const std::lock_guard lock(writing_);
    QUORATE_CHECK(check_present());
    // A leftover temporary file may be a hard link to the key, and would preserve it.
    if (is_shared_) QUORATE_CHECK(remove_unfinished(key_path(directory_, key)));
    return remove_file(key_path(directory_, key));
  }

  void share_with_replicas() override {
    const std::lock_guard lock(writing_);
    is_shared_ = true;
  }

  Result<bool> has_key(const KeyId& key) override {
    const Result<Bytes> content = read(key);
    if (!content && content.error().code == Code::key_missing) return false;
    if (!content) return Unexpected(content.error());
    return true;
  }

  Health health() const override {
    if (const Status present = check_present(); !present) {
      return {State::absent, present.error().message};
    }
    return {State::ready, "ready; keys are in files under a passphrase, not in an HSM"};
  }

 private:
  Status check_present() const {
    std::error_code ignored;  // An inaccessible folder counts as missing.
    if (std::filesystem::is_directory(keys_path(directory_), ignored)) return Done{};
    return fail(Code::token_absent,
                "the folder " + keys_path(directory_).string() +
                    " is gone or inaccessible: check its permissions, and put it back if it was "
                    "moved or unmounted. If it is lost, replace "
                    "the node; never restore it from a backup");
  }

  Result<Bytes> read(const KeyId& key) const {
    QUORATE_CHECK(check_present());
    return read_file(key_path(directory_, key), key_file_size);
  }

  Result<SecretBytes<32>> open_key(const KeyId& key) const {
    QUORATE_TRY(const Bytes content, read(key));
    const ByteView bytes = content;
    if (bytes.size() == key_file_size && text_of(bytes.first(4)) == "QFK1") {
      auto opened = unbox(passphrase_key_, bytes.subspan(4), key_file_aad(key));
      if (opened) return *std::move(opened);
    }
    return fail(Code::key_missing, "the key file " + key_path(directory_, key).string() +
                                       " is damaged; never restore it from a backup: if the node "
                                       "can't work without it, replace the node");
  }

  path directory_;
  KeyId seal_key_;
  SecretBytes<32> passphrase_key_;
  std::mutex writing_;
  bool is_shared_ = false;  // guarded by `writing_`
};

}  // namespace

Status initialize(const path& directory, ByteView passphrase, const Argon2Cost& cost,
                  Entropy& entropy) {
  QUORATE_INVARIANT(!passphrase.empty() && is_affordable(cost));
  std::error_code ignored;
  if (std::filesystem::exists(header_path(directory), ignored) ||
      std::filesystem::exists(keys_path(directory), ignored)) {
    return fail(Code::configuration,
                directory.string() + " already holds the key files of a node: nothing was changed");
  }
  Header header{cost, {}, {KeyKind::seal, {}}, {}};
  entropy.fill(header.salt);
  entropy.fill(header.seal_key.id);
  QUORATE_CHECK(make_folder(keys_path(directory)));
  QUORATE_TRY(SecretBytes<32> passphrase_key, derive(passphrase, header));
  FileBackend backend(directory, header.seal_key, std::move(passphrase_key));
  QUORATE_CHECK(backend.create_key(header.seal_key, entropy));
  QUORATE_TRY(header.canary, seal_canary(backend, header.seal_key, entropy));
  // The header is written last, so that `open()` rejects a partly initialized directory.
  return write_replacing(header_path(directory), encode(header), 0600);
}

Result<std::unique_ptr<Backend>> open(const path& directory, ByteView passphrase) {
  Result<Bytes> content = read_file(header_path(directory), max_header_size);
  if (!content) {
    return fail(Code::configuration, "no file custody in " + directory.string() + ": " +
                                         content.error().message +
                                         "; `quorate-node init` makes it");
  }
  const Result<Header> header = decode(*content);
  if (!header) {
    return fail(Code::configuration, header_path(directory).string() + " is damaged");
  }
  QUORATE_TRY(SecretBytes<32> passphrase_key, derive(passphrase, *header));
  auto backend =
      std::make_unique<FileBackend>(directory, header->seal_key, std::move(passphrase_key));
  QUORATE_TRY(const bool exists, backend->has_key(header->seal_key));
  if (!exists) {
    return fail(Code::key_missing, "the seal key is not in " + keys_path(directory).string() +
                                       "; check that this is the node's own key folder, and if the "
                                       "key is lost, replace the node");
  }
  if (!open_canary(*backend, header->seal_key, header->canary)) {
    return fail(Code::pin_refused,
                "the passphrase does not open the keys in " + keys_path(directory).string());
  }
  return backend;
}

Status write_file_once(const path& target, ByteView content, const std::string& unique) {
  const path temp_path = target.string() + "." + unique;
  Status written = write_new(temp_path, content, 0600);
  // Unlike `rename()`, `link()` never replaces an existing file, even on a network file system.
  if (written && ::link(temp_path.c_str(), target.c_str()) != 0 && errno != EEXIST) {
    written = cannot("create", target);
  }
  const Status removed = remove_file(temp_path);  // This also syncs the folder.
  return written ? removed : written;
}

Status remove_unfinished(const path& target) {
  const std::string prefix = target.filename().string() + ".";
  std::error_code error;
  for (std::filesystem::directory_iterator entry(target.parent_path(), error), end;
       !error && entry != end; entry.increment(error)) {
    if (!entry->path().filename().string().starts_with(prefix)) continue;
    if (::unlink(entry->path().c_str()) != 0 && errno != ENOENT)
      return cannot("remove", entry->path());
  }
  if (!error) return Done{};
  return fail(Code::io, "can't list " + target.parent_path().string() + ": " + error.message());
}

Result<Bytes> read_file(const path& source, std::size_t limit) {
  const OpenFile file(::open(source.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) {
    if (errno == ENOENT)
      return fail(Code::key_missing, "there is no " + source.string() +
                                         " (never restore a node's key files from a backup)");
    return cannot("open", source);
  }
  Bytes content(limit + 1);
  std::size_t size = 0;
  while (size < content.size()) {
    const ssize_t bytes_read = ::read(file.number(), content.data() + size, content.size() - size);
    if (bytes_read < 0) return cannot("read", source);
    if (bytes_read == 0) break;
    size += static_cast<std::size_t>(bytes_read);
  }
  if (size > limit)
    return fail(Code::io,
                source.string() + " is too large for a key custody file: the limit is " +
                    std::to_string(limit) +
                    " bytes. If it is damaged, replace the node; never restore it from a backup");
  content.resize(size);
  return content;
}

Status remove_file(const path& target) {
  if (::unlink(target.c_str()) != 0 && errno != ENOENT) return cannot("remove", target);
  return sync_folder(target.parent_path());
}

Status make_folder(const path& folder) {
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) return cannot("create", folder);
  return sync_folder(folder.parent_path());
}

}  // namespace quorate::custody::file

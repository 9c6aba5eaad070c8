#include "client/operations/attest/voucher.h"

#include <cstdlib>

#include "client/home/file.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/trust_root.h"

namespace quorate::operations {
namespace {

Result<Bytes> sign_with_key(const Path& key, ByteView pae) {
  QUORATE_TRY(const ssh::Sshsig sshsig, ssh_keygen::sign({std::string(statement::attest_namespace),
                                                          key, Bytes(pae.begin(), pae.end())}));
  return sshsig.blob();
}

// ssh-keygen finds the other half of a public key in the agent. A folder of its own, gone with it.
class PublicKeyFile {
 public:
  explicit PublicKeyFile(const ssh::PublicKey& key) {
    std::string folder = (std::filesystem::temp_directory_path() / "quorate-XXXXXX").string();
    if (mkdtemp(folder.data()) == nullptr) return;
    folder_ = folder;
    is_written_ =
        home::write_file(file(), key.line("") + "\n", 0600, home::Existing::refuse).has_value();
  }
  ~PublicKeyFile() {
    std::error_code ignored;
    if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  }
  PublicKeyFile(const PublicKeyFile&) = delete;
  PublicKeyFile& operator=(const PublicKeyFile&) = delete;

  Path file() const { return folder_ / "key.pub"; }
  bool is_written() const { return is_written_; }

 private:
  Path folder_;
  bool is_written_ = false;
};

}  // namespace

Result<Bytes> Voucher::vouch(const attestation::Root& root, ByteView pae) const {
  for (const Path& key : keys_) {
    if (public_half(key) == root.trust.key) return sign_with_key(key, pae);
  }
  // One thread, and nobody here changes the environment.
  const char* const agent = std::getenv("SSH_AUTH_SOCK");  // NOLINT(concurrency-mt-unsafe)
  if (agent != nullptr && *agent != '\0') {
    const PublicKeyFile file(*root.trust.key);
    if (file.is_written()) {
      Result<Bytes> signature = sign_with_key(file.file(), pae);
      if (signature) return signature;
    }
  }
  return fail(Code::key_unknown,
              "its key " + root.trust.key->fingerprint() + " is not here, nor in an agent");
}

}  // namespace quorate::operations

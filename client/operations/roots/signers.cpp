#include "client/operations/roots/signers.h"

#include <map>

#include "proto/ceremony/limits.h"
#include "proto/ssh/armour.h"
#include "proto/ssh_keygen/ssh_keygen.h"

namespace quorate::operations {

CommandResult<std::vector<Bytes>> sign_as_administrators(const Client& client,
                                                         const Signers& signers,
                                                         std::string_view name_space,
                                                         const Bytes& body,
                                                         const std::vector<Bytes>& known) {
  std::map<ssh::PublicKey, Bytes> by_key;
  for (const std::string& file : signers.administrator_signatures) {
    QUORATE_TRY(const std::string text,
                home::read_file(file, ssh::armour_limit(ssh::sshsig_limit)));
    const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_armour(text);
    if (!signature)
      return usage(file +
                   " is not a signature from `ssh-keygen -Y sign`: " + signature.error().message);
    if (const auto holds = ssh::verify(*signature, name_space, body); !holds) {
      return usage(file + " does not sign the current proposal: " + holds.error().message,
                   "run the command without --admin-signature to see which file to sign");
    }
    by_key.emplace(signature->key, signature->blob());
  }
  std::vector<std::optional<Path>> keys(signers.administrator_keys.begin(),
                                        signers.administrator_keys.end());
  if (keys.empty() && ((by_key.empty() && known.empty()) || client.home().administrator_key({})))
    keys.emplace_back();
  for (const std::optional<Path>& option : keys) {
    QUORATE_TRY(Path key, client.home().administrator_key(option));
    QUORATE_TRY(const ssh::Sshsig signature,
                ssh_keygen::sign({std::string(name_space), std::move(key), body}));
    by_key.emplace(signature.key, signature.blob());
  }
  if (by_key.size() > ceremony::most_administrators)
    return usage("at most 16 administrators can sign");
  for (const Bytes& blob : known) {
    const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(blob);
    if (by_key.size() < ceremony::most_administrators && signature &&
        ssh::verify(*signature, name_space, body)) {
      by_key.emplace(signature->key, blob);
    }
  }
  std::vector<Bytes> blobs;
  blobs.reserve(by_key.size());
  for (auto& [key, blob] : by_key) blobs.push_back(std::move(blob));
  return blobs;
}

CommandResult<Bytes> sign_id(const home::Home& home, const std::optional<Path>& key,
                             std::string_view flag, std::string_view name_space,
                             const ceremony::Id& id) {
  const Result<Path> file = key ? *key : home.administrator_key({});
  if (!file) {
    return usage("this needs the key of the node's operator",
                 "pass " + std::string(flag) +
                     " with the key of a [[person]] who has the role \"operator\" in node.toml");
  }
  QUORATE_TRY(const ssh::Sshsig word,
              ssh_keygen::sign({std::string(name_space), *file, Bytes(id.begin(), id.end())}));
  return word.blob();
}

CommandResult<Bytes> sign_as_operator(const Client& client, const Signers& signers,
                                      const ceremony::Id& id) {
  if (!signers.operator_key && !client.home().administrator_key({})) return Bytes();
  return sign_id(client.home(), signers.operator_key, "--operator-key",
                 ceremony::operator_namespace, id);
}

std::string administrators_advice(std::string_view name_space, const Path& file) {
  return "add --admin-key with the key of an administrator, listed under [[person]] in node.toml. "
         "An administrator on another machine runs `ssh-keygen -Y sign -n " +
         std::string(name_space) + " -f KEY " + file.string() +
         "`; pass the file that it writes with --admin-signature";
}

}  // namespace quorate::operations

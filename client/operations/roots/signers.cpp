#include "client/operations/roots/signers.h"

#include <algorithm>

#include "proto/ceremony/limits.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/armour.h"

namespace quorate::operations {

namespace {

struct ToEndorse {
  Bytes body;
  std::vector<Bytes> known;
  std::map<ssh::PublicKey, Bytes> by_key{};

  std::vector<Bytes> blobs() const {
    std::vector<Bytes> all;
    all.reserve(by_key.size());
    for (const auto& [key, blob] : by_key) all.push_back(blob);
    return all;
  }
};

// sign_each() needs a temporary folder, which one signature can do without.
Result<std::vector<ssh::Sshsig>> sign_messages(std::string_view name_space, const Path& key,
                                               const std::vector<Bytes>& messages) {
  if (messages.size() != 1) return ssh_keygen::sign_each(std::string(name_space), key, messages);
  QUORATE_TRY(ssh::Sshsig one, ssh_keygen::sign({std::string(name_space), key, messages.front()}));
  return std::vector{std::move(one)};
}

CommandResult<Done> add_signature_file(const std::string& file, std::string_view name_space,
                                       std::vector<ToEndorse>& all) {
  QUORATE_TRY(const std::string text, home::read_file(file, ssh::armour_limit(ssh::sshsig_limit)));
  const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_armour(text);
  if (!signature)
    return usage(file +
                 " is not a signature from `ssh-keygen -Y sign`: " + signature.error().message);
  std::string why;
  for (ToEndorse& one : all) {
    const auto holds = ssh::verify(*signature, name_space, one.body);
    if (holds) {
      one.by_key.emplace(signature->key, signature->blob());
      return Done{};
    }
    why = holds.error().message;
  }
  return usage(file + " does not sign the current proposal: " + why,
               "run the command without --admin-signature to see which file to sign");
}

CommandResult<Done> endorse(const Client& client, const Signers& signers,
                            std::string_view name_space, std::vector<ToEndorse>& all) {
  for (const std::string& file : signers.administrator_signatures)
    QUORATE_CHECK(add_signature_file(file, name_space, all));
  std::vector<std::optional<Path>> keys(signers.administrator_keys.begin(),
                                        signers.administrator_keys.end());
  const auto is_unsigned = [](const ToEndorse& one) {
    return one.by_key.empty() && one.known.empty();
  };
  if (keys.empty() &&
      (std::ranges::any_of(all, is_unsigned) || client.home().administrator_key({})))
    keys.emplace_back();
  std::vector<Bytes> bodies;
  bodies.reserve(all.size());
  for (const ToEndorse& one : all) bodies.push_back(one.body);
  for (const std::optional<Path>& option : keys) {
    QUORATE_TRY(const Path key, client.home().administrator_key(option));
    QUORATE_TRY(const auto signatures, sign_messages(name_space, key, bodies));
    for (std::size_t i = 0; i < all.size(); ++i)
      all[i].by_key.emplace(signatures[i].key, signatures[i].blob());
  }
  for (ToEndorse& one : all) {
    if (one.by_key.size() > ceremony::most_administrators)
      return usage("at most 16 administrators can sign");
    for (const Bytes& blob : one.known) {
      const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(blob);
      if (one.by_key.size() < ceremony::most_administrators && signature &&
          ssh::verify(*signature, name_space, one.body)) {
        one.by_key.emplace(signature->key, blob);
      }
    }
  }
  return Done{};
}

}  // namespace

std::optional<Path> Signers::requester_key() const {
  if (administrator_keys.empty()) return std::nullopt;
  return administrator_keys.front();
}

Credentials Signers::credentials(const home::Home& home, Credentials typed) const {
  if (typed.key || typed.token || home.requester_key({})) return typed;
  if (const Result<Path> key = home.administrator_key(requester_key())) typed.key = *key;
  return typed;
}

CommandResult<std::vector<Bytes>> sign_as_administrators(const Client& client,
                                                         const Signers& signers,
                                                         std::string_view name_space,
                                                         const Bytes& body,
                                                         const std::vector<Bytes>& known) {
  std::vector<ToEndorse> one{{body, known}};
  QUORATE_CHECK(endorse(client, signers, name_space, one));
  return one.front().blobs();
}

CommandResult<Done> sign_proposals(const Client& client, Signers& signers,
                                   std::vector<ceremony::ask::Open> proposals) {
  if (proposals.empty()) return Done{};
  std::vector<ToEndorse> all;
  all.reserve(proposals.size());
  for (ceremony::ask::Open& one : proposals)
    all.push_back({std::move(one.proposal), std::move(one.administrators)});
  QUORATE_CHECK(endorse(client, signers, ceremony::proposal_namespace, all));
  std::vector<ceremony::ask::Open*> for_operators;
  std::vector<ceremony::Id> ids;
  for (const ToEndorse& one : all) {
    QUORATE_TRY(const ceremony::Proposal proposal, ceremony::decode_proposal(one.body));
    const ceremony::Id id = ceremony::id(proposal);
    ceremony::ask::Open& made = signers.made[id];
    made = {one.body, one.blobs()};
    if (!proposal.needs_operators()) continue;
    for_operators.push_back(&made);
    ids.push_back(id);
  }
  if (ids.empty() || (!signers.operator_key && !client.home().administrator_key({}))) return Done{};
  QUORATE_TRY(const std::vector<Bytes> words,
              sign_ids(client.home(), signers.operator_key, "--operator-key",
                       ceremony::operator_namespace, ids));
  for (std::size_t i = 0; i < words.size(); ++i) for_operators[i]->operator_word = words[i];
  return Done{};
}

CommandResult<Bytes> sign_id(const home::Home& home, const std::optional<Path>& key,
                             std::string_view flag, std::string_view name_space,
                             const ceremony::Id& id) {
  QUORATE_TRY(std::vector<Bytes> words, sign_ids(home, key, flag, name_space, {id}));
  return std::move(words.front());
}

CommandResult<std::vector<Bytes>> sign_ids(const home::Home& home, const std::optional<Path>& key,
                                           std::string_view flag, std::string_view name_space,
                                           const std::vector<ceremony::Id>& ids) {
  const Result<Path> file = key ? *key : home.administrator_key({});
  if (!file) {
    return usage("this needs the key of the node's operator",
                 "pass " + std::string(flag) +
                     " with the key that `quorate-node init --operator-key` was given");
  }
  std::vector<Bytes> messages;
  messages.reserve(ids.size());
  for (const ceremony::Id& id : ids) messages.emplace_back(id.begin(), id.end());
  QUORATE_TRY(const auto signatures, sign_messages(name_space, *file, messages));
  std::vector<Bytes> words;
  words.reserve(signatures.size());
  for (const ssh::Sshsig& signature : signatures) words.push_back(signature.blob());
  return words;
}

CommandResult<Bytes> sign_as_operator(const Client& client, const Signers& signers,
                                      const ceremony::Id& id) {
  if (!signers.operator_key && !client.home().administrator_key({})) return Bytes();
  return sign_id(client.home(), signers.operator_key, "--operator-key",
                 ceremony::operator_namespace, id);
}

std::string administrators_advice(std::string_view name_space, const Path& file) {
  return "add --admin-key with the key of an administrator whom the nodes have admitted. "
         "An administrator on another machine runs `ssh-keygen -Y sign -n " +
         std::string(name_space) + " -f KEY " + file.string() +
         "`; pass the file that it writes with --admin-signature";
}

}  // namespace quorate::operations

// DIR/waiting/: between a running node, which alone may judge a word, and `quorate-node accept`
// at the same machine. Nothing rests on who may write there: a word is judged as one from a client
// is.
//
//   ID          what waits (proto/ceremony/waiting_file.h)                      by the node
//   names       lines `node|root|claim KEY NAME`: its partners, its roots, and   by the node
//               what other nodes' cards say
//   ID.word     the operator's SSHSIG blob; ID.reject likewise                  by the command
//   ID.answer   empty, or why it was refused: at SIGHUP, and at a start         by the node

#pragma once

#include <filesystem>
#include <functional>
#include <map>

#include "node/core/message.h"
#include "node/store/store.h"
#include "proto/ceremony/format.h"
#include "proto/ceremony/waiting_file.h"

namespace quorate::node {

class WaitingFolder {
 public:
  explicit WaitingFolder(const std::filesystem::path& directory) : folder_(directory / "waiting") {}

  // The node's side. show() makes the folder say what the store does.
  Status show(store::Store& store, const ed25519::Point& identity, const std::string& name) const;
  Status take_decisions(const std::function<Answer(ceremony::Call)>& call) const;
  bool has_decisions() const;

  // The command's side.
  std::vector<ceremony::Id> ids() const;
  Result<ceremony::WaitingFile> read(const ceremony::Id& id) const;
  // A node has a name only if this one shares a root with it or has cosigned its ledger.
  ceremony::Names names() const;
  // What the others call themselves, by their identities in hex.
  std::map<std::string, std::string> claims() const;
  enum class OperatorDecision { accept, reject };
  Status leave(const ceremony::Id& id, OperatorDecision decision, ByteView signature) const;
  std::optional<std::string> take_answer(const ceremony::Id& id) const;

 private:
  std::filesystem::path file(const ceremony::Id& id, std::string_view suffix = "") const;

  std::filesystem::path folder_;
};

}  // namespace quorate::node

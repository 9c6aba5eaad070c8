// `quorate-node accept DIR CEREMONY` and `quorate-node reject DIR CEREMONY`: the operator's word at
// the node's own machine, without any client.

#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "crypto/base/result.h"
#include "node/program/waiting_folder.h"

namespace quorate::node {

class AcceptCommands {
 public:
  // Adds the commands to the program's. Outlives app.parse().
  explicit AcceptCommands(CLI::App& app);

  bool were_chosen() const { return accept_->parsed() || reject_->parsed(); }
  // The exit code: 0; 1 where the node or the person said no; 2 where it can't be done.
  int run();

 private:
  [[nodiscard]] Result<int> give_word();
  [[nodiscard]] Result<Bytes> signature_of(const ceremony::Id& id) const;

  CLI::App* accept_;
  CLI::App* reject_;
  std::string directory_;
  std::string ceremony_;
  std::string key_;
  std::string signature_;
  bool is_answered_ = false;
};

}  // namespace quorate::node

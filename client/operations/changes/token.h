// The secret with which invited servers claim their names. Its file has one line: the quorum's
// link, a dot, and a seed in hex. The seed gives a client's identity, and an SSH key that approves
// claims.

#pragma once

#include "client/home/quorum_link.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/statement/change.h"
#include "proto/statement/request.h"

namespace quorate::operations {

class Token {
 public:
  static Token draw(home::QuorumLink link);
  // "-" is standard input. No error quotes the file's content.
  static Result<Token> read(const std::filesystem::path& file);
  // With mode 0600. Fails with `usage` if the file exists.
  Status write(const std::filesystem::path& file) const;

  const home::QuorumLink& link() const { return link_; }
  ed25519::SigningKey identity() const { return derive(1); }
  // Without a name.
  changes::Entry invitation(std::uint64_t expires_s) const;
  statement::Evidence sign(const statement::Approval& approval) const;

 private:
  explicit Token(home::QuorumLink link) : link_(std::move(link)) {}
  ed25519::SigningKey derive(std::uint64_t number) const;
  ed25519::SigningKey approver() const { return derive(2); }

  home::QuorumLink link_;
  SecretBytes<32> seed_;
};

}  // namespace quorate::operations

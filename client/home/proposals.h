// What this home has proposed and not finished, so that the same command goes on with it, days
// later too: operators have accepted these very bytes. Only the last file is secret.
//
//   ceremonies/ID        a proposal or retirement, as administrators sign it
//   ceremonies/ID.deal   the holder's deal in that import, with its proposal; kept for good
//   ceremonies/NAME.dealer   the key that this machine signs its deal of an RSA root with

#pragma once

#include <vector>

#include "client/home/home.h"
#include "proto/ceremony/transcript.h"

namespace quorate::home {

class Proposals {
 public:
  explicit Proposals(const Home& home) : folder_(home.folder() / "ceremonies") {}

  Path path(const ceremony::Id& id) const;

  // All fail with `io`.
  Status keep(const ceremony::Id& id, ByteView body) const;
  Result<std::vector<Bytes>> unfinished() const;
  void forget(const ceremony::Id& id) const;

  struct Dealt {
    ceremony::Proposal proposal;
    encoding::Signed deal;
  };
  // Durable when it returns. Gives the deal that is stored: an earlier one, where there is one.
  Result<encoding::Signed> keep(const Dealt& dealt) const;
  Result<std::vector<Dealt>> dealt() const;

 private:
  Result<std::vector<Path>> files(std::string_view suffix) const;

  Path folder_;
};

}  // namespace quorate::home

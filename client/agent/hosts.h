// Which hosts take the quorum's certificates. ssh tells an agent a host's key and not its name, so
// they are known by their keys, or by the CA of their certificates. This decides who waits and is
// offered a certificate; whether a host is who it says, ssh has judged before.

#pragma once

#include <set>
#include <string_view>

#include "crypto/base/bytes.h"

namespace quorate::agent {

enum class Destination { unknown, ours, elsewhere };

class Hosts {
 public:
  Hosts() = default;  // nobody has said
  static Hosts all();
  // Lines of known_hosts or of .pub files. What holds no key, or is @revoked, is passed over.
  static Hosts listed(std::string_view text);

  // `host_key` is empty where the client did not say.
  Destination destination(const Bytes& host_key) const;

 private:
  Destination of_others_ = Destination::unknown;
  std::set<Bytes> keys_;
};

}  // namespace quorate::agent

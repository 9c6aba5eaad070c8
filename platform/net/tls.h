// The certificate and key with which a Server speaks TLS 1.2 and 1.3. It asks for no client
// certificate, and keeps no sessions.

#pragma once

#include <memory>
#include <string_view>

#include "crypto/base/result.h"

namespace boost::asio::ssl {
class context;
}

namespace quorate::net {

class Tls {
 public:
  // Both may be the same text, which then holds the certificates and the key.
  struct Pem {
    std::string_view chain;  // the server's certificate first
    std::string_view key;    // without a passphrase
  };
  // Fails with `configuration`, also where the key is not the certificate's.
  static Result<Tls> make(Pem pem);

  boost::asio::ssl::context& context() const { return *context_; }

 private:
  explicit Tls(std::shared_ptr<boost::asio::ssl::context> context) : context_(std::move(context)) {}

  std::shared_ptr<boost::asio::ssl::context> context_;
};

}  // namespace quorate::net

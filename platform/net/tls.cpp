#include "platform/net/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <boost/asio/ssl/context.hpp>

namespace quorate::net {
namespace {

Unexpected<Error> unusable(const std::string& message) {
  ERR_clear_error();  // else the next user of OpenSSL on this thread takes it for its own
  return fail(Code::configuration, message);
}

}  // namespace

Result<Tls> Tls::make(Pem pem) {
  using Context = boost::asio::ssl::context;
  SSL_CTX* const handle = SSL_CTX_new(TLS_server_method());
  if (handle == nullptr) return fail(Code::internal, "OpenSSL failed to initialise");
  auto context = std::make_shared<Context>(handle);
  SSL_CTX_set_min_proto_version(handle, TLS1_2_VERSION);
  SSL_CTX_set_options(handle, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_session_cache_mode(handle, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(handle, 0);
  if (SSL_CTX_set_cipher_list(handle, "ECDHE+AESGCM:ECDHE+CHACHA20") != 1)
    return unusable(
        "this system's OpenSSL allows none of the TLS 1.2 ciphers that the server needs (ECDHE "
        "with AES-GCM or ChaCha20)");
  // OpenSSL's own would ask the terminal.
  SSL_CTX_set_default_passwd_cb(handle, [](char*, int, int, void*) { return -1; });

  boost::system::error_code failed;
  context->use_certificate_chain(boost::asio::buffer(pem.chain.data(), pem.chain.size()), failed);
  if (failed || SSL_CTX_get0_certificate(handle) == nullptr)
    return unusable("the TLS certificate chain has no usable certificate in PEM format");
  context->use_private_key(boost::asio::buffer(pem.key.data(), pem.key.size()), Context::pem,
                           failed);
  if (failed || SSL_CTX_check_private_key(handle) != 1)
    return unusable("the key does not match the certificate, is not in PEM, or has a passphrase");
  return Tls(std::move(context));
}

}  // namespace quorate::net

#include <algorithm>
#include <cerrno>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <sys/socket.h>

#include "crypto/base/owned.h"
#include "node/prober/probes.h"

namespace quorate::prober {
namespace {

// One for all threads. It keeps no sessions, and verifies nothing: the certificate is self-signed.
SSL_CTX* tls_context() {
  static SSL_CTX* const context = []() -> SSL_CTX* {
    Owned<SSL_CTX, SSL_CTX_free> created(SSL_CTX_new(TLS_client_method()));
    const ByteView protocols = bytes_of("\012acme-tls/1");
    if (!created || SSL_CTX_set_min_proto_version(created.get(), TLS1_2_VERSION) != 1 ||
        SSL_CTX_set_alpn_protos(created.get(), protocols.data(),
                                static_cast<unsigned>(protocols.size())) != 0)
      return nullptr;
    SSL_CTX_set_session_cache_mode(created.get(), SSL_SESS_CACHE_OFF);
    return created.release();
  }();
  return context;
}

Bytes content_of(const ASN1_STRING* string) {
  const unsigned char* const data = ASN1_STRING_get0_data(string);
  return {data, data + ASN1_STRING_length(string)};
}

// False where the extension is there twice, or can't be read.
bool read_alt_names(const X509* certificate, Presented& presented) {
  int found = 0;
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, &found, nullptr)));
  if (!names) return found == -1;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int tag = 0;
    const void* const value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &tag);
    const bool is_string = tag == GEN_DNS || tag == GEN_IPADD;
    presented.names.push_back(
        {static_cast<std::uint8_t>(tag),
         is_string ? content_of(static_cast<const ASN1_STRING*>(value)) : Bytes{}});
  }
  return true;
}

// False where it is there twice.
bool read_acme_extension(const X509* certificate, Presented& presented) {
  // 1.3.6.1.5.5.7.1.31
  constexpr ByteArray<8> acme_identifier{0x2b, 6, 1, 5, 5, 7, 1, 31};
  for (int i = 0; i < X509_get_ext_count(certificate); ++i) {
    X509_EXTENSION* const extension = X509_get_ext(certificate, i);
    const ASN1_OBJECT* const id = X509_EXTENSION_get_object(extension);
    if (!std::ranges::equal(ByteView(OBJ_get0_data(id), OBJ_length(id)), acme_identifier)) continue;
    if (presented.extension) return false;
    presented.extension = AcmeExtension{X509_EXTENSION_get_critical(extension) == 1,
                                        content_of(X509_EXTENSION_get_data(extension))};
  }
  return true;
}

prober::Answer what_was_presented(const SSL* tls) {
  Presented presented;
  const unsigned char* protocol = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(tls, &protocol, &size);
  presented.alpn = text_of(ByteView(protocol, size));
  const X509* const certificate = SSL_get0_peer_certificate(tls);
  if (certificate == nullptr || !read_alt_names(certificate, presented) ||
      !read_acme_extension(certificate, presented))
    return prober::Failure::malformed;
  return presented;
}

prober::Answer shake_hands(SSL* tls, int socket, const Deadline& deadline) {
  for (;;) {
    ERR_clear_error();
    const int returned = SSL_connect(tls);
    if (returned == 1) break;
    const int error = SSL_get_error(tls, returned);
    if (error == SSL_ERROR_SYSCALL ||
        ERR_GET_REASON(ERR_peek_error()) == SSL_R_UNEXPECTED_EOF_WHILE_READING)
      return prober::Failure::closed;
    if (error != SSL_ERROR_WANT_READ && error != SSL_ERROR_WANT_WRITE) return prober::Failure::tls;
    if (!deadline.wait(socket, error == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT))
      return prober::Failure::timeout;
  }
  SSL_shutdown(tls);
  return what_was_presented(tls);
}

// OpenSSL passes over some messages without returning, so a server could send those for ever.
long refuse_after_deadline(BIO* bio, int operation, const char*, std::size_t, int, long,
                           int returned, std::size_t*) {
  const auto* deadline = reinterpret_cast<const Deadline*>(BIO_get_callback_arg(bio));
  return operation == BIO_CB_READ && deadline->is_over() ? -1 : returned;
}

}  // namespace

Result<prober::Answer> perform(const Handshake& handshake, const Deadline& deadline) {
  const OpenFile socket(::socket(handshake.to.address.size() == 16 ? AF_INET6 : AF_INET,
                                 SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket.number() < 0 && errno != EAFNOSUPPORT) return cannot("open", "a socket");
  if (socket.number() < 0 || !connect_in_time(socket.number(), handshake.to, deadline))
    return prober::Answer(prober::Failure::not_connected);
  const int on = 1;
  setsockopt(socket.number(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);

  Deadline for_reads = deadline;
  std::string server_name = handshake.server_name;
  const Owned<SSL, SSL_free> tls(tls_context() != nullptr ? SSL_new(tls_context()) : nullptr);
  if (!tls || SSL_set_fd(tls.get(), socket.number()) != 1 ||
      SSL_set_tlsext_host_name(tls.get(), server_name.data()) != 1)
    return fail(Code::io,
                "OpenSSL can't set up the prober's side of a handshake for the tls-alpn-01 "
                "challenge; no handshake was tried");
  BIO_set_callback_arg(SSL_get_rbio(tls.get()), reinterpret_cast<char*>(&for_reads));
  BIO_set_callback_ex(SSL_get_rbio(tls.get()), refuse_after_deadline);
  prober::Answer answer = shake_hands(tls.get(), socket.number(), deadline);
  ERR_clear_error();
  if (std::holds_alternative<prober::Failure>(answer) && deadline.is_over())
    answer = prober::Failure::timeout;
  return answer;
}

}  // namespace quorate::prober

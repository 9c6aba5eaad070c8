// The server in TLS, with OpenSSL as its client.

#include <gmock/gmock.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include "tests/platform/net/running_server.h"

namespace quorate::net {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

template <typename T>
using Freed = std::unique_ptr<T, void (*)(T*)>;

std::string written_by(const std::function<void(BIO*)>& write) {
  const Freed<BIO> bio(BIO_new(BIO_s_mem()), BIO_vfree);
  write(bio.get());
  std::string text(BIO_ctrl_pending(bio.get()), ' ');
  BIO_read(bio.get(), text.data(), static_cast<int>(text.size()));
  return text;
}

struct SelfSigned {
  explicit SelfSigned(long serial) {
    const Freed<EVP_PKEY> pair(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free);
    const Freed<X509> made(X509_new(), X509_free);
    ASN1_INTEGER_set(X509_get_serialNumber(made.get()), serial);
    X509_gmtime_adj(X509_getm_notBefore(made.get()), 0);
    X509_gmtime_adj(X509_getm_notAfter(made.get()), 3600);
    X509_set_pubkey(made.get(), pair.get());
    X509_sign(made.get(), pair.get(), EVP_sha256());
    certificate = written_by([&](BIO* out) { PEM_write_bio_X509(out, made.get()); });
    key = written_by([&](BIO* out) {
      PEM_write_bio_PrivateKey(out, pair.get(), nullptr, nullptr, 0, nullptr, nullptr);
    });
    locked_key = written_by([&](BIO* out) {
      PEM_write_bio_PKCS8PrivateKey(out, pair.get(), EVP_aes_128_cbc(), "secret", 6, nullptr,
                                    nullptr);
    });
  }
  Tls tls() const { return *Tls::make({certificate, key}); }

  std::string certificate;
  std::string key;
  std::string locked_key;
};

class TlsClient {
 public:
  explicit TlsClient(Client& plain, int version = TLS1_3_VERSION) {
    SSL_set_max_proto_version(ssl_.get(), version);
    SSL_set_fd(ssl_.get(), plain.descriptor());
    EXPECT_EQ(SSL_connect(ssl_.get()), 1);
  }

  long serial() const {
    return ASN1_INTEGER_get(X509_get0_serialNumber(SSL_get0_peer_certificate(ssl_.get())));
  }
  // Until the server closes.
  std::string call(const std::string& text) {
    SSL_write(ssl_.get(), text.data(), static_cast<int>(text.size()));
    std::string answer;
    char part[4096];
    for (std::size_t size = 0; SSL_read_ex(ssl_.get(), part, sizeof part, &size) == 1;)
      answer.append(part, size);
    return answer;
  }
  bool was_closed_cleanly() const {
    return (SSL_get_shutdown(ssl_.get()) & SSL_RECEIVED_SHUTDOWN) != 0;
  }

 private:
  Freed<SSL_CTX> context_{SSL_CTX_new(TLS_client_method()), SSL_CTX_free};
  Freed<SSL> ssl_{SSL_new(context_.get()), SSL_free};
};

TEST_F(RunningServer, AnswersSeveralRequestsInTlsAndClosesCleanly) {
  start({}, SelfSigned(1).tls());
  const std::string body(50'000, 'x');
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    Client plain(server_->port());
    TlsClient client(plain, version);
    const std::string answers = client.call(
        "POST /a HTTP/1.1\r\nHost: gw\r\nContent-Length: 50000\r\n\r\n" + body + last("/b"));
    EXPECT_THAT(answers, HasSubstr("POST /a? 127.0.0.1 " + body + "HTTP/1.1 200 "));
    EXPECT_THAT(answers, EndsWith("GET /b? 127.0.0.1 "));
    EXPECT_TRUE(client.was_closed_cleanly());
  }
}

TEST_F(RunningServer, ShowsANewCertificateWhileOldConnectionsGoOn) {
  start({}, SelfSigned(1).tls());
  Client first(server_->port());
  TlsClient before(first);
  std::promise<void> replaced;
  boost::asio::post(io_, [&] {
    server_->replace(SelfSigned(2).tls());
    replaced.set_value();
  });
  replaced.get_future().wait();
  Client second(server_->port());
  EXPECT_EQ(TlsClient(second).serial(), 2);
  EXPECT_EQ(before.serial(), 1);
  EXPECT_THAT(before.call(last("/")), StartsWith("HTTP/1.1 200 "));
}

TEST_F(RunningServer, LetsTheServiceWordWhatItRefuses) {
  Limits limits;
  limits.body_bytes = 1000;
  start(limits, SelfSigned(1).tls());
  Client large(server_->port());
  EXPECT_THAT(TlsClient(large).call("POST / HTTP/1.1\r\nHost: gw\r\nContent-Length: 1001\r\n\r\n"),
              EndsWith("Echo: the body is larger than 1000 bytes\n"));
  EXPECT_THAT(Client(server_->port()).call(last("/")),
              EndsWith("Echo: this port speaks TLS: use https://\n"));
}

TEST_F(RunningServer, EndsHandshakesOfTheAddressThatBeganTheMost) {
  Limits limits;
  limits.handshakes = 3;
  limits.handshake = std::chrono::hours(1);
  start(limits, SelfSigned(1).tls());
  Client oldest(server_->port());
  Client first(server_->port(), "127.0.0.2");
  const Client second(server_->port(), "127.0.0.2");
  const Client third(server_->port(), "127.0.0.2");
  EXPECT_EQ(first.read_all(), "");
  EXPECT_THAT(TlsClient(oldest).call(last("/")), StartsWith("HTTP/1.1 200 "));
}

TEST_F(RunningServer, BeginsInOneTurnAsManyHandshakesAsAreAllowed) {
  Limits limits;
  limits.handshakes = 3;
  ASSERT_NO_FATAL_FAILURE(listen(limits, SelfSigned(1).tls()));
  expect_first_turn_to_accept(3);
  run();
}

TEST_F(RunningServer, CutsOffAHandshakeThatTakesTooLong) {
  Limits limits;
  limits.handshake = std::chrono::milliseconds(50);
  limits.idle = std::chrono::hours(1);
  start(limits, SelfSigned(1).tls());
  EXPECT_EQ(Client(server_->port()).read_all(), "");
}

TEST(TlsFiles, TakeOnlyACertificateWithItsOwnKey) {
  const SelfSigned one(1);
  const std::string both = one.key + one.certificate;
  EXPECT_TRUE(Tls::make({both, both}));
  EXPECT_FALSE(Tls::make({one.certificate, SelfSigned(2).key}));
  EXPECT_FALSE(Tls::make({one.certificate, one.locked_key}));
  EXPECT_FALSE(Tls::make({one.certificate, one.certificate}));
  EXPECT_FALSE(Tls::make({one.key, one.key}));
  EXPECT_FALSE(Tls::make({"", ""}));
}

}  // namespace
}  // namespace quorate::net

// RSA signatures over blocks that are padded by hand (RFC 8017, section 9): one correctly, and
// the others with one mistake each that a careless verifier overlooks. OpenSSL judges every case,
// so a case that is not what it claims to be fails the test.

#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include "crypto/base/bytes.h"
#include "crypto/base/hex.h"

namespace quorate::testing {

class RsaPaddings {
 public:
  struct Case {
    std::string what;
    Bytes signature;
    bool is_valid;
  };

  // The public key has this modulus and the exponent 65537.
  Bytes modulus() const {
    BIGNUM* number = nullptr;
    EXPECT_EQ(EVP_PKEY_get_bn_param(key_.get(), OSSL_PKEY_PARAM_RSA_N, &number), 1);
    Bytes bytes(size);
    BN_bn2binpad(number, bytes.data(), size);
    BN_free(number);
    return bytes;
  }

  // `hash` is SHA-256, SHA-384 or SHA-512.
  std::vector<Case> pkcs1(const EVP_MD* hash, ByteView message) const {
    const Bytes digest = digest_of(hash, message);
    // The last number of the OID is 1 for SHA-256, 2 for SHA-384 and 3 for SHA-512.
    const Bytes oid = der(
        0x06, joined({from_hex("6086480165030402").value(), Bytes{byte(digest.size() / 16 - 1)}}));
    const Bytes null = der(0x05, {});
    const Bytes algorithm = der(0x30, joined({oid, null}));
    const Bytes value = der(0x04, digest);
    const Bytes info = der(0x30, joined({algorithm, value}));
    const auto with_algorithm = [&](const Bytes& content) {
      return der(0x30, joined({der(0x30, content), value}));
    };
    const std::pair<const char*, Bytes> contents[] = {
        {"no DigestInfo", digest},
        {"no NULL", with_algorithm(oid)},
        {"bytes inside the NULL", with_algorithm(joined({oid, der(0x05, Bytes(8, 1))}))},
        {"bytes behind the NULL", with_algorithm(joined({oid, null, null}))},
        {"bytes behind the digest", der(0x30, joined({algorithm, value, null}))},
        {"bytes behind the DigestInfo", joined({info, Bytes(8, 1)})},
        {"the shortest padding, and bytes behind", joined({info, Bytes(size - 11 - info.size())})},
        {"a short digest", der(0x30, joined({algorithm, der(0x04, ByteView(digest).first(20))}))},
        {"an empty digest", der(0x30, joined({algorithm, der(0x04, {})}))},
        {"a length in the long form", joined({Bytes{0x30, 0x81}, ByteView(info).subspan(1)})},
        {"an indefinite length", joined({Bytes{0x30, 0x80}, algorithm, value, Bytes(2)})}};

    std::vector<Case> cases = around(pkcs1_block(info));
    for (const auto& [what, content] : contents) {
      cases.push_back({what, raw_signature(pkcs1_block(content)), false});
    }
    cases.push_back({"PSS", raw_signature(pss_block(hash, digest, digest.size())), false});
    return judged(std::move(cases), RSA_PKCS1_PADDING, hash, message);
  }

  // The valid salt is as long as the digest.
  std::vector<Case> pss(const EVP_MD* hash, ByteView message) const {
    const Bytes digest = digest_of(hash, message);
    std::vector<Case> cases = around(pss_block(hash, digest, digest.size()));
    for (const std::size_t salt :
         {std::size_t{0}, digest.size() - 1, digest.size() + 1, size - digest.size() - 2}) {
      cases.push_back({"a salt of " + std::to_string(salt) + " bytes",
                       raw_signature(pss_block(hash, digest, salt)), false});
    }
    cases.push_back({"a mask made with SHA-1",
                     raw_signature(pss_block(hash, digest, digest.size(), EVP_sha1())), false});
    cases.push_back({"PKCS#1 v1.5", pkcs1(hash, message).front().signature, false});
    return judged(std::move(cases), RSA_PKCS1_PSS_PADDING, hash, message);
  }

 private:
  static constexpr std::size_t size = 256;

  static std::uint8_t byte(std::size_t value) { return static_cast<std::uint8_t>(value); }

  static Bytes joined(std::initializer_list<ByteView> parts) {
    Bytes all;
    for (const ByteView part : parts) append(all, part);
    return all;
  }

  static Bytes der(std::uint8_t tag, ByteView content) {
    return joined({Bytes{tag, byte(content.size())}, content});
  }

  static Bytes digest_of(const EVP_MD* hash, ByteView message) {
    Bytes digest(static_cast<std::size_t>(EVP_MD_get_size(hash)));
    EXPECT_EQ(EVP_Digest(message.data(), message.size(), digest.data(), nullptr, hash, nullptr), 1);
    return digest;
  }

  static Bytes pkcs1_block(const Bytes& content) {
    return joined({Bytes{0, 1}, Bytes(size - 3 - content.size(), 0xff), Bytes{0}, content});
  }

  static Bytes pss_block(const EVP_MD* hash, const Bytes& digest, std::size_t salt_size,
                         const EVP_MD* mask_hash = nullptr) {
    const Bytes salt(salt_size, 0x5a);
    const Bytes salted = digest_of(hash, joined({Bytes(8), digest, salt}));
    Bytes data = joined({Bytes(size - salted.size() - salt_size - 2), Bytes{1}, salt});
    Bytes mask;
    for (std::uint8_t counter = 0; mask.size() < data.size(); ++counter) {
      append(mask, digest_of(mask_hash != nullptr ? mask_hash : hash,
                             joined({salted, Bytes{0, 0, 0, counter}})));
    }
    for (std::size_t at = 0; at < data.size(); ++at) data[at] ^= mask[at];
    data.front() &= 0x7f;
    return joined({data, salted, Bytes{0xbc}});
  }

  // The valid signature first, then mistakes that any padding can have.
  std::vector<Case> around(const Bytes& block) const {
    const Bytes good = raw_signature(block);
    std::vector<Case> cases = {{"the correct padding", good, true},
                               {"a zero in front", joined({Bytes{0}, good}), false},
                               {"a zero behind", joined({good, Bytes{0}}), false},
                               {"the last byte missing", {good.begin(), good.end() - 1}, false},
                               {"the number 0", Bytes(size), false},
                               {"the number 1", joined({Bytes(size - 1), Bytes{1}}), false},
                               {"the modulus", modulus(), false}};
    for (std::size_t at = 0; at < size; ++at) {
      Bytes changed = block;
      changed[at] ^= 1;
      cases.push_back({"a wrong byte at " + std::to_string(at), raw_signature(changed), false});
    }
    return cases;
  }

  Bytes raw_signature(const Bytes& block) const {
    EVP_PKEY_CTX* context = EVP_PKEY_CTX_new(key_.get(), nullptr);
    Bytes signature(size);
    std::size_t length = size;
    EXPECT_TRUE(EVP_PKEY_sign_init(context) == 1 &&
                EVP_PKEY_CTX_set_rsa_padding(context, RSA_NO_PADDING) == 1 &&
                EVP_PKEY_sign(context, signature.data(), &length, block.data(), block.size()) == 1);
    EVP_PKEY_CTX_free(context);
    return signature;
  }

  std::vector<Case> judged(std::vector<Case> cases, int padding, const EVP_MD* hash,
                           ByteView message) const {
    for (const auto& [what, signature, is_valid] : cases) {
      EVP_MD_CTX* context = EVP_MD_CTX_new();
      EVP_PKEY_CTX* options = nullptr;
      EXPECT_TRUE(EVP_DigestVerifyInit(context, &options, hash, nullptr, key_.get()) == 1 &&
                  EVP_PKEY_CTX_set_rsa_padding(options, padding) == 1 &&
                  (padding != RSA_PKCS1_PSS_PADDING ||
                   EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) == 1));
      const bool is_accepted = EVP_DigestVerify(context, signature.data(), signature.size(),
                                                message.data(), message.size()) == 1;
      EXPECT_EQ(is_accepted, is_valid) << "OpenSSL, for " << what;
      EVP_MD_CTX_free(context);
    }
    ERR_clear_error();
    return cases;
  }

  std::shared_ptr<EVP_PKEY> key_{EVP_RSA_gen(8 * size), EVP_PKEY_free};
};

}  // namespace quorate::testing

#include "client/keys/new_key.h"

#include <openssl/pem.h>

#include <algorithm>
#include <array>

#include "client/keys/openssl_values.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/x509/key.h"

namespace quorate::x509 {
namespace {

struct KeyRecipe {
  std::string_view name;
  std::string_view alias;
  const char* curve = nullptr;
  std::size_t bits = 0;  // with neither, it is Ed25519
};
constexpr std::array key_recipes = {
    KeyRecipe{"p256", "ecdsa", "P-256"},
    KeyRecipe{"p384", "secp384r1", "P-384"},
    KeyRecipe{"ed25519", "eddsa"},
    KeyRecipe{"rsa-2048", "rsa", nullptr, 2048},
    KeyRecipe{"rsa-3072", "rsa3072", nullptr, 3072},
    KeyRecipe{"rsa-4096", "rsa4096", nullptr, 4096},
};

std::string bare_key_type(std::string_view type) {
  std::string bare = in_lower_case(type);
  std::erase_if(bare, [](char c) { return c == '-' || c == ':'; });
  return bare;
}

EVP_PKEY* generated_key(const KeyRecipe& recipe) {
  if (recipe.curve != nullptr) return EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", recipe.curve);
  if (recipe.bits != 0) return EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", recipe.bits);
  return EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
}

// The first is the default, which every TLS library takes.
std::vector<std::string> key_types() {
  std::vector<std::string> names;
  names.reserve(key_recipes.size());
  for (const KeyRecipe& recipe : key_recipes) names.emplace_back(recipe.name);
  return names;
}

}  // namespace

Result<NewKey> make_key(std::string_view type) {
  const std::string bare = bare_key_type(type);
  const auto* const recipe = std::ranges::find_if(key_recipes, [&](const KeyRecipe& one) {
    return type.empty() || bare == bare_key_type(one.name) || bare == one.alias;
  });
  if (recipe == key_recipes.end())
    return fail(Code::usage,
                "there is no key type \"" + printable(type) + "\", only " + joined(key_types()));
  const ErrorQueueEmptied emptied;
  const Owned<EVP_PKEY, EVP_PKEY_free> key(generated_key(*recipe));
  const Owned<BIO, BIO_free> text(BIO_new(BIO_s_secmem()));
  key_file::Wiped pem(4096);  // RSA of 4096 bits takes 3,272
  std::size_t size = 0;
  if (!key || !text ||
      PEM_write_bio_PrivateKey(text.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1 ||
      BIO_read_ex(text.get(), pem.writable().data(), pem.size(), &size) != 1)
    return fail(Code::tool_failed,
                "this machine's OpenSSL makes no key of the type " + std::string(recipe->name));
  pem.shorten(size);
  QUORATE_TRY(ssh::PublicKey public_key, key_of(encoded<i2d_PUBKEY>(key.get())));
  return NewKey{std::move(public_key), std::move(pem)};
}

}  // namespace quorate::x509

#include "client/keys/certificate_files.h"

#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#include <algorithm>
#include <array>

#include "client/keys/openssl_values.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/file_type.h"
#include "proto/x509/decoded.h"
#include "proto/x509/key.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {
namespace {

bool is_for_key(ByteView der, const ssh::PublicKey& key) {
  const Result<Certificate> read = read_certificate(der);
  return read && read->key == key;
}

std::string name_on(ByteView der) {
  const Result<Certificate> read = read_certificate(der);
  return read ? subject_text(read->subject) : "";
}

// Takes the next certificate off `rest`, if only white space stands before it.
std::optional<Bytes> take_next_certificate(std::string_view& rest) {
  constexpr std::string_view last_line = "-----END CERTIFICATE-----";
  const std::size_t begin = rest.find_first_not_of(" \t\r\n");
  const std::size_t end = rest.find(last_line);
  if (end == std::string_view::npos || !rest.substr(begin).starts_with("-----BEGIN CERTIFICATE-"))
    return std::nullopt;
  auto documents =
      documents_in(certificate_label, bytes_of(rest.substr(0, end + last_line.size())));
  if (!documents || documents->size() != 1) return std::nullopt;
  rest.remove_prefix(end + last_line.size());
  return std::move(documents->front());
}

using CertificateStack = STACK_OF(X509);
void free_certificate_stack(CertificateStack* all) { sk_X509_pop_free(all, X509_free); }
using OwnedCertificates = Owned<CertificateStack, free_certificate_stack>;

// Null if one is damaged.
OwnedCertificates stack_of(const std::vector<Bytes>& certificates) {
  OwnedCertificates all(sk_X509_new_null());
  for (const Bytes& der : certificates) {
    const auto certificate = decoded<X509, d2i_X509, X509_free>(der);
    if (!all || !certificate ||
        X509_add_cert(all.get(), certificate.get(), X509_ADD_FLAG_UP_REF) != 1)
      return nullptr;
  }
  return all;
}

// Null if the key is damaged or encrypted. The callback keeps OpenSSL from prompting.
Owned<EVP_PKEY, EVP_PKEY_free> parse_private_key(const keys::Wiped& pem) {
  const Owned<BIO, BIO_free> text(
      BIO_new_mem_buf(pem.expose().data(), static_cast<int>(pem.size())));
  pem_password_cb* const no_passphrase = [](char*, int, int, void*) { return -1; };
  return Owned<EVP_PKEY, EVP_PKEY_free>(
      text ? PEM_read_bio_PrivateKey(text.get(), nullptr, no_passphrase, nullptr) : nullptr);
}

// A root of version 1 can't say that it is a CA.
bool is_of_a_ca(const Bytes& der) {
  const Result<DeclaredFields> fields = read_fields(der);
  return (fields && fields->is_ca) || is_self_signed(der);
}

Result<Bytes> holders_own(const std::vector<Bytes>& all) {
  const auto leaf = std::ranges::find_if_not(all, is_of_a_ca);
  if (leaf == all.end()) {
    const auto issued =
        std::ranges::find_if(all, [](const Bytes& der) { return !is_self_signed(der); });
    return issued == all.end() ? all.front() : *issued;
  }
  if (leaf == all.begin() || std::all_of(leaf + 1, all.end(), is_of_a_ca)) return *leaf;
  return fail(Code::usage,
              "it begins with a CA and holds several leaves: put the one to renew first, or in a "
              "file of its own");
}

// Takes what X509_print() wrote out of `text`, unless other PEM follows it. Returns where it stood.
std::optional<std::size_t> cut_description(std::string& text) {
  constexpr std::size_t none = std::string::npos;
  const std::size_t data = text.rfind("\n    Data:");
  const std::size_t begin = data == none ? none : text.rfind("Certificate:", data);
  const std::size_t signature = text.rfind("\n    Signature Algorithm:");
  if (begin == none || text.find('\n', begin) != data || signature == none || signature < data ||
      text.find("\n-----", begin) != none)
    return std::nullopt;
  std::size_t end = signature + 1;
  while (end < text.size() && text[end] == ' ')
    end = std::min(text.find('\n', end), text.size() - 1) + 1;
  text.erase(begin, end - begin);
  return begin;
}

Result<std::string> description_of(ByteView der) {
  const ErrorQueueEmptied errors;
  const auto certificate = decoded<X509, d2i_X509, X509_free>(der);
  const Owned<BIO, BIO_free_all> text(BIO_new(BIO_s_mem()));
  if (!certificate || !text || X509_print(text.get(), certificate.get()) != 1)
    return fail(
        Code::malformed,
        "OpenSSL can't parse or print the new certificate; this is a bug, please report it");
  std::string out(BIO_ctrl_pending(text.get()), '\0');
  BIO_read(text.get(), out.data(), static_cast<int>(out.size()));
  return out;
}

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

Result<Chain> ordered_chain(std::vector<Bytes> certificates,
                            const std::optional<ssh::PublicKey>& key) {
  std::vector<Bytes> left;
  for (Bytes& der : certificates) {
    if (std::ranges::count(left, der) == 0) left.push_back(std::move(der));
    if (left.size() > chain_length_limit) break;
  }
  if (const Status form = check_form(Chain{left}); !form)
    return fail(Code::usage, form.error().message);
  auto next = std::ranges::find_if(left, [&](const Bytes& der) {
    if (key) return is_for_key(der, *key);
    return std::ranges::none_of(
        left, [&](const Bytes& other) { return other != der && is_issued_by(other, der); });
  });
  if (next == left.end())
    return fail(Code::usage, key ? "none of the certificates in the file is for the root's key"
                                 : "it holds several certificates of one CA, or CAs that certify "
                                   "each other: give only the newest of each");
  Chain chain;
  while (next != left.end()) {
    chain.certificates.push_back(std::move(*next));
    left.erase(next);
    const Bytes& last = chain.certificates.back();
    if (is_self_signed(last)) break;
    next = std::ranges::find_if(left, [&](const Bytes& der) { return is_issued_by(last, der); });
  }
  if (left.empty()) return chain;
  return fail(Code::usage, "the certificate of " + name_on(left.front()) +
                               " is not part of the chain of " +
                               name_on(chain.certificates.front()) +
                               ": give that CA's certificate and those above it, one for each CA");
}

std::string pem_of(const std::vector<Bytes>& certificates) {
  std::string all;
  for (const Bytes& der : certificates) all += pem(certificate_label, der);
  return all;
}

std::vector<Bytes> certificates_behind(std::string_view rest) {
  std::vector<Bytes> all;
  while (std::optional<Bytes> certificate = take_next_certificate(rest))
    all.push_back(*std::move(certificate));
  return all;
}

std::string with_chain(std::string_view rest, const std::vector<Bytes>& sent,
                       const ssh::PublicKey& root) {
  if (sent.empty()) return std::string(rest);
  std::vector<Bytes> written = sent;
  std::vector<Bytes> replaced;
  while (std::optional<Bytes> certificate = take_next_certificate(rest)) {
    const auto is_below = [&](const Bytes& der) { return is_issued_by(der, *certificate); };
    const bool is_replaced =
        is_for_key(*certificate, root) || std::ranges::count(sent, *certificate) > 0 ||
        (!is_self_signed(*certificate) && std::ranges::any_of(replaced, is_below) &&
         !is_issued_by(sent.back(), *certificate));
    (is_replaced ? replaced : written).push_back(*std::move(certificate));
  }
  std::string all = "\n" + pem_of(written);
  all.pop_back();  // `rest` has the end of the last line
  return all + std::string(rest);
}

std::string without_chain(std::string_view rest, const ssh::PublicKey& root) {
  std::vector<Bytes> remaining;
  std::vector<Bytes> removed;
  while (std::optional<Bytes> certificate = take_next_certificate(rest)) {
    const auto is_below = [&](const Bytes& der) { return is_issued_by(der, *certificate); };
    const bool goes = !is_self_signed(*certificate) &&
                      (is_for_key(*certificate, root) || std::ranges::any_of(removed, is_below));
    (goes ? removed : remaining).push_back(*std::move(certificate));
  }
  std::string all = "\n" + pem_of(remaining);
  all.pop_back();  // `rest` has the end of the last line
  return all + std::string(rest);
}

Result<Bytes> pkcs7_of(const std::vector<Bytes>& certificates) {
  const ErrorQueueEmptied emptied;
  const OwnedCertificates all = stack_of(certificates);
  const Owned<PKCS7, PKCS7_free> file(
      all ? PKCS7_sign(nullptr, nullptr, all.get(), nullptr, PKCS7_PARTIAL | PKCS7_DETACHED)
          : nullptr);
  if (!file || PKCS7_set_detached(file.get(), 1) != 1)
    return fail(Code::tool_failed, "this machine's OpenSSL can't write PKCS#7");
  return encoded<i2d_PKCS7>(file.get());
}

bool is_key_of_certificate(const keys::Wiped& key_pem, std::string_view chain_pem) {
  const ErrorQueueEmptied emptied;
  const auto chain = documents_in(certificate_label, bytes_of(chain_pem));
  const auto key = parse_private_key(key_pem);
  if (!key || !chain || chain->empty()) return false;
  const auto leaf = decoded<X509, d2i_X509, X509_free>(chain->front());
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(EVP_PKEY_CTX_new(key.get(), nullptr));
  // X509_check_private_key() compares only the public halves.
  return leaf && context && X509_check_private_key(leaf.get(), key.get()) == 1 &&
         EVP_PKEY_pairwise_check(context.get()) == 1;
}

Result<Bytes> pkcs12_of(const std::vector<Bytes>& certificates, const NewKey& key,
                        const keys::Wiped& passphrase, const std::string& alias) {
  constexpr int iterations = 100'000;  // three times over, and Windows refuses more than 600,000
  constexpr int no_mac_yet = -1;
  const ErrorQueueEmptied emptied;
  const OwnedCertificates chain = stack_of(certificates);
  const Owned<X509, X509_free> own(chain ? sk_X509_shift(chain.get()) : nullptr);
  const auto secret = parse_private_key(key.pem);
  const char* const password = passphrase.expose_text().data();
  const Owned<PKCS12, PKCS12_free> file(
      own && secret ? PKCS12_create(password, alias.c_str(), secret.get(), own.get(), chain.get(),
                                    NID_aes_256_cbc, NID_aes_256_cbc, iterations, no_mac_yet, 0)
                    : nullptr);
  if (!file || PKCS12_set_mac(file.get(), password, -1, nullptr, 0, iterations, EVP_sha256()) != 1)
    return fail(Code::tool_failed, "this machine's OpenSSL can't write PKCS#12");
  return encoded<i2d_PKCS12>(file.get());
}

Result<Installed> find_installed(std::string_view file) {
  const auto all = documents_in(certificate_label, bytes_of(file));
  if (!all || all->empty())
    return fail(Code::usage,
                encoding::wrong_file(file, encoding::FileType::certificate)
                    .value_or(all ? "there is no certificate in it" : all.error().message));
  QUORATE_TRY(Bytes der, holders_own(*all));
  Result<Certificate> read = read_certificate(der);
  if (!read) return fail(Code::usage, read.error().message);
  const bool is_der = text_of(der) == file;
  Installed out{std::move(der), *std::move(read), is_der};
  if (is_der) return out;
  constexpr std::string_view first_line = "-----BEGIN CERTIFICATE-----";
  constexpr std::string_view last_line = "-----END CERTIFICATE-----";
  for (std::size_t end = 0;;) {
    const std::size_t begin = file.find(first_line, end);
    end = file.find(last_line, begin);
    if (end == std::string_view::npos)
      return fail(Code::usage, "it has a text encoding that no server reads: save it as ASCII");
    end += last_line.size();
    const auto documents =
        documents_in(certificate_label, bytes_of(file.substr(begin, end - begin)));
    if (!documents || documents->size() != 1 || documents->front() != out.der) continue;
    out.before = file.substr(0, begin);
    out.after = file.substr(end);
    return out;
  }
}

Result<std::string> with_successor(const Installed& old, ByteView der,
                                   const std::vector<Bytes>& behind, const ssh::PublicKey& root) {
  if (old.is_der) return std::string(text_of(der));
  std::string out = old.before;
  if (const std::optional<std::size_t> index = cut_description(out)) {
    QUORATE_TRY(const std::string description, description_of(der));
    out.insert(*index, description);
  }
  out += pem(certificate_label, der);
  out.pop_back();
  return out + with_chain(old.after, behind, root);
}

Result<NewKey> make_key(std::string_view type) {
  const std::string bare = bare_key_type(type);
  const auto* const recipe = std::ranges::find_if(key_recipes, [&](const KeyRecipe& candidate) {
    return type.empty() || bare == bare_key_type(candidate.name) || bare == candidate.alias;
  });
  if (recipe == key_recipes.end())
    return fail(Code::usage,
                "there is no key type \"" + printable(type) + "\", only " + joined(key_types()));
  const ErrorQueueEmptied emptied;
  const Owned<EVP_PKEY, EVP_PKEY_free> key(generated_key(*recipe));
  const Owned<BIO, BIO_free> text(BIO_new(BIO_s_secmem()));
  keys::Wiped pem(4096);  // RSA of 4096 bits takes 3,272
  std::size_t size = 0;
  if (!key || !text ||
      PEM_write_bio_PrivateKey(text.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1 ||
      BIO_read_ex(text.get(), pem.writable().data(), pem.size(), &size) != 1)
    return fail(Code::tool_failed, "this machine's OpenSSL can't generate a key of the type " +
                                       std::string(recipe->name));
  pem.shorten(size);
  QUORATE_TRY(ssh::PublicKey public_key, key_of(encoded<i2d_PUBKEY>(key.get())));
  return NewKey{std::move(public_key), std::move(pem)};
}

}  // namespace quorate::x509

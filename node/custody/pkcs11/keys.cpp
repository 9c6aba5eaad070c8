// Implements the `Session` methods that find, generate, inspect and destroy keys, and those for
// resident RSA shares.

#include <iterator>
#include <string_view>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "node/custody/pkcs11/session.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

constexpr CK_ULONG modulus_bits = 2048;  // the only size that most TPMs support
constexpr std::size_t max_value_length = 1024;

// Google Cloud KMS accepts only a label and this vendor-defined algorithm attribute in a key
// template. The values come from its kmsp11.h.
constexpr CK_ATTRIBUTE_TYPE cka_kms_algorithm = 0x8001e101;
constexpr CK_ULONG kms_aes_256_cbc = 43;
constexpr CK_ULONG kms_rsa_decrypt_oaep_2048_sha256 = 8;

std::string_view label_of(KeyKind kind) {
  switch (kind) {
    case KeyKind::seal: return "quorate-seal";
    case KeyKind::share: return "quorate-share";
    case KeyKind::ceremony: return "quorate-ceremony";
  }
  QUORATE_INVARIANT(false);
}

// Returns a label that includes the key id, for tokens that do not let the caller set `CKA_ID`.
std::string label_with_id(const KeyId& key) {
  return std::string(label_of(key.kind)) + "-" + to_hex(key.id);
}

std::string resident_label(const KeyId& key) { return "quorate-rsa-" + to_hex(key.id); }

template <typename Value>
CK_ATTRIBUTE attribute(CK_ATTRIBUTE_TYPE type, Value& value) {
  return {type, &value, sizeof(value)};
}

CK_ATTRIBUTE attribute(CK_ATTRIBUTE_TYPE type, ByteView value) {
  return {type, unconst(value.data()), static_cast<CK_ULONG>(value.size())};
}

// Returns up to eight objects that match the `wanted` attributes.
Answer<std::vector<ObjectHandle>> find_objects(CK_FUNCTION_LIST& token, CK_SESSION_HANDLE session,
                                               std::vector<CK_ATTRIBUTE> wanted) {
  CK_RV code = token.C_FindObjectsInit(session, wanted.data(), wanted.size());
  if (code != CKR_OK) return problem("C_FindObjectsInit", code);
  std::vector<ObjectHandle> found(8);
  CK_ULONG count = 0;
  // A token may return its matches in several parts. Only an empty part marks the end of the
  // search.
  for (CK_ULONG more = 1; code == CKR_OK && more > 0 && count < found.size(); count += more)
    code = token.C_FindObjects(session, &found[count], found.size() - count, &more);
  const CK_RV end = token.C_FindObjectsFinal(session);
  if (code != CKR_OK) return problem("C_FindObjects", code);
  if (end != CKR_OK) return problem("C_FindObjectsFinal", end);
  found.resize(count);
  return found;
}

// Reads one attribute. Returns an empty value if the token lacks the attribute or withholds it.
Answer<Bytes> value_of(CK_FUNCTION_LIST& token, CK_SESSION_HANDLE session, ObjectHandle object,
                       CK_ATTRIBUTE_TYPE type) {
  Bytes value(max_value_length);
  CK_ATTRIBUTE query{type, value.data(), static_cast<CK_ULONG>(value.size())};
  const CK_RV code = token.C_GetAttributeValue(session, object, &query, 1);
  if (code == CKR_ATTRIBUTE_TYPE_INVALID || code == CKR_ATTRIBUTE_SENSITIVE) return Bytes{};
  if (code != CKR_OK) return problem("C_GetAttributeValue", code);
  // `CK_UNAVAILABLE_INFORMATION` is the largest possible length, so it yields an empty value.
  value.resize(query.ulValueLen > value.size() ? 0 : query.ulValueLen);
  return value;
}

// Returns whether `code` indicates a rejected template, so that a retry with fewer attributes may
// succeed.
bool is_about_template(CK_RV code) {
  for (const CK_RV known :
       {CKR_ATTRIBUTE_TYPE_INVALID, CKR_ATTRIBUTE_VALUE_INVALID, CKR_ATTRIBUTE_READ_ONLY,
        CKR_TEMPLATE_INCONSISTENT, CKR_TEMPLATE_INCOMPLETE, CKR_ARGUMENTS_BAD}) {
    if (code == known) return true;
  }
  return false;
}

// An optional hardening attribute, which `generate()` may leave out if the token rejects the
// template.
struct MayBeRefused {
  CK_ATTRIBUTE attribute;
  std::string_view name;
};

// The attribute templates for a new key. They point into this object, so it cannot be copied.
class NewKey {
 public:
  NewKey(const KeyId& key, WrapVariant variant) : id_(key.id), only_(mechanism_of(variant)) {
    const ByteView label = bytes_of(label_of(key.kind));
    // Every attribute is set explicitly, because by default SoftHSM does not even mark a key as
    // sensitive.
    needed = {attribute(CKA_LABEL, label),    attribute(CKA_ID, ByteView(id_)),
              attribute(CKA_TOKEN, yes_),     attribute(CKA_PRIVATE, yes_),
              attribute(CKA_SENSITIVE, yes_), attribute(CKA_EXTRACTABLE, no_),
              attribute(CKA_DECRYPT, yes_)};
    more = {{attribute(CKA_UNWRAP, no_), "CKA_UNWRAP"},
            {attribute(CKA_DERIVE, no_), "CKA_DERIVE"},
            {attribute(CKA_MODIFIABLE, no_), "CKA_MODIFIABLE"},
            {attribute(cka_copyable, no_), "CKA_COPYABLE"}};
    if (mode_of(variant) == WrapMode::rsa_oaep) {
      // `CKA_SIGN` is not set to false, because tpm2-pkcs11 cannot create such a key pair.
      public_half = {attribute(CKA_LABEL, label),        attribute(CKA_ID, ByteView(id_)),
                     attribute(CKA_TOKEN, yes_),         attribute(CKA_ENCRYPT, yes_),
                     attribute(CKA_MODULUS_BITS, bits_), attribute(CKA_PUBLIC_EXPONENT, exponent_)};
      return;
    }
    needed.insert(needed.end(), {attribute(CKA_CLASS, class_), attribute(CKA_KEY_TYPE, type_),
                                 attribute(CKA_VALUE_LEN, size_), attribute(CKA_ENCRYPT, yes_)});
    more.insert(more.begin(), {{attribute(CKA_WRAP, no_), "CKA_WRAP"},
                               {attribute(CKA_SIGN, no_), "CKA_SIGN"},
                               {attribute(CKA_VERIFY, no_), "CKA_VERIFY"}});
    more.push_back({attribute(CKA_ALLOWED_MECHANISMS, only_), "CKA_ALLOWED_MECHANISMS"});
  }
  NewKey(const NewKey&) = delete;
  NewKey& operator=(const NewKey&) = delete;
  ~NewKey() = default;

  std::vector<CK_ATTRIBUTE> needed;
  std::vector<MayBeRefused> more;
  std::vector<CK_ATTRIBUTE> public_half;  // the public key's template, for RSA only

 private:
  ByteArray<16> id_;
  CK_BBOOL yes_ = CK_TRUE;
  CK_BBOOL no_ = CK_FALSE;
  CK_OBJECT_CLASS class_ = CKO_SECRET_KEY;
  CK_KEY_TYPE type_ = CKK_AES;
  CK_ULONG size_ = 32;
  CK_MECHANISM_TYPE only_;
  CK_ULONG bits_ = modulus_bits;
  ByteArray<3> exponent_ = {1, 0, 1};
};

}  // namespace

bool is_of_google(void* functions, SlotId slot) {
  CK_TOKEN_INFO info{};
  return table(functions).C_GetTokenInfo(slot, &info) == CKR_OK &&
         std::string_view(reinterpret_cast<const char*>(info.manufacturerID),
                          sizeof(info.manufacturerID))
             .starts_with("Google ");
}

// Returns the token key that serves for `key`: the seal key if everything is sealed under it, and
// otherwise `key` itself.
KeyId Session::meant_by(const KeyId& key) const {
  const bool is_one_for_all = sealing_->shares == Sealing::Shares::seal_key;
  return is_one_for_all ? KeyId{KeyKind::seal, sealing_->seal_key} : key;
}

// Returns whether `key` is a seal key that existed before `init`, and is found by its original
// label.
bool Session::is_existing(const KeyId& key) const {
  return key.kind == KeyKind::seal && !sealing_->existing_key.empty();
}

Answer<std::vector<ObjectHandle>> Session::find_all(const KeyId& requested) const {
  const KeyId key = meant_by(requested);
  CK_FUNCTION_LIST& token = table(functions_);
  CK_OBJECT_CLASS object_class =
      wrap_mode() == WrapMode::rsa_oaep ? CKO_PRIVATE_KEY : CKO_SECRET_KEY;
  const auto named = [&](std::string_view label) {
    return std::vector{attribute(CKA_CLASS, object_class), attribute(CKA_LABEL, bytes_of(label))};
  };
  if (is_existing(key)) return find_objects(token, handle_, named(sealing_->existing_key));
  std::vector<CK_ATTRIBUTE> wanted = named(label_of(key.kind));
  wanted.push_back(attribute(CKA_ID, ByteView(key.id)));
  auto found = find_objects(token, handle_, std::move(wanted));
  if (!found || !found->empty()) return found;
  return find_objects(token, handle_, named(label_with_id(key)));
}

Answer<ObjectHandle> Session::find_one(const KeyId& requested) const {
  const KeyId key = meant_by(requested);
  const Answer<std::vector<ObjectHandle>> found = find_all(key);
  if (!found) return Unexpected(found.error());
  const std::string title =
      is_existing(key) ? (wrap_mode() == WrapMode::rsa_oaep ? "RSA key \"" : "AES key \"") +
                             sealing_->existing_key + "\""
                       : "key " + std::string(label_of(key.kind)) + " " + to_hex(key.id);
  if (found->empty()) return problem(Remedy::missing, "the token has no " + title);
  if (found->size() > 1) {
    return problem(Remedy::report, "the token has more than one " + title);
  }
  if (const auto checked = check_attributes(found->front()); !checked) {
    return Unexpected(checked.error());
  }
  return found->front();
}

Answer<std::vector<ObjectHandle>> Session::find_usable(const KeyId& key) const {
  QUORATE_TRY(const std::vector<ObjectHandle> found, find_all(key));
  std::vector<ObjectHandle> usable;
  for (const ObjectHandle handle : found) {
    const Answer<Done> checked = check_attributes(handle);
    if (!checked && checked.error().remedy != Remedy::report) return Unexpected(checked.error());
    if (checked) usable.push_back(handle);
  }
  return usable;
}

// Rejects a key whose value could be known outside the token. An attribute that the token does not
// report passes the check.
Answer<Done> Session::check_attributes(ObjectHandle key) const {
  struct Demand {
    CK_ATTRIBUTE_TYPE type;
    CK_BBOOL value;
    const char* otherwise;
  };
  constexpr Demand demands[] = {
      {CKA_SENSITIVE, CK_TRUE, "can be read"},
      {CKA_EXTRACTABLE, CK_FALSE, "can leave the token"},
      {CKA_ALWAYS_SENSITIVE, CK_TRUE, "could once be read"},
      {CKA_NEVER_EXTRACTABLE, CK_TRUE, "could once leave the token"},
      {CKA_LOCAL, CK_TRUE, "was not made in the token"},
  };
  for (const Demand& demand : demands) {
    const Answer<Bytes> reported = value_of(table(functions_), handle_, key, demand.type);
    if (!reported) return Unexpected(reported.error());
    if (reported->size() == sizeof(CK_BBOOL) && reported->front() != demand.value) {
      return problem(Remedy::report,
                     std::string("the key is not as `init` creates it: it ") + demand.otherwise);
    }
  }
  return Done{};
}

Answer<Session::Generated> Session::generate(const KeyId& key) const {
  CK_FUNCTION_LIST& token = table(functions_);
  const bool is_pair = wrap_mode() == WrapMode::rsa_oaep;
  CK_MECHANISM generator{is_pair ? CKM_RSA_PKCS_KEY_PAIR_GEN : CKM_AES_KEY_GEN, nullptr, 0};
  NewKey wanted(key, sealing_->wrap_variant);
  Generated generated{};
  const auto make = [&](std::vector<CK_ATTRIBUTE> key_template) {
    ObjectHandle public_handle = 0;
    return is_pair ? token.C_GenerateKeyPair(handle_, &generator, wanted.public_half.data(),
                                             wanted.public_half.size(), key_template.data(),
                                             key_template.size(), &public_handle, &generated.handle)
                   : token.C_GenerateKey(handle_, &generator, key_template.data(),
                                         key_template.size(), &generated.handle);
  };

  // Drop the optional attributes one at a time, starting with the last, until the token accepts the
  // template.
  CK_RV code = CKR_OK;
  for (;; wanted.more.pop_back()) {
    std::vector<CK_ATTRIBUTE> key_template = wanted.needed;
    for (const MayBeRefused& extra : wanted.more) key_template.push_back(extra.attribute);
    code = make(std::move(key_template));
    if (!is_about_template(code) || wanted.more.empty()) break;
    generated.refused_attributes += generated.refused_attributes.empty() ? "" : ", ";
    generated.refused_attributes += wanted.more.back().name;
  }
  if (is_about_template(code) && is_of_google(functions_, slot_)) {
    const std::string label = label_with_id(key);
    CK_ULONG algorithm = is_pair ? kms_rsa_decrypt_oaep_2048_sha256 : kms_aes_256_cbc;
    wanted.public_half.clear();
    generated.refused_attributes.clear();
    code = make({attribute(CKA_LABEL, bytes_of(label)), attribute(cka_kms_algorithm, algorithm)});
  }
  if (code != CKR_OK) return problem(is_pair ? "C_GenerateKeyPair" : "C_GenerateKey", code);
  if (auto checked = check_attributes(generated.handle); !checked) {
    if (const auto destroyed = destroy(generated.handle); !destroyed) {
      checked.error().text += ", and it stays in the token (" + destroyed.error().text + ")";
    }
    return Unexpected(std::move(checked).error());
  }
  return generated;
}

Answer<Done> Session::destroy(ObjectHandle key) const {
  CK_FUNCTION_LIST& token = table(functions_);
  std::vector<ObjectHandle> public_halves;
  if (wrap_mode() == WrapMode::rsa_oaep) {
    auto found = public_halves_of(key);
    if (!found) return Unexpected(std::move(found).error());
    public_halves = *std::move(found);
  }
  const CK_RV code = token.C_DestroyObject(handle_, key);
  if (code != CKR_OK) return problem("C_DestroyObject", code);
  // Errors are ignored, because some tokens destroy the public key together with the private key.
  for (const ObjectHandle half : public_halves) (void)token.C_DestroyObject(handle_, half);
  return Done{};
}

// Returns the public keys that have the same `CKA_ID` as `key`. Labels are not compared, because
// smart cards assign their own.
Answer<std::vector<ObjectHandle>> Session::public_halves_of(ObjectHandle key) const {
  CK_FUNCTION_LIST& token = table(functions_);
  const Answer<Bytes> id = value_of(token, handle_, key, CKA_ID);
  if (!id) return Unexpected(id.error());
  if (id->empty()) return std::vector<ObjectHandle>{};
  CK_OBJECT_CLASS object_class = CKO_PUBLIC_KEY;
  return find_objects(token, handle_,
                      {attribute(CKA_CLASS, object_class), attribute(CKA_ID, ByteView(*id))});
}

Answer<RsaPublicKey> Session::public_key_of(ObjectHandle key) const {
  // Prefer the attributes of the private key object, which cannot be modified without the PIN. The
  // public key objects are only a fallback.
  std::vector<ObjectHandle> sources = {key};
  for (std::size_t i = 0; i < sources.size(); ++i) {
    Answer<Bytes> modulus = value_of(table(functions_), handle_, sources[i], CKA_MODULUS);
    if (!modulus) return Unexpected(std::move(modulus).error());
    Answer<Bytes> exponent = value_of(table(functions_), handle_, sources[i], CKA_PUBLIC_EXPONENT);
    if (!exponent) return Unexpected(std::move(exponent).error());
    if (!modulus->empty() && !exponent->empty()) {
      return RsaPublicKey{*std::move(modulus), *std::move(exponent)};
    }
    if (i > 0) continue;
    const auto halves = public_halves_of(key);
    if (!halves) return Unexpected(halves.error());
    for (const ObjectHandle half : *halves) sources.push_back(half);
  }
  return problem(Remedy::report, "the token does not return the public half of the key pair");
}

Answer<std::vector<ObjectHandle>> Session::find_resident(const KeyId& key,
                                                         ByteView fingerprint) const {
  CK_OBJECT_CLASS object_class = CKO_PRIVATE_KEY;
  const std::string label = resident_label(key);
  std::vector wanted = {attribute(CKA_CLASS, object_class), attribute(CKA_LABEL, bytes_of(label))};
  if (!fingerprint.empty()) wanted.push_back(attribute(CKA_ID, ByteView(fingerprint)));
  return find_objects(table(functions_), handle_, std::move(wanted));
}

Answer<Done> Session::create_resident(const KeyId& key, ByteView fingerprint, ByteView modulus,
                                      ByteView share) const {
  CK_OBJECT_CLASS object_class = CKO_PRIVATE_KEY;
  CK_KEY_TYPE type = CKK_DH;
  CK_BBOOL yes = CK_TRUE;
  CK_BBOOL no = CK_FALSE;
  CK_BYTE generator = 4;  // a placeholder, which derivation does not use
  const std::string label = resident_label(key);
  // The object must not have the share key's `CKA_ID`. Otherwise `destroy()` would mistake the
  // share key's public key for this object's, and delete it.
  std::vector wanted = {attribute(CKA_CLASS, object_class),
                        attribute(CKA_KEY_TYPE, type),
                        attribute(CKA_LABEL, bytes_of(label)),
                        attribute(CKA_TOKEN, yes),
                        attribute(CKA_PRIVATE, yes),
                        attribute(CKA_SENSITIVE, yes),
                        attribute(CKA_EXTRACTABLE, no),
                        attribute(CKA_DERIVE, yes),
                        attribute(CKA_PRIME, modulus),
                        attribute(CKA_BASE, generator),
                        attribute(CKA_VALUE, share)};
  if (!fingerprint.empty()) wanted.push_back(attribute(CKA_ID, ByteView(fingerprint)));
  ObjectHandle created = 0;
  const CK_RV code =
      table(functions_).C_CreateObject(handle_, wanted.data(), wanted.size(), &created);
  if (code != CKR_OK) return problem("C_CreateObject", code);
  return Done{};
}

Answer<std::size_t> Session::largest_resident_bits() const {
  CK_MECHANISM_INFO info{};
  const CK_RV code = table(functions_).C_GetMechanismInfo(slot_, CKM_DH_PKCS_DERIVE, &info);
  if (code != CKR_OK && code != CKR_MECHANISM_INVALID) return problem("C_GetMechanismInfo", code);
  return info.ulMaxKeySize;
}

Answer<Bytes> Session::raise(ObjectHandle share, ByteView base) const {
  CK_FUNCTION_LIST& token = table(functions_);
  CK_OBJECT_CLASS object_class = CKO_SECRET_KEY;
  CK_KEY_TYPE type = CKK_GENERIC_SECRET;
  CK_BBOOL yes = CK_TRUE;
  CK_BBOOL no = CK_FALSE;
  CK_ULONG size = base.size();
  // The derived "key" is the result of the exponentiation and not the share. It is created as a
  // readable session object, so that its value can be fetched.
  std::vector wanted = {attribute(CKA_CLASS, object_class), attribute(CKA_KEY_TYPE, type),
                        attribute(CKA_TOKEN, no),           attribute(CKA_PRIVATE, yes),
                        attribute(CKA_SENSITIVE, no),       attribute(CKA_EXTRACTABLE, yes),
                        attribute(CKA_VALUE_LEN, size)};
  CK_MECHANISM derivation{CKM_DH_PKCS_DERIVE, unconst(base.data()), size};
  ObjectHandle derived = 0;
  CK_RV code =
      token.C_DeriveKey(handle_, &derivation, share, wanted.data(), wanted.size(), &derived);
  if (code != CKR_OK) return problem("C_DeriveKey", code);
  Answer<Bytes> power = value_of(token, handle_, derived, CKA_VALUE);
  code = token.C_DestroyObject(handle_, derived);
  if (code != CKR_OK) return problem("C_DestroyObject", code);
  if (power && power->size() < base.size())
    power->insert(power->begin(), base.size() - power->size(), 0);
  return power;
}

}  // namespace quorate::custody::pkcs11

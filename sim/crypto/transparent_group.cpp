// The headers of crypto/ed25519, and crypto/frost's envelopes, over a group whose points are plain
// numbers.

#include <sodium.h>

#include <algorithm>
#include <bit>
#include <initializer_list>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/ed25519/foreign_key.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/public_arithmetic.h"
#include "crypto/ed25519/scalar.h"
#include "crypto/ed25519/signing_key.h"
#include "crypto/frost/box_key.h"
#include "crypto/frost/envelope.h"
#include "sim/crypto/residue.h"

namespace quorate::ed25519 {

using sim::Residue;

// SecretScalar hides nothing here: no constant time. It is still wiped, like the real one.

Scalar Scalar::of(std::uint16_t small) {
  Scalar scalar;
  scalar.bytes_ = Residue(small).bytes();
  return scalar;
}

Scalar Scalar::reduce(const ByteArray<64>& wide) {
  Scalar scalar;
  scalar.bytes_ = Residue::reduce(wide).bytes();
  return scalar;
}

Result<Scalar> Scalar::parse(ByteView canonical) {
  if (canonical.size() != 32)
    return fail(Code::malformed, "an Ed25519 scalar in a signature or proof is not 32 bytes long");
  Scalar scalar;
  std::copy(canonical.begin(), canonical.end(), scalar.bytes_.begin());
  if (!Residue::parse(scalar.bytes_)) {
    return fail(Code::malformed,
                "an Ed25519 scalar in a signature or proof is malformed: it is not smaller than "
                "the group order");
  }
  return scalar;
}

Scalar Scalar::reveal(SecretScalar secret) {  // NOLINT(performance-unnecessary-value-param): sink
  Scalar scalar;
  scalar.bytes_ = secret.expose();
  return scalar;
}

Scalar Scalar::inverted() const {
  QUORATE_INVARIANT(!is_zero());
  Scalar inverse;
  inverse.bytes_ = Residue::of_canonical(bytes_).inverted().bytes();
  return inverse;
}

Scalar operator+(const Scalar& a, const Scalar& b) {
  Scalar sum;
  sum.bytes_ = (Residue::of_canonical(a.bytes_) + Residue::of_canonical(b.bytes_)).bytes();
  return sum;
}

Scalar operator-(const Scalar& a, const Scalar& b) {
  Scalar difference;
  difference.bytes_ = (Residue::of_canonical(a.bytes_) - Residue::of_canonical(b.bytes_)).bytes();
  return difference;
}

Scalar operator*(const Scalar& a, const Scalar& b) {
  Scalar product;
  product.bytes_ = (Residue::of_canonical(a.bytes_) * Residue::of_canonical(b.bytes_)).bytes();
  return product;
}

namespace {

void write(SecretBytes<32>& out, Residue value) {
  const ByteArray<32> bytes = value.bytes();
  std::copy(bytes.begin(), bytes.end(), out.writable().begin());
}

Residue value_of(const SecretScalar& scalar) { return Residue::of_canonical(scalar.expose()); }

// Points and scalars have one encoding, and every point's is a scalar's.
Scalar logarithm(const Point& point) {
  static_assert(sizeof(Scalar) == sizeof(ByteArray<32>));
  return std::bit_cast<Scalar>(point.bytes());
}

ByteArray<64> sha512(std::initializer_list<ByteView> parts) {
  crypto_hash_sha512_state state;
  crypto_hash_sha512_init(&state);
  for (const ByteView part : parts) crypto_hash_sha512_update(&state, part.data(), part.size());
  ByteArray<64> digest;
  crypto_hash_sha512_final(&state, digest.data());
  return digest;
}

// Never zero: its point has to exist.
Residue derived(std::string_view use, ByteView seed, ByteView message = {}) {
  const Residue value = Residue::reduce(sha512({bytes_of(use), seed, message}));
  return value.is_zero() ? Residue(1) : value;
}

Point derive(const SecretBytes<32>& seed, SecretBytes<64>& key) {
  const Result<Point> point = Point::parse(derived("secret", seed.expose()).bytes());
  QUORATE_INVARIANT(point.has_value());
  std::copy(seed.expose().begin(), seed.expose().end(), key.writable().begin());
  std::copy(point->bytes().begin(), point->bytes().end(), key.writable().begin() + 32);
  return *point;
}

Residue challenge(ByteView commitment, ByteView key, ByteView message) {
  return Residue::reduce(sha512({commitment, key, message}));
}

ByteArray<32> half(ByteView bytes) {
  ByteArray<32> out;
  std::copy_n(bytes.begin(), out.size(), out.begin());
  return out;
}

}  // namespace

SecretScalar SecretScalar::draw(Entropy& entropy) {
  for (;;) {
    ByteArray<64> wide;
    entropy.fill(wide);
    SecretScalar drawn = reduce(wide);
    if (!drawn.is_zero()) return drawn;
  }
}

SecretScalar SecretScalar::reduce(ByteArray<64>& wiped_source) {
  SecretScalar scalar;
  write(scalar.bytes_, Residue::reduce(wiped_source));
  wiped_source.fill(0);
  return scalar;
}

Result<SecretScalar> SecretScalar::parse(std::span<std::uint8_t, 32> wiped_source) {
  SecretScalar scalar;
  scalar.bytes_ = SecretBytes<32>(wiped_source);
  if (!Residue::parse(scalar.expose())) {
    return fail(Code::malformed,
                "the key share is damaged: its value is not smaller than the Ed25519 group order");
  }
  return scalar;
}

bool SecretScalar::is_zero() const { return value_of(*this).is_zero(); }

SecretScalar operator+(const SecretScalar& a, const SecretScalar& b) {
  SecretScalar sum;
  write(sum.bytes_, value_of(a) + value_of(b));
  return sum;
}

SecretScalar operator*(const Scalar& a, const SecretScalar& b) {
  SecretScalar product;
  write(product.bytes_, Residue::of_canonical(a.bytes()) * value_of(b));
  return product;
}

// A point is the number of times that the generator 1 was added. It is encoded as a Scalar is.

Result<Point> Point::parse(ByteView encoded) {
  if (encoded.size() != 32)
    return fail(Code::malformed,
                "an encoded Ed25519 point (a public key or commitment) is not 32 bytes long");
  Point point;
  std::copy(encoded.begin(), encoded.end(), point.bytes_.begin());
  if (QUORATE_PLANTED(identity_point) && point.bytes_ == ByteArray<32>{}) return point;
  const std::optional<sim::Residue> value = sim::Residue::parse(point.bytes_);
  if (!value || value->is_zero()) {
    return fail(Code::malformed, "not a point of the transparent group");
  }
  return point;
}

Result<std::vector<Point>> Point::parse_all(std::span<const ByteView> encoded) {
  std::vector<Point> points(encoded.size(), Point());
  for (std::size_t i = 0; i < encoded.size(); ++i) {
    QUORATE_TRY(points[i], parse(encoded[i]));
  }
  return points;
}

Point Point::base_times(const SecretScalar& scalar) {
  static_cast<void>(&Point::x_);  // a number has no second coordinate
  QUORATE_INVARIANT(!scalar.is_zero());
  Point point;
  point.bytes_ = scalar.expose();
  return point;
}

void Point::prepare_for_sums(std::span<Point> /*points*/) {}

// The sum is kept as one number, in the member for multiples of the generator, of which here every
// point is one: so nothing is allocated.

PublicSum& PublicSum::add(const Point& point) {
  base_ = base_ + logarithm(point);
  return *this;
}

PublicSum& PublicSum::add_product(const Scalar& scalar, const Point& point) {
  base_ = base_ + scalar * logarithm(point);
  return *this;
}

PublicSum& PublicSum::add_base_product(const Scalar& scalar) {
  base_ = base_ + scalar;
  return *this;
}

Result<Point> PublicSum::value_vartime() const {
  if (base_.is_zero()) {
    return fail(Code::identity_reached,
                "Ed25519 keys or commitments sum to the identity point; only a faulty member or a "
                "bug can cause this");
  }
  Point point;
  point.bytes_ = base_.bytes();
  return point;
}

bool PublicSum::is_identity_vartime() const { return base_.is_zero(); }

// RFC 8032's signatures over the transparent group: the same hashes over the same encodings, so
// that what FROST adds up and what one key signs verify by one equation, z = R + c A.

SigningKey::SigningKey(const SecretBytes<32>& seed) : public_key_(derive(seed, key_)) {}

Signature SigningKey::sign(ByteView message) const {
  const ByteView seed = ByteView(key_.expose()).first(32);
  const Residue nonce = derived("nonce", seed, message);
  const ByteArray<32> commitment = nonce.bytes();
  const Residue c = challenge(commitment, public_key_.bytes(), message);
  const Residue secret = Residue::of_canonical(public_key_.bytes());  // in this group it is
  const ByteArray<32> response = (nonce + c * secret).bytes();
  Signature signature;
  std::copy(commitment.begin(), commitment.end(), signature.begin());
  std::copy(response.begin(), response.end(), signature.begin() + 32);
  return signature;
}

SecretBytes<32> SigningKey::seed() const {
  ByteArray<32> seed = half(key_.expose());
  return SecretBytes<32>(seed);
}

SecretScalar SigningKey::scalar() const {
  ByteArray<32> bytes = public_key_.bytes();
  Result<SecretScalar> secret = SecretScalar::parse(bytes);
  QUORATE_INVARIANT(secret.has_value());
  return *std::move(secret);
}

bool verifies(const Point& key, ByteView message, ByteView signature) {
  return verifies_for(key.bytes(), message, signature);
}

bool verifies_for(ByteView encoded_key, ByteView message, ByteView signature) {
  if (!is_usable_key(encoded_key) || signature.size() != 64) return false;
  const std::optional<Residue> commitment = Residue::parse(half(signature));
  const std::optional<Residue> response = Residue::parse(half(signature.subspan(32)));
  if (!commitment || commitment->is_zero() || !response) return false;
  const Residue c = challenge(signature.first(32), encoded_key, message);
  return *response == *commitment + c * Residue::of_canonical(half(encoded_key));
}

bool is_usable_key(ByteView encoded) { return Point::parse(encoded).has_value(); }

}  // namespace quorate::ed25519

namespace quorate::dkg {
namespace {

using ed25519::SecretScalar;
using sim::Residue;

constexpr std::size_t tag_size = 16;

Residue number_of(const SecretBytes<32>& secret) {
  ByteArray<64> wide{};
  std::copy(secret.expose().begin(), secret.expose().end(), wide.begin());
  const Residue number = Residue::reduce(wide);
  return number.is_zero() ? Residue(1) : number;
}

// The pad for the share, and a tag over what it covers.
ByteArray<64> pad(const Residue& secret, const ReceivePublicKey& ephemeral,
                  const ReceivePublicKey& receiver) {
  const ByteArray<32> key = secret.bytes();
  crypto_generichash_state state;
  crypto_generichash_init(&state, key.data(), key.size(), 64);
  crypto_generichash_update(&state, ephemeral.data(), ephemeral.size());
  crypto_generichash_update(&state, receiver.data(), receiver.size());
  ByteArray<64> out;
  crypto_generichash_final(&state, out.data(), out.size());
  return out;
}

void tag(std::uint8_t* out, const ByteArray<64>& pad, const std::uint8_t* covered) {
  crypto_generichash(out, tag_size, covered, 32, pad.data() + 32, 32);
}

}  // namespace

// Envelopes over the transparent group: a shared secret is a product of two numbers, and what seals
// is a keyed hash. As strong as the group, which is not at all, and of the real one's sizes.

ReceiveKey ReceiveKey::of(SecretBytes<32> secret) {
  ReceiveKey key{std::move(secret), {}};
  key.public_key = number_of(key.secret).bytes();
  return key;
}

ReceiveKey ReceiveKey::generate(Entropy& entropy) {
  SecretBytes<32> secret;
  entropy.fill(secret.writable());
  return of(std::move(secret));
}

bool is_usable(const ReceivePublicKey& key) {
  const auto number = Residue::parse(key);
  return number && !number->is_zero();
}

Result<Envelope> seal(const SecretScalar& share, const ReceivePublicKey& receiver,
                      Entropy& entropy) {
  if (!is_usable(receiver))
    return fail(
        Code::malformed,
        "can't encrypt a share: the receiving member sent an invalid (low-order) X25519 key");
  const ReceiveKey ephemeral = ReceiveKey::generate(entropy);
  const ByteArray<64> mask =
      pad(number_of(ephemeral.secret) * *Residue::parse(receiver), ephemeral.public_key, receiver);
  Envelope envelope;
  std::copy(ephemeral.public_key.begin(), ephemeral.public_key.end(), envelope.begin());
  std::uint8_t* const covered = envelope.data() + 32 + tag_size;
  for (std::size_t i = 0; i < 32; ++i) {
    covered[i] = static_cast<std::uint8_t>(share.expose()[i] ^ mask[i]);
  }
  tag(envelope.data() + 32, mask, covered);
  return envelope;
}

Result<SecretScalar> open(const Envelope& envelope, const ReceiveKey& key) {
  ReceivePublicKey ephemeral;
  std::copy_n(envelope.begin(), 32, ephemeral.begin());
  const auto number = Residue::parse(ephemeral);
  if (!number)
    return fail(Code::envelope_invalid,
                "the encrypted share that a dealer sent to this node can't be decrypted");
  const ByteArray<64> mask = pad(*number * number_of(key.secret), ephemeral, key.public_key);
  const std::uint8_t* const covered = envelope.data() + 32 + tag_size;
  ByteArray<tag_size> expected;
  tag(expected.data(), mask, covered);
  if (!std::equal(expected.begin(), expected.end(), envelope.begin() + 32)) {
    return fail(Code::envelope_invalid,
                "the encrypted share that a dealer sent to this node can't be decrypted");
  }
  SecretBytes<32> opened;
  for (std::size_t i = 0; i < 32; ++i) {
    opened.writable()[i] = static_cast<std::uint8_t>(covered[i] ^ mask[i]);
  }
  Result<SecretScalar> share = SecretScalar::parse(opened.writable());
  if (!share) {
    return fail(Code::share_invalid,
                "a dealer sent this node an invalid share: it is not smaller than the group order");
  }
  return share;
}

std::optional<SecretBytes<32>> box_key(const ReceiveKey& own, const ReceivePublicKey& other) {
  if (!is_usable(other)) return std::nullopt;
  ByteArray<32> key = (number_of(own.secret) * *Residue::parse(other)).bytes();
  return SecretBytes<32>(key);
}

}  // namespace quorate::dkg

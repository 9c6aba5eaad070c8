// Shares and the node's private keys must not reach the disk in plaintext, so they are stored as
// sealed blobs. A blob uses envelope encryption: this process encrypts the secret under a random
// data key, and the backend wraps the data key. The two steps also help to tell a damaged or
// misplaced blob, whose own tag fails, from a failing token.
//
//   "QSB1" ‖ mode u8 ‖ 0 0 0 ‖ key id (16) ‖ wrapped length u16 ‖ wrapped data key
//          ‖ XChaCha20-Poly1305 nonce (24) ‖ ciphertext ‖ tag (16)
//
// Integers are big-endian. The nonce is all zeros, which is safe because each data key encrypts
// only once.
//
// The associated data is "quorate/seal/v1" ‖ 0, then all bytes before the nonce, then the purpose
// and the context, each prefixed with a u16 length. A blob that is moved to another row, root,
// epoch or purpose therefore fails to open. In modes that support associated data, the wrapping
// also authenticates the header up to and including the key id.

#pragma once

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "node/custody/backend.h"
#include "node/custody/guarded.h"

namespace quorate::custody {

enum class Purpose : std::uint8_t { frost_share, ceremony, identity, cosigner, canary, rsa_share };

// Returns the string that the associated data contains, such as "frost-share".
std::string_view name(Purpose purpose);

// The key, purpose and context to which a blob is bound. Opening a blob requires the same values as
// were used to seal it.
struct BlobContext {
  KeyId key;
  Purpose purpose;
  Bytes context;  // at most 1024 bytes
};

inline constexpr std::size_t max_secret_size = 65536;
inline constexpr std::size_t max_blob_size = max_secret_size + 1024;

// Encrypts `secret` into a new blob. The caller must ensure that `secret` has 1 to 65,536 bytes;
// any other size aborts the process. Fails with the backend's error codes.
Result<Bytes> seal_blob(DataKeyWrapper& wrapper, const BlobContext& binding, ByteView secret,
                        Entropy& entropy);

// Authenticates `blob` and decrypts it into guarded memory. Fails with `blob_damaged` if the blob
// is malformed, was modified, or was sealed for another key, purpose or context. Any other code
// comes from the backend and says nothing about the blob.
Result<GuardedMemory> open_blob(DataKeyWrapper& wrapper, const BlobContext& binding, ByteView blob);

// Works like `open_blob()` for a 32-byte secret, but returns it in ordinary memory that is wiped on
// destruction. This avoids the system calls of guarded memory, since a share is opened for every
// batch. A secret of any other size yields `blob_damaged`.
Result<SecretBytes<32>> open_key_blob(DataKeyWrapper& wrapper, const BlobContext& binding,
                                      ByteView blob);

// The canary is a blob with known content, sealed at `init`. It shows where a failure lies. If the
// canary opens and another blob does not, that blob is damaged. If the canary fails too, the token
// is at fault.
Result<Bytes> seal_canary(DataKeyWrapper& wrapper, const KeyId& seal_key, Entropy& entropy);
Status open_canary(DataKeyWrapper& wrapper, const KeyId& seal_key, ByteView canary);

// Returns whether the payload's tag is valid under `data_key`, without decrypting anything.
// `DataKeyWrapper::unwrap_for()` uses this to choose among keys.
bool is_opened_by(const Payload& payload, const DataKey& data_key);

}  // namespace quorate::custody

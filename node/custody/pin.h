// A node starts unattended, so it has to read the token's PIN, or the file backend's passphrase,
// from a file or the environment. These functions load it into guarded memory, and reject files
// that other users can access.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "crypto/base/result.h"
#include "node/custody/guarded.h"

namespace quorate::custody {

// Selects where the PIN is read from. The sources are, in order of precedence:
// - `file`, if it is configured. There is no fallback if it cannot be read.
// - The systemd credential $CREDENTIALS_DIRECTORY/pin, if it exists.
// - The environment variable QUORATE_PIN, which is unsafe because other programs may read it.
struct PinSource {
  std::optional<std::filesystem::path> file;  // an absolute path; see `pin_file_in()`
};

// Selects which bytes of the source's text form the PIN.
enum class PinText {
  plain,       // everything except a byte-order mark and one final LF, CRLF or CR
  as_written,  // everything except one final LF
};

struct Pin {
  GuardedMemory bytes;
  std::int64_t changed_ns;  // the file's modification time; 0 for the environment
  std::string origin;       // the source's description for messages, such as "the PIN file /path"
  // Describes any byte-order mark, carriage return or sign of UTF-16 in the text, whether or not it
  // was treated as part of the PIN. It is empty if there is none.
  std::string marks = {};
};

// Returns advice to append to the message about a rejected PIN: how `pin.marks` were treated, and
// how to fix that. Returns an empty string if there are no marks.
std::string advice_on_marks(const Pin& pin, PinText text);

// Resolves a configured file name relative to the node's directory.
std::filesystem::path pin_file_in(const std::filesystem::path& directory,
                                  const std::filesystem::path& name);

// Reads the PIN. Fails with `pin_missing` and an explanation for the operator if:
// - there is no source;
// - the file is not a regular file, or grants access to its group or to others;
// - the PIN is empty or longer than 255 bytes;
// - the text is UTF-16 and `text` is `PinText::plain`.
//
// Group access is allowed in two cases. One is a systemd credential. The other is a file owned by
// root while the node runs as another user: its group may read it if that is the node's primary
// group, or if the file is on a read-only tmpfs, as a Kubernetes Secret is.
Result<Pin> read_pin(const PinSource& source, PinText text = PinText::plain);

}  // namespace quorate::custody

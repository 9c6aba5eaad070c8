// Where the PIN of a token, or the passphrase of the file backend, comes from.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "crypto/base/result.h"
#include "node/custody/guarded.h"

namespace quorate::custody {

// The first of these that is there: the file of the configuration, systemd's credential
// ($CREDENTIALS_DIRECTORY/pin), and, unsafe because other programs may read it, the environment
// variable QUORATE_PIN.
struct PinSource {
  std::optional<std::filesystem::path> file;  // absolute; see pin_file_in()
};

// What of a text is the PIN.
enum class PinText {
  plain,       // all but a byte-order mark and one line end, of whatever system
  as_written,  // all but one line feed at the end
};

struct Pin {
  GuardedMemory bytes;
  std::int64_t changed_ns;  // the file's modification time; 0 for the environment
  std::string origin;       // "the file pin", "the environment variable QUORATE_PIN (unsafe)"
  // What the text has around the PIN, in words, whether it was taken for a part of it or not; or
  // empty.
  std::string marks = {};
};

// For whoever was refused: what became of the marks, and the way out. Empty where there are none.
std::string advice_on_marks(const Pin& pin, PinText text);

// A name from the configuration, against the node's directory.
std::filesystem::path pin_file_in(const std::filesystem::path& directory,
                                  const std::filesystem::path& name);

// Fails with `pin_missing`: no source; a file that group or others can read, is no regular file, is
// empty or longer than 255 bytes; with PinText::plain also one in UTF-16. The message says which and
// what to do. If the file is root's and we are not, its group may read it, provided that this is our
// primary group or the file is on a read-only tmpfs, as a Kubernetes Secret is.
Result<Pin> read_pin(const PinSource& source, PinText text = PinText::plain);

}  // namespace quorate::custody

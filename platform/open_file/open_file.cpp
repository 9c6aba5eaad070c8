#include "platform/open_file/open_file.h"

#include <unistd.h>

namespace quorate {

void OpenFile::close_now() {
  if (number_ >= 0) ::close(std::exchange(number_, -1));
}

}  // namespace quorate

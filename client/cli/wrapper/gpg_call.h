// Parses the part of gpg's command line that concerns signing.

#pragma once

#include <string>
#include <vector>

namespace quorate::wrapper {

struct GpgCall {
  enum class Form { none, message, detached, clear };

  Form form = Form::none;
  std::vector<std::string> keys;  // in capitals, without 0x, blanks and !
  std::string default_key;
  bool is_armoured = false;
  bool overwrites = false;
  std::string output;
  std::string status_fd;
  std::vector<std::string> files;
  std::vector<std::string> unknown;  // options that may change what is to be made
};

GpgCall parse_gpg_call(const std::vector<std::string>& words);

}  // namespace quorate::wrapper

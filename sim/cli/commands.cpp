#include "sim/cli/commands.h"

#include <algorithm>
#include <iostream>

#include <sys/ioctl.h>
#include <unistd.h>

namespace quorate::sim {
namespace {

constexpr std::chrono::milliseconds on_a_terminal{200};
constexpr std::chrono::milliseconds in_a_log{30'000};

// A line that wraps could not be written over.
std::size_t terminal_width() {
  winsize size{};
  const bool is_known = ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 1;
  return is_known ? size.ws_col - std::size_t{1} : 79;
}

std::string two_digits(std::int64_t number) {
  return (number < 10 ? "0" : "") + std::to_string(number);
}

// `0:42`, `1:12:07`
std::string clock_text(std::chrono::seconds time) {
  const std::int64_t all = time.count();
  const std::string tail = ":" + two_digits(all % 60);
  if (all < 3600) return std::to_string(all / 60) + tail;
  return std::to_string(all / 3600) + ":" + two_digits(all / 60 % 60) + tail;
}

}  // namespace

Progress::Progress() : is_terminal_(::isatty(STDERR_FILENO) == 1), begun_(Clock::now()) {
  next_ = begun_ + (is_terminal_ ? on_a_terminal : in_a_log);
}

void Progress::add_to(CLI::App& command) {
  command.add_flag("--progress", is_wanted_elsewhere_,
                   "print progress every 30 seconds, even without a terminal");
}

void Progress::show(const std::string& line) {
  const Clock::time_point now = Clock::now();
  if (now < next_ || !(is_terminal_ || is_wanted_elsewhere_)) return;
  next_ = now + (is_terminal_ ? on_a_terminal : in_a_log);
  std::string text =
      clock_text(std::chrono::duration_cast<std::chrono::seconds>(now - begun_)) + "  " + line;
  if (!is_terminal_) {
    std::cerr << text << std::endl;
    return;
  }
  text.resize(std::min(text.size(), terminal_width()));
  std::cerr << "\r\033[K" << text << std::flush;
  is_shown_ = true;
}

void Progress::clear() {
  if (is_shown_) std::cerr << "\r\033[K" << std::flush;
  is_shown_ = false;
}

}  // namespace quorate::sim

#include "sim/cli/telling.h"

#include <cctype>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>

#include <unistd.h>

#include "sim/cli/format.h"
#include "sim/cli/traces.h"

namespace quorate::sim {
namespace {

bool is_of_a_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_';
}

// On a terminal what went wrong stands out: faults yellow, crashes red.
std::string painted(std::string line, std::string_view text) {
  static const bool is_colourful =
      ::isatty(STDOUT_FILENO) == 1 &&
      std::getenv("NO_COLOR") == nullptr;  // NOLINT(concurrency-mt-unsafe): one thread
  const char* colour = text.starts_with("!!")   ? "\033[33m"
                       : text.starts_with("**") ? "\033[31m"
                                                : "";
  if (!is_colourful || *colour == '\0') return line;
  line.pop_back();  // the end of the line stays outside
  return colour + line + "\033[0m\n";
}

// Somebody who floods a node would otherwise fill the screen.
class Repeats {
 public:
  // The line with what is to be said of those before it; nothing where it says what was just said.
  std::optional<std::string> tell(Time time, std::string_view host, std::string_view text) {
    const std::string key = std::string(host) + ' ' + std::string(text);
    const auto known = last_.find(key);
    const bool is_repeated = known != last_.end() && time - known->second < second;
    last_[key] = time;
    if (is_repeated) {
      ++left_out_;
      return std::nullopt;
    }
    std::string line = painted(trace_line(time, host, text), text);
    if (left_out_ > 0) {
      line.insert(0, "                ... " + std::to_string(left_out_) + " lines as before ...\n");
    }
    left_out_ = 0;
    return line;
  }

 private:
  std::map<std::string, Time> last_;
  std::size_t left_out_ = 0;
};

}  // namespace

bool is_about(std::string_view subject, std::string_view host, std::string_view text) {
  if (subject.empty() || host == subject) return true;
  for (std::size_t at = text.find(subject); at != std::string_view::npos;
       at = text.find(subject, at + 1)) {
    const std::size_t end = at + subject.size();
    const bool begins = at == 0 || !is_of_a_word(text[at - 1]);
    const bool ends = end == text.size() || !is_of_a_word(text[end]);
    if (begins && ends) return true;
  }
  return false;
}

void Telling::add_to(CLI::App& command) {
  command
      .add_option("--trace", trace_,
                  "short: the main events; full: every message too; json: the full trace for "
                  "programs and for replay --diff")
      ->check(CLI::IsMember({"short", "full", "json"}));
  command.add_option("--follow", follow_,
                     "only lines about this request (#17), host (node2) or root (files)");
}

RunOptions Telling::options() const {
  RunOptions options;
  if (trace_.empty()) return options;
  options.reader = [this, repeats = Repeats()](Time time, std::string_view host,
                                               std::string_view text) mutable {
    if (!is_about(follow_, host, text)) return;
    if (is_json()) {
      std::cout << remark_json(time, host, text) << std::endl;
    } else if (const auto line = repeats.tell(time, host, text)) {
      std::cout << *line << std::flush;
    }
  };
  if (trace_ == "short") return options;
  options.watcher = [this](Time time, std::string_view host, std::string_view what, ByteView data) {
    if (!is_about(follow_, host, what)) return;
    std::cout << (is_json() ? event_json(time, host, what, data) + "\n"
                            : trace_line(time, host, "  " + event_text(what, data)))
              << std::flush;
  };
  return options;
}

}  // namespace quorate::sim

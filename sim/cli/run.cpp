// quorate-sim run, swarm, list.

#include "sim/cli/run.h"

#include <google/protobuf/descriptor.h>
#include <unistd.h>

#include <cctype>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "platform/text/read_json.h"
#include "proto/encoding/labelled.h"
#include "proto/wire/quorate.pb.h"
#include "sim/cli/commands.h"
#include "sim/cli/format.h"
#include "sim/cli/run/shrink.h"
#include "sim/cli/run/swarm.h"
#include "sim/cli/run/workloads.h"
#include "version.h"

namespace quorate::sim {
namespace {

constexpr std::size_t length_bytes = 4;

// The name of the message in a whole frame; nothing for a piece of one.
template <typename Message>
std::string message_in(ByteView frame) {
  Message message;
  if (frame.size() <= length_bytes ||
      !message.ParseFromArray(frame.data() + length_bytes,
                              static_cast<int>(frame.size() - length_bytes))) {
    return {};
  }
  const auto* field = Message::descriptor()->FindFieldByNumber(message.body_case());
  return field == nullptr ? std::string() : field->name();
}

std::string dump(const nlohmann::json& line) {
  return line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// What an event is, with what is in the frame where it is one: `asked: sign, 1021 bytes`.
std::string event_text(std::string_view event_name, ByteView data) {
  std::string text(event_name);
  if (event_name != "asked" && event_name != "told") return text;
  const std::string message =
      event_name == "asked" ? message_in<wire::v1::Ask>(data) : message_in<wire::v1::Answer>(data);
  return text + ": " + (message.empty() ? "a piece" : message) + ", " +
         std::to_string(data.size()) + " bytes";
}

std::string event_json(Time time, std::string_view host, std::string_view event_name,
                       ByteView data) {
  nlohmann::json line = {{"at", time}, {"host", host}, {"event", event_text(event_name, data)}};
  if (!data.empty()) {
    const encoding::Hash hash = encoding::hash("traces", {data});
    line["data"] = to_hex(ByteView(hash).first(8));
  }
  return dump(line);
}

struct RunCommand {
  Seed seed = 1;
  std::string bug;
  Telling telling;
  Overrides overrides;
  bool twice = false;
  bool json = false;

  int act() const {
    prepare_process();
    if (!plant_named(bug)) return 2;
    const RunPlan plan = draw_plan(seed, overrides);
    if (twice) return run_twice(plan);
    const RunResult result = simulate(plan, telling.options());
    if (json || telling.is_json()) {
      std::cout << json_of(result, telling.is_json() ? Layout::one_line : Layout::indented);
    } else {
      std::cout << text_of(plan, result) << story(plan, result);
    }
    return result.violations.empty() ? 0 : 1;
  }

  struct Recorded {
    std::vector<std::string> events;
    RunResult result;
  };
  static Recorded record(const RunPlan& plan) {
    Recorded recorded;
    RunOptions options;
    options.watcher = [&](Time time, std::string_view host, std::string_view event_name,
                          ByteView data) {
      recorded.events.push_back(event_json(time, host, event_name, data));
    };
    recorded.result = simulate(plan, options);
    return recorded;
  }
  static Lines lines_of(const std::vector<std::string>& events) {
    return [&events, next = std::size_t{0}]() mutable -> std::optional<std::string> {
      if (next == events.size()) return std::nullopt;
      return events[next++];
    };
  }
  // P14.
  int run_twice(const RunPlan& plan) const {
    const Recorded once = record(plan);
    const Recorded again = record(plan);
    const auto difference = first_difference(lines_of(once.events), lines_of(again.events));
    if (difference) {
      std::cout << "BROKEN P14: two runs of seed " << seed << " differ\n" << *difference;
      return 1;
    }
    std::cout << text_of(plan, once.result) << "two runs, and one trace\n";
    return once.result.violations.empty() ? 0 : 1;
  }
};

// Whoever ends a long swarm by hand still wants to know what it has seen.
volatile std::sig_atomic_t was_interrupted = 0;
extern "C" void note_interruption(int) { was_interrupted = 1; }

struct SwarmCommand {
  SwarmOptions options;
  std::string bug;
  std::string folder;
  Progress progress;
  bool json = false;

  // The same run, and the story of what broke.
  std::string how_to_look_at(const SwarmFailure& failure) const {
    std::string command_line = "quorate-sim run --seed " + std::to_string(failure.seed);
    if (const auto requests = options.overrides.requests) {
      command_line += " --requests " + std::to_string(*requests);
    }
    if (const auto epochs = options.overrides.epochs)
      command_line += *epochs ? " --epochs" : " --no-epochs";
    if (options.overrides.rsa) command_line += " --rsa";
    for (const std::string& name : options.overrides.with_workloads) command_line += " --" + name;
    if (options.overrides.workloads) command_line += " --only";
    if (!bug.empty()) command_line += " --plant " + bug;
    return "what happened there: " + command_line + "\n";
  }

  // Each failure as a file, for quorate-sim replay.
  Status save(const SwarmReport& report) const {
    for (const SwarmFailure& failure : report.failures) {
      Case found;
      found.seed = failure.seed;
      found.release = std::string(version);
      found.bug = options.bug;
      found.property = failure.property;
      found.note = failure.property + " failed: " + failure.what;
      found.overrides =
          with_kinds_of(draw_plan(failure.seed, options.overrides), options.overrides);
      const std::string file = folder + "/seed-" + std::to_string(failure.seed) + ".toml";
      QUORATE_CHECK(home::write_file(file, write_case(found), 0644, home::Existing::replace));
    }
    return Done{};
  }

  int act() {
    prepare_process();
    if (!plant_named(bug)) return 2;
    if (!bug.empty()) options.bug = *plant::bug_named(bug);
    if (options.max_seeds == 0 && options.minutes <= 0) options.minutes = 1;
    options.jobs = jobs_or_all(options.jobs);
    (void)std::signal(SIGINT, note_interruption);
    (void)std::signal(SIGTERM, note_interruption);
    options.is_stopped = [] { return was_interrupted != 0; };
    if (!folder.empty()) {
      if (const Status result = home::make_folder(folder); !result) {
        std::cerr << "quorate-sim: " << result.error().message << '\n';
        return 2;
      }
    }
    const SwarmReport report = swarm(options, [&](const SwarmReport& interim) {
      progress.show(progress_line(interim, options));
    });
    progress.clear();
    std::cout << (json ? json_of(report) : text_of(report));
    if (!json && !report.failures.empty()) std::cout << how_to_look_at(report.failures.front());
    if (!folder.empty()) {
      if (const Status saved = save(report); !saved) {
        std::cerr << "quorate-sim: " << saved.error().message << '\n';
        return 2;
      }
    }
    if (!report.failures.empty()) return 1;
    if (was_interrupted != 0)
      std::cerr << "quorate-sim: stopped by hand; the report has the seeds that were done\n";
    return was_interrupted != 0 ? 130 : 0;
  }
};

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

constexpr std::size_t told_before = 5;

std::string shown_event(const nlohmann::json& event, const char* whose) {
  const std::string data = event.value("data", "");
  return std::string(whose) +
         trace_line(event.value("at", Time{0}), event.value("host", ""),
                    event.value("event", "") + (data.empty() ? "" : "  (" + data + ")"));
}

// As shown_event() reads it.
bool is_event(const nlohmann::json& read) {
  return read.is_object() && read.contains("event") && read["event"].is_string() &&
         read.value("at", nlohmann::json(0)).is_number() &&
         read.value("host", nlohmann::json("")).is_string() &&
         read.value("data", nlohmann::json("")).is_string();
}

// Only lines that are events; a trace ends with its result, which is not one.
std::optional<nlohmann::json> next_event(const Lines& lines) {
  while (const std::optional<std::string> line = lines()) {
    nlohmann::json read = json_or_null(*line);
    if (is_event(read)) return read;
  }
  return std::nullopt;
}

std::string remark_json(Time time, std::string_view host, std::string_view text) {
  return dump({{"at", time}, {"host", host}, {"remark", text}});
}

}  // namespace

void add_plan_flags(CLI::App& command, Overrides& overrides) {
  command.add_option("--requests", overrides.requests,
                     "how many plain requests in each seed (default: the seed chooses 10 to 120)");
  command.add_flag_function(
      "--epochs,!--no-epochs", [&overrides](std::int64_t count) { overrides.epochs = count > 0; },
      "always, or never: refresh, reshare, repair, import and retire the root of those requests");
  command.add_flag_callback(
      "--rsa", [&overrides] { overrides.rsa = true; },
      "always: deal RSA roots, and ask them for certificates");
  for (const WorkloadKind& kind : workload_kinds()) {
    command.add_flag_callback(
        std::string("--") + kind.name,
        [&overrides, &kind] { overrides.with_workloads.insert(kind.name); },
        std::string("always: ") + kind.about);
  }
  command.add_flag_callback(
      "--only", [&overrides] { overrides.workloads.emplace(); },
      "leave out RSA and the workloads that no flag names");
}

void add_run(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand("run", "Run one seed, and check that all promises hold");
  auto arguments = std::make_shared<RunCommand>();
  command->add_option("--seed", arguments->seed, "which run")->capture_default_str();
  arguments->telling.add_to(*command);
  add_plan_flags(*command, arguments->overrides);
  command->add_flag("--twice", arguments->twice,
                    "run it twice, and name the first event that differs");
  command->add_option("--plant", arguments->bug, "with this planted bug");
  command->add_flag("--json", arguments->json, "the result as JSON");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

void add_swarm(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand("swarm", "Run many seeds, and name those that fail");
  command->footer(
      "Exit code 0 means that no promise broke in the seeds that ran, and 1 that one did. It says\n"
      "nothing of coverage: the report names the pairs of activities that never met, and the "
      "probes\n"
      "that were never reached.");
  auto arguments = std::make_shared<SwarmCommand>();
  command->add_option("--minutes", arguments->options.minutes, "how long to run (default: 1)");
  command->add_option("--seeds", arguments->options.max_seeds, "how many at the most");
  command->add_option("--first", arguments->options.first, "the first seed")->capture_default_str();
  command
      ->add_option("--jobs", arguments->options.jobs,
                   "how many processes; 0 means one for each processor")
      ->default_val(0);
  add_plan_flags(*command, arguments->options.overrides);
  command->add_flag("--stop", arguments->options.stops_at_first, "stop at the first failure");
  command->add_option("--plant", arguments->bug, "with this planted bug");
  arguments->progress.add_to(*command);
  command
      ->add_option("--save", arguments->folder,
                   "save each failure as a file in this folder, for replay; the folder is created")
      ->check((CLI::NonexistentPath | CLI::ExistingDirectory).description(""));
  command->add_flag("--json", arguments->json, "the report as JSON");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

void add_list(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand("list", "faults, strategies, properties, probes or bugs");
  auto what = std::make_shared<std::string>();
  command->add_option("WHAT", *what)
      ->required()
      ->check(CLI::IsMember({"faults", "strategies", "properties", "probes", "bugs"}));
  command->callback([&action, what] {
    action = [what] {
      std::cout << list_of(*what);
      return 0;
    };
  });
}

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
  options.watcher = [this](Time time, std::string_view host, std::string_view event_name,
                           ByteView data) {
    if (!is_about(follow_, host, event_name)) return;
    std::cout << (is_json() ? event_json(time, host, event_name, data) + "\n"
                            : trace_line(time, host, "  " + event_text(event_name, data)))
              << std::flush;
  };
  return options;
}

std::optional<std::string> first_difference(const Lines& a, const Lines& b) {
  std::deque<nlohmann::json> before;
  for (std::size_t number = 1;; ++number) {
    const std::optional<nlohmann::json> one = next_event(a);
    const std::optional<nlohmann::json> other = next_event(b);
    if (!one && !other) return std::nullopt;
    if (one == other) {
      before.push_back(*one);
      if (before.size() > told_before) before.pop_front();
      continue;
    }
    std::string out = "event " + std::to_string(number) + " is the first that differs\n";
    for (const nlohmann::json& event : before) out += shown_event(event, "both ");
    out += one ? shown_event(*one, "A    ") : "A    ends here\n";
    return out + (other ? shown_event(*other, "B    ") : "B    ends here\n");
  }
}

}  // namespace quorate::sim

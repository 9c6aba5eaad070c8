// quorate-sim replay: a run that was kept as a file, or a recording of a real node or client.

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <utility>
#include <vector>

#include "client/home/files.h"
#include "platform/os/open_file.h"
#include "platform/text/read_json.h"
#include "platform/text/settings.h"
#include "sim/cli/commands.h"
#include "sim/cli/format.h"
#include "sim/cli/replay/replay.h"
#include "sim/cli/run.h"
#include "sim/cli/run/shrink.h"
#include "version.h"

namespace quorate::sim {
namespace {

constexpr std::size_t longest_trace_line = std::size_t{1} << 20;
constexpr std::string_view recording_begins = "QREC";
constexpr std::chrono::minutes longest_run{30};

std::string text_of_replay(const replay::Report& report) {
  std::string out = line("entries", std::to_string(report.entries)) +
                    line("decisions compared", std::to_string(report.compared));
  if (report.is_cut) out += "the file ends inside an entry: whoever wrote it was killed\n";
  if (report.broken) out += "the rest can't be run: " + report.broken->message + "\n";
  if (report.difference) {
    return out + "DIFFERENT at entry " + std::to_string(report.difference->entry) + ": " +
           report.difference->what + "\n";
  }
  return out + "decided as it was then\n";
}

// A folder that is gone when the replay is over.
class Folder {
 public:
  static Result<Folder> make() {
    std::error_code error;
    std::string path =
        (std::filesystem::temp_directory_path(error) / "quorate-replay-XXXXXX").string();
    if (error || ::mkdtemp(path.data()) == nullptr) {
      return fail(Code::io, "can't make a temporary folder for the node's databases");
    }
    return Folder(path);
  }
  explicit Folder(std::string path) : path_(std::move(path)) {}
  Folder(Folder&& other) noexcept : path_(std::exchange(other.path_, {})) {}
  Folder& operator=(Folder&&) = delete;
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  ~Folder() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

struct ReplayCommand {
  std::string file;
  std::vector<std::string> traces;  // two, to be compared
  Telling telling;
  bool expects_failure = false;

  int act() const {
    if (!traces.empty()) return compare_traces();
    if (file.empty()) return complain({Code::usage, "replay wants a file, or --diff and two"});
    const Result<home::MappedFile> mapped = home::MappedFile::open(file);
    const std::string_view bytes = mapped ? quorate::text_of(mapped->bytes()) : "";
    if (bytes.starts_with(recording_begins)) return replay_recording(bytes);
    const Result<std::string> content = home::read_file(file, settings::file_limit);
    if (!content) return complain(content.error());
    return content->starts_with(recording_begins) ? replay_recording(*content)
                                                  : replay_case(*content);
  }

  int compare_traces() const {
    std::ifstream a(traces[0]);
    std::ifstream b(traces[1]);
    for (const auto& [stream, name] : {std::pair{&a, traces[0]}, std::pair{&b, traces[1]}}) {
      if (!*stream) return complain({Code::io, "can't read " + name});
      if (stream->peek() != '{') {
        return complain(
            {Code::configuration,
             name + " is not a trace; make one: quorate-sim run --seed 7 --trace json"});
      }
    }
    std::optional<Error> trouble;
    const auto lines = [&trouble](std::istream& from, const std::string& name) -> Lines {
      return [&trouble, &from, name]() -> std::optional<std::string> {
        Result<std::optional<std::string>> next = read_line(from, name, longest_trace_line);
        if (next && *next) {
          // Lines that are not JSON are skipped later. JSON that we refuse to read must not be.
          const Result<nlohmann::json> event = read_json(**next, name);
          if (!event && (event.error().code == Code::too_large || nlohmann::json::accept(**next)))
            next = Unexpected(event.error());
        }
        if (next) return *std::move(next);
        trouble = next.error();
        return std::nullopt;
      };
    };
    const auto difference = first_difference(lines(a, traces[0]), lines(b, traces[1]));
    if (trouble) return complain(*trouble);
    if (!difference) {
      std::cout << "all events are the same\n";
      return 0;
    }
    std::cout << *difference << "A is " << traces[0] << ", B is " << traces[1] << '\n';
    return 1;
  }

  int replay_case(const std::string& text) const {
    const Result<Case> read = read_case(text, file);
    if (!read) return complain(read.error());
    const plant::Bug bug = expects_failure ? read->bug : plant::Bug::none;
    if (bug != plant::Bug::none && !plant_named(std::string(plant::name(bug)))) return 2;
    const RunPlan plan = draw_plan(read->seed, read->overrides);
    const std::optional<RunResult> result =
        judge(plan, bug, read->property, longest_run, telling.options());
    if (!result) {
      std::cerr << "quorate-sim: " << file << ": the run did not end in half an hour\n";
      return 1;
    }
    std::cout << text_of(plan, *result) << story(plan, *result);
    if (read->release != version) {
      std::cout << "found with release " << read->release << "; this is " << version << '\n';
    }
    if (!expects_failure) return result->violations.empty() ? 0 : 1;
    if (breaks(*result, read->property)) return 0;
    std::cout << "expected " << read->property << " to fail, as " << file << " says\n";
    return 1;
  }

  // Points in a recording are real, so the transparent group can't read them.
  int replay_recording(std::string_view content) const {
    if (is_group_transparent()) return run_real({"replay", file, "--follow", telling.subject()});
    const Result<Folder> folder = Folder::make();
    if (!folder) return complain(folder.error());
    const auto print_line = [&](const std::string& line) {
      if (is_about(telling.subject(), "", line)) std::cout << line << '\n';
    };
    const Result<replay::Report> report =
        replay::replay(bytes_of(content), folder->path(), print_line);
    if (!report) return complain(report.error());
    std::cout << text_of_replay(*report);
    return report->difference || report->broken ? 1 : 0;
  }
};

}  // namespace

void add_replay(CLI::App& app, Action& action) {
  CLI::App* command =
      app.add_subcommand("replay", "Repeat a saved run, or a recording of a node or a client");
  auto arguments = std::make_shared<ReplayCommand>();
  command->add_option("FILE", arguments->file, "a file from quorate-sim shrink, or a recording");
  command
      ->add_option("--diff", arguments->traces,
                   "compare two traces of run --trace json, and print the first event that differs")
      ->expected(2)
      ->type_name("A B");
  arguments->telling.add_to(*command);
  command->add_flag("--expect-failure", arguments->expects_failure,
                    "run with the file's planted bug, if any; exit with 0 if the file's property "
                    "fails, and with 1 if it holds");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

}  // namespace quorate::sim

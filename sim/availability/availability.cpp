#include "sim/availability/availability.h"

#include <algorithm>
#include <array>
#include <cstdio>

#include "sim/availability/lessons.h"
#include "sim/availability/requests.h"
#include "sim/availability/shares.h"
#include "sim/availability/study.h"

namespace quorate::sim::availability {
namespace {

// The file's own choice, and the others, each once.
std::vector<Threshold> choices_of(const Scenario& scenario, const AvailabilityOptions& options) {
  std::vector<Threshold> choices = {
      {scenario.threshold, static_cast<std::uint16_t>(scenario.nodes.size())}};
  for (const Threshold& choice : options.compare.value_or(scenario.compare)) {
    if (std::find(choices.begin(), choices.end(), choice) == choices.end())
      choices.push_back(choice);
  }
  return choices;
}

void note_copies(const Scenario& scenario, const Quorum& quorum, std::vector<std::string>& notes) {
  const std::size_t listed = scenario.nodes.size();
  if (quorum.nodes.size() > listed) {
    std::string names;
    for (std::size_t i = listed; i < quorum.nodes.size(); ++i) {
      names += (names.empty() ? "" : ", ") + quorum.nodes[i].name;
    }
    notes.push_back(said(quorum.choice()) +
                    " has copies of nodes in the file, each at a site of its own: " + names + ".");
  } else if (quorum.nodes.size() < listed) {
    notes.push_back(said(quorum.choice()) + " has the first " +
                    std::to_string(quorum.nodes.size()) + " nodes of the file.");
  }
}

constexpr Time settled = 30 * second;

// "day  12  Sat 03:00"
std::string when(Time time) {
  static constexpr std::array<const char*, 7> weekdays = {"Mon", "Tue", "Wed", "Thu",
                                                          "Fri", "Sat", "Sun"};
  std::array<char, 48> text{};
  const std::uint64_t days = time / day;
  (void)std::snprintf(text.data(), text.size(), "day %3llu  %s %02llu:%02llu",
                      static_cast<unsigned long long>(days), weekdays[days % 7],
                      static_cast<unsigned long long>(time % day / hour),
                      static_cast<unsigned long long>(time % hour / minute));
  return text.data();
}

std::string begins(const Cause& cause) {
  switch (cause.kind) {
    case OutageKind::host: return cause.name + " fails";
    case OutageKind::hsm: return cause.name + " is gone: it answers, and cannot sign";
    case OutageKind::loss: return cause.name + " is lost with its HSM";
    case OutageKind::maintenance:
    case OutageKind::upgrade: return cause.name + " begins";
    case OutageKind::shared: return cause.name + " fails";
    case OutageKind::slow: return cause.name;
  }
  return cause.name;
}

std::string ends(const Cause& cause) {
  switch (cause.kind) {
    case OutageKind::host:
    case OutageKind::hsm: return cause.name + " is back";
    case OutageKind::loss: return cause.name + " is made anew";
    case OutageKind::maintenance:
    case OutageKind::upgrade: return cause.name + " is over";
    case OutageKind::shared: return cause.name + " is back";
    case OutageKind::slow: return cause.nodes.empty() ? cause.name : cause.name + " no longer";
  }
  return cause.name;
}

class Story {
 public:
  Story(const Scenario& scenario, const Quorum& quorum, Requests requests)
      : quorum_(quorum), requests_(std::move(requests)) {
    text_ = scenario.title + ": " + said(quorum.choice()) + ", " + "nodes";
    for (const Node& node : quorum.nodes) {
      text_ += " " + node.name;
      if (!node.site.empty()) text_ += " (" + node.site + ")";
    }
    text_ += "\n\n";
  }

  Result<std::string> tell(const StoryOptions& options) {
    Timeline timeline(quorum_, options.seed);
    QUORATE_CHECK(first_request(timeline.conditions()));
    while (timeline.next() < options.length && lines_ < options.lines) {
      const Conditions before = timeline.conditions();
      timeline.advance();
      QUORATE_CHECK(change(before, timeline));
    }
    if (lines_ >= options.lines) text_ += "... and so on\n";
    const Time end = lines_ < options.lines ? options.length : timeline.now();
    if (is_down_) down_ += end - down_since_;
    text_ += "\nIn " + format_hours(in_hours(std::max(end, hour))) + ": signing stopped " +
             std::to_string(outages_) + (outages_ == 1 ? " time" : " times") + ", for " +
             format_hours(in_hours(down_)) + " in all.\n";
    return std::move(text_);
  }

 private:
  Status first_request(const Conditions& conditions) {
    QUORATE_TRY(const std::string request, try_now(conditions, conditions));
    line(0, "all begins; a request " + request);
    return Done{};
  }

  Status change(const Conditions& before, const Timeline& timeline) {
    const Cause& cause = quorum_.causes[timeline.latest()];
    if (timeline.was_put_off()) {
      const std::string of = cause.kind == OutageKind::loss ? "the repair of " : "";
      line(timeline.now(), of + cause.name + " is put off: " + away(timeline.conditions()));
      return Done{};
    }
    const bool came = timeline.is_there(timeline.latest());
    QUORATE_TRY(const std::string request, try_now(before, timeline.conditions()));
    line(timeline.now(), (came ? begins(cause) : ends(cause)) + "; " + able(timeline.conditions()) +
                             "; a request then " + request);
    if (timeline.is_root_lost() && !is_root_lost_) {
      line(timeline.now(), "** the root is lost for good; what follows is of a new one **");
    }
    is_root_lost_ = timeline.is_root_lost();
    if (!is_signed_ && !is_down_) {
      is_down_ = true;
      ++outages_;
      down_since_ = timeline.now();
      line(timeline.now(), "** signing stops: " + away(timeline.conditions()) + " **");
    } else if (is_signed_ && is_down_) {
      is_down_ = false;
      down_ += timeline.now() - down_since_;
      line(timeline.now(), "** signing again, after " +
                               format_hours(in_hours(timeline.now() - down_since_)) + " **");
    }
    return Done{};
  }

  // Once the client has seen what happened.
  Result<std::string> try_now(const Conditions& before, const Conditions& now) {
    Plan run{before, {{0, now}}, {settled}};
    QUORATE_TRY(const std::vector<Answered> answered, requests_.run(run));
    const Answered& outcome = answered.front();
    is_signed_ = outcome.is_signed;
    if (!outcome.is_signed) return "fails: " + outcome.why;
    return "is signed in " + format_hours(in_hours(outcome.took)) +
           (outcome.sessions > 1 ? ", in " + std::to_string(outcome.sessions) + " sessions" : "");
  }

  std::string able(const Conditions& conditions) const {
    std::size_t count = 0;
    for (std::size_t node = 0; node < conditions.size(); ++node) {
      if (conditions[node].reach == Reach::up && !quorum_.nodes[node].lies) ++count;
    }
    return std::to_string(count) + " of " + std::to_string(conditions.size()) + " can sign";
  }
  std::string away(const Conditions& conditions) const {
    std::string names;
    for (std::size_t node = 0; node < conditions.size(); ++node) {
      const Node& member = quorum_.nodes[node];
      std::string how;
      switch (conditions[node].reach) {
        case Reach::up: how = member.lies ? "lies" : ""; break;
        case Reach::silent: how = "is gone"; break;
        case Reach::closed: how = "is stopped"; break;
        case Reach::no_token: how = "has no HSM"; break;
      }
      if (!how.empty()) names += (names.empty() ? "" : ", ") + member.name + " " + how;
    }
    return names;
  }

  void line(Time time, const std::string& message) {
    ++lines_;
    text_ += when(time) + "  " + message + "\n";
  }

  const Quorum& quorum_;
  Requests requests_;
  std::string text_;
  std::size_t lines_ = 0;
  bool is_signed_ = true;
  bool is_down_ = false;
  bool is_root_lost_ = false;
  Time down_since_ = 0;
  Time down_ = 0;
  std::size_t outages_ = 0;
};

}  // namespace

bool AvailabilityReport::holds() const {
  return std::ranges::all_of(choices, [](const ChoiceReport& choice) { return choice.agrees; });
}

Result<AvailabilityReport> availability(const Scenario& scenario,
                                        const AvailabilityOptions& options) {
  AvailabilityReport report;
  report.title = scenario.title;
  report.file = scenario.file;
  report.years = options.years.value_or(scenario.years);
  report.seeds = options.seeds.value_or(scenario.seeds);
  report.every_request = options.every_request;
  if (report.years == 0 || report.seeds == 0) {
    return fail(Code::configuration, "at least one year and one seed");
  }
  for (const Threshold& choice : choices_of(scenario, options)) {
    if (choice.threshold < 2 || choice.threshold > choice.members || choice.members > nodes_limit) {
      return fail(Code::configuration, said(choice) + ": expected 2 <= t <= n <= 16");
    }
    const Quorum quorum = quorum_of(scenario, choice);
    note_copies(scenario, quorum, report.notes);
    QUORATE_TRY(Requests requests, Requests::make(quorum, options.first_seed));
    Study::Extent extent{report.years, report.seeds, options.first_seed, options.requests, {}, {}};
    if (options.progress) {
      extent.progress = [&](const std::string& doing) {
        options.progress(said(choice) + ": " + doing);
      };
    }
    if (options.every_request) extent.every_request_days = options.every_request_days;
    Study study(quorum, extent, std::move(requests));
    QUORATE_TRY(ChoiceReport choice_report, study.run());
    choice_report.shares = share_figures(quorum, {report.years, report.seeds, options.first_seed});
    for (const std::string& surprise : study.surprises()) {
      report.notes.push_back(said(choice) + ": " + surprise + ".");
    }
    report.choices.push_back(std::move(choice_report));
  }
  report.lessons = lessons(scenario, report.choices);
  report.answer = answer(scenario, report.choices.front());
  return report;
}

Result<std::string> story(const Scenario& scenario, const StoryOptions& options) {
  const Quorum quorum =
      quorum_of(scenario, {scenario.threshold, static_cast<std::uint16_t>(scenario.nodes.size())});
  QUORATE_TRY(Requests requests, Requests::make(quorum, options.seed));
  return Story(scenario, quorum, std::move(requests)).tell(options);
}

}  // namespace quorate::sim::availability

#include "client/cli/revoke/repeat.h"

#include <algorithm>
#include <thread>
#include <utility>

namespace quorate::cli {
namespace {

class NewsOnly final : public Observer {
 public:
  explicit NewsOnly(const Console& console) : console_(console) {}

  void next_round() { before_ = std::exchange(now_, {}); }
  // Whether the round before did not say this.
  bool is_news(std::string_view line) const {
    now_.emplace(line);
    return !before_.contains(std::string(line));
  }

  void progress(std::string_view /*line*/) const override {}
  void note(std::string_view line) const override {
    if (is_news(line)) console_.note(line);
  }
  void warn(std::string_view line) const override {
    if (is_news(line)) console_.warn(line);
  }
  void explain(const CommandError& error) const override {
    if (is_news(error.what)) console_.explain(error);
  }
  void unknown_at(const driver::Unknown& unknown) const override { console_.unknown_at(unknown); }
  CommandResult<Done> confirm(const Question& question) const override {
    return console_.confirm(question);
  }

 private:
  const Console& console_;
  std::set<std::string> before_;
  mutable std::set<std::string> now_;
};

// Each round has a new client, so that it meets a changed roster and nodes that are back.
CommandResult<Done> renew_once(const RevokeParams& params, const Common& common,
                               const Console& console, const NewsOnly& news) {
  QUORATE_TRY(Client client, Client::open(common, news));
  QUORATE_TRY(const Revocation done, revoke(client, params));
  const std::string state = done.failure ? done.failure->what : std::to_string(done.list.number);
  const bool has_changed = news.is_news(state);
  if (has_changed || done.signature || std::ranges::any_of(done.crls, &WrittenCrl::is_new))
    print_revocation(console, done);
  return Done{};
}

}  // namespace

CommandResult<Exit> repeat_renewal(const RevokeParams& params, std::chrono::seconds pause,
                                   const Common& common, const Console& console) {
  QUORATE_CHECK(Client::open(common, console));
  NewsOnly news(console);
  for (;; std::this_thread::sleep_for(pause)) {
    if (const auto done = renew_once(params, common, console, news); !done)
      news.explain(done.error());
    news.next_round();
  }
}

}  // namespace quorate::cli

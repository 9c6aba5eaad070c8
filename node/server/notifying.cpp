#include <algorithm>
#include <cctype>

#include <spdlog/spdlog.h>

#include "node/server/clocks.h"
#include "node/server/rsa_signer.h"
#include "node/server/running_node.h"
#include "node/server/waiting_folder.h"
#include "proto/ceremony/format.h"

namespace quorate::node {
namespace {

// For a command that somebody copies into a shell.
std::string as_shell_word(const std::string& text) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '/' || c == '.' || c == '-' || c == '_';
  };
  if (std::ranges::all_of(text, is_plain)) return text;
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

}  // namespace

void RunningNode::log_notification(const notify::Event& event, const notify::Outcome& outcome) {
  if (outcome.failure.empty()) {
    spdlog::info("on_waiting ran for {}", event.id);
  } else {
    spdlog::warn("on_waiting for {} {}{}{}", event.id, outcome.failure,
                 outcome.output.empty() ? "" : "; it printed: ", outcome.output);
  }
}

void RunningNode::take_words() {
  const Status taken = WaitingFolder(options_.directory).take_words([this](ceremony::Ask step) {
    return ask_self(std::move(step), read_clocks());
  });
  if (!taken) spdlog::warn("{}", taken.error().message);
  show_waiting();
  say_alarms();
}

void RunningNode::show_waiting(Notify of_new) {
  if (replica_ && !is_serving_) return;  // follow_database() makes up for it
  const WaitingFolder waiting(options_.directory);
  const Status shown = waiting.show(*store_, keys_->identity.public_key(), config_.name);
  if (!shown)
    spdlog::warn("can't update the list of ceremonies that wait for the operator: {}",
                 shown.error().message);
  const std::vector<ceremony::Id> ids = waiting.ids();
  if (of_new == Notify::no) notified_.insert(ids.begin(), ids.end());
  notify_of_ceremonies(ids);
}

// A replica that refuses reads nothing beside its turns: its database is away, or not to be believed.
// That also holds back what a node on SQLite does at its start, so that no word is spent on a refusal.
void RunningNode::follow_database(bool serves) {
  if (!replica_) return;
  say_alarms();
  const bool has_returned = !std::exchange(is_serving_, serves) && serves;
  if (!has_returned) return follow_replicas();
  (void)core_->take_news_of_roots();
  note_roots(read_clocks());
  if (std::exchange(has_served_, true)) return show_waiting();
  check_rsa_shares(*rsa_, *core_, *custody_);
  take_words();
}

// The replica that took a proposal has told the operator of it.
void RunningNode::follow_replicas() {
  if (!is_serving_ || !core_->take_news_of_roots()) return;
  note_roots(read_clocks());
  show_waiting(Notify::no);
}

void RunningNode::notify_of_letters() {
  for (const inbox::Letter& letter : core_->take_new_letters()) {
    const status::Waiting shown = waiting_of(letter, ShowNames::yes);
    notifier_.send({.kind = notify::Event::Kind::approval,
                    .quorum = config_.quorum,
                    .node = config_.name,
                    .id = shown.request,
                    .requester = letter.requester,
                    .what = letter.what,
                    .root = letter.root,
                    .may_approve = letter.may_approve,
                    .until_s = letter.not_after,
                    .command = shown.command()});
  }
}

// By the folder, because `quorate-node accept` finds a ceremony only there.
void RunningNode::notify_of_ceremonies(const std::vector<ceremony::Id>& ids) {
  const std::set<ceremony::Id> before = std::exchange(notified_, {ids.begin(), ids.end()});
  if (core_->config().on_waiting.empty() || std::ranges::includes(before, notified_)) return;
  const Answer self = ask_self(Describe{}, read_clocks());
  const auto* const description = std::get_if<Description>(&self);
  if (description == nullptr) return;
  std::error_code ignored;  // the path as it was typed is the next best
  const std::filesystem::path whole = std::filesystem::canonical(options_.directory, ignored);
  const std::string directory = as_shell_word(whole.empty() ? options_.directory : whole);
  for (const ceremony::Waiting& one : description->waiting) {
    if (before.contains(one.id) || !notified_.contains(one.id)) continue;
    const std::string id = ceremony::short_id(one.id);
    notifier_.send({.kind = notify::Event::Kind::ceremony,
                    .quorum = config_.quorum,
                    .node = config_.name,
                    .id = id,
                    .what = one.what,
                    .root = one.root,
                    .may_approve = {config_.operator_name},
                    .until_s = one.not_after,
                    .command = "quorate-node accept " + directory + " " + id + " --key KEY"});
  }
}

}  // namespace quorate::node

#include <spdlog/spdlog.h>
#include <boost/asio/post.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/server/clocks.h"
#include "node/server/running_node.h"
#include "node/server/system.h"
#include "node/server/waiting_folder.h"
#include "platform/text/joined.h"
#include "proto/encoding/sha256.h"
#include "proto/wire/node_card.h"

namespace quorate::node {
namespace {

Status keep_card_file(const std::filesystem::path& file, const layout::Signed& own) {
  QUORATE_TRY(const std::string text, card::format(own));
  if (const Result<std::string> before = read_text(file); before && *before == text) return Done{};
  return write_replacing(file, text, 0644);
}

void log_what_was_read(const folder::Folder& read) {
  for (const oidc::Issuer& issuer : read.policy.issuers) {
    const auto keys = read.policy.pinned_keys.find(issuer.name);
    if (keys == read.policy.pinned_keys.end()) continue;
    spdlog::info("provider {}: keys pinned in {}, SHA-256 {}", issuer.name, issuer.keys_file,
                 to_hex(layout::sha256({bytes_of(keys->second)})));
  }
  for (const std::string& warning : read.warnings) spdlog::warn("{}", printable(warning));
}

}  // namespace

// Each thread takes its step in turn, and each keeps the order, so reloads never overtake each other.
// The log and the report come last: whoever reads either finds the change in force at the sockets too.
void RunningNode::reload() {
  const auto finish = [this](const Loaded& loaded) {
    publish(loaded);
    for (const std::string& line : loaded.changes) spdlog::info("{}", line);
    if (!loaded.report.needs_restart.empty()) {
      spdlog::warn("these keys of node.toml keep their old values until a restart: {}",
                   joined(loaded.report.needs_restart));
    }
    if (loaded.report.error.empty()) {
      spdlog::info("policy.toml is in force, with node.toml and {} files of people.d and policy.d",
                   loaded.drop_ins);
    } else {
      spdlog::error(
          "policy.toml is not loaded, nor is any other file, so the previous policy stays in "
          "force: {}",
          loaded.report.error);
    }
  };
  const auto at_sockets = [this, finish](const Loaded& loaded) {
    admit(loaded.admission);
    boost::asio::post(files_, std::bind_front(finish, loaded));
  };
  boost::asio::post(files_, [this, at_sockets] {
    Result<folder::Folder> read = folder::load(options_.directory);
    recording::PolicyTexts texts;
    if (options_.record) texts = texts_of(options_.directory, read);
    worker_->post([this, at_sockets, read = std::move(read), texts = std::move(texts)]() mutable {
      // `accept` sends SIGHUP too. A reload makes this replica's files the node's, and they may be
      // older than those of the others.
      if (replica_ && read && read->digest == report_.digest &&
          WaitingFolder(options_.directory).has_words()) {
        return take_words();
      }
      boost::asio::post(io_, std::bind_front(at_sockets, hand_to_core(std::move(read), texts)));
      worker_->retry_parked();
      take_words();
    });
  });
}

RunningNode::Loaded RunningNode::hand_to_core(Result<folder::Folder> read,
                                              const recording::PolicyTexts& texts) {
  const Now now = read_clocks();
  if (recorder_.is_on()) recorder_.reload({now, texts});
  Result<std::vector<std::string>> needs_restart =
      core_->reload_all(read ? Result<NodeFiles>(NodeFiles{std::move(read->config), read->policy})
                             : Unexpected(read.error()),
                        now);
  if (read && needs_restart) return note_loaded(*read, *std::move(needs_restart), now);
  ++report_.count;
  report_.at_ms = now.wall_ms;
  report_.error = (read ? needs_restart.error() : read.error()).message;
  notifier_.use(core_->config().on_waiting);
  return {report_, core_->admission(), core_->own_card()};
}

// Once the core has taken the files, at the start too.
RunningNode::Loaded RunningNode::note_loaded(const folder::Folder& read,
                                             std::vector<std::string> needs_restart,
                                             const Now& now) {
  log_what_was_read(read);
  health_.note_restart(needs_restart);
  notifier_.use(core_->config().on_waiting);
  report_ = {folder::this_process(),  report_.count + 1, now.wall_ms, read.digest, "",
             std::move(needs_restart)};
  Loaded loaded{report_, core_->admission(), core_->own_card()};
  for (const auto& [path, text] : read.texts) {
    if (path.find('/') != std::string::npos && path != folder::people_folder) ++loaded.drop_ins;
  }
  const Inventory before =
      std::exchange(inventory_, inventory_of(core_->config(), read.policy.policy));
  loaded.changes = format_changes(before, inventory_);
  return loaded;
}

void RunningNode::admit(Admission admission) {
  admission_ = std::move(admission);
  if (!server_) return;
  server_->admit_guests(admission_.admits_guests ? server::AdmitGuests::yes
                                                 : server::AdmitGuests::no);
  server_->recheck_clients();
}

// A node whose folder takes no writes still runs, and says so in its health.
void RunningNode::publish(const Loaded& loaded) const {
  if (loaded.card) {
    if (const Status kept = keep_card_file(options_.directory / "card", *loaded.card); !kept)
      spdlog::warn("can't update the node's card: {}", kept.error().message);
  }
  if (const Status written = folder::write_reload_report(options_.directory, loaded.report);
      !written) {
    spdlog::warn("can't write the report of this load: {}", written.error().message);
  }
}

}  // namespace quorate::node

// The process of a running node: what run() is made of.
//
// Four threads meet here. Sockets, timers and signals are on that of `io_`. The core, and whatever
// touches it, is on the worker's. The node's files are read and written on that of `files_`, so
// that a reload holds up no signature. The notifier runs the operator's program on its own.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <set>

#include "crypto/base/system_entropy.h"
#include "node/core/core.h"
#include "node/server/acme_driver.h"
#include "node/server/database.h"
#include "node/server/directory.h"
#include "node/server/health_watch.h"
#include "node/server/log.h"
#include "node/server/log_messages.h"
#include "node/server/maintenance_driver.h"
#include "node/server/notifier.h"
#include "node/server/page_server.h"
#include "node/server/recorder.h"
#include "node/server/rsa_queue.h"
#include "node/server/run.h"
#include "node/server/server.h"
#include "node/server/status_page.h"
#include "node/server/test_modes.h"
#include "node/server/worker.h"
#include "node/setup/folder.h"
#include "node/setup/known_file.h"
#include "proto/io/provider_requests.h"

namespace quorate::node {

class RunningNode {
 public:
  explicit RunningNode(const RunOptions& options);

  Status run();

 private:
  // What came of loading the files, on its way from the core to the sockets and to the folder.
  struct Loaded {
    setup::ReloadReport report;
    Admission admission;
    std::optional<encoding::Signed> card;
    std::size_t drop_ins = 0;
    std::vector<std::string> changes{};
  };

  // run.cpp: from the start to the stop.
  Status become_replica();
  Status await_database(const std::function<Status()>& attempt);
  Status open_custody();
  Result<bool> try_custody(Complaint& complaint);
  bool has_lost_database();
  Status wait_out(Code passing, const std::function<Status()>& attempt);
  Status start_core();
  Status start_worker();
  server::Service& service();
  Status listen();
  void close_shares();
  void keep_time();
  void watch_signals();
  void stop();
  Status stop_core();

  // running_node.cpp: answers and the status page.
  std::vector<std::optional<wire::v1::Answer>> answer(
      std::span<const server::Worker::IncomingCall> calls);
  wire::v1::Answer send_off(const server::Worker::IncomingCall& incoming, Answer response,
                            const Now& now, std::uint64_t took_us);
  Answer call_self(Call body, const Now& now);
  std::vector<Bytes> root_records();
  void note_roots(const Now& now);
  void log_alarms();
  void on_fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer);
  void log_unknown_client(const ed25519::Point& key, const boost::asio::ip::address& from,
                          server::UnknownClient stranger);
  void open_status_page();
  std::string obstacle() const;

  // running_node.cpp, in the order of a reload.
  void reload();
  Loaded hand_to_core(Result<setup::Folder> read, const recording::PolicyTexts& texts);
  Loaded note_loaded(const setup::Folder& read, std::vector<std::string> needs_restart,
                     const Now& now);
  void admit(Admission admission);
  void publish(const Loaded& loaded) const;

  // running_node.cpp: what waits for people.
  static void log_notification(const server::Notification& event,
                               const server::NotifyOutcome& outcome);
  void update_known_file();
  void take_decisions();
  enum class Notify { no, yes };
  void show_waiting(Notify of_new = Notify::yes);
  void follow_database(bool serves);
  void follow_replicas();
  void admit_shared_clients();
  void notify_of_pending();
  void notify_of_ceremonies(const std::vector<ceremony::Id>& ids);

  const RunOptions options_;
  boost::asio::io_context io_;
  boost::asio::signal_set signals_;
  SystemEntropy entropy_;
  config::NodeConfig config_;                // as at the start; the core has the one in force
  std::optional<replication::Own> replica_;  // none on SQLite
  OpenFile folder_lock_;                     // of a replica
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<custody::Backend> backend_;
  std::unique_ptr<custody::Custody> custody_;
  std::optional<Keys> keys_;
  std::optional<server::BatchThreads> threads_;
  std::unique_ptr<Core> core_;
  server::Notifier notifier_;

  // On the worker's thread, as the core is.
  Recorder recorder_;
  HealthWatch health_{io_, notifier_};
  MaintenanceDriver maintenance_{io_};
  StatusPage status_page_;
  AcmeDriver acme_{io_, recorder_, status_page_};
  setup::ReloadReport report_;
  setup::Known known_ = setup::read_known(options_.directory);
  Inventory inventory_;
  std::set<ceremony::Id> notified_;
  UnknownClientLog guest_log_;           // of their refused ID tokens
  std::uint64_t admitted_revision_ = 0;  // Core::changes_revision() that the sockets know
  bool is_serving_ = false;              // of a replica: at the last look at its health
  bool has_served_ = false;              // at any

  std::optional<PendingPartials> owed_partials_;
  std::optional<server::RsaQueue> rsa_;  // outlives the worker, whose replies come through it
  std::unique_ptr<server::Worker> worker_;
  std::unique_ptr<io::Fetcher> fetcher_;
  boost::asio::thread_pool files_{1};

  // On the thread of `io_`.
  boost::asio::steady_timer closing_{io_};  // of shares
  boost::asio::steady_timer idle_{io_};
  Admission admission_;
  UnknownClientLog unknown_client_log_;
  std::unique_ptr<server::FallbackService> fallback_;
  std::unique_ptr<server::RudeService> rude_;  // almost always none
  std::unique_ptr<server::Server> server_;
  std::optional<PageServer> page_server_;
  Status page_outcome_ = Done{};
  bool is_stopping_ = false;
};

}  // namespace quorate::node

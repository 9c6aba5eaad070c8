// Keeps one client home up to date, on a thread of its own, with the operations that commands use:
// it pins and follows roots, follows the nodes' cards, carries hand-overs, fetches chains and
// revocation lists, stores proofs against liars, and renews the front end's certificate. No order
// waits for any of it.

#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <thread>

#include "client/acme/core.h"
#include "client/acme/server/check.h"
#include "client/acme/server/own_certificate.h"
#include "client/status/report.h"

namespace quorate::front_end {

struct ManagedRoot {
  ceremony::EpochRecord record;
  std::set<frost::Identifier> blamed;
  Root root;
};

// What one pass found.
struct HomeUpdate {
  home::Roster roster;
  std::vector<ManagedRoot> roots;  // those that are pinned
  status::Overview seen;           // roots, nodes and causes
};

// A signature during which a node lied.
struct Misbehavior {
  ceremony::EpochRecord record;
  std::vector<signing::NodeReport> nodes;
};

class HomeRefresher final : operations::Observer {
 public:
  struct Certifying {
    Source source;
    std::string host;
    std::filesystem::path file;
    std::optional<OwnCertificate> certificate;  // which serves
  };
  struct Duties {
    std::filesystem::path home;
    std::vector<std::string> roots;
    std::optional<Certifying> certifying = {};
    std::vector<Trial> trials = {};
  };
  // Called on its thread.
  struct Listener {
    std::function<void(HomeUpdate)> seen;  // after each pass, also one that found nothing
    std::function<void(ListsFetched)> lists;
    std::function<void(Result<OwnCertificate>)> certified;
    std::function<void(const Log&)> log;
  };

  HomeRefresher(Duties duties, Listener listener);
  ~HomeRefresher() override;  // waits for the question that is under way
  HomeRefresher(const HomeRefresher&) = delete;
  HomeRefresher& operator=(const HomeRefresher&) = delete;

  // From any thread. `roots`: something hints at a change. `all`: chains and lists, too.
  enum class Wanted { roots, all };
  void hurry(Wanted wanted);
  void keep(Misbehavior lie);

 private:
  struct Pass {
    bool is_hurried = false;
    bool wants_all = false;
    std::vector<Misbehavior> lies = {};
  };
  using Client = operations::Client;
  template <typename T>
  using CommandResult = operations::CommandResult<T>;

  void run();
  bool make_pass(const Pass& pass);  // whether all was well
  HomeUpdate at_node(Client& client, rpc::NodeConnections& quorum, bool wants_chains);
  std::vector<std::string> try_orders(rpc::NodeConnections& quorum, status::StatusReport& report);
  CommandResult<ManagedRoot> managed_root(Client& client, const status::RootStatus& root);
  CommandResult<Done> fetch_chain(Client& client, const ceremony::EpochRecord& record);
  CommandResult<Done> fetch_lists(Client& client);
  void certify(Client& client, bool is_urgent);
  void log_line(Log::Level level, std::string_view line) const;

  void progress(std::string_view /*line*/) const override {}
  void note(std::string_view line) const override { log_line(Log::Level::info, line); }
  void warn(std::string_view line) const override { log_line(Log::Level::warning, line); }
  void explain(const operations::CommandError& error) const override;
  CommandResult<Done> confirm(const operations::Question& question) const override;

  Duties duties_;
  const Listener listener_;
  struct CachedChain {
    std::vector<Bytes> sent;
    std::uint64_t ends_s = 0;
  };
  std::map<ByteArray<32>, CachedChain> chains_;    // by root id
  std::optional<std::uint64_t> refused_since_ms_;  // its certificate
  std::uint64_t certify_at_ms_ = 0;
  std::uint64_t try_at_ms_ = 0;
  mutable std::map<std::string, std::uint64_t>
      logged_at_ms_;  // so that a lasting fault fills no log

  std::atomic<bool> is_stopping_{false};
  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  Pass next_;
  std::thread thread_;
};

}  // namespace quorate::front_end

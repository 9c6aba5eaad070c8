#include "client/acme/server/front_end.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>
#include <vector>

#include "client/acme/server/quorum_links.h"
#include "client/acme/status.h"
#include "client/operations/base/client.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "platform/net/listen.h"
#include "platform/net/server.h"
#include "platform/os/clock.h"
#include "proto/io/status_endpoint.h"
#include "proto/statement/statement.h"
#include "version.h"

namespace quorate::front_end {

// The core on a thread of its own, so that no socket waits for the disk. Whatever comes while it
// syncs goes in as one batch, and shares the next sync.

class CoreThread {
 public:
  // Both are called on this thread. WakeAt is performed here, and not passed on.
  using Perform = std::function<void(std::vector<Action>)>;
  using SnapshotCallback = std::function<void(Snapshot)>;

  CoreThread(Config config, std::unique_ptr<Store> store, Perform perform);
  ~CoreThread();  // what still waits is dropped
  CoreThread(const CoreThread&) = delete;
  CoreThread& operator=(const CoreThread&) = delete;

  // Until then events wait: the first batch takes up old work, and should find the roots known.
  void start();
  // From any thread. The queue is bounded by the connections, and by what the core has asked for.
  void post_event(Event event);
  void request_snapshot(SnapshotCallback on_snapshot);

 private:
  void run();

  const std::unique_ptr<Store> store_;
  SystemEntropy entropy_;
  Core core_;
  const Perform perform_;
  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::vector<Event> events_;
  std::vector<SnapshotCallback> polls_;
  bool is_stopping_ = false;
  std::thread thread_;
};

namespace {

namespace asio = boost::asio;
namespace fs = std::filesystem;

bool is_same(const Root& root, const Root& other) {
  const auto is_same_member = [](const Member& a, const Member& b) {
    return a.name == b.name && a.key == b.key && a.answers == b.answers;
  };
  return root.id == other.id && root.threshold == other.threshold && root.chain == other.chain &&
         std::ranges::equal(root.members, other.members, is_same_member);
}

// `[::]` means every address, also on a machine without IPv6.
Result<net::Endpoint> endpoint_for(asio::io_context& io, const settings::Address& address) {
  boost::system::error_code no_ipv6;
  if (address.host == "::") asio::ip::tcp::socket(io).open(asio::ip::tcp::v6(), no_ipv6);
  return net::resolve(no_ipv6 ? "0.0.0.0" : address.host, address.port);
}

}  // namespace

// One client home, with the roots that name it.
struct ManagedHome {
  HomeRefresher::Duties duties;
  std::optional<HomeUpdate> last_update = {};  // the last
  std::unique_ptr<QuorumLinks> links = {};
  std::unique_ptr<HomeRefresher> refresher = {};
};

class FrontEnd::Parts final : public net::Service {
 public:
  Parts(asio::io_context& io, Config config, fs::path folder, Listener listener)
      : io_(io),
        config_(std::move(config)),
        folder_(std::move(folder)),
        listener_(std::move(listener)) {}

  Status open();
  void refresh();
  void stop(std::function<void()> stopped);

  void answer(net::Request request, Reply reply) override {
    replies_.emplace(++http_calls_, std::move(reply));
    core_->post_event(Requested{http_calls_, std::move(request)});
  }
  net::Answer refusal(unsigned status, const std::string& reason) override {
    const std::string type = status < 500 ? "malformed" : "serverInternal";
    const nlohmann::json problem = {{"type", "urn:ietf:params:acme:error:" + type},
                                    {"detail", printable(reason)},
                                    {"status", status}};
    return {status, "application/problem+json", problem.dump(), {}};
  }

 private:
  void find_homes();
  Status find_certificate();
  Status open_links(ManagedHome& home);
  void start_refresher(ManagedHome& home);
  Status open_page();
  void listen_when_ready();
  void on_home_update(ManagedHome& home, HomeUpdate update);
  void on_certificate(Result<OwnCertificate> own);
  void on_event(Event event);
  status::Overview overview(const Snapshot& snapshot) const;

  void perform(Respond& action) {
    if (auto reply = replies_.extract(action.http_call)) reply.mapped()(std::move(action.answer));
  }
  void perform(const RequestStamp& action) { home_of(action.root).links->perform(action); }
  void perform(const RequestValidation& action) { home_of(action.root).links->perform(action); }
  void perform(RequestSignature& action) {
    QuorumLinks& links = *home_of(action.root).links;
    links.perform(std::move(action));
  }
  void perform(const FetchLists& action) {
    home_of(action.root).refresher->hurry(HomeRefresher::Wanted::all);
  }
  void perform(const WakeAt& /*action*/) {}
  void perform(const Log& action) { listener_.log(action); }

  // A stored order may name a root that acme.toml has lost. Any home then says that it knows
  // nothing.
  ManagedHome& home_of(const std::string& root) {
    const auto found = std::ranges::find_if(homes_, [&](const ManagedHome& home) {
      return std::ranges::count(home.duties.roots, root) > 0;
    });
    return found == homes_.end() ? homes_.front() : *found;
  }

  asio::io_context& io_;
  const Config config_;
  const fs::path folder_;
  const Listener listener_;
  const std::uint64_t started_ms_ = unix_ms();
  net::Endpoint listen_endpoint_;
  std::optional<net::Tls> tls_;
  ShownCertificate shown_;
  status::Tally tally_;  // of signatures
  std::map<std::string, Root> announced_roots_;
  HttpCallId http_calls_ = 0;
  std::map<HttpCallId, Reply> replies_;
  bool is_started_ = false;
  bool may_listen_ = true;
  std::unique_ptr<io::Endpoint> page_;
  std::unique_ptr<net::Server> page_server_;
  std::unique_ptr<net::Server> server_;
  // Last, so that their threads end first.
  std::unique_ptr<CoreThread> core_;
  std::deque<ManagedHome> homes_;
};

Status FrontEnd::Parts::open() {
  QUORATE_TRY(listen_endpoint_, endpoint_for(io_, config_.listen));
  find_homes();
  QUORATE_CHECK(find_certificate());
  QUORATE_TRY(std::unique_ptr<Store> store, Store::open(folder_));
  core_ = std::make_unique<CoreThread>(config_, std::move(store), [this](std::vector<Action> all) {
    asio::post(io_, [this, actions = std::move(all)]() mutable {
      for (Action& action : actions)
        std::visit([this](auto& alternative) { this->perform(alternative); }, action);
    });
  });
  for (ManagedHome& home : homes_) QUORATE_CHECK(open_links(home));
  QUORATE_CHECK(open_page());
  for (ManagedHome& home : homes_) start_refresher(home);
  return Done{};
}

// Roots of one home share its connections: a node grants a client only eight.
void FrontEnd::Parts::find_homes() {
  for (const RootSettings& root : config_.roots) {
    const fs::path path = (folder_ / root.home / "").lexically_normal();
    const auto found = std::ranges::find_if(
        homes_, [&](const ManagedHome& home) { return home.duties.home == path; });
    ManagedHome& home =
        found != homes_.end() ? *found : homes_.emplace_back(ManagedHome{{path, {}}});
    home.duties.roots.push_back(root.name);
    if (root.leave_by_s) continue;
    for (const Profile& profile : config_.profiles) {
      for (const Source& source : profile.from) {
        if (source.root == root.name)
          home.duties.trials.push_back({source, profile.validity_s, profile.is_for_clients_too});
      }
    }
  }
}

Status FrontEnd::Parts::find_certificate() {
  if (const auto* files = std::get_if<TlsFiles>(&config_.tls)) {
    QUORATE_TRY(OwnCertificate own,
                read_own_certificate({folder_ / files->certificate, folder_ / files->key}));
    on_certificate(std::move(own));
  } else if (const auto* source = std::get_if<Source>(&config_.tls)) {
    HomeRefresher::Certifying duty{*source, config_.host, folder_ / own_certificate_file, {}};
    const Result<OwnCertificate> own = read_own_certificate({duty.file, duty.file});
    if (own && own->serves(config_.host, operations::now_s())) {
      duty.certificate = *own;
      on_certificate(own);
    }
    home_of(source->root).duties.certifying = std::move(duty);
  }
  return Done{};
}

Status FrontEnd::Parts::open_links(ManagedHome& home) {
  QuorumLinks::Listener listener{
      [this](Event event) { on_event(std::move(event)); },
      [&home] { home.refresher->hurry(HomeRefresher::Wanted::roots); },
      [&home](Misbehavior lie) { home.refresher->keep(std::move(lie)); }};
  QUORATE_TRY(home.links, QuorumLinks::open(io_, home.duties.home, std::move(listener)));
  return Done{};
}

void FrontEnd::Parts::start_refresher(ManagedHome& home) {
  HomeRefresher::Listener listener;
  listener.seen = [this, &home](HomeUpdate found) {
    asio::post(io_, [this, &home, home_update = std::move(found)]() mutable {
      on_home_update(home, std::move(home_update));
    });
  };
  listener.lists = [this](ListsFetched fetched) {
    // By way of the loop, so that it comes after the root.
    asio::post(io_, [this, lists = std::move(fetched)] { core_->post_event(lists); });
  };
  listener.certified = [this](Result<OwnCertificate> certificate) {
    asio::post(io_, [this, own = std::move(certificate)] { on_certificate(own); });
  };
  listener.log = listener_.log;
  home.refresher = std::make_unique<HomeRefresher>(home.duties, std::move(listener));
}

Status FrontEnd::Parts::open_page() {
  if (!config_.web) return Done{};
  using For = io::Endpoint::For;
  QUORATE_TRY(const net::Endpoint endpoint, endpoint_for(io_, config_.web->listen));
  const bool is_loopback = endpoint.address.address().is_loopback();
  if (!is_loopback && !config_.web->is_public) {
    return fail(Code::configuration, "[web] needs `public = true` to listen on " + endpoint.text() +
                                         ", which is not a loopback address");
  }
  page_ = std::make_unique<io::Endpoint>(
      [this](const io::Endpoint::OverviewCallback& respond) {
        core_->request_snapshot([this, respond](Snapshot current) {
          asio::post(
              io_, [this, respond, snapshot = std::move(current)] { respond(overview(snapshot)); });
        });
      },
      is_loopback ? For::loopback : For::anybody);
  QUORATE_TRY(page_server_, net::Server::open(io_, {endpoint.address}, *page_));
  listener_.log(
      {Log::Level::info, "status page on http://" + endpoint.text() + "/, metrics on /metrics"});
  return Done{};
}

void FrontEnd::Parts::listen_when_ready() {
  if (!is_started_ || !may_listen_) return;
  if (!tls_ && !std::holds_alternative<NoTls>(config_.tls)) return;
  may_listen_ = false;
  net::Settings where;
  where.listen = listen_endpoint_.address;
  where.tls = tls_;
  where.limits.connections = 2'048;  // each has some 100 KiB of buffers for TLS
  where.limits.header_bytes = std::size_t{16} * 1024;
  where.limits.body_bytes = body_limit;
  Result<std::unique_ptr<net::Server>> server = net::Server::open(io_, where, *this);
  if (!server) return listener_.listening(Unexpected(server.error()));
  server_ = *std::move(server);
  listener_.listening(listen_endpoint_.text());
}

void FrontEnd::Parts::on_home_update(ManagedHome& home, HomeUpdate update) {
  home.links->learn(update);
  for (const std::string& name : home.duties.roots) {
    const auto stored_root = std::ranges::find_if(
        update.roots, [&](const ManagedRoot& root) { return root.root.name == name; });
    const auto announced = announced_roots_.find(name);
    const bool is_found = stored_root != update.roots.end();
    if (!is_found && announced == announced_roots_.end()) continue;
    Root root = is_found ? stored_root->root : announced->second;
    // Of a root that this pass did not find, nobody is known to answer.
    for (Member& member : root.members) member.answers = member.answers && is_found;
    if (announced != announced_roots_.end() && is_same(announced->second, root)) continue;
    announced_roots_.insert_or_assign(name, root);
    core_->post_event(RootKnown{std::move(root)});
  }
  home.last_update = std::move(update);
  const auto is_heard = [](const ManagedHome& candidate) {
    return candidate.last_update.has_value();
  };
  if (is_started_ || !std::ranges::all_of(homes_, is_heard)) return;
  is_started_ = true;
  core_->start();
  listen_when_ready();
}

void FrontEnd::Parts::on_certificate(Result<OwnCertificate> own) {
  if (!own) {
    shown_.problem = own.error().message;
    return;
  }
  shown_ = {own->fields.validity, ""};
  tls_ = own->tls;
  listener_.log({Log::Level::info, "its own certificate is valid until " +
                                       statement::utc(own->fields.validity.valid_before)});
  if (server_) server_->replace(own->tls);
  listen_when_ready();
}

void FrontEnd::Parts::on_event(Event event) {
  if (std::holds_alternative<SignatureCreated>(event)) {
    tally_.count({unix_ms(), status::Outcome::allowed, "", "an order's signature"}, std::nullopt);
  } else if (const auto* failed = std::get_if<SigningFailed>(&event)) {
    const auto code = failed->nodes.empty() ? std::nullopt : code_of_number(failed->nodes[0].code);
    tally_.count({unix_ms(), status::Outcome::refused,
                  std::string(name(code.value_or(Code::too_few_nodes))), "an order's signature"},
                 std::nullopt);
  }
  core_->post_event(std::move(event));
}

status::Overview FrontEnd::Parts::overview(const Snapshot& snapshot) const {
  status::Overview all;
  all.name = config_.host;
  all.about = "ACME front end, " + config_.url + "/directory";
  all.version = std::string(version);
  all.now_ms = unix_ms();
  all.started_ms = started_ms_;
  all.tally = tally_;
  for (const ManagedHome& home : homes_) {
    if (!home.last_update) continue;
    const status::Overview& seen = home.last_update->seen;
    all.roots.insert(all.roots.end(), seen.roots.begin(), seen.roots.end());
    all.extras.causes.insert(all.extras.causes.end(), seen.extras.causes.begin(),
                             seen.extras.causes.end());
    for (status::Node node : seen.nodes) {
      // Two quorums may each have an alpha.
      if (homes_.size() > 1) node.name = home.duties.roots.front() + "/" + node.name;
      all.nodes.push_back(std::move(node));
    }
  }
  show(snapshot, shown_, all);
  return all;
}

void FrontEnd::Parts::refresh() {
  for (const ManagedHome& home : homes_) home.refresher->hurry(HomeRefresher::Wanted::all);
  const auto* files = std::get_if<TlsFiles>(&config_.tls);
  if (files == nullptr) return;
  Result<OwnCertificate> own =
      read_own_certificate({folder_ / files->certificate, folder_ / files->key});
  if (!own) {
    own.error().message = "keeping the current certificate: " + printable(own.error().message);
    listener_.log({Log::Level::error, own.error().message});
  }
  on_certificate(std::move(own));
}

void FrontEnd::Parts::stop(std::function<void()> stopped) {
  may_listen_ = false;
  if (server_) return server_->stop(std::move(stopped));
  stopped();
}

Result<std::unique_ptr<FrontEnd>> FrontEnd::open(asio::io_context& io, const Config& config,
                                                 const fs::path& folder, Listener listener) {
  auto parts = std::make_unique<Parts>(io, config, folder, std::move(listener));
  QUORATE_CHECK(parts->open());
  return std::unique_ptr<FrontEnd>(new FrontEnd(std::move(parts)));
}

FrontEnd::FrontEnd(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
FrontEnd::~FrontEnd() = default;

void FrontEnd::refresh() { parts_->refresh(); }
void FrontEnd::stop(std::function<void()> stopped) { parts_->stop(std::move(stopped)); }

CoreThread::CoreThread(Config config, std::unique_ptr<Store> store, Perform perform)
    : store_(std::move(store)),
      core_(std::move(config), *store_, entropy_),
      perform_(std::move(perform)) {}

CoreThread::~CoreThread() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void CoreThread::start() {
  thread_ = std::thread([this] { run(); });
}

void CoreThread::post_event(Event event) {
  {
    const std::lock_guard lock(mutex_);
    events_.push_back(std::move(event));
  }
  changed_.notify_one();
}

void CoreThread::request_snapshot(SnapshotCallback on_snapshot) {
  {
    const std::lock_guard lock(mutex_);
    polls_.push_back(std::move(on_snapshot));
  }
  changed_.notify_one();
}

void CoreThread::run() {
  constexpr std::uint64_t never = UINT64_MAX;
  constexpr std::uint64_t longest_sleep_ms = 60'000;
  std::uint64_t wake_ms = 0;
  for (;;) {
    std::unique_lock lock(mutex_);
    const std::uint64_t before_ms = rpc::NodeConnections::now_ms();
    const std::uint64_t sleep_ms =
        std::min(wake_ms - std::min(wake_ms, before_ms), longest_sleep_ms);
    changed_.wait_for(lock, std::chrono::milliseconds(sleep_ms),
                      [this] { return is_stopping_ || !events_.empty() || !polls_.empty(); });
    if (is_stopping_) return;
    std::vector<Event> events = std::exchange(events_, {});
    const std::vector<SnapshotCallback> callbacks = std::exchange(polls_, {});
    lock.unlock();

    const Time now{operations::now_s(), rpc::NodeConnections::now_ms()};
    if (now.steady_ms >= wake_ms) {
      wake_ms = never;
      events.emplace_back(Tick{});
    }
    if (!events.empty()) {
      std::vector<Action> actions = core_.handle(now, std::move(events));
      for (const Action& action : actions) {
        if (const auto* wake = std::get_if<WakeAt>(&action)) wake_ms = wake->steady_ms;
      }
      std::erase_if(actions,
                    [](const Action& action) { return std::holds_alternative<WakeAt>(action); });
      if (!actions.empty()) perform_(std::move(actions));
    }
    for (const SnapshotCallback& callback : callbacks) callback(core_.snapshot());
  }
}

}  // namespace quorate::front_end

#include "node/server/handshakes.h"

#include <boost/asio/post.hpp>
#include <set>
#include <utility>

#include "node/server/server.h"

namespace quorate::server {
namespace {

// How soon sockets that found no place are looked at again, unless a handshake ends before.
constexpr auto next_turn_after = std::chrono::milliseconds(10);

}  // namespace

struct Handshakes::Waiting {
  boost::asio::ip::tcp::socket socket;
  boost::asio::steady_timer deadline;
  Address address;
  Network network;
  bool has_sent = false;
  std::list<std::shared_ptr<Waiting>>::iterator queue_position{};
};

Handshakes::Handshakes(boost::asio::io_context& io, io::TlsContext context, HandshakeLimits limits,
                       io::Deadlines deadlines, Calls calls)
    : io_(io),
      context_(std::move(context)),
      limits_(limits),
      deadlines_(deadlines),
      calls_(std::move(calls)),
      retry_(io) {}

void Handshakes::add(boost::asio::ip::tcp::socket socket, const Address& from) {
  const Network network = network_of(from);
  Lane& lane = known_networks_.contains(network) ? known() : others();
  if (lane.waiting.size() >= limits_.waiting) {
    const std::size_t max_count = lane.waiting_counts.largest_count();
    remove(lane, **std::ranges::find_if(lane.waiting, [&](const auto& entry) {
             return lane.waiting_counts.of(entry->network) == max_count;
           }));
  }
  const auto added = std::make_shared<Waiting>(Waiting{
      std::move(socket), boost::asio::steady_timer(io_, deadlines_.handshake), from, network});
  added->queue_position = lane.waiting.insert(lane.waiting.end(), added);
  lane.waiting_counts.add(network);
  // The lane is its only owner, so where it is still there, this object is too.
  const std::weak_ptr<Waiting> weak = added;
  added->deadline.async_wait([&lane, weak](const boost::system::error_code&) {
    if (const auto late = weak.lock()) remove(lane, *late);
  });
  added->socket.async_wait(boost::asio::socket_base::wait_read,
                           [this, weak](const boost::system::error_code&) {
                             const auto ready = weak.lock();
                             if (!ready) return;
                             ready->has_sent = true;
                             schedule();
                           });
}

void Handshakes::remove(Lane& lane, Waiting& waiting) {
  lane.waiting_counts.remove(waiting.network);
  lane.waiting.erase(waiting.queue_position);
}

void Handshakes::know(const Address& address) {
  known_networks_.insert_or_assign(network_of(address), Clock::now());
  if (known_networks_.size() <= limits_.known_networks) return;
  known_networks_.erase(std::ranges::min_element(known_networks_, {},
                                                 [](const auto& entry) { return entry.second; }));
}

void Handshakes::close_all(const Error& error) {
  for (Lane& lane : lanes_) {
    while (!lane.waiting.empty()) remove(lane, *lane.waiting.front());
    for (const Running& handshake : lane.running) handshake.stream->close(error);
  }
  retry_.cancel();
}

void Handshakes::schedule() {
  if (waiting() == 0 || std::exchange(is_scheduled_, true)) return;
  boost::asio::post(io_, [this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) take_turn();
  });
}

void Handshakes::take_turn() {
  is_scheduled_ = false;
  if (begin_one(known())) {
    schedule();
    return;
  }
  const Clock::time_point now = Clock::now();
  const Clock::duration second = std::chrono::seconds(1);
  if (others_paid_until_ < now + second && begin_one(others())) {
    others_paid_until_ =
        std::max(others_paid_until_, now) + second / static_cast<Clock::rep>(limits_.others_per_s);
    schedule();
    return;
  }
  const auto has_ready = [](const Lane& lane) {
    return std::ranges::any_of(lane.waiting, [](const auto& entry) { return entry->has_sent; });
  };
  if (std::ranges::none_of(lanes_, has_ready)) return;
  retry_.expires_after(next_turn_after);
  retry_.async_wait([this, alive = std::weak_ptr(alive_)](const boost::system::error_code& stale) {
    if (!stale && !alive.expired()) schedule();
  });
}

bool Handshakes::begin_one(Lane& lane) {
  std::set<Network> full;
  for (auto it = lane.waiting.rbegin(); it != lane.waiting.rend(); ++it) {
    Waiting& next = **it;
    if (!next.has_sent || full.contains(next.network)) continue;
    if (lane.running_counts.of(next.network) >= limits_.per_network &&
        !free_capacity(lane, &next.network)) {
      full.insert(next.network);
      continue;
    }
    if (lane.running.size() >= limits_.running && !free_capacity(lane, nullptr)) return false;
    begin(lane, next);
    return true;
  }
  return false;
}

// Among the handshakes of one network, or with null among all.
bool Handshakes::free_capacity(Lane& lane, const Network* within) {
  const auto counts = [&](const Running& handshake) {
    return within == nullptr || handshake.network == *within;
  };
  auto leaving = std::ranges::find_if(lane.running, [&](const Running& handshake) {
    return counts(handshake) && *handshake.is_refused;
  });
  if (leaving == lane.running.end()) {
    leaving = std::ranges::find_if(lane.running, counts);
    if (leaving == lane.running.end() || Clock::now() - leaving->since < limits_.grace)
      return false;
  }
  leaving->stream->close({Code::busy, "too many handshakes are under way"});
  lane.running_counts.remove(leaving->network);
  lane.running.erase(leaving);
  return true;
}

void Handshakes::begin(Lane& lane, Waiting& waiting) {
  const auto is_refused = std::make_shared<bool>(false);
  const auto stream = io::TlsStream::make(std::move(waiting.socket), context_, deadlines_,
                                          [this, is_refused](const ed25519::Point& key) {
                                            Status verdict = calls_.check(key);
                                            *is_refused = !verdict;
                                            return verdict;
                                          });
  lane.running.push_back({waiting.network, Clock::now(), stream, is_refused});
  lane.running_counts.add(waiting.network);
  ++unended_;
  stream->handshake([this, &lane, stream, address = waiting.address](const Status& done) {
    --unended_;
    // Gone already, if it had to make room for another.
    if (lane.running.remove_if(
            [&](const Running& handshake) { return handshake.stream == stream; }) > 0)
      lane.running_counts.remove(network_of(address));
    schedule();
    calls_.ended(stream, address, done);
  });
  remove(lane, waiting);
}

void Guests::add(const std::shared_ptr<Connection>& connection) {
  const Network network = network_of(connection->address());
  free_capacity_for(connection->client(), network);
  guests_.push_back(
      std::make_shared<Guest>(Guest{connection, network, boost::asio::steady_timer(io_)}));
  counts_.add(network);
  close_at(guests_.back(), Clock::now() + limits_.lifetime);
}

void Guests::remove(const std::shared_ptr<Connection>& connection) {
  const auto found = std::ranges::find_if(
      guests_, [&](const auto& entry) { return entry->connection == connection; });
  if (found == guests_.end()) return;
  counts_.remove((*found)->network);
  guests_.erase(found);
}

void Guests::note_pass(const ed25519::Point& key, std::chrono::seconds lasts) {
  passes_.insert_or_assign(key, Clock::now() + lasts);
  if (passes_.size() <= limits_.passes) return;
  passes_.erase(
      std::ranges::min_element(passes_, {}, [](const auto& entry) { return entry.second; }));
}

bool Guests::has_pass(const ed25519::Point& key) const {
  const auto pass = passes_.find(key);
  return pass != passes_.end() && pass->second > Clock::now();
}

void Guests::free_capacity_for(const ed25519::Point& key, const Network& network) {
  const auto has_key = [&](const auto& entry) { return entry->connection->client() == key; };
  const bool is_key_full =
      static_cast<std::size_t>(std::ranges::count_if(guests_, has_key)) >= limits_.per_key;
  const bool is_network_full = counts_.of(network) >= limits_.per_network;
  if (!is_key_full && !is_network_full && guests_.size() < limits_.connections) return;

  std::shared_ptr<Connection> leaving;
  std::pair<bool, std::size_t> highest{false, 0};
  for (const auto& guest : guests_) {
    if (is_network_full ? guest->network != network : is_key_full && !has_key(guest)) continue;
    const std::pair rank{!has_pass(guest->connection->client()), counts_.of(guest->network)};
    if (rank <= highest) continue;
    highest = rank;
    leaving = guest->connection;
  }
  if (!leaving) return;
  leaving->close({Code::busy, "this guest had to make room for a newer one"});
  remove(leaving);
  ++displaced_;
  free_capacity_for(key, network);  // the key may have too many still
}

// The list is the guest's only owner, so where it is still there, this object is too.
void Guests::close_at(const std::shared_ptr<Guest>& guest, Clock::time_point end) {
  guest->lifetime_timer.expires_at(end);
  guest->lifetime_timer.async_wait(
      [this, weak = std::weak_ptr(guest)](const boost::system::error_code&) {
        const auto due = weak.lock();
        if (!due) return;
        const ed25519::Point& key = due->connection->client();
        if (has_pass(key)) {
          close_at(due, passes_.at(key));
        } else {
          due->connection->close(
              {Code::timed_out, "this guest's connection has reached its time limit"});
        }
      });
}

}  // namespace quorate::server

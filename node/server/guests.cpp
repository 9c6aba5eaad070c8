#include "node/server/guests.h"

#include <utility>

#include "node/server/connection.h"

namespace quorate::server {

void Guests::add(const std::shared_ptr<Connection>& connection) {
  const Network network = network_of(connection->address());
  make_room_for(connection->client(), network);
  guests_.push_back(
      std::make_shared<Guest>(Guest{connection, network, boost::asio::steady_timer(io_)}));
  counts_.add(network);
  close_at(guests_.back(), Clock::now() + limits_.life);
}

void Guests::remove(const std::shared_ptr<Connection>& connection) {
  const auto found =
      std::ranges::find_if(guests_, [&](const auto& one) { return one->connection == connection; });
  if (found == guests_.end()) return;
  counts_.remove((*found)->network);
  guests_.erase(found);
}

void Guests::note_pass(const ed25519::Point& key, std::chrono::seconds lasts) {
  passes_.insert_or_assign(key, Clock::now() + lasts);
  if (passes_.size() <= limits_.passes) return;
  passes_.erase(std::ranges::min_element(passes_, {}, [](const auto& one) { return one.second; }));
}

bool Guests::has_pass(const ed25519::Point& key) const {
  const auto pass = passes_.find(key);
  return pass != passes_.end() && pass->second > Clock::now();
}

void Guests::make_room_for(const ed25519::Point& key, const Network& network) {
  const auto has_key = [&](const auto& one) { return one->connection->client() == key; };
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
  make_room_for(key, network);  // the key may have too many still
}

// The list is the guest's only owner, so where it is still there, this object is too.
void Guests::close_at(const std::shared_ptr<Guest>& guest, Clock::time_point end) {
  guest->life.expires_at(end);
  guest->life.async_wait([this, weak = std::weak_ptr(guest)](const boost::system::error_code&) {
    const auto due = weak.lock();
    if (!due) return;
    const ed25519::Point& key = due->connection->client();
    if (has_pass(key)) {
      close_at(due, passes_.at(key));
    } else {
      due->connection->close({Code::timed_out, "a guest's time is over"});
    }
  });
}

}  // namespace quorate::server

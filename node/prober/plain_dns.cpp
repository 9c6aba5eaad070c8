#include "node/prober/plain_dns.h"

#include <array>

#include <arpa/nameser.h>
#include <poll.h>
#include <sodium.h>
#include <sys/socket.h>

#include "node/prober/socket.h"
#include "platform/text/lower_case.h"
#include "platform/text/split.h"
#include "proto/encoding/writer.h"

namespace quorate::prober {
namespace {

constexpr std::uint16_t recursion_desired = 0x0100;
// As long as libunbound waits for a server that it does not know. A slower one is then asked by libunbound.
constexpr std::uint32_t reply_timeout_ms = 376;

// Without EDNS, so that no answer comes in fragments.
Bytes packet_of(const probe::Query& query, std::uint16_t id, std::uint16_t flags) {
  layout::Writer out;
  out.u16(id).u16(flags).u16(1).u16(0).u16(0).u16(0);
  for (const std::string_view label : split(query.name, '.')) out.str(label);
  return out.u8(0).u16(static_cast<std::uint16_t>(query.type)).u16(ns_c_in).bytes();
}

std::optional<probe::Answer> answer_in(ns_msg& reply, const probe::Query& query) {
  ns_rr record{};
  const auto is_as_asked = [&](ns_sect section, int place) {
    return ns_parserr(&reply, section, place, &record) == 0 && record.rr_class == ns_c_in &&
           record.type == static_cast<std::uint16_t>(query.type) &&
           in_lower_case(record.name) == query.name;
  };
  if (ns_msg_getflag(reply, ns_f_qr) == 0 || ns_msg_getflag(reply, ns_f_opcode) != ns_o_query ||
      ns_msg_getflag(reply, ns_f_tc) != 0 || ns_msg_count(reply, ns_s_qd) != 1 ||
      !is_as_asked(ns_s_qd, 0))
    return std::nullopt;
  std::vector<ByteView> records;
  for (int place = 0; place < ns_msg_count(reply, ns_s_an); ++place) {
    if (!is_as_asked(ns_s_an, place)) return std::nullopt;
    records.emplace_back(record.rdata, record.rdlength);
  }
  // An empty answer without its zone's SOA may be a referral, and is left to libunbound.
  const bool is_denial = records.empty() && ns_parserr(&reply, ns_s_ns, 0, &record) == 0 &&
                         record.type == ns_t_soa &&
                         probe::is_within(query.name, in_lower_case(record.name));
  const int code = ns_msg_getflag(reply, ns_f_rcode);
  const bool is_plain =
      code == ns_r_noerror ? is_denial || !records.empty() : code == ns_r_nxdomain && is_denial;
  if (!is_plain) return std::nullopt;
  return probe::answer_of_records(query.type, records);
}

}  // namespace

std::optional<probe::Answer> ask_plainly(const probe::Query& query, const Deadline& deadline) {
  const probe::Zone* zone = nullptr;
  for (const probe::Zone& one : query.dns.zones) {
    if (probe::is_within(query.name, one.name) &&
        (zone == nullptr || probe::is_within(one.name, zone->name)))
      zone = &one;
  }
  const auto& servers = zone != nullptr ? zone->servers : query.dns.resolvers;
  if (servers.empty() || !query.dns.anchors.empty() || probe::is_within(query.name, "localhost"))
    return std::nullopt;
  const auto& server = servers[randombytes_uniform(static_cast<std::uint32_t>(servers.size()))];
  const auto id = static_cast<std::uint16_t>(randombytes_random());
  const Bytes packet = packet_of(query, id, zone != nullptr ? 0 : recursion_desired);
  // The kernel draws the port, and lets only the server's packets in. Only the first is read, so a forger
  // has one guess at the id.
  const OpenFile socket(::socket(server.address.size() == 16 ? AF_INET6 : AF_INET,
                                 SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket.number() < 0 || !connect_in_time(socket.number(), server, deadline) ||
      send(socket.number(), packet.data(), packet.size(), 0) < 0 ||
      !deadline.within(reply_timeout_ms).wait(socket.number(), POLLIN))
    return std::nullopt;
  std::array<std::uint8_t, NS_PACKETSZ + 1> bytes{};
  const ssize_t size = recv(socket.number(), bytes.data(), bytes.size(), 0);
  ns_msg reply{};
  if (size < NS_HFIXEDSZ || size > NS_PACKETSZ ||
      ns_initparse(bytes.data(), static_cast<int>(size), &reply) != 0 || ns_msg_id(reply) != id ||
      (zone != nullptr && ns_msg_getflag(reply, ns_f_aa) == 0))
    return std::nullopt;
  return answer_in(reply, query);
}

}  // namespace quorate::prober

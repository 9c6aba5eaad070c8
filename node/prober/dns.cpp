#include <arpa/nameser.h>
#include <poll.h>
#include <sodium.h>
#include <sys/socket.h>
#include <unbound.h>

#include <algorithm>
#include <array>
#include <mutex>
#include <optional>

#include "crypto/base/owned.h"
#include "node/prober/probes.h"
#include "platform/text/strings.h"
#include "proto/acme/probe.h"
#include "proto/encoding/layout.h"

namespace quorate::prober {

// One UDP exchange with a configured server. It costs far less than making a context of libunbound,
// and is all that most queries need. Each has its own socket and random id, and nothing is kept.

namespace {

constexpr int class_in = 1;
constexpr int no_error = 0;
constexpr int no_such_name = 3;

// libunbound writes to global variables while it makes, completes or deletes a context.
std::mutex contexts_mutex;

void delete_context(ub_ctx* context) {
  const std::lock_guard lock(contexts_mutex);
  ub_ctx_delete(context);
}

using DnsContext = Owned<ub_ctx, delete_context>;

Status accepted(int error, const char* subject) {
  if (error == 0) return Done{};
  return fail(Code::io, std::string("libunbound refuses ") + subject + ": " + ub_strerror(error));
}

Status set_dns_option(ub_ctx* context, const char* option, const std::string& value) {
  return accepted(ub_ctx_set_option(context, option, value.c_str()), option);
}

std::string server_text(const prober::Endpoint& server) {
  return address_text(server.address) + "@" + std::to_string(server.port);
}

Status set_servers(ub_ctx* context, const prober::Query& query) {
  for (const prober::Endpoint& resolver : query.dns.resolvers)
    QUORATE_CHECK(accepted(ub_ctx_set_fwd(context, server_text(resolver).c_str()), "a resolver"));
  if (query.dns.resolvers.empty()) {
    // Without a forwarder it would ask the root servers, for instance where a CNAME leads out of
    // the zones. So it gets one that it may not ask.
    const char* const nobody = "255.255.255.255";
    QUORATE_CHECK(accepted(ub_ctx_set_fwd(context, nobody), "a resolver"));
    QUORATE_CHECK(set_dns_option(context, "do-not-query-address:", nobody));
  }
  for (const Zone& zone : query.dns.zones) {
    for (const prober::Endpoint& server : zone.servers) {
      QUORATE_CHECK(accepted(
          ub_ctx_set_stub(context, zone.name.c_str(), server_text(server).c_str(), 0), "a zone"));
    }
  }
  for (const std::string& network : query.closed)
    QUORATE_CHECK(set_dns_option(context, "do-not-query-address:", network));
  return Done{};
}

Status set_anchors(ub_ctx* context, const DnsSettings& dns) {
  if (dns.anchors.empty()) return set_dns_option(context, "module-config:", "iterator");
  for (const std::string_view line : split(dns.anchors, '\n')) {
    if (line.empty()) continue;
    QUORATE_CHECK(accepted(ub_ctx_add_ta(context, std::string(line).c_str()), "an anchor"));
  }
  for (const std::string& zone : dns.unsigned_zones)
    QUORATE_CHECK(set_dns_option(context, "domain-insecure:", zone));
  return Done{};
}

// Built-in zones deny all names below `test`, `home.arpa` and others. The first removal also
// completes the context, which is where a wrong anchor shows.
Status remove_built_in_zones(ub_ctx* context, std::string_view name) {
  QUORATE_CHECK(accepted(ub_ctx_zone_remove(context, "test"), "the anchors or servers"));
  for (; !name.empty() && name != "localhost"; take_until(name, '.'))
    QUORATE_CHECK(accepted(ub_ctx_zone_remove(context, std::string(name).c_str()), "the name"));
  return Done{};
}

Status make_context(const prober::Query& query, DnsContext& owned_context) {
  static constexpr std::array<std::pair<const char*, const char*>, 10> options{{
      {"do-not-query-localhost:", "no"},  // the probe says what is closed
      {"qname-minimisation:", "no"},
      {"trust-anchor-signaling:", "no"},
      {"root-key-sentinel:", "no"},
      {"unblock-lan-zones:", "yes"},  // a hundred built-in reverse zones: a fifth of the time
      {"msg-cache-size:", "256k"},
      {"rrset-cache-size:", "256k"},
      {"key-cache-size:", "256k"},
      {"neg-cache-size:", "64k"},
      {"infra-cache-numhosts:", "256"},
  }};
  const std::lock_guard lock(contexts_mutex);
  owned_context.reset(ub_ctx_create());
  ub_ctx* const context = owned_context.get();
  if (context == nullptr) return fail(Code::io, "libunbound can't create a DNS resolver context");
  QUORATE_CHECK(accepted(ub_ctx_debugout(context, nullptr), "to be silent"));
  // Only a query on a thread of its own can be given up.
  QUORATE_CHECK(accepted(ub_ctx_async(context, 1), "a thread"));
  for (const auto& [option, value] : options) QUORATE_CHECK(set_dns_option(context, option, value));
  // A new context gives a server 376 ms, and drops what comes later. That is right only where there
  // is another to ask.
  const bool has_spare =
      query.dns.resolvers.size() > 1 || std::ranges::any_of(query.dns.zones, [](const Zone& zone) {
        return zone.servers.size() > 1;
      });
  QUORATE_CHECK(set_dns_option(context, "infra-cache-min-rtt:", has_spare ? "50" : "3000"));
  QUORATE_CHECK(set_servers(context, query));
  QUORATE_CHECK(set_anchors(context, query.dns));
  return remove_built_in_zones(context, query.name);
}

// libunbound passes a resolver's referral on as an empty answer, which would read as "no CAA
// records". A denial has a SOA or no NS records (RFC 2308, section 2.2).
bool is_referral(const ub_result& result) {
  if (result.rcode != no_error || result.havedata != 0) return false;
  ns_msg reply{};
  if (ns_initparse(static_cast<const std::uint8_t*>(result.answer_packet), result.answer_len,
                   &reply) != 0)
    return true;
  bool has_ns = false;
  for (int index = 0; index < ns_msg_count(reply, ns_s_ns); ++index) {
    ns_rr record{};
    if (ns_parserr(&reply, ns_s_ns, index, &record) != 0) return true;
    if (record.type == ns_t_soa) return false;
    has_ns = has_ns || record.type == ns_t_ns;
  }
  return has_ns;
}

struct Resolving {
  RecordType type;
  std::optional<prober::Answer> answer{};
};

void take_result(void* argument, int error, ub_result* raw_result) {
  Resolving& resolving = *static_cast<Resolving*>(argument);
  const Owned<ub_result, ub_resolve_free> result(raw_result);
  if (error == 0 && result->bogus != 0) {
    resolving.answer = prober::Failure::bogus;
  } else if (error != 0 || (result->rcode != no_error && result->rcode != no_such_name) ||
             is_referral(*result)) {
    resolving.answer = prober::Failure::dns;
  } else {
    std::vector<ByteView> records;
    for (std::size_t i = 0; result->data != nullptr && result->data[i] != nullptr; ++i)
      records.push_back(bytes_of({result->data[i], static_cast<std::size_t>(result->len[i])}));
    resolving.answer = answer_of_records(resolving.type, records);
  }
}

constexpr std::uint16_t recursion_desired = 0x0100;
// As long as libunbound waits for a server that it does not know. A slower one is then asked by
// libunbound.
constexpr std::uint32_t reply_timeout_ms = 376;

// Without EDNS, so that no answer comes in fragments.
Bytes packet_of(const prober::Query& query, std::uint16_t id, std::uint16_t flags) {
  encoding::Writer out;
  out.u16(id).u16(flags).u16(1).u16(0).u16(0).u16(0);
  for (const std::string_view label : split(query.name, '.')) out.str(label);
  return out.u8(0).u16(static_cast<std::uint16_t>(query.type)).u16(ns_c_in).bytes();
}

std::optional<prober::Answer> answer_in(ns_msg& reply, const prober::Query& query) {
  ns_rr record{};
  const auto matches_query = [&](ns_sect section, int index) {
    return ns_parserr(&reply, section, index, &record) == 0 && record.rr_class == ns_c_in &&
           record.type == static_cast<std::uint16_t>(query.type) &&
           in_lower_case(record.name) == query.name;
  };
  if (ns_msg_getflag(reply, ns_f_qr) == 0 || ns_msg_getflag(reply, ns_f_opcode) != ns_o_query ||
      ns_msg_getflag(reply, ns_f_tc) != 0 || ns_msg_count(reply, ns_s_qd) != 1 ||
      !matches_query(ns_s_qd, 0))
    return std::nullopt;
  std::vector<ByteView> records;
  for (int index = 0; index < ns_msg_count(reply, ns_s_an); ++index) {
    if (!matches_query(ns_s_an, index)) return std::nullopt;
    records.emplace_back(record.rdata, record.rdlength);
  }
  // An empty answer without its zone's SOA may be a referral, and is left to libunbound.
  const bool is_denial = records.empty() && ns_parserr(&reply, ns_s_ns, 0, &record) == 0 &&
                         record.type == ns_t_soa &&
                         is_within(query.name, in_lower_case(record.name));
  const int code = ns_msg_getflag(reply, ns_f_rcode);
  const bool is_plain =
      code == ns_r_noerror ? is_denial || !records.empty() : code == ns_r_nxdomain && is_denial;
  if (!is_plain) return std::nullopt;
  return answer_of_records(query.type, records);
}

// The records, or that there are none. Everything else is left to libunbound, by giving no answer:
// DNSSEC, aliases, delegations, truncation, errors, silence, and a packet that does not parse.
std::optional<prober::Answer> query_plainly(const prober::Query& query, const Deadline& deadline) {
  const Zone* zone = nullptr;
  for (const Zone& candidate : query.dns.zones) {
    if (is_within(query.name, candidate.name) &&
        (zone == nullptr || is_within(candidate.name, zone->name)))
      zone = &candidate;
  }
  const auto& servers = zone != nullptr ? zone->servers : query.dns.resolvers;
  if (servers.empty() || !query.dns.anchors.empty() || is_within(query.name, "localhost"))
    return std::nullopt;
  const auto& server = servers[randombytes_uniform(static_cast<std::uint32_t>(servers.size()))];
  const auto id = static_cast<std::uint16_t>(randombytes_random());
  const Bytes packet = packet_of(query, id, zone != nullptr ? 0 : recursion_desired);
  // The kernel draws the port, and lets only the server's packets in. Only the first is read, so a
  // forger has one guess at the id.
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

}  // namespace

Result<prober::Answer> perform(const prober::Query& query, const Deadline& deadline) {
  if (auto answer = query_plainly(query, deadline)) return *std::move(answer);
  if (deadline.is_over()) return prober::Answer(prober::Failure::timeout);
  Resolving resolving{query.type};
  DnsContext context;
  QUORATE_CHECK(make_context(query, context));
  QUORATE_CHECK(
      accepted(ub_resolve_async(context.get(), query.name.c_str(), static_cast<int>(query.type),
                                class_in, &resolving, take_result, nullptr),
               "the query"));
  while (!resolving.answer) {
    if (!deadline.wait(ub_fd(context.get()), POLLIN))
      return prober::Answer(prober::Failure::timeout);
    QUORATE_CHECK(accepted(ub_process(context.get()), "to give its answer"));
  }
  return *std::move(resolving.answer);
}

}  // namespace quorate::prober

#include "sim/scenarios/acme/oracle.h"

#include <algorithm>

#include "proto/statement/x509.h"

namespace quorate::sim::orders {
namespace {

// An order may be dated 120 s ahead, and lives 8 hours.
constexpr Time oldest_proof = 8 * hour + 120 * second;
constexpr unsigned max_redirects = 5;

bool is_in_zone(const std::string& name) {
  return name == zone || name.ends_with("." + std::string(zone));
}

}  // namespace

// Of the addresses that the simulated DNS gives, all others are special.
bool Oracle::is_in_reach(const Bytes& address) const {
  if (address.size() == 16) return address[0] == 0xfd && address[1] == 0x10;
  return address[0] == 10 || (address[0] == 192 && shape_.reaches_everywhere);
}

std::string Oracle::fault_of(const Validating& looking, const prober::Probe& sent) const {
  const bool is_address = looking.name.type == x509::NameType::address;
  const auto* const query = std::get_if<prober::Query>(&sent.what);
  if (query != nullptr && !is_in_zone(query->name))
    return "asks for " + query->name + ", which is outside the root's scope";
  if (query != nullptr && query->type == prober::RecordType::caa) return "";
  if (!is_address && !looking.is_cleared_by_caa) return "goes on, though CAA has not allowed it";
  if (query != nullptr) return "";

  const prober::Endpoint& to = *prober::destination(sent);
  const std::string connects = "connects to " + prober::address_text(to.address);
  if (!is_in_reach(to.address)) return connects + ", which is out of its reach";
  if (!looking.addresses.contains(to.address) && to.address != looking.name.value)
    return connects + ", which is no address of that name";
  const auto* const get = std::get_if<prober::Get>(&sent.what);
  if (to.port != (get != nullptr && !get->is_tls ? 80 : 443))
    return connects + " at port " + std::to_string(to.port);
  if (get == nullptr) return "";
  if (get->path != challenge_folder + looking.token) return "gets " + get->path;
  if (get->host != x509::text(looking.name) && !is_in_zone(get->host))
    return "gets a page of " + get->host + ", which is outside the root's scope";
  return looking.redirects > max_redirects ? "follows a sixth redirect" : "";
}

void Oracle::probe_sent(const Validating& looking, const prober::Probe& sent) {
  cluster_.count("probes");
  if (const std::string fault = fault_of(looking, sent); !fault.empty()) {
    cluster_.violate(
        "P16", cluster_.name_of(looking.node) + ", for " + x509::text(looking.name) + ", " + fault);
  }
}

void Oracle::reason_given(const std::string& actor, std::string_view reason) {
  if (reason.find(content_mark) != std::string_view::npos)
    cluster_.violate("P16", actor + " tells what a server sent: " + std::string(reason));
}

void Oracle::validation_ended(const Validating& looking, const acme::OrderParams& params) {
  orders_.try_emplace(looking.order, params);
  if (!looking.was_shown_proof) return;
  // A stated limit: a proof stays fresh longer, by as much as the clock was ahead.
  const std::uint64_t wall_ms = cluster_.node(looking.node).now().wall_ms;
  const Time ahead = (wall_ms - std::min(wall_ms, cluster_.world.true_ms())) * millisecond;
  shown_[{looking.order, looking.name_index, looking.node}] = cluster_.now() + ahead;
}

void Oracle::finalized(Party party, const acme::OrderId& order, const Subscriber& certified,
                       std::vector<x509::Name> names) {
  finalized_.emplace(certified.ssh_blob(),
                     Finalized{party, order, acme::in_order(std::move(names))});
}

bool Oracle::has_seen_all(Host host, const acme::OrderId& order) const {
  for (std::size_t index = 0; index < orders_.at(order).names.size(); ++index) {
    const auto found = shown_.find({order, index, host});
    if (found == shown_.end() || cluster_.now() > found->second + oldest_proof) return false;
  }
  return true;
}

std::string Oracle::fault_of(Host host, const statement::Statement& statement,
                             std::uint64_t epoch) const {
  const auto& leaf = std::get<x509::Leaf>(statement.body);
  const auto csr = finalized_.find(leaf.holder.key);
  if (csr == finalized_.end()) return "no account has asked for that key";
  const Finalized& by = csr->second;
  if (by.names != leaf.names) return "the CSR has " + x509::text(by.names);
  const auto order = orders_.find(by.order);
  if (order == orders_.end()) return "no node has looked for the order that the CSR is for";
  const acme::OrderParams& params = order->second;
  if (params.account != internet_.account_of(by.party).account())
    return party_name(by.party) + " has finalized the order of another account";
  if (params.names != leaf.names || params.opened != statement.not_before ||
      params.valid_before != leaf.validity.valid_before || params.usages != leaf.usages)
    return "the order that the CSR is for has other terms";
  if (!has_seen_all(host, by.order))
    return "it has not seen the proofs of " + party_name(by.party) + " within the order's life";
  std::size_t views = 0;
  for (const EpochRecord& record : cluster_.roots.at(root_name).epochs) {
    for (const Host other : record.members.epoch == epoch ? cluster_.members_of(record) : Hosts()) {
      if (shape_.is_key_stolen(other) || has_seen_all(other, by.order)) ++views;
    }
  }
  if (views >= shape_.views) return "";
  return "at most " + std::to_string(views) + " members can have signed that they saw the proofs";
}

void Oracle::partial_given(Host host, const node::SignCall& call) {
  const statement::Statement statement =
      statement::parse(statement::decode_request(call.request).value().statement).value();
  if (shape_.corrupt.contains(host) || !std::holds_alternative<x509::Leaf>(statement.body)) return;
  const auto csr = finalized_.find(std::get<x509::Leaf>(statement.body).holder.key);
  if (csr != finalized_.end() &&
      cluster_.must_refuse(host,
                           acme::requester_name(internet_.account_of(csr->second.party).account())))
    cluster_.violate("P17",
                     cluster_.name_of(host) + " signs for an ACME account that is on its list");
  if (const std::string fault = fault_of(host, statement, call.epoch); !fault.empty()) {
    cluster_.violate("P15", cluster_.name_of(host) + " signs for " +
                                statement::certified_names(statement) + ", but " + fault);
  }
}

void Oracle::certificate_signed(ByteView request, Bytes der) {
  const Bytes bytes = statement::decode_request(request).value().statement;
  const statement::Statement statement = statement::parse(bytes).value();
  const Bytes& key = std::get<x509::Leaf>(statement.body).holder.key;
  const auto csr = finalized_.find(key);
  if (csr == finalized_.end()) return;  // partial_given() has said so
  const std::string entry = statement::entry_value(statement.root_id, statement::request_id(bytes));
  Certificate& stored =
      certificates_.try_emplace(csr->second.order, Certificate{csr->second.party, key, entry, {}})
          .first->second;
  if (stored.entry != entry)
    cluster_.violate("P15", "an order for " + statement::certified_names(statement) +
                                " is signed twice, with two serials");
  stored.ders.push_back(std::move(der));
}

void Oracle::revocation_entered(const std::string& entry) {
  if (entered_.insert(entry).second) cluster_.count("revocations by ACME");
  if (!wanted_.contains(entry))
    cluster_.violate("P15",
                     "a certificate is revoked, though neither its account nor its key asked");
}

void Oracle::check_promised_revocations() {
  const auto is_missing = [&](const auto& one) {
    return !entered_.contains(one.first) &&
           one.second + certificate_life_s > cluster_.now_s() + day_s;
  };
  if (std::ranges::any_of(promised_, is_missing))
    cluster_.violate("P5", "a revocation request that the front end took has not reached the list");
}

}  // namespace quorate::sim::orders

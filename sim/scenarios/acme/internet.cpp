#include "sim/scenarios/acme/internet.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "crypto/base/invariant.h"
#include "sim/world/setting.h"

namespace quorate::sim::orders {
namespace {

using SiteKind = Site::Kind;

Bytes address_of(std::string_view text) { return x509::parse_name(text).value().value; }

std::vector<Site> draw_sites(Stream& stream, std::size_t nodes) {
  std::vector<Site> sites;
  const auto add = [&](const char* label, Party owner, SiteKind kind) -> Site& {
    const Bytes address{10, 0, 1, static_cast<std::uint8_t>(sites.size() + 1)};
    return sites.emplace_back(Site{label + ("." + std::string(zone)), address, owner, kind});
  };
  add("web", Party::alice, SiteKind::plain);
  add("shop", Party::alice, SiteKind::stateless);
  add("old", Party::alice, SiteKind::redirecting);
  add("api", Party::bob, SiteKind::dead_ipv6);
  add("db", Party::bob, SiteKind::plain);
  for (Site& site : sites) {
    const std::uint64_t lot = stream.below(20);
    if (lot < 4) site.caa = Site::Caa::allows;
    if (lot == 4 || lot == 5) site.caa = Site::Caa::pins_owner;
    if (lot == 6) site.caa = stream.chance(one_in(2)) ? Site::Caa::forbids : Site::Caa::fails;
    const bool is_hijacked = stream.chance(site.host.starts_with("web.") ? one_in(2) : one_in(8));
    if (is_hijacked) site.fooled.insert(stream.below(nodes));
    if (is_hijacked && stream.chance(one_in(4))) site.fooled.insert(stream.below(nodes));
    if (stream.chance(one_in(6))) site.flapping.insert(stream.below(nodes));
  }
  add("lair", Party::thief, SiteKind::plain);
  add("den", Party::thief, SiteKind::plain);
  add("barred", Party::thief, SiteKind::plain).caa = Site::Caa::forbids;
  add("murky", Party::thief, SiteKind::plain).caa = Site::Caa::fails;
  add("rebinding", Party::thief, SiteKind::rebinding);
  add("special", Party::thief, SiteKind::special);
  add("far", Party::thief, SiteKind::far);
  add("to-other-path", Party::thief, SiteKind::to_other_path);
  add("to-other-zone", Party::thief, SiteKind::to_other_zone);
  add("to-special", Party::thief, SiteKind::to_special);
  add("looping", Party::thief, SiteKind::looping);
  add("chatty", Party::thief, SiteKind::chatty);
  add("silent", Party::thief, SiteKind::silent);
  return sites;
}

std::string marked_host() { return content_mark + ("." + std::string(zone)); }

std::vector<Bytes> ipv6_records(SiteKind kind) {
  if (kind == SiteKind::dead_ipv6) return {address_of("fd10::1")};
  if (kind != SiteKind::special) return {};
  return {address_of("::1"), address_of("fe80::1"),
          Bytes{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 10, 0, 0, 1}};
}

// Empty where it does not redirect.
std::string location_for(SiteKind kind, const prober::Get& get) {
  if (kind == SiteKind::redirecting && !get.is_tls) return "https://" + get.host + get.path;
  if (kind == SiteKind::redirecting && get.host != marked_host())
    return "https://" + marked_host() + get.path;
  if (kind == SiteKind::to_other_path) return "/" + std::string(content_mark);
  if (kind == SiteKind::to_other_zone)
    return "http://" + std::string(content_mark) + ".elsewhere.example" + get.path;
  if (kind == SiteKind::to_special) return "http://" + marked_host() + get.path;
  return kind == SiteKind::looping ? get.path : "";
}

}  // namespace

std::string party_name(Party party) {
  return std::array{"alice", "bob", "thief"}.at(static_cast<std::size_t>(party));
}

x509::Name Site::name() const { return x509::parse_name(host).value(); }
x509::Name Site::wildcard() const { return x509::parse_name("*." + host).value(); }
x509::Name Site::address_name() const { return {x509::NameType::address, address}; }

Internet::Internet(Cluster& cluster)
    : stream_(cluster.seed, "acme/internet"), sites_(draw_sites(stream_, cluster.shape.members)) {
  while (accounts_.size() <= static_cast<std::size_t>(Party::thief))
    accounts_.emplace_back(cluster.entropy);
  for (const Site& site : sites_) {
    for (const Host host : site.fooled)
      cluster.say("world",
                  "!! at " + cluster.name_of(host) + ", " + site.host + " leads to the thief");
  }
}

const Subscriber& Internet::account_of(Party party) const {
  return accounts_.at(static_cast<std::size_t>(party));
}

std::vector<const Site*> Internet::sites_of(Party party) const {
  std::vector<const Site*> owned;
  for (const Site& site : sites_) {
    if (site.owner == party) owned.push_back(&site);
  }
  return owned;
}

const Site& Internet::site(const std::string& label) const {
  return site_of(x509::parse_name(label + "." + zone).value());
}

const Site& Internet::site_of(const x509::Name& name) const {
  std::string_view host = text_of(name.value);
  if (host.starts_with("*.")) host.remove_prefix(2);
  const auto found = std::ranges::find_if(sites_, [&](const Site& site) {
    return name.type == x509::NameType::address ? site.address == name.value : site.host == host;
  });
  QUORATE_INVARIANT(found != sites_.end());
  return *found;
}

void Internet::take_down(const std::string& token) {
  std::erase_if(proofs_, [&](const Proof& proof) { return proof.token == token; });
}

std::optional<prober::Answer> Internet::answer(Validating& looking, const prober::Probe& sent) {
  const Site& site = site_of(looking.name);
  const View view = site.fooled.contains(looking.node)
                        ? View{site, Party::thief, SiteKind::plain, Site::Caa::none}
                        : View{site, site.owner, site.kind, site.caa};
  if (const auto* query = std::get_if<prober::Query>(&sent.what))
    return resolve(looking, view, *query);
  if (view.kind == SiteKind::silent) return std::nullopt;
  if (prober::destination(sent)->address.size() == 16) return prober::Failure::not_connected;
  if (const auto* get = std::get_if<prober::Get>(&sent.what)) return page(looking, view, *get);
  return handshake(looking, view);
}

prober::Answer Internet::resolve(Validating& looking, const View& view,
                                 const prober::Query& query) {
  if (view.site.flapping.contains(looking.node) && stream_.chance(one_in(4)))
    return stream_.chance(one_in(4)) ? prober::Failure::bogus : prober::Failure::dns;
  std::vector<Bytes> records{view.site.address};
  switch (query.type) {
    case prober::RecordType::caa: return caa_records(looking, view, query.name);
    case prober::RecordType::txt: return text_records(looking, view, query.name);
    case prober::RecordType::aaaa: records = ipv6_records(view.kind); break;
    case prober::RecordType::a:
      if (view.holder != view.site.owner) records = {address_of("10.6.6.6")};
      if (view.kind == SiteKind::far) records = {address_of("192.0.2.7")};
      if (view.kind == SiteKind::special)
        records = {address_of("127.0.0.1"), address_of("169.254.7.7"), Bytes(4)};
      if ((view.kind == SiteKind::rebinding && !looking.addresses.empty()) ||
          (view.kind == SiteKind::to_special && query.name == marked_host()))
        records = {address_of("127.0.0.1")};
      break;
  }
  looking.addresses.insert(records.begin(), records.end());
  return prober::Addresses{std::move(records)};
}

prober::Answer Internet::caa_records(Validating& looking, const View& view,
                                     const std::string& query_name) const {
  if (query_name != view.site.host) {
    looking.is_cleared_by_caa = view.caa == Site::Caa::none && query_name == zone;
    return prober::CaaSet{};
  }
  std::string value = ca_identity;
  switch (view.caa) {
    case Site::Caa::none: return prober::CaaSet{};
    case Site::Caa::fails: return prober::Failure::dns;
    case Site::Caa::forbids: value = marked_host(); break;
    case Site::Caa::allows: looking.is_cleared_by_caa = true; break;
    case Site::Caa::pins_owner:
      value +=
          "; accounturi=" + std::string(front_end_url) + "/acct/" + account_of(view.holder).thumb();
      looking.is_cleared_by_caa = looking.account == account_of(view.holder).account();
      break;
  }
  return prober::CaaSet{{{0, "iodef", content_mark}, {0, "issue", value}}};
}

prober::Answer Internet::text_records(Validating& looking, const View& view,
                                      const std::string& query_name) const {
  prober::Texts texts{{content_mark}};
  if (query_name == "_acme-challenge." + view.site.host &&
      has_put_up(view, acme::Method::dns_01, looking.token))
    texts.records.push_back(to_base64url(encoding::sha256({bytes_of(show_proof(looking, view))})));
  if (query_name == "_validation-persist." + view.site.host &&
      has_put_up(view, acme::Method::dns_persist_01, "")) {
    const Subscriber& holder = account_of(view.holder);
    looking.was_shown_proof = holder.account() == looking.account;
    texts.records.push_back(std::string(ca_identity) + "; accounturi=" + front_end_url + "/acct/" +
                            holder.thumb() + "; policy=wildcard");
  }
  return texts;
}

prober::Answer Internet::page(Validating& looking, const View& view, const prober::Get& get) const {
  if (std::string location = location_for(view.kind, get); !location.empty()) {
    ++looking.redirects;
    return prober::Page{302, std::move(location)};
  }
  if (view.kind == SiteKind::chatty)
    return prober::Page{200, "", looking.token + "." + content_mark};
  const bool is_there =
      get.path == challenge_folder + looking.token &&
      (view.kind == SiteKind::stateless || has_put_up(view, acme::Method::http_01, looking.token));
  if (!is_there) return prober::Page{404, content_mark};
  return prober::Page{200, "", show_proof(looking, view) + "\n"};
}

prober::Answer Internet::handshake(Validating& looking, const View& view) const {
  if (!has_put_up(view, acme::Method::tls_alpn_01, looking.token)) {
    const std::string host = marked_host();
    return prober::Presented{view.kind == SiteKind::chatty ? "acme-tls/1" : content_mark,
                             {{2, Bytes(host.begin(), host.end())}}};
  }
  const ByteArray<32> digest = encoding::sha256({bytes_of(show_proof(looking, view))});
  return prober::Presented{
      "acme-tls/1",
      {{static_cast<std::uint8_t>(looking.name.type), looking.name.value}},
      prober::AcmeExtension{true, der::value(der::Tag::octet_string, {digest})}};
}

bool Internet::has_put_up(const View& view, acme::Method method, const std::string& token) const {
  return view.kind != SiteKind::chatty && std::ranges::any_of(proofs_, [&](const Proof& proof) {
           return proof.site == &view.site && proof.party == view.holder &&
                  proof.method == method && proof.token == token;
         });
}

std::string Internet::show_proof(Validating& looking, const View& view) const {
  const Subscriber& holder = account_of(view.holder);
  looking.was_shown_proof = holder.account() == looking.account;
  return looking.token + "." + holder.thumb();
}

Shape::Shape(const Cluster& cluster) {
  const std::size_t threshold = cluster.shape.threshold;
  const std::size_t members = cluster.shape.members;
  Stream stream(cluster.seed, "acme/shape");
  views = stream.chance(percent(60)) ? threshold : stream.between(threshold + 1, members);
  std::vector<Host> hosts(members - cluster.shape.liars);
  std::iota(hosts.begin(), hosts.end(), cluster.shape.liars);
  stream.shuffle(hosts);
  if (cluster.shape.liars > 0) corrupt.insert(0);
  for (std::size_t i = 1; corrupt.size() + 1 < threshold; ++i) corrupt.insert(hosts[i]);
  if (stream.chance(one_in(3))) robbed = hosts[0];
  if (stream.chance(one_in(3)))
    conduct = stream.chance(one_in(3)) ? Conduct::silent : Conduct::lying;
  reaches_everywhere = stream.chance(one_in(3));
}

void write_files(Cluster& cluster, const Shape& shape) {
  NodeTexts texts{"", cluster.client_tables({"pki"}), R"([[profile]]
name = "acme"
root = "acme-ca"
statement = "x509"
[profile.x509]
usages = ["server"]
dns = ["**.corp.example"]
wildcards = true
ip = ["10.0.0.0/8"]
max_validity = "90d"
[profile.acme]
accounts = "any"
identity = "ca.corp.example"
methods = ["http-01", "dns-01", "tls-alpn-01", "dns-persist-01"]
)"};
  if (shape.views != cluster.shape.threshold) {
    const bool are_all = shape.views == cluster.shape.members;
    texts.policy += "views = " + (are_all ? "\"all\"" : std::to_string(shape.views)) + "\n";
  }
  for (const char* client : {front_name, thief_name})
    texts.tables += client_table(client, cluster.person(client).key.public_key(), {"acme"});
  texts.tables += "[validation]\nresolvers = [\"10.0.0.53\"]\nreach = ";
  texts.tables += shape.reaches_everywhere ? "[\"0.0.0.0/0\", \"::/0\"]\n"
                                           : "[\"10.0.0.0/8\", \"fd10::/16\"]\n";
  for (Host host = 0; host < cluster.size(); ++host) cluster.write(host, "acme", texts);
}

}  // namespace quorate::sim::orders

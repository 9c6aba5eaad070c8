#include "sim/scenarios/acme/shape.h"

#include <numeric>

#include "sim/world/setting.h"

namespace quorate::sim::orders {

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

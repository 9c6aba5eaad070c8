#include "sim/scenarios/sample_requests.h"

#include <algorithm>

namespace quorate::sim {

std::string SampleRequests::profile(const std::string& name, const std::string& group) const {
  return "[[profile]]\nname = \"" + name + "\"\nroot = \"" + root_ +
         "\"\nrequester = { groups = [\"" + group + R"("] }
statement = "ssh-user"
life = "24h"
ssh = { principals = ["staff"], max_validity = "24h", chosen_serials = true }
)";
}

const SampleRequest& SampleRequests::add(const std::string& person, const std::string& profile,
                                         std::uint64_t from_s, std::uint64_t serial) {
  const Person& requester = cluster_.person(person);
  const std::uint64_t valid_before = from_s + 23 * hour_s;
  const statement::SshCertificate certificate{ssh::CertificateType::user,
                                              ssh::PublicKey::of(requester.key.public_key()).blob(),
                                              person,
                                              {"staff"},
                                              from_s,
                                              valid_before,
                                              {},
                                              {}};
  statement::Statement statement{statement::Kind::ssh_user,
                                 cluster_.newest(root_).root_id(),
                                 root_,
                                 profile,
                                 {},
                                 from_s,
                                 from_s + 20 * hour_s,
                                 certificate};
  cluster_.entropy.fill(statement.nonce);
  if (serial != 0) {
    statement.kind = statement::Kind::ssh_user_chosen;
    statement.chosen = statement::ChosenSerial{{}, serial};
    cluster_.entropy.fill(statement.chosen->nonce);
  }
  const Bytes bytes = statement::encode(statement);
  const ledger::Hash id = statement::request_id(bytes);
  return all_.emplace_back(SampleRequest{
      all_.size() + 1, person, profile, statement::serial_of(statement, id), serial != 0, id, bytes,
      request_of(requester, statement), from_s, valid_before});
}

const SampleRequest* SampleRequests::find(const Bytes& request) const {
  const auto found = std::ranges::find(all_, request, &SampleRequest::request);
  return found == all_.end() ? nullptr : &*found;
}

}  // namespace quorate::sim

#include "sim/scenarios/revocation/requests.h"

#include "proto/statement/request.h"

namespace quorate::sim::lists {

statement::Statement new_statement(Quorum& quorum, const EpochRecord& root, statement::Kind kind,
                                   statement::Body body) {
  const std::uint64_t now_s = quorum.now_s();
  statement::Statement asked{kind, root.root_id(), root.root,    "",
                             {},   now_s,          now_s + 3600, std::move(body)};
  quorum.entropy.fill(asked.nonce);
  return asked;
}

statement::Statement certificate_statement(Quorum& quorum, const EpochRecord& root) {
  const ed25519::SigningKey key = ed25519::SigningKey::draw(quorum.entropy);
  return new_statement(quorum, root, statement::Kind::x509,
                       x509::Leaf{{ssh::PublicKey::of(key.public_key()).blob(), {}, ""},
                                  {x509::parse_name("db.corp.example").value()},
                                  {quorum.now_s(), quorum.now_s() + certificate_life_s}});
}

statement::Statement release_statement(Quorum& quorum, const EpochRecord& root,
                                       const std::string& file, char digit) {
  const std::string line = std::string(64, digit) + "  " + file + "\n";
  return new_statement(quorum, root, statement::Kind::sums,
                       statement::ReleaseText{Bytes(line.begin(), line.end())});
}

statement::Statement list_statement(Quorum& quorum, const EpochRecord& root, const std::string& who,
                                    Bytes payload) {
  statement::Statement asked = new_statement(quorum, root, statement::Kind::revocation,
                                             statement::RevocationList{std::move(payload)});
  asked.profile = (who == "timer" ? "renew-" : "keep-") + root.root;
  return asked;
}

Bytes request_of(const Person& who, const statement::Statement& asked) {
  request::Request made{statement::encode(asked), {}};
  request::add(made, {request::requester, who.sshsig(request::requester_namespace, made.statement)})
      .value();
  return request::encode(made);
}

}  // namespace quorate::sim::lists

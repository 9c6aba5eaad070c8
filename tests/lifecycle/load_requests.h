// The people of quorate-load and what they ask for. quorate-grow writes the verdicts of such
// requests.

#pragma once

#include <vector>

#include "proto/ceremony/epoch_record.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "tests/support/person.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {

struct LoadPerson {
  Person person;
  Bytes key_blob;

  statement::Request request(Bytes statement) const {
    Bytes signature = person.sshsig(statement::requester_namespace, statement);
    return {std::move(statement), {{statement::requester_evidence, std::move(signature)}}};
  }
};

// The same in every run. Policies call them load-0, load-1 and so on.
inline std::vector<LoadPerson> load_people(std::size_t count) {
  std::vector<LoadPerson> people;
  for (std::size_t i = 0; i < count; ++i) {
    SeededEntropy entropy(i);
    Person person{ed25519::SigningKey::draw(entropy)};
    Bytes blob = ssh::PublicKey::of(person.key.public_key()).blob();
    people.push_back({std::move(person), std::move(blob)});
  }
  return people;
}

inline ed25519::SigningKey load_client(std::size_t number) {
  SeededEntropy entropy(~std::uint64_t{number});
  return ed25519::SigningKey::draw(entropy);
}

// For an SSH certificate, a TLS certificate or a file, as the root's purpose says.
inline statement::Statement load_statement(const ceremony::EpochRecord& root, const LoadPerson& who,
                                           const ByteArray<16>& nonce, std::uint64_t now_s) {
  statement::Statement asked{
      statement::Kind::ssh_user, root.root_id(), root.root, "", nonce, now_s - 60, now_s + 600, {}};
  if (root.purpose == "ssh-user-ca") {
    auto& fields = std::get<statement::SshCertificate>(asked.body);
    fields.type = ssh::CertificateType::user;
    fields.subject = who.key_blob;
    fields.key_id = "load";
    fields.principals = {"alice"};
    fields.valid_after = now_s - 60;
    fields.valid_before = now_s + std::uint64_t{8} * 3600;
  } else if (root.purpose == "x509-ca") {
    asked.kind = statement::Kind::x509;
    asked.body = x509::Leaf{{who.key_blob, {}, ""},
                            {x509::parse_name("load.corp.example").value()},
                            {now_s - 60, now_s + 3600}};
  } else {
    statement::File file{"file", {}, 5, "load"};
    std::ranges::copy(nonce, file.sha512.begin());
    asked.kind = statement::Kind::file;
    asked.body = std::move(file);
  }
  return asked;
}

// Nonces that differ by a count, and cost no system call.
inline ByteArray<16> counted_nonce(std::uint64_t series, std::uint64_t count) {
  ByteArray<16> nonce{};
  for (std::size_t i = 0; i < 8; ++i) {
    nonce[i] = static_cast<std::uint8_t>(series >> (8 * i));
    nonce[8 + i] = static_cast<std::uint8_t>(count >> (8 * i));
  }
  return nonce;
}

}  // namespace quorate::testing

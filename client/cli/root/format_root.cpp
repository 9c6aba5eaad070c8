#include "client/cli/root/format_root.h"

#include "client/cli/base/arguments.h"
#include "client/operations/releases/release_key.h"
#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "proto/ssh/ssh_key.h"
#include "proto/status/life.h"
#include "proto/x509/build.h"
#include "proto/x509/key.h"
#include "proto/x509/subject.h"

namespace quorate::cli {
namespace {

std::string format_algorithm(const ceremony::EpochRecord& record) {
  return record.rsa ? "rsa-" + std::to_string(8 * record.rsa->sharing.modulus.size()) : "ed25519";
}

bool has_origin(const ceremony::EpochRecord& record, ceremony::RsaKey::Origin origin) {
  return record.rsa && record.rsa->origin == origin;
}

bool was_imported(const Client& client, const ceremony::EpochRecord& record) {
  return client.is_imported(record.root) || has_origin(record, ceremony::RsaKey::Origin::imported);
}

std::string format_terms(const ceremony::EpochRecord& record) {
  std::string words;
  if (const auto terms = x509::decode_terms(record.terms)) {
    for (const auto& [field, value] : x509::describe(*terms))
      words += padded(field, 12) + " " + value + "\n";
  }
  if (has_origin(record, ceremony::RsaKey::Origin::dealt))
    words += std::string(status::dealt_words) + "\n";
  return words;
}

Json terms_json(const x509::Terms& terms) {
  Json scope = Json::array();
  for (const x509::Base& base : terms.scope) scope.push_back(text(base));
  return {{"subject", x509::subject_text(terms.subject)},
          {"scope", scope},
          {"valid_after", terms.validity.valid_after},
          {"valid_before", terms.validity.valid_before},
          {"issuing", terms.issuing},
          {"crl", terms.crl}};
}

}  // namespace

std::string ssh_line(const ceremony::EpochRecord& record) {
  return record.public_key().line(record.root);
}

std::string pem(const ceremony::EpochRecord& record) {
  return x509::pem("PUBLIC KEY", x509::spki_of(record.public_key()));
}

Json jwk(const ceremony::EpochRecord& record) {
  if (record.rsa)
    return {{"kty", "RSA"},
            {"n", to_base64url(record.rsa->sharing.modulus)},
            {"e", "AQAB"},
            {"kid", record.root}};
  return {{"kty", "OKP"},
          {"crv", "Ed25519"},
          {"x", to_base64url(record.root_id())},
          {"kid", record.root}};
}

std::string format_root(const Client& client, const ceremony::EpochRecord& record) {
  std::string members;
  for (const ceremony::Member& member : record.members.members) {
    members += (members.empty() ? "" : ", ") + node_name(client.roster(), member.identity);
  }
  const auto entry = openpgp_key(client, record);
  return "root         " + record.root +
         "\n"
         "purpose      " +
         record.purpose +
         "\n"
         "algorithm    " +
         format_algorithm(record) +
         "\n"
         "threshold    " +
         std::to_string(record.members.threshold) + " of " +
         std::to_string(record.members.members.size()) +
         "\n"
         "members      " +
         members +
         "\n"
         "epoch        " +
         std::to_string(record.members.epoch) +
         "\n"
         "public key   " +
         ssh_line(record) +
         "\n"
         "fingerprint  " +
         record.public_key().fingerprint() +
         "\n"
         "transcript   " +
         to_hex(record.transcript) + "\n" +
         (entry ? "openpgp      " + entry->key().name() + "\n" : "") + format_terms(record) +
         (was_imported(client, record) ? std::string(status::imported_words) + "\n" : "");
}

Json json_of(const Client& client, const ceremony::EpochRecord& record) {
  Json members = Json::array();
  for (const ceremony::Member& member : record.members.members) {
    members.push_back({{"participant", member.index.number()},
                       {"name", node_name(client.roster(), member.identity)},
                       {"identity", to_hex(member.identity.bytes())}});
  }
  Json json = {{"name", record.root},
               {"purpose", record.purpose},
               {"algorithm", format_algorithm(record)},
               {"threshold", record.members.threshold},
               {"members", members},
               {"epoch", record.members.epoch},
               {"imported", was_imported(client, record)},

               {"root_id", to_hex(record.root_id())},
               {"ssh", ssh_line(record)},
               {"fingerprint", record.public_key().fingerprint()},
               {"transcript", to_hex(record.transcript)}};
  if (const auto entry = openpgp_key(client, record))
    json["openpgp_fingerprint"] = entry->key().name();
  if (const auto terms = x509::decode_terms(record.terms)) {
    json["terms"] = terms_json(*terms);
    json["dealt"] = has_origin(record, ceremony::RsaKey::Origin::dealt);
  }
  return json;
}

}  // namespace quorate::cli

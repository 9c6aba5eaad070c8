#include "client/cli/root/format_root.h"

#include "client/operations/releases/release_key.h"
#include "client/operations/roots/survey.h"
#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "proto/encoding/sha256.h"
#include "proto/status/life.h"
#include "proto/x509/build.h"
#include "proto/x509/key.h"
#include "proto/x509/read.h"
#include "proto/x509/subject.h"

namespace quorate::cli {
namespace {

bool was_imported(const Client& client, const EpochRecord& record) {
  return client.is_imported(record.root) || record.origin() == ceremony::Origin::imported;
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

Json chain_json(const x509::Chain& chain) {
  Json all = Json::array();
  for (const Bytes& der : chain.certificates) {
    const Result<x509::Certificate> one = x509::read_certificate(der);
    if (!one) continue;
    all.push_back({{"subject", x509::subject_text(one->subject)},
                   {"issuer", x509::subject_text(one->issuer)},
                   {"valid_after", one->validity.valid_after},
                   {"valid_before", one->validity.valid_before},
                   {"sha256", to_hex(layout::sha256({der}))}});
  }
  return all;
}

std::string ssh_line(const EpochRecord& record) { return record.public_key().line(record.root); }

std::string pem(const EpochRecord& record) {
  return x509::pem("PUBLIC KEY", x509::spki_of(record.public_key()));
}

Json jwk(const EpochRecord& record) {
  if (record.algorithm() == ceremony::Algorithm::rsa)
    return {{"kty", "RSA"},
            {"n", to_base64url(record.rsa_key().sharing.modulus)},
            {"e", "AQAB"},
            {"kid", record.root}};
  return {{"kty", "OKP"},
          {"crv", "Ed25519"},
          {"x", to_base64url(record.root_id())},
          {"kid", record.root}};
}

std::string format_root(const Client& client, const EpochRecord& record) {
  const ceremony::Side& side = record.members;
  std::string text;
  const auto add = [&](std::string_view field, const std::string& value) {
    text += padded(field, 12) + " " + value + "\n";
  };
  add("root", record.root);
  add("purpose", record.purpose);
  add("algorithm", record.algorithm_name());
  add("threshold", std::to_string(side.threshold) + " of " + std::to_string(side.members.size()));
  add("members", names_of(client.roster(), identities_of(side)));
  add("epoch", std::to_string(side.epoch));
  const std::optional<std::size_t> left = status::reshares_left(record);
  if (left)
    add("reshares", *left == 0 ? "none left" : "at least " + std::to_string(*left) + " left");
  add("public key", ssh_line(record));
  add("fingerprint", record.public_key().fingerprint());
  add("transcript", to_hex(record.transcript));
  if (const auto entry = openpgp_key(client, record)) add("openpgp", entry->key().name());
  if (const auto terms = x509::decode_terms(record.terms)) {
    for (const auto& [field, value] : x509::describe(*terms)) add(field, value);
  }
  if (record.origin() == ceremony::Origin::dealt) text += std::string(status::dealt_words) + "\n";
  if (was_imported(client, record)) text += std::string(status::imported_words) + "\n";
  const std::string warning = status::warning_of_reshares(record.root, left);
  return warning.empty() ? text : text + warning + "\n";
}

Exit print_root(const Console& console, const Client& client, const EpochRecord& record) {
  console.result(format_root(client, record), json_of(client, record));
  return Exit::done;
}

Json json_of(const Client& client, const EpochRecord& record) {
  Json members = Json::array();
  for (const ceremony::Member& member : record.members.members) {
    members.push_back({{"participant", member.index.number()},
                       {"name", node_name(client.roster(), member.identity)},
                       {"identity", to_hex(member.identity.bytes())}});
  }
  Json json = {{"name", record.root},
               {"purpose", record.purpose},
               {"algorithm", record.algorithm_name()},
               {"threshold", record.members.threshold},
               {"members", members},
               {"epoch", record.members.epoch},
               {"imported", was_imported(client, record)},
               {"root_id", to_hex(record.root_id())},
               {"ssh", ssh_line(record)},
               {"fingerprint", record.public_key().fingerprint()},
               {"transcript", to_hex(record.transcript)}};
  if (const auto left = status::reshares_left(record)) json["reshares_left"] = *left;
  if (const auto entry = openpgp_key(client, record))
    json["openpgp_fingerprint"] = entry->key().name();
  if (const auto terms = x509::decode_terms(record.terms)) {
    json["terms"] = terms_json(*terms);
    json["dealt"] = record.origin() == ceremony::Origin::dealt;
  }
  return json;
}

}  // namespace quorate::cli

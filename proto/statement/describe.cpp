#include "proto/statement/describe.h"

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "proto/layout/sha256.h"
#include "proto/statement/format_release.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/x509.h"

namespace quorate::statement {
namespace {

using Lines = std::vector<std::pair<std::string, std::string>>;

std::string joined(const std::vector<std::string>& texts) {
  std::string out;
  for (const std::string& text : texts) out += (out.empty() ? "" : ", ") + text;
  return out.empty() ? "none" : out;
}

std::string format_key(ByteView blob) {
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(blob);
  if (!key) return "a key that may not be certified: " + to_hex(blob);
  return std::string(ssh::type_name(key->kind())) + " " + key->fingerprint();
}

void add(Lines& out, const SshCertificate& certificate) {
  out.emplace_back("subject key", format_key(certificate.subject));
  out.emplace_back("key id", certificate.key_id);
  out.emplace_back("principals", joined(certificate.principals));
  out.emplace_back("valid after", utc(certificate.valid_after));
  out.emplace_back("valid before", utc(certificate.valid_before));
  for (const ssh::Option& option : certificate.critical) {
    out.emplace_back("critical option",
                     option.value.empty() ? option.name : option.name + " " + option.value);
  }
  std::vector<std::string> flags;
  for (const std::string& extension : certificate.extensions) {
    const auto [name, value] = ssh::split_extension(extension);
    if (value.empty()) {
      flags.push_back(name);
    } else {
      out.emplace_back("extension", name + " " + value);  // alone: a value may have a comma
    }
  }
  out.emplace_back("extensions", joined(flags));
}

void add(Lines& out, const File& file) {
  out.emplace_back("namespace", file.name_space);
  out.emplace_back("SHA-512", to_hex(file.sha512));
  out.emplace_back("size", std::to_string(file.size) + " bytes");
  out.emplace_back("claimed name", file.label);
}

// Every field of the payload, by name, with escapes for all that is not printable ASCII.
void add_payload(Lines& out, ByteView payload) {
  using nlohmann::json;
  constexpr int one_line = -1;
  const json value = json::parse(payload.begin(), payload.end(), nullptr, false);
  for (const auto& [name, field] : value.items()) {
    const std::string escaped = json(name).dump(one_line, ' ', true);
    out.emplace_back(escaped.substr(1, escaped.size() - 2), field.dump(one_line, ' ', true));
  }
}

void add(Lines& out, const Access& access) { add_payload(out, access.payload); }
void add(Lines& out, const Bundle& bundle) { add_payload(out, bundle.payload); }

void add(Lines& out, const RevocationList& list) {
  const Result<RevocationContents> contents = parse_revocation(list.payload);
  if (!contents) return;  // parse() of the statement accepted it, so this does not happen
  out.emplace_back("list", contents->list);
  out.emplace_back("number", std::to_string(contents->number));
  out.emplace_back("issued", utc(contents->issued));
  out.emplace_back("next update", utc(contents->next_update));
  for (const RevocationEntry& entry : contents->entries) {
    out.emplace_back("revoked " + std::string(name(entry.type)),
                     entry.value + " until " + utc(entry.until));
  }
}

void add(Lines& out, const Krl& krl) {
  out.emplace_back("of list number", std::to_string(krl.number));
  out.emplace_back("of list document", to_hex(krl.list_document));
}

void add(Lines& out, const ReleaseText& release) {
  out.emplace_back("SHA-256 of it all", to_hex(layout::sha256({release.text})));
}

void add(Lines& out, const openpgp::SelfSignature& self) {
  out.emplace_back("key created", utc(self.created));
  out.emplace_back("dated", utc(self.time));
  if (self.revoked != openpgp::Revoked::no) {
    out.emplace_back("REVOKES the key as", name(self.revoked));
    return;
  }
  out.emplace_back("user id", self.user_id);
  out.emplace_back("key expires", self.expires == 0 ? "never" : utc(self.expires));
}

void add(Lines& out, const minisign::File& file) {
  out.emplace_back("BLAKE2b-512", to_hex(file.blake2b));
  out.emplace_back("size", std::to_string(file.size) + " bytes");
  out.emplace_back("trusted comment", file.comment);
}

void add(Lines& out, const nix::PathInfo& info) {
  out.emplace_back("store path", info.path);
  out.emplace_back("NAR's SHA-256", to_hex(info.nar_hash));
  out.emplace_back("NAR's size", std::to_string(info.nar_size) + " bytes");
  for (const std::string& reference : info.references) out.emplace_back("refers to", reference);
}

void add(Lines& out, const x509::Holder& holder) {
  out.emplace_back("subject key", format_key(holder.key));
  for (const std::string& organization : holder.organizations)
    out.emplace_back("organization", organization);
  if (!holder.common_name.empty()) out.emplace_back("common name", holder.common_name);
}

void add(Lines& out, const x509::Validity& validity) {
  out.emplace_back("valid after", utc(validity.valid_after));
  out.emplace_back("valid before", utc(validity.valid_before));
}

void add(Lines& out, const x509::Leaf& leaf) {
  add(out, leaf.holder);
  out.emplace_back("names", x509::text(leaf.names));
  out.emplace_back("usages", x509::text(leaf.usages));
  add(out, leaf.validity);
}

void add(Lines& out, const x509::IssuingCa& ca) {
  add(out, ca.holder);
  out.emplace_back("issues ALONE for", x509::text(ca.scope));
  add(out, ca.validity);
}

void add(Lines& out, const x509::RootCertificate& root) { add(out, root.validity); }

void add(Lines& out, const Crl& crl) {
  out.emplace_back("of list root", to_hex(crl.list_root));
  add(out, Krl{crl.number, crl.list_document});
}

}  // namespace

std::vector<std::pair<std::string, std::string>> describe(const Statement& statement) {
  Lines out;
  out.emplace_back("request id", to_hex(request_id(encode(statement))));
  out.emplace_back("what", title(statement.kind));
  out.emplace_back("root", statement.root);
  out.emplace_back("root id", to_hex(statement.root_id));
  out.emplace_back("profile", statement.profile.empty() ? "the one that fits" : statement.profile);
  out.emplace_back("not before", utc(statement.not_before));
  out.emplace_back("not after", utc(statement.not_after));
  out.emplace_back("nonce", to_hex(statement.nonce));
  if (std::holds_alternative<ReleaseText>(statement.body)) describe_text(statement, out);
  std::visit([&out](const auto& body) { add(out, body); }, statement.body);
  if (is_x509(statement.kind) && statement.kind != Kind::crl)
    out.emplace_back(
        "serial", to_hex(x509::derived_serial(statement.root_id, request_id(encode(statement)))));
  if (statement.chosen) {
    out.emplace_back("chosen serial", std::to_string(statement.chosen->serial));
    out.emplace_back("chosen nonce", to_hex(statement.chosen->nonce));
  }
  return out;
}

}  // namespace quorate::statement

#include "client/operations/certificates/x509_output.h"

#include <algorithm>

#include "client/keys/container.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "platform/text/joined.h"
#include "platform/text/lower_case.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

Bytes der_of_signed(const Signed& made) {
  return x509::assemble(made.signature.to_be_signed, made.record.public_key(),
                        made.signature.bytes);
}

// Up to the trust anchor, which keytool wants when it takes a reply in.
CommandResult<std::vector<Bytes>> with_whole_chain(Client& client, const Signed& made) {
  const auto timeout = client.options().timeout();
  QUORATE_TRY(const HeldChain held, fetch_x509_chain(client, made.record, timeout));
  std::vector<Bytes> all = held ? held->chain.certificates : std::vector<Bytes>();
  if (all.empty()) {
    QUORATE_TRY(const HeldCertificate root, fetch_x509_root(client, made.record, timeout));
    all.push_back(root.der);
  }
  all.insert(all.begin(), der_of_signed(made));
  return all;
}

std::string way_to_ask_for_less(const CommandError& error, const x509::Leaf& leaf) {
  const auto said = [&](std::string_view words) { return is_refused_with(error, words); };
  const std::string common_name = leaf.holder.common_name();
  const bool is_about_common_name = said("common_name") || said("common name");
  if (!has_server(leaf.usages) && leaf.names.empty() &&
      (is_about_common_name || said("allows the usage server;")))
    return "this asks for a client's certificate; for a server, give its full host name with "
           "--name";
  if (said("allows the usage server;")) return "--usage server asks for a server's certificate";
  if (said("allows the usage client;")) return "--usage client asks for a client's certificate";
  if (is_about_common_name && has_server(leaf.usages) && !common_name.empty())
    return "--common-name gives another common name, and `--subject /` leaves it out";
  std::vector<std::string> others;
  for (const x509::Name& name : leaf.names) {
    const bool is_wide = name.type == x509::NameType::uri || name.type == x509::NameType::upn;
    const bool is_refused = said("`" + std::string(text_of(name.value)) + "`") ||
                            said("`" + text(name) + "`") || (is_wide && said("must be upgraded"));
    if (!is_refused) others.push_back(text(name));
  }
  if (others.size() == leaf.names.size()) return "";
  if (!others.empty())
    return "--name " + shell_word(joined(others, ",")) + " asks for the other names alone";
  return "--name gives other names than a CSR has, and --usage client asks for a client's "
         "certificate";
}

}  // namespace

CommandResult<X509Format> x509_format_of(const Path& target) {
  const std::string ending = in_lower_case(target.extension().string());
  const auto is = [&](std::initializer_list<std::string_view> endings) {
    return std::ranges::count(endings, ending) > 0;
  };
  if (is({".der"})) return X509Format::der;
  if (is({".p7b", ".p7c", ".pkcs7", ".spc"})) return X509Format::pkcs7;
  if (is({".p12", ".pfx", ".pkcs12"})) return X509Format::pkcs12;
  if (is({".jks", ".jceks", ".keystore", ".truststore", ".bks", ".bcfks", ".kdb"}))
    return usage(target.string() + " is named like a key store of a format that is not written",
                 "name it NAME.p12, which Java reads as a key store; `keytool -importkeystore` "
                 "converts that");
  if (is({".key", ".p8", ".pk8", ".pvk", ".ppk", ".csr", ".p10", ".crl", ".p7s", ".p7m", ".sst"}))
    return usage(target.string() + " is named like something other than a certificate",
                 "name it NAME.pem, .crt, .cer, .der, .p7b or .p12");
  return X509Format::pem;
}

std::string pkcs12_command(const Path& target, const std::string& key) {
  return "-o " + shell_word(Path(target).replace_extension(".pem").string()) +
         ", then `openssl pkcs12 -export -in " +
         shell_word(Path(target).replace_extension(".pem").string()) + " -inkey " +
         shell_word(key) + " -out " + shell_word(target.string()) + "`";
}

CommandResult<X509Format> x509_format_without_key(const Path& target) {
  QUORATE_TRY(const X509Format format, x509_format_of(target));
  if (format != X509Format::pkcs12) return format;
  return usage(target.string() + " would hold the private key, which no CSR or request has",
               "use " + pkcs12_command(target, "KEY") + " where the key is");
}

CommandResult<Signed> write_x509(Client& client, Signed made, Overwrite overwrite) {
  QUORATE_TRY(const X509Format format, x509_format_without_key(made.target));
  if (format == X509Format::pem) return write_with_chain(client, std::move(made), overwrite);
  note_others(client.observer(), made.signature);
  Bytes content = der_of_signed(made);
  if (format == X509Format::pkcs7) {
    QUORATE_TRY(const std::vector<Bytes> all, with_whole_chain(client, made));
    QUORATE_TRY(content, x509::pkcs7_of(all));
  } else {
    QUORATE_TRY(const std::vector<Bytes> behind, chain_behind(client, made.record, made.signature));
    if (!behind.empty())
      client.observer().warn(made.target.string() +
                             " is DER, which has no room for the chain: `quorate root show " +
                             made.record.root + " --format x509-chain` writes that");
  }
  QUORATE_CHECK(write_public_file(text_of(content), made.target, overwrite));
  made.artifact = artifact_of(made.record, made.statement, made.signature);
  return made;
}

CommandResult<Signed> write_pkcs12(Client& client, Signed made, const x509::NewKey& key,
                                   const key_file::Wiped& passphrase) {
  note_others(client.observer(), made.signature);
  QUORATE_TRY(const std::vector<Bytes> all, with_whole_chain(client, made));
  QUORATE_TRY(const Bytes content,
              x509::pkcs12_of(all, key, passphrase, made.target.stem().string()));
  QUORATE_CHECK(home::write_file(made.target, text_of(content), 0600, home::Existing::refuse));
  made.artifact = artifact_of(made.record, made.statement, made.signature);
  return made;
}

bool is_refused_with(const CommandError& error, std::string_view words) {
  return std::ranges::any_of(error.nodes, [&](const NodeOutcome& node) {
    return node.reason.find(words) != std::string::npos;
  });
}

CommandError with_x509_advice(CommandError error, const statement::Statement& asked) {
  const auto* leaf = std::get_if<x509::Leaf>(&asked.body);
  if (leaf == nullptr || error.code == "pending") return error;
  const std::string way = way_to_ask_for_less(error, *leaf);
  if (!way.empty()) error.next += "; with `x509-cert`, " + way;
  return error;
}

}  // namespace quorate::operations

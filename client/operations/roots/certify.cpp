#include "client/operations/roots/certify.h"

#include "client/driver/holdings.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/releases/release_key.h"
#include "proto/statement/describe.h"
#include "proto/statement/release.h"
#include "proto/x509/read.h"

namespace quorate::cli {

namespace {

struct CertifyArguments {
  std::string name;
  std::string user_id;
  std::string validity;
  std::string reason;
  std::optional<Path> key;
  std::optional<Path> output;
  bool is_confirmed = false;
};

CommandResult<openpgp::SelfSignature> wish_revocation(const CertifyArguments& arguments,
                                                      const Observer& console,
                                                      openpgp::SelfSignature self) {
  if (!arguments.user_id.empty() || !arguments.validity.empty())
    return usage("--revoke takes neither a user id nor -V");
  for (const auto reason :
       {openpgp::Revoked::superseded, openpgp::Revoked::compromised, openpgp::Revoked::retired}) {
    if (name(reason) == arguments.reason) self.revoked = reason;
  }
  if (arguments.output) return self;
  QUORATE_CHECK(
      console.confirm({"Whoever fetches the key of " + arguments.name +
                           " from now on takes no new signature of it. That can't be taken back.\n",
                       "revoke", arguments.is_confirmed}));
  return self;
}

CommandResult<openpgp::SelfSignature> wish_self_signature(const CertifyArguments& arguments,
                                                          const Observer& console,
                                                          openpgp::KeyringEntry entry,
                                                          const openpgp::Certificate& held) {
  entry.add(held);
  const std::uint64_t now = now_s();
  openpgp::SelfSignature self{.time = now, .created = entry.key().created};
  if (!arguments.reason.empty()) return wish_revocation(arguments, console, self);
  if (entry.user_id().empty()) {
    self.time = self.created;  // sqv refuses what was signed before the first
    if (arguments.user_id.empty())
      return usage("the first certificate needs a user id",
                   "quorate root certify " + arguments.name + " \"NAME <MAIL>\"");
  } else if (entry.certified_at() >= now && entry.certified_at() < now + statement::clock_skew_s) {
    self.time = entry.certified_at() + 1;  // of two in one second, tools choose as they like
  }
  self.user_id = arguments.user_id.empty() ? held.user_id() : arguments.user_id;
  if (self.user_id.empty()) self.user_id = entry.user_id();
  if (!arguments.validity.empty() && arguments.validity != "forever") {
    const std::string_view end = arguments.validity;
    QUORATE_TRY(self.expires, parse_end(end.substr(end.starts_with('+') ? 1 : 0), 36'600, now));
  }
  QUORATE_CHECK(held.check_fits(self));
  return self;
}

CommandResult<Exit> certify_root(const CertifyArguments& arguments, const Common& common,
                                 const Console& console) {
  if (arguments.output) QUORATE_CHECK(check_target(*arguments.output, Overwrite::no));
  QUORATE_TRY(Client client, Client::open(common, console));
  client.follow_pinned(arguments.name);
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(arguments.name));
  if (record.purpose == x509::root_purpose) {
    if (!arguments.user_id.empty() || !arguments.reason.empty())
      return usage("a user id and --revoke are for OpenPGP",
                   "an X.509 root keeps its subject, and ends where its clients remove it");
    QUORATE_TRY(
        const X509RootResult result,
        certify_x509_root(client, record, {arguments.validity, arguments.key, arguments.output}));
    return print(console, result);
  }
  QUORATE_TRY(openpgp::KeyringEntry entry, openpgp_key(client, record));
  if (entry.is_subkey())
    return usage(record.root + " is a subkey, which only its primary key renews or revokes",
                 "do that with gpg, and export it to roots/" + record.root + ".public in the home");
  QUORATE_TRY(const openpgp::Certificate held,
              fetch_self_signatures(client, record, common.timeout()));
  QUORATE_TRY(const openpgp::SelfSignature self,
              wish_self_signature(arguments, client.observer(), std::move(entry), held));
  QUORATE_TRY(const statement::Statement asked,
              new_statement(record, {statement::Kind::openpgp_certificate, "", saved_life_s, self,
                                     std::max(self.time, now_s())}));
  Credentials credentials;
  QUORATE_TRY(credentials.key, client.home().administrator_key(arguments.key));
  CommandResult<Signature> signature = sign(client, record, asked, credentials);
  if (signature)
    return deliver_certificate(client, record, asked, *signature, arguments.output, Overwrite::no);
  return tl::unexpected(for_administrators(std::move(signature).error(), arguments.output));
}

CommandResult<Done> publish_again(Client& client, const ceremony::EpochRecord& record) {
  if (!record.terms.empty()) {
    QUORATE_TRY(const HeldCertificate held,
                fetch_x509_root(client, record, client.options().timeout()));
    return publish_certificate(client, record, x509::certificate_type, held.der);
  }
  if (!fits_purpose(statement::Kind::openpgp_certificate, record.purpose)) return Done{};
  QUORATE_TRY(const openpgp::Certificate held,
              fetch_self_signatures(client, record, client.options().timeout()));
  if (held.signatures.empty()) return Done{};
  return publish_certificate(client, record, openpgp::certificate_type, encode(held.packets()));
}

}  // namespace

CommandResult<Exit> deliver_certificate(Client& client, const ceremony::EpochRecord& record,
                                        const statement::Statement& statement,
                                        const Signature& signature,
                                        const std::optional<Path>& output, Overwrite overwrite) {
  const auto& self = std::get<openpgp::SelfSignature>(statement.body);
  QUORATE_TRY(openpgp::KeyringEntry entry, openpgp_key(client, record));
  QUORATE_TRY(openpgp::Certificate all,
              fetch_self_signatures(client, record, client.options().timeout()));
  QUORATE_CHECK(all.check_fits(self));
  all.signatures.emplace(self, signature.ed25519());
  entry.add(all);
  if (output) {
    QUORATE_TRY(const Signed made,
                write_out(client.observer(), {record, statement, signature, *output, entry.text()},
                          overwrite));
    return print(console_of(client), made);
  }
  QUORATE_CHECK(
      publish_certificate(client, record, openpgp::certificate_type, encode(all.packets())));
  note_others(client.observer(), signature);
  Json json = json_of(record, signature);
  json.update({{"openpgp_fingerprint", all.key.name()},
               {"user_id", all.user_id()},
               {"expires", entry.expires()},
               {"revoked", name(self.revoked)}});
  const std::string what =
      self.revoked != openpgp::Revoked::no
          ? "revoked as " + std::string(name(self.revoked))
          : self.user_id + (self.expires == 0 ? ", does not expire"
                                              : ", expires " + statement::utc(self.expires));
  console_of(client).result(all.key.name() + ": " + what + ", " + format_signers(signature) +
                                "\n  next: give users what `quorate root show " + record.root +
                                " --format openpgp` writes\n",
                            json);
  return Exit::done;
}

void hand_certificate_on(Client& client, const ceremony::EpochRecord& record) {
  const CommandResult<Done> published = publish_again(client, record);
  if (!published)
    client.observer().warn(
        "newcomers lack the root's certificate until the next `quorate root certify`: " +
        published.error().what);
}

std::vector<std::string> expiring_keys(Client& client) {
  constexpr std::uint64_t ahead_s = std::uint64_t{90} * 86'400;
  std::vector<std::string> lines;
  for (const ceremony::EpochRecord& record :
       client.roots().value_or(std::vector<ceremony::EpochRecord>())) {
    const auto entry = certified_key(
        client, record, std::min(client.options().timeout(), driver::Milliseconds(2000)));
    const std::uint64_t end = entry ? entry->expires() : 0;
    if (end == 0 || end > now_s() + ahead_s) continue;
    lines.push_back("the OpenPGP key of " + record.root +
                    (end > now_s() ? " expires on " : " EXPIRED on ") + statement::utc(end) +
                    ": `quorate root certify " + record.root +
                    "` renews it, and its users must fetch it anew");
  }
  return lines;
}

void add_root_certify(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "certify", "Make or renew a root's own certificate, X.509 or OpenPGP",
                  "  quorate root certify tls -V +10y\n"
                  "  quorate root certify archive \"Example Archive <archive@example.org>\"\n"
                  "  quorate root certify archive --revoke compromised -o revoked.asc");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<CertifyArguments>();
  add_text(command, {"NAME", "a root of purpose x509-ca, apt, git, sums or rpm"}, Need::required,
           arguments->name);
  add_text(command, {"USER-ID", "the first time; it stays"}, Need::optional, arguments->user_id);
  add_text(command,
           {"-V,--valid",
            "when it expires: +3y, 2030-12-31; else never (X.509: as when it was made)", "END"},
           Need::optional, arguments->validity);
  add_text(command, {"--revoke", "superseded, compromised or retired", "WHY"}, Need::optional,
           arguments->reason, {"superseded", "compromised", "retired"});
  add_path(command, {"--admin-key", "an administrator's key; else `admin` in the home", "KEY"},
           arguments->key);
  add_path(command, {"-o,--output", "write it here, and publish nothing", "OUT"},
           arguments->output);
  add_flag(command, {"--yes", "revoke without asking"}, arguments->is_confirmed);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return certify_root(*arguments, all, console);
  });
}

}  // namespace quorate::cli

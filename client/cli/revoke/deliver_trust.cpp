#include "client/cli/revoke/deliver_trust.h"

#include "client/operations/revocation/revocation_root.h"

namespace quorate::cli {

CommandResult<Exit> deliver_trust(Client& client, const Console& console,
                                  const ceremony::EpochRecord& record,
                                  const statement::Statement& statement, const Signature& signature,
                                  const Path& target) {
  QUORATE_TRY(const Path written,
              finish_trust_request(client, record, statement, signature, target));
  const std::string kind(statement::title(statement.kind));
  std::string text = written.string() + ": " + kind + ", " + format_signers(signature) + "\n";
  if (statement.kind == statement::Kind::crl) {
    text += "`quorate revoke --renew --to DIR` writes it where servers read it\n";
  } else if (statement.kind == statement::Kind::revocation) {
    QUORATE_TRY(const auto with_crls, x509_roots(client, {}));
    if (!with_crls.empty()) text += "`quorate revoke --renew` makes the CRLs of it\n";
  } else if (statement.kind == statement::Kind::bundle) {
    text +=
        "`quorate trust sign " + target.string() + "` publishes it, or says who else must sign\n";
  }
  Json json = json_of(record, signature);
  json["kind"] = kind;
  json["written"] = written.string();
  console.result(text, json);
  return Exit::done;
}

}  // namespace quorate::cli

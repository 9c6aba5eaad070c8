// quorate audit statement: what exactly was signed, also where only its victim was shown it.

#include "client/cli/audit/audit.h"
#include "client/driver/holdings.h"
#include "client/operations/audit/ledgers.h"
#include "client/operations/signing/saved_request.h"
#include "crypto/base/hex.h"
#include "proto/statement/describe.h"
#include "proto/statement/release.h"

namespace quorate::cli {

namespace {

// `audit show` writes only the start of an id.
CommandResult<record::Hash> whole_request_id(const Client& client, const std::string& start) {
  if (const auto id = from_hex_exactly<32>(start)) return *id;
  QUORATE_TRY(const std::vector<audit::Replica> replicas, open_replicas(client));
  std::set<record::Hash> found;
  for (const audit::Replica& replica : replicas) {
    QUORATE_CHECK(read_records(replica, [&](const ReadRecord& read) {
      const auto* verdict = std::get_if<record::Verdict>(&read.record.body);
      if (verdict != nullptr && to_hex(verdict->request_id).starts_with(start))
        found.insert(verdict->request_id);
    }));
  }
  if (found.size() == 1) return *found.begin();
  return usage(std::to_string(found.size()) + " requests in the copies here have such an id",
               "`quorate audit pull`, and `quorate audit export` has the whole ids");
}

// No node is believed: the id is the statement's hash.
bool is_statement_of(const attestation::Envelope& kept, const record::Hash& wanted) {
  const statement::RequestId id = statement::request_id(kept.payload);
  return wanted == (kept.signatures.empty()
                        ? id
                        : statement::comment_request_id(id, kept.signatures.front().sig));
}

CommandResult<Exit> show_statement(const std::string& start, const Common& common,
                                   const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const record::Hash id, whole_request_id(client, start));
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  CommandError none{
      Exit::refused, "not_kept", "no node gives the statement of this request",
      "nodes keep those of certificates and releases that they approved, but of no rpm "
      "package, until they are erased"};
  for (const auto& [node, holding] : ask_what_is_held(
           *quorum, {std::string(statement::kept_statement_type), Bytes(id.begin(), id.end())},
           common.timeout())) {
    if (!holding)
      none.nodes.push_back(
          {node.name, std::string(name(holding.error().code)), holding.error().message});
    if (!holding || !holding->envelope || !is_statement_of(*holding->envelope, id)) continue;
    QUORATE_TRY(const statement::Statement kept, statement::parse(holding->envelope->payload));
    const Fields fields = statement::describe(kept);
    Json json = {{"request", to_hex(id)}, {"node", node.name}};
    for (const auto& [field, value] : fields)
      json["fields"].push_back({{"name", field}, {"value", value}});
    const bool is_text = kept.kind >= statement::Kind::apt && kept.kind <= statement::Kind::sums;
    if (is_text) json["text"] = release_text(kept);
    console.result(is_text ? std::string(release_text(kept)) : formatted(fields), json);
    return Exit::done;
  }
  return tl::unexpected(std::move(none));
}

}  // namespace

void add_audit_statement(CLI::App& audit, Chosen& chosen) {
  CLI::App& command =
      add_command(audit, "statement",
                  "What an approved request asked for: the Release, the tag, the list of hashes",
                  "  quorate audit statement 50135357339288d3 >Release");
  const auto id = std::make_shared<std::string>();
  add_text(command, {"REQUEST", "its id, as `audit show` or `audit trace` writes it"},
           Need::required, *id);
  choose(command, chosen, add_common(command, Nodes::asked),
         [id](const Common& common, const Console& console) {
           return show_statement(*id, common, console);
         });
}

}  // namespace quorate::cli

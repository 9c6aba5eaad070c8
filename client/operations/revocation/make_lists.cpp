#include "client/operations/revocation/make_lists.h"

#include <algorithm>

#include "client/operations/trust/trust_sync.h"

namespace quorate::operations {
namespace {

Path attempt_file(const home::HeldTrust& held) { return held.folder().folder() / "attempted.json"; }

// A node that refused the list remembers nothing of it. Any other node may have approved it.
bool may_remember(const NodeOutcome& node) {
  return node.code == "answered" || node.code == "silent" || node.code == "unstable" ||
         node.code == "lied";
}

CommandResult<MadeList> sign_and_publish(Client& client, ListRoot& root, StatementParams params,
                                         const Credentials& credentials) {
  const std::uint64_t issued = params.begin_s;
  QUORATE_TRY(statement::Statement statement, new_statement(root.record, std::move(params)));
  statement.not_before = issued;  // nodes compare this with the time in the list
  statement.not_after = issued + usual_life_s;
  QUORATE_TRY(Signature signature, sign(client, root.record, statement, credentials));
  note_others(client.observer(), signature);
  const attestation::Envelope envelope = envelope_of(root.record, statement, signature);
  QUORATE_CHECK(root.held.take_list(envelope));
  QUORATE_TRY(const std::size_t holders, publish_to_nodes(client, envelope));
  return MadeList{std::move(signature), holders};
}

}  // namespace

void resume_attempt(const Client& client, const home::HeldTrust& held,
                    trust::RevocationSteps& steps) {
  const auto text = home::read_file(attempt_file(held), statement::largest_statement);
  if (text && steps.resume(bytes_of(*text), now_s()))
    client.observer().warn(
        "the last run asked for a list that was never signed; its entries are included in this "
        "one");
}

CommandResult<MadeList> make_list(Client& client, ListRoot& root, trust::RevocationSteps& steps,
                                  const std::string& profile, const Credentials& credentials) {
  const std::uint64_t issued = now_s();
  QUORATE_TRY(const Bytes payload, steps.list_to_sign(*root.held.lists(), issued));
  const Path attempt = attempt_file(root.held);
  QUORATE_CHECK(home::write_file(attempt, text_of(payload), 0600, home::Existing::replace));
  CommandResult<MadeList> made =
      sign_and_publish(client, root,
                       {statement::Kind::revocation, profile, usual_life_s,
                        statement::RevocationList{payload}, issued},
                       credentials);
  std::error_code ignored;
  if (made || std::ranges::none_of(made.error().nodes, may_remember))
    std::filesystem::remove(attempt, ignored);
  return made;
}

}  // namespace quorate::operations

#include "client/operations/revocation/make_lists.h"

#include <algorithm>

#include "client/operations/revocation/revocation_root.h"
#include "client/operations/trust/trust_sync.h"
#include "client/trust/next_list.h"

namespace quorate::operations {

using statement::RevocationContents;
using statement::RevocationEntry;

namespace {

// What was asked before, and did not come about: nodes that approved it will miss its entries in
// every list without them.
class Attempt {
 public:
  explicit Attempt(const home::HeldTrust& held)
      : file_(held.folder().folder() / "attempted.json") {}

  void add_to(std::vector<RevocationEntry>& waiting, std::uint64_t now, const Observer& observer) {
    const auto text = home::read_file(file_, statement::largest_statement);
    if (!text) return;
    const auto list = statement::parse_revocation(bytes_of(*text));
    if (!list) return;
    for (const RevocationEntry& entry : list->entries) {
      if (entry.until > now) waiting.push_back(entry);
    }
    observer.warn("the list that did not come about last time is taken up again");
  }
  Status begin(ByteView payload) const {
    return home::write_file(file_, text_of(payload), 0600, home::Existing::replace);
  }
  // Where every node that answered said no, none remembers anything.
  void end(const std::vector<NodeOutcome>& nodes) const {
    const bool may_be_remembered = std::ranges::any_of(nodes, [](const NodeOutcome& node) {
      return node.code == "answered" || node.code == "silent" || node.code == "unstable" ||
             node.code == "lied";
    });
    std::error_code ignored;
    if (!may_be_remembered) std::filesystem::remove(file_, ignored);
  }

 private:
  Path file_;
};

CommandResult<MadeList> make_list(Client& client, home::HeldTrust& held,
                                  const ceremony::EpochRecord& record, StatementParams params,
                                  const Credentials& credentials) {
  const std::uint64_t issued = params.begin_s;
  QUORATE_TRY(statement::Statement statement, new_statement(record, std::move(params)));
  statement.not_before = issued;  // a list says when it was asked for, and nodes compare
  statement.not_after = issued + usual_life_s;
  QUORATE_TRY(Signature signature, sign(client, record, statement, credentials));
  note_others(client.observer(), signature);
  QUORATE_TRY(const std::size_t holders,
              finish_list(client, held, envelope_of(record, statement, signature)));
  return MadeList{std::move(signature), holders};
}

}  // namespace

std::vector<RevocationContents> newest_lists(const home::HeldTrust& held) {
  std::vector<RevocationContents> out = held.lists()->contents();
  std::erase_if(out, [&](const auto& list) { return list.number != held.lists()->number(); });
  return out;
}

CommandResult<MadeList> make_lists(Client& client, home::HeldTrust& held,
                                   const ceremony::EpochRecord& record, ListParams params) {
  Attempt attempt(held);
  attempt.add_to(params.entries, now_s(), client.observer());
  while (true) {
    const std::uint64_t issued = now_s();
    QUORATE_TRY(const Bytes payload,
                trust::next_list(newest_lists(held), params.entries,
                                 {std::string(usual_list_name), issued, issued + params.valid_s}));
    QUORATE_CHECK(attempt.begin(payload));
    CommandResult<MadeList> made =
        make_list(client, held, record,
                  {statement::Kind::revocation, params.profile, usual_life_s,
                   statement::RevocationList{payload}, issued},
                  params.credentials);
    attempt.end(made ? std::vector<NodeOutcome>() : made.error().nodes);
    if (!made || params.entries.empty()) return made;
  }
}

}  // namespace quorate::operations

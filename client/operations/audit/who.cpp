#include "client/operations/audit/who.h"

#include "client/home/file.h"
#include "client/operations/audit/root_history.h"
#include "crypto/base/printable.h"
#include "platform/text/joined.h"
#include "proto/wire/person_card.h"

namespace quorate::operations {

std::optional<std::string> name_on_card(const std::string& typed) {
  std::error_code ignored;
  const bool is_file_name = typed.ends_with(".card") || typed.find('/') != std::string::npos;
  if (!is_file_name || !std::filesystem::is_regular_file(typed, ignored)) return std::nullopt;
  const auto card = card::parse_person_card(home::read_file(typed, card::file_limit).value_or(""));
  return card ? std::optional(card->name) : std::nullopt;
}

CommandResult<std::set<std::string>> requesters_called(const Client& client,
                                                       const trust::Witnesses& witnesses,
                                                       const std::string& typed) {
  constexpr std::string_view prefix = "person:";
  const std::string text =
      typed.starts_with(prefix) ? typed.substr(prefix.size()) : name_on_card(typed).value_or(typed);
  QUORATE_TRY(std::vector<ceremony::EpochRecord> records, known_epochs(client));
  std::ranges::stable_sort(records, {}, [](const auto& one) { return one.members.epoch; });
  std::vector<trust::Coverage::Epoch> epochs;
  epochs.reserve(records.size());
  // Nobody is revoked here, so one ledger's word for a login is enough.
  for (const ceremony::EpochRecord& one : records)
    epochs.push_back({one.members, true, one.members.threshold});
  std::vector<trust::Person> meant = trust::Persons(witnesses, epochs).called(text);
  if (!meant.empty() && meant.front().handle == typed) meant.resize(1);
  std::set<std::string> requesters = {text};
  std::vector<std::string> handles;
  for (trust::Person& person : meant) {
    requesters.merge(person.requesters);
    handles.push_back(person.handle);
  }
  if (handles.size() > 1)
    client.observer().warn(
        printable(text + " could mean several people, and all are shown: " + joined(handles)));
  return requesters;
}

}  // namespace quorate::operations

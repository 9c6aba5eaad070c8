// The files that `quorate-node init` writes for people to go on editing.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "node/setup/export_file.h"
#include "node/setup/folder.h"
#include "proto/policy/usual_policy.h"
#include "proto/wire/cards.h"

namespace quorate::setup {

// What the operator asks for beside names and custody. With none of it the node serves nobody.
struct InitialSettings {
  std::string address{};  // HOST:PORT, where that is not `listen`
  std::optional<settings::Address> web{};
  std::vector<std::string> on_waiting{};
  std::optional<ssh::PublicKey> operator_key{};
  std::optional<std::string> usual_domain{};  // the usual profiles; not together with `adopted`
  std::optional<Export> adopted{};
  std::vector<wire::PersonCard> admins{};
  std::vector<wire::PersonCard> timers{};
};

struct FirstFiles {
  setup::Folder folder;       // as it will load; `texts` is what to write
  setup::Texts issuer_files;  // to write as well
  std::string cards;          // those of admins and timers, with check codes: whole lines
};

// Fails with `configuration` or `usage`, and never gives files that would not load.
Result<FirstFiles> first_files(const config::InitialConfig& node, const InitialSettings& beginning);

// Groups of the usual policy.
inline constexpr std::string_view admins_group = "admins";
inline constexpr std::string_view engineers_group = "engineers";
inline constexpr std::string_view timers_group = "timers";

}  // namespace quorate::setup

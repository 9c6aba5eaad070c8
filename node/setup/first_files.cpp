#include "node/setup/first_files.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "node/policy/format.h"
#include "node/setup/drop_ins.h"
#include "node/setup/people.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"

namespace quorate::setup {
namespace {

bool is_loopback_host(const std::string& host) {
  const bool is_number = host.find_first_not_of("0123456789.") == std::string::npos;
  return host == "localhost" || host == "::1" || (is_number && host.starts_with("127."));
}

Result<std::string> first_node_toml(const config::InitialConfig& node,
                                    const InitialSettings& beginning) {
  QUORATE_TRY(std::string text, config::initial_text(node));
  if (!beginning.on_waiting.empty()) {
    QUORATE_TRY(text, with_top_key(text, "node.toml", "on_waiting",
                                   policy::toml_list(beginning.on_waiting) +
                                       "   # runs when a request waits for approval"));
  }
  if (!beginning.address.empty()) {
    QUORATE_TRY(text, with_top_key(text, "node.toml", "address",
                                   settings::in_quotes(beginning.address) +
                                       "   # where clients reach this node"));
  }
  if (beginning.web) {
    text +=
        "\n[web]                          # the status page, and metrics at /metrics\nlisten = " +
        settings::in_quotes(beginning.web->text()) + "\n";
    if (!is_loopback_host(beginning.web->host))
      text += "public = true                  # whoever reaches that address may read them\n";
  }
  if (beginning.adopted) return with_shared_settings(std::move(text), *beginning.adopted);
  return text;
}

// The files so far, loaded again after each change.
struct Draft {
  setup::Folder folder;
  ByIssuer pinned_keys;

  Status change(const setup::Changes& changes) {
    setup::Texts texts = folder.texts;
    for (const auto& [path, text] : changes) {
      if (path.starts_with(people_folder)) texts[people_folder];
      if (text) texts[path] = *text;
    }
    QUORATE_TRY(folder, parse_folder(std::move(texts), pinned_keys));
    return Done{};
  }

  bool has_group(std::string_view group) const {
    return folder.policy.policy.contents().group(std::string(group)) != nullptr;
  }

  Result<std::string> take(const std::vector<wire::PersonCard>& cards, Grants grants) {
    QUORATE_TRY(Admitted admitted, admit(folder, {cards, {}, std::move(grants)}));
    QUORATE_CHECK(change(admitted.changes));
    return std::move(admitted.cards);
  }
};

// The role holds for all of a person's keys. So it goes to somebody whom a card or an export
// brought only if that person has the operator's key and no other.
Status name_operator(Draft& draft, const std::string& name, const ssh::PublicKey& key) {
  const setup::Folder& now = draft.folder;
  const std::string holder =
      now.policy.policy.person_of(key).value_or(now.config.people.person_of(key).value_or(name));
  const config::PersonFile* known = now.person(holder);
  if (known != nullptr && (known->keys.size() != 1 || known->keys.front().key != key)) {
    return fail(Code::usage,
                "the operator would be " + holder +
                    ", who has other keys than that of --operator-key. Choose another --operator "
                    "and key; or leave --operator-key out, and later run `quorate-node admit DIR " +
                    holder + " --role node-operator`");
  }
  if (known == nullptr && now.config.people.has(holder)) {
    return fail(Code::usage, holder +
                                 " is an administrator in the adopted node.toml. Leave "
                                 "--operator-key out, and add \"operator\" to their roles there");
  }
  if (known == nullptr && now.policy.policy.has_person(holder)) {
    // A name can't be both in people.d and in policy.toml, but node.toml has its own persons.
    std::string line = key.line(holder);
    std::erase(line, '\n');
    return draft.change(
        {{"node.toml",
          now.texts.at("node.toml") + "\n[[person]]\nname = " + settings::in_quotes(holder) +
              "\nkeys = " + policy::toml_list({line}) + "\nroles = [\"operator\"]\n"}});
  }
  config::PersonFile person = known != nullptr ? *known : config::PersonFile{holder};
  if (known == nullptr) person.keys.push_back({key});
  person.roles.insert(config::PersonRole::operator_);
  return draft.change({{person_path(holder), setup::format(person)}});
}

}  // namespace

Result<FirstFiles> first_files(const config::InitialConfig& node,
                               const InitialSettings& beginning) {
  Draft draft;
  setup::Changes first;
  if (beginning.adopted) {
    draft.pinned_keys = beginning.adopted->pinned_keys;
    draft.folder.texts = beginning.adopted->texts;
    draft.folder.texts[people_folder];
  } else if (beginning.usual_domain) {
    QUORATE_TRY(first["policy.toml"], policy::usual_policy(*beginning.usual_domain));
  }
  draft.folder.texts.emplace("policy.toml", policy::initial_text());
  QUORATE_TRY(first["node.toml"], first_node_toml(node, beginning));
  QUORATE_CHECK(draft.change(first));

  std::string cards;
  if (!beginning.admins.empty()) {
    Grants grants{{},
                  {config::PersonRole::administrator},
                  {config::ClientRole::operator_, config::ClientRole::auditor}};
    for (const std::string_view group : {admins_group, engineers_group}) {
      if (draft.has_group(group)) grants.groups.emplace_back(group);
    }
    QUORATE_TRY(cards, draft.take(beginning.admins, std::move(grants)));
  }
  if (!beginning.timers.empty()) {
    if (!draft.has_group(timers_group))
      return fail(Code::usage, "--timer needs the group `timers`, which --usual-profiles makes");
    QUORATE_TRY(const std::string more,
                draft.take(beginning.timers, {{std::string(timers_group)}}));
    cards += more;
  }
  if (beginning.operator_key)
    QUORATE_CHECK(name_operator(draft, node.operator_name, *beginning.operator_key));

  setup::Texts of_issuers;
  if (beginning.adopted) {
    QUORATE_TRY(of_issuers, issuer_files(*beginning.adopted, draft.folder.policy.policy));
  }
  return FirstFiles{std::move(draft.folder), std::move(of_issuers), std::move(cards)};
}

}  // namespace quorate::setup

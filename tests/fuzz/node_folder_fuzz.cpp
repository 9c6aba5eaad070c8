// A person's file and, after a NUL, a file of policy.d. They are refused with a reason, or mean the
// same once the person's file is written anew.

#include "node/policy/format.h"
#include "node/setup/folder.h"
#include "platform/text/strings.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void node_folder(ByteView input) {
  std::string_view rest = text_of(input);
  const std::string path = setup::person_path("bob");
  const std::string_view bob = take_until(rest, '\0');
  setup::Texts texts = {{"node.toml",
                         "version = 1\nname = 'alpha'\nquorum = 'demo'\noperator = 'olga'\nlisten "
                         "= '127.0.0.1:7201'\n"
                         "administrators_needed = 1\n[custody]\nkind = 'file'\n"},
                        {"policy.toml", "version = 1\n[[group]]\nname = 'engineers'\n"},
                        {"policy.d/more.toml", std::string(rest)},
                        {path, std::string(bob)}};
  const Result<setup::Folder> read = setup::parse_folder(texts);
  if (!read) return refused_files(read.error());
  texts[path] = setup::format(*read->person("bob"));
  if (texts[path].size() > setup::person_file_limit) return;
  const Result<setup::Folder> again = setup::parse_folder(texts);
  QUORATE_INVARIANT(again && again->config.clients.size() == read->config.clients.size());
  const policy::Policy& before = read->policy.policy;
  const policy::Policy& after = again->policy.policy;
  QUORATE_INVARIANT(before.file_hash() == after.file_hash());
  QUORATE_INVARIANT(before.group_digests() == after.group_digests());
  QUORATE_INVARIANT(policy::rights_of(before, "bob") == policy::rights_of(after, "bob"));
  QUORATE_INVARIANT(policy::warnings(before) == policy::warnings(after));
}

}  // namespace quorate::fuzz

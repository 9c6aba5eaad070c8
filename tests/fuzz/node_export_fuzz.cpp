// What `quorate-node init --adopt` reads: it may come from a hostile operator, and must neither
// name the new node's operator nor set up its machine.

#include "node/setup/first_files.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void node_export(ByteView input) {
  const auto read = setup::parse_export(text_of(input), "acme.export");
  if (!read) return refused_files(read.error());
  setup::InitialSettings beginning;
  beginning.adopted = *read;
  const auto files = setup::first_files({"delta", "acme", "dora", "127.0.0.1:7201", {}}, beginning);
  if (!files) return refused_files(files.error());
  const config::NodeConfig& made = files->folder.config;
  QUORATE_INVARIANT(made.name == "delta" && made.people.count(config::PersonRole::operator_) == 0);
  QUORATE_INVARIANT(made.on_waiting.empty() && !made.web && !made.address && !made.validation);
  for (const setup::Texts* texts : {&files->folder.texts, &files->issuer_files}) {
    for (const auto& [path, text] : *texts)
      QUORATE_INVARIANT(!path.starts_with('/') && ("/" + path).find("/.") == std::string::npos);
  }
}

}  // namespace quorate::fuzz

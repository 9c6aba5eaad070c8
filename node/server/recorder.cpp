#include "node/server/recorder.h"

#include <spdlog/spdlog.h>

#include "proto/wire/decode.h"

namespace quorate::node {

using recording::NodeEntry;

Result<Recorder> Recorder::create(const std::filesystem::path& file, std::uint64_t limit_bytes) {
  QUORATE_TRY(recording::Writer writer,
              recording::Writer::create(file, recording::Core::node, limit_bytes));
  spdlog::warn(
      "recording this node's inputs to {}: requests, tokens, people's names; keep that file "
      "private",
      file.string());
  return Recorder(std::move(writer));
}

void Recorder::begin(const recording::Begin& begin) {
  roots_ = begin.roots;
  append(NodeEntry::begin, begin.now, recording::encode(begin));
}

void Recorder::reload(const recording::Reload& reload) {
  append(NodeEntry::policy, reload.now, recording::encode(reload));
}

void Recorder::calls(std::span<const server::Worker::IncomingCall* const> calls, const Now& now) {
  if (!is_on()) return;
  recording::Calls entry{now, {}};
  for (const server::Worker::IncomingCall* incoming : calls) {
    entry.calls.push_back({incoming->client, wire::encode(incoming->call)});
  }
  append(NodeEntry::calls, now, recording::encode(entry));
}

void Recorder::answers(std::span<const std::optional<Answer>> answers, const Now& now) {
  if (!is_on()) return;
  std::vector<recording::AnswerLine> lines;
  for (const std::optional<Answer>& answer : answers) lines.push_back(recording::line_of(answer));
  append(NodeEntry::answers, now, recording::encode(lines));
}

void Recorder::fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer,
                       const Now& now) {
  if (!is_on()) return;
  append(NodeEntry::fetched, now,
         recording::encode(recording::FetchedDocuments{now, ticket, answer}));
}

void Recorder::looked(const Answer& answer, const Now& now) {
  if (!is_on()) return;
  const std::vector<recording::AnswerLine> lines = {recording::line_of(answer)};
  append(NodeEntry::looked, now, recording::encode(lines));
}

void Recorder::roots(std::vector<Bytes> records, const Now& now) {
  if (!is_on() || records == roots_) return;
  roots_ = std::move(records);
  append(NodeEntry::roots, now, recording::encode_roots(roots_));
}

void Recorder::append(NodeEntry kind, const Now& now, Bytes body) {
  if (!is_on()) return;
  const Status written =
      writer_->append({static_cast<std::uint8_t>(kind), now.wall_ms, std::move(body)});
  if (!written) spdlog::error("{}", written.error().message);
}

recording::PolicyTexts texts_of(const std::filesystem::path& directory,
                                const Result<setup::Folder>& read) {
  recording::PolicyTexts texts;
  // Files that can't be read fail in a replay as an empty node.toml does.
  texts.others =
      read ? read->texts : setup::read_texts(directory).value_or(setup::Texts{{"node.toml", ""}});
  if (auto policy = texts.others.extract("policy.toml")) texts.policy = std::move(policy.mapped());
  if (read) texts.pinned_keys = read->policy.pinned_keys;
  return texts;
}

}  // namespace quorate::node

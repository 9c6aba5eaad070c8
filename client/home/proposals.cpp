#include "client/home/proposals.h"

#include <algorithm>

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"

namespace quorate::home {

namespace {

// Older releases would take such a deal for a damaged one.
constexpr const char* later_deal_ending = ".deal3";

Result<Proposals::Dealt> read_dealt(const Path& file) {
  QUORATE_TRY(const std::string content, read_file(file, ceremony::certificate_limit));
  const auto parts = ceremony::decode_signed_transcript(bytes_of(content));
  if (parts && parts->deals.size() == 1) {
    const auto proposal = ceremony::decode_proposal(parts->proposal);
    if (proposal) return Proposals::Dealt{*proposal, parts->deals.front()};
  }
  return fail(Code::io,
              display(file) + " is damaged: have that import rejected, then remove the file");
}

}  // namespace

Path Proposals::path(const ceremony::Id& id) const { return folder_ / to_hex(id); }

Result<std::vector<Path>> Proposals::files(std::string_view suffix) const {
  std::vector<Path> found;
  std::error_code error;
  for (std::filesystem::directory_iterator it(folder_, error), last; !error && it != last;
       it.increment(error)) {
    const Path& file = it->path();
    if (file.extension() == suffix && from_hex_exactly<32>(file.stem().string()))
      found.push_back(file);
  }
  if (error && error != std::errc::no_such_file_or_directory) {
    return fail(Code::io, "can't read " + display(folder_) + ": " + error.message());
  }
  std::sort(found.begin(), found.end());
  return found;
}

Status Proposals::keep(const ceremony::Id& id, ByteView body) const {
  if (is_there(path(id))) return Done{};
  return write_file(path(id), text_of(body), 0600, Existing::replace);
}

Result<std::vector<Bytes>> Proposals::unfinished() const {
  QUORATE_TRY(const std::vector<Path> all, files(""));
  std::vector<Bytes> bodies;
  for (const Path& file : all) {
    const Result<std::string> content = read_file(file, ceremony::largest_proposal);
    if (content) bodies.emplace_back(content->begin(), content->end());
    if (!content && is_there(file)) return Unexpected(content.error());
  }
  return bodies;
}

void Proposals::forget(const ceremony::Id& id) const {
  std::error_code ignored;  // then it is found to be over again
  std::filesystem::remove(path(id), ignored);
}

Result<encoding::Signed> Proposals::keep(const Dealt& dealt) const {
  const Path file =
      path(id(dealt.proposal)).concat(dealt.proposal.version() < 3 ? ".deal" : later_deal_ending);
  const Bytes bytes =
      encode(ceremony::SignedTranscript{encode(dealt.proposal), {}, {dealt.deal}, {}});
  const Status written = write_file(file, text_of(bytes), 0600, Existing::refuse);
  if (!written && written.error().code != Code::usage) return Unexpected(written.error());
  QUORATE_TRY(Dealt stored, read_dealt(file));
  return std::move(stored.deal);
}

Result<std::vector<Proposals::Dealt>> Proposals::dealt() const {
  QUORATE_TRY(std::vector<Path> all, files(".deal"));
  QUORATE_TRY(const std::vector<Path> later, files(later_deal_ending));
  all.insert(all.end(), later.begin(), later.end());
  std::vector<Dealt> deals;
  for (const Path& file : all) {
    QUORATE_TRY(Dealt dealt, read_dealt(file));
    deals.push_back(std::move(dealt));
  }
  return deals;
}

}  // namespace quorate::home

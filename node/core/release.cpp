// What releases need of the core beyond other statements.

#include "proto/statement/release.h"
#include "node/core/judge.h"
#include "proto/release/sums.h"

namespace quorate::node {

namespace {

// What a list replaces must not stay signable by its hash of the other function. No hash equals the
// mark.
Status withdraw_other_hashes(store::Releases& releases, const statement::Statement& asked) {
  using enum release::HashFunction;
  QUORATE_TRY(const release::Sums sums, release::parse_sums(release_text(asked)));
  const auto listed = released_names(asked);
  for (const release::ListedFile& file : sums.files) {
    const std::string other = remembered_name(file.name, file.function == sha256 ? sha512 : sha256);
    QUORATE_TRY(const auto before,
                releases.find_name(asked.root_id, remembered_name(file.name, file.function)));
    if (!before || before->content == file.hash || listed.contains(other)) continue;
    // This list catches up with a replacement by the other function, or settles a doubt.
    if (before->content == "in doubt") continue;
    QUORATE_TRY(const auto twin, releases.find_name(asked.root_id, other));
    if (twin) QUORATE_CHECK(releases.put_name(asked.root_id, other, {"in doubt", twin->since_s}));
  }
  return Done{};
}

}  // namespace

// Without this check the second signature would be one over 64 bytes of anybody's choice and a comment.
Status Core::judge_first_signature(Judged& judged, const Root& root, ByteView first) {
  const auto* file = std::get_if<minisign::File>(&judged.statement->body);
  if (file == nullptr || first.size() != sizeof(ed25519::Signature))
    return fail(Code::malformed, "`first` has 64 bytes, and is for minisign alone");
  if (!ed25519::verifies(root.record.group_key(), file->blake2b, first))
    return fail(Code::signature_invalid, "`first` is not this root's signature of the file");
  append(judged.first, first);
  judged.request_id = statement::comment_request_id(judged.statement_id, first);
  return Done{};
}

Status Core::remember_release(const Judged& judged, std::uint64_t time_ms) {
  const statement::Statement& asked = *judged.statement;
  if (!is_release(asked.kind) || judged.stored_approval) return Done{};
  store::Releases releases = parts_.store.releases();
  // Packages and store paths come by the thousand, and have what was signed with them.
  constexpr std::size_t largest_kept_path = std::size_t{8} * 1024;
  const bool is_bulky =
      asked.kind == statement::Kind::rpm ||
      (asked.kind == statement::Kind::nix && judged.request.statement.size() > largest_kept_path);
  if (!is_bulky) {
    QUORATE_CHECK(
        releases.put_statement(judged.request_id, {judged.request.statement, judged.first}));
  }
  // An old request that is sent again does not bring back what was replaced since.
  if (judged.was_approved) return Done{};
  if (asked.kind == statement::Kind::sums) QUORATE_CHECK(withdraw_other_hashes(releases, asked));
  for (const auto& [name, content] : released_names(asked))
    QUORATE_CHECK(releases.put_name(asked.root_id, name, {content, time_ms / 1000}));
  return Done{};
}

}  // namespace quorate::node

#include "proto/release/minisign.h"

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"
#include "proto/release/lines.h"
#include "proto/ssh/armour.h"

namespace quorate::minisign {

namespace {

std::string line_of(std::string_view algorithm, ByteView id, ByteView bytes) {
  return ssh::to_base64(encoding::Writer().raw(bytes_of(algorithm)).raw(id).raw(bytes).bytes()) +
         "\n";
}

// Those behind the untrusted comment.
std::vector<std::string> lines_in(std::string_view saved_text) {
  std::string text(text::without_bom(saved_text));
  std::erase(text, '\r');
  text.erase(text.find_last_not_of("\n ") + 1);
  const Bytes inner = ssh::from_base64(text).value_or(Bytes());
  if (text_of(inner).starts_with("untrusted comment:")) text = text_of(inner);
  std::vector<std::string> lines;
  for (const std::string_view line : split(text, '\n')) {
    if (!line.empty() && !line.starts_with("untrusted comment:")) lines.emplace_back(line);
  }
  return lines;
}

}  // namespace

Status check_comment(std::string_view comment) {
  if (comment.empty()) return fail(Code::malformed, "the minisign trusted comment is empty");
  if (comment.size() > comment_limit)
    return fail(Code::too_large, "the minisign trusted comment has more than 1,000 bytes");
  for (const std::string_view field : split(comment, '\t')) {
    if (!utf8::is_printable(field))
      return fail(
          Code::malformed,
          "the minisign trusted comment must be UTF-8 without control or hidden characters");
  }
  return Done{};
}

bool is_narrow(const File& file) {
  return file.comment.size() <= narrow_comment_limit && is_printable(file.comment);
}

Bytes commented(ByteView first, std::string_view comment) {
  return encoding::Writer().raw(first).raw(bytes_of(comment)).bytes();
}

PublicKey derived_key(const ByteArray<32>& key) {
  PublicKey out{{}, key};
  std::copy_n(encoding::hash("minisign", key).begin(), out.id.size(), out.id.begin());
  return out;
}

std::string file_text(const PublicKey& key) {
  return "untrusted comment: minisign public key\n" + line_of("Ed", key.id, key.key);
}

std::string file_text(const Signature& signature) {
  return "untrusted comment: signature by a quorum\n" +
         line_of("ED", signature.key_id, signature.first) +
         "trusted comment: " + signature.comment + "\n" + ssh::to_base64(signature.second) + "\n";
}

std::string for_tauri(std::string_view file_text) { return ssh::to_base64(bytes_of(file_text)); }

Result<PublicKey> parse_key(std::string_view text) {
  const auto lines = lines_in(text);
  const Bytes bytes = ssh::from_base64(lines.size() == 1 ? lines[0] : "").value_or(Bytes());
  if (bytes.size() != 42 || !text_of(bytes).starts_with("Ed"))
    return fail(Code::malformed, "this is not a minisign public key");
  encoding::Reader in(ByteView(bytes).subspan(2));
  return PublicKey{*in.array<8>("the id"), *in.array<32>("the key")};
}

Result<Signature> parse_signature(std::string_view text) {
  const auto error = fail(Code::malformed, "this is not a minisign signature");
  const auto lines = lines_in(text);
  if (lines.size() < 3) return error;
  const Bytes first = ssh::from_base64(lines[0]).value_or(Bytes());
  std::string_view comment = lines[1];
  const Bytes second = ssh::from_base64(lines[2]).value_or(Bytes());
  if (first.size() != 74 || second.size() != 64 || !release::skip(comment, "trusted comment: "))
    return error;
  encoding::Reader in(ByteView(first).subspan(2));
  return Signature{*in.array<8>("the id"), *in.array<64>("the signature"), std::string(comment),
                   *encoding::Reader(second).array<64>("the signature")};
}

}  // namespace quorate::minisign

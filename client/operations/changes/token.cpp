#include "client/operations/changes/token.h"

#include <sodium.h>

#include "client/home/files.h"
#include "crypto/base/system_entropy.h"
#include "platform/text/display.h"
#include "proto/ssh/sshsig.h"

namespace quorate::operations {

Token Token::draw(home::QuorumLink link) {
  Token token(std::move(link));
  SystemEntropy().fill(token.seed_.writable());
  return token;
}

Result<Token> Token::read(const std::filesystem::path& file) {
  QUORATE_TRY(std::string text, home::read_file(file, home::roster_limit));
  const std::size_t dot = std::min(text.find('.'), text.size());
  const Result<home::QuorumLink> link = home::parse_link(std::string_view(text).substr(0, dot));
  Token token(link.value_or(home::QuorumLink()));
  const auto seed = token.seed_.writable();
  std::size_t size = 0;
  const bool is_hex = sodium_hex2bin(seed.data(), seed.size(), text.data() + dot, text.size() - dot,
                                     ". \t\r\n", &size, nullptr) == 0;
  sodium_memzero(text.data(), text.size());
  if (link && is_hex && size == seed.size()) return token;
  return fail(Code::usage, display(file) +
                               " does not contain a complete token; copy the file that `quorate "
                               "invite` wrote, unchanged");
}

Status Token::write(const std::filesystem::path& file) const {
  if (file == "-" || home::is_there(file))
    return fail(Code::usage,
                "-o must name a new file for the token, one that does not exist yet, and not " +
                    display(file));
  constexpr std::size_t line_size = 65;
  std::string text = home::format(link_) + "." + std::string(line_size, ' ');
  sodium_bin2hex(&text[text.size() - line_size], line_size, seed_.expose().data(),
                 seed_.expose().size());
  text.back() = '\n';
  Status written = home::write_file(file, text, 0600, home::Existing::refuse);
  sodium_memzero(text.data(), text.size());
  return written;
}

ed25519::SigningKey Token::derive(std::uint64_t number) const {
  SecretBytes<32> seed;
  crypto_kdf_derive_from_key(seed.writable().data(), seed.writable().size(), number, "qr-token",
                             seed_.expose().data());
  return ed25519::SigningKey(seed);
}

changes::Entry Token::invitation(std::uint64_t expires_s) const {
  return changes::invitation_entry("", ssh::PublicKey::of(approver().public_key()),
                                   identity().public_key(), expires_s);
}

statement::Evidence Token::sign(const statement::Approval& approval) const {
  Bytes data;
  append(data, statement::encode(approval));
  ByteArray<64> digest;
  crypto_hash_sha512(digest.data(), data.data(), data.size());
  const ed25519::SigningKey key = approver();
  append(data,
         ssh::file_signature(statement::approval_namespace, key.public_key(),
                             key.sign(ssh::signed_data(statement::approval_namespace, digest)))
             .blob());
  return {statement::approval_evidence, std::move(data)};
}

}  // namespace quorate::operations

#include "client/keys/exchange.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "crypto/ed25519/signing_key.h"
#include "platform/os/open_file.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::keys {
namespace {

constexpr std::size_t max_reader_text_size = 16'384;
constexpr std::uint32_t no_error = 0;

Status send_error(int pipe, const Error& error) {
  return write_whole(pipe, ssh::Writer()
                               .u32(static_cast<std::uint32_t>(error.code))
                               .text(error.message.substr(0, max_reader_text_size))
                               .bytes());
}

Status receive_error(ssh::Reader& in) {
  QUORATE_TRY(const std::uint32_t code, in.u32("the reader's answer"));
  if (code == no_error) return Done{};
  QUORATE_TRY(const ByteView message, in.string(max_reader_text_size, "the reader's message"));
  return fail(static_cast<Code>(code), std::string(text_of(message)));
}

Result<rsa::PrivateKey> receive_numbers(ssh::Reader& in) {
  rsa::PrivateKey::Numbers numbers;
  for (ByteView* number : {&numbers.modulus, &numbers.exponent, &numbers.p, &numbers.q}) {
    QUORATE_TRY(*number, in.raw(rsa_number_size, "the RSA key"));
  }
  return rsa::PrivateKey::from(numbers);
}

}  // namespace

std::string errno_text() { return std::generic_category().message(errno); }

Result<Wiped> read_up_to(int file, std::size_t limit) {
  Wiped bytes(limit);
  std::size_t size = 0;
  while (size < limit) {
    const ssize_t bytes_read = ::read(file, &bytes.writable()[size], limit - size);
    if (bytes_read == 0) break;
    if (bytes_read < 0 && errno != EINTR) return fail(Code::io, errno_text());
    if (bytes_read > 0) size += static_cast<std::size_t>(bytes_read);
  }
  bytes.shorten(size);
  return bytes;
}

Result<Wiped> read_up_to(const std::filesystem::path& path, std::size_t limit) {
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) return cannot("read", path);
  return read_up_to(file.number(), limit);
}

Status write_whole(int file, ByteView bytes) {
  if (!write_all(file, bytes)) return fail(Code::io, errno_text());
  return Done{};
}

Status send_answer(int pipe, const Result<Key>& answer) {
  if (!answer) return send_error(pipe, answer.error());
  ssh::Writer out;
  out.u32(no_error).text(answer->format).text(answer->name).u8(answer->holds_other_keys ? 1 : 0);
  out.string(bytes_of(answer->public_file));
  QUORATE_CHECK(write_whole(pipe, out.bytes()));
  return write_whole(pipe, answer->seed.expose());
}

Result<Key> receive_answer(int pipe) {
  QUORATE_TRY(const Wiped bytes, read_up_to(pipe, 2 * max_reader_text_size + 2 * size_limit));
  ssh::Reader in(bytes.expose());
  QUORATE_CHECK(receive_error(in));
  QUORATE_TRY(std::string format, in.text(max_reader_text_size, "the key's format"));
  QUORATE_TRY(std::string name, in.text(max_reader_text_size, "the key's name"));
  QUORATE_TRY(const std::uint8_t others, in.u8("whether there are other keys"));
  QUORATE_TRY(const ByteView public_file, in.string(2 * size_limit, "the public key"));
  QUORATE_TRY(const ByteView sent, in.raw(32, "the seed"));
  QUORATE_CHECK(in.finish("the reader's answer"));
  SecretBytes<32> seed;
  std::copy(sent.begin(), sent.end(), seed.writable().begin());
  const ed25519::Point public_key = ed25519::SigningKey(seed).public_key();
  return Key{std::move(seed), public_key,  std::move(format),
             std::move(name), others != 0, std::string(text_of(public_file))};
}

Status send_rsa_answer(int pipe, const Result<Wiped>& numbers) {
  if (!numbers) return send_error(pipe, numbers.error());
  QUORATE_CHECK(write_whole(pipe, ssh::Writer().u32(no_error).bytes()));
  return write_whole(pipe, numbers->expose());
}

Result<std::optional<rsa::PrivateKey>> receive_rsa_answer(int pipe) {
  QUORATE_TRY(const Wiped bytes, read_up_to(pipe, 2 * max_reader_text_size));
  ssh::Reader in(bytes.expose());
  QUORATE_CHECK(receive_error(in));
  if (in.finish("the reader's answer")) return std::nullopt;
  QUORATE_TRY(rsa::PrivateKey key, receive_numbers(in));
  return std::optional(std::move(key));
}

Status send_openpgp_answer(int pipe, const Result<OpenPgpNumbers>& answer) {
  if (!answer) return send_error(pipe, answer.error());
  ssh::Writer out;
  out.u32(no_error).text(answer->name).u8(answer->holds_other_keys ? 1 : 0);
  out.string(bytes_of(answer->public_file));
  QUORATE_CHECK(write_whole(pipe, out.bytes()));
  return write_whole(pipe, answer->numbers.expose());
}

Result<std::optional<OpenPgpRsaKey>> receive_openpgp_answer(int pipe) {
  QUORATE_TRY(const Wiped bytes, read_up_to(pipe, 2 * max_reader_text_size + 2 * size_limit));
  ssh::Reader in(bytes.expose());
  QUORATE_CHECK(receive_error(in));
  QUORATE_TRY(std::string name, in.text(max_reader_text_size, "the key's name"));
  QUORATE_TRY(const std::uint8_t others, in.u8("whether there are other keys"));
  QUORATE_TRY(const ByteView public_file, in.string(2 * size_limit, "the public key"));
  if (in.finish("the reader's answer")) return std::nullopt;
  QUORATE_TRY(rsa::PrivateKey key, receive_numbers(in));
  return std::optional(OpenPgpRsaKey{std::move(key), std::move(name), others != 0,
                                     std::string(text_of(public_file))});
}

}  // namespace quorate::keys

#include "client/operations/signing/artifact.h"

#include "client/home/request_file.h"
#include "crypto/base/invariant.h"
#include "proto/release/lines.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

home::Existing existing(Overwrite overwrite) {
  return overwrite == Overwrite::yes ? home::Existing::replace : home::Existing::refuse;
}

}  // namespace

std::string artifact_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                        const Signature& signature, const std::string& comment) {
  if (const auto* file = std::get_if<statement::File>(&statement.body))
    return ssh::file_signature(file->name_space, record.group_key(), signature.ed25519()).armour();
  if (is_x509(statement.kind)) {
    std::string_view label = is_crl(statement.kind) ? x509::crl_label : x509::certificate_label;
    if (statement.kind == statement::Kind::x509_request) label = x509::csr_pem_label;
    return x509::pem(label,
                     x509::assemble(signature.to_be_signed, record.public_key(), signature.bytes));
  }
  const Bytes blob =
      ssh::certificate(signature.to_be_signed, ssh::ed25519_signature_blob(signature.ed25519()));
  return ssh::to_line(blob, comment) + "\n";
}

CommandResult<Done> check_target(const Path& path, Overwrite overwrite) {
  std::error_code failed;
  constexpr std::size_t key_file_limit = std::size_t{1024} * 1024;
  if (path != "-" && is_regular_file(path, failed) &&
      home::read_file(path, key_file_limit).value_or("").find(" PRIVATE KEY-----") !=
          std::string::npos) {
    return usage(path.string() + " holds a private key, and is never overwritten",
                 "-o names another file");
  }
  if (path == "-" || overwrite == Overwrite::yes || !std::filesystem::exists(path, failed)) {
    return Done{};
  }
  return usage(path.string() + " exists", "--force overwrites it, -o names another file");
}

CommandResult<Done> check_is_no_input(const Path& target, std::vector<std::optional<Path>> inputs,
                                      const Credentials& credentials) {
  inputs.insert(inputs.end(), {credentials.key, credentials.token.file});
  if (credentials.key) inputs.emplace_back(credentials.key->string() + ".pub");
  for (const std::optional<Path>& input : inputs) {
    std::error_code missing;
    if (target != "-" && input &&
        std::filesystem::equivalent(target, *input == "-" ? "/dev/stdin" : *input, missing))
      return usage(target.string() + " is an input of this command, and is never overwritten",
                   "name another file for the result, with -o or --save");
  }
  return Done{};
}

CommandResult<Done> write_public_file(std::string_view text, const Path& path,
                                      Overwrite overwrite) {
  QUORATE_INVARIANT(path != "-");
  QUORATE_CHECK(check_target(path, Overwrite::yes));
  QUORATE_CHECK(home::write_file(path, text, 0644, existing(overwrite)));
  return Done{};
}

CommandResult<Signed> write_out(const Observer& observer, Signed made, Overwrite overwrite) {
  note_others(observer, made.signature);
  if (is_crl(made.statement.kind) && made.target.extension() == ".der") {
    const Bytes der =
        x509::assemble(made.signature.to_be_signed, made.record.public_key(), made.signature.bytes);
    QUORATE_CHECK(write_public_file(text_of(der), made.target, overwrite));
    return made;
  }
  if (made.target != "-") QUORATE_CHECK(write_public_file(made.artifact, made.target, overwrite));
  return made;
}

CommandResult<SavedRequest> save_request(SavedRequest saved, Overwrite overwrite) {
  if (saved.target != "-")
    QUORATE_CHECK(home::write_request(saved.target, saved.request, existing(overwrite)));
  return saved;
}

std::string shell_word(const std::string& text) {
  if (release::is_word(text, text.size(), "._+@%/:=-")) return text;
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? "'\\''" : std::string(1, c);
  return word + "'";
}

}  // namespace quorate::operations

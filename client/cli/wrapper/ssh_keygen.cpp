// What git asks of ssh-keygen: -Y sign -n git -f KEY [-U] FILE.

#include <map>

#include "client/cli/wrapper/signing.h"
#include "client/operations/releases/sign_files.h"
#include "crypto/base/printable.h"
#include "proto/ssh/key_text.h"

namespace quorate::wrapper {

namespace {

struct KeygenCall {
  std::map<char, std::string> values;  // of -Y, -n and -f
  std::vector<std::string> files;
  std::string unknown;
};

KeygenCall parse_keygen_call(const std::vector<std::string>& words) {
  KeygenCall call;
  auto word = words.begin();
  while (word != words.end() && word->size() > 1 && word->front() == '-') {
    const std::string& option = *word++;
    if (option == "--") break;
    const std::size_t at = option.find_first_not_of("qUv", 1);
    if (at == std::string::npos) continue;
    const char letter = option[at];
    std::string value = option.substr(at + 1);
    const bool has_value =
        std::string_view("CDEFIMNOPRVYZabfmnrstwz").find(letter) != std::string_view::npos;
    if (has_value && value.empty() && word != words.end()) value = *word++;
    if (letter == 'Y' || letter == 'n' || letter == 'f') {
      call.values[letter] = value;
    } else if (letter != 'O' || value != "hashalg=sha512") {
      call.unknown = {'-', letter};
    }
  }
  call.files.assign(word, words.end());
  if (call.files.empty()) call.files = {"-"};
  return call;
}

// git writes a key that stands in its configuration to a file of any name.
std::optional<ssh::PublicKey> key_in_file(const cli::Path& file) {
  if (home::is_there(file.string() + ".pub")) return cli::public_half(file.string() + ".pub");
  if (!home::is_there(file)) return std::nullopt;  // a pipe can be read only once
  auto key = ssh::read_signing_key(home::read_file(file, ssh::key_text_limit).value_or(""));
  return key ? std::optional(*std::move(key)) : std::nullopt;
}

}  // namespace

cli::CommandResult<bool> sign_as_ssh_keygen(cli::Client& client,
                                            const std::vector<std::string>& words,
                                            const cli::RequestParams& request) {
  KeygenCall call = parse_keygen_call(words);
  if (call.values['Y'] != "sign") return false;
  const auto key = key_in_file(call.values['f']);
  if (!key || !key->ed25519_point()) return false;
  QUORATE_TRY(const auto roots, client.roots());
  const auto record =
      std::ranges::find(roots, *key->ed25519_point(), &ceremony::EpochRecord::root_id);
  if (record == roots.end()) return false;
  if (!call.unknown.empty())
    return cli::usage("a root does not sign with ssh-keygen's option " + printable(call.unknown));
  const cli::SignParams params{request, call.files, call.values['n']};
  for (const std::string& file : call.files) {
    const std::string target = file == "-" ? file : file + ".sig";
    if (!check_target(target, cli::Overwrite::no))
      return cli::usage(target + " exists", "remove it first");
    QUORATE_TRY(const cli::SigningJob job, file_job(client, *record, params, file));
    QUORATE_TRY(const cli::SigningResult result, sign_or_save(client, *record, request, job));
    if (target == "-")
      QUORATE_CHECK(
          cli::write_output(std::get<cli::Signed>(result).artifact, target, job.overwrite));
  }
  return true;
}

}  // namespace quorate::wrapper

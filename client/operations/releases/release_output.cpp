#include "client/operations/releases/release_output.h"

#include <sys/stat.h>
#include <unistd.h>

#include "client/home/files.h"
#include "client/keys/exchange.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/signing/file_digest.h"
#include "platform/os/process.h"
#include "platform/text/display.h"
#include "proto/release/apt.h"
#include "proto/release/openpgp.h"
#include "proto/release/rpm.h"
#include "proto/statement/release.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

// --beside: the user's gpg signs the same text in the same form, so that both signatures fit into
// one armour.
CommandResult<openpgp::Packets> sign_with_gpg(std::string_view text, const std::string& key,
                                              const openpgp::Suite& suite) {
  QUORATE_TRY(const OpenFile in, temporary_file(bytes_of(text)));
  QUORATE_TRY(const OpenFile out, temporary_file());
  os::Spawning spawning;
  spawning.give(in, STDIN_FILENO);
  spawning.give(out, STDOUT_FILENO);
  pid_t child = 0;
  if (spawning.run({"gpg", "--textmode", "--digest-algo", std::string(suite.hash_name),
                    "--local-user", key, "--detach-sign"},
                   child) != 0) {
    return command_error({Code::tool_failed, "--beside needs gpg, which could not be started"});
  }
  if (os::wait_for(child) != 0)
    return command_error(
        {Code::tool_failed, "gpg did not sign with " + key + "; its own message is above"});
  ::lseek(out.number(), 0, SEEK_SET);
  QUORATE_TRY(const std::string output,
              read_all(out, "the output of gpg", statement::largest_statement));
  QUORATE_TRY(openpgp::SignedFile signed_file, openpgp::read_signed(output));
  return std::move(signed_file.signatures);
}

struct ReleaseWriter {
  using Kind = statement::Kind;

  const Client& client;
  const ceremony::EpochRecord& record;
  statement::Statement requested_statement;
  Path file;
  ReleaseOptions options;
  Overwrite forced;
  // prepare() fills these in.
  openpgp::Key openpgp_public = {record.public_key()};
  openpgp::Packets beside = {};
  minisign::PublicKey minisign_public = {};

  CommandResult<Done> prepare() {
    const bool is_amended =
        requested_statement.kind == Kind::rpm || requested_statement.kind == Kind::nix;
    for (const Path& output : {target(), inline_target().value_or("")}) {
      std::error_code ignored;
      if (!is_amended && equivalent(output, file, ignored))
        return usage(display(output) + " is the file being signed",
                     "the signature needs a file of its own");
    }
    QUORATE_CHECK(check_target(target(), overwrite()));
    if (requested_statement.kind == Kind::rpm && target() == "-")
      return usage("a package can't be written to standard output", "name a file with -o");
    if (options.inline_output == "-" || options.inline_output == target())
      return usage(
          "--inline needs a file of its own, not standard output or the detached signature's file");
    if (lacks_list()) QUORATE_CHECK(check_target(file, overwrite()));
    if (inline_target() && release::without_trailing_blanks(release_text(requested_statement)) !=
                               release_text(requested_statement)) {
      return usage(
          "this Release has trailing whitespace, so InRelease would need a different signature",
          "pass the file by name to `quorate sign`, which then removes the whitespace");
    }
    if (requested_statement.kind == Kind::minisign) {
      QUORATE_TRY(minisign_public, minisign_key(client, record));
    } else if (requested_statement.kind == Kind::nix) {
      if (file == "-")
        return usage("a .narinfo can't be read from standard input", "name its file");
      QUORATE_TRY(options.key_name, nix_key_name(client, record, options.key_name));
    } else {
      QUORATE_TRY(const openpgp::KeyringEntry entry, openpgp_key(client, record));
      openpgp_public = entry.key();
    }
    if (options.beside.empty()) return Done{};
    QUORATE_TRY(beside, sign_with_gpg(release_text(requested_statement), options.beside,
                                      openpgp::suite_of(record.public_key())));
    return Done{};
  }

  CommandResult<Signed> operator()(const Signature& signature) const {
    if (requested_statement.kind == Kind::rpm) return write_package(signature);
    if (requested_statement.kind == Kind::nix) return write_narinfo(signature);
    if (const auto* hashed = std::get_if<minisign::File>(&requested_statement.body)) {
      const std::string text = file_text(minisign::Signature{
          minisign_public.id, signature.ed25519(), hashed->comment, signature.ed25519(1)});
      return write_text(signature, options.is_for_tauri ? minisign::for_tauri(text) : text);
    }
    const std::string text(release_text(requested_statement));
    const std::string detached = armour(openpgp::signature_label, packets(signature));
    if (requested_statement.kind == Kind::git) return write_text(signature, text + detached);
    if (lacks_list()) QUORATE_CHECK(write_public_file(text, file, overwrite()));
    if (has_lost_blanks()) {
      QUORATE_CHECK(write_public_file(text, file, Overwrite::yes));
      client.observer().note(
          display(file) +
          " is rewritten without trailing whitespace, which InRelease can't preserve");
    }
    QUORATE_TRY(Signed out, write_text(signature, detached));
    if (requested_statement.kind == Kind::sums && file != "-") out.list = file;
    out.inline_file = inline_target();
    if (out.inline_file) {
      QUORATE_CHECK(write_public_file(clear_signed(text, packets(signature)), *out.inline_file,
                                      Overwrite::yes));
    }
    return out;
  }

  Path target() const {
    if (options.output || file == "-") return options.output.value_or(file);
    if (requested_statement.kind == Kind::apt) return file.string() + ".gpg";
    if (requested_statement.kind == Kind::git) return file.string() + ".signed";
    if (requested_statement.kind == Kind::sums || requested_statement.kind == Kind::repomd)
      return file.string() + ".asc";
    if (requested_statement.kind == Kind::minisign)
      return file.string() + (options.is_for_tauri ? ".sig" : ".minisig");
    return file;
  }

  std::optional<Path> inline_target() const {
    if (requested_statement.kind != Kind::apt || options.inline_output || options.output ||
        file == "-")
      return options.inline_output;
    return file.parent_path() / ("In" + file.filename().string());
  }

  // A repository is signed again with each change, and the old signatures are of no use then.
  Overwrite overwrite() const {
    const bool is_in_place = !options.output && target() == file;
    const bool is_index =
        requested_statement.kind == Kind::apt || requested_statement.kind == Kind::repomd;
    return is_in_place || is_index ? Overwrite::yes : forced;
  }

  // Whether what is signed is the file but for the blanks at the ends of its lines.
  bool has_lost_blanks() const {
    if (requested_statement.kind != Kind::apt || file == "-") return false;
    const std::string existing = home::read_file(file, statement::largest_statement).value_or("");
    return existing != release_text(requested_statement) &&
           release::without_trailing_blanks(existing) == release_text(requested_statement);
  }

  bool lacks_list() const {
    return requested_statement.kind == Kind::sums && file != "-" &&
           home::read_file(file, statement::largest_statement).value_or("") !=
               release_text(requested_statement);
  }

  openpgp::Packets packets(const Signature& signature) const {
    openpgp::Packets all = beside;
    all.push_back(signature_packet(openpgp_draft(requested_statement, openpgp_public.root),
                                   openpgp_public, signature.bytes));
    return all;
  }

  CommandResult<Signed> write_text(const Signature& signature, std::string text) const {
    return write_out(client.observer(),
                     {record, requested_statement, signature, target(), std::move(text)},
                     overwrite());
  }

  Unexpected<CommandError> changed() const {
    return command_error(
        {Code::io, display(file) + " changed while it was being signed, and is left as it is"});
  }

  // Keeps the file's permissions, and follows a symbolic link.
  CommandResult<Signed> write_amended(const Signature& signature,
                                      std::initializer_list<std::string_view> parts,
                                      const home::MappedFile* source = nullptr) const {
    struct stat about{};
    std::error_code failed;
    const Path behind = weakly_canonical(target(), failed);
    if (failed || ::stat(file.c_str(), &about) != 0) return changed();
    QUORATE_CHECK(home::write_parts(
        behind, parts, about.st_mode & 0777,
        overwrite() == Overwrite::yes ? home::Existing::replace : home::Existing::refuse, source));
    note_others(client.observer(), signature);
    return Signed{record, requested_statement, signature, target()};
  }

  CommandResult<Signed> write_package(const Signature& signature) const {
    using quorate::text_of;
    QUORATE_TRY(const home::MappedFile mapped, home::MappedFile::open(file));
    const auto package = release::split_rpm(mapped.bytes());
    if (!package || text_of(package->header) != release_text(requested_statement)) return changed();
    QUORATE_TRY(const Bytes start, signed_rpm_start(*package, encode(packets(signature))));
    return write_amended(
        signature, {text_of(start), text_of(package->header), text_of(package->payload)}, &mapped);
  }

  CommandResult<Signed> write_narinfo(const Signature& signature) const {
    QUORATE_TRY(std::string text, home::read_file(file, statement::largest_statement));
    const auto narinfo = nix::parse_narinfo(text);
    if (!narinfo || narinfo->info != std::get<nix::PathInfo>(requested_statement.body))
      return changed();
    text += "Sig: " + nix::named_text(options.key_name, signature.ed25519()) + "\n";
    return target() == "-" ? write_text(signature, text) : write_amended(signature, {text});
  }
};

// Each costs a hash of the whole text.
constexpr std::size_t max_traced_signatures = 256;
// The message of an RSA signature has the whole text.
constexpr std::size_t max_traced_bytes = std::size_t{32} << 20;

ReleaseSignature signature_over(ByteView message, ByteView signature) {
  return {Bytes(message.begin(), message.end()), Bytes(signature.begin(), signature.end())};
}

CommandResult<ReleaseSignatures> openpgp_signatures(const openpgp::Packets& packets,
                                                    ByteView data) {
  if (packets.size() > max_traced_signatures)
    return usage("the OpenPGP file has more than 256 signatures, which is too many to trace");
  std::vector<ReleaseSignature> all;
  std::size_t total_bytes = 0;
  for (const openpgp::Packet& packet : packets) {
    const auto parsed = parse_signature(packet);
    if (!parsed || parsed->value.empty()) continue;
    if (total_bytes > max_traced_bytes)
      return usage(
          "the OpenPGP file has too many RSA signatures for its size: tracing them would take more "
          "than 32 MiB of signed data");
    all.push_back({parsed->message(data), parsed->value});
    total_bytes += all.back().message.size();
  }
  return all;
}

}  // namespace

CommandResult<Done> check_release_options(const ReleaseOptions& options, statement::Kind kind) {
  using statement::Kind;
  if (options.inline_output && kind != Kind::apt)
    return usage("--inline is for a root of purpose apt");
  if (!options.beside.empty() && kind != Kind::apt && kind != Kind::sums)
    return usage("--beside is for a root of purpose apt or sums");
  if (options.is_for_tauri && kind != Kind::minisign)
    return usage("--tauri is for a root of purpose minisign");
  if (!options.key_name.empty() && kind != Kind::nix)
    return usage("--key-name is for a root of purpose nix");
  return Done{};
}

CommandResult<WriteRelease> prepare_release(const Client& client,
                                            const ceremony::EpochRecord& record,
                                            const statement::Statement& statement, const Path& file,
                                            const ReleaseOptions& options, Overwrite overwrite) {
  ReleaseWriter writer{client, record, statement, file, options, overwrite};
  QUORATE_CHECK(writer.prepare());
  return WriteRelease(std::move(writer));
}

CommandError with_file_to_finish(CommandError problem, const Path& file,
                                 const ReleaseOptions& options, Overwrite overwrite) {
  if (problem.code != CommandCode::pending) return problem;
  std::string line;
  if (file != "-") line += " --file " + shell_argument(file);
  if (options.output || file == "-") line += " -o " + shell_argument(options.output.value_or(file));
  if (options.inline_output) line += " --inline " + shell_argument(*options.inline_output);
  if (!options.beside.empty()) line += " --beside " + shell_argument(options.beside);
  if (!options.key_name.empty()) line += " --key-name " + shell_argument(options.key_name);
  if (options.is_for_tauri) line += " --tauri";
  if (overwrite == Overwrite::yes) line += " --force";
  // Both commands that the advice names get their options.
  constexpr std::string_view approve = "`quorate approve ";
  const std::size_t index = problem.next.find(approve);
  if (index == std::string::npos) return problem;
  problem.next.insert(index + approve.size(), "--file THEIR-OWN ");
  problem.next.insert(problem.next.rfind('`'), line);
  return problem;
}

CommandResult<ReleaseSignatures> package_signatures(const Path& file) {
  if (!home::is_there(file)) return std::nullopt;
  const auto mapped = home::MappedFile::open(file);
  if (!mapped || !release::is_rpm(mapped->bytes())) return std::nullopt;
  const Result<release::RpmPackage> split = release::split_rpm(mapped->bytes());
  if (!split)
    return command_error({split.error().code, display(file) + ": " + split.error().message});
  const release::RpmPackage& package = *split;
  QUORATE_TRY(const openpgp::Packets packets, openpgp::parse_packets(package.openpgp));
  return openpgp_signatures(packets, package.header);
}

CommandResult<ReleaseSignatures> release_signatures(std::string_view content, const Path& file,
                                                    const std::optional<Path>& of) {
  const Path signed_file = of.value_or(Path(file).replace_extension());
  const auto missing = [](const Error& error) {
    return usage(error.message, "--file names the file that was signed");
  };
  std::vector<ReleaseSignature> all;
  // What people check as a detached signature counts as one, whatever text it brings along.
  const bool is_detached = of || file.extension() == ".asc" || file.extension() == ".gpg" ||
                           file.extension() == ".sig" || file.extension() == ".minisig";
  if (const auto narinfo = nix::parse_narinfo(content);
      narinfo && !is_detached && !content.starts_with("object ") && !content.starts_with("-----")) {
    if (narinfo->signatures.size() > max_traced_signatures)
      return usage("the .narinfo has more than 256 signatures, which is too many to trace");
    for (const nix::Named& named : narinfo->signatures)
      all.push_back(signature_over(bytes_of(fingerprint(narinfo->info)), named.bytes));
    return all;
  }
  if (const auto both = minisign::parse_signature(content)) {
    const auto digest = digest_file(signed_file, {}, Hashed::blake2b);
    if (!digest) return missing(digest.error());
    all.push_back(signature_over(minisign::commented(both->first, both->comment), both->second));
    append(all.back().file_hash, digest->hash);
    return all;
  }
  const auto pgp = openpgp::read_signed(content);
  if (!pgp) {
    if (content.find("-----BEGIN PGP") == std::string_view::npos) return std::nullopt;
    return usage(display(file) + ": " + pgp.error().message);
  }
  if (pgp->text && !is_detached) return openpgp_signatures(pgp->signatures, bytes_of(*pgp->text));
  const auto text = home::read_file(signed_file, 2 * statement::largest_statement);
  if (!text) return missing(text.error());
  return openpgp_signatures(pgp->signatures, bytes_of(*text));
}

}  // namespace quorate::operations

// quorate ssh-cert: a certificate that sshd accepts from whoever trusts the root.

#include <algorithm>

#include "client/cli/artifact.h"
#include "client/cli/base/arguments.h"
#include "client/cli/several_files.h"
#include "client/home/file.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/certificate_options.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::cli {
namespace {

struct CertificateArguments {
  std::string root;
  std::string profile;
  std::string key_id;
  std::vector<std::string> principals;
  std::string validity;
  std::vector<std::string> options;
  bool is_host = false;  // -h
  std::vector<std::string> subjects;
  std::optional<Path> output;
  Credentials credentials;
  std::optional<Path> save;
  std::string life;
  bool is_forced = false;
};

// KEY.pub or KEY: KEY-cert.pub, where ssh looks for it. What comes from standard input goes to
// standard output.
Path certificate_path(const Path& subject) {
  if (subject == "-") return subject;
  Path stem = subject;
  if (stem.extension() == ".pub") stem.replace_extension();
  return stem.string() + "-cert.pub";
}

CommandResult<ssh::Line> read_subject(const Path& path) {
  QUORATE_TRY(const std::string text, home::read_file(path, ssh::key_text_limit));
  Result<ssh::Line> line = ssh::read_key_line(text);
  if (line) return *std::move(line);
  return usage(path.string() + " holds no OpenSSH public key: " + line.error().message,
               "give a .pub file as ssh-keygen writes it beside the key");
}

// The root decides; whoever says -h wants to be told where it is none for hosts.
statement::Kind kind_of(const CertificateArguments& arguments,
                        const ceremony::EpochRecord& record) {
  const bool is_host =
      arguments.is_host || record.purpose == statement::purpose(statement::Kind::ssh_host);
  return is_host ? statement::Kind::ssh_host : statement::Kind::ssh_user;
}

// A word beside the certificate, which is what was asked for and helps nobody.
void note_capitals(const CertificateArguments& arguments, const ceremony::EpochRecord& record,
                   const Console& console) {
  if (kind_of(arguments, record) != statement::Kind::ssh_host) return;
  for (const std::string& name : arguments.principals) {
    std::string small = name;
    std::ranges::transform(small, small.begin(), [](char c) {
      return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    });
    if (small == name) continue;
    std::string note = "quorate: ssh looks for hosts in small letters, so ";
    note += name;
    note += " never matches: write ";
    console.note(note += small);
  }
}

CommandResult<CertificateOptions> options_for(ssh::CertificateType type,
                                              const std::vector<std::string>& words) {
  QUORATE_TRY(CertificateOptions options, parse_options(words, type));
  const bool has_any = !options.critical.empty() || !options.extensions.empty();
  if (type == ssh::CertificateType::user || !has_any) return options;
  return usage("a host's certificate has no options: leave -O out");
}

CommandResult<statement::Statement> ask_for(const CertificateArguments& arguments,
                                            const ceremony::EpochRecord& record, Bytes subject) {
  const statement::Kind kind = kind_of(arguments, record);
  const auto type =
      kind == statement::Kind::ssh_user ? ssh::CertificateType::user : ssh::CertificateType::host;
  QUORATE_TRY(CertificateOptions options, options_for(type, arguments.options));
  // One moment for both: a certificate may begin so long before its request, and not a second more.
  const std::uint64_t now = now_s();
  QUORATE_TRY(const Validity validity, parse_certificate_validity(arguments.validity, now));
  QUORATE_TRY(const std::uint64_t life_s,
              life_of(arguments.life, arguments.save ? Sent::later : Sent::now));
  return new_statement(
      record, {kind, arguments.profile, life_s,
               statement::SshCertificate{
                   type, std::move(subject), arguments.key_id, arguments.principals, validity.after,
                   validity.before, std::move(options.critical), std::move(options.extensions)},
               now});
}

CommandResult<Exit> issue(const CertificateArguments& arguments, const Path& file,
                          const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(ssh::Line subject, read_subject(file));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(arguments.root));
  note_capitals(arguments, record, console);
  QUORATE_TRY(const statement::Statement statement,
              ask_for(arguments, record, std::move(subject.blob)));
  if (arguments.save) {
    const Overwrite overwrite = arguments.is_forced ? Overwrite::yes : Overwrite::no;
    QUORATE_CHECK(check_target(*arguments.save, overwrite));
    QUORATE_TRY(const request::Request request,
                make_request(client, statement, arguments.credentials));
    return save_request(client, request, *arguments.save, overwrite);
  }
  QUORATE_TRY(const Signature signature, sign(client, record, statement, arguments.credentials));
  // As ssh-keygen does: a certificate is renewed in its place.
  return deliver(client, record, statement, signature,
                 artifact_of(record, statement, signature, subject.comment),
                 arguments.output.value_or(certificate_path(file)), Overwrite::yes);
}

CommandResult<Exit> issue_each(const CertificateArguments& arguments, const Common& common,
                               const Console& console) {
  if (arguments.subjects.size() == 1) {
    return issue(arguments, arguments.subjects.front(), common, console);
  }
  QUORATE_CHECK(
      check_several(arguments.subjects, {{"-o", arguments.output.has_value()},
                                         {"--save", arguments.save.has_value()},
                                         {"--token", arguments.credentials.token.file.has_value()},
                                         {"--record", common.record.has_value()}}));
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(arguments.root));
  note_capitals(arguments, record, console);
  const auto prepare = [&](const Path& file) -> CommandResult<Wanted> {
    QUORATE_TRY(ssh::Line subject, read_subject(file));
    QUORATE_TRY(statement::Statement statement,
                ask_for(arguments, record, std::move(subject.blob)));
    return Wanted{std::move(statement), certificate_path(file), std::move(subject.comment)};
  };
  return sign_several(client, record, arguments.credentials,
                      {arguments.subjects, prepare, Overwrite::yes});
}

// ssh-keygen's, for `-s`, that have another name here or nothing to do.
void add_ssh_keygens_flags(CLI::App& command) {
  add_foreign_flags(
      command,
      {{"-s", "the root's nodes sign, which --root NAME says, and no file has the CA's key"},
       {"-U", "the root's nodes sign; --key is the key that asks, also one that an agent holds"},
       {"-D", "the root's nodes sign; their tokens are their operators'"},
       {"-z", "nobody chooses the serial number: it follows from the request, and --json shows it"},
       {"-f", "the key to certify stands at the end of the line; --key is the key that asks"},
       {"-t", "the root's key says how it signs"},
       {"-C", "the comment is that of KEY.pub"},
       {"-N", "ssh-keygen asks for the passphrase of --key by itself"},
       {"-P", "ssh-keygen asks for the passphrase of --key by itself"},
       {"-Y", "`quorate sign` signs files"},
       {"-q", ">/dev/null hides the line about what was written"},
       {"-v", "--verbose shows the progress"}});
}

}  // namespace

void add_ssh_cert(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "ssh-cert", "Have an SSH certificate issued by a threshold of the root's nodes",
      "  quorate ssh-cert --root ssh-users -I alice@laptop -n alice -V +8h ~/.ssh/id_ed25519.pub\n"
      "  writes ~/.ssh/id_ed25519-cert.pub, which ssh uses by itself");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<CertificateArguments>();
  add_text(command, {"--root", "the root to sign with", "NAME"}, Need::required, arguments->root);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments->profile);
  add_text(command, {"-I,--id", "who it is for: sshd writes it into its log", "ID"}, Need::required,
           arguments->key_id);
  add_list(command,
           {"-n,--principals",
            "the names it may log in as, or that the host has; given twice, all of them count "
            "(with ssh-keygen the last -n)",
            "A,B,..."},
           Need::required, arguments->principals);
  add_text(command,
           {"-V,--validity",
            "how long: +8h, +1d, +30m, or FROM:TO with times like -5m, 20261231 and "
            "202612312359Z",
            "V"},
           Need::required, arguments->validity);
  add_repeated(command,
               {"-O,--option",
                "as ssh-keygen's: clear, no-pty, permit-pty, force-command=..., "
                "source-address=..., verify-required, no-touch-required, extension:NAME=..., "
                "critical:NAME=...; once for each",
                "OPTION"},
               arguments->options);
  add_path(command, {"-o,--output", "instead of KEY-cert.pub; - is standard output", "OUT"},
           arguments->output);
  add_credentials(command, arguments->credentials);
  add_recording(command, *common);
  add_saving(command, arguments->save, arguments->life, arguments->credentials);
  add_flag(command, {"--force", "overwrite the file that --save names"}, arguments->is_forced);
  add_h_flag(command, "a host's certificate, with a root for hosts; without KEY.pub this help",
             arguments->is_host);
  add_ssh_keygens_flags(command);
  add_files(command, {"KEY.pub", "the public keys to certify; - is standard input"},
            arguments->subjects);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return issue_each(*arguments, all, console);
  });
}

}  // namespace quorate::cli

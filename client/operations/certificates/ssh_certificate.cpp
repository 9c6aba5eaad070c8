#include "client/operations/certificates/ssh_certificate.h"

#include <unistd.h>

#include "client/operations/base/validity.h"
#include "client/operations/certificates/certificate_options.h"
#include "client/operations/certificates/usual_names.h"
#include "platform/text/lower_case.h"
#include "proto/ssh/key_text.h"

namespace quorate::operations {
namespace {

// Where ssh looks for the certificate of KEY or KEY.pub.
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
               "name the .pub file that ssh-keygen wrote beside the key");
}

bool is_for_host(const SshCertificateParams& params, const ceremony::EpochRecord& record) {
  return params.is_host || record.purpose == statement::purpose(statement::Kind::ssh_host);
}

// A host name with capitals is certified as asked, but ssh would never accept it.
void warn_of_capitals(const SshCertificateParams& params, const Observer& observer) {
  for (const std::string& name : params.principals) {
    const std::string small = in_lower_case(name);
    if (small == name) continue;
    std::string line = "ssh looks up host names in lower case, so ";
    observer.warn(line.append(name).append(" never matches: write ").append(small));
  }
}

CommandResult<SshCertificateParams> with_defaults(Client& client, SshCertificateParams params,
                                                  const ceremony::EpochRecord& record) {
  const home::Defaults& defaults = client.defaults();
  const bool is_host = is_for_host(params, record);
  if (params.principals.empty()) {
    QUORATE_TRY(params.principals, is_host ? usual_host_names(client) : usual_principals(defaults));
  }
  if (params.key_id.empty() && !params.wants_no_key_id)
    params.key_id = is_host || defaults.name.empty() ? params.principals.front() : defaults.name;
  if (params.validity.empty())
    params.validity = is_host ? defaults.ssh_host_validity : defaults.ssh_user_validity;
  if (params.validity.empty()) params.validity = is_host ? "+30d" : "+8h";
  if (is_host) warn_of_capitals(params, client.observer());
  return params;
}

CommandResult<Path> usual_subject(Client& client, const SshCertificateParams& params) {
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  if (!is_for_host(params, record)) {
    QUORATE_TRY(Path key, client.home().requester_key(params.request.credentials.key));
    if (key.extension() != ".pub") key += ".pub";
    if (home::is_there(key)) return key;
    return usage("there is no " + key.string(), "name the public key to certify");
  }
  const Path key = "/etc/ssh/ssh_host_ed25519_key.pub";
  if (!home::is_there(key))
    return usage("there is no " + key.string(), "name the host's public key to certify");
  // A certificate that can't be kept would still count against the server's limit.
  if (!params.output && !params.request.save && ::access(key.parent_path().c_str(), W_OK) != 0)
    return usage("can't write " + certificate_path(key).string(),
                 "run the command as root, or name another file with -o");
  return key;
}

CommandResult<SigningJob> ssh_job(const SshCertificateParams& params,
                                  const ceremony::EpochRecord& record, const ssh::Line& key,
                                  const Path& target) {
  const bool is_host = is_for_host(params, record);
  const auto type = is_host ? ssh::CertificateType::host : ssh::CertificateType::user;
  QUORATE_TRY(CertificateOptions options, parse_options(params.options, type));
  if (is_host && (!options.critical.empty() || !options.extensions.empty()))
    return usage("a host's certificate has no options: leave -O out");
  // One clock reading for both: nodes limit how long before its request a certificate may begin.
  const std::uint64_t now = now_s();
  QUORATE_TRY(const Validity validity, parse_certificate_validity(params.validity, now));
  const statement::SshCertificate fields{type,
                                         key.blob,
                                         params.key_id,
                                         params.principals,
                                         validity.after,
                                         validity.before,
                                         std::move(options.critical),
                                         std::move(options.extensions)};
  const auto kind = is_host ? statement::Kind::ssh_host : statement::Kind::ssh_user;
  QUORATE_TRY(statement::Statement asked, statement_for(record, params.request, kind, fields, now));
  // As with ssh-keygen, a new certificate replaces the old one.
  return SigningJob{std::move(asked), target, Overwrite::yes, key.comment};
}

}  // namespace

CommandResult<SigningResult> issue_ssh_certificate(Client& client,
                                                   const SshCertificateParams& params,
                                                   const ssh::Line& key) {
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  QUORATE_TRY(const SshCertificateParams whole, with_defaults(client, params, record));
  QUORATE_TRY(const SigningJob job, ssh_job(whole, record, key, params.output.value_or("-")));
  return sign_or_save(client, record, params.request, job);
}

CommandResult<SigningResult> certify_ssh_key_files(Client& client,
                                                   const SshCertificateParams& params,
                                                   std::vector<std::string> files,
                                                   const OnSigned& on_signed) {
  if (files.empty()) {
    QUORATE_TRY(const Path key, usual_subject(client, params));
    files.push_back(key.string());
  }
  if (files.size() == 1) {
    QUORATE_TRY(const ssh::Line key, read_subject(files.front()));
    SshCertificateParams one = params;
    if (!one.output) one.output = certificate_path(files.front());
    return issue_ssh_certificate(client, one, key);
  }
  QUORATE_CHECK(
      check_several(files, option_for_one_file(client, params.request, params.output ? "-o" : "")));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  QUORATE_TRY(const SshCertificateParams whole, with_defaults(client, params, record));
  const auto prepare = [&](const Path& file) -> CommandResult<SigningJob> {
    QUORATE_TRY(const ssh::Line key, read_subject(file));
    return ssh_job(whole, record, key, certificate_path(file));
  };
  return sign_several(client, record, params.request, {files, prepare, on_signed});
}

}  // namespace quorate::operations

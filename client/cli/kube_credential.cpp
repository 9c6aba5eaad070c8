// `quorate kube-credential`: a credential plugin that gives kubectl a client certificate.
// kubectl runs its plugin for every command, so the certificate and its key are cached in the home.

#include <unistd.h>

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/keys/exchange.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_certificate.h"
#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::cli {
namespace {

constexpr std::size_t max_kube_file_size = std::size_t{128} * 1024;

struct KubeArguments : X509Params {
  std::string user;
  std::vector<std::string> groups;
};

// Shortly before the certificate expires, to allow for clock skew. 0 if it is missing or damaged.
std::uint64_t refresh_time_s(const std::string& pem) {
  const auto chain = x509::documents_in(x509::certificate_label, bytes_of(pem));
  const auto leaf = x509::read_certificate(chain && !chain->empty() ? chain->front() : Bytes());
  return leaf ? leaf->validity.valid_before - statement::clock_skew_s : 0;
}

// The key goes out line by line from wiped memory, so that no JSON library keeps a copy.
CommandResult<Exit> print_credential(const std::string& pem, const keys::Wiped& key) {
  const std::string head =
      R"({"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{)"
      R"("expirationTimestamp":")" +
      text::rfc3339(refresh_time_s(pem)) + R"(","clientCertificateData":)" + Json(pem).dump() +
      R"(,"clientKeyData":")";
  std::vector<std::string_view> parts{head};
  for (const auto line : split(key.expose_text(), '\n')) parts.insert(parts.end(), {line, "\\n"});
  parts.emplace_back("\"}}\n");
  for (const auto part : parts) QUORATE_CHECK(keys::write_whole(STDOUT_FILENO, bytes_of(part)));
  return Exit::done;
}

CommandResult<Exit> run_kube(const KubeArguments& arguments, const Common& common,
                             const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  const std::string user = arguments.user.empty() ? client.defaults().name : arguments.user;
  if (user.empty())
    return usage("the certificate needs a user name, and this client's home has no default name",
                 "give your name with --user");
  const std::uint64_t now = now_s();
  QUORATE_TRY(const x509::Validity validity, x509_validity(arguments.validity, now));
  if (validity.valid_after > now || validity.valid_before < now + 300)
    return usage(
        "-V must begin now and last five minutes or more, because kubectl uses the certificate at "
        "once",
        "try -V +1h");
  const std::vector options{arguments.request.root, arguments.request.profile, arguments.validity,
                            user};
  const std::string cache_key = joined(options, "\n") + "\n" + joined(arguments.groups, "\n");
  const Path folder =
      client.home().folder() / "kube" / to_hex(encoding::sha256({bytes_of(cache_key)}));
  QUORATE_TRY(const OpenFile lock, home::lock_folder(folder));
  const Path file = folder / "client.pem";
  const Path key = folder / "client.key";
  std::string pem = home::read_file(file, max_kube_file_size).value_or("");
  const auto cached = keys::read_up_to(key, max_kube_file_size);
  if (now_s() < refresh_time_s(pem) && cached && x509::is_key_of_certificate(*cached, pem))
    return print_credential(pem, *cached);

  // The certificate is removed first and written last, so it never stands beside another key.
  for (const Path& old : {file, key}) ::unlink(old.c_str());
  x509::Applicant applicant;
  applicant.holder = {{}, arguments.groups, user};
  applicant.usages = x509::Usages::client;
  QUORATE_CHECK(issue_x509(client, arguments, applicant, file, {.is_quiet = true}));
  QUORATE_TRY(pem, home::read_file(file, max_kube_file_size));
  QUORATE_TRY(const keys::Wiped key_pem, keys::read_up_to(key, max_kube_file_size));
  return print_credential(pem, key_pem);
}

}  // namespace

void add_kube_credential(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "kube-credential", "Print a client certificate and its key for kubectl",
                  "  quorate kube-credential --root people --group developers");
  KubeArguments& arguments = bind_command(command, chosen, run_kube, Nodes::contacted);
  arguments.validity = "+1h";
  RequestParams& request = arguments.request;
  request.waits = true;
  add_text(command, {"--root", "the cluster's client CA", "NAME"}, Need::required, request.root);
  add_text(command, {"--profile", "the profile, if several apply", "NAME"}, Need::optional,
           request.profile);
  add_text(command, {"--user", "default: the home's name", "NAME"}, Need::optional, arguments.user);
  add_repeated(command, {"--group", "a Kubernetes group; may be repeated", "NAME"},
               arguments.groups);
  add_text(command, {"-V,--validity", "how long it is valid", "V"}, Need::optional,
           arguments.validity);
  add_credentials(command, request.credentials);
}

}  // namespace quorate::cli

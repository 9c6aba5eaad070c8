#include "client/operations/access/access.h"

#include <algorithm>

#include "client/operations/access/quorum_access.h"
#include "client/operations/attest/attest.h"
#include "client/operations/certificates/ssh_certificate.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/attestation/key_binding.h"
#include "proto/io/https_client.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::operations {
namespace {

// What ends sooner is not handed to a program that may run for a while.
constexpr std::uint64_t min_remaining_s = 300;

// A token, or for SSH an envelope.
struct Credential {
  std::uint64_t expires_s;
  std::string text;
};

class AccessRun {
 public:
  AccessRun(Client& client, const AccessTarget& target, Path key)
      : client_(client), target_(target), key_(std::move(key)) {}

  CommandResult<Access> run() {
    const bool is_ssh = target_.site.is_ssh();
    const Path file = client_.home().folder() / "access" /
                      to_hex(encoding::hash("access-cache", bytes_of(target_.url())));
    const std::string stored =
        home::read_file(file, attestation::access_form.size_limit()).value_or("");
    std::string_view rest = stored;
    Credential credential{whole_number(take_until(rest, ' ')).value_or(0), std::string(rest)};
    const bool is_cached = credential.expires_s > now_s() + min_remaining_s &&
                           is_printable(credential.text) &&
                           (is_ssh ? deposit(credential.text)
                                   : post("token", "", {"Quorate-Session: " + credential.text}));
    if (!is_cached) {
      QUORATE_TRY(credential, renew());
      if (const Status written =
              home::write_file(file, std::to_string(credential.expires_s) + " " + credential.text,
                               0600, home::Existing::replace);
          !written)
        client_.observer().warn("warning: " + written.error().message);
    }
    return Access{is_ssh ? "" : credential.text, credential.expires_s};
  }

 private:
  // The gateway's answer, which is one word.
  CommandResult<std::string> post(const std::string& page, const std::string& body,
                                  const std::vector<std::string>& headers = {}) {
    const std::atomic<bool> is_stopping{false};
    io::Connection connection("", io::Connection::Clock::now() + client_.options().timeout(),
                              is_stopping);
    if (target_.site.has_tls()) {
      connection.use_proxy_variables();
    } else {
      connection.allow_http();
    }
    for (const std::string& header : headers) connection.add_header(header);
    const std::string url = target_.site.web_url() + "/quorate/" + page;
    const Result<io::Reply> reply = connection.post(url, body, {});
    is_site_down_ = !reply || reply->status >= 500;
    if (!reply)
      return command_error({Code::unreachable, reply.error().message},
                           "check the address, and that this computer trusts the site's CA");
    const std::string word = reply->body.substr(0, reply->body.find('\n'));
    const bool is_word = reply->body.size() <= 256 && is_made_of(word, Letters::lower_case, "_");
    if (reply->status == 200 && is_word) return word;
    if (reply->status != 403 || !is_word)
      return command_error(
          {Code::unreachable, url + " answers with status " + std::to_string(reply->status) +
                                  ", which is not what a gateway of this release would send"},
          "ask whoever runs the site");
    return rejection(
        CommandCode::refused,
        "the gateway of " + target_.site.url + " refuses: " + word + "; vouched for by " +
            vouchers_ + absent_,
        word == "rule_unmet"
            ? "it also requires another quorum: join that one with `quorate join --also`"
            : "see " + manual_page("docs/reference/codes.md") +
                  "; whoever runs the site finds the details in the gateway's log");
  }

  CommandResult<std::string> open_session(const std::string& envelope) {
    QUORATE_TRY(const std::string challenge, post("challenge", ""));
    const std::string message = attestation::SshChallenge{target_.site.url, challenge}.message();
    QUORATE_TRY(const ssh::Sshsig proof,
                io::sign_with_ssh_keygen({std::string(attestation::possession_namespace), key_,
                                          Bytes(message.begin(), message.end())}));
    QUORATE_TRY(std::string token, post("token", envelope,
                                        {"Quorate-Challenge: " + challenge,
                                         "Quorate-Signature: " + ssh::to_base64(proof.blob())}));
    if (!from_hex_exactly<32>(token))
      return usage(
          target_.site.url +
              " did not return a session token, so it does not seem to be behind a Quorate gateway",
          "check the address, or ask whoever runs the site");
    return token;
  }

  // Its line. Empty unless it would let the key into the account.
  std::string fitting_certificate() const {
    const std::string file =
        (key_.extension() == ".pub" ? Path(key_).replace_extension() : key_).string() + "-cert.pub";
    std::string line = home::read_file(file, ssh::key_text_limit).value_or("");
    line.resize(std::min(line.find('\n'), line.size()));
    const auto certificate = ssh::ParsedCertificate::parse_line(line);
    const std::optional<ssh::PublicKey> key = public_half(key_);
    const bool fits = certificate && key && certificate->fields.subject == key->blob() &&
                      certificate->fields.valid_before > now_s() + 30 &&
                      std::ranges::count(certificate->fields.principals, target_.account) > 0;
    return fits ? line : "";
  }

  CommandResult<std::string> deposit(const std::string& envelope) {
    if (fitting_certificate().empty()) {
      std::vector<std::string> principals = client_.defaults().principals;
      if (std::ranges::count(principals, target_.account) == 0)
        principals.push_back(target_.account);
      const auto certify = [&](const RequestParams& request) -> CommandResult<Exit> {
        QUORATE_CHECK(certify_ssh_key_files(client_, {request, "", principals, ""}, {}));
        return Exit::done;
      };
      QUORATE_CHECK(with_root(client_, statement::Kind::ssh_user, {}, Repeat::yes, certify));
    }
    QUORATE_TRY(std::string answer, post("certificate", fitting_certificate() + "\n" + envelope));
    if (answer != "kept")
      return usage(target_.site.web_url() +
                       " has no gateway: it did not confirm that it stored the SSH certificate",
                   "check the host name, or ask whoever runs the site");
    return answer;
  }

  // A quorum that can't be asked may be one that this site does not need.
  CommandResult<attest::Found> query_quorums() {
    attest::Found found;
    const auto call = [&](Client& client) {
      if (const auto added = add_access_roots(client, found); !added) {
        absent_ += "; " + client.roster().quorum + ": " + added.error().what;
        lacks_nodes_ = lacks_nodes_ || added.error().exit == Exit::too_few;
      }
    };
    call(client_);
    std::error_code failed;
    for (std::filesystem::directory_iterator entry(other_homes(client_.home()), failed), end;
         !failed && entry != end; entry.increment(failed)) {
      if (!home::is_there(home::Home(entry->path()).roster())) continue;
      QUORATE_TRY(Client other, open_gateway_home(entry->path()));
      call(other);
    }
    return found;
  }

  std::vector<std::string> resources_of(const rpc::AccessProfile& profile) const {
    std::set<std::string> resources;
    for (const std::string& resource : profile.resources) {
      const bool is_pattern =
          resource.ends_with("/*") || resource.ends_with(statement::own_account_segment);
      if (!target_.site.is_ssh()) {
        if (!is_pattern) resources.insert(resource);
      } else if (is_pattern || resource.ends_with("/" + target_.account)) {
        resources.insert(resource.substr(0, resource.rfind('/') + 1) + target_.account);
      }
    }
    return {resources.begin(), resources.end()};
  }

  // The widest first.
  CommandResult<std::vector<attest::Offer>> offers_in(const attest::Found& found) const {
    std::vector<attest::Offer> offers =
        attest::offers_for(found.node_constraints, target_.site.url);
    const auto twice = std::ranges::adjacent_find(
        offers, {}, [](const attest::Offer& offer) { return offer.profile.name; });
    if (twice != offers.end())
      return rejection(CommandCode::refused,
                       "the profile " + twice->profile.name + " differs between " +
                           joined(twice->roots) + " and " + joined((twice + 1)->roots),
                       "their operators must make it the same");
    const auto width = [&](const attest::Offer& offer) {
      return resources_of(offer.profile).size() * offer.profile.actions.size();
    };
    std::erase_if(offers, [&](const attest::Offer& offer) {
      return !offer.profile.client_id.empty() || width(offer) == 0;
    });
    std::ranges::stable_sort(offers, std::greater(), width);
    if (!offers.empty()) return offers;
    return command_error(
        {lacks_nodes_ ? Code::too_few_nodes : Code::profile_unknown,
         "none of your quorums offers access to " + target_.url() + absent_},
        lacks_nodes_ ? "`quorate doctor` says what is wrong"
                     : "check the address, or ask the operators to admit its gateway's card");
  }

  CommandResult<Credential> enter_by(const attest::Offer& offer, const attest::Found& found) {
    if (!offer.terms)
      return command_error({offer.terms.error().code, offer.terms.error().message + absent_});
    attest::Params params;
    params.audience = {target_.site.url};
    params.resources = resources_of(offer.profile);
    params.actions = offer.profile.actions;
    params.ttl_s = std::min(offer.profile.max_lifetime_s, statement::longest_access_s);
    const std::uint64_t expires_s = now_s() + *params.ttl_s;
    QUORATE_TRY(const attest::Gathered gathered,
                attest_by_offer(client_, found, offer, std::move(params)));
    vouchers_ = format_vouchers(gathered);
    const std::string envelope = attestation::write(gathered.envelope);
    QUORATE_TRY(const std::string answer,
                target_.site.is_ssh() ? deposit(envelope) : open_session(envelope));
    return Credential{expires_s, target_.site.is_ssh() ? envelope : answer};
  }

  // A wider profile may be for another group, or of a quorum that the gateway does not ask.
  CommandResult<Credential> renew() {
    is_site_down_ = false;
    QUORATE_TRY(const attest::Found found, query_quorums());
    QUORATE_TRY(const std::vector<attest::Offer> offers, offers_in(found));
    for (std::size_t i = 0;; ++i) {
      CommandResult<Credential> credential = enter_by(offers[i], found);
      if (credential || is_site_down_ || i + 1 == offers.size()) return credential;
    }
  }

  Client& client_;
  const AccessTarget& target_;
  const Path key_;
  std::string vouchers_;
  std::string absent_;  // for messages: the quorums that could not be asked
  bool lacks_nodes_ = false;
  bool is_site_down_ = false;  // at the last request; then another profile would not help
};

}  // namespace

CommandResult<AccessTarget> AccessTarget::parse(std::string_view url) {
  const std::size_t slashes = url.find("://");
  if (slashes == url.npos)
    return usage("`" + printable(url) +
                 "` is not a site: expected https://HOST or ssh://ACCOUNT@HOST");
  const std::string scheme = in_lower_case(url.substr(0, slashes + 3));
  std::string_view host = url.substr(scheme.size());
  host = host.substr(0, host.find_first_of("/?#"));
  std::string account;
  if (scheme == "ssh://") {
    account = take_until(host, '@');
    // It goes into a command in ssh's configuration.
    if (host.empty() || account.empty() || account.starts_with('-') ||
        !is_made_of(account, Letters::any_case, "._-"))
      return usage("expected ssh://ACCOUNT@HOST, with only letters, digits and ._- in both");
    host = attestation::without_port(host);
  }
  QUORATE_TRY(attestation::Site site, attestation::parse_site(scheme + std::string(host)));
  return AccessTarget{std::move(site), std::move(account)};
}

std::string AccessTarget::url() const {
  return site.is_ssh() ? "ssh://" + account + "@" + site.host : site.url;
}

CommandResult<Access> get_access(const ClientOptions& options, const Observer& observer,
                                 const AccessTarget& target) {
  QUORATE_TRY(Client client, Client::open(options, observer));
  QUORATE_TRY(Path key, client.home().requester_key({}));
  return AccessRun(client, target, std::move(key)).run();
}

}  // namespace quorate::operations

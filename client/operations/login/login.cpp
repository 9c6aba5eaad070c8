#include "client/operations/login/login.h"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "client/home/files.h"
#include "client/operations/base/successor.h"
#include "client/operations/certificates/ssh_certificate.h"
#include "client/operations/join/join.h"
#include "client/status/report.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/settings.h"
#include "proto/status/overview.h"

namespace quorate::operations {
namespace {

// The request has to outlast the wait for the person, and nothing more.
constexpr std::uint64_t login_request_lifetime_s = 1800;

struct AgreedLogin {
  wire::Login offer;
  std::string person;  // the caller's name at the nodes; empty for a guest
};

// Why nobody offers a login, node by node.
CommandError no_login(const Error& error, const std::vector<rpc::NodeDescription>& answers) {
  CommandError out{Exit::refused, CommandCode::no_login, error.message,
                   "the operators turn logins on with `quorate setup logins`, or in local files "
                   "with `quorate-node allow-login`; until then, send "
                   "them the card that `quorate join NAME` prints"};
  bool is_anybody_there = false;
  for (const rpc::NodeDescription& answer : answers) {
    const auto& description = answer.description;
    if (!description) {
      out.nodes.push_back(
          {answer.node.name, description.error().code, description.error().message});
    } else if (!description->details || description->details->logins.empty()) {
      out.nodes.push_back({answer.node.name, CommandCode::no_login, "it offers no login"});
    }
    is_anybody_there =
        is_anybody_there || description || description.error().code == Code::not_pinned;
  }
  const auto is_away = [](const NodeOutcome& node) {
    return node.code == Code::unreachable || node.code == Code::timed_out;
  };
  if (!out.nodes.empty() && std::ranges::all_of(out.nodes, is_away))
    out.next = "ask the operators to start the nodes that are missing, or get a new roster.toml";
  if (is_anybody_there) return out;
  return {Exit::too_few, Code::too_few_nodes, "no node answers",
          "check your network, and the addresses in `quorate roster show`", std::move(out.nodes)};
}

// Before the person goes to the provider in vain.
CommandResult<Done> check_own_clock(const std::vector<rpc::NodeDescription>& answers,
                                    const Observer& observer) {
  const std::uint64_t own_s = now_s();
  const std::uint64_t agreed_s = status::time_of_most(answers, own_s);
  const std::string error = status::format_clock_error(own_s, agreed_s);
  if (error.empty()) return Done{};
  const std::string message = "this computer's clock is " + error + " the nodes'";
  if (own_s > agreed_s || agreed_s - own_s + 60 > login_request_lifetime_s)
    return rejection(CommandCode::own_clock_off, message,
                     "set it; on Linux: `sudo timedatectl set-ntp true`");
  observer.warn("warning: " + message);
  return Done{};
}

CommandResult<AgreedLogin> request_login(Client& client, const std::string& provider) {
  QUORATE_TRY(rpc::NodeConnections * nodes, client.quorum());
  std::vector<rpc::NodeDescription> answers =
      rpc::describe(*nodes, client.options().timeout(), rpc::WaitPolicy::first_failure);
  QUORATE_CHECK(check_own_clock(answers, client.observer()));
  QUORATE_CHECK(client.learn_roots(answers));
  // The roots have led to new members, whose offers count.
  if (nodes->links().size() > answers.size())
    answers = rpc::describe(*nodes, client.options().timeout(), rpc::WaitPolicy::first_failure);
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  std::vector<oidc::Offered> offers;
  for (const rpc::NodeDescription& answer : answers) {
    if (!answer.description || !answer.description->details) continue;
    const wire::Details& node_details = *answer.description->details;
    for (const wire::Login& offer : node_details.logins) {
      const auto root = std::ranges::find(roots, offer.root, &ceremony::EpochRecord::root);
      const bool is_member =
          root != roots.end() && root->members.find(answer.node.identity) != nullptr;
      offers.push_back({answer.node.name, offer, is_member ? root->members.threshold : 0U});
      offers.back().login.takes_lower_case =
          answer.description->features.contains(encoding::accounts_feature);
    }
  }
  Result<wire::Login> offer = oidc::agreed_offer(offers, provider);
  if (!offer) {
    const auto is_offered = [&](const ceremony::EpochRecord& root) {
      return std::ranges::any_of(
          offers, [&](const auto& candidate) { return candidate.login.root == root.root; });
    };
    QUORATE_CHECK(client.check_roster_has(is_offered, answers));
    return Unexpected(no_login(offer.error(), answers));
  }
  QUORATE_TRY(const ceremony::EpochRecord named, client.root(offer->root));
  QUORATE_TRY(const std::optional<ceremony::EpochRecord> successor,
              agreed_successor(client, named, answers));
  if (successor) offer->root = successor->root;
  const ceremony::MemberSet& signers = successor ? successor->members : named.members;
  std::vector<std::string> names;
  for (const auto& [node, description] : answers) {
    if (description && description->details && signers.find(node.identity) != nullptr)
      names.push_back(description->details->caller.person);
  }
  return AgreedLogin{*std::move(offer), oidc::agreed_person(names, signers.threshold)};
}

std::string local_account() {
  const passwd* entry = getpwuid(getuid());  // NOLINT(concurrency-mt-unsafe): the only caller
  return entry != nullptr ? printable(entry->pw_name) : "user";
}

CommandResult<LastLogin> settings_for(const home::Home& home, const LoginParams& params) {
  QUORATE_TRY(LastLogin last, load_last_login(home));
  if (!params.provider.empty() && params.provider != last.provider)
    last = {.provider = params.provider, .key = last.key};
  if (std::error_code ignored; params.key)
    last.key = std::filesystem::absolute(*params.key, ignored).string();
  if (!params.user.empty() && params.user != last.names.principal) last.names = {params.user, ""};
  if (last.names.principal.empty()) last.names.principal = local_account();
  if (last.names.key_id.empty()) last.names.key_id = last.names.principal;
  return last;
}

void settle_access(LastLogin& last, const std::string& issuer, const LoginParams& params) {
  last = for_issuer(std::move(last), issuer);
  if (params.ca_file) {
    std::error_code ignored;
    last.access.ca_file = std::filesystem::absolute(*params.ca_file, ignored).string();
  }
  if (!params.client_secret.empty()) last.access.client_secret = params.client_secret;
  last.access.port = params.port.value_or(last.access.port);
}

// The private key's file.
CommandResult<Path> key_for(const Client& client, const LoginParams& params,
                            const LastLogin& last) {
  std::optional<Path> named = last.key.empty() ? client.defaults().key : Path(last.key);
  if (!named) {
    QUORATE_TRY(named, usual_ssh_key());
  }
  Path key = *std::move(named);
  if (key.extension() == ".pub") key.replace_extension();
  QUORATE_TRY(const bool is_new,
              make_missing_key(key, local_account(), params.may_prompt_passphrase));
  if (is_new) client.observer().note("made a new SSH key, " + display(key));
  return key;
}

SshCertificateParams certificate_for(const Client& client, const wire::Login& offer,
                                     const LoginParams& params) {
  SshCertificateParams wanted;
  wanted.request = {.root = offer.root,
                    .profile = offer.profile,
                    .lifetime = std::to_string(login_request_lifetime_s / 60) + "m",
                    .credentials = {.visits = true}};
  wanted.validity = params.validity.empty() ? client.defaults().ssh_user_validity : params.validity;
  if (wanted.validity.empty()) wanted.validity = "+" + std::to_string(offer.validity_s) + "s";
  // Of what the profile allows, only what ssh-keygen gives by default.
  wanted.options = {"clear"};
  for (const std::string& extension : offer.extensions) {
    if (extension.starts_with("permit-")) wanted.options.push_back(extension);
  }
  return wanted;
}

// One login, which may take two tokens.
class LoginAttempt {
 public:
  LoginAttempt(const LoginParams& params, const AgreedLogin& agreed, const ProviderTrip& trip,
               LastLogin& last, const Observer& observer)
      : params_(params), agreed_(agreed), trip_(trip), last_(last), observer_(observer) {}

  CommandResult<Signed> certify(SshCertificateParams wanted, const Path& key) {
    wanted.request.credentials.token.fetch = [this](const std::string& nonce) {
      return token_for(nonce);
    };
    CommandResult<Signed> first = call(wanted, key);
    if (first || !are_names_corrected_) return first;
    observer_.note(
        "Your name on servers is " + printable(last_.names.principal) +
        ". The provider must confirm a request in that name; next time you log in only once.");
    return call(wanted, key);
  }

 private:
  // On new connections, since nodes close a guest's after a short time.
  CommandResult<Signed> call(SshCertificateParams& wanted, const Path& key) const {
    wanted.principals = {last_.names.principal};
    wanted.key_id = last_.names.key_id;
    QUORATE_TRY(Client client, Client::open(params_.client, observer_));
    client.come_as_guest();
    QUORATE_TRY(SigningResult result,
                certify_ssh_key_files(client, wanted, {key.string() + ".pub"}));
    return std::move(ceremony::get_alternative<Signed>(result));
  }

  LoginFlow choose_flow() const {
    if (params_.login_flow) return *params_.login_flow;
    if (has_browser() && !closed_.contains(LoginFlow::browser)) return LoginFlow::browser;
    const bool has_device = trip_.has_device_flow() && !last_.has_useless_device_flow &&
                            !closed_.contains(LoginFlow::device);
    return has_device ? LoginFlow::device : LoginFlow::paste;
  }

  // It ends, since pasting is never closed.
  CommandResult<std::string> bound_token(const std::string& nonce) {
    for (;;) {
      const LoginFlow chosen = choose_flow();
      QUORATE_TRY(TokenOrClosed outcome, trip_.token(chosen, nonce, params_.read_line));
      if (const auto* token = std::get_if<std::string>(&outcome)) {
        const std::optional<TokenClaims> claims = claims_of(*token);
        if (chosen != LoginFlow::device || !claims || claims->nonce == nonce) return *token;
        outcome = UnavailableFlow{
            {Code::token_nonce,
             "this provider's device login leaves the nonce out of its ID token, and "
             "nodes accept only "
             "a token that is bound to one request"},
            true};
      }
      const auto& [reason, is_lasting] = std::get<UnavailableFlow>(outcome);
      if (params_.login_flow)
        return rejection(reason.code, reason.message, "use `quorate login --paste`");
      observer_.warn(reason.message + "; trying another way");
      closed_.insert(chosen);
      if (is_lasting) last_.has_useless_device_flow = true;
    }
  }

  CommandResult<std::string> token_for(const std::string& nonce) {
    QUORATE_TRY(std::string token, bound_token(nonce));
    const Result<oidc::Names> due =
        oidc::names_for(agreed_.offer, token, agreed_.person, last_.names.principal);
    if (!due) {
      return rejection(
          Code::token_invalid, "your name can't be determined: " + due.error().message,
          "the nodes' operators can name another claim: `quorate-node allow-login` with "
          "--trusted-email-claim or --account-claim; or send them the card of `quorate join NAME`");
    }
    if (oidc::are_allowed(agreed_.offer, last_.names, *due)) return token;
    last_.names = *due;
    are_names_corrected_ = true;
    return rejection(Code::principal_not_allowed,
                     "the provider now names another person: " + printable(due->principal),
                     "run `quorate login` again, and use the same account throughout");
  }

  const LoginParams& params_;
  const AgreedLogin& agreed_;
  const ProviderTrip& trip_;
  LastLogin& last_;
  const Observer& observer_;
  std::set<LoginFlow> closed_;
  bool are_names_corrected_ = false;
};

constexpr std::size_t last_login_limit = std::size_t{64} * 1024;

home::Path last_login_file(const home::Home& home) { return home.folder() / "login.toml"; }

}  // namespace

CommandResult<LoggedIn> log_in(const LoginParams& params, const Observer& observer) {
  QUORATE_TRY(const CreatedHome new_home, make_home({params.client.home, params.roster}));
  if (!new_home.has_roster) {
    return usage("this computer does not know the nodes yet",
                 "get roster.toml from your administrator, and run `quorate login --roster "
                 "roster.toml`");
  }
  QUORATE_TRY(LastLogin last, settings_for(new_home.home, params));
  AgreedLogin agreed;
  Path key;
  SshCertificateParams wanted;
  {
    QUORATE_TRY(Client client, Client::open(params.client, observer));
    client.come_as_guest();
    QUORATE_TRY(agreed, request_login(client, last.provider));
    QUORATE_TRY(key, key_for(client, params, last));
    wanted = certificate_for(client, agreed.offer, params);
  }
  settle_access(last, agreed.offer.issuer, params);
  QUORATE_TRY(const ProviderTrip trip, ProviderTrip::open(agreed.offer, last.access, observer));
  QUORATE_TRY(Signed certificate,
              LoginAttempt(params, agreed, trip, last, observer).certify(std::move(wanted), key));
  if (const Status stored = store_last_login(new_home.home, last); !stored)
    observer.warn("you are logged in, but the next login will not remember this one's settings: " +
                  stored.error().message);
  const std::uint64_t valid_before =
      ceremony::get_alternative<statement::SshCertificate>(certificate.statement.body).valid_before;
  return LoggedIn{std::move(certificate), agreed.offer.issuer, last.names.principal, key,
                  valid_before};
}

LastLogin for_issuer(LastLogin last, const std::string& issuer) {
  if (last.issuer == issuer) return last;
  return {.provider = std::move(last.provider),
          .issuer = issuer,
          .names = std::move(last.names),
          .key = std::move(last.key)};
}

Result<LastLogin> load_last_login(const home::Home& home) {
  const home::Path path = last_login_file(home);
  LastLogin last;
  if (!home::is_there(path)) return last;
  QUORATE_TRY(const std::string text, home::read_file(path, last_login_limit));
  QUORATE_TRY(settings::Section file, settings::Section::parse(text, path.string()));
  QUORATE_TRY(last.provider, file.text_or("provider", ""));
  QUORATE_TRY(last.issuer, file.text_or("issuer", ""));
  QUORATE_TRY(last.names.principal, file.text_or("user", ""));
  QUORATE_TRY(last.names.key_id, file.text_or("key_id", ""));
  QUORATE_TRY(last.key, file.text_or("key", ""));
  QUORATE_TRY(last.access.ca_file, file.text_or("ca_file", ""));
  QUORATE_TRY(last.access.client_secret, file.text_or("client_secret", ""));
  QUORATE_TRY(last.access.port, file.integer_or("port", 1, UINT16_MAX, last.access.port));
  QUORATE_TRY(const std::optional<bool> device_flow, file.truth_if_present("device_flow"));
  last.has_useless_device_flow = !device_flow.value_or(true);
  QUORATE_CHECK(file.finish());
  return last;
}

Status store_last_login(const home::Home& home, const LastLogin& last) {
  std::string text = "# Written by `quorate login`, for the next time. You may delete this file.\n";
  const auto add = [&](const std::string& key, const std::string& value) {
    if (!value.empty()) text += key + " = " + settings::in_quotes(value) + "\n";
  };
  add("provider", last.provider);
  add("issuer", last.issuer);
  add("user", last.names.principal);
  add("key_id", last.names.key_id);
  add("key", last.key);
  add("ca_file", last.access.ca_file);
  add("client_secret", last.access.client_secret);
  if (last.access.port != default_login_port)
    text += "port = " + std::to_string(last.access.port) + "\n";
  if (last.has_useless_device_flow) text += "device_flow = false\n";
  return home::write_file(last_login_file(home), text, 0600, home::Existing::replace);
}

}  // namespace quorate::operations

#include "client/gateway/server/init/init.h"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include <nlohmann/json.hpp>

#include "client/gateway/server/acting_user.h"
#include "client/gateway/server/login_pages.h"
#include "client/gateway/server/run.h"
#include "client/operations/access/quorum_access.h"
#include "client/operations/base/roster_changes.h"
#include "client/operations/dev/process.h"
#include "client/operations/join/join.h"
#include "client/operations/roots/trust_file.h"
#include "client/operations/setup/renewal.h"
#include "client/operations/trust/follow_trust.h"
#include "client/operations/trust/propose_bundle.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/oidc/jws.h"

namespace quorate::gateway {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SiteSetup, app, tls_certificate, tls_key)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(QuorumSetup, name, key)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Setup, name, proxy, sites, group, issuer_url, client_id, claims,
                                   email_domains, scopes, quorums, first_bundle, root, issuer_name,
                                   ssh_roots)

namespace {

using operations::CommandResult;
using operations::Path;
using operations::usage;
using Print = std::function<void(const std::string&)>;

constexpr std::chrono::seconds between_polls(2);

CommandResult<Setup> load_setup(const Path& file) {
  if (!home::is_there(file)) return Setup{};
  QUORATE_TRY(const std::string text, home::read_file(file, settings::file_limit));
  try {
    return jose::parse_object(text, "it").value_or(nlohmann::json()).get<Setup>();
  } catch (const nlohmann::json::exception&) {
    return usage(display(file) + " is damaged",
                 "delete it, and give `init` each site and quorum again");
  }
}

// The first line has a hash of the rest, which tells whether somebody has edited the file.
std::string with_mark(std::string_view text) {
  return "# Written by `quorate-gateway init` (" +
         to_hex(encoding::hash("init", bytes_of(text))).substr(0, 16) +
         "). You may edit the lines below.\n" + std::string(text);
}

CommandResult<Done> write_unless_edited(const std::vector<GeneratedFile>& files,
                                        const Print& print) {
  std::vector<GeneratedFile> changed;
  std::vector<std::string> edited;
  for (const GeneratedFile& file : files) {
    const std::string text = with_mark(file.text);
    if (home::is_there(file.path)) {
      QUORATE_TRY(const std::string before, home::read_file(file.path, settings::file_limit));
      if (before.find(text.substr(0, text.find('\n'))) != std::string::npos) continue;
      if (before != with_mark(before.substr(before.find('\n') + 1))) {
        edited.push_back(file.path.string() + ".new");
        QUORATE_CHECK(home::write_file(edited.back(), text, 0644, home::Existing::replace));
      }
    }
    changed.push_back({file.path, text});
  }
  if (!edited.empty())
    return usage(
        "nothing was changed, because files were edited by hand; their new versions are in " +
            joined(edited),
        "merge each into its file, with its first line, and run the same command again");
  for (const GeneratedFile& file : changed) {
    QUORATE_CHECK(operations::make_public_folder(file.path.parent_path()));
    QUORATE_CHECK(home::write_file(file.path, file.text, 0644, home::Existing::replace));
    print("Wrote " + file.path.string());
  }
  return Done{};
}

class Init {
 public:
  Init(const InitOptions& options, const Path& top, const Print& print)
      : options_(options), paths_{top}, print_(print) {}

  CommandResult<Done> run() {
    if (options_.prefix.empty() && ::geteuid() != 0)
      return usage("only root can set the gateway up", "run the same command with sudo");
    QUORATE_TRY(before_, load_setup(paths_.setup));
    setup_ = before_;
    QUORATE_CHECK(take_site());
    QUORATE_CHECK(take_options());
    QUORATE_CHECK(operations::make_public_folder(paths_.state.parent_path()));
    QUORATE_CHECK(home::make_folder(paths_.state));
    QUORATE_CHECK(give_to_service(paths_.state));
    QUORATE_CHECK(take_quorums());
    QUORATE_CHECK(get_admitted());
    QUORATE_CHECK(learn_from_first_quorum());
    const std::vector<GeneratedFile> files = files_of(setup_, request_.sites, paths_);
    QUORATE_CHECK(write_unless_edited(files, print_));
    if (!secret_.empty()) {
      QUORATE_CHECK(home::write_file(paths_.secret, secret_, 0600, home::Existing::replace));
      QUORATE_CHECK(give_to_service(paths_.secret));
    }
    QUORATE_CHECK(open_socket_to_proxy());  // before the set-up is saved, so that a rerun retries
    QUORATE_CHECK(home::write_file(paths_.setup, nlohmann::json(setup_).dump(1), 0644,
                                   home::Existing::replace));
    QUORATE_CHECK(check(files.front().path));
    return finish(files.back().path);
  }

 private:
  Status give_to_service(const Path& path) const {
    if (!options_.prefix.empty()) return Done{};
    const passwd* user =
        ::getpwnam("quorate-gateway");  // NOLINT(concurrency-mt-unsafe): one thread
    if (user == nullptr)
      return fail(Code::usage,
                  "there is no user quorate-gateway: install the package, or use --prefix");
    if (struct stat now{}; ::stat(path.c_str(), &now) == 0 && now.st_uid == user->pw_uid)
      return Done{};
    if (::chown(path.c_str(), user->pw_uid, user->pw_gid) != 0)
      return cannot("change the owner of", path.string());
    return Done{};
  }

  CommandResult<Done> take_site() {
    if (!options_.removed_site.empty()) {
      QUORATE_TRY(const attestation::Site site, attestation::parse_site(options_.removed_site));
      if (setup_.sites.erase(site.url) == 0)
        return usage("this gateway has no site " + site.url + " to remove");
    }
    if (options_.site.empty()) return Done{};
    QUORATE_TRY(const attestation::Site site, attestation::parse_site(options_.site));
    SiteSetup& own = setup_.sites[site.url];
    const SiteSetup& typed = options_.site_setup;
    if (!typed.app.empty()) {
      std::string_view app = typed.app;
      if (app.starts_with("http://")) app.remove_prefix(7);
      if (app.ends_with('/')) app.remove_suffix(1);
      if (site.is_ssh() || !home::parse_address(app) ||
          !is_made_of(app, Letters::any_case, "._-:[]"))
        return usage(
            "--app takes the HOST:PORT at which the application of a web site speaks plain HTTP");
      own.app = app;
    }
    for (const auto field : {&SiteSetup::tls_certificate, &SiteSetup::tls_key}) {
      std::error_code ignored;
      if (!(typed.*field).empty()) own.*field = std::filesystem::absolute(typed.*field, ignored);
      if (!is_made_of(own.*field, Letters::any_case, "/._-@+"))
        return usage(
            "the proxy's file can name only paths of letters, digits and /._-@+, and not " +
            display(own.*field));
    }
    if (setup_.name.empty())
      setup_.name = site.host.substr(0, site.host.find_first_of(".:")) + "-gw";
    return Done{};
  }

  CommandResult<Done> take_options() {
    for (const auto field :
         {&Setup::name, &Setup::proxy, &Setup::group, &Setup::issuer_url, &Setup::client_id}) {
      if (!(options_.typed.*field).empty()) setup_.*field = options_.typed.*field;
    }
    for (const auto field : {&Setup::claims, &Setup::email_domains, &Setup::scopes}) {
      if (!(options_.typed.*field).empty()) setup_.*field = options_.typed.*field;
    }
    if (setup_.sites.empty() || setup_.proxy.empty() ||
        (setup_.quorums.empty() && options_.from.empty()))
      return usage("a gateway needs --from, --proxy and a --site",
                   "`quorate-gateway init --help` has an example");
    if (!is_made_of(joined(setup_.scopes, ""), Letters::any_case, "._-:/"))
      return usage(
          "--scope takes one scope of letters, digits and ._-:/, such as groups; repeat the option "
          "for more");
    request_ = {
        "", setup_.group, setup_.issuer_url, setup_.client_id, setup_.claims, setup_.email_domains,
        {}};
    for (const auto& [url, own] : setup_.sites) {
      QUORATE_TRY(const attestation::Site site, attestation::parse_site(url));
      if (site.has_tls() == (setup_.proxy == "none"))
        return usage(
            "--proxy none (for trials) and a site like http://127.0.0.1:8180 can only be used "
            "together");
      if (own.app.empty() && !site.is_ssh() && site.has_tls())
        return usage("give --app: where does the application of " + url + " listen?");
      request_.sites.push_back(site);
    }
    if (std::ranges::count_if(request_.sites, &attestation::Site::is_ssh) > 1)
      return usage(
          "a gateway protects only the sshd of its own machine, so at most one --site can be an "
          "SSH site");
    QUORATE_CHECK(policy::check_gateway(setup_.name, request_));
    if (!options_.secret_file.empty()) {
      QUORATE_TRY(secret_, login::read_client_secret(options_.secret_file));
    } else if (setup_.client_id != before_.client_id) {
      return usage("give --secret-file, with the secret of the OpenID Connect client " +
                   setup_.client_id);
    }
    return Done{};
  }

  CommandResult<Done> take_quorums() {
    for (const std::string* typed : {&options_.from, &options_.added_quorum}) {
      if (typed->empty()) continue;
      std::error_code ignored;
      operations::RosterAddition addition;
      QUORATE_TRY(addition.entries.emplace_back(),
                  operations::read_node_entries(std::filesystem::is_directory(*typed, ignored)
                                                    ? Path(*typed) / "roster.toml"
                                                    : Path(*typed)));
      const std::string name = addition.entries.front().quorum;
      if (!addition.entries.front().is_roster)
        return usage(display(*typed) + " is neither a quorum's link nor its roster");
      if (!setup_.quorums.empty() &&
          (name == setup_.quorums.front().name) != (typed == &options_.from))
        return usage("this gateway's first quorum is " + setup_.quorums.front().name,
                     "--from names that one, and --add-quorum one with another name");
      if (std::ranges::count(setup_.quorums, name, &QuorumSetup::name) == 0)
        setup_.quorums.push_back({name, ""});
      QUORATE_TRY(const auto user, ActingUser::owner_of(paths_.state));
      const home::Home home(paths_.state / name);
      addition.trusts_rosters = !home::is_there(home.roster());
      QUORATE_CHECK(operations::add_to_roster(home, addition));
    }
    return Done{};
  }

  // Fails until the quorum offers every profile that the card asks for.
  CommandResult<Done> check_admitted(QuorumSetup& quorum) {
    if (admitting_quorums_.contains(quorum.name)) return Done{};
    QUORATE_TRY(const auto user, ActingUser::owner_of(paths_.state));
    QUORATE_TRY(auto client, operations::open_gateway_home(paths_.state / quorum.name));
    attest::Found found;
    QUORATE_CHECK(operations::add_access_roots(client, found));
    const bool is_first = &quorum == &setup_.quorums.front();
    const auto find = [&](const attestation::Site& site,
                          bool is_for_browsers) -> CommandResult<Done> {
      for (const attest::Offer& offer :
           attest::offers_for(found.node_constraints, is_for_browsers ? setup_.name : site.url)) {
        const rpc::AccessProfile& profile = offer.profile;
        const bool fits = is_for_browsers ? profile.client_id == setup_.client_id &&
                                                profile.client_url == setup_.issuer_url
                                          : std::ranges::count(profile.groups, setup_.group) > 0;
        if (!fits || profile.is_foreign == is_first ||
            (!site.is_ssh() && !offer.allows(policy::resource_of(site), policy::action_of(site))))
          continue;
        // Only when the claims change, since the operators may choose other groups afterwards.
        if (is_for_browsers && setup_.claims != before_.claims &&
            std::ranges::count(profile.groups, policy::visitors_group(setup_.name, request_)) == 0)
          continue;
        if (is_first) first_profiles_.insert(profile.sha256);
        if (!first_profiles_.contains(profile.sha256))
          return usage("its profile " + profile.name + " differs from that of " +
                       setup_.quorums.front().name + "; both quorums need the same profile");
        if (is_first && is_for_browsers) setup_.issuer_name = profile.issuer;
        // A key that the policy lists is changed only by editing that.
        if (quorum.key.empty() || before_.quorums.size() < 2)
          quorum.key = to_hex(
              std::ranges::find(found.sources, *offer.roots.begin(), &attest::RootSource::root)
                  ->record.root_id());
        return Done{};
      }
      return usage("the quorum has not admitted this gateway's card for " + site.url);
    };
    for (const attestation::Site& site : request_.sites) {
      if (!setup_.group.empty()) QUORATE_CHECK(find(site, false));
      if (!setup_.issuer_url.empty() && !site.is_ssh()) QUORATE_CHECK(find(site, true));
    }
    admitting_quorums_.insert(quorum.name);
    return Done{};
  }

  CommandResult<Done> write_card(QuorumSetup& quorum) {
    QUORATE_TRY(auto user, ActingUser::owner_of(paths_.state));
    QUORATE_TRY(
        const operations::Joined joined,
        operations::join({{paths_.state / quorum.name}, setup_.name, {}, wire::CardKind::server},
                         operations::QuietObserver()));
    user.reset();
    policy::GatewayCard gateway_card{joined.card, request_};
    const bool is_first = &quorum == &setup_.quorums.front();
    if (!is_first) gateway_card.request.first_quorum = setup_.quorums.front().name;
    const Path file =
        paths_.settings / (setup_.name + (is_first ? "" : "." + quorum.name) + ".card");
    const std::string text = policy::format_gateway_card(gateway_card);
    if (home::read_file(file, wire::card_file_limit) == text && check_admitted(quorum))
      return Done{};
    QUORATE_CHECK(operations::make_public_folder(paths_.settings));
    QUORATE_CHECK(home::write_file(file, text, 0644, home::Existing::replace));
    print_("Send " + file.string() + " to an operator of " + quorum.name +
           ", who admits it.\nTell them its check code by another way: " +
           policy::gateway_check_code(gateway_card) + ". Those who approve see " +
           wire::check_code(gateway_card.client) + ".");
    return Done{};
  }

  CommandResult<Done> get_admitted() {
    for (const attestation::Site& site : request_.sites) {
      if (!setup_.issuer_url.empty() && !site.is_ssh() &&
          (!before_.sites.contains(site.url) || before_.client_id != setup_.client_id))
        print_("At the provider, register " + site.redirect_uri() + " for the client " +
               setup_.client_id + " only.");
    }
    for (QuorumSetup& quorum : setup_.quorums) QUORATE_CHECK(write_card(quorum));
    for (QuorumSetup& quorum : setup_.quorums) {
      for (std::string last;; std::this_thread::sleep_for(between_polls)) {
        const CommandResult<Done> admitted = check_admitted(quorum);
        if (admitted) break;
        const std::string line = "Waiting for " + quorum.name + ": " + admitted.error().what;
        if (options_.skips_waiting)
          return operations::rejection(operations::CommandCode::pending, line,
                                       "run the same command again once the card is admitted");
        if (std::exchange(last, line) != line) print_(line);
      }
      QUORATE_TRY(const auto key,
                  statement::TrustRoot::parse_key(statement::TrustRoot::Type::ed25519, quorum.key));
      print_(quorum.name + " vouches with the key " + key.fingerprint() +
             ", as its operators see in `quorate root show access`.");
    }
    return Done{};
  }

  CommandResult<Done> learn_from_first_quorum() {
    QUORATE_TRY(const auto user, ActingUser::owner_of(paths_.state));
    const QuorumSetup& quorum = setup_.quorums.front();
    QUORATE_TRY(auto client, operations::open_gateway_home(paths_.state / quorum.name));
    QUORATE_TRY(const bool has_bundle, operations::follow_own_bundles(client));
    if (!has_bundle)
      return usage(quorum.name + " has no trust bundle", "an operator runs `quorate trust renew`");
    QUORATE_TRY(const home::TrustStore stored_trust,
                operations::update_trust(client.options(), client.observer(), {}));
    if (!stored_trust.lists() || stored_trust.lists()->number() == 0)
      return usage(quorum.name + " has no revocation list",
                   "an operator runs `quorate revoke --renew`");
    if (setup_.first_bundle.empty()) setup_.first_bundle = to_hex(stored_trust.chain()->first());
    setup_.root.clear();
    for (const statement::TrustRoot& root : stored_trust.newest_bundle()->contents.roots) {
      if (root.root_id() && to_hex(*root.root_id()) == quorum.key) setup_.root = root.name;
    }
    if (setup_.root.empty() && setup_.quorums.size() == 1)
      return usage("the trust bundle of " + quorum.name + " lacks its access root",
                   "an operator runs `quorate trust renew --add access`");
    if (std::ranges::none_of(request_.sites, &attestation::Site::is_ssh)) return Done{};
    QUORATE_TRY(const std::string users,
                client.default_root(statement::purpose(statement::Kind::ssh_user)));
    QUORATE_TRY(const operations::TrustFile trusted, operations::trust_file(client, users, ""));
    setup_.ssh_roots.clear();
    for (const std::string_view line : split(trusted.text, '\n')) {
      if (!line.empty()) setup_.ssh_roots.emplace_back(line);
    }
    return Done{};
  }

  CommandResult<Done> open_socket_to_proxy() const {
    const std::string& proxy = setup_.proxy;
    if (!options_.prefix.empty() || proxy == before_.proxy || proxy == "none") return Done{};
    const auto exists = [](const std::string& user) {
      return ::getpwnam(user.c_str()) != nullptr;  // NOLINT(concurrency-mt-unsafe): one thread
    };
    const std::string user = proxy == "nginx" && !exists(proxy) ? "www-data" : proxy;
    if (exists(user)) {
      QUORATE_CHECK(dev::run("/usr/sbin/usermod", {"--append", "--groups", "quorate-ask", user}));
    } else {
      print_("There is no user " + user +
             ", so the proxy can NOT use the gateway's socket yet. Run: usermod --append --groups "
             "quorate-ask ITS_USER");
    }
    return Done{};
  }

  CommandResult<Done> finish(const Path& proxy_file) const {
    const std::string& proxy = setup_.proxy;
    if (options_.prefix.empty()) {
      if (!before_.name.empty())
        QUORATE_CHECK(dev::run("systemctl", {"try-restart", "quorate-gateway.service"}));
    } else if (proxy != "none") {
      QUORATE_CHECK(home::make_folder(paths_.socket.parent_path()));
    }
    if (before_.name.empty()) print_("Start the gateway: systemctl enable --now quorate-gateway");
    if (options_.site.starts_with("ssh:"))
      print_("sshd does NOT ask it yet: see " + operations::manual_page("docs/use/gateway.md") +
             ".");
    if (!options_.added_quorum.empty() && options_.site.empty()) return Done{};
    if (proxy == "nginx") {
      print_("Then: systemctl reload nginx");
    } else if (proxy == "caddy") {
      print_("Then add `import " + proxy_file.string() + "` to the Caddyfile, and restart Caddy.");
    } else if (proxy != "none") {
      print_("Then merge the files " + (paths_.settings / proxy).string() +
             "-* into the proxy's configuration.");
    }
    return Done{};
  }

  const InitOptions& options_;
  const GatewayPaths paths_;
  const Print& print_;
  Setup before_;
  Setup setup_;
  policy::GatewayRequest request_;
  std::string secret_;                    // empty: as before
  std::set<std::string> first_profiles_;  // hashes
  std::set<std::string> admitting_quorums_;
};

}  // namespace

CommandResult<Done> init(const InitOptions& options, const Print& print) {
  std::error_code ignored;
  return Init(options,
              std::filesystem::absolute(options.prefix.empty() ? "/" : options.prefix, ignored),
              print)
      .run();
}

}  // namespace quorate::gateway

#include <algorithm>

#include "client/acme/engine.h"
#include "crypto/base/base64url.h"
#include "platform/text/strings.h"
#include "proto/oidc/jws.h"

namespace quorate::front_end {
namespace {

// `*` stands for any one part.
bool is_path(const PathParts& path, std::string_view pattern) {
  const PathParts wanted = split(pattern, '/');
  return std::equal(path.begin(), path.end(), wanted.begin(), wanted.end(),
                    [](std::string_view part, std::string_view expected) {
                      return expected == "*" ? !part.empty() : part == expected;
                    });
}

bool is_any_path(const PathParts& path, std::initializer_list<std::string_view> patterns) {
  return std::any_of(patterns.begin(), patterns.end(),
                     [&](std::string_view pattern) { return is_path(path, pattern); });
}

// Anybody may GET these.
bool is_open_path(const PathParts& path) {
  return is_any_path(path, {"directory", "p/*/directory", "nonce", "renewal/*", "revocations/*"});
}

bool is_signed_path(const PathParts& path) {
  return is_any_path(
      path, {"new-account", "key-change", "new-order", "p/*/new-order", "revoke", "acct/*",
             "acct/*/orders", "order/*", "finalize/*", "cert/*", "authz/*/*", "chall/*/*/*"});
}

Refusal wrong_method(const char* allowed) {
  Refusal refusal = refuse("malformed", 405, std::string("this path accepts only ") + allowed);
  refusal.value().headers = {{"Allow", allowed}};
  return refusal;
}

OrProblem<Done> check_algorithm(const jose::Jws& jws) {
  std::vector<std::string> known;
  for (const jose::Algorithm algorithm : acme::account_algorithms)
    known.emplace_back(jose::name(algorithm));
  if (std::find(known.begin(), known.end(), jws.algorithm) != known.end()) return Done{};
  Refusal refusal =
      refuse("badSignatureAlgorithm", 400, "`alg` must be " + enumerated(known, " or "));
  refusal.value().more["algorithms"] = known;
  return refusal;
}

OrProblem<acme::AccountKey> signer_of(const jose::Jws& jws, std::string_view jwk) {
  QUORATE_CHECK(check_algorithm(jws));
  Result<acme::AccountKey> key = acme::AccountKey::parse(jwk);
  if (!key) return refuse("badPublicKey", 400, key.error().message);
  if (const Status holds = key->verify(jws); !holds) return malformed(holds.error().message);
  return *std::move(key);
}

OrProblem<jose::Jws> jws_in(const http::Request& request) {
  std::string_view type = request.header("content-type").value_or("");
  type = type.substr(0, type.find_first_of("; \t"));
  if (in_lower_case(type) != "application/jose+json") {
    return refuse("malformed", 415, "the Content-Type must be application/jose+json");
  }
  if (request.body.size() > body_limit) {
    return refuse("malformed", 413, "the body is larger than 64 KiB");
  }
  Result<jose::Jws> jws = jose::Jws::parse_flattened(request.body);
  if (!jws) return malformed(jws.error().message);
  QUORATE_CHECK(check_algorithm(*jws));
  if (jws->jwk.has_value() == jws->key_id.has_value()) {
    return malformed("the JWS must have either `jwk` or `kid`");
  }
  if (!jws->url) return malformed("the JWS has no `url`");
  return *std::move(jws);
}

}  // namespace

const Json* member_of(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found == object.end() || found->is_null() ? nullptr : &*found;
}

OrProblem<std::string> text_member(const Json& object, const char* key) {
  const Json* value = member_of(object, key);
  if (value == nullptr) return std::string();
  if (!value->is_string()) return malformed("`" + std::string(key) + "` must be a string");
  return value->get<std::string>();
}

OrProblem<acme::AccountKey> embedded_key(const jose::Jws& jws) {
  if (!jws.jwk) return malformed("the JWS has no `jwk`");
  return signer_of(jws, *jws.jwk);
}

Reply Engine::serve(HttpCallId http_call, const http::Request& request) {
  std::string_view whole = request.path;
  if (whole.starts_with('/')) whole.remove_prefix(1);
  const PathParts path = split(whole, '/');
  const bool is_open = is_open_path(path);
  if (!is_open && !is_signed_path(path)) {
    return not_found("path; the directory is " + config_.url + "/directory");
  }
  const Profile* profile = path[0] == "p" ? config_.profile(path[1]) : &config_.profiles.front();
  if (profile == nullptr)
    return refuse("invalidProfile", 404,
                  "there is no such profile; check the name after /p/ in the directory URL");
  if (is_open && (request.method == "GET" || request.method == "HEAD")) {
    return serve_open(path, subscriber_in(request));
  }
  if (request.method != "POST") return wrong_method(is_open ? "GET, HEAD, POST" : "POST");
  QUORATE_TRY(const Post post, authenticate(http_call, request));
  return serve_post(post, path, *profile);
}

Reply Engine::serve_open(const PathParts& path, const std::string& subscriber) {
  if (path[0] == "nonce") return http::Answer{204, ""};
  if (path[0] == "renewal") return renewal_information(path[1]);
  if (path[0] == "revocations") return waiting_revocations(path[1], subscriber);
  return directory(path[0] == "p" ? "/p/" + std::string(path[1]) : "");
}

Reply Engine::serve_post(const Post& post, const PathParts& path, const Profile& profile) {
  const std::string_view first = path[0];
  const bool is_order = is_any_path(path, {"new-order", "p/*/new-order"});
  const bool only_reads =
      is_open_path(path) || is_any_path(path, {"acct/*/orders", "order/*", "cert/*"});
  const bool only_writes =
      is_order || is_any_path(path, {"new-account", "key-change", "revoke", "finalize/*"});
  if (only_reads && !post.payload.empty())
    return malformed("the JWS payload must be empty, because this URL accepts only POST-as-GET");
  if (only_writes && post.payload.is_null())
    return malformed("the JWS payload is empty, and this URL needs a JSON object");

  if (first == "revoke") return revoke(post);
  if (first == "new-account") return new_account(post);
  if (!post.account) return malformed("the JWS must name its account by `kid`");
  if (is_open_path(path)) return serve_open(path, post.subscriber);
  if (is_order) return new_order(post, profile);
  if (first == "key-change") return change_key(post);
  if (first == "cert") return download(post, path[1]);
  if (first == "authz" || first == "chall") return serve_authorization(post, path);
  if (first == "acct") {
    if (path[1] != acme::thumb(post.account->id)) return unauthorized("that is another account");
    return only_reads ? list_orders(post) : update_account(post);
  }
  QUORATE_TRY(StoredOrder order, own_order(post, path[1]));
  if (first == "finalize") return finalize(post, std::move(order));
  return documents().order(order);
}

OrProblem<Post> Engine::authenticate(HttpCallId http_call, const http::Request& request) {
  QUORATE_TRY(jose::Jws jws, jws_in(request));
  const std::string path = request.path + (request.query.empty() ? "" : "?" + request.query);
  const std::string url = config_.url + path;
  if (*jws.url != url && !(jws.url->ends_with(path) &&
                           store_.has_url(jws.url->substr(0, jws.url->size() - path.size()))))
    return unauthorized("the `url` of the JWS must be " + url);
  std::optional<Account> account;
  if (jws.key_id) {
    QUORATE_TRY(account, account_of_url(*jws.key_id));
  }
  QUORATE_TRY(acme::AccountKey key, signer_of(jws, account ? account->jwk : *jws.jwk));
  QUORATE_CHECK(spend_nonce(jws));
  if (account && account->is_deactivated) {
    return refuse("unauthorized", 401, "the account is deactivated");
  }
  Json payload;
  if (!jws.payload.empty()) {
    Result<Json> object = jose::parse_object(jws.payload, "the payload");
    if (!object) return malformed(object.error().message);
    payload = *std::move(object);
  }
  return Post{http_call,      subscriber_in(request), std::move(jws),
              std::move(key), std::move(account),     std::move(payload)};
}

std::string Engine::subscriber_in(const http::Request& request) const {
  return subscriber_of(request,
                       std::holds_alternative<NoTls>(config_.tls) ? Proxy::trusted : Proxy::none);
}

OrProblem<Account> Engine::account_of_url(std::string_view url) {
  // Clients keep the `kid` of a former address. It only finds the key: `url` binds the JWS to us.
  constexpr std::string_view folder = "/acct/";
  const std::size_t at = url.rfind(folder);
  const std::optional<Id> id =
      at != url.npos ? acme::account_of_thumb(url.substr(at + folder.size())) : std::nullopt;
  std::optional<Account> account = id ? store_.account(*id) : std::nullopt;
  if (!account) return refuse("accountDoesNotExist", 400, "`kid` is not an account on this server");
  return *std::move(account);
}

OrProblem<Done> Engine::spend_nonce(const jose::Jws& jws) {
  const Result<Bytes> nonce = from_base64url(jws.nonce.value_or(""));
  if (nonce && nonces_.spend(*nonce, now_.steady_ms)) return Done{};
  // A client looks for these very words.
  return refuse("badNonce", 400, "JWS has an invalid anti-replay nonce");
}

OrProblem<Done> Engine::charge(Allowance& allowance, const Post& post, std::string_view noun,
                               std::uint64_t weight) const {
  const std::uint64_t wait_s = allowance.take(post.subscriber, now_.steady_ms, weight);
  if (wait_s == 0) return Done{};
  return rate_limited("too many " + std::string(noun) + " from " + post.subscriber, wait_s);
}

OrProblem<Done> Engine::check_capacity() {
  if (store_.used_bytes() < config_.limits.storage_bytes) return Done{};
  return unavailable("the server's database is full");
}

OrProblem<StoredOrder> Engine::own_order(const Post& post, std::string_view id) {
  const std::optional<Id> known = acme::id_of_text(id);
  std::optional<StoredOrder> order = known ? load_order(store_, *known) : std::nullopt;
  if (!order) return not_found("order");
  if (order->row.account != post.account->id)
    return unauthorized("that is another account's order");
  return *std::move(order);
}

http::Answer Engine::directory(const std::string& prefix) const {
  Json meta = {{"externalAccountRequired", config_.needs_invitations}};
  if (!config_.identity.empty()) meta["caaIdentities"] = Json::array({config_.identity});
  for (const Profile& profile : config_.profiles) {
    const std::uint64_t lifetime_s = profile.validity_s;
    meta["profiles"][profile.name] =
        std::string(profile.is_for_clients_too ? "for servers and clients, " : "for servers, ") +
        (lifetime_s % 86'400 == 0 ? std::to_string(lifetime_s / 86'400) + "d"
                                  : std::to_string(lifetime_s / 60) + "m");
  }
  const std::string& url = config_.url;
  return json_answer(200, {{"newNonce", url + "/nonce"},
                           {"newAccount", url + "/new-account"},
                           {"newOrder", url + prefix + "/new-order"},
                           {"revokeCert", url + "/revoke"},
                           {"keyChange", url + "/key-change"},
                           {"renewalInfo", url + "/renewal"},
                           {"meta", meta}});
}

}  // namespace quorate::front_end

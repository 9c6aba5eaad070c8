// The ACME front end's core with a real database, in front of two quorums of three scripted nodes.
// Time passes only in wait(). Link quorate::client_acme_core and quorate::proto_acme.

#pragma once

#include <deque>

#include <nlohmann/json.hpp>

#include "client/acme/core.h"
#include "proto/x509/subject.h"
#include "tests/support/acme_subscriber.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::testing {

struct ScriptedNode {
  static constexpr std::uint32_t hangs = 1;  // in the place of a code: it never answers

  std::string name;
  ed25519::SigningKey key;
  std::uint32_t views = 2;
  std::uint32_t at_stamp = 0;  // the code of its refusal; 0: it does as it is asked
  std::uint32_t at_validation = 0;
  bool forges = false;  // it signs with another key
  bool signs = true;    // false: it fails every signature of which it is a witness
  std::vector<std::uint64_t> validations_ms{};  // when it was asked to look
};

struct Answered {
  http::Answer answer;

  std::string header(std::string_view name) const {
    std::string all;
    for (const auto& [key, value] : answer.headers) all += key == name ? value : "";
    return all;
  }
  nlohmann::json json() const { return nlohmann::json::parse(answer.body, nullptr, false); }
  // The text at a JSON pointer, or an empty one.
  std::string at(const std::string& pointer) const {
    const nlohmann::json body = json();
    return body.is_object() ? body.value(nlohmann::json::json_pointer(pointer), "") : "";
  }
  // `201`, or `400 badCSR`.
  std::string outcome() const {
    const std::string status = std::to_string(answer.status);
    if (answer.type != "application/problem+json") return status;
    const std::string type = at("/type");
    return status + " " + type.substr(type.rfind(':') + 1);
  }
};

struct AcmeCaller {
  Subscriber subscriber;
  std::string kid = {};  // empty: it signs with its JWK
  std::string peer = "192.0.2.1";
};

class ScriptedFrontEnd {
 public:
  static constexpr std::uint64_t first_s = 1'800'000'000;
  static inline const std::string url = "https://acme.test";

  // `more` are top-level lines of acme.toml, and `of_first_root` those of its [[root]].
  explicit ScriptedFrontEnd(const std::string& more = "", const std::string& of_first_root = "") {
    for (const char* name : {"alpha", "bravo", "charlie", "delta", "echo", "foxtrot"}) {
      nodes.push_back({name, ed25519::SigningKey::draw(entropy)});
    }
    restart(more, of_first_root);
  }

  // As after a crash: nothing is left but the folder.
  void restart(const std::string& more = "", const std::string& of_first_root = "") {
    core.reset();
    store.reset();
    const std::string text = "version = 1\nurl = \"" + url + "\"\n" + more + R"(
      listen = "127.0.0.1:8555"
      tls = "none"
      identity = "ca.test"
      [[profile]]
      name = "servers"
      validity = "90d"
      from = [{ root = "tls", profile = "acme" }, { root = "second", profile = "acme" }]
      [[profile]]
      name = "short"
      validity = "6d"
      from = [{ root = "tls", profile = "brief" }]
      [[root]]
      name = "second"
      home = "second"
      [[root]]
      name = "tls"
      home = "client"
      )" + of_first_root;
    store = front_end::Store::open(folder.path()).value();
    core = std::make_unique<front_end::Core>(front_end::parse_config(text, "acme.toml").value(),
                                             *store, entropy);
    tell({front_end::RootKnown{root("tls")}, front_end::RootKnown{root("second")}});
  }

  front_end::Root root(const std::string& name) const {
    const ed25519::Point& key = root_key(name).public_key();
    front_end::Root out{name, key.bytes(), {ssh::PublicKey::of(key), {}}, 2, {}, {}};
    out.issuer.terms.subject = x509::subject_of({"Corp"}, name);
    const Bytes own = x509::to_be_signed(x509::RootCertificate{{first_s - 60, 2 * first_s}},
                                         out.issuer, Bytes{1});
    out.chain = {x509::assemble(own, out.issuer.key, root_key(name).sign(own))};
    for (std::size_t i = 0; i < 3; ++i) {
      const ScriptedNode& node = nodes[name == "tls" ? i : i + 3];
      out.members.push_back({node.name, node.key.public_key().bytes(), node.at_stamp == 0});
    }
    return out;
  }

  // And all that the nodes answer to what follows from them.
  void tell(std::vector<front_end::Event> events) {
    while (!events.empty()) {
      const front_end::Time now{first_s + now_ms / 1000, now_ms};
      for (const front_end::Action& action : core->handle(now, std::exchange(events, {}))) {
        std::visit([&](const auto& one) { perform(one, events); }, action);
      }
    }
  }

  void wait(std::uint64_t ms) {
    const std::uint64_t until_ms = now_ms + ms;
    while (wake_ms_ <= until_ms) tick();
    now_ms = until_ms;
  }
  // As wait(), for a process that was not running meanwhile.
  void skip_days(std::uint64_t days) {
    now_ms += days * 86'400'000;
    wait(1'000);
  }

  Answered send(http::Request request) {
    const front_end::HttpCallId http_call = ++last_call_;
    tell({front_end::Requested{http_call, std::move(request)}});
    for (int ticks = 0; !answers_.contains(http_call); ++ticks) {
      QUORATE_INVARIANT(ticks < 1'000);
      tick();
    }
    return {std::move(answers_.extract(http_call).mapped())};
  }

  // Here and below `to` is a path or a whole URL.
  static http::Request request(const std::string& method, const std::string& to,
                               const std::string& body = "") {
    http::Request out;
    out.method = method;
    out.path = out.target = to.starts_with(url) ? to.substr(url.size()) : to;
    out.headers["content-type"] = "application/jose+json";
    out.body = body;
    out.peer = "192.0.2.1";
    return out;
  }
  Answered get(const std::string& to) { return send(request("GET", to)); }
  std::string nonce() { return send(request("HEAD", "/nonce")).header("Replay-Nonce"); }
  http::Request signed_request(const AcmeCaller& caller, const std::string& to,
                               std::string_view payload = "") {
    http::Request out = request("POST", to);
    out.body = flattened(caller.subscriber.jws(url + out.path, payload, nonce(), caller.kid));
    out.peer = caller.peer;
    return out;
  }
  Answered post(const AcmeCaller& caller, const std::string& to, std::string_view payload = "") {
    return send(signed_request(caller, to, payload));
  }

  AcmeCaller stranger() { return {Subscriber(entropy)}; }
  AcmeCaller account() {
    AcmeCaller caller = stranger();
    caller.kid = post(caller, "/new-account", "{}").header("Location");
    return caller;
  }
  Answered order(const AcmeCaller& caller, const std::vector<std::string>& hosts,
                 nlohmann::json payload = {}) {
    for (const std::string& host : hosts) {
      payload["identifiers"].push_back({{"type", "dns"}, {"value", host}});
    }
    return post(caller, "/new-order", payload.dump());
  }
  static std::string challenge_url(const Answered& order, std::size_t name_index = 0,
                                   const std::string& method = "http-01") {
    const std::string location = order.header("Location");
    return "/chall/" + location.substr(location.rfind('/') + 1) + "/" + std::to_string(name_index) +
           "/" + method;
  }

  SeededEntropy entropy{26};
  TemporaryFolder folder;
  std::deque<ScriptedNode> nodes;  // the first three hold `tls`, the others `second`
  std::unique_ptr<front_end::Store> store;
  std::unique_ptr<front_end::Core> core;
  std::uint64_t now_ms = 0;
  std::uint32_t at_sign = 0;  // what all nodes do
  std::vector<front_end::RequestSignature> signings;
  std::string log;

 private:
  using Events = std::vector<front_end::Event>;

  const ed25519::SigningKey& root_key(const std::string& name) const {
    return name == "tls" ? first_root_ : second_root_;
  }
  ScriptedNode& node_of(const front_end::NodeKey& key) {
    return *std::find_if(nodes.begin(), nodes.end(), [&](const ScriptedNode& node) {
      return node.key.public_key().bytes() == key;
    });
  }
  void tick() {
    now_ms = std::max(now_ms, std::exchange(wake_ms_, UINT64_MAX));
    tell({front_end::Tick{}});
  }
  static bool refuses(front_end::NodeCallId call, std::uint32_t code, Events& events) {
    if (code > ScriptedNode::hangs) {
      events.emplace_back(front_end::Refused{call, code, "code " + std::to_string(code), 77});
    }
    return code != 0;
  }

  void perform(const front_end::Respond& action, Events& /*events*/) {
    QUORATE_INVARIANT(answers_.emplace(action.http_call, action.answer).second);
  }
  void perform(const front_end::RequestStamp& call, Events& events) {
    const ScriptedNode& node = node_of(call.node);
    if (refuses(call.call, node.at_stamp, events)) return;
    const acme::Stamp stamp = acme::make_stamp(node.forges ? first_root_ : node.key,
                                               acme::decode_terms(call.terms).value());
    events.emplace_back(front_end::Stamped{
        call.call, Bytes(stamp.signature.begin(), stamp.signature.end()), 0b11110, node.views});
  }
  void perform(const front_end::RequestValidation& call, Events& events) {
    ScriptedNode& node = node_of(call.node);
    node.validations_ms.push_back(now_ms);
    if (refuses(call.call, node.at_validation, events)) return;
    const acme::OrderId id = acme::order_id(acme::decode_order(call.order).value());
    const acme::Seen seen{acme::method_of_number(call.method).value(), first_s, {}};
    events.emplace_back(front_end::Validated{
        call.call, acme::sign_validation_result(node.forges ? first_root_ : node.key, id,
                                                call.name_index, seen)});
  }
  void perform(const front_end::RequestSignature& call, Events& events) {
    signings.push_back(call);
    for (const front_end::NodeKey& key : call.validators) {
      if (node_of(key).signs) continue;
      events.emplace_back(front_end::SigningFailed{call.call, {{node_of(key).name, 300, "no"}}});
      return;
    }
    if (at_sign == 0) {
      const ed25519::Signature signature = root_key(call.root).sign(call.to_be_signed);
      events.emplace_back(
          front_end::SignatureCreated{call.call, Bytes(signature.begin(), signature.end())});
    } else if (at_sign != ScriptedNode::hangs) {
      events.emplace_back(front_end::SigningFailed{
          call.call, {{"alpha", at_sign, "no"}, {"bravo", at_sign, "no"}}});
    }
  }
  void perform(const front_end::FetchLists& /*action*/, Events& /*events*/) {}
  void perform(const front_end::WakeAt& action, Events& /*events*/) { wake_ms_ = action.steady_ms; }
  void perform(const front_end::Log& line, Events& /*events*/) { log += line.text + "\n"; }

  ed25519::SigningKey first_root_ = ed25519::SigningKey::draw(entropy);
  ed25519::SigningKey second_root_ = ed25519::SigningKey::draw(entropy);
  std::uint64_t wake_ms_ = UINT64_MAX;
  front_end::HttpCallId last_call_ = 0;
  std::map<front_end::HttpCallId, http::Answer> answers_;
};

}  // namespace quorate::testing

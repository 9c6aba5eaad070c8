#include "sim/scenarios/acme/applicant.h"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include "platform/text/read_json.h"

namespace quorate::sim::orders {
namespace {

// Far more than the front end waits for all that one order needs.
constexpr Time longest_order = 10 * minute;

std::string url_of(const char* path) { return front_end_url + std::string(path); }

std::string member_text(const nlohmann::json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

// An order's status moves only forward in this list, and never between the last two.
std::size_t rank_of(const std::string& status) {
  constexpr std::array<std::string_view, 3> open = {"pending", "ready", "processing"};
  return static_cast<std::size_t>(std::ranges::find(open, status) - open.begin());
}

// Whether the promise holds for such an order: the names are the party's and sound, and `views`
// nodes that hinder nobody have been well since then, and are not misled about any of them.
bool must_end_well(const Surroundings& around, const Wanted& wanted, Time since) {
  if (!is_served_since(around, wanted.party, since)) return false;
  const Shape& shape = around.shape;
  Hosts hindered = shape.conduct == Shape::Conduct::correct ? Hosts() : shape.corrupt;
  for (const x509::Name& name : wanted.names) {
    const Site& site = around.internet.site_of(name);
    if (site.owner != wanted.party || site.kind >= Site::Kind::rebinding) return false;
    const bool is_barred = site.caa == Site::Caa::forbids || site.caa == Site::Caa::fails;
    if (is_barred && name.type == x509::NameType::host) return false;
    hindered.insert(site.fooled.begin(), site.fooled.end());
    hindered.insert(site.flapping.begin(), site.flapping.end());
  }
  hindered.merge(around.cluster.unwell_since(since));
  Hosts able = around.cluster.members_of(around.cluster.newest(root_name));
  std::erase_if(able, [&](Host host) { return hindered.contains(host); });
  return able.size() >= shape.views;
}

}  // namespace

bool is_served_since(const Surroundings& around, Party party, Time since) {
  const RootHistory& history = around.cluster.roots.at(root_name);
  return history.is_settled && history.changed_at < since &&
         !around.cluster.named.contains(
             acme::requester_name(around.internet.account_of(party).account()));
}

struct Applicant::Page {
  const http::Answer& answer;
  nlohmann::json json;

  bool is_well() const { return answer.status < 300; }
  bool is_problem(const char* type) const { return member_text(json, "type").ends_with(type); }
  std::string problem() const {
    const nlohmann::json& document = json.contains("error") ? json.at("error") : json;
    return member_text(document, "detail");
  }
  std::string header(std::string_view name) const {
    for (const auto& [its_name, value] : answer.headers) {
      if (its_name == name) return value;
    }
    return "";
  }
};

Applicant::Applicant(const Surroundings& around, Wanted wanted, Time wait)
    : around_(around),
      wanted_(std::move(wanted)),
      who_(party_name(wanted_.party)),
      begun_(around.cluster.now() + wait) {
  around_.cluster.world.queue.in(wait, [this] {
    around_.cluster.say(who_, "orders " + x509::text(wanted_.names) + " by " +
                                  std::string(acme::name(wanted_.method)));
    span_ = around_.cluster.world.activities.begin(Activity::acme_order);
    go_on();
  });
}

void Applicant::look_again() {
  is_done_ = order_url_.empty();
  nonce_.clear();
  begun_ = around_.cluster.now();
  if (!is_done_) go_on();
}

void Applicant::go_on_after(Time wait) {
  around_.cluster.world.queue.in(wait, [this] { go_on(); });
}

void Applicant::go_on() {
  if (around_.cluster.now() - begun_ > longest_order) {
    if (around_.cluster.unwell_since(begun_).empty() &&
        is_served_since(around_, wanted_.party, begun_))
      complain("never ends");
    has_failed_ = true;
    return end();
  }
  if (account_url_.empty()) {
    return post(url_of("/new-account"), R"({"termsOfServiceAgreed":true})",
                &Applicant::take_account, &around_.internet.account_of(wanted_.party));
  }
  if (order_url_.empty())
    return post(url_of("/new-order"), identifiers(), &Applicant::take_new_order);
  if (!unanswered_.empty()) return post(unanswered_.back(), "", &Applicant::take_authorization);
  post(order_url_, "", &Applicant::take_order);
}

void Applicant::send(const std::string& url, std::string body,
                     std::function<void(const Page&)> on_page) {
  http::Request request;
  request.method = body.empty() ? "HEAD" : "POST";
  request.path = request.target = url.substr(url_of("").size());
  request.headers.emplace("content-type", "application/jose+json");
  request.body = std::move(body);
  request.peer = "10.0.9." + std::to_string(static_cast<int>(wanted_.party) + 1);
  around_.front.request(std::move(request), [this, then = std::move(on_page)](
                                                const std::optional<http::Answer>& answer) {
    if (!answer) return go_on_after(second);
    const Page page{*answer, json_or_null(answer->body)};
    nonce_ = page.header("Replay-Nonce");
    if (nonce_.empty()) return complain("gets an answer without a nonce");
    // As after each start of the front end.
    if (page.is_problem(":badNonce")) return go_on();
    then(page);
  });
}

void Applicant::post(const std::string& url, const std::string& payload, Taker on_page,
                     const Subscriber* signer) {
  if (nonce_.empty()) return send(url_of("/nonce"), "", [this](const Page&) { go_on(); });
  const std::string jws =
      signer != nullptr
          ? signer->jws(url, payload, nonce_)
          : around_.internet.account_of(wanted_.party).jws(url, payload, nonce_, account_url_);
  nonce_.clear();
  send(url, flattened(jws), [this, on_page](const Page& page) { (this->*on_page)(page); });
}

void Applicant::take_account(const Page& page) {
  if (!page.is_well()) return complain("gets no account: " + page.problem());
  account_url_ = page.header("Location");
  go_on();
}

std::string Applicant::identifiers() const {
  nlohmann::json list = nlohmann::json::array();
  for (const x509::Name& name : wanted_.names) {
    list.push_back({{"type", name.type == x509::NameType::address ? "ip" : "dns"},
                    {"value", x509::text(name)}});
  }
  return nlohmann::json{{"identifiers", list}}.dump();
}

void Applicant::take_new_order(const Page& page) {
  if (page.is_problem(":accountDoesNotExist")) return complain("has lost its account");
  if (!page.is_well()) return give_up(page.problem());
  order_url_ = page.header("Location");
  order_ = acme::id_of_text(order_url_.substr(order_url_.rfind('/') + 1)).value();
  unanswered_ = page.json.at("authorizations").get<std::vector<std::string>>();
  go_on();
}

void Applicant::take_authorization(const Page& page) {
  if (!page.is_well()) return complain("is lost: " + page.problem());
  const x509::Name name =
      x509::parse_name(member_text(page.json.at("identifier"), "value")).value();
  for (const nlohmann::json& challenge : page.json.at("challenges")) {
    if (member_text(challenge, "type") != acme::name(wanted_.method)) continue;
    const std::string token =
        wanted_.method == acme::Method::dns_persist_01 ? "" : member_text(challenge, "token");
    around_.internet.put_up(
        {&around_.internet.site_of(name), wanted_.party, wanted_.method, token});
    if (!token.empty()) tokens_.push_back(token);
    return post(member_text(challenge, "url"), "{}", &Applicant::take_challenge);
  }
  give_up("its method is not offered");
}

void Applicant::take_challenge(const Page& page) {
  if (!page.is_well()) return complain("can't answer its challenge: " + page.problem());
  unanswered_.pop_back();
  go_on();
}

void Applicant::take_order(const Page& page) {
  if (!page.is_well()) return complain("is lost: " + page.problem());
  const std::string status = member_text(page.json, "status");
  // RFC 8555, section 7.4: an order whose account may not have the certificate is ready again.
  if (status_ == "processing" && status == "ready" &&
      !is_served_since(around_, wanted_.party, never))
    return give_up("its account is revoked");
  if (status != status_ && rank_of(status) <= rank_of(status_))
    return complain("goes back from " + status_ + " to " + status);
  status_ = status;
  if (has_failed_) {
    end();
  } else if (status == "invalid") {
    give_up(page.problem());
  } else if (status == "ready") {
    finalize(member_text(page.json, "finalize"));
  } else if (status == "valid") {
    post(member_text(page.json, "certificate"), "", &Applicant::take_certificate);
  } else {
    go_on_after(std::exchange(pause_, std::min(2 * pause_, 16 * second)));
  }
}

// As clients do, it removes its proofs first. Each try has a new key, so that an order would be
// signed twice if the front end forgot a request that it had acted on.
void Applicant::finalize(const std::string& url) {
  for (const std::string& token : std::exchange(tokens_, {})) around_.internet.take_down(token);
  const Subscriber& certified = keys_.emplace_back(around_.cluster.entropy);
  around_.oracle.finalized(wanted_.party, order_, certified, wanted_.names);
  const std::string common_name = order_.front() % 2 == 0 ? x509::text(wanted_.names.front()) : "";
  const Bytes csr = csr_for(certified.key, wanted_.names, x509::attributes_of({}, common_name));
  nlohmann::json payload = {{"csr", to_base64url(csr)}};
  if (order_.back() % 3 == 0) {  // as older clients write it
    payload = {{"csr", to_base64url(csr) + std::string((3 - csr.size() % 3) % 3, '=')},
               {"resource", "new-cert"}};
  }
  post(url, payload.dump(), &Applicant::take_finalized);
}

void Applicant::take_finalized(const Page& page) {
  if (!page.is_well()) return give_up(page.problem());
  take_order(page);
}

const Oracle::Certificate* Applicant::certificate() const {
  const auto found = around_.oracle.certificates().find(order_);
  return found == around_.oracle.certificates().end() ? nullptr : &found->second;
}

void Applicant::take_certificate(const Page& page) {
  const std::string& body = page.answer.body;
  const auto leads_chain = [&](const Bytes& der) {
    return body.starts_with(x509::pem(x509::certificate_label, der));
  };
  if (certificate() == nullptr || !std::ranges::any_of(certificate()->ders, leads_chain))
    return complain("is valid, and its certificate is not served");
  if (!chain_.empty() && chain_ != body) return complain("has another certificate than before");
  if (chain_.empty()) {
    around_.cluster.say(who_, "has the certificate for " + x509::text(wanted_.names));
    around_.cluster.count("certificates by ACME");
  }
  chain_ = body;
  has_revoked_ || wanted_.revoker == Wanted::Revoker::nobody ? end() : revoke();
}

void Applicant::revoke() {
  const Oracle::Certificate& own = *certificate();
  const Subscriber* signer = nullptr;
  for (const Subscriber& key : keys_) {
    if (wanted_.revoker == Wanted::Revoker::certified_key && key.ssh_blob() == own.key)
      signer = &key;
  }
  around_.cluster.say(who_, "revokes it");
  around_.oracle.revocation_wanted(own);
  post(url_of("/revoke"),
       R"({"certificate":")" + to_base64url(own.ders.back()) + R"(","reason":1})",
       &Applicant::take_revoked, signer);
}

void Applicant::take_revoked(const Page& page) {
  if (!page.is_well() && !page.is_problem(":alreadyRevoked"))
    return complain("has a certificate that it can't revoke: " + page.problem());
  around_.oracle.revocation_promised(*certificate());
  has_revoked_ = true;
  end();
}

void Applicant::give_up(const std::string& reason) {
  around_.cluster.say(who_, "gets no certificate: " + reason);
  if (must_end_well(around_, wanted_, begun_))
    complain("fails, though enough nodes are well: " + reason);
  unanswered_.clear();
  has_failed_ = true;
  end();
}

void Applicant::end() {
  is_done_ = true;
  span_.reset();
}

void Applicant::complain(const std::string& description) {
  around_.cluster.violate(
      "P5", "the order of " + who_ + " for " + x509::text(wanted_.names) + " " + description);
  end();
}

}  // namespace quorate::sim::orders

// The rule of `revoke`, on generated companies. After a search without a gap or a doubt:
//
// 1. Every valid certificate is on the list if a node now refuses its requester.
// 2. No node refuses anybody else.
//
// Real node cores accept the evidence, write the ledgers, take each list, and say whom they refuse.
// The provider and the index are imitated. A case is one target in one company.
// QUORATE_TEST_COMPANIES says how many companies there are, and QUORATE_TEST_FIRST_COMPANY the
// first seed.

#include <random>

#include "platform/text/strings.h"
#include "proto/ssh/ssh_buffer.h"
#include "tests/client/revocation/ledgers.h"
#include "tests/cores/acme_fixture.h"
#include "tests/support/policy_text.h"
#include "tests/support/provider_key.h"

namespace quorate::testing::rule {
namespace {

using nlohmann::json;
using statement::RevocationEntry;
using statement::RevocationType;

struct Human {
  std::string name;
  std::string subject;
  std::string address;
  std::vector<std::uint8_t> keys;
  bool is_admitted = false;
  bool has_listed_account = false;
  bool has_namesake = false;            // then the address stays, or nothing could tell them apart
  std::set<std::string> subjects = {};  // that the policy gives to the name
};

// The evidence with which somebody asks. Without keys and tokens it is an ACME order.
struct Way {
  std::string form;
  std::size_t human;
  std::vector<std::uint8_t> keys = {};
  std::vector<json> tokens = {};
};

struct Tally {
  std::size_t cases = 0;
  std::size_t complete = 0;
  std::set<std::string> revoked_forms = {};
};

class Company : public AcmeNodes {
 public:
  Company(unsigned seed, Tally& tally) : draw_(seed), tally_(tally) {
    for (const char* name : {"dana", "erin.k", "frank", "gina"}) {
      const auto number = static_cast<std::uint8_t>(100 + 2 * humans_.size());
      humans_.push_back({name,
                         any({"80", "repo:o/a:ref:", "Auth0|x y@"}) + std::to_string(number),
                         "",
                         {number, static_cast<std::uint8_t>(number + 1)},
                         below(4) > 0});
      change_address(humans_.back());
      accounts_.emplace_back(entropy);
    }
    for (const auto& host : hosts) {
      for (const char* issuer : {"corp", "login", "jobs"})
        host->pinned_keys[issuer] = json{{"keys", json::array({provider_.jwk("k")})}}.dump();
    }
    store::Transaction transaction = hosts[0]->store().begin().value();
    EXPECT_TRUE(
        revocation::TrustStore::open(hosts[0]->store().database())
            ->trust_list_root(ssh::PublicKey::of(numbered_key(revocation_key).public_key())));
    EXPECT_TRUE(transaction.commit());
    configure(0, hosts[0]->toml());
    change_naming();
    reload();
  }

  void TestBody() override {
    for (std::size_t steps = 10 + below(20); steps > 0; --steps) {
      clock_ms += 10'000;
      if (below(5) < 2) {
        change_people();
      } else {
        issue(way_of(below(humans_.size())));
      }
    }
    if (below(6) == 0) {  // one operator is ahead of the others
      change_naming();
      humans_[0].subjects.insert(humans_[0].subject);
      reload(1);
    }
    read_ledgers();
    for (int i = 0; i < 10; ++i) revoke_somebody();
  }

 private:
  std::size_t below(std::size_t limit) { return draw_() % limit; }
  std::string any(const std::vector<std::string>& choices) {
    return choices[below(choices.size())];
  }
  static ssh::PublicKey key_of(std::uint8_t number) { return revocation::test::ssh_key(number); }

  void change_address(Human& human) {
    if (human.has_namesake) return;
    human.address = any({human.name, in_upper_case(human.name), "m." + human.name}) +
                    any({"@corp.example", "@Corp.Example", "@lab.example", "@partner.test"});
  }
  void change_naming() {
    naming_ = any({"email_domains = ['corp.example']\n",
                   "email_domains = ['corp.example', 'lab.example']\n", ""});
    if (!naming_.empty())
      naming_ += any({"", "trusted_email_claim = 'upn'\n", "trusted_email_claim = 'email'\n"});
    naming_ += any({"", "account_claim = 'uid'\n", "account_claim = 'ext/uid'\n"});
  }

  void change_people() {
    const std::size_t one = below(humans_.size());
    const std::size_t next = (one + 1) % humans_.size();
    Human& human = humans_[one];
    Human& other = humans_[next];
    const std::string step =
        any({"admit", "dismiss", "subject", "subject", "account", "typo", "key", "rename",
             "address", "naming", "crowd", "restart", "namesake", "issuer"});
    story_ += step + " " + human.name + "\n";
    if (step == "admit" || step == "dismiss") human.is_admitted = step == "admit";
    if (step == "subject") human.subjects.insert(human.subject);
    if (step == "account") human.has_listed_account = true;
    if (step == "rename") human.name += "-2";
    if (step == "address") change_address(human);
    if (step == "naming") change_naming();
    if (step == "crowd") crowd_ = below(4) * 60;
    if (step == "restart") configure(1, hosts[1]->toml());
    if (step == "issuer" && below(4) == 0) issuer_ = "login";
    if (step == "key" && human.is_admitted && human.keys.size() > 1) {
      other.keys.push_back(human.keys.back());
      human.keys.pop_back();
    }
    if (step == "typo" && human.is_admitted && other.subjects.empty()) {
      human.subjects.insert(other.subject);
      reload();
      if (below(2) == 0) issue({"token", next, {}, {claims_of(other)}});
      human.subjects.erase(other.subject);
    }
    if (step == "namesake" && !human.has_namesake && !other.has_namesake) {
      human.address = human.name + "@corp.example";
      other.address = human.name + "@lab.example";
      human.has_namesake = other.has_namesake = true;
      for (const std::size_t both : {one, next})
        issue({"token", both, {}, {claims_of(humans_[both])}});
    }
    reload();
  }

  void reload(std::size_t nodes = 3) {
    const std::string source =
        "issuer = 'https://id.example'\nkeys_file = 'k'\nalgorithms = ['EdDSA']\n";
    std::string text = "version = 1\n[[issuer]]\nname = '" + issuer_ + "'\naudience = 'q'\n" +
                       source + naming_ + "[[issuer]]\nname = 'jobs'\nbinding = 'audience'\n" +
                       source;
    const auto subject = [&](const std::string& id) {
      return "{ issuer = '" + issuer_ + "', subject = '" + id + "' },";
    };
    for (std::size_t i = 0; i < crowd_; ++i) {
      const std::string name = "crowd" + std::to_string(i);
      text += "[[person]]\nname = '" + name + "'\noidc = [" + subject(name) + "]\n";
    }
    std::vector<std::string> members;
    for (std::size_t i = 0; i < humans_.size(); ++i) {
      const Human& human = humans_[i];
      if (!human.is_admitted) continue;
      std::vector<std::string> lines;
      for (const std::uint8_t key : human.keys) lines.push_back(key_of(key).line(""));
      text += person(members.emplace_back(human.name), lines) + "oidc = [";
      for (const std::string& id : human.subjects) text += subject(id);
      text += human.has_listed_account ? "]\nacme = ['" + accounts_[i].thumb() + "']\n" : "]\n";
    }
    text +=
        group("staff", members) + "oidc = [{ issuer = '" + issuer_ +
        "', claim = 'team', value = 'eng' }, { issuer = 'jobs', claim = 'team', value = 'eng' }]\n";
    for (const auto& [name, evidence] :
         {std::pair("key", "key"), {"token", "oidc"}, {"both", "key+oidc"}}) {
      text += profile(name, "ssh-users", "ssh-user", "staff", evidence) + requests_live_a_day +
              "ssh = { principals = ['alice'], max_validity = '24h' }\n";
    }
    text += std::string("[[profile]]\nname = 'acme'\nroot = 'tls'\nstatement = 'x509'\n") +
            for_servers + "acme = { accounts = 'any' }\n";
    for (std::size_t i = 0; i < nodes; ++i) {
      const Status loaded = hosts[i]->reload(text, now());
      ASSERT_TRUE(loaded) << loaded.error().message;
    }
  }

  json claims_of(const Human& human) {
    const std::string uid = "U" + std::to_string(human.keys.front());
    json claims = {{"sub", human.subject},       {"aud", "q"},           {"email", human.address},
                   {"email_verified", true},     {"upn", human.address}, {"uid", uid},
                   {"ext", {{"uid", uid + "x"}}}};
    if (human.has_namesake) return claims;
    if (below(4) == 0) claims["email"] = json::array({human.address});
    if (below(4) == 0) claims["email_verified"] = any({"true", "false"});
    if (below(4) == 0) claims.erase(any({"email", "upn", "uid"}));
    return claims;
  }
  Way way_of(std::size_t index) {
    Human& human = humans_[index];
    Way way{any({"key", "key in a certificate", "all keys", "token", "token", "two tokens",
                 "key and token", "job", "order"}),
            index};
    if (way.form.starts_with("key")) way.keys = {human.keys[below(human.keys.size())]};
    if (way.form == "all keys") way.keys = human.keys;
    if (way.form.find("token") != way.form.npos) way.tokens = {claims_of(human)};
    if (way.form == "two tokens") {
      change_address(human);
      way.tokens.push_back(claims_of(human));
    }
    if (way.form == "job")
      way.tokens.push_back({{"sub", human.subject}, {"actor", humans_[0].name}});
    return way;
  }

  Bytes request_by(const Way& way, const statement::Statement& asked) {
    statement::Request made{statement::encode(asked), {}};
    for (const std::uint8_t key : way.keys) {
      Bytes blob = Person{numbered_key(key)}.sshsig(statement::requester_namespace, made.statement);
      if (way.form == "key in a certificate") {
        const Bytes plain = key_of(key).blob();
        const ssh::CertificateFields fields{
            ssh::CertificateType::user, plain, "a", {"a"}, 1, 2, {}, {}};
        const Bytes certificate =
            ssh::certificate(ssh::to_be_signed(fields, key_of(9), {}, 1).value(), {});
        const ByteView whole = blob;
        blob = ssh::Writer()
                   .raw(whole.first(10))
                   .string(certificate)
                   .raw(whole.subspan(14 + plain.size()))
                   .bytes();
      }
      EXPECT_TRUE(statement::add_evidence(made, {statement::requester_evidence, blob}));
    }
    for (json claims : way.tokens) {
      const std::string nonce = statement::token_nonce(asked);
      claims.update(claims.contains("aud") ? json{{"nonce", nonce}}
                                           : json{{"aud", statement::token_audience(nonce)}});
      claims.update({{"iss", "https://id.example"},
                     {"iat", now_s()},
                     {"exp", now_s() + 300},
                     {"team", "eng"},
                     {"jti", std::to_string(draw_())}});
      const std::string token =
          provider_.token("EdDSA", R"({"alg":"EdDSA","kid":"k"})", claims.dump());
      EXPECT_TRUE(
          statement::add_evidence(made, {statement::oidc_evidence, {token.begin(), token.end()}}));
    }
    return statement::encode(made);
  }
  acme::OrderParams terms_of(const Way& way) {
    acme::OrderParams asked = order_params_for();
    asked.account = accounts_[way.human].account();
    return asked;
  }

  void issue(const Way& way) {
    const std::size_t absent = below(3);
    statement::Statement asked = certificate_statement(users_);
    asked.profile = way.tokens.empty() ? "key" : "token";
    if (way.form == "key and token") asked.profile = "both";
    Bytes encoded;
    if (way.form == "order") {
      acme::Evidence evidence = evidence_for(order_of(terms_of(way)), {0, 1, 2});
      const Subscriber& account = accounts_[way.human];
      evidence.jwk = account.jwk();
      evidence.jws =
          account.finalize(evidence.order, csr_for(server_key, evidence.order.terms.names));
      asked = statement_for(evidence.order);
      encoded = statement::encode(acme::request_for(asked, evidence).value());
    } else {
      encoded = request_by(way, asked);
    }
    for (std::size_t host = 0; host < 3; ++host) {
      if (host != absent &&
          outcome(sign_with(host, way.form == "order" ? root : users_, encoded)) != "done")
        return;
    }
    issued_.emplace_back(revocation::test::TestRequest{asked}.value(), way);
    story_ +=
        humans_[way.human].name + " asks by " + way.form + " " + json(way.tokens).dump() + "\n";
  }
  bool is_refused(const Way& way) {
    clock_ms += 1000;
    if (way.form == "order") return outcome(stamp(terms_of(way))) == "revoked";
    statement::Statement asked = certificate_statement(users_);
    asked.profile = "none";  // a node looks at its lists first
    return outcome(sign_with(0, users_, request_by(way, asked))) == "revoked";
  }

  void read_ledgers() {
    client_.roots = {{{{users_}, true}, {{root}, true}},
                     {{"ssh-users", users_.root_id()}},
                     {{"tls", root.root_id(), root.public_key()}}};
    client_.delta.is_read = client_.echo.is_read = false;
    for (std::size_t host = 0; host < 3; ++host) {
      revocation::test::Node& copy =
          *client_.all()[host] = {hosts[host]->name, hosts[host]->identity()};
      for (const auto* one : {&users_, &root})
        client_.counted[one->root_id()].insert(copy.identity);
      while (copy.records.size() < hosts[host]->records()) {
        const auto page =
            std::get<node::HistoryAnswer>(call(host, node::History{copy.records.size(), 1000, 0}));
        for (const ByteView leaf : page.leaves)
          copy.records.push_back(ledger::decode_leaf(leaf)->record);
        for (const ledger::TextView one : page.texts) {
          copy.texts[one.salt == ledger::Salt{} ? statement::request_id(one.text)
                                                : ledger::salted_hash(one.salt, one.text)] =
              Bytes(one.text.begin(), one.text.end());
        }
      }
    }
  }

  // The entries of the list before have ended by then.
  void publish(const std::set<std::pair<RevocationType, std::string>>& entries) {
    clock_ms += 200'000;
    json list = people_list(++lists_);
    list.update({{"issued", now_s()}, {"next_update", now_s() + 3600}});
    for (const auto& [type, value] : entries)
      list["entries"].push_back({{"type", name(type)}, {"until", now_s() + 150}, {"value", value}});
    const attestation::Envelope made = signed_list(list);
    ASSERT_EQ(
        outcome(call(0, node::Publish{made.payload_type, made.payload, {made.signatures[0].sig}})),
        "done");
  }

  static json summary(const revocation::Found& found) {
    json all = {revocation::test::values(found.names), revocation::test::values(found.certificates),
                found.gaps.size()};
    for (const revocation::UncertainMatch& one : found.in_doubt) all.push_back(one.certificate);
    return all;
  }

  void revoke_somebody() {
    const std::size_t index = below(humans_.size());
    const Human& human = humans_[index];
    const std::string key = key_of(human.keys[below(human.keys.size())]).fingerprint();
    const std::string target =
        any({human.name, human.name, human.address, in_lower_case(human.address), key, key,
             "u" + std::to_string(human.keys.front()), issuer_ + ":" + human.subject,
             "jobs:" + human.subject, "ACME:" + accounts_[index].thumb()});
    const auto type = target == key ? RevocationType::key : RevocationType::person;
    const revocation::CertificateQuery sought{{{type, target}}, target == key};
    client_.now_s = now_s();
    client_.charlie.is_read = below(4) > 0;
    client_.has_index = true;
    const revocation::Found found = client_.search_to_the_end(sought);
    SCOPED_TRACE(story_ + naming_ + "revoke " + target + ": " + summary(found).dump());
    client_.has_index = false;
    EXPECT_EQ(summary(client_.search_to_the_end(sought)), summary(found)) << "without the index";
    ++tally_.cases;
    if (!found.gaps.empty() || !found.in_doubt.empty()) return;
    ++tally_.complete;

    std::set entries = {std::pair(type, target)};
    for (const RevocationEntry& one : found.names) entries.emplace(one.type, one.value);
    publish(entries);
    for (const auto& [certificate, way] : issued_) {
      if (!is_refused(way)) continue;
      tally_.revoked_forms.insert(way.form);
      EXPECT_EQ(std::ranges::count(found.certificates, certificate, &RevocationEntry::value), 1)
          << "STAYS VALID: what " << humans_[way.human].name << " got by " << way.form;
    }
    for (std::size_t other = 0; other < humans_.size(); ++other) {
      const Human& them = humans_[other];
      for (const Way& way : {Way{"keys", other, them.keys},
                             Way{"token", other, {}, {claims_of(them)}}, Way{"order", other}})
        EXPECT_FALSE(other != index && is_refused(way))
            << "REFUSED: the " << way.form << " of " << them.name;
    }
  }

  std::mt19937 draw_;
  Tally& tally_;
  ceremony::EpochRecord users_ = create_root("ssh-users", "ssh-user-ca").value();
  const ProviderKey provider_ = ProviderKey::make(ProviderKey::Type::ed25519);
  std::vector<Human> humans_;
  std::deque<Subscriber> accounts_;
  std::string issuer_ = "corp";
  std::string naming_;
  std::size_t crowd_ = 0;
  std::vector<std::pair<std::string, Way>> issued_;
  std::string story_;
  std::uint64_t lists_ = 0;
  revocation::test::Quorum client_;
};

unsigned setting(const char* name, unsigned usual) {
  const char* const text = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): one thread
  return text == nullptr ? usual : whole_number<unsigned>(text).value();
}

TEST(RevocationRule, NoRefusedRequesterKeepsACertificateAndNobodyElseIsRefused) {
  const unsigned first = setting("QUORATE_TEST_FIRST_COMPANY", 0);
  const unsigned companies = setting("QUORATE_TEST_COMPANIES", 4);
  Tally tally;
  for (unsigned seed = first; seed < first + companies; ++seed) {
    SCOPED_TRACE("company " + std::to_string(seed));
    Company(seed, tally).TestBody();
  }
  std::cout << tally.complete << " of " << tally.cases << " cases had no gap and no doubt\n";
  EXPECT_GT(tally.complete, tally.cases / 2) << "a search that always fails would keep the rule";
  if (companies == 1) return;  // a failure is being repeated
  EXPECT_GE(tally.revoked_forms.size(), companies < 100 ? 3U : 8U);
}

}  // namespace
}  // namespace quorate::testing::rule

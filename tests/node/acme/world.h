// Names and hosts that exist only here, and a look that runs against them. No packet leaves.

#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "node/acme/challenge_validation.h"
#include "proto/acme/probe.h"
#include "tests/support/result.h"

namespace quorate::validation::tested {

// Any two of the right form.
inline const std::string token = "LoqXcYV8q5ONbJQxbmR7SCTNo3tiAXDfowyjxAjEuX0";
inline const std::string thumb = "NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs";
inline const std::string proof = token + "." + thumb;
// By `openssl dgst -sha256`.
inline const std::string proof_hash = "_cC5rvB9vM8qzT3MTBcTeVpQwtbNypBXyQnE4fhM9QQ";
inline const std::string path = "/.well-known/acme-challenge/" + token;

inline Bytes ip(const std::string& text) { return parse_server(text).value().address; }

inline std::vector<ssh::Network> networks(const std::vector<std::string>& texts) {
  std::vector<ssh::Network> out;
  for (const std::string& text : texts) out.push_back(parse_network(text).value());
  return out;
}

struct World {
  Settings settings{.dns = {.resolvers = {{ip("10.0.0.53"), 53}}},
                    .reach = networks({"10.0.0.0/8", "2001:db8::/32"})};
  Task task{x509::parse_name("web.corp.example").value(), acme::Method::http_01, token, thumb,
            x509::Scope{x509::parse_base("corp.example").value()}};
  // By what said() makes of a probe. Other names have no records, and other hosts are down.
  std::map<std::string, prober::Answer> answers{
      {"A web.corp.example", prober::Addresses{{ip("10.0.3.7")}}},
      {"GET 10.0.3.7:80 http://web.corp.example", prober::Page{200, "", proof}}};
  std::vector<std::string> asked{};
  std::uint64_t ms_per_probe = 1;

  void name(const std::string& text) { task.name = x509::parse_name(text).value(); }

  static std::pair<std::string, prober::Answer> said(const prober::Probe& made) {
    if (const auto* query = std::get_if<prober::Query>(&made.what)) {
      if (query->type == prober::RecordType::caa) return {"CAA " + query->name, prober::CaaSet{}};
      if (query->type == prober::RecordType::txt) return {"TXT " + query->name, prober::Texts{}};
      return {(query->type == prober::RecordType::a ? "A " : "AAAA ") + query->name,
              prober::Addresses{}};
    }
    const prober::Endpoint& to = *prober::destination(made);
    const std::string place = prober::address_text(to.address) + ":" + std::to_string(to.port);
    if (const auto* get = std::get_if<prober::Get>(&made.what)) {
      EXPECT_EQ(get->path, path);
      return {"GET " + place + (get->is_tls ? " https://" : " http://") + get->host,
              prober::Failure::not_connected};
    }
    return {"TLS " + place + " " + std::get<prober::Handshake>(made.what).server_name,
            prober::Failure::not_connected};
  }

  Result<ProofFound> look() {
    asked.clear();
    ChallengeValidation running(settings, task);
    std::deque<Request> waiting;
    std::uint64_t now_ms = 5'000;
    Step step = running.start(now_ms);
    while (!step.outcome) {
      waiting.insert(waiting.end(), step.probes.begin(), step.probes.end());
      if (waiting.empty()) return fail(Code::internal, "the look waits for nothing");
      EXPECT_LE(waiting.size(), probes_at_once);
      const Request request = waiting.front();
      waiting.pop_front();
      EXPECT_THAT(prober::decode_probe(prober::encode(request.probe)), IsOk());
      const auto [key, otherwise] = said(request.probe);
      asked.push_back(key);
      now_ms += ms_per_probe;
      step = running.answered(
          request.id, prober::encode(answers.contains(key) ? answers.at(key) : otherwise), now_ms);
    }
    // Whatever a test's servers say that must not be repeated has this word in it.
    if (!*step.outcome) {
      EXPECT_THAT(step.outcome->error().message, ::testing::Not(::testing::HasSubstr("secret")));
    }
    return *step.outcome;
  }
};

}  // namespace quorate::validation::tested

// Probes, their answers, and DNS records: what is accepted has one form. And whatever a prober
// answers, a look gives a reason that can be printed, and makes only probes within the rules.

#include "node/acme/challenge_validation.h"
#include "proto/acme/probe.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

// The input answers every probe. Where it is about something else, the name has an address.
void look_with(ByteView input, acme::Method method, const char* identity, bool has_address) {
  const validation::Settings settings{.dns = {.resolvers = {{{10, 0, 0, 53}, 53}}},
                                      .reach = {*ssh::Network::parse("10.0.0.0/8")}};
  validation::ChallengeValidation look(
      settings, {*x509::parse_name("a.example"), method, "t", "k", {}, identity});
  const Bytes address = prober::encode(prober::Addresses{{Bytes{10, 0, 0, 1}}});
  const Bytes none = prober::encode(prober::Addresses{});
  const Bytes no_caa = prober::encode(prober::CaaSet{});
  validation::Step step = look.start(0);
  while (!step.outcome) {
    QUORATE_INVARIANT(!step.probes.empty());
    for (const validation::Request& request : std::vector(step.probes)) {
      QUORATE_INVARIANT(prober::decode_probe(prober::encode(request.probe)).has_value());
      const prober::Endpoint* to = prober::destination(request.probe);
      QUORATE_INVARIANT(to == nullptr || (to->address.size() == 4 && to->address[0] == 10));
      const auto* query = std::get_if<prober::Query>(&request.probe.what);
      ByteView answer = input;
      if (query != nullptr && has_address && query->type != prober::RecordType::txt) {
        answer = query->type == prober::RecordType::a ? address : none;
        if (query->type == prober::RecordType::caa) answer = no_caa;
      }
      step = look.answered(request.id, answer, 1);
      if (step.outcome) break;
    }
  }
  if (*step.outcome) return;
  refused(step.outcome->error(),
          {Code::caa_forbids, Code::address_not_allowed, Code::proof_absent, Code::dns_failed,
           Code::connection_failed, Code::prober_unavailable});
  printable(step.outcome->error().message);
}

}  // namespace

void probes(ByteView input) {
  if (const auto asked = prober::decode_probe(input)) {
    same(prober::encode(*asked), input);
  } else {
    refused(asked.error(), {Code::malformed, Code::too_large});
  }
  for (const auto type :
       {prober::RecordType::a, prober::RecordType::txt, prober::RecordType::caa}) {
    const Bytes of_record = prober::encode(prober::answer_of_records(type, {input}));
    QUORATE_INVARIANT(prober::decode_answer(of_record).has_value());
  }
  const auto answer = prober::decode_answer(input);
  if (!answer) return refused(answer.error(), {Code::malformed, Code::too_large});
  same(prober::encode(*answer), input);
  for (const acme::Method method : acme::all_methods) look_with(input, method, "ca", true);
  look_with(input, acme::Method::http_01, "ca", false);
  look_with(input, acme::Method::http_01, "", false);
}

}  // namespace quorate::fuzz

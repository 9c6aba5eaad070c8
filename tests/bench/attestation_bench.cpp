// What a gateway computes for one decision. With 2 of 3 quorums two signatures must be verified, so
// V can't be below 2. `of_2_verifies` is how many decisions there are for every pair of
// verifications that could have been: at least 0.8 is the goal. Each decision has its pair directly
// before it, so that a busy machine slows both.

#include "crypto/base/invariant.h"
#include "platform/text/read_json.h"
#include "proto/statement/json_reader.h"
#include "tests/bench/yardstick.h"
#include "tests/support/slow_gateway_fixture.h"

namespace quorate::bench {
namespace {

void decide(benchmark::State& state, const std::vector<std::string>& signers) {
  testing::GatewayFixture fixture;
  testing::set_policy(fixture, testing::slow_gateway({"", 2, {{"eu"}, {"us"}, {"asia"}}}, 2));
  fixture.signers = signers;
  const std::string envelope = attestation::write(fixture.envelope());
  const attestation::Policy policy = fixture.policy();
  const auto revocations = attestation::Revocations::of(fixture.lists).value();
  attestation::Context context = fixture.context;
  context.revocations = &revocations;
  const bool should_open = signers.size() == 2;  // sixteen are one stranger
  double pairs_s = 0;
  const double decisions_s = measure(
      state, [&] { return pairs_s += verify_once_s() + verify_once_s(); },
      [&](double /*pairs_s*/) {
        const auto decision = attestation::verify(bytes_of(envelope), policy, context);
        QUORATE_INVARIANT(decision.is_allowed() == should_open);
        return decision.reason;
      });
  state.counters["of_2_verifies"] = pairs_s / decisions_s;
  state.counters["decisions_per_s"] =
      benchmark::Counter(1, benchmark::Counter::kIsIterationInvariantRate);
}

void add_decision(const std::string& name, const std::vector<std::string>& signers) {
  benchmark::RegisterBenchmark(("attestation/" + name).c_str(),
                               [=](benchmark::State& state) { decide(state, signers); })
      ->UseManualTime()
      ->Unit(benchmark::kMicrosecond);
}

// Times the parsing alone of the two texts that one decision reads: an envelope and its payload.
// The difference between the two readers is what simdjson saves.
template <typename Read>
void add_json_reader(const std::string& name, Read read) {
  benchmark::RegisterBenchmark(("attestation/json/" + name).c_str(), [=](benchmark::State& state) {
    testing::GatewayFixture fixture;
    fixture.signers = {"eu", "us"};
    const attestation::Envelope envelope = fixture.envelope();
    const std::string text = attestation::write(envelope);
    for (auto unused : state) {
      static_cast<void>(unused);
      QUORATE_INVARIANT(read(text) && read(text_of(envelope.payload)));
    }
  })->Unit(benchmark::kMicrosecond);
}

}  // namespace

void register_attestation() {
  add_json_reader("simdjson", [](std::string_view text) {
    simdjson::dom::parser parser;
    return statement::parse_json(parser, text).has_value();
  });
  add_json_reader("nlohmann",
                  [](std::string_view text) { return read_json(text, "it").has_value(); });
  add_decision("allow/2_of_3", {"eu", "us"});
  add_decision("deny/1_of_3", {"eu"});
  // The most that a stranger can make a gateway compute: sixteen signatures, each tried with all.
  add_decision("deny/16_strangers", std::vector<std::string>(16, "eve"));
}

}  // namespace quorate::bench

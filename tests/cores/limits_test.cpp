// Keys of [limits] that a reload takes change where the core begins to refuse.

#include <gmock/gmock.h>

#include "tests/cores/acme_fixture.h"

namespace quorate::testing {
namespace {

class SetLimits : public AcmeNodes {
 public:
  SetLimits() : without_limits_(hosts[0]->toml()) {}

  // At the first node. Keys that are left out have their defaults.
  void set(const std::string& keys) {
    const auto needs_restart =
        hosts[0]->reload_all(without_limits_ + "[limits]\n" + keys, hosts[0]->policy(), now());
    ASSERT_TRUE(needs_restart) << needs_restart.error().message;
    EXPECT_THAT(*needs_restart, ::testing::IsEmpty());
  }
  // How many tries in a row succeed before the first refusal with this code, up to `most`.
  static int taken(int most, const std::function<std::string()>& try_once,
                   std::string_view refusal = "busy") {
    for (int done = 0; done < most; ++done) {
      const std::string ended = try_once();
      if (ended == refusal) return done;
      EXPECT_EQ(ended, "done");
    }
    return most;
  }
  std::string begin_new_look() {
    const std::optional<node::Answer> refused = begin_validation(order_of(order_params_for(), {0}));
    return refused ? outcome(*refused) : "done";
  }

 private:
  std::string without_limits_;
};

TEST_F(SetLimits, Commits) {
  set("commits_a_second = 3");
  EXPECT_EQ(taken(9, [&] { return outcome(call(0, node::Commit{root.root_id(), 1, 1})); }), 3);
}

TEST_F(SetLimits, Pairs) {
  set("pairs_a_second = 1024");
  EXPECT_EQ(taken(32, [&] { return outcome(call(0, node::Commit{root.root_id(), 1, 64})); }), 16);
}

TEST_F(SetLimits, StampsAreLimitedAndARaiseTakesEffectAtOnce) {
  set("stamps_a_minute = 3");
  EXPECT_EQ(taken(9, [&] { return outcome(stamp(order_params_for())); }), 3);
  set("stamps_a_minute = 90000");
  EXPECT_EQ(taken(9, [&] { return outcome(stamp(order_params_for())); }), 9);
}

TEST_F(SetLimits, LooksAMinute) {
  set("looks_a_minute = 3");
  EXPECT_EQ(taken(9, [&] { return begin_new_look(); }), 3);
}

TEST_F(SetLimits, LooksUnderWayMayBeFewerOrMoreThanByDefault) {
  set("looks = 3");
  EXPECT_EQ(taken(9, [&] { return begin_new_look(); }), 3);
  set("looks_of_a_client = 50");
  EXPECT_EQ(taken(99, [&] { return begin_new_look(); }), 50 - 3);
}

TEST_F(SetLimits, ProbesOfAnAddress) {
  set("probes_of_an_address_a_minute = 3");
  const acme::Order order = order_of(order_params_for());
  EXPECT_EQ(taken(9, [&] { return outcome(validation(order, proving(order))); }), 3);
}

TEST_F(SetLimits, Approvals) {
  set("approvals_a_minute = 3");
  const ceremony::EpochRecord files = create_root("files", "file").value();
  const auto sign_another = [&] {
    clock_ms += 1000;
    return outcome(sign_with(0, files, request_for(file_statement(files), requester)));
  };
  EXPECT_EQ(taken(9, sign_another, "rate_limited"), 3);
}

}  // namespace
}  // namespace quorate::testing

// Ceremonies that broke off, taken up by the same command.

#include <gtest/gtest.h>

#include "proto/ceremony/proposal.h"
#include "proto/ssh/sshsig.h"
#include "proto/wire/quorate.pb.h"
#include "tests/end_to_end/dev_quorum.h"
#include "tests/end_to_end/or_throw.h"
#include "tests/end_to_end/raw_client.h"

namespace quorate::testing {
namespace {

class BrokenOffCeremony : public DevQuorum {
 protected:
  static void SetUpTestSuite() { begin("--custody file"); }
};

TEST_F(BrokenOffCeremony, ThatAMemberEndedIsNotInTheWayOfTheNext) {
  const std::string create =
      "quorate root create late --purpose file --algorithm ed25519 --threshold 2 "
      "--members alpha,bravo,charlie";
  stop_node("charlie");
  const Ended broken_off = run(create + " --timeout 2");
  ASSERT_EQ(broken_off.exit, 3) << shown(broken_off);

  // An administrator ends it at alpha; bravo still waits for its next step.
  RawClient client(shell().folder() / "d/client");
  wire::v1::Ask describe;
  describe.mutable_describe();
  const wire::v1::Answer alpha = client.call("alpha", describe);
  const auto proposal =
      or_throw(ceremony::decode_proposal(bytes_of(alpha.description().ceremonies(0).proposal())));
  ASSERT_EQ(proposal.root, "late");
  const ceremony::Id id = ceremony::id(proposal);
  shell().write("id", std::string(text_of(id)));
  ASSERT_EQ(run("ssh-keygen -q -Y sign -n quorate-reject -f d/client/admin id").exit, 0);
  wire::v1::Ask reject;
  auto& step = *reject.mutable_ceremony()->mutable_reject();
  step.set_ceremony(std::string(text_of(id)));
  step.set_signature(
      std::string(text_of(or_throw(ssh::Sshsig::parse_armour(shell().read("id.sig"))).blob())));
  ASSERT_TRUE(client.call("alpha", reject).ceremony().has_message());

  ASSERT_EQ(run("quorate dev up --dir d").exit, 0);
  const Ended made = run(create);
  EXPECT_EQ(made.exit, 0) << shown(made);
}

}  // namespace
}  // namespace quorate::testing

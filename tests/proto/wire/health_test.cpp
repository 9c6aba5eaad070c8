#include "proto/wire/health.h"

#include <gtest/gtest.h>

#include "proto/wire/convert.h"

namespace quorate::wire {
namespace {

v1::Health a_full_disk() {
  return message_of(Health{7, {{FaultCode::disk_unwritable, "", "full", true}}});
}

TEST(HealthOnTheWire, IsLeftOutForOlderClients) {
  for (const auto protocol :
       {encoding::Protocol::v1, encoding::Protocol::v2, encoding::Protocol::v3}) {
    v1::Answer answer;
    answer.mutable_description()->set_checkpoint("a note");
    *answer.mutable_description()->mutable_health() = a_full_disk();
    downgrade(answer, protocol);
    EXPECT_TRUE(answer.has_description());
    EXPECT_EQ(answer.description().has_health(), protocol == encoding::Protocol::v3);
  }
}

TEST(HealthOnTheWire, BringsNothingThatCouldDriveATerminalOrForgeALabel) {
  v1::Health message = a_full_disk();
  message.mutable_faults(0)->set_words("\x1b[2J");
  EXPECT_EQ(decode(message).value().faults.at(0).message, "\\x1b[2J");
  message.mutable_faults(0)->set_code("a\"} 1");
  EXPECT_EQ(decode(message).error().code, Code::malformed);

  message = a_full_disk();
  message.add_lists()->set_root("two\nlines");
  EXPECT_EQ(decode(message).error().code, Code::malformed);

  message = a_full_disk();
  for (int i = 0; i < 256; ++i) *message.add_faults() = a_full_disk().faults(0);
  EXPECT_EQ(decode(message).error().code, Code::too_large);
}

}  // namespace
}  // namespace quorate::wire

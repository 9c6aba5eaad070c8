#include "proto/wire/health.h"

#include <gmock/gmock.h>

#include "proto/encoding/layout.h"
#include "proto/wire/convert.h"
#include "tests/support/result.h"

namespace quorate::wire {
namespace {

// As they are, also where encode_replicas() would mend them.
Bytes unmended(const std::vector<ReplicaHealth>& replicas) {
  encoding::Writer writer;
  writer.count(replicas.size());
  for (const ReplicaHealth& one : replicas)
    writer.text(one.name).text(one.state.text()).text(one.release).u64(one.heard_s).u8(0);
  return std::move(writer).bytes();
}

TEST(ReplicasOnTheWire, HaveTheLayoutOfTheReference) {
  const std::vector<ReplicaHealth> replicas = {{"a", ReplicaState::silent, "1", 258, true}};
  const Bytes bytes = {0, 1, 0,   1, 'a', 0, 6, 's', 'i', 'l', 'e', 'n', 't',
                       0, 1, '1', 0, 0,   0, 0, 0,   0,   1,   2,   1};
  const v1::Health message = message_of(Health{.replicas = replicas});
  EXPECT_EQ(message.replicas(), text_of(bytes));
  EXPECT_EQ(decode(message).value().replicas, replicas);
}

TEST(ReplicasOnTheWire, AddNoByteForANodeWithoutThem) {
  EXPECT_EQ(message_of(Health{}).SerializeAsString(), "");
  EXPECT_TRUE(decode(v1::Health()).value().replicas.empty());
}

TEST(ReplicasOnTheWire, AreRefusedInEveryOtherForm) {
  const ReplicaHealth good{"a", ReplicaState::serving, "0.2.0"};
  ASSERT_THAT(decode_replicas(unmended({good})), IsOk());
  for (const std::vector<ReplicaHealth>& bad :
       {std::vector<ReplicaHealth>{},
        {good, good},
        {{"b", ReplicaState::serving, ""}, good},
        {{"", ReplicaState::serving, ""}},
        {{"a", {}, ""}},
        {{"a", OpenEnum<ReplicaState>::from_text("x\"} 1"), ""}}}) {
    EXPECT_THAT(decode_replicas(unmended(bad)), FailsWith(Code::malformed));
  }
  EXPECT_THAT(decode_replicas(unmended(std::vector(max_replicas + 1, good))),
              FailsWith(Code::too_large));
  EXPECT_THAT(decode_replicas(unmended({{"a", ReplicaState::serving, std::string(65, '1')}})),
              FailsWith(Code::too_large));

  const auto after = [&](const auto& change) {
    Bytes bytes = unmended({good});
    change(bytes);
    v1::Health message;
    message.set_replicas(std::string(text_of(bytes)));
    return decode(message);
  };
  EXPECT_THAT(after([](Bytes& bytes) { bytes.pop_back(); }), FailsWith(Code::malformed));
  EXPECT_THAT(after([](Bytes& bytes) { bytes.push_back(0); }), FailsWith(Code::malformed));
  EXPECT_THAT(after([](Bytes& bytes) { bytes.back() = 2; }), FailsWith(Code::malformed));
  EXPECT_THAT(after([](Bytes& bytes) { bytes[4] = 0x1b; }), FailsWith(Code::malformed));
}

TEST(ReplicasOnTheWire, NothingInTheDatabaseMakesADescriptionUnreadable) {
  std::vector<ReplicaHealth> rows = {
      {"", ReplicaState::serving, ""},
      {"\x1b[2J", OpenEnum<ReplicaState>::from_text("NO WORD"), std::string(300, '\n')},
      {std::string(300, 'a'), ReplicaState::silent, ""},
      {"self", ReplicaState::silent, ""}};
  for (std::size_t i = 0; i < max_replicas; ++i)
    rows.push_back({"r" + std::to_string(i), ReplicaState::serving, ""});
  rows.push_back({"self", ReplicaState::serving, "", 1, true});
  const std::vector<ReplicaHealth> read = decode_replicas(encode_replicas(rows)).value();
  ASSERT_EQ(read.size(), max_replicas);
  EXPECT_EQ(read.front().name, "\\x1b[2J");
  EXPECT_EQ(read.front().state.text(), "unknown");
  EXPECT_EQ(read.back(), rows.back());
}

TEST(ReplicasOnTheWire, OneThatMayNotServeRefusesClientsThatKnowNoFaults) {
  v1::Answer unserved;
  *unserved.mutable_description()->mutable_health() =
      message_of(Health{7, {{wire::FaultCode::proofs_missing, "", "it waits", true}}});
  for (const auto protocol : {encoding::Protocol::v1, encoding::Protocol::v2}) {
    v1::Answer answer = unserved;
    downgrade(answer, protocol);
    EXPECT_EQ(answer.refused().code(), 406U);
    EXPECT_EQ(answer.refused().reason(), "it waits");
  }
  downgrade(unserved, encoding::Protocol::v3);
  EXPECT_TRUE(unserved.has_description());
}

}  // namespace
}  // namespace quorate::wire

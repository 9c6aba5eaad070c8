// What stands in the entries of a recording: it comes back as it was, and anything else is refused
// before a core sees it. Recordings of real processes: tests/end_to_end/recording_test.cpp.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

#include "client/rpc/answer.h"
#include "client/signing/recording.h"
#include "node/core/recording.h"
#include "proto/encoding/recording.h"
#include "proto/wire/decode.h"
#include "sim/cli/replay/replay.h"
#include "sim/world/setting.h"
#include "tests/support/dealer.h"
#include "tests/support/result.h"
#include "tests/support/temporary_folder.h"

namespace quorate::recording {
namespace {

using ::testing::HasSubstr;
using testing::identifier;
using testing::SeededEntropy;
using testing::TemporaryFolder;

ed25519::Point point(Entropy& entropy) {
  return ed25519::Point::base_times(ed25519::SecretScalar::draw(entropy));
}

frost::EncodedCommitment pair_of(std::uint16_t who, Entropy& entropy) {
  return {identifier(who), point(entropy).bytes(), point(entropy).bytes()};
}

signing::Task task_of(Entropy& entropy) {
  const testing::DealtRoot root = testing::deal(2, std::uint16_t{3}, entropy);
  ceremony::EpochRecord record{"files", "file", {}, root.commitments, {}};
  record.members.epoch = 1;
  record.members.threshold = 2;
  for (std::uint16_t i = 1; i <= 3; ++i) {
    record.members.members.push_back({identifier(i), point(entropy)});
  }
  signing::Task task{record, "test", {}, {}, Bytes(40, 1)};
  for (std::uint16_t i = 1; i <= 3; ++i) {
    task.names.emplace(identifier(i), "node" + std::to_string(i));
  }
  task.blamed = {identifier(2)};
  return task;
}

std::vector<signing::Event> every_event(Entropy& entropy) {
  const signing::Fresh fresh{{7}, {pair_of(1, entropy), pair_of(1, entropy)}};
  return {signing::Start{{{identifier(1), {pair_of(1, entropy), {7}, 5}},
                          {identifier(3), {pair_of(3, entropy), {8}, 6}}}},
          signing::CommitmentsArrived{identifier(1), fresh},
          signing::PartialArrived{identifier(1), {Bytes(66, 2), {3}}, Bytes(100, 4), fresh},
          signing::PartialArrived{identifier(1),
                                  {Bytes(66, 2), {3}},
                                  Bytes(100, 4),
                                  fresh,
                                  {},
                                  ceremony::Brief{{3, {5}, 2, {encoding::Hash{6}}}, {7}}},
          signing::Refused{identifier(2), 404, "busy\n", 3, fresh, Bytes(9, 9), {1}},
          signing::MalformedAnswer{identifier(2), "nonsense"},
          signing::Lost{identifier(3), "connection refused"},
          signing::Reconnected{identifier(3)},
          signing::Tick{},
          signing::Deadline{}};
}

Bytes with_more(Bytes bytes) {
  bytes.push_back(0);
  return bytes;
}

TEST(ClientEntries, ComeBackAsTheyWereAndNothingCutOrLengthenedDoes) {
  SeededEntropy entropy(1);
  for (const signing::Event& event : every_event(entropy)) {
    const Bytes bytes = encode(event);
    const auto again = decode_event(bytes);
    ASSERT_TRUE(again) << event.index() << ": " << again.error().message;
    EXPECT_EQ(again->index(), event.index());
    EXPECT_EQ(encode(*again), bytes);
    EXPECT_THAT(decode_event(with_more(bytes)), FailsWith(Code::malformed));
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      ASSERT_FALSE(decode_event(ByteView(bytes).first(size))) << event.index() << ", " << size;
    }
  }
  signing::Latencies latencies;
  const signing::Task task = task_of(entropy);
  const ed25519::Point& quick = task.record.members.members[0].identity;
  const ed25519::Point& silent = task.record.members.members[2].identity;
  for (const std::uint64_t ms : {5U, 7U, 6U}) latencies.record(quick, ms);
  latencies.record(silent, 9);
  latencies.record_silence(silent, 900);
  const Bytes bytes = encode(task, latencies);
  const auto again = decode_task(bytes);
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(encode(again->task, again->latencies), bytes);
  EXPECT_EQ(again->latencies.median_ms(quick), latencies.median_ms(quick));
  EXPECT_TRUE(again->latencies.is_silent(silent));
  EXPECT_FALSE(again->latencies.is_silent(quick));
  EXPECT_THAT(decode_task(with_more(bytes)), FailsWith(Code::malformed));
}

TEST(ClientEntries, RefuseWhatNoDriverTells) {
  SeededEntropy entropy(2);
  EXPECT_THAT(decode_event(Bytes{0}), FailsWith(Code::malformed)) << "no such event";
  EXPECT_THAT(decode_event(Bytes{10}), FailsWith(Code::malformed)) << "no such event";
  EXPECT_THAT(decode_event(Bytes{7, 0, 0}), FailsWith(Code::malformed)) << "the participant 0";
  EXPECT_THAT(decode_event(Bytes{6, 0, 1, 0xff, 0, 0, 0}), FailsWith(Code::too_large));
  Bytes start =
      encode(signing::Event(signing::Start{{{identifier(1), {pair_of(1, entropy), {}, 5}},
                                            {identifier(2), {pair_of(2, entropy), {}, 5}}}}));
  start[4] = 3;  // the first of the two is now behind the second
  EXPECT_THAT(decode_event(start), FailsWith(Code::malformed));
  signing::Task task = task_of(entropy);
  task.hedge = {100, 50};
  EXPECT_THAT(decode_task(encode(task, {})), FailsWith(Code::malformed));
}

TEST(NodeEntries, ComeBackAsTheyWereAndHaveOneForm) {
  SeededEntropy entropy(3);
  const node::Now now{1000, {5, -7}};
  Begin begin{"1.0",
              "version = 1\n",
              point(entropy),
              now,
              node::ClockConfirmation::given,
              {"version = 1\n", {{"a", "{}"}, {"b", "[]"}}},
              {Bytes(10, 1), {}}};
  const Bytes begun = encode(begin);
  const auto again = decode_begin(begun);
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(encode(*again), begun);
  EXPECT_EQ(again->policy, begin.policy);
  EXPECT_EQ(again->now.clocks.wall_minus_boot_ms, -7);
  EXPECT_THAT(decode_begin(with_more(begun)), FailsWith(Code::malformed));

  std::vector<AnswerLine> answers(2);
  answers[0].kind = AnswerLine::Kind::refused;
  answers[0].code = 400;
  answers[0].reason = "forgotten";
  answers[0].fresh = {frost::decoded(pair_of(2, entropy)).value()};
  answers[1].kind = AnswerLine::Kind::partial;
  answers[1].verdict = Bytes(50, 5);
  Bytes said = encode(answers);
  ASSERT_TRUE(decode_answers(said));
  EXPECT_EQ(encode(*decode_answers(said)), said);
  said[2] = 200;
  EXPECT_THAT(decode_answers(said), FailsWith(Code::malformed)) << "no such kind";

  const FetchedDocuments failed{now, 3, Unexpected(Error{Code::unreachable, "gone"})};
  const auto fetched = decode_fetched(encode(failed));
  ASSERT_TRUE(fetched && !fetched->answer);
  EXPECT_EQ(fetched->answer.error().message, "gone");
  const FetchedDocuments here{now, 4, oidc::Documents{"{}", 60}};
  EXPECT_EQ(decode_fetched(encode(here))->answer->max_age_s, 60U);

  Bytes reload = encode(Reload{now, {}});
  ASSERT_TRUE(decode_reload(reload));
  reload[24] = 2;
  EXPECT_THAT(decode_reload(reload), FailsWith(Code::malformed)) << "neither there nor not there";
  Bytes without = encode(Reload{now, {"text", {}}});
  without[24] = 0;
  EXPECT_THAT(decode_reload(without), FailsWith(Code::malformed)) << "the text of none";
}

class Replay : public ::testing::Test {
 protected:
  sim::replay::Report play(Core core, const std::vector<Entry>& entries) {
    const TemporaryFolder folder;
    auto writer = Writer::create(folder / "r", core, Writer::usual_limit).value();
    for (const Entry& entry : entries) {
      if (!writer.append(entry)) ADD_FAILURE() << "an entry was not written";
    }
    std::ifstream in(folder / "r", std::ios::binary);
    const Bytes bytes{std::istreambuf_iterator<char>(in), {}};
    return sim::replay::replay(bytes, folder.path(), [](const std::string&) {}).value();
  }
  static Entry entry(ClientEntry kind, std::uint64_t time_ms, Bytes body) {
    return {static_cast<std::uint8_t>(kind), time_ms, std::move(body)};
  }

  SeededEntropy entropy_{4};
  const Entry task_ = entry(ClientEntry::task, 100, encode(task_of(entropy_), {}));
  const Entry start_ = entry(ClientEntry::event, 100, encode(signing::Event(signing::Start{})));
};

TEST_F(Replay, TellsNoCoreWhatNoDriverTellsIt) {
  const auto broken = [this](const std::vector<Entry>& entries) {
    const auto report = play(Core::coordinator, entries);
    return report.broken ? report.broken->message : "";
  };
  const Entry tick = entry(ClientEntry::event, 100, encode(signing::Event(signing::Tick{})));
  const Entry actions = entry(ClientEntry::actions, 100, encode(std::vector<signing::Action>()));
  Entry early = tick;
  early.time_ms = 99;
  EXPECT_THAT(broken({}), HasSubstr("before it has begun"));
  EXPECT_THAT(broken({start_}), HasSubstr("entry 1"));
  EXPECT_THAT(broken({task_, tick}), HasSubstr("not the start"));
  EXPECT_THAT(broken({task_, start_, actions, start_}), HasSubstr("a second time"));
  EXPECT_THAT(broken({task_, start_, actions, early}), HasSubstr("before the one before"));
  EXPECT_THAT(broken({task_, start_, start_}), HasSubstr("entry 3"));
  EXPECT_THAT(broken({task_, actions}), HasSubstr("not an event"));
}

TEST_F(Replay, FindsTheFirstAnswerThatDiffers) {
  const auto report =
      play(Core::coordinator, {task_, start_, entry(ClientEntry::actions, 100, {0, 0})});
  EXPECT_EQ(report.compared, 1U);
  ASSERT_TRUE(report.difference);
  EXPECT_EQ(report.difference->entry, 3U);
  EXPECT_THAT(report.difference->what, HasSubstr("start, with 0 commitments"));
}

TEST_F(Replay, OfANodeBeginsWithItsStart) {
  EXPECT_TRUE(play(Core::node, {}).broken);
  EXPECT_TRUE(play(Core::node, {{4, 0, {}}}).broken);
  Begin begin{"1.0", "no toml", point(entropy_), {}, node::ClockConfirmation::none, {}, {}};
  EXPECT_EQ(play(Core::node, {{1, 0, encode(begin)}}).broken->code, Code::configuration);
}

// A node's recording, written by hand with what the node must have answered.
class ReplayOfEpochs : public Replay {
 protected:
  ReplayOfEpochs() {
    add(NodeEntry::begin, encode(Begin{"1.0",
                                       setting_.node_toml("node1"),
                                       record_.members.members[0].identity,
                                       now_,
                                       node::ClockConfirmation::none,
                                       {},
                                       {ceremony::encode(record_)}}));
  }
  void add(NodeEntry kind, Bytes body) {
    entries_.push_back({static_cast<std::uint8_t>(kind), now_.wall_ms, std::move(body)});
  }
  void asked(std::vector<wire::v1::Ask> batch, const std::vector<AnswerLine>& answers) {
    Calls calls{now_, {}};
    for (wire::v1::Ask& call : batch) {
      call.set_id(1);
      calls.calls.push_back({client_, wire::encode(call)});
    }
    add(NodeEntry::calls, encode(calls));
    add(NodeEntry::answers, encode(answers));
  }
  void next_epoch() {
    ++record_.members.epoch;
    ++record_.transcript[0];
    add(NodeEntry::roots, encode_roots({ceremony::encode(record_)}));
  }
  static AnswerLine refused(Code code) { return {AnswerLine::Kind::refused, number(code)}; }
  void expect_same(std::size_t compared) {
    const auto report = play(Core::node, entries_);
    EXPECT_FALSE(report.broken) << report.broken->message;
    EXPECT_FALSE(report.difference) << report.difference->what;
    EXPECT_EQ(report.compared, compared);
  }

  const AnswerLine pairs_{AnswerLine::Kind::commitments};
  ceremony::EpochRecord record_ = task_of(entropy_).record;
  ed25519::Point client_ = point(entropy_);
  sim::Setting setting_{1, {}, {client_}};
  node::Now now_{1'800'000'000'000, {}};
  std::vector<Entry> entries_;
};

TEST_F(ReplayOfEpochs, GoesOnAcrossARefreshAndARemoval) {
  const wire::v1::Ask old = rpc::commit_call(record_);
  asked({old}, {pairs_});
  next_epoch();
  asked({old, rpc::commit_call(record_)}, {refused(Code::epoch_ahead), pairs_});
  record_.members.members.erase(record_.members.members.begin());
  next_epoch();
  asked({rpc::commit_call(record_)}, {refused(Code::epoch_ahead)});
  expect_same(4);
}

TEST_F(ReplayOfEpochs, RunsADrillAgain) {
  const ceremony::Retirement drill{ceremony::Retirement::What::drill, record_.root_id(),
                                   1'800'000'000, 1'800'000'060};
  const sim::Person& person = setting_.administrator();
  const Bytes body = ceremony::encode(drill);
  const ceremony::call::Retire call{body,
                                    {person.sshsig(ceremony::retire_namespace, body)},
                                    person.sshsig(ceremony::operator_namespace, id(drill))};
  asked({rpc::ceremony_call(call), rpc::commit_call(record_)},
        {{AnswerLine::Kind::ceremony}, refused(Code::root_retired)});
  now_.wall_ms += 61'000;
  asked({rpc::commit_call(record_)}, {pairs_});
  expect_same(3);
}

TEST_F(ReplayOfEpochs, DoesNotJudgeWhatRestsOnMoreThanTheRecording) {
  const wire::v1::Ask commit = rpc::commit_call(record_);
  asked({commit}, {refused(Code::root_retired)});
  asked({rpc::ceremony_call(ceremony::call::Activate{{Bytes(9, 1), {}, {}, {}}}), commit},
        {{AnswerLine::Kind::ceremony}, refused(Code::epoch_ahead)});
  expect_same(0);
  asked({commit}, {refused(Code::epoch_ahead)});
  EXPECT_TRUE(play(Core::node, entries_).difference);
}

}  // namespace
}  // namespace quorate::recording

// The ledgers of a quorum from outside: what clients get with their verdicts, what auditors copy,
// and how nodes vouch for each other.

#include <algorithm>
#include <set>

#include "client/rpc/answer.h"
#include "node/core/codec.h"
#include "node/ledger/aging.h"
#include "node/ledger/erasure.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ledger/receipt.h"
#include "proto/wire/decode.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {
namespace {

class Ledgers : public ::testing::Test {
 protected:
  void SetUp() override {
    files_ = world_.create_root("files", "file");
    ASSERT_TRUE(files_.has_value());
  }
  std::string origin(std::size_t host) { return "test/" + world_.hosts[host]->name; }
  // The receipt of the answer's verdict, once it was checked as a client does.
  ledger::Receipt receipt(std::size_t host, const statement::Statement& asked,
                          const node::Answer& answer) {
    const auto* partial = std::get_if<node::PartialAnswer>(&answer);
    const Bytes& bytes =
        partial == nullptr ? std::get<node::Refused>(answer).verdict : partial->verdict;
    const auto verdict = ledger::decode_signed_verdict(bytes).value();
    const ledger::ReceiptContext whom{world_.hosts[host]->identity(), origin(host),
                                      statement::request_id(statement::encode(asked)),
                                      asked.root_id};
    const auto held = ledger::check(verdict, whom, ledger::Receipts::required);
    EXPECT_TRUE(held.has_value()) << held.error().message;
    return ledger::decode_receipt(verdict.receipt).value();
  }
  // As a client with the role of an auditor.
  node::HistoryAnswer history(std::size_t host, std::uint64_t from, std::uint64_t with = 0) {
    return std::get<node::HistoryAnswer>(world_.call(host, node::History{from, 1000, with}));
  }
  // All of the first node's ledger, as it arrives at a client.
  wire::v1::Answer sent_history(rpc::HistoryForm form) {
    const node::Call call = node::decode(rpc::history_call({0, 1000, 1}, form)).value();
    return wire::decode_answer(wire::encode(node::encode(world_.call(0, call)))).value();
  }
  void sign_a_file() {
    const statement::Statement asked = world_.file_statement(*files_);
    receipt(0, asked, world_.sign_with(0, *files_, world_.request_for(asked, world_.requester)));
  }
  ledger::Tree tree(std::size_t host, const std::string& note) {
    return ledger::open_note(note, origin(host), world_.hosts[host]->identity()).value().tree;
  }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> files_;
};

TEST_F(Ledgers, ApprovalComesWithAReceiptAndTheSameOneAgainWithANewerOne) {
  const statement::Statement asked = world_.file_statement(*files_);
  const Bytes request = world_.request_for(asked, world_.requester);
  const ledger::Receipt first = receipt(0, asked, world_.sign_with(0, *files_, request));
  const statement::Statement other = world_.file_statement(*files_);
  receipt(0, other, world_.sign_with(0, *files_, world_.request_for(other, world_.requester)));
  const ledger::Receipt again = receipt(0, asked, world_.sign_with(0, *files_, request));
  EXPECT_EQ(again.index, first.index);
  EXPECT_GT(again.size, first.size);
}

TEST_F(Ledgers, AuditorCopiesTheTreeThatTheNodeSigns) {
  const statement::Statement asked = world_.file_statement(*files_);
  const auto copied = history(0, 0);
  const ledger::Tree before = tree(0, copied.checkpoint);
  receipt(0, asked, world_.sign_with(0, *files_, world_.request_for(asked, world_.requester)));
  const auto more = history(0, before.size, before.size);
  std::vector<ledger::Hash> leaves;
  for (const auto* piece : {&copied, &more}) {
    for (const ByteView leaf : piece->leaves) leaves.push_back(ledger::leaf_hash(leaf));
  }
  const ledger::Tree after = tree(0, more.checkpoint);
  EXPECT_EQ(after, (ledger::Tree{leaves.size(), ledger::tree_root(leaves)}));
  EXPECT_TRUE(ledger::extends(after, before, more.consistency));
  // Who asked stands behind a salted hash; the text came along.
  const auto leaf = ledger::decode_leaf(ledger::unpacked(more.leaves).back()).value();
  const auto& verdict = std::get<ledger::Verdict>(leaf.record.body);
  bool names_requester = false;
  for (const ledger::TextView text : more.texts) {
    if (ledger::salted_hash(text.salt, text.text) != verdict.evidence.at(0).person) continue;
    names_requester = text_of(text.text) == "requester";
  }
  EXPECT_TRUE(names_requester);
}

TEST_F(Ledgers, OfACertificateTheAuditorGetsTheStatementAndTheProfile) {
  const auto root = world_.create_root("ssh-users", "ssh-user-ca");
  ASSERT_TRUE(root.has_value());
  const statement::Statement asked = world_.certificate_statement(*root);
  const std::uint64_t before = tree(0, history(0, 0).checkpoint).size;
  receipt(0, asked, world_.sign_with(0, *root, world_.request_for(asked, world_.requester)));
  const auto page = history(0, before);
  const auto leaf = ledger::decode_leaf(ledger::unpacked(page.leaves).back()).value();
  const auto& verdict = std::get<ledger::Verdict>(leaf.record.body);
  const std::vector<ledger::Text> texts = ledger::unpacked(page.texts);
  const auto found = std::ranges::find_if(texts, [&](const ledger::TextView text) {
    return statement::request_id(text.text) == verdict.request_id;
  });
  ASSERT_NE(found, texts.end());
  EXPECT_EQ(found->salt, ledger::Salt{});
  EXPECT_EQ(statement::parse(found->text).value(), asked);
  EXPECT_TRUE(std::ranges::any_of(page.texts, [&](const ledger::TextView text) {
    return ledger::profile_hash(text.text) == verdict.profile;
  })) << "by which others can tell how long any certificate of it lasts";
}

TEST_F(Ledgers, PackedAndPlainAnswersGiveTheSameCopyAndOlderClientsGetNoNewField) {
  sign_a_file();
  const wire::v1::Answer plain = sent_history(rpc::HistoryForm::plain);
  const wire::v1::Answer packed = sent_history(rpc::HistoryForm::packed);
  EXPECT_EQ(plain.history().packed_leaves() + plain.history().packed_texts(), "");
  EXPECT_EQ(packed.history().leaves_size() + packed.history().texts_size(), 0);
  const audit::Page expected = rpc::decode_history(plain).value();
  const audit::Page page = rpc::decode_history(packed).value();
  EXPECT_EQ(page.leaves.size(), world_.hosts[0]->records());
  EXPECT_FALSE(page.texts.empty() || page.consistency.empty());
  EXPECT_EQ(page.leaves, expected.leaves);
  EXPECT_EQ(page.texts, expected.texts);
  EXPECT_EQ(page.checkpoint, expected.checkpoint);
  EXPECT_EQ(page.consistency, expected.consistency);
}

TEST_F(Ledgers, AuditorRefusesPacksThatAreCutMixedOrCrowded) {
  sign_a_file();
  std::vector<wire::v1::Answer> wrong(4, sent_history(rpc::HistoryForm::packed));
  wrong[0].mutable_history()->mutable_packed_leaves()->pop_back();
  wrong[1].mutable_history()->mutable_packed_texts()->push_back('x');
  wrong[2].mutable_history()->add_leaves("leaf");
  wrong[3].mutable_history()->add_texts()->set_salt(std::string(16, 's'));
  for (const wire::v1::Answer& one : wrong)
    EXPECT_EQ(rpc::decode_history(one).error().code, Code::malformed);
  wire::v1::Answer crowded;
  crowded.mutable_history()->set_packed_leaves(std::string(4 * (wire::max_fields + 1), '\0'));
  EXPECT_EQ(rpc::decode_history(crowded).error().code, Code::too_large);
}

TEST_F(Ledgers, NodeNamesItsPackingAndKnowsOnlyOne) {
  const auto features = node::encode(world_.call(0, node::Describe{})).description().features();
  EXPECT_EQ(std::count(features.begin(), features.end(), "packed"), 1);
  EXPECT_TRUE(std::is_sorted(features.begin(), features.end()));
  wire::v1::Ask call = rpc::history_call({0, 1, 0});
  call.mutable_history()->set_packed(2);
  EXPECT_EQ(node::decode(call).error().code, Code::malformed);
}

TEST_F(Ledgers, OnlyAuditorsAreShownTheLedger) {
  const auto answer =
      world_.hosts[0]->handle(world_.add_client("plain"), node::History{0, 1, 0}, world_.now());
  EXPECT_EQ(code_of(*answer), Code::requester_not_allowed);
}

TEST_F(Ledgers, BeginsAgainWithARecordOfWhatItFound) {
  const ledger::Tree before = tree(1, history(1, 0).checkpoint);
  world_.hosts[1]->crash();
  world_.start(1);
  const auto after = history(1, before.size, before.size);
  const auto leaf = ledger::decode_leaf(ledger::unpacked(after.leaves).at(0)).value();
  const auto& start = std::get<ledger::Start>(leaf.record.body);
  EXPECT_EQ((ledger::Tree{start.tree_size, start.tree_root}), before);
}

TEST_F(Ledgers, NodesOfOneRootCosignEachOther) {
  const std::string note = history(0, 0).checkpoint;
  const auto cosigned = std::get<node::Cosigned>(world_.call(1, node::Cosign{note, 0, {}}));
  const ledger::Checkpoint checkpoint =
      ledger::open_note(note, origin(0), world_.hosts[0]->identity()).value();
  const auto description = std::get<node::Description>(world_.call(1, node::Describe{}));
  const auto key = ed25519::Point::parse(description.cosigner).value();
  EXPECT_EQ(ledger::open_cosignature(cosigned.cosignature, checkpoint, origin(1), key).value(),
            world_.now_s());
  // The carrier is told where its proof must begin.
  const statement::Statement asked = world_.file_statement(*files_);
  receipt(0, asked, world_.sign_with(0, *files_, world_.request_for(asked, world_.requester)));
  const std::string newer = history(0, 0).checkpoint;
  const auto size = std::get<node::Cosigned>(world_.call(1, node::Cosign{newer, 0, {}}));
  EXPECT_EQ(size.size, checkpoint.tree.size);
  EXPECT_TRUE(size.cosignature.empty());
  const auto proof = history(0, 0, size.size).consistency;
  const auto again =
      std::get<node::Cosigned>(world_.call(1, node::Cosign{newer, size.size, proof}));
  EXPECT_FALSE(again.cosignature.empty());
}

TEST_F(Ledgers, NobodyCosignsAStranger) {
  const auto stranger = ed25519::SigningKey::draw(world_.entropy);
  const std::string note = ledger::sign_note({"test/alpha", {7, {}}}, stranger);
  EXPECT_EQ(code_of(world_.call(1, node::Cosign{note, 0, {}})), Code::signature_invalid);
}

TEST_F(Ledgers, NodeRefusesToStartOnALedgerThatWasRewritten) {
  ASSERT_TRUE(world_.hosts[2]->store().database().run(
      "UPDATE leaf SET data = (SELECT data FROM leaf WHERE number = 0) WHERE number = 1"));
  world_.hosts[2]->crash();
  const Status started = world_.hosts[2]->start(world_.now());
  ASSERT_FALSE(started.has_value());
  EXPECT_EQ(started.error().code, Code::ledger_rewritten);
}

TEST_F(Ledgers, StartsShareOneVeilOfThePeopleUntilItsTextIsErased) {
  Host& host = *world_.hosts[0];
  const auto veils_after_restart = [&] {
    host.crash();
    world_.start(0);
    const node::HistoryAnswer all = history(0, 0);
    std::set<ledger::Hash> salted_hashes;
    ledger::Hash last{};
    for (const ByteView leaf : all.leaves) {
      const ledger::Record record = ledger::decode_leaf(leaf).value().record;
      if (const auto* people = std::get_if<ledger::People>(&record.body)) {
        salted_hashes.insert({people->before, people->now});
        last = people->now;
      }
    }
    const auto is_last = [&](const ledger::TextView text) {
      return ledger::salted_hash(text.salt, text.text) == last;
    };
    EXPECT_EQ(std::ranges::count_if(all.texts, is_last), 1);
    return salted_hashes.size();
  };
  EXPECT_EQ(veils_after_restart(), 1u);
  ASSERT_TRUE(ledger::erase(host.store(), host.core().ledger(), world_.clock_ms + 1,
                            world_.clock_ms, [](auto, auto) {}));
  EXPECT_EQ(veils_after_restart(), 2u);
}

TEST_F(Ledgers, ALostSegmentRefusesPullsAndStopsNoSigning) {
  Host& host = *world_.hosts[0];
  while (host.records() < 17) sign_a_file();
  const node::HistoryAnswer before = history(0, 0);
  {
    constexpr std::uint64_t days_9_ms = 9 * std::uint64_t{86'400'000};
    ledger::Aging aging(host.store(), host.core().ledger(), {4, 1});
    while (aging.archive_some(world_.clock_ms + 2 * days_9_ms, days_9_ms).value()) continue;
  }
  EXPECT_EQ(history(0, 0).leaves, before.leaves);
  EXPECT_EQ(history(0, 0).texts.size(), before.texts.size());
  host.crash();
  ASSERT_TRUE(std::filesystem::remove(world_.folder / host.name / "archive" / "0.leaves"));
  world_.start(0);
  sign_a_file();
  EXPECT_EQ(code_of(world_.call(0, node::History{0, 1000, 0})), Code::ledger_unavailable);
}

}  // namespace
}  // namespace quorate::testing

// A member signs nothing after a reshare until enough of the old ones have told it what they know.

#include "proto/ceremony/handover.h"
#include "tests/cores/epochs_fixture.h"

namespace quorate::testing {
namespace {

class HandingOver : public EpochsFixture {
 protected:
  Proposal with_handover(const Record& base, const Hosts& members) {
    Proposal proposal = reshare(base, 2, members);
    ceremony::add_to(proposal);
    return proposal;
  }
  node::Answer ask_note(std::size_t host, const encoding::Hash& transcript) {
    return call(host, node::Give{root.root_id(), transcript});
  }
  encoding::Signed note_of(std::size_t host, const encoding::Hash& transcript) {
    return std::get<node::Given>(ask_note(host, transcript)).note.value();
  }
  // `done`, `lacking`, or the name of the refusal's code.
  std::string bring(std::size_t host, const Record& record,
                    const std::vector<encoding::Signed>& notes, const Bytes& part = {}) {
    const node::Answer answer =
        call(host, node::Take{root.root_id(), record.transcript, notes, part});
    if (const auto* lacking = std::get_if<node::MissingParts>(&answer))
      return lacking->is_done ? "done" : "lacking";
    return std::string(name(code_of(answer)));
  }
  // The host's true note, as it would sign it after that change.
  encoding::Signed lie_of(std::size_t host, const Record& record,
                          const std::function<void(ceremony::HandoverNote&)>& change) {
    ceremony::HandoverNote note = ceremony::open_note(note_of(host, record.transcript)).value();
    change(note);
    return ceremony::sign(hosts[host]->signing_key(), note);
  }
};

TEST_F(HandingOver, NewcomersAndThoseWhoStayWaitAlsoAfterARestartAndARefresh) {
  const Record moved = finish(with_handover(root, {0, 3})).record;
  const Record refreshed = finish(refresh(moved)).record;
  const std::vector notes = {note_of(1, moved.transcript), note_of(2, moved.transcript)};
  for (const std::size_t host : Hosts{0, 3}) {
    restart(host);
    EXPECT_EQ(line_at(host).state.text(), "handover_pending");
    EXPECT_EQ(signing(refreshed, {host}), "handover_pending");
    EXPECT_EQ(bring(host, moved, notes), "done");
    restart(host);
  }
  EXPECT_EQ(signing(refreshed, {0, 3}), "signed");
}

TEST_F(HandingOver, NoNoteIsGivenBeforeTheCertificateOrByANewcomerThatWaits) {
  hosts[2]->crash();
  const Record moved = finish(with_handover(root, {3, 4})).record;
  start(2);
  EXPECT_EQ(code_of(ask_note(2, moved.transcript)), Code::epoch_behind);
  EXPECT_EQ(code_of(ask_note(3, moved.transcript)), Code::handover_pending);
  EXPECT_EQ(code_of(ask_note(3, {})), Code::handover_pending);
}

TEST_F(HandingOver, OnlyAThresholdOfTrueNotesEndsTheWait) {
  const encoding::Signed trial = note_of(1, {});
  const Record moved = finish(with_handover(root, {3, 4})).record;
  const encoding::Signed first = note_of(0, moved.transcript);
  const encoding::Signed from_unknown_person = ceremony::sign(
      hosts[5]->signing_key(),
      ceremony::HandoverNote{root.root_id(), moved.transcript, hosts[5]->identity().bytes()});
  const encoding::Signed with_own_root = lie_of(1, moved, [&](ceremony::HandoverNote& note) {
    note.list_roots.insert(ssh::PublicKey::of(key_in_use.public_key()));
  });
  EXPECT_EQ(bring(3, moved, {first}), "note_invalid");
  for (const encoding::Signed& second : {first, trial, from_unknown_person, with_own_root})
    EXPECT_EQ(bring(3, moved, {first, second}), "note_invalid");
  EXPECT_EQ(signing(moved, {3}), "handover_pending");
  EXPECT_EQ(bring(3, moved, {first, with_own_root, note_of(2, moved.transcript)}), "done");
  EXPECT_TRUE(ceremony::open_note(note_of(3, moved.transcript)).value().list_roots.empty());
}

TEST_F(HandingOver, NoNamesAreTakenForARootThatReleasesNone) {
  const Record moved = finish(with_handover(root, {3, 4})).record;
  const Bytes names = ceremony::encode(ceremony::HandoverNames{{"v1.0", "content", 1}});
  const encoding::Signed lie = lie_of(1, moved, [&](ceremony::HandoverNote& note) {
    note.parts.push_back(ceremony::part_hash(names));
  });
  EXPECT_EQ(bring(3, moved, {note_of(0, moved.transcript), lie}, names), "note_invalid");
}

TEST_F(HandingOver, EveryPartOfANoteMustComeAndBeValid) {
  Proposal for_releases = creation("downloads");
  for_releases.purpose = "sums";
  root = finish(for_releases).record;
  const Record moved = finish(with_handover(root, {3, 4})).record;
  const auto naming = [&](const Bytes& part) {
    return std::vector{note_of(0, moved.transcript),
                       lie_of(1, moved, [&](ceremony::HandoverNote& note) {
                         note.parts.push_back(ceremony::part_hash(part));
                       })};
  };
  const Bytes rubbish{9};
  const Bytes names = ceremony::encode(ceremony::HandoverNames{{"v1.0", "content", 1}});
  EXPECT_EQ(bring(3, moved, naming(rubbish)), "lacking");
  EXPECT_EQ(bring(3, moved, {}, names), "lacking") << "no note names it";
  EXPECT_EQ(bring(3, moved, {}, rubbish), "note_invalid");

  EXPECT_EQ(bring(3, moved, naming(names)), "lacking");
  restart(3);
  EXPECT_EQ(bring(3, moved, {}, names), "part_gone");
  EXPECT_EQ(bring(3, moved, naming(names)), "lacking");
  EXPECT_EQ(bring(3, moved, {}, names), "done");
  EXPECT_EQ(hosts[3]->store().releases().find_name(root.root_id(), "v1.0").value().value().content,
            "content");
}

TEST_F(HandingOver, MembersThatWaitDealOnlyInAReshareWithoutOne) {
  const Record moved = finish(with_handover(root, {3, 4})).record;
  const Record freed = finish(reshare(moved, 2, {3, 4})).record;
  EXPECT_EQ(signing(freed, {3, 4}), "signed");
  const Record waiting = finish(with_handover(freed, {3, 4})).record;
  EXPECT_TRUE(std::holds_alternative<ceremony::Failed>(lead(with_handover(waiting, {5, 6}))));
}

}  // namespace
}  // namespace quorate::testing

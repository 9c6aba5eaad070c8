// What a certificate may do, to nodes that were away, restored, or lied to.

#include "crypto/base/hex.h"
#include "tests/cores/epochs_fixture.h"

namespace quorate::testing {

namespace {

namespace calls = ceremony::call;

class Certificates : public EpochsFixture {
 protected:
  // Made with identity keys alone: the envelopes are empty.
  ceremony::SignedTranscript forge(const Proposal& proposal) {
    ceremony::SignedTranscript whole{encode(proposal), {}, {}, {}};
    const auto as = [&](const ceremony::Member& member, std::string_view label, const Bytes& body) {
      const auto host = std::ranges::find(hosts, member.identity, &Host::identity);
      return encoding::Signed{body, encoding::sign((*host)->signing_key(), label, body)};
    };
    for (const auto& member : proposal.target.members) {
      const std::vector keys(proposal.base.members.size(),
                             dkg::ReceiveKey::generate(entropy).public_key);
      whole.hellos.push_back(
          as(member, "hello", encode(ceremony::Hello{id(proposal), member.index, keys})));
    }
    const encoding::Hash hellos = check_hellos(proposal, whole.hellos).value().hash;
    for (const auto& dealer : proposal.base.members) {
      auto points =
          dkg::Polynomial::draw(
              commitments_of_a_deal(proposal.sharing(), proposal.target.threshold), entropy)
              .commitments();
      points[0] = dkg::evaluate(proposal.base_commitments, dealer.index).value();
      const std::vector<dkg::Envelope> envelopes(proposal.target.members.size());
      whole.deals.push_back(as(dealer, "deal",
                               encode(ceremony::Deal{id(proposal), hellos, dealer.index,
                                                     ceremony::FrostDeal{points, {}, envelopes}})));
    }
    const encoding::Hash transcript =
        check_deals(proposal, hellos, whole.deals).value().record.transcript;
    for (const auto& member : proposal.target.members) {
      whole.confirms.push_back(
          as(member, "confirm", encode(ceremony::Confirm{transcript, member.index})));
    }
    EXPECT_TRUE(verify(whole));
    return whole;
  }
};

TEST_F(Certificates, ShownToOneMemberOnlyAnyClientBringsItToTheOthers) {
  const auto certificate = certify(refresh(root));
  const Record next = verify(certificate).value();
  EXPECT_EQ(step(0, calls::Activate{certificate}), "active");
  restart(1);
  EXPECT_EQ(signing(root, {1, 2}), "signed");
  EXPECT_EQ(signing(next, {0, 1}), "epoch_behind");

  clock_ms += 40 * day_ms;
  desk = ed25519::SigningKey::draw(entropy);
  const std::string without_any_role =
      "[[client]]\nname = 'plain'\nidentity = '" + to_hex(desk.public_key().bytes()) + "'\n";
  for (const auto& host : hosts)
    ASSERT_TRUE(host->reload_all(host->toml() + without_any_role, host->policy(), now()));
  const auto fetched = std::get<node::CeremonyAnswer>(call(0, calls::Fetch{next.transcript}));
  EXPECT_EQ(step(1, calls::Activate{std::get<ceremony::SignedTranscript>(fetched)}), "active");
  EXPECT_EQ(signing(next, {0, 1}), "signed");
  EXPECT_EQ(step(1, opening(refresh(next))), "administrators_missing");
}

TEST_F(Certificates, WhoMissedTwoEpochsGivesItsShareUpForTheOldestFirst) {
  hosts[0]->crash();
  const auto first = finish(reshare(root, 2, {2, 3, 4}));
  const auto second = finish(refresh(first.record));
  start(0);
  EXPECT_EQ(step(0, calls::Activate{second.certificate}), "base_differs");
  EXPECT_EQ(hosts[0]->token.keys(), 2U);
  EXPECT_EQ(step(0, calls::Activate{first.certificate}), "removed");
  EXPECT_EQ(hosts[0]->token.keys(), 1U);
  EXPECT_EQ(signing(root, {0}), "epoch_ahead");
  EXPECT_EQ(signing(finish(reshare(second.record, 2, {0, 3})).record, {0, 3}), "signed");
}

TEST_F(Certificates, ANodeOnLastMonthsBackupRefusesUntilARepair) {
  back_up(0);
  clock_ms += 30 * day_ms;
  const auto missed = finish(refresh(root));
  const Proposal before_its_start = reshare(missed.record, 2, {0, 1, 2});
  restore(0);
  EXPECT_EQ(signing(root, {0}), "rolled_back");
  EXPECT_EQ(step(0, calls::Activate{missed.certificate}), "rolled_back");
  EXPECT_EQ(line_at(0).lifecycle.forgotten_epoch, missed.record.members.epoch);
  EXPECT_EQ(step(0, opening(before_its_start)), "rolled_back");
  EXPECT_EQ(step(0, opening(refresh(missed.record))), "rolled_back");

  EXPECT_EQ(signing(finish(reshare(missed.record, 2, {0, 1, 2})).record, {0, 1}), "signed");
  EXPECT_EQ(line_at(0).lifecycle.forgotten_epoch, 0U);
  EXPECT_EQ(hosts[0]->token.keys(), 2U);  // nor that of the epoch that it forgot
}

TEST_F(Certificates, AForgottenEpochLosesItsKeyAlsoWhenItIsShownAfterTheRepair) {
  back_up(0);
  clock_ms += day_ms;
  const auto missed = finish(refresh(root));
  restore(0);
  const Record repaired = finish(reshare(missed.record, 2, {0, 1, 2})).record;
  EXPECT_EQ(step(0, calls::Activate{missed.certificate}), "superseded");
  EXPECT_EQ(hosts[0]->token.keys(), 2U);
  EXPECT_EQ(signing(repaired, {0, 1}), "signed");
}

TEST_F(Certificates, AForgedEpochHidesNoForgottenShareKey) {
  back_up(0);
  const auto missed = finish(refresh(root));
  clock_ms += day_ms;
  restore(0);
  EXPECT_EQ(step(0, calls::Activate{forge(refresh(missed.record))}), "rolled_back");
  EXPECT_EQ(step(0, calls::Activate{missed.certificate}), "rolled_back");
  clock_ms += day_ms;
  finish(reshare(missed.record, 2, {0, 1, 2}));
  EXPECT_EQ(hosts[0]->token.keys(), 2U);
}

TEST_F(Certificates, ABackupFromBeforeItJoinedLearnsOfTheRootFromItsToken) {
  back_up(3);
  const auto joined = finish(reshare(root, 2, {0, 1, 3}));
  restore(3);
  step(3, calls::Activate{joined.certificate});
  EXPECT_EQ(line_at(3).state.text(), "share_missing");
  finish(reshare(joined.record, 2, {0, 1}));
  EXPECT_EQ(hosts[3]->token.keys(), 1U);
}

TEST_F(Certificates, TheWrongBackupDestroysNoLivingShare) {
  const Proposal proposal = refresh(root);
  step(0, opening(proposal));
  back_up(0);
  const Record next = finish(proposal).record;
  clock_ms += day_ms;
  restore(0);
  EXPECT_EQ(line_at(0).state.text(), "rolled_back");
  restore(0);
  EXPECT_EQ(signing(next, {0, 1}), "signed");
}

TEST_F(Certificates, IdentityKeysAloneTakeNoShare) {
  EXPECT_EQ(step(0, calls::Activate{forge(reshare(root, 2, {3, 4}))}), "administrators_missing");
  EXPECT_EQ(step(0, calls::Activate{forge(refresh(root))}), "rolled_back");
  EXPECT_EQ(signing(root, {0, 1}), "signed");
}

TEST_F(Certificates, NorThatOfANewcomerWhoWaitsForItsCertificate) {
  back_up(3);  // what it signs until the restore stands for what a thief of its identity key signs
  const auto namesake = certify(
      ceremony::propose({"files", "file", 2, identities({3, 5})}, now_s(), entropy).value());
  restore(3);
  const auto certificate = certify(reshare(root, 2, {3, 4}));
  const Record next = ceremony::verify(certificate).value();
  EXPECT_EQ(step(3, calls::Activate{forge(refresh(next))}), "rolled_back");
  EXPECT_EQ(step(3, calls::Activate{namesake}), "rolled_back");
  for (const std::size_t host : Hosts{3, 4})
    EXPECT_EQ(step(host, calls::Activate{certificate}), "active");
  EXPECT_EQ(signing(next, {3, 4}), "signed");
}

TEST_F(Certificates, NorDoTheyBarANodeThatHasNoRootYet) {
  EXPECT_EQ(step(3, calls::Activate{forge(reshare(root, 2, {3, 4}))}), "rolled_back");
  EXPECT_EQ(signing(finish(reshare(root, 2, {0, 3})).record, {0, 3}), "signed");
}

TEST_F(Certificates, NorDoAdministratorsWithDealersOfTheirOwn) {
  Record made_up = root;
  for (std::size_t i = 0; i < 2; ++i)
    made_up.members.members[i].identity = hosts[3 + i]->identity();
  const Proposal proposal = reshare(made_up, 2, {3, 4});
  auto certificate = forge(proposal);
  certificate.administrators = opening(proposal).administrators;
  EXPECT_EQ(step(0, calls::Activate{certificate}), "base_differs");
}

TEST_F(Certificates, NorDoesWhoeverHeldAnImportedKey) {
  finish(import_of("old", {0, 1, 2}));
  EXPECT_EQ(step(0, calls::Activate{finish(import_of("old", {3, 4})).certificate}), "base_differs");
  EXPECT_EQ(line_at(0, "old").state.text(), "active");
}

TEST_F(Certificates, OfTwoResharesOfOneBaseTheNewerEndsTheOlder) {
  const auto older = certify(reshare(root, 2, {2, 3, 4}));
  const auto newer = finish(reshare(root, 2, {5, 6}));
  EXPECT_EQ(step(2, calls::Activate{older}), "superseded");
  EXPECT_EQ(step(3, calls::Activate{older}), "active");  // and echo has only confirmed it
  for (const std::size_t host : Hosts{2, 3, 4}) {
    EXPECT_EQ(step(host, calls::Activate{newer.certificate}), "removed");
    EXPECT_EQ(hosts[host]->token.keys(), 1U);
  }
}

TEST_F(Certificates, NoRefreshIsConfirmedThatCouldUndoAnEviction) {
  const Proposal eviction = reshare(root, 2, {1, 3, 4});
  certify(eviction);
  step(0, calls::Reject{id(eviction), administrator.sshsig("quorate-reject", id(eviction))});
  for (const std::size_t host : Hosts{0, 1})
    EXPECT_EQ(step(host, opening(refresh(root))), "epoch_used");
  clock_ms += 3 * day_ms;
  EXPECT_EQ(signing(finish(refresh(root)).record, {0, 1}), "signed");
}

TEST_F(Certificates, NobodyDealsForAnEvictionThatAWithheldRefreshWouldUndo) {
  const Proposal eviction = reshare(root, 2, {3, 4});
  step(0, opening(eviction));
  step(1, opening(eviction));
  const auto withheld = certify(refresh(root));
  EXPECT_TRUE(std::get<ceremony::Failed>(lead(eviction)).report.is_spoiled);
  finish(reshare(root, 2, {3, 4}));
  EXPECT_EQ(step(0, calls::Activate{withheld}), "superseded");
}

TEST_F(Certificates, AQuorumLongGoneEvictsNobodyEvenWithAdministrators) {
  finish(reshare(root, 2, {3, 4}));
  clock_ms += 34 * day_ms;
  const Proposal proposal = reshare(root, 2, {5, 6});
  auto certificate = forge(proposal);
  certificate.administrators = opening(proposal).administrators;
  EXPECT_EQ(step(3, calls::Activate{certificate}), "base_differs");
}

TEST_F(Certificates, ConfirmingAReshareKeepsTheShareOfACreationThatWasNotShown) {
  const auto created = certify(creation("other"));
  step(0, calls::Activate{created});
  step(2, calls::Activate{created});
  certify(reshare(verify(created).value(), 2, {0, 1, 2}));
  step(1, calls::Activate{created});
  EXPECT_EQ(line_at(1, "other").state.text(), "active");
}

TEST_F(Certificates, NobodyDealsFromAnEpochThatIsOver) {
  const Proposal stale = reshare(root, 2, {3, 4});
  EXPECT_EQ(step(0, opening(stale)), "hello_sent");
  finish(refresh(root));
  EXPECT_EQ(step(0, calls::Hellos{id(stale), {}}), "ceremony_ended");
  EXPECT_EQ(step(1, opening(stale)), "base_differs");
}

}  // namespace

}  // namespace quorate::testing

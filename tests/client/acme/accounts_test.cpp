#include <gmock/gmock.h>
#include <sodium.h>

#include "tests/support/acme_front_end.h"
#include "tests/support/failing_disk.h"

namespace quorate::testing {
namespace {

using Site = ScriptedFrontEnd;

std::string roll_over(Site& site, const AcmeCaller& caller, const Subscriber& next) {
  const std::string inner = next.sign(
      R"({"alg":"EdDSA","jwk":)" + next.jwk() + R"(,"url":")" + Site::url + R"(/key-change"})",
      R"({"account":")" + caller.kid + R"(","oldKey":)" + caller.subscriber.jwk() + "}");
  return site.post(caller, "/key-change", flattened(inner)).outcome();
}

std::string bound(const front_end::Invitation& invitation, const AcmeCaller& caller) {
  const std::string header = R"({"alg":"HS256","kid":")" + invitation.id + R"(","url":")" +
                             Site::url + R"(/new-account"})";
  const std::string text =
      to_base64url(bytes_of(header)) + "." + to_base64url(bytes_of(caller.subscriber.jwk()));
  ByteArray<32> mac{};
  crypto_auth_hmacsha256(mac.data(), bytes_of(text).data(), text.size(),
                         invitation.key.expose().data());
  return R"({"externalAccountBinding":)" + flattened(text + "." + to_base64url(mac)) + "}";
}

TEST(AcmeAccounts, TheDirectoryAndNoncesAreAsRfc8555Says) {
  Site site;
  EXPECT_EQ(site.get("/directory").at("/newOrder"), Site::url + "/new-order");
  EXPECT_EQ(site.get("/p/short/directory").at("/newOrder"), Site::url + "/p/short/new-order");
  EXPECT_EQ(site.get("/directory").at("/meta/caaIdentities/0"), "ca.test");
  EXPECT_EQ(site.send(Site::request("HEAD", "/nonce")).outcome(), "200");
  const Answered nonce = site.get("/nonce");
  EXPECT_EQ(nonce.outcome(), "204");
  EXPECT_EQ(nonce.header("Cache-Control"), "no-store");
  EXPECT_EQ(nonce.header("Link"), "<" + Site::url + "/directory>;rel=\"index\"");
  EXPECT_NE(nonce.header("Replay-Nonce"), site.nonce());
}

TEST(AcmeAccounts, AKeyHasOneAccountWhichOutlivesARestart) {
  Site site;
  AcmeCaller alice = site.stranger();
  const std::string only = R"({"onlyReturnExisting":true})";
  EXPECT_EQ(site.post(alice, "/new-account", only).outcome(), "400 accountDoesNotExist");
  EXPECT_EQ(site.post(alice, "/new-account", R"({"contact":null,"status":""})").outcome(), "201");
  site.restart();
  const Answered again = site.post(alice, "/new-account", only);
  EXPECT_EQ(again.outcome(), "200");
  alice.kid = again.header("Location");
  EXPECT_EQ(alice.kid, Site::url + "/acct/" + alice.subscriber.thumb());
  site.post(alice, alice.kid, R"({"contact":["mailto:a@corp.example"]})");
  EXPECT_EQ(site.post(alice, alice.kid).at("/contact/0"), "mailto:a@corp.example");
}

TEST(AcmeAccounts, ARollOverKeepsTheUrlEndsOpenOrdersAndRetiresTheOldKey) {
  Site site;
  const AcmeCaller before = site.account();
  const std::string order = site.order(before, {"a.test"}).header("Location");
  EXPECT_EQ(site.post(before, before.kid + "/orders").at("/orders/0"), order);
  AcmeCaller after = site.stranger();
  after.kid = before.kid;
  EXPECT_EQ(roll_over(site, before, site.account().subscriber), "409 malformed");
  EXPECT_EQ(roll_over(site, before, after.subscriber), "200");
  EXPECT_EQ(site.post(after, order).at("/status"), "invalid");
  EXPECT_EQ(site.post(before, order).outcome(), "400 malformed");
  EXPECT_EQ(roll_over(site, after, before.subscriber), "400 badPublicKey");
  const std::string by_jwk = before.subscriber.jws(Site::url + "/new-account", "{}", site.nonce());
  EXPECT_EQ(site.send(Site::request("POST", "/new-account", flattened(by_jwk))).outcome(),
            "403 unauthorized");
}

TEST(AcmeAccounts, ADeactivatedAccountGetsNothingMore) {
  Site site;
  AcmeCaller alice = site.account();
  EXPECT_EQ(site.post(alice, alice.kid, R"({"status":"deactivated"})").at("/status"),
            "deactivated");
  EXPECT_EQ(site.order(alice, {"a.test"}).outcome(), "401 unauthorized");
  alice.kid.clear();
  EXPECT_EQ(site.post(alice, "/new-account", "{}").outcome(), "401 unauthorized");
}

TEST(AcmeAccounts, AnInvitationServesItsUsesUntilItsEndAndIsThenErased) {
  Site site("invitations = true");
  const auto invite = [&] {
    return front_end::add_invitation(site.folder.path(), {"web team", 1, Site::first_s + 100},
                                     site.entropy)
        .value();
  };
  const front_end::Invitation used = invite();
  const front_end::Invitation late = invite();
  const AcmeCaller alice = site.stranger();
  const AcmeCaller bob = site.stranger();
  EXPECT_EQ(site.post(alice, "/new-account", "{}").outcome(), "400 externalAccountRequired");
  EXPECT_EQ(site.post(bob, "/new-account", bound(used, alice)).outcome(), "403 unauthorized");
  EXPECT_EQ(site.post(bob, "/new-account", bound({used.id, {}, {}}, bob)).outcome(),
            "403 unauthorized");
  EXPECT_EQ(site.post(alice, "/new-account", bound(used, alice)).outcome(), "201");
  EXPECT_THAT(site.log, ::testing::HasSubstr("invited as web team"));
  EXPECT_EQ(site.post(bob, "/new-account", bound(used, bob)).outcome(), "403 unauthorized");
  EXPECT_THAT(front_end::invitation_ids(site.folder.path()), ::testing::ElementsAre(late.id));
  site.wait(100'000);
  EXPECT_EQ(site.post(bob, "/new-account", bound(late, bob)).outcome(), "403 unauthorized");
  site.wait(60'000);
  EXPECT_THAT(front_end::invitation_ids(site.folder.path()), ::testing::IsEmpty());
}

TEST(AcmeAccounts, OneAddressUsesUpOnlyItsOwnLimit) {
  Site site(R"(limits = { accounts = "1/1h" })");
  site.account();
  AcmeCaller bob = site.stranger();
  const Answered limited = site.post(bob, "/new-account", "{}");
  EXPECT_EQ(limited.outcome(), "429 rateLimited");
  EXPECT_EQ(limited.header("Retry-After"), "3600");
  bob.peer = "192.0.2.2";
  EXPECT_EQ(site.post(bob, "/new-account", "{}").outcome(), "201");
}

TEST(AcmeAccounts, NothingIsConfirmedWhileTheDiskFailsAndItGoesOnAfterwards) {
  FailingDisk disk;
  Site site;
  const AcmeCaller alice = site.account();
  disk.fail_syncs();
  const Answered failed = site.order(alice, {"a.test"});
  EXPECT_EQ(failed.outcome(), "503 serverInternal");
  EXPECT_NE(failed.header("Replay-Nonce"), "");
  EXPECT_FALSE(site.core->snapshot().roots[0].is_ready);
  disk.heal();
  site.wait(10'000);
  EXPECT_EQ(site.order(alice, {"a.test"}).outcome(), "201");
}

}  // namespace
}  // namespace quorate::testing

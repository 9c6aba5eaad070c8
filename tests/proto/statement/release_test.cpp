// tests/vectors/release.json, to the byte.

#include "proto/statement/release.h"
#include "proto/layout/writer.h"
#include "proto/release/apt.h"
#include "proto/release/git_tag.h"
#include "proto/release/openpgp_armour.h"
#include "proto/release/openpgp_keyring.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/root_id.h"
#include "proto/statement/to_be_signed.h"
#include "tests/proto/statement/vectors.h"

namespace quorate::statement {

namespace {

nlohmann::json releases(const char* part) { return testing::known_answers("release.json", part); }
Statement release_in(const nlohmann::json& one) {
  return decode(testing::bytes(one.at("statement"))).value();
}
ed25519::Signature signature_in(const nlohmann::json& one) {
  return testing::array<64>(one.at("signature"));
}

TEST(ReleaseVectors, StatementsGiveTheirIdsBytesAndNames) {
  for (const char* part : {"apt", "git", "sums", "rpm", "certificate", "minisign", "nix"}) {
    for (const auto& one : releases(part)) {
      SCOPED_TRACE(one.at("name").dump());
      const Statement asked = release_in(one);
      EXPECT_EQ(to_hex(compose(asked).value()), one.at("statement"));
      EXPECT_EQ(to_hex(request_id(encode(asked))), one.at("request_id"));
      const Bytes message = to_be_signed(asked, ed25519_root(asked.root_id).value()).value();
      EXPECT_EQ(to_hex(message), one.at("signed"));
      EXPECT_EQ(to_hex(layout::document(message)), one.at("document"));
      auto names = released_names(asked);
      if (asked.kind == Kind::nix) names.begin()->second.resize(64);  // we remember more
      EXPECT_EQ(nlohmann::json(names), one.at("remembered"));
    }
  }
}

TEST(ReleaseVectors, PoliciesSeeTheFieldsThatAreThere) {
  for (const auto& one : releases("apt")) {
    const auto apt = release::parse_apt(release_text(release_in(one))).value();
    const nlohmann::json seen = {{"origin", apt.field("origin").value()},
                                 {"names", apt.suites},
                                 {"date", apt.date},
                                 {"until", apt.valid_until.value()}};
    EXPECT_EQ(seen, one.at("judged"));
  }
  for (const auto& one : releases("rpm")) {
    const auto header = release::parse_rpm_header(testing::bytes(one.at("text"))).value();
    const nlohmann::json seen = {
        {"package", header.name}, {"version", header.version}, {"arch", header.architecture}};
    EXPECT_EQ(seen, one.at("judged"));
  }
}

TEST(ReleaseVectors, OpenPgpSignaturesAreWrittenAndReadAlsoWithShortNumbers) {
  for (const char* part : {"apt", "git", "sums", "rpm"}) {
    for (const auto& one : releases(part)) {
      const Statement asked = release_in(one);
      const ssh::PublicKey root = ed25519_root(asked.root_id).value();
      const openpgp::Packets packets = {
          signature_packet(openpgp_draft(asked, root), {root}, signature_in(one))};
      const nlohmann::json forms = {{"packet", to_hex(encode(packets))},
                                    {"detached", armour(openpgp::signature_label, packets)},
                                    {"InRelease", clear_signed(release_text(asked), packets)}};
      for (const auto& [form, artifact] : one.at("artifact").items())
        EXPECT_EQ(forms.at(form), artifact);
      const auto read =
          parse_signature(openpgp::read_signed(forms.at("detached").get<std::string>())
                              .value()
                              .signatures.at(0))
              .value();
      EXPECT_EQ(to_hex(read.value), one.at("signature"));
      EXPECT_EQ(to_hex(read.message(testing::bytes(one.at("text")))), one.at("signed"));
    }
  }
}

TEST(ReleaseVectors, ACertificateGrowsAndTakesNoChangedByte) {
  const auto root = ssh::PublicKey::of(testing::point(releases("keys").at("apt").at("public")));
  openpgp::Certificate all{{root}};
  openpgp::KeyringEntry entry(all.key);
  for (const auto& one : releases("certificate")) {
    all.signatures.emplace(std::get<openpgp::SelfSignature>(release_in(one).body),
                           testing::bytes(one.at("signature")));
    entry.add(all);
    EXPECT_EQ(entry.text(), one.at("artifact").at("certificate"));
    EXPECT_EQ(to_hex(fingerprint(all.key.packet())), one.at("artifact").at("fingerprint"));
  }
  EXPECT_EQ(entry.expires(), releases("certificate").at(1).at("judged").at("expires"));
  Bytes published = encode(all.packets());
  EXPECT_EQ(openpgp::verify_certificate(published, root).value().signatures, all.signatures);
  for (std::uint8_t& byte : published) {
    byte ^= 1;
    EXPECT_FALSE(openpgp::verify_certificate(published, root));
    byte ^= 1;
  }
}

TEST(SelfSignatures, OnlyWhatKind15CannotSayIsWrittenAs48) {
  Statement asked = release_in(releases("certificate").at(0));
  auto& self = std::get<openpgp::SelfSignature>(asked.body);
  for (const auto& [user_id, is_primary, kind] : std::vector<std::tuple<std::string, bool, int>>{
           {"Example, Inc. (\"apt\") <a@example.org>", false, 15},
           {"A", true, 48},
           {"Jürgen", false, 48},
           {"J\xfcrgen", false, 48},
           {std::string(256, 'a'), false, 48},
           {"", false, 48}}) {
    self.user_id = user_id;
    self.is_primary = is_primary;
    Bytes bytes = compose(asked).value();
    EXPECT_EQ(bytes[1], kind) << user_id;
    EXPECT_EQ(decode(bytes).value(), asked);
    bytes[1] = static_cast<std::uint8_t>(15 + 48 - kind);
    EXPECT_FALSE(decode(bytes)) << user_id;
  }
}

// gpg makes no such signature, and Sequoia makes one for every key.
TEST(SelfSignatures, ADirectKeySignatureEndsTheKeyUntilItIsRenewed) {
  const openpgp::Key key{
      ssh::PublicKey::of(testing::point(releases("keys").at("apt").at("public")))};
  const std::uint64_t born = key.created;
  const Bytes unchecked(64, 1);
  openpgp::KeyringEntry entry(key);
  entry.add({key,
             {{{.time = born, .expires = born + 9}, unchecked},
              {{.time = born + 1, .user_id = "A"}, unchecked}}});
  EXPECT_EQ(entry.expires(), born + 9);
  entry.add({key, {{{.time = born + 2}, unchecked}}});
  EXPECT_EQ(entry.expires(), 0U);
}

TEST(ReleaseVectors, MinisignAndNixHaveTheirFiles) {
  for (const auto& one : releases("minisign")) {
    const Statement asked = release_in(one);
    const auto key = minisign::derived_key(asked.root_id);
    const minisign::Signature both{key.id, signature_in(one),
                                   std::get<minisign::File>(asked.body).comment,
                                   signature_in(one.at("second"))};
    EXPECT_EQ(to_hex(minisign::commented(both.first, both.comment)), one.at("second").at("signed"));
    const nlohmann::json files = {{"minisig", file_text(both)},
                                  {"key", file_text(key)},
                                  {"tauri minisig", minisign::for_tauri(file_text(both))},
                                  {"tauri key", minisign::for_tauri(file_text(key))}};
    EXPECT_EQ(files, one.at("artifact"));
  }
  for (const auto& one : releases("nix")) {
    const nlohmann::json lines = {
        {"Sig", nix::named_text("cache.example.org-1", signature_in(one))},
        {"trusted-public-keys", nix::named_text("cache.example.org-1", release_in(one).root_id)}};
    EXPECT_EQ(lines, one.at("artifact"));
  }
}

TEST(ReleaseVectors, EachRefusalHasItsCode) {
  const nlohmann::json all = releases("refused");
  ASSERT_EQ(all.size(), 63U);
  const Bytes root = testing::bytes(releases("keys").at("apt").at("public"));
  for (const auto& one : all) {
    const std::uint64_t begin = one.at("not_before");
    layout::Writer out;
    out.u8(1)
        .u8(one.at("kind"))
        .raw(root)
        .str("root")
        .str("")
        .raw(Bytes(16))
        .u64(begin)
        .u64(begin + 60)
        .raw(testing::bytes(one.at("body")));
    const Result<Statement> refusal = decode(out.bytes());
    EXPECT_EQ(refusal ? 0 : number(refusal.error().code), one.at("code")) << one.at("why");
  }
}

TEST(ReleaseNames, AFileHasOneSpelling) {
  EXPECT_TRUE(release::check_listed_name("v1/app..tar"));
  for (const char* name : {"v1//app", "v1/./app", "v1/app/", "./app"})
    EXPECT_FALSE(release::check_listed_name(name)) << name;
}

}  // namespace

}  // namespace quorate::statement

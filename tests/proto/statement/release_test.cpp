// tests/vectors/release.json, to the byte.

#include "proto/statement/release.h"
#include "proto/encoding/layout.h"
#include "proto/release/apt.h"
#include "proto/release/git_tag.h"
#include "proto/release/openpgp.h"
#include "proto/release/openpgp_certificate.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"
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
      EXPECT_EQ(to_hex(encoding::document(message)), one.at("document"));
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
    encoding::Writer out;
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
  for (const char* name : {"v1/app", "v1//app", "v1/./app", "././v1/app"})
    EXPECT_EQ(release::listed_name(name).value_or(""), "v1/app") << name;
  for (const char* name :
       {"", "v1/app/", "/app", "v1/../app", "v1\\app", "app ", "./ app", "*app", "-", "a\tb",
        "app\xe2\x80\x8b", "\xe4", "app\u00a0", "\u3000app", "v1\u2003/app"})
    EXPECT_FALSE(release::listed_name(name)) << name;
}

// The number that stands in the bytes; 0 if the statement is refused.
int kind_written_for(Kind kind, Body body) {
  Statement asked = release_in(releases("apt").at(0));
  asked.kind = kind;
  asked.body = std::move(body);
  const Result<Bytes> bytes = compose(asked);
  if (!bytes) return 0;
  EXPECT_TRUE(decode(*bytes).value() == asked);
  Bytes other = *bytes;
  other[1] = static_cast<std::uint8_t>(other[1] < 37 ? other[1] + 26 : other[1] - 26);
  EXPECT_FALSE(decode(other));
  return bytes->at(1);
}

int kind_written_for(Kind kind, const std::string& text) {
  return kind_written_for(kind, Body(ReleaseText{Bytes(text.begin(), text.end())}));
}

TEST(ReleaseForms, OnlyAReleaseThatOlderNodesCantReadHasTheNewKind) {
  const std::string hashes = "SHA256:\n " + std::string(64, 'a') + "   1 Packages\n";
  const std::string rest = "Date: Thu, 01 Jan 1970 08:00:00 UTC\n" + hashes;
  EXPECT_EQ(kind_written_for(Kind::apt, "Suite: s\n" + rest), 11);
  for (const char* head : {"", "suite: s\n", "Suite:s\n", "Suite: s \n", "Suite: s\r\n",
                           "Suite: s\nLabel:\n", "Suite: s\nLabel: a\n b\n", "Suite: \xc3\xbc\n"})
    EXPECT_EQ(kind_written_for(Kind::apt, head + rest), 37) << head;
  EXPECT_EQ(kind_written_for(Kind::apt, "Suite: s\nDate: Thu, 01 Jan 1970  8:00:00 UTC\n" + hashes),
            37);
  for (const char* head : {"Suite: s\n\n", "Suite: s\n \n", " a\n", "-a: b\n", "Suite : s\n",
                           "Suite: s\nsuite: t\n", "Label: a\rSuite: s\n", "Label: \xe2\x80\x8f\n"})
    EXPECT_EQ(kind_written_for(Kind::apt, head + rest), 0) << head;
}

TEST(ReleaseForms, AListIsReadAsSha256sumReadsItOrNotAtAll) {
  const std::string hash(64, 'a');
  EXPECT_EQ(kind_written_for(Kind::sums, hash + "  k\n"), 13);
  for (const std::string& list : {hash + " *k\n", hash + " k\n", hash + "  k", hash + "  k\r\n",
                                  hash + hash + "  k\n", "SHA256 (k) = " + hash + "\n"})
    EXPECT_EQ(kind_written_for(Kind::sums, list), 39) << list;
  const std::string other = std::string(64, 'b') + " *./k\n";
  for (const std::string& list : {hash + " j\n" + other, hash + "  k\n" + other, "# " + other,
                                  "SHA512 (k) = " + hash + "\n", hash.substr(24) + "  k\n"})
    EXPECT_EQ(kind_written_for(Kind::sums, list), 0) << list;
}

TEST(ReleaseForms, TagsCommentsPathsAndIndexesFollowTheirToolsRules) {
  const auto tag = [](const std::string& type, const std::string& called) {
    return kind_written_for(Kind::git, "object " + std::string(40, 'a') + "\ntype " + type +
                                           "\ntag " + called + "\ntagger A <a> 1 +0000\n\nm\n");
  };
  EXPECT_EQ(tag("commit", "v1"), 12);
  EXPECT_EQ(tag("tag", "v1"), 38);
  EXPECT_EQ(tag("commit", "build#12"), 38);
  EXPECT_EQ(tag("commit", "v1^"), 0);
  EXPECT_EQ(tag("commit", "v1\xe2\x80\x8d"), 0);
  EXPECT_EQ(kind_written_for(Kind::minisign, minisign::File{{}, 1, "a\tb"}), 42);
  EXPECT_EQ(kind_written_for(Kind::minisign, minisign::File{{}, 1, "a\nb"}), 0);
  const auto path = [](const std::string& called) {
    return kind_written_for(
        Kind::nix, nix::PathInfo{"/nix/store/" + std::string(32, 'a') + "-" + called, {}, 1, {}});
  };
  EXPECT_EQ(path(".npmrc"), 43);
  for (const char* called : {".", "..", ".-a", "..-a"}) EXPECT_EQ(path(called), 0) << called;
  EXPECT_TRUE(
      check_release_text(Kind::repomd, bytes_of("<?xml version='1.0'?>\n<repomd></repomd>\n")));
  for (const char* text : {"<repomd><!-- --></repomd>", "<repomdx></repomd>", "<repomd>",
                           "<?xml encoding='UTF-7'?><repomd></repomd>"})
    EXPECT_FALSE(check_release_text(Kind::repomd, bytes_of(text))) << text;
}

}  // namespace

}  // namespace quorate::statement

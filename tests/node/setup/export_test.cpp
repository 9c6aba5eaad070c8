#include "crypto/base/hex.h"
#include "node/setup/drop_ins.h"
#include "proto/encoding/sha256.h"
#include "tests/node/setup/example.h"

namespace quorate::setup::example {
namespace {

Result<FirstFiles> delta_adopting(const std::string& text) {
  InitialSettings beginning;
  beginning.operator_key = key(9);
  QUORATE_TRY(beginning.adopted, parse_export(text, "acme.export"));
  return first_files(node_called("delta", "dora"), beginning);
}

TEST(Export, TheNewNodeHasTheSamePolicyAndNothingOfTheOldMachine) {
  InitialSettings beginning = usual();
  beginning.on_waiting = {"/usr/local/bin/tell-olga"};
  setup::Folder old = alpha(beginning);
  old = changed(
      old, {{"node.toml", old.texts.at("node.toml") + "[[client]]\nname = \"desk\"\nidentity = \"" +
                              to_hex(point(8).bytes()) + "\"\nroles = [\"auditor\"]\n"}});
  const std::string text = format(must(export_of(old, {})));
  EXPECT_FALSE(has(text, "olga"));
  EXPECT_FALSE(has(text, "alpha.example"));

  std::string mailed = "\xef\xbb\xbf";
  for (const char c : text) mailed += c == '\n' ? std::string("\r\n") : std::string(1, c);
  const setup::Folder delta = must(delta_adopting(mailed)).folder;
  EXPECT_EQ(delta.texts.at("policy.toml"), old.texts.at("policy.toml"));
  EXPECT_EQ(delta.policy.policy.group_digests(), old.policy.policy.group_digests());
  EXPECT_EQ(entry_of(delta, "alice").roles, entry_of(old, "alice").roles);
  EXPECT_EQ(entry_of(delta, "desk").roles, Words{"auditor"});
  const std::string screen = format_adoption(delta, {});
  EXPECT_TRUE(has(screen, "engineer-ssh"));
  EXPECT_TRUE(has(screen, key(1).fingerprint()));
  EXPECT_TRUE(has(screen, to_hex(point(1).bytes())));
  EXPECT_TRUE(has(screen, to_hex(point(8).bytes())));
}

TEST(Export, AHostileOneCanNeitherNameAnOperatorNorSetUpTheMachine) {
  const setup::Folder old = alpha();
  Export hostile = must(export_of(old, {}));
  hostile.texts["people.d/olga.toml"] = old.texts.at("people.d/olga.toml");
  hostile.sections = "on_waiting = \"/bin/false\"\n[web]\nlisten = \"0.0.0.0:1\"\npublic = true\n";
  const setup::Folder delta = must(delta_adopting(format(hostile))).folder;
  EXPECT_EQ(delta.config.people.count(config::PersonRole::operator_), 1U);
  EXPECT_TRUE(delta.config.people.has_role("dora", config::PersonRole::operator_));
  EXPECT_TRUE(delta.config.on_waiting.empty());
  EXPECT_FALSE(delta.config.web.has_value());
}

TEST(Export, ItCanWriteNoFileButPeopleAndPolicy) {
  for (const char* path :
       {"node.toml", "pin", "../x.toml", "policy.d/../../x.toml", "/etc/x.toml"}) {
    Export hostile = must(export_of(alpha(), {}));
    hostile.texts[path] = "";
    EXPECT_TRUE(has(refusal(delta_adopting(format(hostile))), "people.d/NAME.toml")) << path;
  }
}

TEST(Export, AnIssuersCaFileTravelsWithoutItsPrivateKey) {
  policy::LoginSettings login{
      "https://id.example", "quorate", {"groups=eng"}, {"corp.example"}, {}};
  login.has_ca_file = true;
  const std::string pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
  Export exported = must(export_of(
      changed(alpha(), {{login_path, must(policy::login_text(login))}}),
      {{"login", "-----BEGIN PRIVATE KEY-----\nBBBB\n-----END PRIVATE KEY-----\n" + pem}}));
  EXPECT_FALSE(has(format(exported), "BBBB"));
  EXPECT_EQ(must(delta_adopting(format(exported))).issuer_files,
            (setup::Texts{{policy::login_ca_path, pem}}));
  EXPECT_TRUE(has(format_adoption(must(delta_adopting(format(exported))).folder, exported),
                  to_hex(encoding::sha256({bytes_of(pem)}))));

  std::string& text = exported.texts.at(login_path);
  text.replace(text.find(policy::login_ca_path), 0, "../");
  EXPECT_TRUE(has(refusal(delta_adopting(format(exported))), "can't adopt"));
}

TEST(Export, OneThatWasCutShortIsRefused) {
  const std::string text = format(must(export_of(alpha(), {})));
  EXPECT_TRUE(has(refusal(delta_adopting(text.substr(0, text.rfind("[[file]]")))), "cut short"));
}

TEST(Export, TheNameOfAClaimCantRewriteTheScreen) {
  const policy::LoginSettings login{
      "https://id.example", "quorate", {"groups=eng"}, {"corp.example"}, {}};
  const std::string text = must(policy::login_text(login)) + R"(
[[group]]
name = "odd"
oidc = [{ issuer = "login", claims = { "a\u001b[2J" = "b" } }]
[[profile]]
name = "harmless"
root = "notes"
statement = "file"
requester = { groups = ["odd"], evidence = "oidc" }
file = { namespaces = ["file"] }
)";
  const std::string screen = format_adoption(changed(alpha(), {{login_path, text}}), {});
  EXPECT_TRUE(has(screen, "[2J"));
  EXPECT_FALSE(has(screen, "\x1b"));
}

}  // namespace
}  // namespace quorate::setup::example

// The release jobs of docs/use/ci.md, played from their first line to their last, which is
// `ssh-keygen -Y verify`. The quorum is real; in the place of GitHub and GitLab stands a key that
// the nodes pin and a script that issues what those would issue for the job.

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "tests/end_to_end/dev_quorum.h"
#include "tests/support/places.h"

namespace quorate::testing {
namespace {

using nlohmann::json;

std::vector<std::string> lines_of_page() {
  std::ifstream in(places::tree() + "/docs/use/ci.md");
  std::vector<std::string> lines;
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

bool is_inside(const std::string& line, std::size_t indent) {
  return line.size() > indent && line.find_first_not_of(' ') >= indent;
}

// The shell scripts of `- run: |` steps, in their order.
std::vector<std::string> github_steps() {
  constexpr std::size_t indent = 10;
  std::vector<std::string> steps;
  bool is_in_step = false;
  for (const std::string& line : lines_of_page()) {
    if (line == "      - run: |") {
      steps.emplace_back();
      is_in_step = true;
    } else if (is_in_step && is_inside(line, indent)) {
      steps.back() += line.substr(indent) + "\n";
    } else {
      is_in_step = false;
    }
  }
  return steps;
}

// What GitLab's runner makes of a job's `script`: one shell runs item after item.
std::string gitlab_script(const std::string& job) {
  std::string script;
  std::string at;  // the job, and what of it
  bool is_in_script = false;
  for (const std::string& line : lines_of_page()) {
    if (!line.starts_with(' ')) at = line;
    if (line.starts_with("  ") && line[2] != ' ') is_in_script = line == "  script:";
    if (at != job + ":" || !is_in_script || !is_inside(line, 4)) continue;
    if (line != "    - |") script += line.substr(6) + "\n";
  }
  return script;
}

class ReleaseJobs : public DevQuorum {
 protected:
  static void SetUpTestSuite() {
    DevQuorum::SetUpTestSuite();
    make_provider();
    std::string policy;
    bool is_in_block = false;
    for (const std::string& line : lines_of_page()) {
      if (line.starts_with("```")) {
        is_in_block = line == "```toml";
      } else if (is_in_block && line.starts_with("url = ")) {
        policy += "keys_file = \"keys.json\"\nissuer" + line.substr(3) + "\n";
      } else if (is_in_block) {
        policy += line + "\n";
      }
    }
    for (const char* name : {"alpha", "bravo", "charlie"}) {
      shell().write(node(name) / "keys.json", key_set());
    }
    set_policy({"alpha", "bravo", "charlie"}, "version = 1\n" + policy);
  }

  // A fresh checkout with the client's home in it, as the page has it made.
  void SetUp() override {
    DevQuorum::SetUp();
    const Ended made =
        run("rm -rf app && mkdir -p app/.quorate && "
            "cp d/client/roster.toml d/client/identity.key app/.quorate/ && "
            "quorate root show --home app/.quorate files --format ssh && "
            "mv app/.quorate/identity.key secret");
    ASSERT_EQ(made.exit, 0) << shown(made);
    shell().write("app/Makefile",
                  "dist:\n\tmkdir -p dist\n\techo 1 >app.txt\n\ttar czf dist/app.tar.gz app.txt\n");
  }

  // A step of the job, as its runner would run it.
  static Ended play(const std::string& script, const std::string& environment = "") {
    shell().write("step", script);
    return run("cd app && export QUORATE_HOME=.quorate QUORATE_IDENTITY=\"$(cat ../secret)\" " +
               environment + " PATH=\"$HOME/provider:$PATH\" && sh -e ../step");
  }

  // `issue CLAIMS` writes a token; `curl` answers as GitHub's endpoint does, for the job's claims.
  static void make_provider() {
    ASSERT_EQ(run("mkdir provider && openssl genrsa -out provider/key.pem 2048").exit, 0);
    shell().write("provider/issue", R"script(#!/bin/sh
encode() { openssl base64 -A | tr '+/' '-_' | tr -d =; }
now=$(date +%s)
text=$(printf '{"typ":"JWT","alg":"RS256","kid":"k1"}' | encode).$(
  printf '{"iat":%s,"nbf":%s,"exp":%s,%s}' "$now" $((now - 5)) $((now + 300)) "$1" | encode)
printf '%s.%s' "$text" "$(printf %s "$text" |
  openssl dgst -sha256 -sign "$HOME/provider/key.pem" -binary | encode)"
)script");
    shell().write("provider/curl", R"script(#!/bin/sh
for last; do :; done
case "$*" in *"Authorization: bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN"*) ;; *) exit 22 ;; esac
audience=${last#"$ACTIONS_ID_TOKEN_REQUEST_URL&audience="}
printf '{"count":1,"value":"%s"}' "$(issue "$JOB,\"aud\":\"$audience\"")"
)script");
    ASSERT_EQ(run("chmod +x provider/issue provider/curl").exit, 0);
  }
  static std::string key_set() {
    const Ended modulus = run("openssl rsa -in provider/key.pem -noout -modulus");
    std::string digits = modulus.out.substr(modulus.out.find('=') + 1, 512);
    for (char& c : digits) c = c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c;
    const json key = {{"kty", "RSA"},
                      {"kid", "k1"},
                      {"e", "AQAB"},
                      {"n", to_base64url(from_hex(digits).value())}};
    return json{{"keys", json::array({key})}}.dump();
  }

  static std::string on_github(const std::string& ref) {
    return "ACTIONS_ID_TOKEN_REQUEST_URL='https://pipelines.example.com/token?api-version=2.0' "
           "ACTIONS_ID_TOKEN_REQUEST_TOKEN=job-secret "
           "JOB='\"iss\":\"https://token.actions.githubusercontent.com\",\"sub\":\"repo:octo/"
           "app:ref:" +
           ref + "\",\"repository\":\"octo/app\",\"ref\":\"" + ref + "\"'";
  }
  static std::string on_gitlab() {
    return R"("iss":"https://gitlab.com","sub":"project_path:octo/app:ref_type:tag:ref:v1",)"
           R"("project_path":"octo/app","ref_type":"tag","ref_protected":"true")";
  }
};

TEST_F(ReleaseJobs, OfGitHubEndWithSignaturesThatHold) {
  const std::vector<std::string> steps = github_steps();
  ASSERT_EQ(steps.size(), 3U);
  for (const std::string& step : steps) {
    const Ended ended = play(step, on_github("refs/tags/v1.0"));
    ASSERT_EQ(ended.exit, 0) << step << shown(ended);
  }
  const std::string list = shell().read("app/dist/Release");
  const Ended hash = run("sha256sum <app/dist/app.tar.gz | cut -c1-64 | tr -d '\\n'");
  EXPECT_TRUE(list.starts_with("SHA256:\n " + hash.out + " ")) << list;
  EXPECT_TRUE(list.ends_with(" app.tar.gz\n")) << list;
}

TEST_F(ReleaseJobs, FromABranchAreRefusedWithTheClaimThatIsOff) {
  const std::vector<std::string> steps = github_steps();
  ASSERT_EQ(play(steps.at(0), on_github("refs/heads/main")).exit, 0);
  const Ended ended = play(steps.at(1), on_github("refs/heads/main"));
  EXPECT_EQ(ended.exit, 1) << shown(ended);
  EXPECT_NE(
      ended.complaints.find("the token's `ref` is `refs/heads/main`, and must be `refs/tags/v*`"),
      std::string::npos)
      << shown(ended);
}

TEST_F(ReleaseJobs, OfGitLabEndWithSignaturesThatHold) {
  const Ended requested = play(gitlab_script("request"));
  ASSERT_EQ(requested.exit, 0) << shown(requested);
  // GitLab reads the report, and issues the next job's tokens.
  const auto issue = [](const std::string& audience, const std::string& file) {
    return " && provider/issue '" + on_gitlab() + ",\"aud\":\"'$" + audience + "'\"' >" + file;
  };
  const Ended issued = run(". ./app/audience.env" + issue("APP_AUDIENCE", "app.token") +
                           issue("LIST_AUDIENCE", "list.token"));
  ASSERT_EQ(issued.exit, 0) << shown(issued);
  const Ended ended =
      play(gitlab_script("sign"),
           R"sh(APP_TOKEN="$(cat ../app.token)" LIST_TOKEN="$(cat ../list.token)")sh");
  EXPECT_EQ(ended.exit, 0) << shown(ended);
}

}  // namespace
}  // namespace quorate::testing

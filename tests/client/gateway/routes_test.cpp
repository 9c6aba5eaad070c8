// Which route decides: the first that fits, unless people or programs may have meant another one.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

#include "client/gateway/config.h"

namespace quorate::gateway {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

struct Written {
  std::string path;
  std::string resource;
  std::string methods = {};  // `methods = ["GET"]`
  std::string host = "wiki.example";
};

// The first route stands in line 6, and each other one 6 lines below the one before.
std::string file_of(const std::vector<Written>& routes) {
  std::string text =
      "name = \"gw\"\nsocket = \"s\"\npolicy = \"p\"\nmemory = \"m\"\n"
      "not_demanded = [\"bundle\", \"revocation\"]\n";
  for (const Written& route : routes) {
    text += "[[route]]\nhost = \"" + route.host + "\"\npath = \"" + route.path +
            "\"\nresource = \"" + route.resource + "\"\naction = \"use\"\n" + route.methods + "\n";
  }
  return text;
}

Config config_of(const std::vector<Written>& routes) {
  auto config = parse(file_of(routes), "gateway.toml");
  if (!config) throw std::runtime_error(config.error().message);
  return *std::move(config);
}

std::string resource_of(const Config& config, const char* path, const char* method = "GET",
                        const char* host = "wiki.example") {
  const auto route = config.route(method, host, path);
  return route ? (*route)->resource : "none";
}

std::string failure_reason(const Config& config, const char* path) {
  const auto route = config.route("GET", "wiki.example", path);
  return route ? "let through" : route.error().message;
}

TEST(Routes, TheFirstThatFitsDecides) {
  const Config config = config_of({{"/admin/*", "admin"}, {"/*", "anything"}});
  EXPECT_EQ(resource_of(config, "/admin/users"), "admin");
  EXPECT_EQ(resource_of(config, "/admin"), "admin");
  EXPECT_EQ(resource_of(config, "/administrators"), "anything");
  EXPECT_EQ(resource_of(config, "/admin/users", "GET", "other.example"), "none");
  EXPECT_EQ(resource_of(config, "/", "GET", "other.example"), "none");
  EXPECT_THAT(config.notes, IsEmpty());
  EXPECT_EQ(resource_of(config_of({}), "/"), "none");
}

// The program behind may take it for a page of the stricter route.
TEST(Routes, WhatNearlyFitsAStricterOneIsRefused) {
  const Config config = config_of({{"/secret", "secret"},
                                   {"/admin/*", "admin", "methods = [\"GET\", \"HEAD\"]"},
                                   {"/*", "anything"}});
  for (const char* path : {"/ADMIN/users", "/Admin", "/aDMIN/", "/secret/", "/SECRET"}) {
    EXPECT_EQ(resource_of(config, path), "none") << path;
  }
  EXPECT_EQ(resource_of(config, "/admin/users", "POST"), "none");
  EXPECT_EQ(resource_of(config, "/ADMIN/users", "POST"), "none");
  EXPECT_EQ(resource_of(config, "/secret"), "secret");
  for (const char* path : {"/", "/secrets", "/secret/more", "/Administrators", "/x/admin/"}) {
    EXPECT_EQ(resource_of(config, path), "anything") << path;
  }
  EXPECT_THAT(failure_reason(config, "/ADMIN/users"), HasSubstr("the route wiki.example/admin/* "));
}

// Rails has /admin.json, and Apache finds /admin.php for /admin.
TEST(Routes, AnEndingLeadsToNoWiderOne) {
  const Config config = config_of({{"/admin/*", "admin"},
                                   {"/admin.css", "home"},
                                   {"/v1/*", "old"},
                                   {"/v1.2/*", "new"},
                                   {"/page", "page"},
                                   {"/*", "home"}});
  for (const char* path : {"/admin.json", "/Admin.JSON", "/admin.php/users", "/page.html"}) {
    EXPECT_EQ(resource_of(config, path), "none") << path;
  }
  EXPECT_EQ(resource_of(config, "/admin.css"), "home");
  EXPECT_EQ(resource_of(config, "/v1.2/users"), "new");
  EXPECT_EQ(resource_of(config, "/other.json"), "home");
  EXPECT_EQ(resource_of(config, "/.well-known/x"), "home");
}

TEST(Routes, AMethodInAnotherCaseIsNoOther) {
  const Config config = config_of({{"/page", "writing", "methods = [\"POST\"]"}, {"/page", "any"}});
  EXPECT_EQ(resource_of(config, "/page", "POST"), "writing");
  EXPECT_EQ(resource_of(config, "/page", "FOO"), "any");
  for (const char* method : {"POSt", "post", "get"}) {
    EXPECT_EQ(resource_of(config, "/page", method), "none") << method;
  }
}

// Reading and writing are two routes, and one page may have two spellings.
TEST(Routes, OfOnePathAreToldApartByTheMethod) {
  const Config config = config_of({{"/page", "reading", "methods = [\"GET\"]"},
                                   {"/page", "writing", "methods = [\"POST\"]"},
                                   {"/note", "reading", "methods = [\"get\"]"},
                                   {"/note", "writing"},
                                   {"/help", "help"},
                                   {"/help/", "help"}});
  EXPECT_EQ(resource_of(config, "/page"), "reading");
  EXPECT_EQ(resource_of(config, "/page", "POST"), "writing");
  EXPECT_EQ(resource_of(config, "/note"), "reading");
  EXPECT_EQ(resource_of(config, "/note", "PUT"), "writing");
  EXPECT_EQ(resource_of(config, "/help/"), "help");
}

// It shows less than GET; probes and link checkers send it.
TEST(Routes, ForGetAreForHeadUnlessAnotherOneIs) {
  const Config config = config_of({{"/page", "page", "methods = [\"GET\"]"},
                                   {"/admin/*", "admin", "methods = [\"GET\", \"POST\"]"},
                                   {"/probe", "reading", "methods = [\"GET\"]"},
                                   {"/probe", "probing", "methods = [\"HEAD\"]"},
                                   {"/*", "home"}});
  EXPECT_EQ(resource_of(config, "/page", "HEAD"), "page");
  EXPECT_EQ(resource_of(config, "/admin/users", "HEAD"), "admin");
  EXPECT_EQ(resource_of(config, "/probe", "HEAD"), "probing");
  EXPECT_EQ(resource_of(config, "/ADMIN/users", "HEAD"), "none");
  EXPECT_EQ(resource_of(config, "/page", "PUT"), "none");
}

// GitLab's API names projects so. Other programs take the same path for one that is deeper.
TEST(Routes, AnEscapedSlashPassesWhereItCanMeanOneThingOnly) {
  const std::string takes = "escaped_slashes = true";
  const Config config = config_of({{"/projects/secret/*", "secret", takes},
                                   {"/projects/*", "projects", takes},
                                   {"/*", "home"}});
  EXPECT_EQ(resource_of(config, "/projects/group%2Fname"), "projects");
  EXPECT_EQ(resource_of(config, "/projects/secret/a%2Fb"), "secret");
  for (const char* path : {"/projects/secret%2Fname", "/projects%2Fgroup"}) {
    const auto route = config.route("GET", "wiki.example", path);
    ASSERT_FALSE(route) << path;
    EXPECT_EQ(route.error().code, Code::malformed) << path;
  }
}

TEST(Routes, AnUnusualPathPassesIfEveryReadingNeedsOnePermission) {
  const Config mixed = config_of({{"/admin/*", "admin"}, {"/*", "home"}});
  const Config uniform = config_of({{"/api/*", "home"}, {"/*", "home"}});
  for (const char* path : {"/job/release%252F1.2/", "/login.jsp;jsessionid=1A2B", "/api//v1/x",
                           "/a%5Cb", "/100%", "/why%3F", "/caf%C3%A9"})
    EXPECT_EQ(resource_of(mixed, path), "home") << path;
  EXPECT_EQ(resource_of(mixed, "/admin/users;a=1//x"), "admin");
  for (const char* path :
       {"//admin/x", "//host/admin/x", "/admin;a/x", "/;a/admin/x", "/admin%3Fx", "/admin%23",
        "/admin%252Fx", "/%2561dmin/x", "/admin%5Cx", "/;x%2Fy/admin/x", "/a/..;/admin/x",
        "/a/%252e%252e/admin/x", "/a/..%20/admin/x", "/a/%25u002e%25u002e/admin/x", "/admin%00",
        "/%C0%AFadmin"}) {
    EXPECT_EQ(resource_of(mixed, path), "none") << path;
    EXPECT_EQ(resource_of(uniform, path), "home") << path;
  }
}

TEST(Routes, APathIsPublicOnlyIfEveryReadingIs) {
  const Config config =
      parse(file_of({}) +
                "[[route]]\npath = '/static/*'\nmethods = ['GET']\npublic = true\n[[route]]\npath "
                "= '/*'\nresource = 'home'\naction = 'use'\n",
            "gateway.toml")
          .value();
  EXPECT_TRUE(config.route("GET", "wiki.example", "/static/a%20b.css").value()->is_public());
  EXPECT_EQ(resource_of(config, "/static/a", "POST"), "home");
  for (const char* path : {"/static/../a", "/static/..%2Fa", "/static/..%20/a", "/static%2Fa",
                           "/STATIC/a", "/static.json"})
    EXPECT_EQ(resource_of(config, path), "home") << path;
}

// nginx' `location /admin/` covers what is below it; Caddy's and Traefik's `/admin/` do not.
TEST(Routes, WhatIsBelowAFolderNeverFallsToAWiderOne) {
  for (const std::vector<Written>& routes :
       {std::vector<Written>{{"/admin/", "admin"}, {"/*", "home"}},
        std::vector<Written>{{"/*", "home"}, {"/admin/", "admin"}}}) {
    const Config config = config_of(routes);
    EXPECT_EQ(resource_of(config, "/admin/users"), "none");
    EXPECT_EQ(resource_of(config, "/Admin/users/1"), "none");
    EXPECT_EQ(resource_of(config, "/page"), "home");
    EXPECT_THAT(config.notes, ElementsAre(HasSubstr("wiki.example/admin/ ")));
  }
  const Config config = config_of({{"/admin/", "admin"}, {"/*", "home"}});
  EXPECT_EQ(resource_of(config, "/admin/"), "admin");
  EXPECT_THAT(failure_reason(config, "/admin/users"), HasSubstr("write \"/admin/*\" there"));
  EXPECT_THAT(config.notes[0],
              AllOf(StartsWith("gateway.toml:6: "), HasSubstr("write \"/admin/*\" there")));
}

TEST(Routes, WhatIsBelowAFolderMayHaveOneOfItsOwn) {
  const Config config =
      config_of({{"/admin/", "admin"}, {"/admin/help/*", "help"}, {"/admin/*", "home"}});
  EXPECT_EQ(resource_of(config, "/admin/users"), "home");
  EXPECT_EQ(resource_of(config, "/admin/help/1"), "help");
  EXPECT_THAT(config.notes, IsEmpty());
}

TEST(Routes, APageThatCoversNothingBelowItIsNamed) {
  const Config config = config_of({{"/health", "health"}, {"/admin", "admin"}, {"/*", "home"}});
  EXPECT_EQ(resource_of(config, "/admin/users"), "home");
  EXPECT_THAT(config.notes, ElementsAre(AllOf(StartsWith("gateway.toml:6: "),
                                              HasSubstr("wiki.example/admin (line 12)"))));
  const Config said = config_of({{"/admin", "admin"}, {"/admin/*", "home"}, {"/*", "home"}});
  EXPECT_THAT(said.notes, IsEmpty());
}

// Other proxies go by the narrowest route, wherever it stands.
TEST(Routes, ANarrowerOneIsNotHiddenByAWiderOneBeforeIt) {
  const Config config = config_of({{"/*", "home"}, {"/admin/*", "admin"}, {"/page", "page"}});
  for (const char* path : {"/admin", "/admin/users", "/ADMIN/users", "/page"}) {
    EXPECT_EQ(resource_of(config, path), "none") << path;
  }
  EXPECT_EQ(resource_of(config, "/other"), "home");
  EXPECT_THAT(failure_reason(config, "/admin/users"), HasSubstr("put the narrower one first"));
  EXPECT_THAT(config.notes,
              ElementsAre(StartsWith("gateway.toml:12: "), StartsWith("gateway.toml:18: ")));

  const Config writing = config_of(
      {{"/*", "read", "methods = [\"GET\"]"}, {"/upload/*", "write", "methods = [\"POST\"]"}});
  EXPECT_EQ(resource_of(writing, "/upload/1"), "read");  // as it says
  EXPECT_EQ(resource_of(writing, "/upload/1", "POST"), "none");
}

// Whoever tries it by GET would not find out.
TEST(Routes, OneThatIsRefusedForSomeMethodsIsNamedWithThem) {
  const Config config = config_of({{"/page", "reading", "methods = [\"GET\", \"POST\"]"},
                                   {"/page", "writing", "methods = [\"PUT\", \"POST\"]"}});
  EXPECT_EQ(resource_of(config, "/page"), "reading");
  EXPECT_EQ(resource_of(config, "/page", "PUT"), "writing");
  EXPECT_EQ(resource_of(config, "/page", "POST"), "none");
  EXPECT_THAT(config.notes, ElementsAre(AllOf(StartsWith("gateway.toml:6: "),
                                              HasSubstr("nobody has access by POST: ")),
                                        StartsWith("gateway.toml:12: ")));
}

TEST(Routes, TwoForTheSameRequestsMustAskForTheSame) {
  const Config config = config_of({{"/admin/*", "home"}, {"/admin/*", "admin"}});
  EXPECT_EQ(resource_of(config, "/admin/users"), "none");
  EXPECT_THAT(config.notes, ::testing::SizeIs(2));
  EXPECT_EQ(resource_of(config_of({{"/a/*", "a"}, {"/a/*", "a"}}), "/a/1"), "a");
}

// What a client writes after or into the host's name must not choose a weaker route.
TEST(Routes, AHostIsItselfWithAnyPortAndInAnyCase) {
  const Config config = config_of({{"/*", "wiki", "", "Wiki.Example."}});
  for (const char* host :
       {"wiki.example", "wiki.example:443", "wiki.example:8443", "WIKI.example"}) {
    EXPECT_EQ(resource_of(config, "/", "GET", host), "wiki") << host;
  }
  const auto mixed = parse(
      file_of({{"/*", "wiki"}}) + "[[route]]\npath = \"/*\"\nresource = \"r\"\naction = \"a\"\n",
      "gateway.toml");
  ASSERT_FALSE(mixed);
  EXPECT_THAT(mixed.error().message, HasSubstr("in every [[route]], or in none"));
}

TEST(Routes, AWildcardStandsForOneNameBeforeTheRest) {
  const Config config = config_of(
      {{"/admin/*", "admin", "", "wiki.example.com"}, {"/*", "home", "", "*.example.com"}});
  EXPECT_EQ(resource_of(config, "/", "GET", "shop.example.com"), "home");
  EXPECT_EQ(resource_of(config, "/", "GET", "Wiki.Example.com:443"), "home");
  EXPECT_EQ(resource_of(config, "/admin/1", "GET", "wiki.example.com"), "admin");
  for (const char* host : {"example.com", "a.b.example.com", ".example.com", "shop.example.com.",
                           "shopexample.com", "shop.example.com.evil.net"}) {
    EXPECT_EQ(resource_of(config, "/", "GET", host), "none") << host;
  }
}

// As in nginx, where the server that has the host's own name is asked first.
TEST(Routes, AHostsOwnOnesAreNotHiddenByAWildcard) {
  const Config config =
      config_of({{"/help/*", "help", "", "*.example.com"}, {"/*", "wiki", "", "wiki.example.com"}});
  EXPECT_EQ(resource_of(config, "/help/1", "GET", "wiki.example.com"), "none");
  EXPECT_EQ(resource_of(config, "/help/1", "GET", "shop.example.com"), "help");
  EXPECT_EQ(resource_of(config, "/page", "GET", "wiki.example.com"), "wiki");
}

TEST(Routes, PathsAreComparedAsRequestsDecodeThem) {
  const Config config = config_of({{"/a%20b/*", "a b"}, {"/b\u00fccher", "books"}, {"/*", "home"}});
  EXPECT_EQ(resource_of(config, "/a b/1"), "a b");
  EXPECT_EQ(resource_of(config, "/b\u00fccher"), "books");
}

TEST(Routes, WhatLooksLikeAPatternAndIsNoneIsNamed) {
  const Config config = config_of({{"/users/{id}", "users"},
                                   {"/a", "a", "methods = [\"ANY\"]"},
                                   {"/b", "b", "methods = [\"GETS\"]"}});
  EXPECT_THAT(config.notes,
              ElementsAre(AllOf(StartsWith("gateway.toml:8: "), HasSubstr("{id}")),
                          AllOf(StartsWith("gateway.toml:17: "), HasSubstr("leave `methods` out")),
                          AllOf(StartsWith("gateway.toml:23: "), HasSubstr("mean `GET`?"))));
}

}  // namespace
}  // namespace quorate::gateway

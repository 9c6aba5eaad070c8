#include "client/gateway/login/sessions.h"

#include <algorithm>

#include "platform/text/strings.h"

namespace quorate::login {
namespace {

bool grants(const Session& session, const LoginTarget& target) {
  return std::ranges::count(split(session.resources, '\n'), target.resource) > 0 &&
         std::ranges::count(split(session.actions, '\n'), target.action) > 0;
}

Result<Session> read_session(const sql::Query& row) {
  Session session;
  QUORATE_CHECK(row.read(session.site, session.identity, session.person, session.resources,
                         session.actions, session.thumbprint, session.expires_s, session.renews_s,
                         session.envelope, session.profile, session.id));
  return session;
}

}  // namespace

Session Session::of(std::string site, const statement::AccessPayload& access,
                    std::string envelope) {
  const std::uint64_t lifetime_s = access.exp - access.iat;
  // A short session would send nearly every click to the provider.
  const bool is_renewed = lifetime_s / 3 >= Sessions::renewal_pause_s;
  return {std::move(site),
          identity_of(access.sub_idp.value_or(""), access.sub_idp_sub.value_or("")),
          access.sub_id,
          joined(access.res, "\n"),
          joined(access.act, "\n"),
          access.cnf,
          access.exp,
          is_renewed ? access.iat + lifetime_s / 3 : access.exp,
          std::move(envelope),
          access.pol_name};
}

Status Sessions::open(const std::string& cookie, const std::string& old_cookie,
                      const Session& session) {
  QUORATE_CHECK(memory_.write());
  sql::Database& database = *memory_.database_;
  QUORATE_CHECK(
      database.run("DELETE FROM browser WHERE cookie = ?1 AND (identity != ?2 OR until <= ?3)",
                   old_cookie, session.identity, memory_.now_s_));
  // Also those of other sites: ports of one host share their cookies.
  QUORATE_CHECK(
      database.run("INSERT INTO browser SELECT NULL, ?1, site, identity, person, resources, "
                   "actions, thumbprint, expires, renews, expires, envelope, profile FROM browser "
                   "WHERE cookie = ?2 AND (site, resources, actions) != (?3, ?4, ?5) ORDER BY id",
                   cookie, old_cookie, session.site, session.resources, session.actions));
  QUORATE_CHECK(database.run("UPDATE browser SET until = min(until, ?2) WHERE cookie = ?1",
                             old_cookie, memory_.now_s_ + old_cookie_s));
  QUORATE_CHECK(
      database.run("DELETE FROM browser WHERE id IN (SELECT id FROM browser WHERE identity = ?1 "
                   "ORDER BY until DESC LIMIT -1 OFFSET ?2)",
                   session.identity, max_of_a_person - 1));
  return database.run(
      "INSERT INTO browser VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?8, ?10, ?11)", cookie,
      session.site, session.identity, session.person, session.resources, session.actions,
      session.thumbprint, session.expires_s, session.renews_s, session.envelope, session.profile);
}

Result<std::vector<Session>> Sessions::all_of(const std::string& cookie, const std::string& site) {
  return memory_.database_->all(
      read_session,
      "SELECT site, identity, person, resources, actions, thumbprint, expires, renews, envelope, "
      "profile, id FROM browser WHERE cookie = ?1 AND site = ?2 AND until > ?3 ORDER BY id DESC",
      cookie, site, memory_.now_s_);
}

Result<std::optional<Session>> Sessions::find(const std::string& cookie,
                                              const LoginTarget& target) {
  QUORATE_TRY(std::vector<Session> all, all_of(cookie, target.site));
  for (Session& session : all) {
    if (grants(session, target)) return std::optional(std::move(session));
  }
  return std::optional<Session>();
}

Status Sessions::postpone_renewal(const Session& session) {
  QUORATE_CHECK(memory_.write());
  return memory_.database_->run("UPDATE browser SET renews = ?2 WHERE id = ?1", session.id,
                                memory_.now_s_ + renewal_pause_s);
}

Status Sessions::close(const std::string& cookie, const LoginTarget& target) {
  QUORATE_TRY(const std::vector<Session> all, all_of(cookie, target.site));
  for (const Session& session : all) {
    if (!grants(session, target)) continue;
    QUORATE_CHECK(memory_.write());
    // With its copies under other cookies.
    QUORATE_CHECK(
        memory_.database_->run("DELETE FROM browser WHERE identity = ?1 AND thumbprint = ?2",
                               session.identity, session.thumbprint));
  }
  return Done{};
}

Status Sessions::close_profile(const std::string& identity, const std::string& profile) {
  QUORATE_CHECK(memory_.write());
  return memory_.database_->run("DELETE FROM browser WHERE identity = ?1 AND profile = ?2",
                                identity, profile);
}

Status Sessions::close_all_of(const std::string& identity) {
  QUORATE_CHECK(memory_.write());
  return memory_.database_->run("DELETE FROM browser WHERE identity = ?1", identity);
}

Status SessionStore::change(std::uint64_t now_s,
                            const std::function<Status(Sessions&)>& task) const {
  return with_memory_([&](gateway::Memory& memory) -> Status {
    QUORATE_CHECK(memory.begin(now_s));
    Sessions sessions(memory);
    Status done = task(sessions);
    if (done) return memory.commit();
    memory.roll_back();
    return done;
  });
}

Result<std::vector<Session>> SessionStore::all_of(const std::string& cookie,
                                                  const std::string& site,
                                                  std::uint64_t now_s) const {
  std::vector<Session> all;
  if (cookie.empty()) return all;
  QUORATE_CHECK(change(now_s, [&](Sessions& sessions) -> Status {
    QUORATE_TRY(all, sessions.all_of(cookie, site));
    return Done{};
  }));
  return all;
}

}  // namespace quorate::login

// acme.db. The first write opens a transaction, and commit() makes all that was written since
// durable with one sync. Reads see what is not committed yet. Every read and write goes by an index
// and touches a bounded number of rows, so nothing gets slower as the database grows.
//
// A failure of the disk sticks: from then on reads find nothing and writes do nothing, until
// commit() has reported it and undone the transaction. So whoever acts on what it read calls
// commit() first.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/acme/invitations.h"
#include "crypto/base/bytes.h"
#include "platform/sql/database.h"
#include "proto/acme/revocation.h"

namespace quorate::front_end {

// What acme.db holds. Times are unix seconds.

using Id = ByteArray<32>;

struct Account {
  Id id{};               // the thumbprint of its first key
  std::string jwk;       // its present key, as RFC 7638 writes it
  std::string contacts;  // a JSON list
  bool is_deactivated = false;
  std::string invitation = {};  // the name of the one that it came with
};

// These numbers are stored. An order that is ready is `pending` here.
enum class State : std::uint8_t {
  pending = 0,
  processing = 1,
  valid = 2,
  invalid = 3,
  deactivated = 4,
};

struct OrderRow {
  Id id{};
  Id account{};
  Bytes order;                // terms and stamps
  std::string profile;        // the front end's
  std::string identifiers;    // a JSON list: the names as they were sent
  std::string echo;           // a JSON object: what is only repeated to the client
  std::string subscriber;     // the address that ordered, as limits count it
  Bytes views;                // one byte for each stamp: how many witnesses its node demands
  std::uint32_t methods = 0;  // 1 << m for each that is offered
  std::uint64_t ends_s = 0;
  State state = State::pending;
  std::string problem = {};  // invalid: its document
  std::string jwk = {};      // processing: the account's key,
  std::string jws = {};      // and its request to finalize
  Bytes serial = {};         // processing or valid
};

// An authorization has a row once its challenge was answered, or it was deactivated.
struct AuthorizationRow {
  Id order{};
  std::uint8_t name_index = 0;
  std::uint8_t method = 0;  // 0: no challenge was answered
  State state = State::pending;
  std::uint64_t validated_s = 0;
  std::string problem = {};
  Bytes results = {};  // for each witness: raw32 identity key ‖ validation result
};

struct CertificateRow {
  Id root{};
  Bytes serial;
  Id order{};
  Id account{};
  Id names{};  // a hash of them
  std::string profile;
  std::string node_profile;
  std::uint64_t valid_after_s = 0;
  std::uint64_t valid_before_s = 0;
  Bytes der;
  std::string issuers;  // in PEM: what follows it in its chain
};

// In its last sixth, with no newer one for its names.
struct LateCertificate {
  std::uint64_t number = 0;  // rises with each certificate
  Bytes serial;
  std::uint64_t valid_before_s = 0;
};

struct RevocationRow {
  Id root{};
  Bytes serial;
  Bytes request;
  std::uint64_t requested_s = 0;
  std::uint64_t valid_before_s = 0;
  std::optional<Id> lost_key = {};  // a hash of the certificate's key, where that was the reason
  std::string subscriber = {};      // the address that asked
};

inline constexpr std::string_view database_file = "acme.db";

class Store {
 public:
  // Creates FOLDER/acme.db where there is none. `io`, also where another process has it open;
  // `configuration` where a later release wrote it. `files` outlives the store.
  static Result<std::unique_ptr<Store>> open(const std::filesystem::path& folder,
                                             sql::Files& files = sql::real_files());

  // `io`: nothing that was written since the last call stands.
  Status commit();
  sql::Database& database() { return *database_; }
  // Of the file, without the pages that are free again.
  std::uint64_t used_bytes();

  std::optional<Account> account(const Id& id);
  // The account that has this key, or had it once.
  std::optional<Account> account_by_key(const Id& thumbprint);
  // New or changed. `key` is the thumbprint of its present key.
  void put(const Account& account, const Id& key);
  // The request by which the key of this thumbprint took another's place.
  std::optional<acme::KeyChange> change_to(const Id& key);
  void add(const acme::KeyChange& change, const Id& new_key);

  // Each `url` that the front end has had.
  bool has_url(std::string_view url);
  void add_url(std::string_view url);

  // None unless it is there, has uses left and is not over.
  std::optional<Invitation> invitation(std::string_view id, std::uint64_t now_s);
  // Its last use erases it, after the commit.
  void use(const Invitation& invitation);
  void erase_old_invitations(std::uint64_t now_s);

  std::optional<OrderRow> order(const Id& id);
  // New, or with another state, problem, JWS or serial.
  void put(const OrderRow& order);
  // The newest first, without the invalid ones.
  std::vector<Id> orders_of(const Id& account, std::size_t max_rows, std::uint64_t now_s);
  // Makes those that are pending invalid. One that is being signed goes on.
  void end_orders_of(const Id& account, const std::string& problem);
  std::vector<Id> processing_orders();

  // By their places.
  std::vector<AuthorizationRow> authorizations(const Id& order);
  void put(const AuthorizationRow& authorization);
  std::vector<AuthorizationRow> processing_authorizations();

  // Serials are hashes of root and request, so they tell the roots' certificates apart, too.
  std::optional<CertificateRow> certificate(ByteView serial);
  std::optional<CertificateRow> certificate_of(const Id& order);
  // One that is there already stays as it is.
  void add(const CertificateRow& certificate);
  // By profile, as of the last sweep(): in their last sixth, with no newer one for their names.
  std::map<std::string, std::uint64_t> unrenewed();
  // Those that unrenewed() counts, from the number that follows `after`.
  std::vector<LateCertificate> late_certificates(const Id& root, std::uint64_t after,
                                                 std::size_t max_rows);
  // It is revoked, so unrenewed() never counts it. Adding a revocation does this too.
  void expect_no_renewal(const Id& root, ByteView serial);

  bool has_revocation(const Id& root, ByteView serial);
  bool is_lost_key(const Id& key);
  void add(const RevocationRow& revocation);
  // Subscribers take turns, so that nobody waits behind all the requests of another.
  std::vector<RevocationRow> waiting_revocations(const Id& root, std::size_t max_rows);
  // When the oldest that waits was made.
  std::optional<std::uint64_t> oldest_revocation_s(const Id& root);
  void stop_waiting(const Id& root, ByteView serial);

  // Removes some of what is over, and brings unrenewed() forward. Whether there is more to do.
  bool sweep(std::uint64_t now_s);

 private:
  Store(std::filesystem::path folder, std::unique_ptr<sql::Database> database)
      : folder_(std::move(folder)), database_(std::move(database)) {}

  // These three are in store.cpp.
  template <typename Each, typename... Values>
  void select(const char* sql, const Each& on_row, const Values&... values);
  template <typename Row, typename... Values>
  std::vector<Row> rows(Row (*read)(const sql::Query&), const char* sql, const Values&... values);
  template <typename... Values>
  void write(const char* sql, const Values&... values);

  bool holds(const Status& status);
  std::uint64_t uses_of(std::string_view invitation);
  bool sweep_orders(std::uint64_t now_s);
  bool sweep_certificates(std::uint64_t now_s);
  bool sweep_revocations(std::uint64_t now_s);

  std::filesystem::path folder_;
  std::unique_ptr<sql::Database> database_;
  std::optional<Error> failure_;
  std::vector<std::string> used_up_;  // invitations to erase after the commit
};

}  // namespace quorate::front_end

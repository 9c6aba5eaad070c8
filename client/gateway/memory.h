// What a gateway must not forget: statements that were used, sessions, which attestation belongs to
// which SSH key, and the trust bundles, revocation lists and their batches that it took. Durable as
// a node's ledger is (platform/sql).
//
//   memory->begin(now_s)              one batch of requests
//   attestation::verify(…, memory)    remember() and the others, any number of times
//   memory->commit()                  one sync for all of them; only then may their answers leave
//
// A batch that does not commit lets nobody in. One process at a time has the file.

#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "platform/sql/database.h"
#include "proto/attestation/verify.h"
#include "proto/encoding/labelled.h"

namespace quorate::login {
class Sessions;
}

namespace quorate::gateway {

// An attestation that was shown once, with its key, and stands until it expires.
struct StoredSession {
  std::string envelope;
  attestation::PossessedKey key;
  // Who shows the session must prove the key again each time; or the session's secret is enough,
  // for keys that can't sign each request (SSH).
  enum class Proof { each_time, at_the_door } proof = Proof::each_time;
  std::uint64_t expires_s = 0;
};

class Memory final : public attestation::ReplayMemory {
 public:
  // Fails with `io`, naming the file, and where another process has it.
  static Result<std::unique_ptr<Memory>> open(const std::filesystem::path& file,
                                              sql::Files& files = sql::real_files());

  // What has expired by now may be forgotten, and from then on `forgotten` is said of it, whatever
  // the clock does. Where it goes back, sessions and certificates that were over are gone first.
  Status begin(std::uint64_t now_s);
  Status commit();
  void roll_back();

  // Inside a batch, all of these; durable after its commit().
  Result<Answer> remember(const std::string& jti, std::uint64_t until_s) override;
  // By a hash of the session's secret, so that the file opens none.
  Status keep(const encoding::Hash& secret, const StoredSession& session);
  Result<std::optional<StoredSession>> session(const encoding::Hash& secret);
  // For each SSH key and resource, the attestation that ends last.
  Status keep_deposit(const std::string& key, const std::string& resource,
                      const std::string& envelope, std::uint64_t expires_s);
  // That one, or else any of the key's, so that the log can say what it is for.
  Result<std::optional<std::string>> deposit(const std::string& key, const std::string& resource);
  // What earlier releases have stored, by a certificate's CA and serial.
  Result<std::optional<std::string>> of_certificate(const std::string& ca, std::uint64_t serial);

  // Each a batch of its own. Envelopes as text, in the order in which they were taken; the
  // batches of revocation lists in hex. A release asks only for the kinds that it knows.
  enum class Trust { bundle = 1, list = 2, list_batch = 3 };
  Status keep(Trust kind, const std::vector<std::string>& envelopes);
  Result<std::vector<std::string>> kept(Trust kind);
  // A database that came from a backup does not know what was used since: everything that expires
  // until then counts as used. Takes the place of what was said so before, which an operator may
  // have said by a wrong clock. Browsers' sessions end, since their people may have logged out.
  Status forget_until(std::uint64_t until_s);

  // What the operator must hear of, once.
  std::optional<std::string> take_alarm() { return database_->take_alarm(); }

 private:
  friend class login::Sessions;  // has the table `browser`

  static constexpr std::uint64_t forget_every_s = 10;

  explicit Memory(std::unique_ptr<sql::Database> database) : database_(std::move(database)) {}
  Status create_tables(std::span<const char* const> statements);
  Result<std::uint64_t> fact(std::string_view name);
  Status put_fact(std::string_view name, std::uint64_t value);
  Status write();
  Status forget();
  Status forget_used();
  Status end_sessions(std::uint64_t over_s);
  Status step_back();
  void restore();

  std::unique_ptr<sql::Database> database_;
  // Of statements that were used and forgotten, the last to expire did so before this. Not the time
  // at which they were forgotten: a clock that was years ahead for a moment would have all refused
  // for years.
  std::uint64_t forgotten_until_s_ = 0;
  std::uint64_t restored_until_s_ = 0;  // as forget_until() has it
  std::uint64_t forgot_at_s_ = 0;
  std::uint64_t latest_s_ = 0;  // time that this memory knows of, since it last went back
  std::uint64_t now_s_ = 0;     // of the batch
  bool is_in_batch_ = false;
};

}  // namespace quorate::gateway

// An ACME client that wants one certificate from the real front end, and perhaps revokes it. It
// tries again when a connection breaks. It also checks what the front end owes it (P5): that its
// order is never lost and never goes back, and ends well if enough nodes are up and can see its
// proofs.

#pragma once

#include <deque>

#include "sim/scenarios/acme/front_end_host.h"

namespace quorate::sim::orders {

struct Wanted {
  enum class Revoker { nobody, account, certified_key };

  Party party;
  std::vector<x509::Name> names;
  acme::Method method;
  Revoker revoker = Revoker::nobody;
};

// All of it outlives whoever is given it.
struct Surroundings {
  Cluster& cluster;
  const Shape& shape;
  Internet& internet;
  Oracle& oracle;
  Validations& validations;
  FrontEndHost& front;
};

// Whether the root has been in one epoch since then, and nobody has revoked the party's account.
bool is_served_since(const Surroundings& around, Party party, Time since);

class Applicant {
 public:
  // It begins after `wait`.
  Applicant(const Surroundings& around, Wanted wanted, Time wait);
  Applicant(const Applicant&) = delete;
  Applicant& operator=(const Applicant&) = delete;
  ~Applicant() = default;

  bool is_done() const { return is_done_; }
  // Once it is done: it asks for its order and its certificate again.
  void look_again();

 private:
  struct Page;
  using Taker = void (Applicant::*)(const Page&);

  // Makes the request that its state calls for.
  void go_on();
  void go_on_after(Time wait);
  // With `signer`, the JWS has that key's JWK in place of the account's URL.
  void post(const std::string& url, const std::string& payload, Taker on_page,
            const Subscriber* signer = nullptr);
  void send(const std::string& url, std::string body, std::function<void(const Page&)> on_page);

  void take_account(const Page& page);
  void take_new_order(const Page& page);
  void take_authorization(const Page& page);
  void take_challenge(const Page& page);
  void take_order(const Page& page);
  void take_finalized(const Page& page);
  void take_certificate(const Page& page);
  void take_revoked(const Page& page);

  std::string identifiers() const;
  void finalize(const std::string& url);
  void revoke();
  void give_up(const std::string& reason);
  void end();
  void complain(const std::string& description);
  const Oracle::Certificate* certificate() const;

  Surroundings around_;
  Wanted wanted_;
  std::string who_;
  Time begun_;
  Time pause_ = second;
  std::string nonce_;
  std::string account_url_;
  std::string order_url_;
  acme::OrderId order_{};
  std::vector<std::string> unanswered_;  // the URLs of authorizations
  std::vector<std::string> tokens_;      // of the proofs that it has up
  std::string status_ = "pending";       // as it was last told
  std::deque<Subscriber> keys_;          // one for each CSR
  std::string chain_;
  Activities::Span span_;
  bool has_failed_ = false;
  bool has_revoked_ = false;
  bool is_done_ = false;
};

}  // namespace quorate::sim::orders

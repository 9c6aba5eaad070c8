// An order that three nodes have stamped and seen, with everybody's keys.

#pragma once

#include "proto/acme/finalize.h"
#include "proto/acme/revocation.h"
#include "proto/statement/x509.h"
#include "proto/x509/subject.h"
#include "tests/support/acme_subscriber.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {

inline x509::Name host(std::string_view text) {
  return {x509::NameType::host, Bytes(text.begin(), text.end())};
}

struct Ordered {
  static constexpr std::uint64_t opened = 1'800'000'000;

  SeededEntropy entropy{7};
  Subscriber owner{entropy};
  Subscriber thief{entropy};
  Subscriber server{entropy};  // the certificate's key
  ed25519::SigningKey root = ed25519::SigningKey::draw(entropy);
  std::vector<ed25519::SigningKey> nodes;
  x509::Issuer issuer{ssh::PublicKey::of(root.public_key()), {}};
  acme::Order order;

  explicit Ordered(std::vector<x509::Name> names = {host("a.corp.example"),
                                                    host("b.corp.example")}) {
    for (int i = 0; i < 3; ++i) nodes.push_back(ed25519::SigningKey::draw(entropy));
    std::sort(nodes.begin(), nodes.end(), [](const auto& a, const auto& b) {
      return a.public_key().bytes() < b.public_key().bytes();
    });
    issuer.terms.subject = x509::subject_of({"Corp", "Servers"}, "Issuing 1");
    order = stamped({root.public_key().bytes(),
                     "tls",
                     "servers",
                     owner.account(),
                     {},
                     opened,
                     opened + 90 * x509::day_s,
                     x509::Usages::server,
                     std::move(names)});
  }

  acme::Order stamped(const acme::OrderParams& terms) const {
    std::vector<acme::Stamp> stamps;
    for (const auto& node : nodes) stamps.push_back(acme::make_stamp(node, terms));
    return acme::make_order(terms, stamps);
  }
  Bytes csr() const { return csr_for(server.key, order.terms.names); }
  acme::Evidence evidence() const {
    acme::Evidence out{order, owner.jwk(), owner.finalize(order, csr()), {}};
    for (const auto& node : nodes) out.validations.push_back(witness_of(node, order));
    return out;
  }
  Result<statement::Statement> finalized(ByteView with_csr) const {
    return acme::check_finalize(order, owner.jwk(), owner.finalize(order, with_csr));
  }
  Bytes signed_by_root(ByteView to_be_signed) const {
    return x509::assemble(to_be_signed, issuer.key, root.sign(to_be_signed));
  }
  Bytes certificate(ByteView with_csr) const {
    return signed_by_root(
        statement::certificate_to_be_signed(finalized(with_csr).value(), issuer).value());
  }
};

}  // namespace quorate::testing

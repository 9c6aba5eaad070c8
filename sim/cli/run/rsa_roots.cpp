#include "sim/cli/run/rsa_roots.h"

#include "client/ceremony/dealer.h"
#include "client/ceremony/proposal.h"
#include "crypto/rsa/dealing.h"
#include "crypto/rsa/envelope.h"
#include "proto/x509/fields.h"
#include "proto/x509/subject.h"

namespace quorate::sim {

namespace {

constexpr std::uint16_t small_modulus_bits = 512;  // sim/crypto
constexpr std::array rsa_root_names = {"tls0", "tls1", "tls2"};
constexpr std::uint64_t year_s = std::uint64_t{365} * 24 * 3600;

}  // namespace

std::string RsaRoots::profiles() {
  std::string toml;
  for (const char* root : rsa_root_names) {
    toml += std::string("[[profile]]\nname = \"") + root + "\"\nroot = \"" + root + R"("
statement = "x509"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
[profile.x509]
usages = ["server"]
dns = ["*.corp.example"]
max_validity = "90d"
)";
  }
  return toml;
}

void RsaRoots::deal() {
  const bool is_first = dealings_.empty();
  ceremony::NewRoot root{rsa_root_names.at(dealings_.size()),
                         "x509-ca",
                         static_cast<std::uint16_t>(plan_.threshold),
                         {},
                         ceremony::operator_proposal_lifetime_s};
  for (const RosterLine& node : std::span(leader_.roster()).first(plan_.nodes))
    root.members.push_back(node.identity);
  root.terms =
      encode(x509::CaConstraints{x509::subject_of({}, root.name),
                                 {},
                                 {now_s() - 300, now_s() + (plan_.is_mixed() ? 10 : 1) * year_s},
                                 x509::Issuing::none,
                                 {x509::parse_base("corp.example").value()},
                                 ""});

  Dealing& dealing = dealings_.emplace_back(Dealing{ed25519::SigningKey::draw(entropy_)});
  if (!is_first && stream_.chance(percent(50)))
    dealing.lie = static_cast<Lie>(stream_.between(1, 5));
  ceremony::RsaSource source{small_modulus_bits, dealing.dealer.public_key()};
  if (dealing.lie == Lie::other_key || stream_.chance(one_in(3))) {
    dealing.imported = rsa::PrivateKey::generate(small_modulus_bits, entropy_).value();
    source.imported_id = ceremony::rsa_root_id(dealing.imported->modulus());
  }
  dealing.proposal = propose_rsa(root, source, {}, now_s(), entropy_).value();
  lead(dealing, ceremony::Begin::from_scratch, is_first ? 0 : stream_.below(8 * plan_.nodes));
  if (is_first) return;
  leader_.world().queue.in(stream_.log_uniform(10 * millisecond, 2 * minute),
                           [this, &dealing] { lead(dealing, ceremony::Begin::resume, 0); });
}

void RsaRoots::resume() {
  for (Dealing& dealing : dealings_) {
    if (!observer_.roots.contains(dealing.proposal.root)) lead(dealing, ceremony::Begin::resume, 0);
  }
}

void RsaRoots::lead(Dealing& dealing, ceremony::Begin begin, std::uint64_t dies_at) {
  ceremony::Plan plan = unsigned_plan(dealing.proposal, leader_.roster());
  plan.administrators = {
      setting_.administrator().sshsig(ceremony::proposal_namespace, plan.proposal)};
  plan.operator_confirmation =
      setting_.administrator().sshsig(ceremony::operator_namespace, id(dealing.proposal));
  // The oracle takes whoever is called `holder` for honest.
  if (dealing.lie != Lie::none) plan.names.rbegin()->second = "the lying dealer";
  LeaderHooks hooks;
  hooks.holder = [this, &dealing](const std::vector<encoding::Signed>& messages) {
    if (!dealing.deal) dealing.deal = make_deal(dealing, messages);
    return dealing.deal;
  };
  hooks.dies = [dies_at, steps = std::uint64_t{0}]() mutable { return ++steps == dies_at; };
  leader_.lead(std::move(plan), begin, minute, std::move(hooks));
}

encoding::Signed RsaRoots::make_deal(const Dealing& dealing,
                                     const std::vector<encoding::Signed>& messages) {
  encoding::Signed deal =
      ceremony::deal_rsa({dealing.proposal, messages},
                         {dealing.dealer, dealing.imported ? &*dealing.imported : nullptr},
                         entropy_)
          .value();
  if (dealing.lie == Lie::none) return deal;
  ceremony::Deal body = decode_deal(dealing.proposal, deal.body).value();
  falsify(dealing, messages, ceremony::get_alternative<ceremony::RsaDeal>(body.dealt));
  deal.body = encode(body);
  deal.signature = encoding::sign(dealing.dealer, deal_label_of(dealing.proposal), deal.body);
  return deal;
}

void RsaRoots::falsify(const Dealing& dealing, const std::vector<encoding::Signed>& messages,
                       ceremony::RsaDeal& deal) {
  const std::size_t victim = stream_.below(plan_.nodes);
  std::size_t threshold = plan_.threshold;
  if (dealing.lie == Lie::lower_threshold) --threshold;
  if (dealing.lie == Lie::higher_threshold) ++threshold;
  if (dealing.lie == Lie::verification_key) {
    deal.sharing.verification_keys[victim].back() ^= 1U;
    return;
  }
  rsa::PrivateKey other = rsa::PrivateKey::generate(small_modulus_bits, entropy_).value();
  while (other.modulus() == deal.sharing.modulus)
    other = rsa::PrivateKey::generate(small_modulus_bits, entropy_).value();
  const rsa::PrivateKey& key =
      dealing.imported && dealing.lie != Lie::other_key ? *dealing.imported : other;
  const auto dealt = rsa::deal(key, static_cast<std::uint16_t>(threshold), plan_.nodes, entropy_);
  if (!dealt) {  // there is no such threshold
    deal.envelopes[victim].back() ^= 1U;
    return;
  }
  // Shares of another deal, in envelopes that open: for one member, or for all.
  const rsa::DealContext context{id(dealing.proposal), rsa::shape_of(deal.sharing)};
  if (dealing.lie != Lie::envelope) deal.sharing = dealt->sharing;
  for (std::size_t i = 0; i < plan_.nodes; ++i) {
    const rsa::Share& share = dealt->shares[i];
    if ((dealing.lie == Lie::envelope && i != victim) ||
        share.secret.bits() > rsa::fresh_bounds(context.shape).dealt_bits)
      continue;
    const ceremony::Hello hello = decode_hello(dealing.proposal, messages[i].body).value();
    deal.envelopes[i] = rsa::seal(share, context, hello.receive_keys.front(), entropy_).value();
  }
}

void RsaRoots::check_dealers(const std::vector<NodeHost*>& nodes) {
  for (const Dealing& dealing : dealings_) {
    for (NodeHost* node : nodes) {
      if (dealing.lie == Lie::none || !node->is_honest() || !node->is_up()) continue;
      const auto row = node->store().roots().find(dealing.proposal.root);
      if (row && *row)
        observer_.violate(
            "P8", leader_.world().queue.now(),
            node->name() + " has the root " + dealing.proposal.root + " of a dealer who lied");
    }
  }
}

const ceremony::EpochRecord* RsaRoots::any() {
  auto found = observer_.roots.find(rsa_root_names.at(stream_.below(rsa_root_names.size())));
  if (found == observer_.roots.end()) found = observer_.roots.find(rsa_root_names.front());
  return found == observer_.roots.end() ? nullptr : &found->second;
}

statement::Statement RsaRoots::certificate(const ceremony::EpochRecord& root,
                                           const std::string& host) {
  statement::Statement statement = setting_.file(root, now_s());
  statement.kind = statement::Kind::x509;
  const Bytes key = ssh::PublicKey::of(ed25519::SigningKey::draw(entropy_).public_key()).blob();
  statement.body = x509::Leaf{{key, {}, ""},
                              {x509::parse_name(host).value()},
                              {statement.not_before, statement.not_before + year_s / 12}};
  return statement;
}

std::map<std::string, std::uint64_t> RsaRoots::ended() const {
  std::map<std::string, std::uint64_t> counts;
  for (const Dealing& dealing : dealings_) {
    if (observer_.roots.contains(dealing.proposal.root)) {
      ++counts["RSA " + std::string(name(dealing.proposal.kind))];
    } else if (dealing.lie != Lie::none && dealing.deal) {
      ++counts["RSA deal refused"];
    }
  }
  return counts;
}

}  // namespace quorate::sim

#include "sim/scenarios/oracle/secrecy.h"

#include <sodium.h>

#include <algorithm>
#include <cstring>

#include "crypto/base/invariant.h"
#include "crypto/ed25519/public_arithmetic.h"
#include "proto/ceremony/message.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/signing_session.h"
#include "proto/statement/request.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"

namespace quorate::sim {

using ed25519::Point;
using ed25519::Scalar;

namespace {

// Built anew from the request, as a client would.
std::optional<Bytes> bytes_to_sign(const node::SignCall& call) {
  const auto request = statement::decode_request(call.request);
  if (!request) return std::nullopt;
  const auto statement = statement::parse(request->statement);
  const auto key = statement::ed25519_root(call.root);
  if (!statement || !key) return std::nullopt;
  const auto bytes = statement::to_be_signed(*statement, *key);
  if (!bytes) return std::nullopt;
  return *bytes;
}

LinearForm secret_of(const ed25519::Point& image) {
  return LinearForm().add(image, ed25519::Scalar::of(1));
}

// Each new coefficient is the sum of crypto/frost/sharing.h.
void learn_sums(Span& span, const ceremony::Proposal& proposal,
                const std::vector<ceremony::Deal>& deals, const ceremony::EpochRecord& record) {
  const ed25519::Scalar one = ed25519::Scalar::of(1);
  const std::size_t shift = proposal.sharing() == dkg::Sharing::refresh ? 1 : 0;
  std::vector<frost::Identifier> dealers;
  dealers.reserve(deals.size());
  for (const ceremony::Deal& deal : deals) dealers.push_back(deal.sender);
  for (std::size_t k = shift; k < record.commitments().size(); ++k) {
    LinearForm zero;
    zero.add(record.commitments()[k], ed25519::Scalar() - one);
    if (shift == 1) zero.add(proposal.base_commitments[k], one);
    for (const ceremony::Deal& deal : deals) {
      if (k - shift >= deal.frost().commitments.size()) continue;
      const bool is_weighted = proposal.sharing() == dkg::Sharing::reshare;
      zero.add(deal.frost().commitments[k - shift],
               is_weighted ? *frost::lagrange_coefficient(dealers, deal.sender) : one);
    }
    span.learn(zero);
  }
}

// Forms are for the transparent group: the real one's scalars are larger.
Residue residue_of(const Scalar& scalar) {
  const std::optional<Residue> residue = Residue::parse(scalar.bytes());
  QUORATE_INVARIANT(residue.has_value());
  return *residue;
}

// One term for each secret, the newest first, none with the factor zero.
template <typename Row>
void put_in_order(Row& row) {
  std::sort(row.begin(), row.end(),
            [](const auto& a, const auto& b) { return a.secret > b.secret; });
  auto out = row.begin();
  for (auto term = row.begin(); term != row.end();) {
    auto sum = *term;
    for (++term; term != row.end() && term->secret == sum.secret; ++term) {
      sum.factor = sum.factor + term->factor;
    }
    if (!sum.factor.is_zero()) *out++ = sum;
  }
  row.erase(out, row.end());
}

// row - factor * known. Both are in order.
template <typename Row>
Row difference(const Row& row, Residue factor, const Row& known) {
  Row out;
  out.reserve(row.size() + known.size());
  auto ours = row.begin();
  auto theirs = known.begin();
  while (ours != row.end() || theirs != known.end()) {
    const bool takes_ours =
        theirs == known.end() || (ours != row.end() && ours->secret >= theirs->secret);
    const bool takes_theirs =
        ours == row.end() || (theirs != known.end() && theirs->secret >= ours->secret);
    auto term = takes_ours ? *ours : *theirs;
    const Residue before = takes_ours ? ours->factor : Residue();
    term.factor = takes_theirs ? before - factor * theirs->factor : before;
    if (takes_ours) ++ours;
    if (takes_theirs) ++theirs;
    if (!term.factor.is_zero()) out.push_back(term);
  }
  return out;
}

constexpr std::size_t start_size = 8;

std::uint64_t start_of(const std::uint8_t* bytes) {
  std::uint64_t start = 0;
  std::memcpy(&start, bytes, start_size);
  return start;
}

std::size_t slot_of(std::uint64_t start) {
  return static_cast<std::size_t>(start * 0x9e3779b97f4a7c15ULL >> 48);
}

Bytes hex_of(ByteView bytes, bool is_upper) {
  const std::string_view digits = is_upper ? "0123456789ABCDEF" : "0123456789abcdef";
  Bytes out;
  for (const std::uint8_t byte : bytes) {
    out.push_back(static_cast<std::uint8_t>(digits[byte >> 4]));
    out.push_back(static_cast<std::uint8_t>(digits[byte & 15U]));
  }
  return out;
}

// What base64 makes of the bytes where `before` others stand in front: only the characters that the
// secret alone decides.
Bytes base64_of(ByteView bytes, std::size_t before, int variant) {
  Bytes padded(before, 0);
  append(padded, bytes);
  std::string text(sodium_base64_encoded_len(padded.size(), variant), '\0');
  sodium_bin2base64(text.data(), text.size(), padded.data(), padded.size(), variant);
  text.pop_back();  // the NUL that libsodium counts
  const std::size_t skipped = (before * 8 + 5) / 6;
  const std::size_t whole = padded.size() * 8 / 6;
  const std::string inner = text.substr(skipped, whole - skipped);
  return {inner.begin(), inner.end()};
}

}  // namespace

bool Secrecy::holds(const ed25519::Point& node, const encoding::Hash& transcript) const {
  const auto found = corrupt_.find(node);
  return found != corrupt_.end() && !found->second.contains(transcript);
}

void Secrecy::corrupt(const ed25519::Point& node, std::set<encoding::Hash> destroyed) {
  corrupt_.emplace(node, std::move(destroyed));
  for (auto& [id, known] : roots_) {
    for (const ceremony::EpochRecord& record : known.epochs) {
      const ceremony::Member* member = record.members.find(node);
      if (member == nullptr || !holds(node, record.transcript)) continue;
      known.span.learn(dealt_share(record.commitments(), member->index));
    }
  }
}

void Secrecy::learn_deal(Span& span, const ceremony::Proposal& proposal,
                         const ceremony::Deal& deal) const {
  if (proposal.kind == ceremony::Kind::reshare) {
    span.learn(
        dealt_share(proposal.base_commitments, deal.sender)
            .add(deal.frost().commitments.front(), ed25519::Scalar() - ed25519::Scalar::of(1)));
  }
  // Who had left the base before it was broken into had forgotten this ceremony, too.
  if (holds(proposal.dealers().find(deal.sender)->identity, proposal.base_transcript)) {
    for (const ed25519::Point& image : deal.frost().commitments) span.learn(secret_of(image));
  }
  for (const ceremony::Member& member : proposal.target.members) {
    if (holds(member.identity, proposal.base_transcript))
      span.learn(dealt_share(deal.frost().commitments, member.index));
  }
}

void Secrecy::certified(const ceremony::SignedTranscript& transcript,
                        const ceremony::EpochRecord& record) {
  const auto proposal = ceremony::decode_proposal(transcript.proposal);
  if (!proposal) return;
  std::vector<ceremony::Deal> deals;
  for (const encoding::Signed& message : transcript.deals) {
    auto deal = ceremony::decode_deal(*proposal, message.body);
    if (!deal) return;
    deals.push_back(*std::move(deal));
  }
  Known& known = roots_[record.root_id()];
  if (std::ranges::find(known.epochs, record) != known.epochs.end()) return;
  known.epochs.push_back(record);
  for (const ceremony::Deal& deal : deals) learn_deal(known.span, *proposal, deal);
  learn_sums(known.span, *proposal, deals, record);
}

std::optional<std::string> Secrecy::find_known_root() const {
  for (const auto& [id, known] : roots_) {
    const ceremony::EpochRecord& first = known.epochs.front();
    if (known.span.is_known(secret_of(first.group_key()))) return first.root;
  }
  return std::nullopt;
}

std::optional<std::string> Secrecy::learn(const ed25519::Point& node, const node::SignCall& call,
                                          const node::PartialAnswer& answer) {
  const auto found = roots_.find(call.root);
  const auto body = ceremony::decode_partial(answer.partial.body);
  const std::optional<Bytes> message = bytes_to_sign(call);
  if (found == roots_.end() || !body || !message || !call.commitments) return std::nullopt;
  Known& known = found->second;
  const auto record = std::ranges::find_if(known.epochs, [&](const auto& one) {
    return one.members.epoch == call.epoch && one.members.find(node) != nullptr;
  });
  if (record == known.epochs.end()) return std::nullopt;
  const auto commitments = frost::decoded(*call.commitments);
  if (!commitments) return std::nullopt;
  const auto package = frost::Package::make(record->quorum(), *message, *commitments);
  const ceremony::Member* signer = record->members.find(body->partial.signer);
  if (!package || signer == nullptr || holds(signer->identity, record->transcript))
    return std::nullopt;
  const LinearForm share = dealt_share(record->commitments(), signer->index);
  known.span.learn(partial_form(*package, signer->index, share));
  if (known.span.is_known(secret_of(record->group_key())))
    return "the secret of root " + record->root;
  if (known.span.is_known(share)) {
    return "the share of participant " + std::to_string(signer->index.number()) + " of root " +
           record->root;
  }
  return std::nullopt;
}

LinearForm& LinearForm::add(const Point& image, const Scalar& factor) {
  // No Point is the identity, but where a planted bug lets it in. Its secret is zero.
  if (ed25519::PublicSum().add(image).is_identity_vartime()) return *this;
  terms_.emplace_back(image, residue_of(factor));
  return *this;
}

LinearForm& LinearForm::add(const LinearForm& other, const Scalar& factor) {
  const Residue by = residue_of(factor);
  terms_.reserve(terms_.size() + other.terms_.size());
  const std::size_t count = other.terms_.size();  // `other` may be this form
  for (std::size_t i = 0; i < count; ++i) {
    terms_.emplace_back(other.terms_[i].first, by * other.terms_[i].second);
  }
  return *this;
}

LinearForm dealt_share(const dkg::Commitments& deal, frost::Identifier identifier) {
  LinearForm form;
  Scalar power = Scalar::of(1);
  for (const Point& image : deal) {
    form.add(image, power);
    power = power * Scalar::of(identifier.number());
  }
  return form;
}

LinearForm share_form(std::span<const dkg::Commitments> deals, frost::Identifier identifier) {
  LinearForm form;
  for (const dkg::Commitments& deal : deals) form.add(dealt_share(deal, identifier), Scalar::of(1));
  return form;
}

LinearForm root_form(std::span<const dkg::Commitments> deals) {
  LinearForm form;
  for (const dkg::Commitments& deal : deals) form.add(deal.front(), Scalar::of(1));
  return form;
}

LinearForm partial_form(const frost::Package& package, frost::Identifier signer,
                        const LinearForm& share) {
  const frost::Commitment* nonces = package.find(signer);
  QUORATE_INVARIANT(nonces != nullptr);
  const frost::BindingFactors factors = frost::binding_factors(package);
  const Result<Point> commitment = frost::group_commitment(package, factors);
  QUORATE_INVARIANT(commitment.has_value());  // else nobody answers
  const Scalar c = frost::challenge(*commitment, package.group_key(), package.message());
  return LinearForm()
      .add(nonces->hiding, Scalar::of(1))
      .add(nonces->binding, factors.at(signer))
      .add(share, frost::lagrange_coefficient(package, signer) * c);
}

// Only the newest secret is looked at: one that no row is solved for can't be cancelled by the rows
// of older secrets, so that the form as a whole does not follow.
Span::Row Span::reduced(Row row) const {
  put_in_order(row);
  while (!row.empty() && !rows_[row.front().secret].empty()) {
    row = difference(row, row.front().factor, rows_[row.front().secret]);
  }
  return row;
}

void Span::learn(const LinearForm& form) {
  Row row;
  row.reserve(form.terms().size());
  // From the back, where partial_form() has the share: it shall be older than the nonces.
  for (auto term = form.terms().rbegin(); term != form.terms().rend(); ++term) {
    const auto next = static_cast<std::uint32_t>(numbers_.size());
    row.push_back({numbers_.try_emplace(term->first, next).first->second, term->second});
  }
  rows_.resize(numbers_.size());

  row = reduced(std::move(row));
  if (row.empty()) return;
  const Residue by = row.front().factor.inverted();
  for (Term& term : row) term.factor = by * term.factor;
  const std::uint32_t newest = row.front().secret;
  rows_[newest] = std::move(row);
  ++dimension_;
}

bool Span::is_known(const LinearForm& form) const {
  Row row;
  std::map<Point, Residue> never_seen;
  for (const auto& [image, factor] : form.terms()) {
    const auto number = numbers_.find(image);
    if (number != numbers_.end()) {
      row.push_back({number->second, factor});
    } else {
      never_seen[image] = never_seen[image] + factor;
    }
  }
  return reduced(std::move(row)).empty() &&
         std::ranges::all_of(never_seen, [](const auto& term) { return term.second.is_zero(); });
}

void Secrets::add(const std::string& name, ByteView secret) {
  QUORATE_INVARIANT(secret.size() >= 16);
  Bytes forward(secret.begin(), secret.end());
  Bytes backward(secret.rbegin(), secret.rend());
  for (const auto& [order, bytes] : {std::pair{"", forward}, std::pair{" backwards", backward}}) {
    const std::string what = name + order;
    add_form(what, bytes);
    add_form(what + " in hex", hex_of(bytes, false));
    add_form(what + " in hex", hex_of(bytes, true));
    for (std::size_t before = 0; before < 3; ++before) {
      const std::string as = what + " in base64";
      add_form(as, base64_of(bytes, before, sodium_base64_VARIANT_ORIGINAL_NO_PADDING));
      add_form(as, base64_of(bytes, before, sodium_base64_VARIANT_URLSAFE_NO_PADDING));
    }
  }
}

void Secrets::add_form(std::string name, Bytes bytes) {
  const std::uint64_t start = start_of(bytes.data());
  may_start_[slot_of(start)] = 1;
  by_start_.emplace(start, forms_.size());
  forms_.push_back({std::move(name), std::move(bytes)});
}

std::optional<std::string> Secrets::find(ByteView bytes) const {
  for (std::size_t at = 0; at + start_size <= bytes.size(); ++at) {
    const std::uint64_t start = start_of(bytes.data() + at);
    if (may_start_[slot_of(start)] == 0) continue;
    const auto [first, last] = by_start_.equal_range(start);
    for (auto found = first; found != last; ++found) {
      const Form& form = forms_[found->second];
      if (form.bytes.size() <= bytes.size() - at &&
          std::equal(form.bytes.begin(), form.bytes.end(),
                     bytes.begin() + static_cast<std::ptrdiff_t>(at))) {
        return form.name;
      }
    }
  }
  return std::nullopt;
}

}  // namespace quorate::sim

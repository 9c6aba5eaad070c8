#include "node/core/publishing.h"

#include "crypto/base/printable.h"
#include "proto/statement/access_payload.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {
namespace {

// Returns whether node.toml or people.d still grants a key, client or role that a change removed.
bool is_granted_locally(const config::NodeConfig& config, const changes::Head& head,
                        const changes::Attribute& removed) {
  using changes::Field;
  if (removed.field == Field::key) {
    const Result<ssh::PublicKey> key = ssh::PublicKey::parse(bytes_of(removed.value));
    return key && config.people.person_of(*key);
  }
  const auto parts = client_and_role(removed);
  const config::Client* const client = parts ? config.find_client(parts->client) : nullptr;
  if (client == nullptr) return false;
  // Ignore the client of an invited name. A claim can list anybody's client key, and a local entry
  // for that key would then keep the claimant's dismissal from ever being confirmed.
  if (removed.field == Field::client) return values_of(head.ever, Field::token_key).empty();
  const auto role = config::client_role_of(parts->role);
  return role && client->roles.contains(*role);
}

}  // namespace

using ed25519::Point;

Result<revocation::Taken> Publishing::take(const Point& client, const Publish& call,
                                           const Now& now) {
  if (call.type == openpgp::certificate_type) return certificates_.take_openpgp(call);
  // Refuse while the clock is behind, when an older certificate or chain could replace the stored
  // one.
  QUORATE_CHECK(journal_.validation_time_ms(now.wall_ms));
  if (call.type == x509::certificate_type)
    return certificates_.take_x509(call, time_s(journal_, now));
  if (call.type == x509::chain_type) return certificates_.take_chain(call, time_s(journal_, now));
  return trust_store_.take({call.type, call.payload, call.signatures}, client.bytes());
}

Result<revocation::Taken> Publishing::take_durably(const Point& client, const Publish& call,
                                                   const Now& now) {
  if (call.type == changes::pack_type) {
    QUORATE_TRY(const bool is_new, in_force_.take_changes(call.payload, now));
    return revocation::Taken{in_force_.changes()->size(), {}, is_new};
  }
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_TRY(revocation::Taken accepted, take(client, call, now));
  QUORATE_CHECK(transaction.commit());
  return accepted;
}

Answered<Published> Publishing::answer(const Point& client, const Publish& call, const Now& now) {
  const ByteArray<32>& client_key = client.bytes();
  if (refused_publishes_.is_full(client_key, limits::refused_publishes_per_minute, ticks(now)) ||
      idle_publishes_.is_full(client_key, limits::idle_publishes_per_minute, ticks(now)))
    return limits::too_often("publishes");
  const Result<revocation::Taken> accepted = take_durably(client, call, now);
  // A disk error is not the client's fault, so it counts against no limit.
  if (!accepted && accepted.error().code == Code::io) return refuse(accepted.error());
  // A new node is offered the trust bundle with every root that it receives, and has to refuse it
  // until it has the root that signed the bundle. That is not the client's fault.
  const bool is_early = !accepted && call.type == statement::bundle_type &&
                        accepted.error().code == Code::unknown_root;
  // Neither are `batch_missing` and `list_full`: a root has signed the list, and an honest client
  // cannot foresee the refusal. All three cases count against the more generous limit.
  if (!accepted && !is_early && accepted.error().code != Code::batch_missing &&
      accepted.error().code != Code::list_full) {
    (void)refused_publishes_.count(client_key, limits::refused_publishes_per_minute, ticks(now));
  } else if (!accepted || !accepted->is_new) {
    (void)idle_publishes_.count(client_key, limits::idle_publishes_per_minute, ticks(now));
  }
  QUORATE_CHECK(accepted);
  if (!accepted->alarm.empty()) alarms_.push_back(accepted->alarm);
  return Published{accepted->number};
}

// Succeeds if the queried change is fully effective here: it is stored, has not been superseded,
// and is not overridden by local files.
Status Publishing::check_in_force(const changes::Query& query) const {
  const changes::SignedChange* const change = in_force_.changes()->find(query.id);
  if (change == nullptr)
    return fail(Code::field_not_allowed,
                "it does not hold that change of people or policy: the change has not reached this "
                "node yet");
  QUORATE_TRY(const changes::Entries entries, changes::decode(change->payload));
  const auto& problems = in_force_.merged()->problems();
  const std::set<std::string> names(query.names.begin(), query.names.end());
  for (const changes::Entry& entry : entries) {
    if (!names.empty() && !names.contains(entry.name)) continue;
    const std::string name = changes::display_name(entry.name);
    const changes::Head& head = in_force_.changes()->heads().of(entry.name);
    if (head.number > entry.number)
      return fail(Code::field_not_allowed, name + ": a later change has replaced this one");
    if (const auto problem = problems.find(entry.name); problem != problems.end())
      return fail(Code::field_not_allowed, name + ": " + printable(problem->second));
    for (const changes::Attribute& attribute : head.ever) {
      if (!head.agreed.contains(attribute) && is_granted_locally(config_, head, attribute))
        return fail(
            Code::field_not_allowed,
            name + ": node.toml or people.d still has the " + format(attribute) +
                ", which a shared change removed; remove it there too, and reload the node");
    }
  }
  return Done{};
}

// Serves a query for signed changes. An invitation token may read only the current entries of the
// names that it was issued for.
Result<TrustDocument> Publishing::stored_changes(const Point& client,
                                                 const TrustDocumentQuery& call) const {
  QUORATE_TRY(const changes::Query query, changes::decode_query(call));
  QUORATE_CHECK(in_force_.check_follows(query.root));
  // `Clients::token()` is avoided here. A claim can list another token's key as its client, and
  // that method would then no longer find the token.
  const auto& tokens = in_force_.merged()->tokens();
  const auto token = tokens.find(client);
  const Status may_read = clients_.check_may_read_changes(client);
  if (!may_read) {
    if (token == tokens.end() || query.type != changes::Query::Type::heads)
      return Unexpected(may_read.error());
    const auto is_invited = [&](const std::string& name) {
      return token->second.ends.contains(name);
    };
    if (!std::ranges::all_of(query.names, is_invited))
      return fail(Code::requester_not_allowed,
                  "this invitation token has no open invitation of that name");
  }
  const changes::ChangeSet& set = *in_force_.changes();
  std::vector<Bytes> pages;
  switch (query.type) {
    case changes::Query::Type::bucket_hashes: pages = {changes::encode(set.bucket_hashes())}; break;
    case changes::Query::Type::buckets: pages = set.packs(set.ids_in(query.buckets)); break;
    case changes::Query::Type::in_force: QUORATE_CHECK(check_in_force(query)); break;
    case changes::Query::Type::heads: {
      std::set<encoding::Hash> ids;
      for (const std::string& name : query.names) {
        ids.merge(std::set(set.heads().of(name).change_ids));
        if (!may_read) continue;
        for (const std::string& owner : set.heads().names_with({changes::Field::account, name}))
          ids.merge(std::set(set.heads().of(owner).change_ids));
      }
      pages = set.packs(ids);
    }
  }
  TrustDocument holding{set.size(), static_cast<std::uint32_t>(pages.size()), {}};
  if (query.page < pages.size())
    holding.envelope = Publish{call.type, std::move(pages[query.page]), {}};
  return holding;
}

Result<TrustDocument> Publishing::answer(const Point& client, const TrustDocumentQuery& call) {
  if (call.type == changes::pack_type) return stored_changes(client, call);
  if (call.type == openpgp::certificate_type || call.type == x509::certificate_type ||
      call.type == x509::chain_type)
    return certificates_.find_document(call);
  QUORATE_TRY(auto stored,
              trust_store_.find_document({call.type, call.root, call.number, call.document_index}));
  TrustDocument answer{stored.newest, static_cast<std::uint32_t>(stored.count), {}};
  if (auto& envelope = stored.envelope) {
    answer.envelope = Publish{std::move(envelope->type), std::move(envelope->payload),
                              std::move(envelope->signatures)};
  }
  return answer;
}

// The members of this node's roots come first, and so have priority. The remaining nodes come from
// open proposals, each of which administrators have signed.
Result<std::vector<Point>> Publishing::partners(std::uint64_t now_s) {
  QUORATE_CHECK(roots_.check_read());
  std::vector<Point> all;
  const auto add_members = [&](const ceremony::MemberSet& member_set) {
    for (const ceremony::Member& member : member_set.members) all.push_back(member.identity);
  };
  const auto add_proposal = [&](ByteView bytes) {
    const Result<ceremony::Proposal> proposal = ceremony::decode_proposal(bytes);
    if (!proposal) return;  // the row is a retirement, which names no nodes
    add_members(proposal->base);
    add_members(proposal->target);
  };
  for (const auto& [id, root] : roots_.all()) add_members(root.record.members);
  using enum store::CeremonyState;
  for (const store::CeremonyState state : {confirmed, dealt, hello_sent}) {
    QUORATE_TRY(const auto rows, store_.ceremonies().of_state(state));
    for (const store::CeremonyRow& row : rows) add_proposal(row.proposal);
  }
  QUORATE_TRY(const auto waiting, store_.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (!row.is_rejected && now_s < row.not_after) add_proposal(row.body);
  }
  return all;
}

Answered<KnownCards> Publishing::answer(const Point& client, const CardsCall& call,
                                        const Now& now) {
  if (call.cards.empty()) return KnownCards{cards_.all()};
  if (!brought_cards_.count(client.bytes(), limits::cards_per_minute, ticks(now),
                            call.cards.size()))
    return limits::too_often("sends cards");
  QUORATE_TRY(const std::vector<Point> wanted, partners(time_s(journal_, now)));
  QUORATE_CHECK(cards_.take(call.cards, wanted, config_.quorum, time_s(journal_, now)));
  return KnownCards{cards_.all()};
}

}  // namespace quorate::node

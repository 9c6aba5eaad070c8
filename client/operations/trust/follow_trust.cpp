#include "client/operations/trust/follow_trust.h"

#include <algorithm>

#include "client/operations/signing/crl_and_krl_files.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"

namespace quorate::operations {
namespace {

using attestation::Envelope;
using home::TrustStore;
using rpc::NodeTrustDocument;

// What an update has not done. It is reported at the end, when all that did arrive is written.
using NotTaken = std::optional<CommandError>;

NotTaken not_taken(const home::TrustFolder& folder, const std::string& description,
                   const Error& error) {
  return rejection(
             error.code,
             description + " in " + display(folder.folder()) + " is not valid: " + error.message,
             "fetch the folder again; if that does not help, ask those who publish it")
      .value();
}

// A folder may well have bundles from before the one that this home began with.
NotTaken bundle_left_over(const TrustStore& stored_trust, const home::TrustFolder& folder,
                          const std::vector<Envelope>& bundles) {
  for (const Envelope& envelope : bundles) {
    const auto contents = statement::parse_bundle(envelope.payload);
    if (contents && contents->version <= stored_trust.newest_bundle()->contents.version) continue;
    attestation::TrustChain chain = *stored_trust.chain();
    if (const auto outcome = chain.take(envelope); !outcome)
      return not_taken(folder, "a trust bundle", outcome.error());
  }
  return std::nullopt;
}

CommandResult<NotTaken> take_folder(const Observer& observer, TrustStore& stored_trust,
                                    const home::TrustFolder& folder) {
  QUORATE_TRY(const std::vector<Envelope> bundles, folder.bundles());
  for (const Envelope& envelope : bundles) {
    QUORATE_CHECK(take_bundle(observer, stored_trust, folder.folder().string(), envelope));
  }
  if (stored_trust.chain()->links().empty()) {
    return command_error(
        Error{Code::unknown_root, display(folder.folder()) + " does not have the trust bundle " +
                                      to_hex(stored_trust.chain()->first())},
        "check the hash with the person who gave it to you");
  }
  QUORATE_TRY(const std::optional<Envelope> list, folder.revocation_list());
  if (bundles.empty() && !list) {
    return usage(display(folder.folder()) + " has neither a trust bundle nor a revocation list",
                 "--from names a folder that --to has written");
  }
  const NotTaken of_bundles = bundle_left_over(stored_trust, folder, bundles);
  if (!list || !stored_trust.chain()->trusted(now_s())) return of_bundles;
  QUORATE_CHECK(follow_bundle(stored_trust));
  if (attestation::StoredLists tried = *stored_trust.lists(); tried.take(*list))
    QUORATE_CHECK(stored_trust.folder().copy_batches(folder, *list));
  const auto outcome = stored_trust.take_list(*list);
  if (!outcome && outcome.error().code == Code::io) return Unexpected<Error>(outcome.error());
  if (outcome || of_bundles) return of_bundles;
  return not_taken(folder, "the revocation list", outcome.error());
}

CommandResult<NotTaken> take_from_nodes(const ClientOptions& options, const Observer& observer,
                                        TrustStore& stored_trust) {
  QUORATE_TRY(Client client, Client::open(options, observer));
  QUORATE_CHECK(sync_bundles(client, stored_trust));
  const CommandResult<const statement::TrustRoot*> root = follow_bundle(stored_trust);
  if (!root) return NotTaken();  // followed() reports it, after the folders are written
  const auto id = (*root)->root_id();
  if (!id) return NotTaken();
  QUORATE_TRY(const auto lists, HomeLists::open(client, stored_trust, {{*id, *(*root)->key}}));
  QUORATE_CHECK(lists->exchange().gather());
  const CommandResult<Done> enough = check_enough_answered(client, *lists, *id);
  return enough ? NotTaken() : NotTaken(enough.error());
}

// Servers would go on with a CRL that lacks what the list has.
CommandResult<Done> check_crls_came(const TrustStore& stored_trust, const home::TrustFolder& from,
                                    const std::vector<ceremony::EpochRecord>& roots) {
  if (!stored_trust.lists()) return Done{};
  for (const ceremony::EpochRecord& record : roots) {
    if (record.terms.empty() || !from.has_crl(record.root) ||
        current_crl(stored_trust.folder(), record, stored_trust))
      continue;
    return rejection(
        CommandCode::stale, "the root " + record.root + " has no CRL of the newest list here",
        "run `quorate revoke --renew --to DIR` where the folder is made, and fetch it "
        "again; if the root has ended, remove " +
            display(from.crl(record.root)) + " and " + display(from.der_crl(record.root)));
  }
  return Done{};
}

CommandResult<TrustStore> followed(TrustStore stored_trust) {
  const CommandResult<const statement::TrustRoot*> root = follow_bundle(stored_trust);
  if (!root && root.error().code != CommandCode::bundle_expired) return Unexpected(root.error());
  return stored_trust;
}

// How far a chain is searched. A node that invents versions must not keep the client busy forever.
constexpr std::uint64_t max_versions = 4096;

CommandResult<std::vector<NodeTrustDocument>> call(Client& client,
                                                   const rpc::TrustDocumentQuery& wanted) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  return rpc::query_trust_documents(*quorum, wanted, client.options().timeout());
}

CommandResult<std::vector<NodeTrustDocument>> request_bundle(Client& client, std::uint64_t version,
                                                             std::uint32_t index = 0) {
  return call(client, {std::string(statement::bundle_type), {}, version, index});
}

Unexpected<CommandError> split_error(const TrustStore& stored_trust, const Error& error) {
  return rejection(CommandCode::split, error.message,
                   "ask the people who sign the bundles which one is right; the proof is in " +
                       display(stored_trust.folder().folder()) + "/split-1.json and split-2.json");
}

CommandResult<bool> take_version(Client& client, TrustStore& stored_trust, std::uint64_t version) {
  QUORATE_TRY(const std::vector<NodeTrustDocument> answers, request_bundle(client, version));
  bool is_new = false;
  std::uint32_t max_count = 1;
  for (const NodeTrustDocument& answer : answers) {
    if (!answer.holding || !answer.holding->envelope) continue;
    QUORATE_TRY(const bool was_new, take_bundle(client.observer(), stored_trust, answer.node.name,
                                                *answer.holding->envelope));
    is_new = is_new || was_new;
    max_count = std::max(max_count, answer.holding->count);
  }
  if (max_count == 1) return is_new;
  // A node holds two bundles with this version. Fetch the other one, to get the proof of the split.
  QUORATE_TRY(const std::vector<NodeTrustDocument> others, request_bundle(client, version, 1));
  for (const NodeTrustDocument& answer : others) {
    if (!answer.holding || !answer.holding->envelope) continue;
    QUORATE_CHECK(
        take_bundle(client.observer(), stored_trust, answer.node.name, *answer.holding->envelope));
  }
  return is_new;
}

// People are usually given the hash of the newest bundle, which is version 0 here. Else all are
// tried.
CommandResult<Done> find_first(Client& client, TrustStore& stored_trust) {
  for (std::uint64_t version = 0; version <= max_versions; ++version) {
    QUORATE_CHECK(take_version(client, stored_trust, version));
    if (!stored_trust.chain()->links().empty()) return Done{};
    QUORATE_TRY(const std::vector<NodeTrustDocument> answers, request_bundle(client, version + 1));
    const bool is_there = std::ranges::any_of(answers, [](const NodeTrustDocument& answer) {
      return answer.holding && answer.holding->envelope;
    });
    if (!is_there) break;
  }
  return rejection(CommandCode::unknown_bundle,
                   "no node has the trust bundle " + to_hex(stored_trust.chain()->first()),
                   "check the hash with the person who gave it to you; `--from DIR` reads a trust "
                   "folder instead of asking the nodes");
}

void note_refusal(const Client& client, const rpc::NodeTaken& answer,
                  const std::string& description) {
  const Error& error = answer.newest.error();
  // `quorate status` reports nodes that are down, and the next sync sends them what they missed.
  if (error.code == Code::unreachable || error.code == Code::timed_out) return;
  client.observer().warn(answer.node.name + " did not accept " + description + ": " +
                         error.message);
}

// A home's chain begins with the bundle that it was first given, and a node needs all after its
// `newest`. These are the ones between, each proved by the hash in the next. Empty if one is
// missing.
CommandResult<std::vector<Envelope>> bundles_between(Client& client, std::uint64_t newest,
                                                     statement::BundleContents next) {
  std::vector<Envelope> found;
  while (next.version > 1 && next.version - 1 > newest) {
    QUORATE_TRY(const std::vector<NodeTrustDocument> answers,
                request_bundle(client, next.version - 1));
    const auto answer = std::ranges::find_if(answers, [&](const NodeTrustDocument& candidate) {
      return candidate.holding && candidate.holding->envelope &&
             statement::bundle_hash(candidate.holding->envelope->payload) == next.prev;
    });
    if (answer == answers.end()) return std::vector<Envelope>();
    found.insert(found.begin(), *answer->holding->envelope);
    QUORATE_TRY(next, statement::parse_bundle(found.front().payload));
  }
  return found;
}

CommandResult<Done> bring_bundles(Client& client, const TrustStore& stored_trust) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(const std::vector<NodeTrustDocument> answers, request_bundle(client, 0));
  const std::vector<attestation::TrustChain::Link>& links = stored_trust.chain()->links();
  for (const NodeTrustDocument& answer : answers) {
    if (!answer.holding) continue;
    const auto bring = [&](const Envelope& bundle) {
      return rpc::publish(*quorum, {answer.node}, bundle, client.options().timeout()).front();
    };
    QUORATE_TRY(const std::vector<Envelope> earlier,
                bundles_between(client, answer.holding->newest, links.front().contents));
    bool knows_no_root = false;
    for (const Envelope& bundle : earlier) {
      const rpc::NodeTaken outcome = bring(bundle);
      if (outcome.newest) continue;
      // Otherwise its operator may have trusted a later one by its hash.
      knows_no_root = outcome.newest.error().code == Code::unknown_root;
      if (knows_no_root) note_refusal(client, outcome, "the first trust bundle");
      break;
    }
    if (knows_no_root) continue;
    for (const attestation::TrustChain::Link& link : links) {
      if (link.contents.version <= answer.holding->newest) continue;
      const rpc::NodeTaken outcome = bring(link.envelope);
      if (outcome.newest) continue;
      note_refusal(client, outcome,
                   "version " + std::to_string(link.contents.version) + " of the trust bundle");
      break;
    }
  }
  return Done{};
}

}  // namespace

CommandResult<TrustStore> current_trust(const ClientOptions& options) {
  QUORATE_TRY(TrustStore stored_trust, open_trust_store(options));
  return followed(std::move(stored_trust));
}

CommandResult<TrustStore> update_trust(const ClientOptions& options, const Observer& observer,
                                       const TrustUpdate& params) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(TrustStore stored_trust, TrustStore::open(home));
  const bool is_new = !stored_trust.chain();
  if (params.first) QUORATE_CHECK(stored_trust.begin(*params.first));
  QUORATE_CHECK(check_has_chain(stored_trust));
  const CommandResult<NotTaken> outcome =
      params.from ? take_folder(observer, stored_trust, home::TrustFolder(*params.from))
                  : take_from_nodes(options, observer, stored_trust);
  if (!outcome) {
    // A mistyped hash must not keep the home from starting with the right one.
    std::error_code ignored;
    const bool is_empty = stored_trust.chain()->links().empty() && !stored_trust.chain()->split();
    if (is_new && is_empty)
      std::filesystem::remove(stored_trust.folder().folder() / "first", ignored);
    return Unexpected(outcome.error());
  }
  QUORATE_CHECK(write_copy(stored_trust, params.to));
  // Nodes keep no CRLs, so these can only come from a folder.
  QUORATE_TRY(const auto roots, home::KnownRoots(home).list());
  if (params.from)
    QUORATE_CHECK(copy_crls({home::TrustFolder(*params.from), stored_trust.folder()}, roots,
                            stored_trust, observer));
  if (params.to)
    QUORATE_CHECK(copy_crls({stored_trust.folder(), home::TrustFolder(*params.to)}, roots,
                            stored_trust, observer));
  if (*outcome) return Unexpected(**outcome);
  if (params.from)
    QUORATE_CHECK(check_crls_came(stored_trust, home::TrustFolder(*params.from), roots));
  return followed(std::move(stored_trust));
}

CommandResult<VerifiedTrustFile> verify_trust_file(const ClientOptions& options, const Path& file) {
  QUORATE_TRY(TrustStore stored_trust, open_trust_store(options));
  QUORATE_CHECK(follow_bundle(stored_trust));
  if (const auto bundle = home::read_envelope(file, attestation::bundle_form)) {
    attestation::TrustChain chain = *stored_trust.chain();
    const auto outcome = chain.take(*bundle);
    if (!outcome)
      return command_error(outcome.error(), "`quorate trust update` fetches the missing bundles");
    return VerifiedTrustFile{.is_bundle = true,
                             .is_known = *outcome == attestation::TrustChain::Taken::known};
  }
  QUORATE_TRY(const Envelope list, home::read_envelope(file, attestation::revocation_form));
  attestation::StoredLists lists = *stored_trust.lists();
  QUORATE_TRY(const auto outcome, lists.take(list));
  if (outcome == attestation::StoredLists::Taken::older) return VerifiedTrustFile{.is_older = true};
  return VerifiedTrustFile{.is_overdue = lists.contents().back().next_update <= now_s()};
}

CommandResult<TrustStore> open_trust_store(const ClientOptions& options) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(TrustStore stored_trust, TrustStore::open(home));
  return stored_trust;
}

CommandResult<Done> check_has_chain(const TrustStore& stored_trust) {
  if (stored_trust.chain()) return Done{};
  return usage(
      "this client does not follow a chain of trust bundles yet",
      "run `quorate trust init --sha256 …` with a bundle's hash from somebody you trust; or make a "
      "quorum's first bundle with `quorate trust draft` and `quorate trust propose`");
}

CommandResult<bool> take_bundle(const Observer& observer, TrustStore& stored_trust,
                                const std::string& from, const Envelope& envelope) {
  const bool had_begun = stored_trust.newest_bundle() != nullptr;
  const auto outcome = stored_trust.take_bundle(envelope);
  if (outcome) return *outcome == TrustStore::Taken::taken;
  const Error& error = outcome.error();
  if (error.code == Code::equivocation) return split_error(stored_trust, error);
  if (error.code == Code::io) return Unexpected<Error>(error);
  if (had_begun) {
    observer.warn(from + " has a trust bundle that is not valid, and is ignored: " + error.message);
  }
  return false;
}

CommandResult<Done> sync_bundles(Client& client, TrustStore& stored_trust) {
  QUORATE_CHECK(check_has_chain(stored_trust));
  if (stored_trust.chain()->links().empty()) QUORATE_CHECK(find_first(client, stored_trust));
  // Ask for our newest version again: a different bundle with that version would be a split.
  std::uint64_t version = stored_trust.chain()->links().back().contents.version;
  QUORATE_CHECK(take_version(client, stored_trust, version));
  for (std::uint64_t seen = 0; seen < max_versions; ++seen) {
    QUORATE_TRY(const bool is_new, take_version(client, stored_trust, ++version));
    if (!is_new) break;
  }
  return bring_bundles(client, stored_trust);
}

CommandResult<const statement::TrustRoot*> follow_bundle(TrustStore& stored_trust) {
  QUORATE_CHECK(check_has_chain(stored_trust));
  const auto trusted = stored_trust.chain()->trusted(now_s());
  if (!trusted) {
    const Error& error = trusted.error();
    if (error.code == Code::equivocation) return split_error(stored_trust, error);
    if (error.code != Code::expired) return rejection(error.code, error.message);
    return rejection(
        CommandCode::bundle_expired, error.message,
        "`quorate trust update` fetches the next bundle; if there is none, the people "
        "who sign bundles make it with `quorate trust renew` or `quorate trust propose`");
  }
  const statement::BundleContents& bundle = (*trusted)->contents;
  const statement::TrustRoot* const root = bundle.find(bundle.revocation_root);
  QUORATE_CHECK(stored_trust.follow(*root, bundle.revocation_list));
  return root;
}

CommandResult<Done> check_enough_answered(const Client& client, HomeLists& lists,
                                          const statement::RootId& root_id) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  const auto root = std::ranges::find(roots, root_id, &ceremony::EpochRecord::root_id);
  const std::size_t node_count = lists.nodes().all().size();
  const std::size_t needed =
      std::min<std::size_t>(node_count, root == roots.end() ? 1 : root->members.threshold);
  std::vector<NodeOutcome> silent;
  for (const home::Node& node : lists.nodes().all()) {
    const revocation::Shown& node_state = lists.exchange().shown(node, root_id);
    if (node_state.problem && node_state.newest.empty() &&
        node_state.problem->code != Code::unknown_root)
      silent.push_back({node.name, node_state.problem->code, node_state.problem->message});
  }
  if (node_count - silent.size() >= needed) return lists.check_has_newest();
  auto few = command_error(
      {Code::too_few_nodes, "too few nodes say which revocation list is the newest: " +
                                std::to_string(node_count - silent.size()) + " of the " +
                                std::to_string(needed) + " that are needed"});
  few.value().nodes = std::move(silent);
  return few;
}

CommandResult<std::size_t> publish_to_nodes(Client& client, const Envelope& envelope) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  std::vector<home::RosterNode> nodes;
  for (const auto& link : quorum->links()) nodes.push_back(link->node());
  std::size_t holders = 0;
  for (const rpc::NodeTaken& answer :
       rpc::publish(*quorum, nodes, envelope, client.options().timeout())) {
    if (answer.newest) {
      ++holders;
    } else {
      note_refusal(client, answer, "it");
    }
  }
  return holders;
}

CommandResult<Done> write_copy(const TrustStore& stored_trust, const std::optional<Path>& to) {
  if (!to) return Done{};
  const home::TrustFolder target(*to);
  if (stored_trust.chain()) {
    for (const attestation::TrustChain::Link& link : stored_trust.chain()->links()) {
      QUORATE_CHECK(target.write_bundle(link.contents.version, link.envelope));
    }
  }
  QUORATE_TRY(const std::optional<Envelope> list, stored_trust.folder().revocation_list());
  if (list) {
    QUORATE_CHECK(target.copy_batches(stored_trust.folder(), *list));
    QUORATE_CHECK(target.write_list(*list));
    target.drop_unnamed_batches();
  }
  std::error_code failed;
  if (!std::filesystem::exists(stored_trust.folder().krl(), failed)) return Done{};
  constexpr std::size_t file_limit = std::size_t{4} * 1024 * 1024;
  QUORATE_TRY(const std::string krl, home::read_file(stored_trust.folder().krl(), file_limit));
  QUORATE_TRY(const std::string signature,
              home::read_file(stored_trust.folder().krl_signature(), file_limit));
  QUORATE_CHECK(target.write_krl(krl, signature));
  return Done{};
}

Envelope envelope_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                     const Signature& signature) {
  Envelope envelope;
  if (const auto* list = std::get_if<statement::RevocationList>(&statement.body)) {
    envelope.payload_type = statement::revocation_type;
    envelope.payload = list->payload;
  } else {
    envelope.payload_type = statement::bundle_type;
    envelope.payload = std::get<statement::Bundle>(statement.body).payload;
  }
  envelope.signatures.push_back({to_hex(record.root_id()), signature.bytes});
  return envelope;
}

CommandResult<statement::ListRoots> known_list_roots(const Client& client,
                                                     const home::TrustStore& stored_trust) {
  statement::ListRoots roots;
  QUORATE_TRY(const auto pinned, client.roots());
  for (const ceremony::EpochRecord& record : pinned) {
    if (fits_purpose(statement::Kind::revocation, record.purpose))
      roots.emplace(record.root_id(), record.public_key());
  }
  if (!stored_trust.chain()) return roots;
  for (const attestation::TrustChain::Link& link : stored_trust.chain()->links()) {
    const statement::TrustRoot& root = *link.contents.find(link.contents.revocation_root);
    if (const auto id = root.root_id()) roots.emplace(*id, *root.key);
  }
  return roots;
}

HomeLists::HomeLists(Client& client, rpc::NodeConnections& quorum, home::TrustStore& stored_trust,
                     statement::ListRoots roots)
    : observer_(client.observer()),
      stored_(stored_trust),
      nodes_(quorum, client.options().timeout()),
      exchange_(nodes_, *this, std::move(roots)) {}

CommandResult<std::unique_ptr<HomeLists>> HomeLists::open(Client& client,
                                                          home::TrustStore& stored_trust,
                                                          statement::ListRoots roots) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  return std::unique_ptr<HomeLists>(new HomeLists(client, *quorum, stored_trust, std::move(roots)));
}

CommandResult<Done> HomeLists::check_has_newest() const {
  if (!stored_.followed_root()) return Done{};
  const std::uint64_t highest = exchange_.highest_number(*stored_.followed_root());
  if (stored_.lists()->number() >= highest) return Done{};
  return rejection(CommandCode::stale,
                   "the revocation list " + std::to_string(highest) +
                       " is signed, but this home could not accept it: the warning above says why",
                   "if a batch is missing, start the nodes that are down, or copy its file from "
                   "the keeper's trust folder to " +
                       display(stored_.folder().folder()));
}

std::uint64_t HomeLists::now_s() const { return operations::now_s(); }

Result<std::vector<attestation::Envelope>> HomeLists::stored_lists() const {
  return stored_.folder().all_lists();
}

std::optional<Bytes> HomeLists::stored_batch(const statement::Hash& hash) const {
  return stored_.folder().read_batch(hash);
}

Status HomeLists::store_batch(const statement::Hash& hash, ByteView batch) {
  return stored_.folder().write_batch(hash, batch);
}

Status HomeLists::store_list(const revocation::SignedList& list) {
  const bool is_followed = stored_.followed_root() == list.root_id;
  // Without a bundle all roots share revocation.json.
  if (!is_followed || (lists().roots().size() > 1 && stored_.newest_bundle() == nullptr))
    QUORATE_CHECK(stored_.keep_aside(list.root_id, list.envelope));
  if (!is_followed) return Done{};
  const auto outcome = stored_.take_list(list.envelope);
  if (outcome) return Done{};
  if (outcome.error().code == Code::io) return Unexpected(outcome.error());
  warn("the revocation list " + std::to_string(list.contents.number) +
       " is not stored in this home: " + outcome.error().message);
  return Done{};
}

}  // namespace quorate::operations

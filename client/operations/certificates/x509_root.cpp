#include "client/operations/certificates/x509_root.h"

#include <algorithm>

#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/single_calls.h"
#include "proto/statement/statement.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {

namespace {

// Asks exactly a threshold of nodes, so that the share of each is in the signature.
CommandResult<Signature> sign_with(const Client& client, const ceremony::EpochRecord& record,
                                   const LoadedRequest& loaded, std::vector<std::string> nodes) {
  ClientOptions options = client.options();
  options.nodes = std::move(nodes);
  options.record.reset();
  options.timeout_s = std::min(options.timeout_s, ClientOptions().timeout_s);
  QUORATE_TRY(Client few, Client::open(options, client.observer()));
  return sign(few, record, loaded.statement, loaded.request, std::nullopt);
}

// Returns the nodes whose share did not sign.
std::vector<NodeOutcome> try_other_shares(const Client& client, const ceremony::EpochRecord& record,
                                          const LoadedRequest& loaded, const Signature& first) {
  std::vector<std::string> good;
  good.reserve(record.members.members.size());
  for (const NodeOutcome& signer : first.signers) good.push_back(signer.node);
  std::vector<NodeOutcome> failed;
  for (const ceremony::Member& member : record.members.members) {
    const std::string node = node_name(client.roster(), member.identity);
    if (std::ranges::count(good, node) > 0) continue;
    // The nodes that signed last help, because a node signs one request only so many times.
    std::vector<std::string> nodes(
        good.end() - std::min<std::ptrdiff_t>(std::ssize(good), record.members.threshold - 1),
        good.end());
    nodes.push_back(node);
    const CommandResult<Signature> signature = sign_with(client, record, loaded, std::move(nodes));
    if (signature) {
      good.push_back(node);
      continue;
    }
    const CommandError& reason = signature.error();
    const auto own = std::ranges::find(reason.nodes, node, &NodeOutcome::node);
    failed.push_back(own == reason.nodes.end() ? NodeOutcome{node, reason.code, reason.what}
                                               : *own);
  }
  return failed;
}

// Warns if these times are not those of the certificate that clients have.
x509::Ending compare_with_real_end(Client& client, const ceremony::EpochRecord& record,
                                   const x509::Validity& validity) {
  const CommandResult<x509::Issuer> issuer = x509_issuer(record);
  if (!issuer) return {};
  const StoredChain stored_chain =
      fetch_x509_chain(client, record, client.options().timeout()).value_or(std::nullopt);
  const x509::Ending real = x509::ending_of(validity.valid_before, issuer->terms,
                                            client.is_imported(record.root), stored_chain);
  if (real.of == x509::Ending::Of::own || validity == issuer->terms.validity) return real;
  client.observer().warn(
      "WARNING: this renews only the quorum's self-signed certificate of " + record.root +
      ". Its " + std::string(x509::text(real.of)) + " still ends on " +
      statement::utc(real.until_s) + ": " +
      (real.of == x509::Ending::Of::imported
           ? "`quorate root chain " + record.root +
                 " --none` puts the new one in its place. Certificates that name the old one's "
                 "serial, as easy-rsa's do, verify only under the old one"
           : x509::how_to_renew(real.of, record.root)));
  return real;
}

std::string after_certifying(const CertifiedX509Root& root) {
  const std::string& root_name = root.record.root;
  if (root.real.of == x509::Ending::Of::own)
    return "next: give clients the output of `quorate root show " + root_name + " --format x509`";
  if (root.real.of == x509::Ending::Of::not_kept)
    return "next: clients keep the certificate that they trust; give the CA's to the nodes with "
           "`quorate root chain " +
           root_name + " FILE`";
  return "clients keep the certificate that they trust; the root's " +
         std::string(x509::text(root.real.of)) + " ends on " + statement::utc(root.real.until_s);
}

}  // namespace

CommandResult<x509::Issuer> x509_issuer(const ceremony::EpochRecord& record) {
  if (record.purpose != x509::root_purpose)
    return usage("the root " + record.root + " has the purpose " + record.purpose +
                     ", but X.509 needs the purpose x509-ca",
                 "`quorate root list` shows the roots and their purposes");
  if (record.terms.empty())
    return usage(
        "the root " + record.root + " was made without --subject and --scope, and signs nothing",
        "make another: `quorate root deal --help`");
  QUORATE_TRY(x509::Issuer issuer, x509::Issuer::of(record.public_key(), record.terms));
  return issuer;
}

CommandResult<StoredCertificate> fetch_x509_root(Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 rpc::Milliseconds timeout) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  StoredCertificate best;
  std::size_t answered = 0;
  for (const auto& [node, holding] :
       query_trust_documents(*quorum,
                             {std::string(x509::certificate_type),
                              Bytes(record.root_id().begin(), record.root_id().end())},
                             timeout)) {
    if (holding && record.members.find(node.identity) != nullptr) ++answered;
    if (!holding || !holding->envelope) continue;
    const auto stored = x509::verify_root_certificate(holding->envelope->payload, issuer);
    if (!stored) {
      client.observer().warn("the response from " + node.name +
                             " is ignored, because it is not a valid certificate for " +
                             record.root + ": " + stored.error().message);
    } else if (stored->validity.valid_before > best.validity.valid_before) {
      best = {holding->envelope->payload, stored->validity};
    }
  }
  if (!best.der.empty()) return best;
  if (answered < record.members.threshold)
    return command_error({Code::too_few_nodes, "too few members of " + record.root + " answer"},
                         "`quorate status` shows them");
  return command_error(
      {Code::evidence_missing, "the root " + record.root + " has no certificate yet"},
      "`quorate root certify " + record.root + "` makes it");
}

CommandResult<X509RootResult> certify_x509_root(Client& client, const ceremony::EpochRecord& record,
                                                const X509RootParams& params) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  const std::uint64_t now = now_s();
  x509::RootCertificate body{issuer.terms.validity};
  if (!params.validity.empty()) {
    QUORATE_TRY(body.validity, x509_validity(params.validity, now));
  }
  if (body.validity.valid_before <= now)
    return usage("the validity period that " + record.root + " was created with has ended",
                 "set a new one, as in -V +10y");
  // It would replace the certificate that is valid today.
  if (body.validity.valid_after > now + statement::clock_skew_s && !params.output)
    return usage(
        "a published certificate must be valid from now on, since it replaces the root's current "
        "one",
        "give -V only the end, without FROM:");
  QUORATE_TRY(const statement::Statement statement,
              new_statement(record, {statement::Kind::x509_root, "", saved_lifetime_s, body, now}));
  Credentials credentials;
  QUORATE_TRY(credentials.key, client.home().administrator_key(params.administrator_key));
  QUORATE_TRY(const statement::Request request, make_request(client, statement, credentials));
  const CommandResult<Signature> signature = sign(client, record, statement, request, std::nullopt);
  if (!signature) return Unexpected(for_administrators(signature.error(), params.output));
  if (!params.output) return publish_x509_root(client, record, {request, statement}, *signature);
  compare_with_real_end(client, record, body.validity);
  return write_out(
      client.observer(),
      {record, statement, *signature, *params.output, artifact_of(record, statement, *signature)},
      Overwrite::no);
}

CommandResult<CertifiedX509Root> publish_x509_root(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const LoadedRequest& loaded,
                                                   const Signature& signature) {
  note_others(client.observer(), signature);
  const std::vector<NodeOutcome> not_signed = try_other_shares(client, record, loaded, signature);
  StoredCertificate newest{
      x509::assemble(signature.to_be_signed, record.public_key(), signature.bytes),
      std::get<x509::RootCertificate>(loaded.statement.body).validity};
  const auto stored = fetch_x509_root(client, record, client.options().timeout());
  const bool is_kept = stored && stored->validity.valid_before >= newest.validity.valid_before;
  if (is_kept) newest = *stored;
  QUORATE_CHECK(publish_certificate(client, record, x509::certificate_type, newest.der));
  return CertifiedX509Root{record,          signature,
                           newest.validity, is_kept,
                           not_signed,      compare_with_real_end(client, record, newest.validity)};
}

CommandResult<Done> check_all_shares_signed(const CertifiedX509Root& root) {
  if (root.shares_not_signed.empty()) return Done{};
  const bool are_away = std::ranges::all_of(root.shares_not_signed, [](const NodeOutcome& node) {
    return node.code == signing::SignerStatus::silent ||
           node.code == signing::SignerStatus::unstable || node.code == Code::unreachable ||
           node.code == Code::timed_out;
  });
  const std::string& root_name = root.record.root;
  return Unexpected(CommandError{
      are_away ? Exit::too_few : Exit::refused, CommandCode::shares_not_signed,
      "the root " + root_name + " has its certificate, but not every share was confirmed to work",
      "when that is fixed, `quorate root certify " + root_name + "` tries again",
      root.shares_not_signed});
}

CommandError for_administrators(CommandError reason, const std::optional<Path>& output) {
  if (reason.code == CommandCode::refused)
    reason.next =
        "use --admin-key with a key that the members' node.toml lists as an administrator's";
  if (reason.code == CommandCode::pending && output)
    reason.next += " with -o FILE: without that it is published";
  return reason;
}

CommandResult<Done> publish_certificate(Client& client, const ceremony::EpochRecord& record,
                                        std::string_view type, const Bytes& certificate) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  std::vector<home::RosterNode> members;
  for (const auto& link : quorum->links()) {
    if (record.members.find(link->node().identity) != nullptr) members.push_back(link->node());
  }
  std::size_t accepted_count = 0;
  for (const auto& [node, newest] : rpc::publish(
           *quorum, members, {std::string(type), certificate, {}}, client.options().timeout())) {
    if (newest) {
      ++accepted_count;
    } else {
      client.observer().warn(node.name + " did not store the root's new certificate or chain: " +
                             newest.error().message);
    }
  }
  // Whoever fetches it is content with a threshold of answers, so one of any threshold must have
  // it.
  const std::size_t threshold = record.members.threshold;
  const std::size_t needed = std::max(threshold, record.members.members.size() - threshold + 1);
  if (accepted_count >= needed) return Done{};
  return command_error(
      {Code::too_few_nodes, "too few members accepted the certificate of " + record.root + ": " +
                                std::to_string(accepted_count) + " of the " +
                                std::to_string(needed) + " that are needed"},
      "run the command again when more answer, or write the certificate to a file with -o FILE");
}

std::string format_certified(const CertifiedX509Root& root) {
  const std::size_t members = root.record.members.members.size();
  return root.record.root +
         (root.is_kept ? ": keeps its certificate, valid until " : ": certified until ") +
         statement::utc(root.validity.valid_before) + "; " +
         std::to_string(members - root.shares_not_signed.size()) + " of " +
         std::to_string(members) + " shares have signed\n  " + after_certifying(root) + "\n";
}

}  // namespace quorate::operations

#include "client/operations/certificates/x509_chain.h"

#include <algorithm>

#include "client/keys/certificate_files.h"
#include "client/operations/certificates/x509_root.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/single_calls.h"
#include "platform/os/open_file.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/encoding/file_type.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"
#include "proto/x509/encode_certificate_and_crl.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::operations {

namespace {

constexpr std::size_t parent_file_limit = std::size_t{1024} * 1024;

struct ChainAnswers {
  StoredChain newest;
  std::size_t members = 0;  // of the record, that answered
  std::size_t all = 0;
};

ChainAnswers request_chain(const Client& client, rpc::ConnectedNodes& connected,
                           const std::vector<home::Node>& targets,
                           const ceremony::EpochRecord& record) {
  const statement::RootId id = record.root_id();
  const auto holdings = connected.fetch_document(
      targets, {std::string(x509::chain_type), Bytes(id.begin(), id.end())});
  ChainAnswers out;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const Result<home::TrustDocument>& holding = holdings[i];
    // A release that does not know the type holds none.
    if (!holding && holding.error().code != Code::unknown_kind) continue;
    ++out.all;
    if (record.members.find(targets[i].identity) != nullptr) ++out.members;
    if (!holding || !holding->envelope) continue;
    auto verified = x509::verify_chain(holding->envelope->payload, record.public_key(),
                                       now_s() + statement::clock_skew_s);
    if (!verified) {
      client.observer().warn("the response from " + targets[i].name +
                             " is ignored, because it is not a valid chain for " + record.root +
                             ": " + verified.error().message);
    } else if (!out.newest || replaces(*verified, *out.newest)) {
      out.newest = *std::move(verified);
    }
  }
  return out;
}

rpc::Milliseconds chain_wait(const Client& client) {
  return std::min(client.options().timeout(), rpc::Milliseconds(2000));
}

// Does not wait for more than a threshold of members, so that one that hangs delays no certificate.
CommandResult<ChainAnswers> glance_at_chain(Client& client, const ceremony::EpochRecord& record) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  connected.be_content_with(record.members.threshold);
  std::vector<home::Node> members = connected.all();
  std::erase_if(members, [&](const home::Node& node) {
    return record.members.find(node.identity) == nullptr;
  });
  return request_chain(client, connected, members, record);
}

std::uint64_t self_signed_end(const CommandResult<StoredCertificate>& own) {
  return own ? own->validity.valid_before : 0;
}

CommandResult<Signature> sign_as_administrator(Client& client, const ceremony::EpochRecord& record,
                                               const statement::Statement& statement,
                                               const std::optional<Path>& key) {
  Credentials credentials;
  QUORATE_TRY(credentials.key, client.home().administrator_key(key));
  CommandResult<Signature> signature = sign(client, record, statement, credentials);
  if (!signature) return Unexpected(for_administrators(signature.error(), std::nullopt));
  return signature;
}

// A parent often answers a renewal with the new certificate alone, and its own end still counts.
x509::Chain with_stored_parents(x509::Chain chain, const StoredChain& stored_chain,
                                const x509::Issuer& issuer) {
  if (chain.certificates.size() != 1 || !stored_chain ||
      stored_chain->chain.certificates.size() < 2)
    return chain;
  x509::Chain whole = stored_chain->chain;
  whole.certificates.front() = chain.certificates.front();
  return x509::check_chain(whole, issuer) ? whole : chain;
}

CommandResult<Done> check_chain_is_valid(const x509::Chain& chain) {
  const std::uint64_t now = now_s();
  for (const Bytes& der : chain.certificates) {
    QUORATE_TRY(const x509::Certificate certificate, x509::read_certificate(der));
    const std::string which = "the certificate of " + x509::subject_text(certificate.subject);
    if (now >= certificate.validity.valid_before)
      return usage(which + " expired on " + statement::utc(certificate.validity.valid_before),
                   "give the one that is valid now");
    if (certificate.validity.valid_after > now + statement::clock_skew_s)
      return usage(
          which + " is valid only from " + statement::utc(certificate.validity.valid_after),
          "run the command again then: servers get the chain at once");
  }
  return Done{};
}

void warn_of_parent_trust(const Client& client, const x509::Issuer& issuer) {
  if (issuer.terms.issuing != x509::Issuing::mutual_tls) return;
  client.observer().warn(
      "warning: under a parent CA, this root's issuing CAs can name any client to every server "
      "that trusts the parent");
}

void warn_of_chain(Client& client, const ceremony::EpochRecord& record, const x509::Chain& chain) {
  if (x509::intermediates(chain).empty()) return;
  const auto top = x509::read_certificate(chain.certificates.back());
  if (top && !x509::is_self_signed(chain.certificates.back()))
    client.observer().warn(
        "warning: the chain lacks the certificate of " + x509::subject_text(top->issuer) +
        ", so its expiry and constraints are not checked: include it with `quorate root chain " +
        record.root + " FILE...`");
  const std::uint64_t own_s = self_signed_end(fetch_x509_root(client, record, chain_wait(client)));
  if (own_s == 0 || own_s >= x509::common_validity(chain).valid_before) return;
  client.observer().warn("in case a server trusts " + record.root +
                         " by its self-signed certificate: that one expires on " +
                         statement::utc(own_s) + ", and `quorate root certify " + record.root +
                         " -V +10y` renews it");
}

}  // namespace

CommandResult<StoredChain> fetch_x509_chain(Client& client, const ceremony::EpochRecord& record,
                                            rpc::Milliseconds timeout) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, timeout);
  ChainAnswers responses = request_chain(client, connected, connected.all(), record);
  // With --nodes, the word of all that were named is enough.
  const bool have_all_named =
      !client.options().nodes.empty() && responses.all == connected.all().size();
  if (responses.newest || have_all_named || responses.members >= record.members.threshold)
    return std::move(responses.newest);
  return command_error({Code::too_few_nodes, "too few members of " + record.root + " answer"},
                       "`quorate status` shows them");
}

CommandResult<x509::Ending> fetch_x509_ending(Client& client, const ceremony::EpochRecord& record,
                                              rpc::Milliseconds timeout) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  const auto own = fetch_x509_root(client, record, timeout);
  if (!own && own.error().code != Code::evidence_missing) return Unexpected(own.error());
  QUORATE_TRY(const StoredChain stored_chain, fetch_x509_chain(client, record, timeout));
  return x509::ending_of(self_signed_end(own), issuer.terms, client.is_imported(record.root),
                         stored_chain);
}

CommandResult<statement::Statement> fit_to_chain(Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 statement::Statement statement) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  QUORATE_TRY(const ChainAnswers responses, glance_at_chain(client, record));
  const std::uint64_t end_s = validity_of(statement).value_or(x509::Validity()).valid_before;
  std::uint64_t own_s = issuer.terms.validity.valid_before;
  if (responses.newest && !responses.newest->chain.certificates.empty()) {
    QUORATE_TRY(const Bytes to_be_signed, statement::certificate_to_be_signed(statement, issuer));
    if (const Status fits = x509::check_under(responses.newest->chain, to_be_signed, issuer); !fits)
      return Unexpected(
          CommandError{Exit::usage, fits.error().code,
                       "verifiers would refuse this certificate: " + fits.error().message,
                       "narrow the request, or ask for another chain; `quorate root show " +
                           record.root + " --format x509-chain` writes the current one"});
  } else if (end_s > own_s) {
    if (responses.all == 0) return statement;
    const auto own = fetch_x509_root(client, record, chain_wait(client));
    if (!own && own.error().code != Code::evidence_missing) return Unexpected(own.error());
    if (own) own_s = own->validity.valid_before;
  }
  const x509::Ending ending =
      x509::ending_of(own_s, issuer.terms, client.is_imported(record.root), responses.newest);
  if (ending.until_s == 0 || ending.until_s >= end_s) return statement;
  const std::string subject = "the root's " + std::string(x509::text(ending.of));
  const std::string advice = x509::how_to_renew(ending.of, record.root);
  const std::string day = statement::utc(ending.until_s);
  if (ending.until_s <= now_s()) return usage(subject + " expired on " + day, advice);
  if (ending.until_s <= validity_of(statement)->valid_after)
    return usage(subject + " ends before this certificate begins, on " + day, advice);
  client.observer().warn("warning: " + subject + " ends first, on " + day +
                         ", and no certificate lasts longer: " + advice);
  if (auto* leaf = std::get_if<x509::Leaf>(&statement.body)) {
    leaf->validity.valid_before = ending.until_s;
    statement.kind = statement::kind_for(*leaf);
  } else {
    std::get<x509::IssuingCa>(statement.body).validity.valid_before = ending.until_s;
  }
  return statement;
}

void remember_lifetime(const Observer& observer, const Path& file, const x509::Validity& wanted,
                       const x509::Validity& granted) {
  if (file == "-") return;
  const Path note = file.string() + ".lifetime";
  if (std::error_code ignored; wanted.valid_before <= granted.valid_before) {
    std::filesystem::remove(note, ignored);  // one that stays names another end
    return;
  }
  const std::string text = std::to_string(granted.valid_before) + " " +
                           std::to_string(wanted.valid_before - wanted.valid_after) + "\n";
  if (const Status stored = home::write_file(note, text, 0644, home::Existing::replace); !stored)
    observer.warn(
        "the requested lifetime could not be saved beside the certificate, so its renewals will "
        "have the same shortened lifetime, unless you pass -V: " +
        stored.error().message);
}

x509::Validity wanted_validity(const Path& file, const x509::Validity& granted) {
  const std::string text = read_path(file.string() + ".lifetime", 64, Pipes::refused).value_or("");
  std::string_view rest = text;
  if (whole_number(take_until(rest, ' ')) != granted.valid_before) return granted;
  const auto lifetime_s = whole_number<std::uint32_t>(take_until(rest, '\n'));
  return lifetime_s ? x509::Validity{granted.valid_after, granted.valid_after + *lifetime_s}
                    : granted;
}

// The signers are a threshold of the newest epoch, and have just answered.
CommandResult<std::vector<Bytes>> chain_behind(Client& client, const ceremony::EpochRecord& record,
                                               const Signature& signature) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  std::vector<home::Node> signers = connected.all();
  std::erase_if(signers, [&](const home::Node& node) {
    return std::ranges::count(signature.signers, node.name, &NodeOutcome::node) == 0;
  });
  ChainAnswers responses = request_chain(client, connected, signers, record);
  if (responses.all < signature.signers.size()) {
    QUORATE_TRY(responses.newest, fetch_x509_chain(client, record, client.options().timeout()));
  }
  if (!responses.newest || responses.newest->chain.certificates.empty())
    return std::vector<Bytes>();
  QUORATE_TRY(const x509::Certificate certificate,
              x509::read_certificate(
                  x509::assemble(signature.to_be_signed, record.public_key(), signature.bytes)));
  if (certificate.validity.valid_before > common_validity(responses.newest->chain).valid_before)
    return usage(
        "the root's chain has changed, and ends before this certificate, which was signed but not "
        "written",
        "make the request again");
  return x509::intermediates(responses.newest->chain);
}

CommandResult<Signed> write_with_chain(Client& client, Signed result, Overwrite overwrite) {
  QUORATE_TRY(const std::vector<Bytes> behind,
              chain_behind(client, result.record, result.signature));
  result.artifact =
      artifact_of(result.record, result.statement, result.signature) + x509::pem_of(behind);
  return write_out(client.observer(), std::move(result), overwrite);
}

CommandResult<Signed> request_parent(Client& client, const ceremony::EpochRecord& record,
                                     const ParentRequestParams& params) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  QUORATE_CHECK(check_target(params.output, params.overwrite));
  warn_of_parent_trust(client, issuer);
  QUORATE_TRY(const statement::Statement statement,
              new_statement(record, {statement::Kind::x509_request, "", saved_lifetime_s,
                                     x509::ParentRequest{}}));
  CommandResult<Signature> signature =
      sign_as_administrator(client, record, statement, params.administrator_key);
  if (!signature && signature.error().code == CommandCode::pending)
    signature.error().next += " with -o " + shell_argument(params.output.string());
  if (!signature) return Unexpected(signature.error());
  return write_out(
      client.observer(),
      {record, statement, *signature, params.output, artifact_of(record, statement, *signature)},
      params.overwrite);
}

CommandResult<x509::Chain> read_chain_files(const ceremony::EpochRecord& record,
                                            const std::vector<std::string>& files) {
  QUORATE_CHECK(x509_issuer(record));
  std::vector<Bytes> all;
  for (const std::string& file : files) {
    const Result<std::string> content = home::read_file(file, parent_file_limit);
    if (!content) return usage(content.error().message);
    const auto found = x509::documents_in(x509::certificate_label, bytes_of(*content));
    if (!found || found->empty())
      return usage(file + ": " +
                   encoding::wrong_file(*content, encoding::FileType::certificate)
                       .value_or(found ? "there is no certificate in it" : found.error().message));
    all.insert(all.end(), found->begin(), found->end());
  }
  Result<x509::Chain> chain = x509::ordered_chain(std::move(all), record.public_key());
  if (!chain) return usage(joined(files) + ": " + chain.error().message);
  return *std::move(chain);
}

CommandResult<PublishedChain> set_x509_chain(Client& client, const ceremony::EpochRecord& record,
                                             x509::Chain chain,
                                             const std::optional<Path>& administrator_key) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  if (const Status fits = x509::check_chain(chain, issuer); !fits)
    return usage(fits.error().message);
  QUORATE_TRY(const StoredChain stored_chain,
              fetch_x509_chain(client, record, client.options().timeout()));
  chain = with_stored_parents(std::move(chain), stored_chain, issuer);
  QUORATE_CHECK(check_chain_is_valid(chain));
  if (!x509::intermediates(chain).empty()) warn_of_parent_trust(client, issuer);
  // Nobody has to approve again what too few members took the first time.
  if (stored_chain && stored_chain->chain == chain) {
    QUORATE_CHECK(publish_certificate(client, record, x509::chain_type, encode(*stored_chain)));
    return PublishedChain{record, std::move(chain)};
  }
  QUORATE_TRY(
      const statement::Statement statement,
      new_statement(record, {statement::Kind::x509_chain, "", saved_lifetime_s, std::move(chain),
                             std::max(now_s(), stored_chain ? stored_chain->issued + 1 : 0)}));
  QUORATE_TRY(const Signature signature,
              sign_as_administrator(client, record, statement, administrator_key));
  return publish_x509_chain(client, record, statement, signature);
}

CommandResult<PublishedChain> publish_x509_chain(Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 const statement::Statement& statement,
                                                 const Signature& signature) {
  note_others(client.observer(), signature);
  const x509::SignedChain signed_chain{statement.root_id, statement.not_before,
                                       std::get<x509::Chain>(statement.body), signature.bytes};
  QUORATE_TRY(const StoredChain stored_chain,
              fetch_x509_chain(client, record, client.options().timeout()));
  if (stored_chain && replaces(*stored_chain, signed_chain))
    return usage("another chain was set for " + record.root + " since this request was made",
                 "run `quorate root chain` again to replace it with this one");
  QUORATE_CHECK(publish_certificate(client, record, x509::chain_type, encode(signed_chain)));
  warn_of_chain(client, record, signed_chain.chain);
  return PublishedChain{record, signed_chain.chain};
}

CommandResult<Done> publish_x509_chain_again(Client& client, const ceremony::EpochRecord& record) {
  QUORATE_TRY(const StoredChain stored_chain,
              fetch_x509_chain(client, record, client.options().timeout()));
  if (!stored_chain) return Done{};
  return publish_certificate(client, record, x509::chain_type, encode(*stored_chain));
}

std::string format_chain(const x509::Chain& chain) {
  if (chain.certificates.empty()) return "none, so the quorum's self-signed certificate counts";
  const auto first = x509::read_certificate(chain.certificates.front());
  const bool has_parent = first && !x509::intermediates(chain).empty();
  return (has_parent ? "under " + x509::subject_text(first->issuer)
                     : std::string("the CA's self-signed certificate")) +
         ", until " + statement::utc(x509::common_validity(chain).valid_before);
}

}  // namespace quorate::operations

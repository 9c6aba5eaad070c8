#include "client/operations/audit/trace.h"

#include <algorithm>

#include "client/audit/cross_check.h"
#include "client/home/files.h"
#include "client/operations/audit/verify_ledgers.h"
#include "client/operations/signing/file_digest.h"
#include "client/operations/signing/pending_request.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "proto/acme/finalize.h"
#include "proto/attestation/cosign_signature.h"
#include "proto/encoding/file_type.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/cosign.h"
#include "proto/statement/release.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::operations {
namespace {

using ledger::Hash;

void add_once(std::vector<std::string>& names, const std::vector<std::string>& more) {
  for (const std::string& name : more) {
    if (std::ranges::find(names, name) == names.end()) names.push_back(name);
  }
}

// Of a signature over a file there may be several requests: the same bytes, asked for again.
CommandResult<std::set<Hash>> requests_of(const Client& client,
                                          const std::vector<audit::LedgerCopy>& ledger_copies,
                                          const Traced& traced) {
  if (traced.request_id) return std::set<Hash>{*traced.request_id};
  std::set<Hash> documents{traced.document};
  if (traced.first_document) documents.insert(*traced.first_document);
  std::set<Hash> requests;
  revocation::Query query;
  for (const Hash& document_hash : documents)
    query.terms.insert({revocation::Field::document, std::string(text_of(document_hash))});
  const RecordReader reader(client, ledger_copies, records_with(query));
  for (const audit::LedgerCopy& ledger_copy : ledger_copies) {
    QUORATE_CHECK(reader.read(ledger_copy, [&](const ReadRecord& read, const audit::Texts&) {
      const auto* verdict = std::get_if<ledger::Verdict>(&read.record.body);
      if (verdict == nullptr || verdict->root_id != traced.root_id) return;
      if (documents.contains(verdict->document)) requests.insert(verdict->request_id);
    }));
  }
  return requests;
}

Status check_is_statement_of(const Client& client, const Traced& traced, ByteView statement_bytes) {
  QUORATE_TRY(const statement::Statement parsed, statement::parse(statement_bytes));
  for (const auto& root : client.roots().value_or(std::vector<ceremony::EpochRecord>())) {
    if (root.root_id() != traced.root_id) continue;
    const auto bytes = statement::to_be_signed(parsed, root.public_key(), root.terms);
    if (bytes && encoding::document(*bytes) == traced.document) return Done{};
  }
  return fail(Code::order_invalid,
              "the recorded statement is for another certificate than the one being traced, or its "
              "root is not pinned here");
}

// A node can write any evidence into its ledger. So that counts only if the traced certificate
// follows from it, and all its signatures verify.
Status add_order(const Client& client, const Traced& traced, const ledger::Verdict& verdict,
                 const audit::Texts& texts, std::optional<TracedOrder>& order) {
  if (verdict.evidence.size() != 1) return Done{};
  const Bytes* const text = texts.find(verdict.evidence.front().data);
  const Bytes* const statement_bytes = texts.find(verdict.request_id);
  if (text == nullptr || statement_bytes == nullptr) return Done{};
  const auto evidence = acme::evidence_behind(verdict.evidence.front().type, *text);
  if (!evidence) return Done{};
  QUORATE_CHECK(check_is_statement_of(client, traced, *statement_bytes));
  QUORATE_CHECK(acme::check_request(*evidence, *statement_bytes));
  QUORATE_CHECK(acme::verify_validation_results(*evidence));
  const acme::OrderParams& params = evidence->order.terms;
  if (!order) order = TracedOrder{params.account};
  for (const acme::NodeValidation& node_validation : evidence->validations) {
    QUORATE_TRY(const ed25519::Point identity, ed25519::Point::parse(node_validation.node));
    for (std::size_t index = 0; index < params.names.size(); ++index) {
      TracedValidation validation{node_name(client.roster(), identity),
                                  x509::text(params.names[index]),
                                  node_validation.results[index].seen};
      if (std::ranges::count(order->results, validation) == 0)
        order->results.push_back(std::move(validation));
    }
  }
  return Done{};
}

CommandResult<ArtifactHistory> look_up(const Client& client,
                                       const std::vector<audit::LedgerCopy>& ledger_copies,
                                       const Traced& traced) {
  ArtifactHistory history;
  QUORATE_TRY(history.requests, requests_of(client, ledger_copies, traced));
  if (history.requests.empty()) return history;
  revocation::Query query;
  for (const Hash& id : history.requests)
    query.terms.insert({revocation::Field::request, revocation::request_term(id)});
  const RecordReader reader(client, ledger_copies, records_with(query));
  for (const audit::LedgerCopy& ledger_copy : ledger_copies) {
    const ed25519::Point identity = owner_of(ledger_copy, client.roster()).identity;
    QUORATE_CHECK(reader.read(ledger_copy, [&](const ReadRecord& read, const audit::Texts& texts) {
      const auto* found = std::get_if<ledger::Verdict>(&read.record.body);
      if (found == nullptr || !history.requests.contains(found->request_id)) return;
      const ledger::Verdict& verdict = *found;
      history.decided.push_back(
          {read, persons_of(verdict, texts), reason_of(verdict, texts), identity});
      if (const Status added = add_order(client, traced, verdict, texts, history.order); !added) {
        client.observer().warn("WARNING: the ACME evidence in the ledger of " + read.node +
                               " is not valid: " + printable(added.error().message));
      }
    }));
  }
  std::ranges::stable_sort(history.decided, {}, [](const TracedVerdict& decision) {
    return decision.read.record.time_ms;
  });
  for (const TracedVerdict& decision : history.decided) {
    add_once(history.requesters, decision.persons.requesters);
    if (decision.verdict().decision != ledger::Decision::approve) continue;
    add_once(history.approved, decision.persons.approved);
    if (decision.verdict().document == traced.document) history.signers.insert(decision.read.node);
  }
  return history;
}

std::vector<audit::EpochCount> count_signers(const Traced& traced, const ArtifactHistory& history,
                                             const std::vector<ceremony::EpochRecord>& records) {
  audit::Epochs epochs;
  for (const ceremony::EpochRecord& record : records) {
    if (record.root_id() == traced.root_id) epochs.emplace(record.members.epoch, &record);
  }
  std::vector<audit::Approval> approvals;
  for (const TracedVerdict& decision : history.decided) {
    const ledger::Verdict& verdict = decision.verdict();
    if (verdict.decision != ledger::Decision::approve || verdict.document != traced.document)
      continue;
    approvals.push_back({decision.identity, verdict.epoch, verdict.not_after});
  }
  return audit::count_approvals(epochs, approvals);
}

CommandResult<TraceConclusion> conclude(const Client& client, const Traced& traced,
                                        const ArtifactHistory& history) {
  if (!traced.problem.empty()) return TraceConclusion{traced.problem, false};
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, known_epochs(client));
  const auto root = std::ranges::find_if(roots, [&](const ceremony::EpochRecord& candidate) {
    return candidate.root_id() == traced.root_id;
  });
  if (root == roots.end()) {
    return TraceConclusion{"the root is not pinned here, so its key can't be identified", false};
  }
  const std::vector<audit::EpochCount> counts = count_signers(traced, history, roots);
  if (counts.empty() && !history.signers.empty()) {
    return TraceConclusion{
        "the members of its epoch are not known here: `quorate audit pull` fetches them from nodes "
        "that were members then",
        false};
  }
  const audit::EpochCount best = counts.empty() ? audit::EpochCount{&*root, {}} : counts.front();
  const std::size_t needed = best.record->members.threshold;
  const std::string count = std::to_string(best.approved.size()) +
                            " ledgers here say so, and it takes " + std::to_string(needed);
  if (best.is_enough()) return TraceConclusion{"approved: " + count, true};
  // A request that was refused, or waits, was never to be more than that.
  if (traced.request_id) return TraceConclusion{"not signed, as far as is known: " + count, true};
  const std::string otherwise =
      client.is_imported(root->root)
          ? "it was made by whoever held the key before, or by another quorum"
          : "a node signed without recording it";
  return TraceConclusion{"NOT ACCOUNTED FOR: " + count +
                             "; pull the others' ledgers, and if they don't know it either, " +
                             otherwise,
                         false};
}

constexpr std::size_t traced_file_limit = 2 * statement::largest_crl;  // in PEM

CommandResult<ledger::Hash> root_of(const ssh::PublicKey& key) {
  if (const auto point = key.ed25519_point()) return *point;
  return usage("it is signed by a " + std::string(ssh::type_name(key.kind())) +
               " key, but a root's key is ssh-ed25519, so the quorum did not sign this file");
}

CommandResult<Traced> trace_certificate(std::string_view text, const Path& file) {
  const Result<ssh::ParsedCertificate> parsed = ssh::read_certificate(text);
  if (!parsed) {
    return usage(display(file) +
                 " is not a certificate, signature or request that Quorate recognises: " +
                 parsed.error().message);
  }
  QUORATE_TRY(const ledger::Hash root, root_of(parsed->ca));
  QUORATE_TRY(const Bytes signed_bytes,
              ssh::to_be_signed(parsed->fields, parsed->ca, parsed->nonce, parsed->serial));
  const bool is_user = parsed->fields.type == ssh::CertificateType::user;
  return Traced{std::string(statement::title(is_user ? statement::Kind::ssh_user
                                                     : statement::Kind::ssh_host)),
                root, encoding::document(signed_bytes), std::nullopt,
                parsed->signature_valid ? "" : "its signature is NOT valid"};
}

CommandResult<Traced> trace_signature(std::string_view text, const Path& file,
                                      const std::optional<Path>& of) {
  QUORATE_TRY(const ssh::Sshsig sshsig, ssh::Sshsig::parse_armour(text));
  QUORATE_TRY(const ledger::Hash root, root_of(sshsig.key));
  Path signed_file = file;
  if (of) {
    signed_file = *of;
  } else if (file.extension() == ".sig") {
    signed_file.replace_extension();
  } else {
    return usage("can't tell which file " + display(file) +
                     " is a signature of, because its name does not end in .sig",
                 "--file names that file");
  }
  const Result<FileDigest> digest = digest_file(signed_file, {});
  if (!digest) return usage(digest.error().message, "--file names the file that was signed");
  const Bytes signed_bytes = ssh::signed_data(sshsig.name_space, digest->hash);
  const bool holds = ssh::verify(sshsig.key, sshsig.signature, signed_bytes).has_value();
  return Traced{std::string(statement::title(statement::Kind::file)), root,
                encoding::document(signed_bytes), std::nullopt,
                holds ? "" : "it is NOT a signature of " + display(signed_file)};
}

CommandResult<Traced> trace_request(const Path& file) {
  QUORATE_TRY(const LoadedRequest loaded, load_request(file));
  const statement::Statement& statement = loaded.statement;
  Traced traced{"request for " + std::string(title(statement.kind)),
                statement.root_id,
                {},
                statement::request_id(loaded.request.statement),
                ""};
  if (is_x509(statement.kind)) {
    traced.x509_statement = statement;
    traced.names = certified_names(statement);
    return traced;
  }
  if (const auto* cosign = std::get_if<statement::Cosign>(&statement.body)) {
    traced.document = encoding::document(cosign_message(*cosign));
    return traced;
  }
  if (is_openpgp(statement.kind)) {
    traced.openpgp_statement = statement;
    return traced;
  }
  const Result<ssh::PublicKey> root = statement::ed25519_root(statement.root_id);
  if (!root)
    return usage("the request file is damaged: its root id is not a valid Ed25519 public key");
  if (const auto bytes = statement::to_be_signed(statement, *root))
    traced.document = encoding::document(*bytes);
  return traced;
}

CommandResult<Traced> trace_cosign(std::string_view text, const Path& file,
                                   const std::optional<Path>& of) {
  const Result<attestation::CosignSignature> cosign = attestation::read_cosign_signature(text);
  if (!cosign)
    return usage(display(file) + " is not a single cosign signature: " + cosign.error().message,
                 "`cosign download signature` prints one on each line: trace each line by itself");
  Traced traced{};
  traced.unattributed.emplace().push_back({cosign_message(cosign->body), cosign->signature});
  // A forger may have signed a payload that no node would read. It is traced all the same.
  const auto contents = parse_cosign(cosign->body).value_or(statement::CosignContents());
  for (const statement::CosignSubject& subject : contents.subjects)
    traced.names += (traced.names.empty() ? "sha256:" : ", sha256:") + subject.sha256;
  if (!of) return traced;
  QUORATE_TRY(const FileDigest digest, digest_file(*of, {}, Hashed::sha256));
  const std::string hash = to_hex(ByteView(digest.hash).first(32));
  if (std::ranges::count(contents.subjects, hash, &statement::CosignSubject::sha256) == 0)
    traced.problem = "it is NOT a signature of " + display(*of);
  return traced;
}

// The file's first certificate, else its first CRL.
Result<std::optional<Traced>> trace_x509(std::string_view text) {
  QUORATE_TRY(auto documents, x509::documents_in(x509::certificate_label, bytes_of(text)));
  Traced traced{};
  traced.what = title(documents.empty() ? statement::Kind::crl : statement::Kind::x509);
  if (documents.empty()) {
    QUORATE_TRY(documents, x509::documents_in(x509::crl_label, bytes_of(text)));
    if (documents.empty()) return std::nullopt;
  } else {
    QUORATE_TRY(const x509::Certificate read, x509::read_certificate(documents.front()));
    traced.names = read.names.empty() ? x509::subject_text(read.subject) : x509::text(read.names);
  }
  traced.x509_document = std::move(documents.front());
  QUORATE_TRY(const Bytes signed_bytes, x509::signed_part(traced.x509_document));
  traced.document = encoding::document(signed_bytes);
  return traced;
}

CommandResult<Traced> attribute_x509(Traced traced,
                                     const std::vector<ceremony::EpochRecord>& roots) {
  for (const ceremony::EpochRecord& root : roots) {
    if (root.terms.empty()) continue;
    if (x509::is_signed_by(traced.x509_document, root.public_key())) {
      traced.root_id = root.root_id();
      return traced;
    }
    if (!traced.x509_statement || root.root_id() != traced.root_id) continue;
    const auto bytes =
        statement::to_be_signed(*traced.x509_statement, root.public_key(), root.terms);
    if (bytes) traced.document = encoding::document(*bytes);
  }
  if (traced.x509_statement) return traced;
  return command_error(
      {Code::signature_invalid, "NOT ACCOUNTED FOR: no root that is pinned here signed this"},
      "certificates from an issuing CA are in no ledger: trace the certificate of that CA");
}

// Finds the root that signed a release, an X.509 certificate or a CRL. Fails if none of `roots`
// did.
CommandResult<Traced> attribute(Traced traced, const std::vector<ceremony::EpochRecord>& roots) {
  if (traced.x509_statement || !traced.x509_document.empty())
    return attribute_x509(std::move(traced), roots);
  for (const ceremony::EpochRecord& root : roots) {
    if (!traced.openpgp_statement || root.root_id() != traced.root_id) continue;
    if (const auto bytes = statement::to_be_signed(*traced.openpgp_statement, root.public_key()))
      traced.document = encoding::document(*bytes);
  }
  if (!traced.unattributed) return traced;
  for (const ceremony::EpochRecord& root : roots) {
    auto kind = statement::release_kind(root.purpose);
    if (fits_purpose(statement::Kind::cosign, root.purpose)) kind = statement::Kind::cosign;
    if (!kind) continue;
    if (kind == statement::Kind::rpm && !traced.is_package) kind = statement::Kind::repomd;
    for (const auto& [message, signature, file_hash] : *traced.unattributed) {
      if (!openpgp::is_signed_by(root.public_key(), message, signature)) continue;
      Traced found{std::string(title(*kind)), root.root_id(), encoding::document(message),
                   std::nullopt, ""};
      found.names = traced.names;
      found.problem = traced.problem;
      if (file_hash.empty()) return found;
      found.first_document = encoding::document(file_hash);
      if (openpgp::is_signed_by(root.public_key(), file_hash,
                                ByteView(message).first(signature.size())))
        return found;
    }
  }
  return command_error(
      {Code::signature_invalid, "NOT ACCOUNTED FOR: no root that is pinned here signed this"},
      "if your users' tools accept it, it was signed with another key, or with a copy of an "
      "imported key");
}

}  // namespace

CommandResult<Trace> trace_artifact(Client& client, Traced artifact, bool is_offline) {
  Trace trace{};
  if (!is_offline) {
    QUORATE_TRY(trace.findings, pull_or_warn(client, "not pulled: "));
  }
  QUORATE_TRY(const std::vector<audit::LedgerCopy> ledger_copies, open_with_former(client));
  QUORATE_CHECK(check_pulled(ledger_copies));
  QUORATE_TRY(const auto pinned, client.roots());
  QUORATE_TRY(trace.traced, attribute(std::move(artifact), pinned));
  const Traced& traced = trace.traced;
  QUORATE_TRY(trace.history, look_up(client, ledger_copies, traced));
  QUORATE_TRY(trace.roots, root_names(client));
  QUORATE_TRY(trace.conclusion, conclude(client, traced, trace.history));
  if (trace.conclusion.is_good && traced.first_document) {
    const Traced first{traced.what, traced.root_id, *traced.first_document, std::nullopt, ""};
    QUORATE_TRY(trace.conclusion, conclude(client, first, trace.history));
  }
  trace.is_imported = trace.roots.contains(traced.root_id) &&
                      client.is_imported(root_name(trace.roots, traced.root_id));
  return trace;
}

CommandResult<Traced> read_traced(const Path& file, const std::optional<Path>& of) {
  Traced released{};
  QUORATE_TRY(released.unattributed, package_signatures(file));
  released.is_package = released.unattributed.has_value();
  if (released.unattributed) return released;
  QUORATE_TRY(const std::string text, home::read_file(file, traced_file_limit));
  if (attestation::looks_like_cosign_signature(text)) return trace_cosign(text, file, of);
  // Before other armour: a tag's message may hold anybody's armour.
  QUORATE_TRY(released.unattributed, release_signatures(text, file, of));
  if (released.unattributed) return released;
  if (statement::is_armoured_request(text)) return trace_request(file);
  if (ssh::Sshsig::is_armour(text)) return trace_signature(text, file, of);
  const Result<std::optional<Traced>> of_x509 = trace_x509(text);
  if (!of_x509) return usage(display(file) + ": " + of_x509.error().message);
  if (*of_x509) return **of_x509;
  if (const auto other = encoding::wrong_file(text, encoding::FileType::traceable))
    return usage(display(file) + ": " + *other);
  return trace_certificate(text, file);
}

}  // namespace quorate::operations

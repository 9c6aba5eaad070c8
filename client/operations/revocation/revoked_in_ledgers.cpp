#include "client/operations/revocation/revoked_in_ledgers.h"

#include <algorithm>

#include "client/operations/audit/ledgers.h"
#include "proto/request/request.h"
#include "proto/statement/x509.h"

namespace quorate::operations {

using trust::Certificates;
using trust::Revocable;

namespace {

// The names that the node has not erased.
Certificates::Known known_of(const record::Verdict& verdict, const audit::Texts& texts,
                             const std::string& node, trust::KnownPeople& people) {
  Certificates::Known known{
      {}, true, texts.find(verdict.request_id), texts.find(verdict.profile), node};
  for (const record::SeenEvidence& evidence : verdict.evidence) {
    const Bytes* const name = texts.find(evidence.person);
    if (name != nullptr) people.see_name(text_of(*name));
    if (evidence.type == request::approval) continue;
    known.has_names = known.has_names && name != nullptr;
    if (name != nullptr) known.asked_by.emplace_back(text_of(*name));
  }
  return known;
}

void note_what_is_left_out(const Certificates& certificates, const Certificates::Entries& entries,
                           const Observer& observer) {
  if (certificates.of_unknown_roots() > 0) {
    observer.warn(std::to_string(certificates.of_unknown_roots()) +
                  " certificates in the ledgers are left out: neither this client nor its trust "
                  "bundle knows their roots, and nodes could not make a KRL of a list with them");
  }
  if (entries.without_serial > 0) {
    observer.warn("WARNING: " + std::to_string(entries.without_serial) +
                  " certificates are left out, because their serials were chosen with `ssh-keygen "
                  "-z` and have been erased from the ledgers. sshd STILL ACCEPTS them: revoke them "
                  "by file or serial");
  }
  for (const auto& [node, count] : entries.left_out) {
    observer.warn("WARNING: " + std::to_string(count) +
                  " certificates are left out that "
                  "only the ledger of " +
                  node + " has, beside " + std::to_string(trust::entries_of_one_ledger) +
                  " that are entered: the limit keeps a single node from filling the list. If they "
                  "are real, sshd STILL ACCEPTS them: revoke again when the other nodes answer");
  }
}

}  // namespace

CommandResult<InLedgers> look_up_in_ledgers(Client& client, const std::vector<Revocable>& revoked,
                                            const trust::RootIds& roots,
                                            const trust::X509Roots& x509_roots) {
  QUORATE_TRY(const auto findings, pull_or_warn(client, "no certificates were looked up at "));
  for (const audit::Finding& finding : findings) {
    client.observer().warn("FOUND " + std::string(audit::name(finding.kind)) + ": " + finding.what);
  }
  QUORATE_TRY(const std::vector<audit::Replica> replicas, open_replicas(client));
  InLedgers found;
  Certificates certificates(revoked, now_s(), roots, x509_roots);
  for (const audit::Replica& replica : replicas) {
    QUORATE_TRY(const audit::Texts texts, texts_of(replica));
    const Bytes* newest_policy = nullptr;
    QUORATE_CHECK(read_records(replica, [&](const ReadRecord& read) {
      if (const auto* verdict = std::get_if<record::Verdict>(&read.record.body)) {
        certificates.see(read.record, known_of(*verdict, texts, replica.node(), found.people));
      }
      if (const auto* people = std::get_if<record::People>(&read.record.body)) {
        for (const record::Hash& veil : {people->before, people->now}) {
          const Bytes* const policy = texts.find(veil);
          if (policy != nullptr) found.people.see_policy(*policy, trust::KnownPeople::Age::former);
        }
        newest_policy = texts.find(people->now);
      }
    }));
    if (newest_policy != nullptr) found.people.see_policy(*newest_policy);
  }
  Certificates::Entries entries = certificates.entries(found.people);
  if (entries.names_roots_own) return trust::refuse_roots_own();
  for (const std::string& serial : entries.of_same_keys)
    client.observer().warn(
        "WARNING: this does not revoke " + serial +
        ", which is for the same key and may be a renewal: name it too, or pass --stolen");
  note_what_is_left_out(certificates, entries, client.observer());
  for (const std::string& names : entries.servers)
    client.observer().warn("this revokes a certificate that servers may use: " + names);
  found.certificates = std::move(entries.list);
  const bool is_of_people = std::ranges::any_of(revoked, [](const Revocable& one) {
    return one.type == statement::RevocationType::person &&
           !one.value.starts_with(statement::revoked_certificate_prefix);
  });
  if (is_of_people && certificates.nameless() > 0) {
    client.observer().warn(
        "WARNING: nobody can say whose " + std::to_string(certificates.nameless()) +
        " certificates are: the names in the ledgers were erased. If one belongs to a person whom "
        "you are revoking, sshd STILL ACCEPTS IT. Revoke it by its file or serial: `quorate "
        "revoke alice-cert.pub`, `quorate revoke ROOT:SERIAL`");
  }
  return found;
}

}  // namespace quorate::operations

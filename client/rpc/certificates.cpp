#include "client/rpc/certificates.h"

#include "client/rpc/answer.h"
#include "client/rpc/description.h"
#include "client/rpc/round.h"

namespace quorate::driver {
namespace {

// What to fetch. On `quorate/1` a root has one ceremony, which is known by its id alone.
std::optional<ceremony::Id> ceremony_of(const wire::v1::Answer& answer, const Link& link,
                                        const ceremony::EpochRecord& record) {
  if (!answer.has_description()) return std::nullopt;
  if (link.protocol() != layout::Protocol::v1) return record.transcript;
  const Result<Description> description = decode(answer.description(), link.node());
  if (!description) return std::nullopt;
  for (const DescribedCeremony& one : description->ceremonies) {
    if (one.state == "active" && one.proposal.root == record.root) {
      return ceremony::id(one.proposal);
    }
  }
  return std::nullopt;
}

}  // namespace

Result<ceremony::Certificate> fetch_certificate(NodeConnections& quorum,
                                                const std::vector<Link*>& nodes,
                                                const ceremony::EpochRecord& record,
                                                Milliseconds timeout) {
  std::vector<Question> questions;
  for (Link* const link : nodes) {
    wire::v1::Ask ask;
    ask.mutable_describe();
    questions.push_back({link, std::move(ask)});
  }
  const auto described = ask_all(quorum, std::move(questions), timeout, Patience::first_failure);
  std::vector<Question> fetches;
  for (std::size_t i = 0; i < described.size(); ++i) {
    if (!described[i]) continue;
    const auto id = ceremony_of(*described[i], *nodes[i], record);
    if (id) fetches.push_back({nodes[i], ceremony_ask(ceremony::ask::Fetch{*id})});
  }
  const frost::Identifier anybody = record.members.members.front().index;
  for (const auto& answer : ask_all(quorum, std::move(fetches), timeout, Patience::first_failure)) {
    if (!answer) continue;
    const ceremony_leader::Event event = ceremony_event(anybody, *answer);
    const auto* known = std::get_if<ceremony_leader::KnownArrived>(&event);
    if (known == nullptr) continue;
    const auto certified = ceremony::verify(known->known);
    if (certified && *certified == record) return known->known;
  }
  return fail(Code::evidence_missing, "no node that was asked shows the certificate of the root " +
                                          record.root + " to this client");
}

}  // namespace quorate::driver

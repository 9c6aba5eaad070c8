// Who may ask which step of a ceremony. A certificate is for everybody to fetch and to bring: when a
// leader dies, the next client that wants a signature finishes its round.

#include "node/core/core.h"
#include "node/core/limits.h"

namespace quorate::node {

Answer Core::answer(const ed25519::Point& client, const CeremonyAsk& ask, const Now& now,
                    std::optional<BackgroundJob>* job) {
  const config::Client* known = parts_.config.find_client(client);
  // Under its own key the program hands in what the operator gave it at the node's machine.
  const bool may_lead = client == parts_.identity.public_key() ||
                        (known != nullptr && known->roles.contains(config::ClientRole::operator_));
  const bool fetches = std::holds_alternative<ceremony::ask::Fetch>(ask);
  const bool activates = std::holds_alternative<ceremony::ask::Activate>(ask);
  if (!may_lead) {
    if (!fetches && !activates) {
      return refused(Refusal{{Code::administrators_missing,
                              "this node takes the steps of a ceremony only from clients with the"
                              " role \"operator\""}});
    }
    if (fetches ? !fetches_.count(client.bytes(), limits::fetches_a_minute, ticks(now))
                : certificates_.is_full(client.bytes(), limits::refused_certificates_a_minute,
                                        ticks(now))) {
      return refused(Refusal{{Code::busy, "this client carries certificates too often"},
                             limits::minute_wait_s});
    }
  }

  Answered<CeremonyAnswer> said = ceremonies_.answer(ask, now.wall_ms, job);
  const Status loaded = load_roots(now);
  const bool is_put_off = job != nullptr && job->has_value();
  if (!said && activates && !is_put_off) {
    (void)certificates_.count(client.bytes(), limits::refused_certificates_a_minute, ticks(now));
  }
  if (!said) return refused(std::move(said).error());
  if (!loaded) return refused(refusal(loaded.error()));
  return *std::move(said);
}

}  // namespace quorate::node

#include "client/operations/revocation/subscriber_requests.h"

#include "client/operations/certificates/x509_root.h"
#include "client/operations/revocation/renew_crls.h"
#include "client/revocation/subscribers.h"
#include "crypto/base/printable.h"
#include "proto/io/https_client.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {
namespace {

constexpr std::chrono::seconds front_end_answers_within(10);

struct SubscribedRoot {
  std::string name;
  x509::Issuer issuer;
};

// In PEM; empty if neither the home nor a node has it.
std::string anchor_of(Client& client, const home::TrustFolder& folder,
                      const ceremony::EpochRecord& record) {
  const std::string file =
      home::read_file(folder.root_certificate(record.root), 2 * x509::certificate_limit)
          .value_or("");
  const auto kept = x509::documents_in(x509::certificate_label, bytes_of(file));
  if (kept && !kept->empty()) return x509::pem(x509::certificate_label, kept->front());
  const auto held = fetch_x509_root(client, record, root_certificate_wait);
  return held ? x509::pem(x509::certificate_label, held->der) : std::string();
}

void check_requests(const std::vector<Bytes>& requests, const SubscribedRoot& root,
                    const std::string& url, const Observer& observer, SubscriberRequests& out) {
  std::size_t invalid = 0;
  std::string first;
  for (const Bytes& request : requests) {
    auto entry = trust::entry_for_subscriber(request, root.name, root.issuer, now_s());
    if (entry) {
      out.entries.push_back(*std::move(entry));
    } else if (entry.error().code != Code::expired && invalid++ == 0) {
      first = entry.error().message;
    }
  }
  if (invalid == 0) return;
  out.invalid += invalid;
  observer.warn(
      "WARNING: " + url + " has " + std::to_string(invalid) +
      " revocation requests that do not hold, and are passed over; the first: " + printable(first));
}

Result<std::vector<Bytes>> fetch_waiting(oidc::Connection& connection, const std::string& url) {
  QUORATE_TRY(const oidc::Page page, connection.get(url, trust::waiting_answer_limit));
  Result<std::vector<Bytes>> requests = trust::decode_waiting(page.body);
  if (!requests) return fail(requests.error().code, url + ": " + requests.error().message);
  return requests;
}

// One root's failure does not keep it from asking about the others.
Status ask_front_end(const std::string& url, const std::vector<SubscribedRoot>& roots,
                     const std::string& anchors, const Observer& observer,
                     SubscriberRequests& out) {
  if (roots.empty()) return fail(Code::unknown_root, "this home knows no X.509 root");
  const std::atomic<bool> is_stopping{false};
  oidc::Connection connection("", oidc::Connection::Clock::now() + front_end_answers_within,
                              is_stopping);
  connection.trust_also(anchors);
  connection.allow_http();  // each request is checked here
  std::optional<Error> failure;
  for (const SubscribedRoot& root : roots) {
    const std::string page = url + "/revocations/" + root.name;
    const Result<std::vector<Bytes>> requests = fetch_waiting(connection, page);
    if (requests) {
      check_requests(*requests, root, page, observer, out);
    } else if (!failure) {
      failure = requests.error();
    }
  }
  if (failure) return Unexpected(*std::move(failure));
  return Done{};
}

}  // namespace

SubscriberRequests fetch_subscriber_requests(Client& client, const home::TrustFolder& folder,
                                             const std::vector<std::string>& urls) {
  std::vector<SubscribedRoot> roots;
  std::string anchors;
  for (const auto& record : client.roots().value_or(std::vector<ceremony::EpochRecord>())) {
    CommandResult<x509::Issuer> issuer = x509_issuer(record);
    if (!issuer) continue;
    roots.push_back({record.root, *std::move(issuer)});
    anchors += anchor_of(client, folder, record);
  }
  SubscriberRequests out;
  for (const std::string& url : urls) {
    const Status asked = ask_front_end(url, roots, anchors, client.observer(), out);
    if (asked) continue;
    out.failed.push_back(url);
    client.observer().warn("WARNING: subscribers' revocations may be missing: " +
                           printable(asked.error().message));
  }
  return out;
}

}  // namespace quorate::operations

#include "client/revocation/subscribers.h"

#include <algorithm>
#include <map>
#include <set>

#include <nlohmann/json.hpp>

#include "client/revocation/revocable_x509.h"
#include "crypto/base/base64url.h"
#include "platform/text/read_json.h"
#include "proto/acme/revocation.h"
#include "proto/statement/root_id.h"

namespace quorate::revocation {
namespace {

// Tracks how much of the list's capacity subscribers may still use.
class SubscribersCapacity {
 public:
  SubscribersCapacity(const revocation::KnownLists& lists, const AdmissionOptions& options)
      : options_(options), listed_(lists.entries(options.list_root)) {
    std::vector<const SignedList*> carried = lists.newest(options.list_root);
    for (const SignedList* list : carried)
      has_batches_ = has_batches_ || !batches_named(list->contents).empty();
    for (const SignedList* list : lists.binding_older(options.list_root, options.now_s))
      carried.push_back(list);
    std::set<std::pair<statement::RevocationType, std::string_view>> counted;
    for (const SignedList* list : carried) {
      for (const statement::RevocationEntry& entry : list->contents.entries) {
        if (entry.until > options.now_s && counted.emplace(entry.type, entry.value).second)
          bytes_ += statement::size_on_list(entry);
      }
    }
  }

  // Reserves capacity for an entry of `size` bytes. Returns false if there is not enough.
  bool take(const statement::RootId& root_id, std::size_t size) {
    const auto [count, is_first] = certificates_.try_emplace(root_id);
    if (is_first) count->second = listed_.count_certificates(root_id, options_.now_s);
    if (count->second >= options_.limits.certificates_of_a_root / 2) return false;
    if (!has_batches_ && bytes_ + size > half_of_the_list()) return false;
    ++count->second;
    bytes_ += size;
    return true;
  }

  // Returns true if the certificates must move into batches to keep half of the list free.
  bool is_beyond_half() const { return bytes_ > half_of_the_list(); }

 private:
  std::size_t half_of_the_list() const { return options_.limits.bytes_with_others / 2; }

  const AdmissionOptions& options_;
  const statement::Entries& listed_;
  bool has_batches_ = false;
  std::size_t bytes_ = 0;
  std::map<statement::RootId, std::size_t> certificates_;
};

// Returns true if it is too soon for another list. A `last_list_s` in the future came from a wrong
// clock and is ignored.
bool is_within_gap(const AdmissionOptions& options) {
  return options.last_list_s <= options.now_s &&
         options.now_s - options.last_list_s < options.gap_s;
}

}  // namespace

Result<std::vector<Bytes>> decode_waiting(std::string_view answer) {
  if (answer.size() > waiting_answer_limit)
    return fail(Code::too_large,
                "the ACME front end's list of revocation requests is larger than 1 MiB; check the "
                "URL, and tell its operator");
  const auto list = json_or_null(answer);
  if (!list.is_array())
    return fail(Code::malformed,
                "the ACME front end's response is not a JSON list of revocation requests");
  if (list.size() > max_waiting_requests) {
    return fail(Code::too_large, "the ACME front end's response has more than " +
                                     std::to_string(max_waiting_requests) + " revocation requests");
  }
  std::vector<Bytes> requests;
  for (const nlohmann::json& text : list) {
    if (!text.is_string())
      return fail(Code::malformed,
                  "a revocation request in the ACME front end's response is not a string");
    Result<Bytes> request = from_base64url(text.get_ref<const std::string&>());
    if (!request)
      return fail(Code::malformed,
                  "a revocation request in the ACME front end's response is not base64url");
    requests.push_back(*std::move(request));
  }
  return requests;
}

Result<statement::RevocationEntry> entry_for_subscriber(ByteView request, const std::string& root,
                                                        const x509::Issuer& issuer,
                                                        std::uint64_t now_s) {
  QUORATE_TRY(const acme::RevocationRequest decoded, acme::decode_revocation(request));
  QUORATE_TRY(const acme::Revocation checked, acme::check_revocation(decoded, root, issuer, now_s));
  const std::optional<statement::RootId> root_id = statement::root_id_of(issuer.key);
  if (!root_id)
    return fail(
        Code::unknown_root,
        "can't derive a root id from the key of the issuing root; this is a bug, please report it");
  const x509::Certificate& certificate = checked.certificate;
  return statement::RevocationEntry{statement::RevocationType::person,
                                    x509_entry_end(certificate.validity.valid_before),
                                    statement::entry_value({*root_id, certificate.serial})};
}

Admitted admit_subscribers(const revocation::KnownLists& lists,
                           std::span<const statement::RevocationEntry> requested,
                           const AdmissionOptions& options) {
  Admitted out;
  if (requested.empty()) return out;
  const statement::Entries& listed = lists.entries(options.list_root);
  SubscribersCapacity capacity(lists, options);
  // The limit is well below what one list may add, so that subscribers never cause a second list.
  const std::size_t max_added = is_within_gap(options) ? 0 : options.limits.added_bytes * 7 / 8;
  std::size_t added = 0;
  std::set<std::string_view> seen;
  for (const statement::RevocationEntry& entry : requested) {
    const auto certificate = certificate_in(entry);
    // An existing entry that ends too early is extended. A list shortens entries that exceed its
    // maximum lifetime, so at most half of that is required.
    const std::uint64_t needed =
        std::min(entry.until, options.now_s + statement::max_entry_lifetime_s / 2);
    if (!certificate || listed.find(entry.type, entry.value).until >= needed ||
        !seen.insert(entry.value).second) {
      continue;
    }
    const std::size_t size = statement::size_on_list(entry);
    if (!capacity.take(certificate->root_id, size)) {
      ++out.over_capacity;
    } else if (added + size > max_added) {
      ++out.postponed;
    } else {
      added += size;
      out.entries.push_back(entry);
    }
  }
  out.wants_batches = !out.entries.empty() && capacity.is_beyond_half();
  return out;
}

}  // namespace quorate::revocation

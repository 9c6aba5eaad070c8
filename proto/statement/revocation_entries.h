// The entries of several revocation lists together, each with its latest `until`. The certificates
// of a batch count as entries of the list that names it, and the batch's name does not.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "proto/ssh/ssh_key.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"

namespace quorate::statement {

// When an entry ends; 0 where it does not stand.
struct EntryExpiry {
  std::uint64_t until = 0;
  std::uint64_t on_newest = 0;  // on the lists that were added as `newest`
};

class Entries {
 public:
  enum class Age { newest, older };
  using Certificates = std::map<PackedSerial, EntryExpiry>;

  // Returns the latest `until` of what was not here yet for as long, or 0. The name of a batch that
  // `batches` lacks stays an entry itself. Add the newest lists first.
  std::uint64_t add(const RevocationEntry& entry, const statement::Batches& batches, Age age);
  std::uint64_t add(std::span<const RevocationEntry> list, const statement::Batches& batches,
                    Age age);

  EntryExpiry find(RevocationType type, std::string_view value) const;

  // Those for which `is_wanted` says so, given their ends here and in `other`.
  using Wanted = std::function<bool(EntryExpiry own_ends, EntryExpiry other_ends)>;
  std::vector<RevocationEntry> select(const Entries& other, const Wanted& is_wanted) const;

  // By their X.509 roots.
  const std::map<RootId, Certificates>& certificates() const { return certificates_; }
  std::size_t count_certificates(const RootId& root_id, std::uint64_t after_s) const;

 private:
  std::map<std::pair<RevocationType, std::string>, EntryExpiry> named_;
  std::map<RootId, Certificates> certificates_;
  std::set<statement::Hash> batches_;  // whose certificates are here
};

// What a list issued at this time must give an entry that ends then: no list may go beyond ten
// years.
std::uint64_t until_on_list(std::uint64_t until, std::uint64_t issued);

// Whether it names one certificate, SSH's or X.509's, or one request.
bool is_certificate_entry(const RevocationEntry& entry);
// The bytes that it takes on a list, with its comma.
std::size_t size_on_list(const RevocationEntry& entry);

// Which revocation root has signed a list.

// Ed25519 or RSA keys, by their root ids.
using ListRoots = std::map<statement::RootId, ssh::PublicKey>;

struct Author {
  statement::RootId root_id;
  Bytes signature;
};
std::optional<Author> find_author(const ListRoots& roots, ByteView payload,
                                  std::span<const Bytes> signatures);

}  // namespace quorate::statement

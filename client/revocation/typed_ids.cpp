#include "client/revocation/typed_ids.h"

namespace quorate::trust {

TypedIds::TypedIds(const LedgerSearch::Report& report, const SearchedRoots& roots,
                   std::set<statement::RootId> open_roots)
    : report_(report), open_roots_(std::move(open_roots)) {
  const std::set<statement::RootId>& erased = report.remarks.with_erased_serials;
  open_roots_.insert(erased.begin(), erased.end());
  for (const revocation::Gap& gap : report.all_gaps) {
    if (const auto root = roots.ssh.find(gap.root); root != roots.ssh.end())
      open_roots_.insert(root->second);
    for (const X509Root& root : roots.x509) {
      if (root.name == gap.root) open_roots_.insert(root.id);
    }
  }
}

TypedIds::Checked TypedIds::check(const Reading& read) const {
  if (read.source == Reading::Source::other || report_.remarks.about.contains(read.what.value))
    return {Verdict::known};
  bool is_open = !report_.all_gaps.empty();
  if (const auto named = statement::certificate_in({read.what.type, 0, read.what.value})) {
    for (const x509::Serial* serial : {&named->serial, &read.as_decimal}) {
      const auto meant = report_.remarks.x509_serials.find(*serial);
      if (meant != report_.remarks.x509_serials.end()) return {Verdict::mistyped, meant->second};
    }
    if (!read.doubt.empty()) return {Verdict::unknown};
    is_open = open_roots_.contains(named->root_id);
  } else if (read.what.type == statement::RevocationType::serial) {
    const auto serial = statement::parse_serial(read.what.value);
    is_open = serial && open_roots_.contains(serial->root_id);
  }
  return {is_open || read.source == Reading::Source::insisted ? Verdict::unchecked
                                                              : Verdict::unknown};
}

}  // namespace quorate::trust

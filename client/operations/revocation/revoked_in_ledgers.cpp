#include "client/operations/revocation/revoked_in_ledgers.h"

#include <algorithm>
#include <memory>

namespace quorate::operations {
namespace {

CommandResult<std::vector<revocation::RootPast>> root_pasts(const Client& client,
                                                            const TracedFrom& traced_from) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  std::vector<revocation::RootPast> pasts;
  for (const ceremony::EpochRecord& root : roots) {
    home::RootHistory history = client.known_roots().history(root);
    const bool is_whole = is_traced_back(root, history);
    const auto traced = traced_from.find(root.root_id());
    history.records.push_back(root);
    pasts.push_back(
        {std::move(history.records), is_whole, traced == traced_from.end() ? 0 : traced->second});
  }
  return pasts;
}

}  // namespace

LedgerLookUp::LedgerLookUp(Client& client, revocation::CertificateQuery query,
                           revocation::RootIds roots, revocation::X509Roots x509_roots)
    : client_(client),
      query_(std::move(query)),
      roots_(std::move(roots)),
      x509_roots_(std::move(x509_roots)) {}

void LedgerLookUp::warn_once(const std::string& line) {
  if (reported_.insert(line).second) client_.observer().warn(line);
}

PullReport LedgerLookUp::pull(PullTime time) {
  CommandResult<PullReport> report = pull_ledgers(client_, PullFor::search, time);
  if (!report) {
    warn_once("no ledger was pulled: " + report.error().what);
    return {};
  }
  for (const PulledNode& node : report->nodes) {
    if (node.problem && !node.is_cut_short)
      warn_once("the ledger of " + node.node + " was not pulled: " + formatted(*node.problem));
  }
  for (const audit::Finding& finding : report->findings)
    warn_once("FOUND " + std::string(audit::name(finding.kind)) + ": " + finding.what);
  return *std::move(report);
}

CommandResult<revocation::SearchedRoots> LedgerLookUp::searched_roots(
    const PullReport& pulled) const {
  QUORATE_TRY(std::vector<revocation::RootPast> pasts, root_pasts(client_, pulled.traced_from));
  revocation::SearchedRoots roots{std::move(pasts), roots_, x509_roots_};
  for (const home::RosterNode& node : client_.roster().nodes)
    roots.node_names.emplace(node.identity, node.name);
  return roots;
}

bool LedgerLookUp::are_short(const std::vector<rpc::NodeDescription>& answers) const {
  constexpr std::uint64_t max_ledger_records = 5000;                         // of one ledger
  constexpr std::uintmax_t max_total_copy_bytes = std::uintmax_t{16} << 20;  // of all copies
  for (const auto& [node, description] : answers) {
    if (!description) continue;
    const auto head = ledger::open_note(description->checkpoint,
                                        audit_node(client_.roster(), node).origin, node.identity);
    if (head && head->tree.size > max_ledger_records) return false;
  }
  std::uintmax_t bytes = 0;
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator entry(client_.home().audit(), failed), end;
       !failed && entry != end; entry.increment(failed)) {
    std::error_code is_no_file;
    const std::uintmax_t size = entry->file_size(is_no_file);
    if (!is_no_file) bytes += size;
  }
  return bytes <= max_total_copy_bytes;
}

revocation::ReadLedgers LedgerLookUp::copies(const PullReport& pulled,
                                             const ChooseRecords& choose) {
  const auto all = std::make_shared<LedgerCopies>(all_ledger_copies(client_));
  RecordReader::Copies replicas;
  for (const NodeLedgerCopy& copy : all->opened) replicas.emplace_back(copy.replica);
  const auto reader = std::make_shared<RecordReader>(client_, replicas, choose);
  if (!reader->is_indexed()) check_all_records(*all);
  for (const std::string& line : all->damaged) warn_once(line);
  const auto were_read = std::make_shared<std::set<const NodeLedgerCopy*>>();
  return [this, all, reader, were_read,
          nodes = pulled.nodes](const revocation::RecordVisitor& on_record) -> Status {
    for (const NodeLedgerCopy& copy : all->opened) {
      const std::string& name = copy.replica.node();
      const bool is_fresh = std::ranges::any_of(nodes, [&](const PulledNode& node) {
        return !copy.is_former && node.node == name && node.is_up_to_date;
      });
      revocation::Ledger ledger{
          copy.is_former ? name + " (former)" : name, copy.identity, is_fresh, {}};
      Status read = reader->read(copy.replica, [&](const ReadRecord& entry, const auto& texts) {
        were_read->insert(&copy);
        ledger.text = std::cref(texts);
        on_record(ledger, entry.record);
      });
      if (read) continue;
      // A copy that has counted as read must not be left out from there on, or of a second pass.
      if (were_read->contains(&copy) || !audit::Texts::is_damaged(copy.replica)) return read;
      warn_once("the copy of the ledger of " + name + " is damaged: " + read.error().message);
    }
    return Done{};
  };
}

CommandResult<InLedgers> LedgerLookUp::search(PullTime time, const revocation::Counted& counted) {
  const PullReport pulled = pull(time);
  QUORATE_TRY(const revocation::SearchedRoots roots, searched_roots(pulled));
  const auto open = [&](const ChooseRecords& choose) { return copies(pulled, choose); };
  revocation::CertificateQuery query =
      query_;  // the names that a failed search has found were not entered
  QUORATE_TRY(revocation::SearchReport report,
              search_ledgers(query, roots, now_s(), open, counted, spill_capacity()));
  query_ = std::move(query);
  return InLedgers{std::move(report), std::ranges::any_of(pulled.nodes, &PulledNode::is_cut_short)};
}

void LedgerLookUp::warn_of_each(const std::vector<std::string>& things, const std::string& before,
                                const std::string& behind) {
  constexpr std::size_t max_lines = 100;
  for (std::size_t i = 0; i < std::min(things.size(), max_lines); ++i)
    warn_once(std::string(before).append(things[i]).append(behind));
  if (things.size() > max_lines)
    warn_once("the same applies to " + std::to_string(things.size() - max_lines) + " more");
}

void LedgerLookUp::warn_of(const revocation::Certificates::Remarks& remarks) {
  warn_of_each(remarks.of_same_keys, "WARNING: this does not revoke ",
               ", which is for the same key and may be a renewal: name it too, or pass --stolen");
  warn_of_each({remarks.servers.begin(), remarks.servers.end()},
               "this revokes a certificate that servers may use: ", "");
  warn_of_each(remarks.kept_servers, "this server's certificate stays valid: ", "");
  warn_of_each(remarks.former_keys, "this does not revoke the key ",
               ", which the person had only in the past, or which too few ledgers show in use: "
               "name it too if it is theirs");
  for (const auto& [node, count] : remarks.refuted) {
    warn_once(
        "WARNING: the ledger of " + node + " attributes " + std::to_string(count) +
        " certificates to a revoked person, but the requests' signatures are invalid or another "
        "person's, so the certificates stay valid. Check the people in that node's policy.toml");
  }
  if (remarks.issued > 0) {
    warn_once("WARNING: " + std::to_string(remarks.issued) +
              " certificates that were requested with a revoked key have keys of their own, and "
              "stay valid: --issued revokes them too");
  }
  if (remarks.of_unknown_roots > 0) {
    warn_once(std::to_string(remarks.of_unknown_roots) +
              " certificates in the ledgers are left out: neither this client nor its trust "
              "bundle knows their roots, and nodes could not make a KRL of a list with them");
  }
}

}  // namespace quorate::operations

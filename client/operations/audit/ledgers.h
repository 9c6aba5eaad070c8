// The copies of the nodes' ledgers in the home: pulling them, and reading their records.

#pragma once

#include "client/audit/erasable_texts.h"
#include "client/audit/finding.h"
#include "client/audit/ledger_copy.h"
#include "client/home/seen_ledgers.h"
#include "client/index/index.h"
#include "client/operations/audit/verify_ledgers.h"
#include "client/operations/base/client.h"
#include "client/revocation/ledger_search.h"
#include "proto/ledger/record.h"

namespace quorate::operations {

audit::Node audit_node(const home::Roster& roster, const home::RosterNode& node);

// One copy for each node that the client asks, including nodes that were never pulled.
// One that does not open is left out if it can be noted in `damaged`.
CommandResult<std::vector<audit::LedgerCopy>> open_ledger_copies(
    const Client& client, std::map<std::string, Error>* damaged = nullptr);
// Fails with `configuration` if all of them are empty.
CommandResult<Done> check_pulled(const std::vector<audit::LedgerCopy>& ledger_copies);

struct PulledNode {
  std::string node;
  std::uint64_t size = 0;   // records in the copy
  std::uint64_t grown = 0;  // records that this pull added
  std::vector<std::string> cosigned_by = {};
  std::vector<std::string> notes = {};      // who did not cosign, and why
  std::optional<NodeOutcome> problem = {};  // why nothing was pulled
  bool is_cut_short = false;   // the problem is that the time was over while it still answered
  bool is_up_to_date = false;  // it was pulled to its end, and contradicts nothing
  bool is_retired = false;     // it has left all roots, so it need not answer
  bool is_locked = false;      // the problem is that another command pulls into its copy
};

struct PullReport {
  std::vector<PulledNode> nodes;
  std::vector<audit::Finding> findings;
  TracedFrom traced_from = {};
  bool has_failed_to_index = false;  // by a fault of the home; a warning has said why
};

enum class PullTime {
  unlimited,  // each answer is awaited for the client's timeout
  limited,    // all pages together get that time
};
// Only an audit has the checkpoints cosigned, notes the time of a pull that found nothing, and
// indexes.
enum class PullFor { audit, search };

// Fetches the new records of each ledger. A damaged copy is a problem of that node alone.
// Findings are stored beside the copies. The copy of a former node of the same name is set aside.
// It goes on where an earlier pull broke off, and waits for one that is under way in this home.
CommandResult<PullReport> pull_ledgers(Client& client, PullFor purpose = PullFor::audit,
                                       PullTime time = PullTime::unlimited);
// The same, with a warning that begins with `prefix` for each node that could not be pulled.
CommandResult<std::vector<audit::Finding>> pull_or_warn(Client& client, const std::string& prefix);
// For a node whose ledger was not pulled to its end: says what the home has of it.
std::string shortfall_of_copy(const Client& client, const std::string& node);

struct ReadRecord {
  std::string node;
  std::uint64_t index;
  ledger::Record record;
};

// The names of the pinned roots, by id.
using RootNames = std::map<ledger::Hash, std::string>;
CommandResult<RootNames> root_names(const Client& client);
// The id in hex if the root is not pinned.
std::string root_name(const RootNames& roots, const ledger::Hash& root_id);

// What it takes to put names into a record.
struct RecordNames {
  const audit::Texts& texts;
  const RootNames& roots;
};

// Who asked and who approved, as the node calls them; `erased` for a name that the node erased.
struct Persons {
  std::vector<std::string> requesters;
  std::vector<std::string> approved;
};
Persons persons_of(const ledger::Verdict& verdict, const audit::Texts& texts);
// Empty if the verdict has none.
std::string reason_of(const ledger::Verdict& verdict, const audit::Texts& texts);

// Every copy of a ledger that the home has, also those of nodes that have left the roster.
//
//   HOME/audit/NODE.*                   as client/audit/ledger_copy.h says
//   HOME/audit/former/IDENTITY/NODE.*   of a node whose name another one has taken

// Moves each copy that the roster's node of that name did not sign to `former/`, and says so.
CommandResult<Done> set_former_copies_aside(const Client& client);

// Shows a pulled checkpoint to home::SeenLedgers::see(), since `quorate status` of this client may
// have seen more than was ever pulled. A finding where the ledger has shrunk.
std::optional<audit::Finding> compare_with_seen(const Client& client, const audit::Node& node,
                                                const std::string& note,
                                                const home::SeenNotes& before_asking);

struct NodeLedgerCopy {
  audit::LedgerCopy replica;
  ed25519::Point identity;
  bool is_former;  // the roster has no node of this name and identity
};
struct LedgerCopies {
  std::vector<NodeLedgerCopy> opened = {};  // their nodes have signed their checkpoints
  std::vector<std::string> damaged = {};    // a line for each of the others
};
// Whatever --nodes says. Those of former nodes come first.
LedgerCopies all_ledger_copies(const Client& client);
// Reads all records, and takes the copies for damaged in which they are not those that the node
// signed.
void check_all_records(LedgerCopies& copies);

// open_ledger_copies(), and without --nodes also the copies of nodes that are not in the roster any
// more.
CommandResult<std::vector<audit::LedgerCopy>> open_with_former(const Client& client);
// Whose ledger one of those is.
audit::Node owner_of(const audit::LedgerCopy& ledger_copy, const home::Roster& roster);

// Reads from the copies of the ledgers the records that a search needs, by their indexes. If one
// copy can have no index, as in a read-only home, it reads all records of all copies, with the same
// result.

// Brings the copy's index up to date, and reports its progress. Fails as index::Index::open() does.
Result<index::Index> open_index(const Client& client, const audit::LedgerCopy& ledger_copy);
index::Index::Progress indexing_progress(const Client& client,
                                         const audit::LedgerCopy& ledger_copy);

using revocation::ChooseRecords;
ChooseRecords records_with(revocation::Query query);

class RecordReader {
 public:
  using Copies = std::vector<std::reference_wrapper<const audit::LedgerCopy>>;
  // Checks each record that is chosen, and makes a damaged index anew. The copies must outlive it.
  RecordReader(const Client& client, const Copies& copies, const ChooseRecords& choose);
  RecordReader(const Client& client, const std::vector<audit::LedgerCopy>& copies,
               const ChooseRecords& choose)
      : RecordReader(client, Copies(copies.begin(), copies.end()), choose) {}

  // If not, nothing has checked the records against the copies' checkpoints.
  bool is_indexed() const { return !chosen_.empty(); }

  // Calls `on_record` for the chosen records of one of the copies, in order, and perhaps for more.
  // It skips a leaf that does not decode, which verifying reports. Fails with `io` and `malformed`.
  using Take = std::function<void(const ReadRecord&, const audit::Texts&)>;
  Status read(const audit::LedgerCopy& copy, const Take& on_record) const;

 private:
  struct Chosen {
    index::Index index;
    index::Numbers numbers = {};
  };
  Status select(const audit::LedgerCopy& copy, const revocation::Query& query,
                const revocation::SelectionVisitor& on_record);

  const Client& client_;
  std::map<const audit::LedgerCopy*, Chosen> chosen_;
};

}  // namespace quorate::operations

#include "client/operations/audit/verify_ledgers.h"

#include <memory>
#include <utility>

#include "client/audit/cosigning.h"
#include "client/audit/receipts.h"
#include "client/home/seen_ledgers.h"
#include "client/home/trust_folder.h"
#include "client/index/index.h"
#include "client/operations/audit/ledger_copies.h"
#include "client/operations/audit/ledgers.h"
#include "client/operations/audit/root_history.h"
#include "client/revocation/ledger_coverage.h"
#include "client/revocation/revocable.h"
#include "crypto/base/hex.h"
#include "proto/statement/entries.h"
#include "proto/statement/kinds.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

// What can't be read revokes nothing, which hides no finding.
revocation::Entries revoked_in(const home::TrustFolder& folder) {
  revocation::Entries all;
  for (const auto& list : folder.all_lists().value_or(std::vector<attestation::Envelope>())) {
    const auto contents = statement::parse_revocation(list.payload);
    if (!contents) continue;
    statement::Batches batches;
    for (const statement::BatchName& name : batches_named(*contents)) {
      auto batch = statement::decode_batch(folder.read_batch(name.hash).value_or(Bytes()));
      if (batch) batches[name.hash] = std::make_shared<const statement::Batch>(*std::move(batch));
    }
    all.add(contents->entries, batches, revocation::Entries::Age::newest);
  }
  return all;
}

bool is_usable_certificate(const audit::Approved& approved, const Bytes* text,
                           const revocation::Entries& revoked, std::uint64_t now) {
  using statement::RevocationType;
  const statement::Kind kind{approved.kind};
  if (find_kind(kind) == nullptr || !find_kind(kind)->is_certificate) return false;
  const auto is_listed = [&](RevocationType type, const std::string& value) {
    return revoked.find(type, value).until > now;
  };
  const bool is_kept = text != nullptr && statement::request_id(*text) == approved.request_id;
  const Result<statement::Statement> asked = statement::parse(is_kept ? *text : Bytes());
  const auto validity = asked ? validity_of(*asked) : std::nullopt;
  const std::uint64_t ends_s =
      validity ? validity->valid_before
               : approved.not_after + trust::longest_life_of(kind == statement::Kind::x509_long);
  if (ends_s <= now) return false;
  if (is_x509(kind))
    return !is_listed(RevocationType::person,
                      statement::entry_value(approved.root_id, approved.request_id));
  const auto* fields = asked ? std::get_if<statement::SshCertificate>(&asked->body) : nullptr;
  if (fields == nullptr) return !is_listed(RevocationType::request, to_hex(approved.request_id));
  return !is_listed(RevocationType::key, ssh::PublicKey::fingerprint_of_blob(fields->subject)) &&
         !is_listed(RevocationType::serial,
                    trust::serial_value(approved.root_id, serial_of(*asked, approved.request_id)));
}

class Verifying {
 public:
  explicit Verifying(const Client& client)
      : client_(client), decisions_(spill::Room{client.home().audit().string()}) {}

  CommandResult<Verification> run() {
    QUORATE_TRY(const std::vector<audit::Replica> replicas, open_with_former(client_));
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, known_epochs(client_));
    QUORATE_CHECK(check_pulled(replicas));
    for (const audit::Replica& replica : replicas) {
      if (!replica.is_pulled()) {
        // A machine that burnt can't be pulled any more.
        if (!client_.roster().find(replica.node())->is_retired)
          out_.missing.push_back(replica.node());
      } else {
        QUORATE_CHECK(verify(replica));
      }
    }
    std::set<ed25519::Point> retired;
    for (const home::RosterNode& node : client_.roster().nodes) {
      if (node.is_retired) retired.insert(node.identity);
    }
    for (const audit::Witness& witness : witnesses_) {
      if (client_.roster().find(witness.node.identity) == nullptr)
        retired.insert(witness.node.identity);
    }
    std::optional<revocation::Entries> revoked;
    const auto is_usable = [&](const audit::Approved& approved, const Bytes* statement) {
      if (!revoked) revoked = revoked_in(home::TrustFolder(client_.home().trust()));
      return is_usable_certificate(approved, statement, *revoked, now_s());
    };
    QUORATE_TRY(out_.across, audit::cross_check(witnesses_, decisions_, roots, retired, is_usable));
    for (const auto& texts : texts_) release(*texts);
    if (failed_texts_) return Unexpected(*failed_texts_);
    texts_.clear();
    witnesses_.clear();
    QUORATE_CHECK(list_findings(replicas));
    return std::move(out_);
  }

 private:
  using TextsOnDemand = std::optional<Result<audit::Texts>>;

  Status list_findings(const std::vector<audit::Replica>& replicas) {
    const spill::Sorted<audit::Finding> across = std::exchange(out_.across.findings, {});
    std::vector<audit::Receipts> receipts(replicas.begin(), replicas.end());
    QUORATE_CHECK(across.each([&](const audit::Finding& finding) {
      for (audit::Receipts& of_one : receipts) of_one.want(finding);
    }));
    for (audit::Receipts& of_one : receipts)
      (void)of_one.read();  // the findings stand without them
    out_.findings = spill::Sorted<audit::Finding>(decisions_.room().quarter());
    const audit::Explanations explanations(client_.home().audit());
    for (audit::Finding& finding : of_single_ledgers_) list(std::move(finding), explanations);
    QUORATE_CHECK(across.each([&](audit::Finding finding) {
      for (const audit::Receipts& of_one : receipts) of_one.add_to(finding);
      list(std::move(finding), explanations);
    }));
    return out_.findings.status();
  }

  void list(audit::Finding finding, const audit::Explanations& explanations) {
    Result<std::optional<audit::Explanation>> found = explanations.find(finding);
    if (!found) client_.observer().warn(found.error().message);
    if (found && *found) {
      out_.explained.push_back({std::move(finding), **std::move(found)});
    } else {
      out_.findings.add(finding);
    }
  }

  // Most audits need no text, so the file is opened at the first call. A damaged file counts as
  // erased, which never hides a finding. But a full or failing disk must not make one.
  std::function<const Bytes*(const record::Hash&)> texts_on_demand(const audit::Replica& replica) {
    texts_.push_back(std::make_shared<TextsOnDemand>());
    return [this, &replica, texts = texts_.back()](const record::Hash& veil) -> const Bytes* {
      if (!*texts) {
        texts->emplace(audit::Texts::open(replica, replica.room()));
        if (!(*texts)->has_value() && !audit::Texts::is_damaged(replica))
          failed_texts_ = (*texts)->error();
      }
      if (!(*texts)->has_value()) return nullptr;
      release(*texts);
      return (*texts)->value().find(veil);
    };
  }

  void release(TextsOnDemand& texts) {
    if (!texts || !texts->has_value()) return;
    if (const Status read = texts->value().release(); !read) failed_texts_ = read.error();
  }

  CommandResult<Done> verify(const audit::Replica& replica) {
    const std::uint32_t number = ledgers_++;
    audit::LedgerCheck check(owner_of(replica, client_.roster()), decisions_.of_ledger(number));
    VerifiedLedger verified{replica.node(), replica.mark().pulled_at_s, {}, {}};
    if (client_.roster().find(check.node().identity) != nullptr)
      QUORATE_CHECK(expect_what_others_saw(replica, check, verified));
    const Status read = take_all(replica, check);
    QUORATE_CHECK(decisions_.status());
    check.finish(replica.mark().held.note);
    verified.counts = check.counts();
    QUORATE_TRY(std::vector<audit::Finding> earlier, replica.contradictions());
    add(std::move(earlier));
    if (!read || check.frontier() != replica.mark().held.frontier) {
      find_damage(replica, read);
      return Done{};
    }
    add(check.take_findings());
    check_index(replica);
    witnesses_.push_back({check.node(), number, replica.mark().pulled_at_s, check.recent(),
                          check.shared(), check.latest_ms(), texts_on_demand(replica)});
    out_.ledgers.push_back(std::move(verified));
    return Done{};
  }

  // It accuses nobody, and the next search makes a new one.
  void check_index(const audit::Replica& replica) const {
    client_.observer().progress("verifying the index of " + replica.node());
    const Status checked = audit::Index::check(replica);
    if (checked) return;
    audit::Index::remove(replica);
    client_.observer().warn(
        "the index of " + replica.node() +
        " could not be verified, so the next search makes a new one: " + checked.error().message);
  }

  // The pull saw these records lead to the root that the node signed. Where they don't any more, it
  // is this disk that changed them, and nothing that they say now is held against anybody.
  void find_damage(const audit::Replica& replica, const Status& read) {
    const std::string why =
        read ? "its records are not those that were pulled" : read.error().message;
    find(audit::Kind::file_damaged, replica.node(),
         "the copy of " + replica.node() + " was damaged on this disk: " + why +
             "; move its files away, and pull again",
         {{"checkpoint pulled", replica.mark().held.note}});
    out_.damaged.push_back(replica.node());
    audit::Index::remove(replica);  // so that searches notice it, too
  }

  Status take_all(const audit::Replica& replica, audit::LedgerCheck& check) {
    QUORATE_TRY(audit::Leaves leaves, replica.leaves());
    const std::uint64_t size = replica.mark().held.frontier.size();
    for (std::uint64_t index = 0;; ++index) {
      QUORATE_TRY(const std::optional<Bytes> leaf, leaves.next());
      if (!leaf) return Done{};
      check.take(*leaf);
      if (index % 65'536 == 0) {
        QUORATE_CHECK(decisions_.status());
        client_.observer().progress("verifying " + replica.node() + ": " + std::to_string(index) +
                                    " of " + std::to_string(size) + " records");
      }
    }
  }

  void add(std::vector<audit::Finding> findings) {
    for (audit::Finding& finding : findings) of_single_ledgers_.push_back(std::move(finding));
  }

  void find(audit::Kind kind, const std::string& node, std::string what,
            std::vector<audit::Proof> proofs) {
    of_single_ledgers_.push_back({kind, {node}, std::move(what), {}, std::move(proofs)});
  }

  // Checkpoints of this ledger that other nodes cosigned, and the last one that `status` saw.
  CommandResult<Done> expect_what_others_saw(const audit::Replica& replica,
                                             audit::LedgerCheck& check, VerifiedLedger& verified) {
    for (const home::RosterNode& other : client_.roster().nodes) {
      if (other.name == replica.node()) continue;
      QUORATE_TRY(const std::optional<std::string> note, replica.cosigned(other.name));
      if (!note) continue;
      const Result<audit::OpenedCosigned> opened =
          audit::open_cosigned(*note, check.node(), audit_node(client_.roster(), other));
      if (!opened) {
        find(audit::Kind::note_invalid, replica.node(),
             "the checkpoint of " + replica.node() + " that " + other.name +
                 " cosigned is not valid: " + opened.error().message,
             {{"checkpoint", *note}});
        continue;
      }
      verified.cosigned_by.push_back(other.name);
      expect(replica, check, opened->checkpoint.tree, {"checkpoint shown to " + other.name, *note});
    }
    const audit::Node& node = check.node();
    QUORATE_TRY(const std::string note,
                home::SeenLedgers(client_.home()).seen({node.name, node.origin, node.identity}));
    const Result<record::Checkpoint> checkpoint =
        record::open_note(note, node.origin, node.identity);
    if (checkpoint) {
      expect(replica, check, checkpoint->tree, {"checkpoint shown to `quorate status`", note});
    }
    return Done{};
  }

  void expect(const audit::Replica& replica, audit::LedgerCheck& check, const record::Tree& tree,
              audit::Proof proof) {
    if (tree.size > replica.mark().held.frontier.size()) return;  // the next pull brings it
    audit::Finding otherwise{audit::Kind::split,
                             {replica.node()},
                             replica.node() + " signed a ledger of " + std::to_string(tree.size) +
                                 " records that is not a beginning of the one that was pulled",
                             {},
                             {std::move(proof), {"checkpoint pulled", replica.mark().held.note}}};
    otherwise.subject = otherwise.proofs.front().name + " " + to_hex(tree.root);
    check.expect(tree, std::move(otherwise));
  }

  const Client& client_;
  Verification out_;
  audit::Decisions decisions_;
  std::uint32_t ledgers_ = 0;
  std::vector<audit::Witness> witnesses_;
  std::vector<audit::Finding> of_single_ledgers_;  // a few of each kind
  std::vector<std::shared_ptr<TextsOnDemand>> texts_;
  std::optional<Error> failed_texts_;
};

}  // namespace

CommandResult<Verification> verify_ledgers(const Client& client) { return Verifying(client).run(); }

}  // namespace quorate::operations

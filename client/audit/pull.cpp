#include "client/audit/pull.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/ledger/record.h"

namespace quorate::audit {
namespace {

constexpr std::size_t leaf_limit = sizeof(ledger::Salt) + ledger::record_limit;

std::string records(std::uint64_t count) {
  return std::to_string(count) + (count == 1 ? " record" : " records");
}

constexpr std::string_view signature_mark = "\u2014 ";  // as each signature line of a note begins

}  // namespace

Pull::Pull(Node node, PullPosition stored, std::optional<Frontier> unproven)
    : node_(std::move(node)),
      pull_position_(QUORATE_PLANTED(forgetful_audit) ? PullPosition{} : std::move(stored)),
      frontier_(unproven ? std::move(*unproven) : pull_position_.frontier),
      has_unproven_(unproven.has_value()) {
  parts_.push_back({{frontier_.size(), leaves_per_call, pull_position_.frontier.size()}});
}

std::optional<HistoryCall> Pull::next() {
  if (has_ended()) return std::nullopt;
  for (Part& part : parts_) {
    if (!std::exchange(part.is_sent, true)) return part.call;
  }
  if (stage_ != Stage::fetching || parts_.size() >= max_concurrent_calls) return std::nullopt;
  const std::uint64_t from =
      parts_.empty() ? frontier_.size() : parts_.back().call.from + parts_.back().call.count;
  if (from >= target_size()) return std::nullopt;
  parts_.push_back({{from, std::min(leaves_per_call_, target_size() - from), 0}, true});
  return parts_.back().call;
}

Status Pull::take_refusal(Error reason) {
  const bool may_be_shorter =
      stage_ == Stage::requesting_first && pull_position_.frontier.size() > 0;
  stage_ = may_be_shorter ? Stage::requesting_checkpoint : Stage::ended;
  parts_.clear();
  if (!may_be_shorter) return Unexpected(std::move(reason));
  refusal_ = std::move(reason);
  parts_.push_back({{0, 1, 0}});
  return Done{};
}

void Pull::contradict(Kind kind, std::string description, const std::string& note) {
  QUORATE_REACHED("audit: checkpoints contradict each other");
  stage_ = Stage::ended;
  finding_ = Finding{kind,
                     {node_.name},
                     std::move(description),
                     {},
                     {{"checkpoint pulled before", pull_position_.note}, {"checkpoint now", note}}};
}

// What the node signs now, against what it signed before.
Status Pull::inspect(const Page& page) {
  const Stage previous_stage = std::exchange(stage_, Stage::ended);
  QUORATE_TRY(const ledger::Checkpoint now,
              ledger::open_note(page.checkpoint, node_.origin, node_.identity));
  const ledger::Tree before = pull_position_.frontier.tree();
  if (now.tree.size < before.size) {
    contradict(Kind::shrunk,
               node_.name + " signed " + records(before.size) + ", and now shows only " +
                   records(now.tree.size),
               page.checkpoint);
  } else if (previous_stage == Stage::requesting_checkpoint) {
    return Unexpected(refusal_);
  } else if (before.size > 0 && !ledger::extends(now.tree, before, page.consistency)) {
    contradict(Kind::rewritten,
               node_.name + " can't show that the " + records(now.tree.size) +
                   " it signs now begin with the " + records(before.size) + " it signed before",
               page.checkpoint);
  } else {
    target_ = now;
    target_note_ = page.checkpoint;
    stage_ = Stage::fetching;
  }
  return Done{};
}

NewLeaves Pull::begin_again() {
  has_unproven_ = false;
  frontier_ = pull_position_.frontier;
  parts_.clear();
  stage_ = Stage::fetching;
  if (frontier_.size() == target_size()) (void)conclude({});
  return {{}, {}, true};
}

Status Pull::take_first_part(NewLeaves& grown) {
  Part& part = parts_.front();
  Page page = *std::move(part.answer);
  if (page.leaves.empty() && part.call.count > 0) {
    return fail(Code::malformed, "it signed " + records(target_size()) + " and gives only " +
                                     std::to_string(frontier_.size()));
  }
  // The ledger may have grown since it was asked first.
  const std::size_t leaf_count = std::min<std::uint64_t>(page.leaves.size(), part.call.count);
  page.leaves.keep_first(leaf_count);
  for (const ByteView leaf : page.leaves) {
    if (leaf.size() > leaf_limit)
      return fail(Code::too_large, "it sent a leaf of " + std::to_string(leaf.size()) + " bytes");
    frontier_.add(ledger::leaf_hash(leaf));
  }
  if (grown.leaves.empty()) {
    grown = {std::move(page.leaves), std::move(page.texts)};
  } else {
    grown.leaves.add_all(page.leaves);
    grown.texts.add_all(page.texts);
  }
  if (leaf_count == part.call.count) {
    parts_.pop_front();
    leaves_per_call_ = std::min(leaves_per_call, leaves_per_call_ + leaves_per_call_ / 16 + 1);
    return Done{};
  }
  // The rest of a short answer holds up all asks behind it, so the next ones are for less.
  leaves_per_call_ = leaf_count - leaf_count / 4;
  part = Part{{part.call.from + leaf_count, part.call.count - leaf_count, 0}};
  return Done{};
}

NewLeaves Pull::conclude(NewLeaves grown) {
  stage_ = Stage::ended;
  if (frontier_.root() == target_->tree.root) {
    pull_position_ = PullPosition{frontier_, target_note_};
    return grown;
  }
  finding_ =
      Finding{Kind::tree_differs,
              {node_.name},
              "the records that " + node_.name +
                  " gives do not lead to the root of its checkpoint of " + records(target_size()),
              {},
              {{"checkpoint", target_note_}}};
  return {};
}

Result<NewLeaves> Pull::take(const HistoryCall& call, Page page) {
  const auto part = std::ranges::find(parts_, call, &Part::call);
  QUORATE_INVARIANT(!has_ended() && part != parts_.end());
  if (!target_) {
    QUORATE_CHECK(inspect(page));
    if (finding_) return NewLeaves{};
    if (target_size() < frontier_.size()) return begin_again();
    part->call.count = std::min(part->call.count, target_size() - frontier_.size());
  }
  part->answer = std::move(page);
  NewLeaves grown;
  while (!parts_.empty() && parts_.front().answer) {
    const Status accepted = take_first_part(grown);
    if (accepted) continue;
    stage_ = Stage::ended;
    return Unexpected<Error>(accepted.error());
  }
  if (frontier_.size() < target_size()) return grown;
  if (has_unproven_ && frontier_.root() != target_->tree.root) return begin_again();
  return conclude(std::move(grown));
}

// Two signed roots of different sizes contradict each other only where no proof leads from one to
// the other. So a proof must have been asked for, and one that fails must come twice: one that was
// garbled on its way speaks against nobody.
bool Cosigning::has_failed_to_prove(std::uint64_t size) {
  if (call_.from != size || call_.consistency.empty()) return false;
  const bool is_garbled = !failed_ || (failed_->checkpoint == call_.checkpoint &&
                                       failed_->consistency != call_.consistency);
  failed_ = call_;
  return !is_garbled;
}

Cosigning::Cosigning(Node of, Node by, std::string note)
    : of_(std::move(of)), by_(std::move(by)), call_{std::move(note), 0, {}} {}

Result<std::optional<Finding>> Cosigning::prove(const Page& page) {
  QUORATE_TRY(const ledger::Checkpoint now,
              ledger::open_note(page.checkpoint, of_.origin, of_.identity));
  if (now.tree.size < call_.from) {
    if (!earlier_ || earlier_->size != call_.from) {
      return fail(Code::malformed, by_.name + " says that it has cosigned " +
                                       std::to_string(call_.from) + " records of " + of_.name +
                                       ", and does not show the checkpoint");
    }
    return Finding{
        Kind::shrunk,
        {of_.name},
        by_.name + " has cosigned a ledger of " + std::to_string(call_.from) + " records of " +
            of_.name + ", which now shows only " + std::to_string(now.tree.size),
        {},
        {{"checkpoint shown to " + by_.name, earlier_->note}, {"checkpoint now", page.checkpoint}}};
  }
  call_.checkpoint = page.checkpoint;
  call_.consistency = page.consistency;
  return std::nullopt;
}

Result<CosignOutcome> Cosigning::evaluate_answer(const wire::Cosigned& answer) {
  QUORATE_TRY(const ledger::Checkpoint checkpoint,
              ledger::open_note(call_.checkpoint, of_.origin, of_.identity));
  if (!answer.contradicted.empty()) {
    // Only what the node itself signed speaks against it.
    QUORATE_TRY(const ledger::Checkpoint earlier,
                ledger::open_note(answer.contradicted, of_.origin, of_.identity));
    const bool is_shown_to_fit = ledger::extends(checkpoint.tree, earlier.tree, call_.consistency);
    if (is_shown_to_fit || earlier == checkpoint) {
      return fail(
          Code::message_differs,
          by_.name + " reports a contradiction between two checkpoints that are consistent");
    }
    if (earlier.tree.size != checkpoint.tree.size && !has_failed_to_prove(earlier.tree.size)) {
      earlier_ = Earlier{earlier.tree.size, answer.contradicted};
      call_.from = earlier.tree.size;
      return NeedsProof{earlier.tree.size};
    }
    return Finding{Kind::split,
                   {of_.name},
                   of_.name + " showed " + by_.name + " a ledger of " +
                       std::to_string(earlier.tree.size) +
                       " records that the one it shows here, of " +
                       std::to_string(checkpoint.tree.size) + ", does not extend",
                   {},
                   {{"checkpoint shown to " + by_.name, answer.contradicted},
                    {"checkpoint shown here", call_.checkpoint}}};
  }
  if (answer.cosignature.empty()) {
    if (answer.size == 0) return fail(Code::malformed, "it gave neither a cosignature nor a size");
    call_.from = answer.size;
    return NeedsProof{answer.size};
  }
  QUORATE_CHECK(ledger::open_cosignature(answer.cosignature, checkpoint, by_.origin, by_.cosigner));
  const bool has_line_feed = answer.cosignature.ends_with('\n');
  return CosignedNote{call_.checkpoint + answer.cosignature + (has_line_feed ? "" : "\n")};
}

Result<OpenedCosigned> open_cosigned(const std::string& note, const Node& of, const Node& by) {
  QUORATE_TRY(ledger::Checkpoint checkpoint, ledger::open_note(note, of.origin, of.identity));
  // Signature lines of others are passed over, whatever they say.
  std::size_t begin = note.rfind("\n\n") + 2;
  while (begin < note.size()) {
    const std::size_t end = note.find('\n', begin) + 1;
    const std::string_view line = std::string_view(note).substr(begin, end - begin);
    begin = end;
    if (!line.starts_with(std::string(signature_mark) + by.origin + " ")) continue;
    const Result<std::uint64_t> time =
        ledger::open_cosignature(line, checkpoint, by.origin, by.cosigner);
    if (time) return OpenedCosigned{std::move(checkpoint), *time};
  }
  return fail(Code::signature_invalid, "the checkpoint is not cosigned by " + by.name);
}

Result<Frontier> Frontier::make(std::uint64_t size, std::vector<Hash> subtrees) {
  if (static_cast<std::size_t>(std::popcount(size)) != subtrees.size()) {
    return fail(Code::malformed, "a tree of " + std::to_string(size) + " leaves has " +
                                     std::to_string(std::popcount(size)) +
                                     " complete subtrees, not " + std::to_string(subtrees.size()));
  }
  Frontier out;
  out.size_ = size;
  out.subtrees_ = std::move(subtrees);
  return out;
}

// As in counting: each bit that carries joins two subtrees of one size.
void Frontier::add(const Hash& leaf) {
  Hash joined = leaf;
  for (std::uint64_t rest = size_; (rest & 1) != 0; rest >>= 1) {
    joined = ledger::node_hash(subtrees_.back(), joined);
    subtrees_.pop_back();
  }
  subtrees_.push_back(joined);
  ++size_;
}

Hash Frontier::root() const {
  if (subtrees_.empty()) return ledger::tree_root({});
  Hash root = subtrees_.back();
  for (std::size_t i = subtrees_.size() - 1; i > 0; --i) {
    root = ledger::node_hash(subtrees_[i - 1], root);
  }
  return root;
}

}  // namespace quorate::audit

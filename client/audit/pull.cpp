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

constexpr std::size_t leaf_limit = sizeof(record::Salt) + record::record_limit;

std::string records(std::uint64_t count) {
  return std::to_string(count) + (count == 1 ? " record" : " records");
}

constexpr std::string_view signature_mark = "\u2014 ";  // as each signature line of a note begins

}  // namespace

Pull::Pull(Node node, Held stored, std::optional<Frontier> unproven)
    : node_(std::move(node)),
      held_(QUORATE_PLANTED(forgetful_audit) ? Held{} : std::move(stored)),
      frontier_(unproven ? std::move(*unproven) : held_.frontier),
      has_unproven_(unproven.has_value()) {
  parts_.push_back({{frontier_.size(), leaves_per_ask, held_.frontier.size()}});
}

std::optional<HistoryAsk> Pull::next() {
  if (has_ended()) return std::nullopt;
  for (Part& part : parts_) {
    if (!std::exchange(part.is_asked, true)) return part.ask;
  }
  if (stage_ != Stage::fetching || parts_.size() >= asks_at_once) return std::nullopt;
  const std::uint64_t from =
      parts_.empty() ? frontier_.size() : parts_.back().ask.from + parts_.back().ask.count;
  if (from >= target_size()) return std::nullopt;
  parts_.push_back({{from, std::min(per_ask_, target_size() - from), 0}, true});
  return parts_.back().ask;
}

Status Pull::take_refusal(Error reason) {
  const bool may_be_shorter = stage_ == Stage::asking_first && held_.frontier.size() > 0;
  stage_ = may_be_shorter ? Stage::asking_checkpoint : Stage::ended;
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
                     {{"checkpoint pulled before", held_.note}, {"checkpoint now", note}}};
}

// What the node signs now, against what it signed before.
Status Pull::look_at(const Page& page) {
  const Stage previous_stage = std::exchange(stage_, Stage::ended);
  QUORATE_TRY(const record::Checkpoint now,
              record::open_note(page.checkpoint, node_.origin, node_.identity));
  const record::Tree before = held_.frontier.tree();
  if (now.tree.size < before.size) {
    contradict(Kind::shrunk,
               node_.name + " signed " + records(before.size) + ", and now shows only " +
                   records(now.tree.size),
               page.checkpoint);
  } else if (previous_stage == Stage::asking_checkpoint) {
    return Unexpected(refusal_);
  } else if (before.size > 0 && !record::extends(now.tree, before, page.consistency)) {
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
  frontier_ = held_.frontier;
  parts_.clear();
  stage_ = Stage::fetching;
  if (frontier_.size() == target_size()) (void)conclude({});
  return {{}, {}, true};
}

Status Pull::take_first_part(NewLeaves& grown) {
  Part& part = parts_.front();
  Page page = *std::move(part.answer);
  if (page.leaves.empty() && part.ask.count > 0) {
    return fail(Code::malformed, "it signed " + records(target_size()) + " and gives only " +
                                     std::to_string(frontier_.size()));
  }
  // The ledger may have grown since it was asked first.
  const std::size_t leaf_count = std::min<std::uint64_t>(page.leaves.size(), part.ask.count);
  page.leaves.keep_first(leaf_count);
  for (const ByteView leaf : page.leaves) {
    if (leaf.size() > leaf_limit)
      return fail(Code::too_large, "it sent a leaf of " + std::to_string(leaf.size()) + " bytes");
    frontier_.add(record::leaf_hash(leaf));
  }
  if (grown.leaves.empty()) {
    grown = {std::move(page.leaves), std::move(page.texts)};
  } else {
    grown.leaves.add_all(page.leaves);
    grown.texts.add_all(page.texts);
  }
  if (leaf_count == part.ask.count) {
    parts_.pop_front();
    per_ask_ = std::min(leaves_per_ask, per_ask_ + per_ask_ / 16 + 1);
    return Done{};
  }
  // The rest of a short answer holds up all asks behind it, so the next ones are for less.
  per_ask_ = leaf_count - leaf_count / 4;
  part = Part{{part.ask.from + leaf_count, part.ask.count - leaf_count, 0}};
  return Done{};
}

NewLeaves Pull::conclude(NewLeaves grown) {
  stage_ = Stage::ended;
  if (frontier_.root() == target_->tree.root) {
    held_ = Held{frontier_, target_note_};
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

Result<NewLeaves> Pull::take(const HistoryAsk& ask, Page page) {
  const auto part = std::ranges::find(parts_, ask, &Part::ask);
  QUORATE_INVARIANT(!has_ended() && part != parts_.end());
  if (!target_) {
    QUORATE_CHECK(look_at(page));
    if (finding_) return NewLeaves{};
    if (target_size() < frontier_.size()) return begin_again();
    part->ask.count = std::min(part->ask.count, target_size() - frontier_.size());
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
  if (ask_.from != size || ask_.consistency.empty()) return false;
  const bool is_garbled = !failed_ || (failed_->checkpoint == ask_.checkpoint &&
                                       failed_->consistency != ask_.consistency);
  failed_ = ask_;
  return !is_garbled;
}

Cosigning::Cosigning(Node of, Node by, std::string note)
    : of_(std::move(of)), by_(std::move(by)), ask_{std::move(note), 0, {}} {}

Result<std::optional<Finding>> Cosigning::prove(const Page& page) {
  QUORATE_TRY(const record::Checkpoint now,
              record::open_note(page.checkpoint, of_.origin, of_.identity));
  if (now.tree.size < ask_.from) {
    if (!earlier_ || earlier_->size != ask_.from) {
      return fail(Code::malformed, by_.name + " says that it has cosigned " +
                                       std::to_string(ask_.from) + " records of " + of_.name +
                                       ", and does not show the checkpoint");
    }
    return Finding{
        Kind::shrunk,
        {of_.name},
        by_.name + " has cosigned a ledger of " + std::to_string(ask_.from) + " records of " +
            of_.name + ", which now shows only " + std::to_string(now.tree.size),
        {},
        {{"checkpoint shown to " + by_.name, earlier_->note}, {"checkpoint now", page.checkpoint}}};
  }
  ask_.checkpoint = page.checkpoint;
  ask_.consistency = page.consistency;
  return std::nullopt;
}

Result<CosignOutcome> Cosigning::judge(const wire::Cosigned& answer) {
  QUORATE_TRY(const record::Checkpoint checkpoint,
              record::open_note(ask_.checkpoint, of_.origin, of_.identity));
  if (!answer.contradicted.empty()) {
    // Only what the node itself signed speaks against it.
    QUORATE_TRY(const record::Checkpoint earlier,
                record::open_note(answer.contradicted, of_.origin, of_.identity));
    const bool is_shown_to_fit = record::extends(checkpoint.tree, earlier.tree, ask_.consistency);
    if (is_shown_to_fit || earlier == checkpoint) {
      return fail(Code::message_differs,
                  by_.name + " calls two checkpoints a contradiction that fit together");
    }
    if (earlier.tree.size != checkpoint.tree.size && !has_failed_to_prove(earlier.tree.size)) {
      earlier_ = Earlier{earlier.tree.size, answer.contradicted};
      ask_.from = earlier.tree.size;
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
                    {"checkpoint shown here", ask_.checkpoint}}};
  }
  if (answer.cosignature.empty()) {
    if (answer.size == 0) return fail(Code::malformed, "it gave neither a cosignature nor a size");
    ask_.from = answer.size;
    return NeedsProof{answer.size};
  }
  QUORATE_CHECK(record::open_cosignature(answer.cosignature, checkpoint, by_.origin, by_.cosigner));
  const bool has_line_feed = answer.cosignature.ends_with('\n');
  return CosignedNote{ask_.checkpoint + answer.cosignature + (has_line_feed ? "" : "\n")};
}

Result<OpenedCosigned> open_cosigned(const std::string& note, const Node& of, const Node& by) {
  QUORATE_TRY(record::Checkpoint checkpoint, record::open_note(note, of.origin, of.identity));
  // Signature lines of others are passed over, whatever they say.
  std::size_t begin = note.rfind("\n\n") + 2;
  while (begin < note.size()) {
    const std::size_t end = note.find('\n', begin) + 1;
    const std::string_view line = std::string_view(note).substr(begin, end - begin);
    begin = end;
    if (!line.starts_with(std::string(signature_mark) + by.origin + " ")) continue;
    const Result<std::uint64_t> time =
        record::open_cosignature(line, checkpoint, by.origin, by.cosigner);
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
    joined = record::node_hash(subtrees_.back(), joined);
    subtrees_.pop_back();
  }
  subtrees_.push_back(joined);
  ++size_;
}

Hash Frontier::root() const {
  if (subtrees_.empty()) return record::tree_root({});
  Hash root = subtrees_.back();
  for (std::size_t i = subtrees_.size() - 1; i > 0; --i) {
    root = record::node_hash(subtrees_[i - 1], root);
  }
  return root;
}

}  // namespace quorate::audit

#include "proto/ceremony/handover.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "proto/ceremony/retirement.h"
#include "proto/encoding/layout.h"
#include "proto/statement/root_id.h"

namespace quorate::ceremony {
namespace {

constexpr std::string_view nonce_mark = "handover";
constexpr std::string_view note_label = "handover";
constexpr std::uint8_t published_part = 1;
constexpr std::uint8_t names_part = 2;

// list(blob), ascending and each once.
Result<std::set<Bytes>> read_ascending(encoding::Reader& in, std::size_t max_count,
                                       std::string_view field) {
  constexpr std::size_t largest_item = 2304;  // an RSA key of 16,384 bits
  QUORATE_TRY(const std::uint16_t count, in.count(max_count, field));
  std::set<Bytes> items;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView read, in.blob(largest_item, field));
    Bytes item(read.begin(), read.end());
    if (i > 0 && text_of(item) <= text_of(*items.rbegin()))
      return fail(Code::malformed,
                  "the hand-over note's " + std::string(field) +
                      " must be sorted, without duplicates; its sender is faulty or malicious");
    items.insert(std::move(item));
  }
  return items;
}

Result<HandoverNote> decode_note(ByteView body) {
  encoding::Reader in(body);
  HandoverNote note;
  QUORATE_TRY(note.root_id, in.array<32>("the root id"));
  QUORATE_TRY(note.transcript, in.array<32>("the transcript"));
  QUORATE_TRY(note.giver, in.array<32>("the sender"));
  QUORATE_TRY(const std::uint8_t is_done, in.u8("the completion flag"));
  if (is_done > 1)
    return fail(Code::malformed, "the hand-over note's completion flag is not 0 or 1");
  note.is_done = is_done == 1;
  QUORATE_TRY(const auto keys, read_ascending(in, max_list_roots, "revocation roots"));
  for (const Bytes& blob : keys) {
    const Result<ssh::PublicKey> key = ssh::PublicKey::parse(blob);
    if (!key || !statement::root_id_of(*key))
      return fail(
          Code::malformed,
          "the hand-over note names a revocation root whose key is neither Ed25519 nor RSA");
    note.list_roots.insert(*key);
  }
  QUORATE_TRY(note.retirements, read_ascending(in, max_retirements, "retirements"));
  for (const Bytes& bytes : note.retirements) {
    const Result<Retirement> retirement = decode_retirement(bytes);
    if (!retirement || retirement->root_id != note.root_id ||
        retirement->what == Retirement::What::take_back)
      return fail(Code::malformed,
                  "the hand-over note has an entry that is not a valid retirement or drill of the "
                  "root being handed over");
  }
  QUORATE_TRY(note.first_bundle, in.array<32>("the first bundle"));
  QUORATE_TRY(const std::uint16_t count, in.count(max_parts, "parts"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(note.parts.emplace_back(), in.array<32>("a part's hash"));
  }
  QUORATE_CHECK(in.finish("the note"));
  return note;
}

Result<Published> read_published(encoding::Reader& in) {
  constexpr std::size_t longest_type = 128;
  constexpr std::size_t max_note_signatures = 16;
  constexpr std::size_t largest_signature = 8192;
  Published out;
  QUORATE_TRY(out.type, in.text(longest_type, "the type"));
  QUORATE_TRY(const ByteView payload, in.blob(statement::largest_statement, "the payload"));
  append(out.payload, payload);
  QUORATE_TRY(const std::uint16_t count, in.count(max_note_signatures, "signatures"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView signature, in.blob(largest_signature, "a signature"));
    append(out.signatures.emplace_back(), signature);
  }
  return out;
}

Result<HandoverNames> read_names(encoding::Reader& in) {
  if (in.left() >= largest_part_of_names)
    return fail(Code::too_large,
                "a part of the hand-over has more than 768 KiB of released names; nodes split "
                "longer lists into parts, so its sender is faulty or malicious");
  // Above what any release has. A longer one could grow when it is merged, and then no honest
  // member could hand it on.
  constexpr std::size_t max_name_length = 1024;
  constexpr std::size_t longest_content = 128;
  QUORATE_TRY(const std::uint16_t count, in.count(UINT16_MAX, "names"));
  HandoverNames names;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView name, in.blob(max_name_length, "a name"));
    QUORATE_TRY(const ByteView content, in.blob(longest_content, "a name's content"));
    QUORATE_TRY(const std::uint64_t since_s, in.u64("since"));
    if (since_s > INT64_MAX)
      return fail(Code::malformed,
                  "a released name in the hand-over has a timestamp that is out of range; no wrong "
                  "clock explains that, so its sender is faulty or malicious");
    if (i > 0 && text_of(name) <= names.back().name)
      return fail(Code::malformed,
                  "the released names in the hand-over must be sorted, without duplicates");
    names.push_back({std::string(text_of(name)), std::string(text_of(content)), since_s});
  }
  return names;
}

// The first of a note's items that is neither known nor named by enough notes.
template <typename Item>
const Item* first_unvouched(const HandoverNote& note, std::set<Item> HandoverNote::* items,
                            const std::set<Item>& known, std::span<const HandoverNote* const> notes,
                            std::size_t threshold) {
  for (const Item& item : note.*items) {
    const auto names_it = [&](const HandoverNote* other) { return (other->*items).contains(item); };
    const auto named = static_cast<std::size_t>(std::ranges::count_if(notes, names_it));
    if (!known.contains(item) && named < threshold) return &item;
  }
  return nullptr;
}

}  // namespace

bool is_part_of(const ceremony::Proposal& proposal) {
  return proposal.kind == ceremony::Kind::reshare &&
         text_of(proposal.nonce).starts_with(nonce_mark);
}

void add_to(ceremony::Proposal& proposal) {
  std::ranges::copy(bytes_of(nonce_mark), proposal.nonce.begin());
}

encoding::Signed sign(const ed25519::SigningKey& identity, const HandoverNote& note) {
  encoding::Writer out;
  out.raw(note.root_id).raw(note.transcript).raw(note.giver).u8(note.is_done ? 1 : 0);
  out.count(note.list_roots.size());
  for (const ssh::PublicKey& key : note.list_roots) out.blob(key.blob());
  out.count(note.retirements.size());
  for (const Bytes& retirement : note.retirements) out.blob(retirement);
  out.raw(note.first_bundle).count(note.parts.size());
  for (const Hash& part : note.parts) out.raw(part);
  return {out.bytes(), encoding::sign(identity, note_label, out.bytes())};
}

Result<HandoverNote> open_note(const encoding::Signed& note) {
  QUORATE_TRY(HandoverNote read, decode_note(note.body));
  const Result<ed25519::Point> giver = ed25519::Point::parse(read.giver);
  if (!giver || !encoding::verifies(*giver, note_label, note.body, note.signature))
    return fail(Code::signature_invalid, "the hand-over note is not signed by its sender");
  return read;
}

Bytes encode(const HandoverPart& part) {
  encoding::Writer out;
  if (const auto* published = std::get_if<Published>(&part)) {
    out.u8(published_part).text(published->type).blob(published->payload);
    out.count(published->signatures.size());
    for (const Bytes& signature : published->signatures) out.blob(signature);
  } else {
    out.u8(names_part).count(std::get<HandoverNames>(part).size());
    for (const ReleasedName& released : std::get<HandoverNames>(part))
      out.blob(bytes_of(released.name)).blob(bytes_of(released.content)).u64(released.since_s);
  }
  return std::move(out).bytes();
}

Result<HandoverPart> decode_part(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t kind, in.u8("the kind of part"));
  HandoverPart part;
  if (kind == published_part) {
    QUORATE_TRY(part, read_published(in));
  } else if (kind == names_part) {
    QUORATE_TRY(part, read_names(in));
  } else {
    return fail(Code::malformed, "a part of the hand-over has the unknown kind " +
                                     std::to_string(kind) + "; this release reads kinds 1 and 2");
  }
  QUORATE_CHECK(in.finish("the part"));
  return part;
}

Hash part_hash(ByteView bytes) { return encoding::hash("handover-part", bytes); }

bool is_part_of_names(ByteView bytes) { return !bytes.empty() && bytes.front() == names_part; }

std::vector<Bytes> parts_of(const HandoverNames& names) {
  constexpr std::size_t head = 3;
  constexpr std::size_t around_a_name = 16;
  std::vector<Bytes> parts;
  for (auto next = names.begin(); next != names.end();) {
    const auto first = next;
    for (std::size_t size = head; next != names.end(); ++next) {
      size += around_a_name + next->name.size() + next->content.size();
      if (size > largest_part_of_names && next != first) break;
    }
    parts.push_back(encode(HandoverNames(first, next)));
  }
  return parts;
}

HandoverChoice choose_handover(std::span<const HandoverNote* const> notes, std::size_t threshold,
                               const HandoverState& known) {
  const std::size_t vouchers = QUORATE_PLANTED(one_note_vouches) ? 1 : threshold;
  HandoverChoice choice;
  for (const HandoverNote* note : notes) {
    const auto* root =
        first_unvouched(*note, &HandoverNote::list_roots, known.list_roots, notes, vouchers);
    const auto* retirement =
        first_unvouched(*note, &HandoverNote::retirements, known.retirements, notes, vouchers);
    if (root == nullptr && retirement == nullptr) {
      if (choice.taken.size() < threshold) choice.taken.push_back(note);
    } else if (choice.passed_over == nullptr) {
      choice.passed_over = note;
      choice.list_root = root;
      choice.retirement = retirement;
    }
  }
  return choice;
}

}  // namespace quorate::ceremony

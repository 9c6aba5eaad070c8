// Batches, and the notes and parts of a hand-over.

#include "proto/ceremony/handover.h"
#include "proto/ceremony/retirement.h"
#include "proto/encoding/layout.h"
#include "proto/statement/revocation_list.h"
#include "tests/hostile/table.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::hostile {
namespace {

Bytes batch_with(const std::vector<Bytes>& serials, std::uint64_t until = 1) {
  encoding::Writer out;
  out.raw(ByteArray<32>{7}).count(serials.size());
  for (const Bytes& serial : serials) out.blob(serial).u64(until);
  return out.bytes();
}

ed25519::SigningKey giver_of_notes() {
  testing::SeededEntropy entropy(1);
  return ed25519::SigningKey::draw(entropy);
}

Bytes handover_note_with(const std::vector<Bytes>& list_roots,
                         const std::vector<Bytes>& retirements, std::size_t parts = 1) {
  encoding::Writer out;
  out.raw(ByteArray<32>{7}).raw(ByteArray<32>{8}).raw(giver_of_notes().public_key().bytes()).u8(0);
  for (const std::vector<Bytes>* items : {&list_roots, &retirements}) {
    out.count(items->size());
    for (const Bytes& item : *items) out.blob(item);
  }
  out.raw(ByteArray<32>{}).count(parts).raw(Bytes(32 * parts, 9));
  return out.bytes();
}

Bytes part_with_names(const ceremony::HandoverNames& names) { return ceremony::encode(names); }

}  // namespace

Table batches() {
  const Bytes good = batch_with({Bytes{0}, Bytes{0xff}, Bytes{1, 0}});
  return {
      "statement::decode_batch",
      [](ByteView input) { return code_of(statement::decode_batch(input)); },
      {good, batch_with({Bytes(20, 1)}, (std::uint64_t{1} << 53) - 1)},
      {
          {"nothing", {}, Code::malformed},
          {"no certificate", batch_with({}), Code::malformed},
          {"20,001 certificates", batch_with(std::vector<Bytes>(20'001, Bytes{1})),
           Code::too_large},
          {"an empty serial", batch_with({Bytes()}), Code::malformed},
          {"a serial of 21 bytes", batch_with({Bytes(21, 1)}), Code::too_large},
          {"a leading zero", batch_with({Bytes{0, 1}}), Code::malformed},
          {"a serial twice", batch_with({Bytes{1}, Bytes{1}}), Code::malformed},
          {"sorted as text", batch_with({Bytes{1, 0}, Bytes{0xff}}), Code::malformed},
          {"no end", batch_with({Bytes{1}}, 0), Code::malformed},
          {"an end beyond JSON", batch_with({Bytes{1}}, std::uint64_t{1} << 53), Code::malformed},
          {"cut short", without_last(good), Code::malformed},
          {"something behind it", followed_by(good, {0}), Code::malformed},
      }};
}

// Each body is signed as it stands: a corrupt member would.
Table handover_notes() {
  using What = ceremony::Retirement::What;
  const auto retirement = [](What what, std::uint8_t root) {
    return ceremony::encode(ceremony::Retirement{what, {root}, 1'800'000'000, 1'800'003'600});
  };
  const Bytes key = ssh::PublicKey::of(giver_of_notes().public_key()).blob();
  const Bytes retire = retirement(What::retire, 7);
  const Bytes drill = retirement(What::drill, 7);
  const Bytes good = handover_note_with({key}, {retire, drill});
  return {
      "handover::open_note",
      [](ByteView input) {
        return code_of(ceremony::open_note({Bytes(input.begin(), input.end()),
                                            encoding::sign(giver_of_notes(), "handover", input)}));
      },
      {good, handover_note_with({}, {}, 1024)},
      {
          {"nothing", {}, Code::malformed},
          {"another giver", with_byte(good, 64, static_cast<std::uint8_t>(good[64] ^ 1)),
           Code::signature_invalid},
          {"neither done nor not", with_byte(good, 96, 2), Code::malformed},
          {"a root twice", handover_note_with({key, key}, {}), Code::malformed},
          {"a root that is no key", handover_note_with({text("key")}, {}), Code::malformed},
          {"65 roots", handover_note_with(std::vector<Bytes>(65, key), {}), Code::too_large},
          {"retirements out of order", handover_note_with({}, {drill, retire}), Code::malformed},
          {"another root's retirement", handover_note_with({}, {retirement(What::retire, 6)}),
           Code::malformed},
          {"a retirement taken back", handover_note_with({}, {retirement(What::take_back, 7)}),
           Code::malformed},
          {"1,025 parts", handover_note_with({}, {}, 1025), Code::too_large},
          {"cut short", without_last(good), Code::malformed},
          {"something behind it", followed_by(good, {0}), Code::malformed},
      }};
}

Table handover_parts() {
  const auto published = [](const std::string& type, const Bytes& payload,
                            const std::vector<Bytes>& signatures) {
    return ceremony::encode(ceremony::Published{type, payload, signatures});
  };
  const Bytes good = published("type", text("{}"), {Bytes(64)});
  const Bytes names = part_with_names({{"a", "x", 1}, {"b", "y", 2}});
  return {
      "handover::decode_part",
      [](ByteView input) { return code_of(ceremony::decode_part(input)); },
      {good, names},
      {
          {"nothing", {}, Code::malformed},
          {"a third kind", with_byte(good, 0, 3), Code::malformed},
          {"a line break in the type", with_byte(good, 3, '\n'), Code::malformed},
          {"a type of 129 bytes", published(std::string(129, 't'), text("{}"), {}),
           Code::too_large},
          {"a payload of 4 GiB", with_byte(good, 7, 0xff), Code::too_large},
          {"17 signatures", published("type", text("{}"), std::vector<Bytes>(17)), Code::too_large},
          {"a signature of 8,193 bytes", published("type", text("{}"), {Bytes(8193)}),
           Code::too_large},
          {"a name twice", part_with_names({{"a", "x", 1}, {"a", "y", 2}}), Code::malformed},
          {"names out of order", part_with_names({{"b", "x", 1}, {"a", "y", 2}}), Code::malformed},
          {"a time that no database holds", part_with_names({{"a", "x", UINT64_MAX}}),
           Code::malformed},
          {"too many bytes of names",
           part_with_names({{"a", std::string(ceremony::largest_part_of_names - 19, 'x'), 1}}),
           Code::too_large},
          {"cut short", without_last(names), Code::malformed},
          {"something behind it", followed_by(good, {0}), Code::malformed},
      }};
}

}  // namespace quorate::hostile

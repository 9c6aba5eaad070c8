// Changes of shared people and policy, and the packs in which they travel.

#include "tests/support/changes.h"

#include "tests/hostile/table.h"

namespace quorate::hostile {

Table change_payloads() {
  using namespace changes;
  using testing::dismissal;
  const testing::Person bob = testing::numbered_person(1);
  const auto payload = [](const Entries& drafts) { return encode(Heads().next(drafts)); };
  const auto with = [&](Entry entry, const Attribute& attribute) {
    entry.attributes.insert(attribute);
    return payload({entry});
  };
  const Entry person = admission("bob", bob, {"a", "b"});
  const Bytes good = payload({person});
  return {
      "changes::decode and check",
      [](ByteView input) {
        const Result<Entries> entries = decode(input);
        return entries ? code_of(check(*entries)) : code_of(entries);
      },
      {good, payload({claim("web", bob)}),
       payload({invitation("web", bob, 1), testing::shared_policy("# x\n")})},
      {
          {"nothing", {}, Code::malformed},
          {"no entry", {0, 0}, Code::malformed},
          {"1,001 entries", payload(Entries(1001, dismissal("bob"))), Code::too_large},
          {"a byte too few", without_last(good), Code::malformed},
          {"a byte too many", followed_by(good, {0}), Code::malformed},
          {"an unknown type", with_byte(good, 2, 9), Code::malformed},
          {"the number 0", encode(Entries{person}), Code::malformed},
          {"a group twice", with_byte(good, good.size() - 1, 'a'), Code::malformed},
          {"a name twice", payload({person, dismissal("bob")}), Code::malformed},
          {"a person without a name", payload({dismissal("")}), Code::malformed},
          {"a name like a token's", payload({dismissal("corp:bob")}), Code::malformed},
          {"an unknown field", with(person, {Field{99}, ""}), Code::malformed},
          {"a key that is none", with(person, {Field::key, "x"}), Code::malformed},
          {"a subject without an issuer", with(person, {Field::subject, "bob"}), Code::malformed},
          {"a role of another's client",
           with(dismissal("eve"), role_attribute(bob.key.public_key(), "operator")),
           Code::malformed},
          {"a claim with a further group", with(claim("web", bob), {Field::group, "operators"}),
           Code::malformed},
          {"a claim with a further entry", payload({claim("web", bob), dismissal("zoe")}),
           Code::malformed},
          {"an invitation without an end", payload({invitation("web", bob, UINT64_MAX)}),
           Code::malformed},
          {"a policy that moves the cursor", payload({testing::shared_policy("\x1b[A")}),
           Code::malformed},
      }};
}

Table change_packs() {
  const auto pack = [](std::size_t size) {
    const changes::SignedChange change{Bytes(size), {}};
    return changes::encode_packs({}, std::array{&change}).at(0);
  };
  const Bytes good = pack(1);
  const std::size_t count_at = 2 + changes::pack_type.size() + 32 + 1;
  return {"changes::decode_pack",
          [](ByteView input) { return code_of(changes::decode_pack(input)); },
          {good, pack(changes::max_payload_size)},
          {
              {"nothing", {}, Code::malformed},
              {"another type", with_byte(good, 2, 'b'), Code::malformed},
              {"no change", with_byte(good, count_at, 0), Code::malformed},
              {"a change is missing", with_byte(good, count_at, 2), Code::malformed},
              {"a byte too few", without_last(good), Code::malformed},
              {"a byte too many", followed_by(good, {0}), Code::malformed},
              {"too large a change", pack(changes::max_payload_size + 1), Code::too_large},
          }};
}

}  // namespace quorate::hostile

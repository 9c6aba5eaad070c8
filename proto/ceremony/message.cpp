#include "proto/ceremony/message.h"

#include "proto/encoding/layout.h"

namespace quorate::ceremony {

using frost::Identifier;

namespace {

Result<Identifier> read_identifier(encoding::Reader& reader, std::string_view field) {
  QUORATE_TRY(const std::uint16_t number, reader.u16(field));
  return Identifier::make(number);
}

}  // namespace

Bytes encode(const Hello& hello) {
  encoding::Writer writer;
  writer.raw(hello.ceremony).u16(hello.sender.number());
  for (const dkg::ReceivePublicKey& key : hello.receive_keys) writer.raw(key);
  if (hello.random_hash) writer.raw(*hello.random_hash);
  return std::move(writer).bytes();
}

Bytes encode(const Confirm& confirm) {
  return encoding::Writer().raw(confirm.transcript).u16(confirm.sender.number()).bytes();
}

Bytes encode(const Abort& abort) {
  return encoding::Writer()
      .raw(abort.ceremony)
      .u16(abort.sender.number())
      .u8(static_cast<std::uint8_t>(abort.reason))
      .bytes();
}

Bytes encode(const Complaint& complaint) {
  return encoding::Writer()
      .raw(complaint.ceremony)
      .u16(complaint.complainant.number())
      .u16(complaint.accused.number())
      .raw(complaint.deal_body)
      .raw(complaint.revealed)
      .bytes();
}

Result<Hello> decode_hello(const Proposal& proposal, ByteView body) {
  encoding::Reader reader(body);
  QUORATE_TRY(const Id ceremony, reader.array<32>("ceremony"));
  QUORATE_TRY(const Identifier sender, read_identifier(reader, "sender"));
  Hello hello{ceremony, sender, {}};
  for (std::size_t i = 0; i < proposal.dealers().members.size(); ++i) {
    QUORATE_TRY(const dkg::ReceivePublicKey key, reader.array<32>("receive key"));
    if (!dkg::is_usable(key))
      return fail(Code::malformed, "the ceremony's hello message has a receive key of low order");
    hello.receive_keys.push_back(key);
  }
  if (proposal.has_rsa_dealer()) {
    QUORATE_TRY(hello.random_hash, reader.array<32>("hash of the random bytes"));
  }
  QUORATE_CHECK(reader.finish("the hello"));
  return hello;
}

Result<Confirm> decode_confirm(ByteView body) {
  encoding::Reader reader(body);
  QUORATE_TRY(const encoding::Hash transcript, reader.array<32>("transcript"));
  QUORATE_TRY(const Identifier sender, read_identifier(reader, "sender"));
  QUORATE_CHECK(reader.finish("the confirm"));
  return Confirm{transcript, sender};
}

Result<Abort> decode_abort(ByteView body) {
  encoding::Reader reader(body);
  QUORATE_TRY(const Id ceremony, reader.array<32>("ceremony"));
  QUORATE_TRY(const Identifier sender, read_identifier(reader, "sender"));
  QUORATE_TRY(const std::uint8_t reason, reader.u8("reason"));
  QUORATE_CHECK(reader.finish("the abort"));
  if (reason < 1 || reason > 7)
    return fail(Code::malformed,
                "malformed ceremony message: unknown abort reason; its sender is faulty, or runs a "
                "newer release");
  return Abort{ceremony, sender, static_cast<AbortReason>(reason)};
}

Result<Complaint> decode_complaint(ByteView body) {
  encoding::Reader reader(body);
  QUORATE_TRY(const Id ceremony, reader.array<32>("ceremony"));
  QUORATE_TRY(const Identifier complainant, read_identifier(reader, "complainant"));
  QUORATE_TRY(const Identifier accused, read_identifier(reader, "accused"));
  QUORATE_TRY(const encoding::Hash deal_body, reader.array<32>("deal body"));
  QUORATE_TRY(const auto revealed, reader.array<32>("receive secret key"));
  QUORATE_CHECK(reader.finish("the complaint"));
  return Complaint{ceremony, complainant, accused, deal_body, revealed};
}

}  // namespace quorate::ceremony

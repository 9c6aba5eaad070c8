#include "proto/wire/ceremony.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/ceremony/limits.h"
#include "proto/encoding/reader.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/person_card.h"

namespace quorate::wire {

namespace {

Result<ceremony::Id> ceremony_id(const std::string& bytes) {
  ceremony::Id id;
  if (bytes.size() != id.size()) return fail(Code::malformed, "a ceremony's id has 32 bytes");
  std::ranges::copy(view(bytes), id.begin());
  return id;
}

}  // namespace

Result<std::vector<Bytes>> decode_administrators(
    const google::protobuf::RepeatedPtrField<std::string>& signatures) {
  std::vector<Bytes> blobs;
  for (const std::string& blob : signatures) {
    if (blobs.size() == ceremony::most_administrators || blob.size() > ceremony::largest_sshsig) {
      return fail(Code::too_large, "at most 16 signatures of administrators, of 8 KiB each");
    }
    append(blobs.emplace_back(), view(blob));
  }
  return blobs;
}

Result<ceremony::Certificate> decode(const v1::Activate& message) {
  if (std::max({message.hellos_size(), message.deals_size(), message.confirms_size()}) >
      static_cast<int>(2 * ceremony::most_members)) {
    return fail(Code::too_large, "more messages of one step than a ceremony has");
  }
  if (message.proposal().size() > ceremony::largest_proposal)
    return fail(Code::too_large, "a proposal has at most 32 KiB");
  ceremony::Certificate certificate;
  append(certificate.proposal, view(message.proposal()));
  QUORATE_TRY(certificate.hellos, decode(message.hellos()));
  QUORATE_TRY(certificate.deals, decode(message.deals()));
  QUORATE_TRY(certificate.confirms, decode(message.confirms()));
  QUORATE_TRY(certificate.administrators, decode_administrators(message.administrators()));
  return certificate;
}

Result<ceremony::RootLife> decode(const v1::Root& message) {
  if (message.kind() > UINT8_MAX) return fail(Code::malformed, "a ceremony's kind is one byte");
  ceremony::RootLife life{{},
                          static_cast<std::uint8_t>(message.kind()),
                          message.not_before(),
                          message.refresh_due(),
                          message.forgotten_epoch(),
                          message.refuses_before()};
  if (!message.ceremony().empty()) {
    QUORATE_TRY(life.ceremony, ceremony_id(message.ceremony()));
  }
  for (const v1::Retirement& taken : message.retirements()) {
    const auto retirement = ceremony::decode_retirement(view(taken.body()));
    if (!retirement) return fail(Code::malformed, retirement.error().message);
    life.retirements.push_back({*retirement, taken.ends(), taken.taken_back() != 0});
  }
  for (const v1::PendingHandOver& pending : message.handovers()) {
    QUORATE_TRY(const layout::Hash transcript, ceremony_id(pending.transcript()));
    life.handovers.push_back({transcript, pending.since()});
  }
  // They end up in a command line that people copy.
  for (const std::string& name : message.old_clients()) {
    if (card::is_person_name(name)) life.old_clients.push_back(name);
  }
  for (const std::string& name : message.turned_away()) life.turned_away.push_back(printable(name));
  return life;
}

Result<ceremony::Waiting> decode(const v1::Waiting& message) {
  QUORATE_TRY(const ceremony::Id id, ceremony_id(message.id()));
  return ceremony::Waiting{id, printable(message.what()), printable(message.root()),
                           message.not_after()};
}

v1::Activate message_of(const ceremony::Certificate& certificate) {
  v1::Activate message;
  message.set_proposal(field(certificate.proposal));
  for (const auto& hello : certificate.hellos) *message.add_hellos() = message_of(hello);
  for (const auto& deal : certificate.deals) *message.add_deals() = message_of(deal);
  for (const auto& confirm : certificate.confirms) *message.add_confirms() = message_of(confirm);
  for (const Bytes& blob : certificate.administrators) message.add_administrators(field(blob));
  return message;
}

v1::Root message_of(const ceremony::RootLife& life) {
  v1::Root message;
  message.set_ceremony(field(life.ceremony));
  message.set_kind(life.kind);
  message.set_not_before(life.not_before);
  message.set_refresh_due(life.refresh_due);
  message.set_forgotten_epoch(life.forgotten_epoch);
  message.set_refuses_before(life.refuses_before);
  for (const ceremony::TakenRetirement& taken : life.retirements) {
    v1::Retirement& line = *message.add_retirements();
    line.set_body(field(ceremony::encode(taken.retirement)));
    line.set_ends(taken.ends);
    line.set_taken_back(taken.is_taken_back ? 1 : 0);
  }
  for (const std::string& name : life.old_clients) message.add_old_clients(name);
  for (const std::string& name : life.turned_away) message.add_turned_away(name);
  for (const ceremony::PendingHandOver& pending : life.handovers) {
    v1::PendingHandOver& line = *message.add_handovers();
    line.set_transcript(field(pending.transcript));
    line.set_since(pending.since);
  }
  return message;
}

v1::Waiting message_of(const ceremony::Waiting& waiting) {
  v1::Waiting message;
  message.set_id(field(waiting.id));
  message.set_what(waiting.what);
  message.set_root(waiting.root);
  message.set_not_after(waiting.not_after);
  return message;
}

}  // namespace quorate::wire

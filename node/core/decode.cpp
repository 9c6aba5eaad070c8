#include <algorithm>

#include "node/core/codec.h"
#include "proto/ceremony/limits.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/ceremony.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"

namespace quorate::node {

namespace v1 = wire::v1;

namespace {

Result<ByteArray<32>> id(const std::string& field, std::string_view what) {
  if (field.size() != 32) {
    return fail(Code::malformed,
                std::string(what) + " has 32 bytes, not " + std::to_string(field.size()));
  }
  ByteArray<32> out;
  std::copy(field.begin(), field.end(), out.begin());
  return out;
}

// Nobody honest needs more, and each costs work before anything is judged: a quorum has at most 64
// members, a member sends at most one message of a step, and evidence is a handful of them.
constexpr int most_commitments = 64;
constexpr int most_messages = 128;
constexpr int most_published = 16;
constexpr int most_hashes = 64;
constexpr int most_features = 64;
constexpr int most_brought_cards = 256;

Status check_count(int count, int most, std::string_view what) {
  if (count <= most) return Done{};
  return fail(Code::too_large, std::to_string(count) + " " + std::string(what) + ", at most " +
                                   std::to_string(most));
}

std::vector<Bytes> list(const google::protobuf::RepeatedPtrField<std::string>& fields) {
  std::vector<Bytes> out;
  for (const std::string& field : fields) out.push_back(wire::copied(field));
  return out;
}

template <typename Step>
Result<CeremonyAsk> decode_messages(const v1::Messages& message) {
  QUORATE_CHECK(check_count(message.messages_size(), most_messages, "messages"));
  QUORATE_TRY(const ByteArray<32> ceremony, id(message.ceremony(), "a ceremony's id"));
  QUORATE_TRY(std::vector<Signed> messages, wire::decode(message.messages()));
  return CeremonyAsk(Step{ceremony, std::move(messages)});
}

template <typename Step>
Result<CeremonyAsk> decode_open(const v1::Open& message) {
  if (message.operator_().size() > ceremony::largest_sshsig) {
    return fail(Code::too_large, "an operator's signature has at most 8 KiB");
  }
  QUORATE_TRY(auto administrators, wire::decode_administrators(message.administrators()));
  return CeremonyAsk(Step{wire::copied(message.proposal()), std::move(administrators),
                          wire::copied(message.operator_())});
}

Result<CeremonyAsk> decode_activate(const v1::Activate& message) {
  QUORATE_TRY(ceremony::Certificate certificate, wire::decode(message));
  return CeremonyAsk(ceremony::ask::Activate{std::move(certificate)});
}

Result<CeremonyAsk> decode_reject(const v1::Reject& message) {
  QUORATE_TRY(const ByteArray<32> ceremony, id(message.ceremony(), "a ceremony's id"));
  return CeremonyAsk(ceremony::ask::Reject{ceremony, wire::copied(message.signature())});
}

Result<CeremonyAsk> decode_ceremony(const v1::CeremonyAsk& message) {
  switch (message.step_case()) {
    case v1::CeremonyAsk::kOpen: return decode_open<ceremony::ask::Open>(message.open());
    case v1::CeremonyAsk::kRetire: return decode_open<ceremony::ask::Retire>(message.retire());
    case v1::CeremonyAsk::kCheck: return decode_messages<ceremony::ask::Check>(message.check());
    case v1::CeremonyAsk::kHellos: return decode_messages<ceremony::ask::Hellos>(message.hellos());
    case v1::CeremonyAsk::kDeals: return decode_messages<ceremony::ask::Deals>(message.deals());
    case v1::CeremonyAsk::kActivate: return decode_activate(message.activate());
    case v1::CeremonyAsk::kReject: return decode_reject(message.reject());
    case v1::CeremonyAsk::kFetch: {
      QUORATE_TRY(const ByteArray<32> ceremony, id(message.fetch(), "a ceremony's id"));
      return CeremonyAsk(ceremony::ask::Fetch{ceremony});
    }
    case v1::CeremonyAsk::kEvidence:
      return decode_messages<ceremony::ask::Evidence>(message.evidence());
    case v1::CeremonyAsk::STEP_NOT_SET: break;
  }
  return fail(Code::malformed, "a ceremony's ask without a step");
}

Result<Ask> decode_give(const v1::Give& message) {
  Give ask{};
  QUORATE_TRY(ask.root, id(message.root(), "a root id"));
  QUORATE_TRY(ask.transcript, id(message.transcript(), "a transcript"));
  if (!message.part().empty()) {
    QUORATE_TRY(ask.part, id(message.part(), "a part's hash"));
  }
  return Ask(ask);
}

Result<Ask> decode_take(const v1::Take& message) {
  QUORATE_CHECK(check_count(message.notes_size(), most_messages, "notes"));
  Take ask{};
  QUORATE_TRY(ask.root, id(message.root(), "a root id"));
  QUORATE_TRY(ask.transcript, id(message.transcript(), "a transcript"));
  QUORATE_TRY(ask.notes, wire::decode(message.notes()));
  ask.part = wire::copied(message.part());
  return Ask(std::move(ask));
}

Result<Ask> decode_describe(const v1::Describe& message) {
  QUORATE_CHECK(check_count(message.features_size(), most_features, "features"));
  const auto names = [&](std::string_view feature) {
    return std::count(message.features().begin(), message.features().end(), feature) > 0;
  };
  return Ask(Describe{.with_details = names(layout::details_feature),
                      .with_cards = names(layout::cards_feature),
                      .with_replicas = names(layout::replicas_feature),
                      .with_accounts = names(layout::accounts_feature)});
}

Result<Ask> decode_inbox(const v1::Inbox& message) {
  InboxAsk ask{wire::copied(message.id()), wire::copied(message.approved())};
  if (message.has_decline())
    ask.decline = Decline{message.decline().reason(), wire::copied(message.decline().signature())};
  return Ask(std::move(ask));
}

Result<Ask> decode_cards(const v1::Cards& message) {
  QUORATE_CHECK(check_count(message.cards_size(), most_brought_cards, "cards"));
  QUORATE_TRY(std::vector<Signed> cards, wire::decode(message.cards()));
  return Ask(CardsAsk{std::move(cards)});
}

}  // namespace

Result<Ask> decode(const v1::Ask& message) {
  switch (message.body_case()) {
    case v1::Ask::kDescribe: return decode_describe(message.describe());
    case v1::Ask::kCommit: {
      QUORATE_TRY(const RootId root, id(message.commit().root(), "a root id"));
      return Ask(Commit{root, message.commit().epoch(), message.commit().count()});
    }
    case v1::Ask::kSign: {
      const v1::SignRequest& sign = message.sign();
      QUORATE_CHECK(check_count(sign.commitments_size(), most_commitments, "commitments"));
      if (sign.proof() > 1) return fail(Code::malformed, "`proof` is 0 or 1");
      if (sign.brief() > 1) return fail(Code::malformed, "`brief` is 0 or 1");
      QUORATE_TRY(const RootId root, id(sign.root(), "a root id"));
      return Ask(SignAsk{wire::copied(sign.request()), root, sign.epoch(),
                         wire::still_encoded(sign.commitments()), wire::copied(sign.first()),
                         sign.proof() == 1, sign.brief() == 1});
    }
    case v1::Ask::kCeremony: {
      QUORATE_TRY(CeremonyAsk step, decode_ceremony(message.ceremony()));
      return Ask(std::move(step));
    }
    case v1::Ask::kHistory:
      if (message.history().packed() > 1) return fail(Code::malformed, "`packed` is 0 or 1");
      return Ask(History{message.history().from(), message.history().count(),
                         message.history().consistent_with(), message.history().packed() == 1});
    case v1::Ask::kPublish: {
      const v1::Publish& publish = message.publish();
      QUORATE_CHECK(check_count(publish.signatures_size(), most_published, "signatures"));
      return Ask(
          Publish{publish.type(), wire::copied(publish.payload()), list(publish.signatures())});
    }
    case v1::Ask::kCosign: {
      const v1::Cosign& cosign = message.cosign();
      QUORATE_CHECK(check_count(cosign.consistency_size(), most_hashes, "hashes"));
      Cosign ask{cosign.checkpoint(), cosign.from(), {}};
      for (const std::string& field : cosign.consistency()) {
        QUORATE_TRY(const auto hash, id(field, "a hash"));
        ask.consistency.push_back(hash);
      }
      return Ask(std::move(ask));
    }
    case v1::Ask::kHeld:
      return Ask(Held{message.held().type(), wire::copied(message.held().root()),
                      message.held().number(), message.held().place()});
    case v1::Ask::kGive: return decode_give(message.give());
    case v1::Ask::kTake: return decode_take(message.take());
    case v1::Ask::kStamp: return Ask(Stamp{wire::copied(message.stamp().terms())});
    case v1::Ask::kLook:
      return Ask(Look{wire::copied(message.look().order()), message.look().place(),
                      message.look().method()});
    case v1::Ask::kInbox: return decode_inbox(message.inbox());
    case v1::Ask::kCards: return decode_cards(message.cards());
    case v1::Ask::kVisit: return Ask(Visit{wire::copied(message.visit().request())});
    case v1::Ask::kTrial: {
      const v1::Trial& trial = message.trial();
      QUORATE_TRY(const RootId root, id(trial.root(), "a root id"));
      return Ask(
          Trial{root, trial.kind(), wire::copied(trial.key()), wire::copied(trial.request())});
    }
    case v1::Ask::BODY_NOT_SET: break;
  }
  return fail(Code::malformed, "an ask without a body");
}

}  // namespace quorate::node

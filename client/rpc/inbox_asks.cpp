#include "client/rpc/inbox_asks.h"

#include "client/rpc/answer.h"
#include "client/rpc/round.h"
#include "proto/wire/letters.h"

namespace quorate::driver {
namespace {

wire::v1::Ask inbox_message(const InboxAsk& ask) {
  wire::v1::Ask message;
  wire::v1::Inbox& inbox = *message.mutable_inbox();
  inbox.set_id(std::string(text_of(ask.id)));
  inbox.set_approved(std::string(text_of(ask.approved)));
  if (ask.decline) {
    inbox.mutable_decline()->set_reason(ask.decline->reason);
    inbox.mutable_decline()->set_signature(std::string(text_of(ask.decline->signature)));
  }
  return message;
}

Result<std::vector<inbox::Letter>> letters_in(const Result<wire::v1::Answer>& answer) {
  if (!answer) return Unexpected<Error>(answer.error());
  if (answer->has_refused()) return Unexpected<Error>(refusal(answer->refused()));
  if (answer->has_letters()) return wire::decode(answer->letters());
  return fail(Code::malformed, "it answered something else than it was asked");
}

}  // namespace

std::vector<NodeLetters> ask_inboxes(NodeConnections& quorum,
                                     const std::vector<NodeDescription>& described,
                                     const InboxAsk& ask, Milliseconds timeout) {
  std::vector<NodeLetters> out;
  std::vector<Question> questions;
  std::vector<std::size_t> places;
  for (const auto& [node, said] : described) {
    out.push_back({node, fail(Code::unknown_kind, "its release keeps no requests for approvers")});
    Link* const link = quorum.find(node.identity);
    if (!said) {
      out.back().letters = Unexpected<Error>(said.error());
    } else if (link != nullptr && said->features.contains(layout::inbox_feature)) {
      questions.push_back({link, inbox_message(ask)});
      places.push_back(out.size() - 1);
    }
  }
  const Answers answers = ask_all(quorum, std::move(questions), timeout, Patience::first_failure);
  for (std::size_t i = 0; i < answers.size(); ++i) out[places[i]].letters = letters_in(answers[i]);
  return out;
}

}  // namespace quorate::driver

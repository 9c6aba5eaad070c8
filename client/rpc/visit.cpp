#include "client/rpc/visit.h"

#include <limits>

#include "client/rpc/answer.h"
#include "client/rpc/round.h"

namespace quorate::driver {
namespace {

Result<std::uint32_t> pass_in(const Result<wire::v1::Answer>& answer) {
  if (!answer) return Unexpected<Error>(answer.error());
  if (answer->has_refused()) return Unexpected<Error>(refusal(answer->refused()));
  if (answer->has_pass()) return answer->pass().lasts_s();
  return fail(Code::malformed, "it answered something else than it was asked");
}

}  // namespace

std::vector<NodePass> visit(NodeConnections& quorum, const std::vector<NodeDescription>& described,
                            ByteView request, Milliseconds timeout) {
  wire::v1::Ask ask;
  ask.mutable_visit()->set_request(std::string(text_of(request)));
  std::vector<NodePass> out;
  std::vector<Question> questions;
  std::vector<std::size_t> places;
  for (const auto& [node, said] : described) {
    out.push_back({node, std::numeric_limits<std::uint32_t>::max()});
    Link* const link = quorum.find(node.identity);
    if (!said) {
      out.back().lasts_s = Unexpected<Error>(said.error());
    } else if (!said->details || !said->details->caller.is_guest()) {
      continue;  // a release without details describes itself to its own clients only
    } else if (link == nullptr || !said->features.contains(layout::guests_feature)) {
      out.back().lasts_s = fail(Code::unknown_kind, "its release takes no guests");
    } else {
      questions.push_back({link, ask});
      places.push_back(out.size() - 1);
    }
  }
  const Answers answers = ask_all(quorum, std::move(questions), timeout, Patience::first_failure);
  for (std::size_t i = 0; i < answers.size(); ++i) out[places[i]].lasts_s = pass_in(answers[i]);
  return out;
}

}  // namespace quorate::driver

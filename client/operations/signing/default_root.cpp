#include "client/operations/signing/default_root.h"

#include <algorithm>
#include <array>

#include "client/operations/base/successor.h"
#include "client/rpc/round.h"

namespace quorate::operations {
namespace {

void make_default(const Client& client, statement::Kind kind, const std::string& root) {
  const std::array changes = {
      home::DefaultChange{std::string(home::root_key(statement::purpose(kind))), root}};
  if (home::change_defaults(client.home(), changes))
    client.observer().note(root + " is now the default root in " +
                           client.home().defaults().string());
}

// The daily commands ask beside their signature. The others can spare a round trip.
bool may_look_beside(const ceremony::EpochRecord& root) {
  return root.purpose == statement::purpose(statement::Kind::ssh_user) ||
         root.purpose == statement::purpose(statement::Kind::file);
}

}  // namespace

struct SuccessorQuery::Asking {
  std::optional<driver::Answers> answers;
  std::optional<driver::Round> round;
};

SuccessorQuery::SuccessorQuery(Client& client, driver::NodeConnections& quorum,
                               const ceremony::EpochRecord& root)
    : client_(client), quorum_(quorum), root_(root), asking_(std::make_unique<Asking>()) {
  std::vector<driver::Question> questions = driver::describe_questions(quorum);
  // Among so many answers is one of any threshold of members, so slower nodes are not waited for.
  const std::size_t enough =
      questions.size() + 1 - std::min<std::size_t>(questions.size(), root.members.threshold);
  asking_->round.emplace(
      quorum, std::move(questions),
      driver::Round::Terms{client.options().timeout(), driver::WaitPolicy::first_failure, enough},
      [this](driver::Answers answers) { asking_->answers = std::move(answers); });
}

SuccessorQuery::~SuccessorQuery() = default;

std::optional<ceremony::EpochRecord> SuccessorQuery::finish() {
  quorum_.run_until([&] { return asking_->answers.has_value(); });
  asking_->round.reset();
  const auto says_moved = [&](const driver::NodeDescription& one) {
    return one.description && one.description->details &&
           std::ranges::any_of(one.description->details->successors, [&](const auto& successor) {
             return successor.root == root_.root && successor.renewals_from != 0 &&
                    successor.renewals_from <= now_s();
           });
  };
  if (std::ranges::none_of(driver::descriptions(quorum_, *asking_->answers), says_moved))
    return std::nullopt;
  auto successor = agreed_successor(client_, root_);
  if (successor) return *std::move(successor);
  client_.observer().warn("warning: " + root_.root +
                          " is used, since its successor can't be: " + successor.error().what);
  return std::nullopt;
}

bool is_refused_by_root(const CommandError& error) {
  return !error.nodes.empty() && error.code != "pending";
}

CommandResult<Exit> with_root(Client& client, statement::Kind kind, RequestParams request,
                              Repeat repeat,
                              const std::function<CommandResult<Exit>(const RequestParams&)>& run) {
  if (!request.root.empty()) return run(request);
  if (request.credentials.token.file || client.options().record) repeat = Repeat::no;
  QUORATE_TRY(request.root, client.default_root(statement::purpose(kind)));
  if (request.save) return run(request);
  QUORATE_TRY(const ceremony::EpochRecord old, client.root(request.root));
  if (repeat == Repeat::yes && may_look_beside(old)) {
    RequestParams looking = request;
    looking.looks_for_successor = true;
    CommandResult<Exit> ended = run(looking);
    if (ended || ended.error().code != root_replaced) return ended;
  }
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  const std::optional<ceremony::EpochRecord> next = SuccessorQuery(client, *quorum, old).finish();
  if (!next) return run(request);

  client.observer().note("the root " + old.root + " is replaced by " + next->root);
  RequestParams moved = request;
  moved.root = next->root;
  CommandResult<Exit> ended = run(moved);
  if (ended && *ended == Exit::done) make_default(client, kind, next->root);
  if (ended || !is_refused_by_root(ended.error())) return ended;
  if (repeat == Repeat::no) {
    std::string& advice = ended.error().next;
    advice += (advice.empty() ? "--root " : "; --root ") + old.root + " asks the old root";
    return ended;
  }
  client.observer().warn("warning: " + next->root + " can't sign, so " + old.root +
                         " is asked: " + ended.error().what);
  return run(request);
}

}  // namespace quorate::operations

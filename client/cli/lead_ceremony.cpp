#include "client/cli/lead_ceremony.h"

#include <algorithm>

#include "client/ceremony_leader/leader.h"
#include "client/ceremony_leader/proposal.h"
#include "client/driver/leading.h"
#include "crypto/base/system_entropy.h"
#include "proto/ssh_keygen/ssh_keygen.h"

namespace quorate::cli {
namespace {

Outcome<std::vector<ed25519::Point>> identities(const home::Roster& roster,
                                                const std::vector<std::string>& names) {
  std::vector<ed25519::Point> out;
  for (const std::string& name : names) {
    const home::RosterNode* const node = roster.find(name);
    if (node == nullptr) {
      return usage("--members names \"" + name + "\", which is not in the roster",
                   "`quorate status` shows the nodes of the roster");
    }
    out.push_back(node->identity);
  }
  return out;
}

bool fits(const ceremony::Proposal& proposal, const RootWish& wish,
          const std::vector<ed25519::Point>& members) {
  const ceremony::Side& target = proposal.target;
  // A node might show us a proposal of its own making, to have it signed or to stand in the way.
  const std::uint64_t now = now_s();
  if (!ceremony::check(proposal) || now < proposal.not_before || now >= proposal.not_after) {
    return false;
  }
  return proposal.root == wish.name && proposal.purpose == wish.purpose &&
         target.threshold == wish.threshold &&
         std::ranges::equal(target.members, members, {}, &ceremony::Member::identity);
}

struct Beginning {
  Bytes proposal;
  ceremony_leader::Begin begin = ceremony_leader::Begin::anew;
  bool is_confirmed = false;  // by a member, which then enters no other for this root
};

// How far a ceremony has come, where somebody still needs it: an aborted one leads nowhere.
constexpr int confirmed = 3;
int progress_of(const std::string& state) {
  if (state == "active") return 4;
  if (state == "confirmed") return confirmed;
  if (state == "dealt") return 2;
  return state == "hello_sent" ? 1 : 0;
}

Outcome<Beginning> begin_anew(const RootWish& wish, const std::vector<ed25519::Point>& members) {
  SystemEntropy entropy;
  QUORATE_TRY(const ceremony::Proposal proposal,
              ceremony_leader::propose({wish.name, wish.purpose, wish.threshold, members}, now_s(),
                                       entropy));
  return Beginning{ceremony::encode(proposal)};
}

// The proposal that members are in the middle of, the farthest first; else a new one.
Outcome<Beginning> begin(Client& client, const RootWish& wish,
                         const std::vector<ed25519::Point>& members) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::optional<Beginning> open;
  int farthest = 0;
  for (const driver::NodeDescription& answer :
       driver::describe(*quorum, client.common().timeout(), driver::Patience::first_failure)) {
    if (!answer.description || std::ranges::find(members, answer.node.identity) == members.end()) {
      continue;
    }
    for (const driver::DescribedCeremony& ceremony : answer.description->ceremonies) {
      const int progress = progress_of(ceremony.state);
      if (progress <= farthest || !fits(ceremony.proposal, wish, members)) continue;
      farthest = progress;
      open = Beginning{ceremony.bytes, ceremony_leader::Begin::resume, progress >= confirmed};
    }
  }
  if (open) return *std::move(open);
  return begin_anew(wish, members);
}

Result<Bytes> administrators_word(const Client& client, const RootWish& wish,
                                  const Bytes& proposal) {
  QUORATE_TRY(Path key, client.home().administrator_key(wish.administrator_key));
  QUORATE_TRY(const ssh::Sshsig sshsig, ssh_keygen::sign({std::string(ceremony::proposal_namespace),
                                                          std::move(key), proposal}));
  return sshsig.blob();
}

NodeTrouble trouble_with(const ceremony_leader::MemberReport& member) {
  std::string code(ceremony_leader::name(member.conduct));
  if (member.conduct == ceremony_leader::Conduct::refused) {
    const std::optional<Code> known = code_of_number(member.code);
    code = known ? std::string(name(*known)) : "code " + std::to_string(member.code);
  }
  return {member.name, std::move(code), member.reason};
}

Trouble trouble_with(const ceremony_leader::Report& report) {
  Trouble out = trouble(report.error).value();
  for (const ceremony_leader::MemberReport& member : report.members) {
    out.nodes.push_back(trouble_with(member));
  }
  const bool is_word_missing =
      std::ranges::any_of(report.members, [](const ceremony_leader::MemberReport& member) {
        return member.code == number(Code::administrators_missing);
      });
  if (is_word_missing) {
    out.next =
        "--admin-key names another key; the nodes list their administrators under [[person]] in "
        "node.toml";
  }
  const bool may_go_on = report.certificate.has_value() || out.exit == Exit::too_few;
  if (may_go_on) {
    out.next =
        "creating a root needs every member: when all answer, the same command goes on where "
        "this one stopped";
  }
  return out;
}

// Whether a member ended the ceremony, forgot it, or broke it for good.
bool is_lost(const driver::CeremonyEnd& end) {
  using ceremony_leader::Conduct;
  const auto* failed = std::get_if<ceremony_leader::Failed>(&end);
  return failed != nullptr &&
         std::ranges::any_of(
             failed->report.members, [](const ceremony_leader::MemberReport& member) {
               return member.conduct == Conduct::guilty || member.conduct == Conduct::aborted ||
                      member.code == number(Code::ceremony_ended) ||
                      member.code == number(Code::ceremony_unknown);
             });
}

Outcome<driver::CeremonyEnd> lead(Client& client, const RootWish& wish, Beginning beginning,
                                  std::chrono::milliseconds timeout) {
  QUORATE_TRY(Bytes word, administrators_word(client, wish, beginning.proposal));
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());

  ceremony_leader::Plan plan{std::move(beginning.proposal), {std::move(word)}, {}};
  QUORATE_TRY(const ceremony::Proposal proposal, ceremony::decode_proposal(plan.proposal));
  for (const ceremony::Member& member : proposal.target.members) {
    plan.names.emplace(member.index, node_name(client.roster(), member.identity));
  }
  QUORATE_TRY(ceremony_leader::Leader leader, ceremony_leader::Leader::make(std::move(plan)));
  return driver::lead(*quorum, std::move(leader), beginning.begin, timeout, client.progress());
}

}  // namespace

Outcome<ceremony::EpochRecord> create_root(Client& client, const RootWish& wish,
                                           std::chrono::milliseconds timeout) {
  QUORATE_TRY(const std::vector<ed25519::Point> members, identities(client.roster(), wish.members));
  QUORATE_TRY(Beginning beginning, begin(client, wish, members));
  const bool may_begin_anew =
      beginning.begin == ceremony_leader::Begin::resume && !beginning.is_confirmed;
  QUORATE_TRY(driver::CeremonyEnd end, lead(client, wish, std::move(beginning), timeout));
  if (may_begin_anew && is_lost(end)) {
    // Else it would be taken up again, and fail again, until its proposal's time is over.
    QUORATE_TRY(Beginning another, begin_anew(wish, members));
    QUORATE_TRY(end, lead(client, wish, std::move(another), timeout));
  }
  if (const auto* failed = std::get_if<ceremony_leader::Failed>(&end)) {
    return tl::unexpected<Trouble>(trouble_with(failed->report));
  }
  QUORATE_TRY(ceremony::EpochRecord record,
              client.known_roots().pin(std::get<ceremony_leader::Finished>(end).certificate));
  return record;
}

}  // namespace quorate::cli

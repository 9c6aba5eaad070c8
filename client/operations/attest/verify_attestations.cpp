// quorate verify: would a gateway with this policy open? Asks nobody.

#include <algorithm>
#include <memory>

#include "client/operations/attest/access_policy.h"
#include "client/cli/base/arguments.h"
#include "client/home/file.h"
#include "proto/attestation/provider_keys.h"
#include "proto/statement/describe.h"

namespace quorate::cli {
namespace {

using attestation::Decision;
using attestation::NotDemanded;

struct VerifyArguments {
  PolicyFile policy;
  std::string audience;
  std::string resource;
  std::string action;
  std::string key;
  std::string nonce;
  std::vector<std::string> not_demanded;
  std::vector<std::string> files;

  bool demands(std::string_view fact) const {
    return std::ranges::find(not_demanded, fact) == not_demanded.end();
  }
};

constexpr std::string_view fact_of_bundle = "bundle";
constexpr std::string_view fact_of_revocation = "revocation";

// What this home trusts, in a gateway's place. The context refers to it.
struct TrustFacts {
  attestation::Fact<attestation::KnownBundles> bundles = NotDemanded{};
  attestation::Fact<const attestation::Revocations*> revocations = NotDemanded{};
  std::unique_ptr<const attestation::Revocations> list;
};

attestation::Fact<std::string> fact(const std::string& text) {
  if (text.empty()) return NotDemanded{};
  return text;
}

CommandResult<Done> check_not_demanded(const VerifyArguments& arguments) {
  for (const std::string& fact : arguments.not_demanded) {
    if (fact == fact_of_bundle || fact == fact_of_revocation) continue;
    return usage("--not-demanded takes `bundle` and `revocation`, as gateway.toml does, not " +
                 fact);
  }
  return Done{};
}

// A list that is missing or overdue is no error here: then everybody is denied, as at the gateway.
// `known`: where the policy's roots are from it, the trust that was read for them.
CommandResult<TrustFacts> read_trust_facts(const VerifyArguments& arguments, const Common& common,
                                           std::optional<home::HeldTrust> known) {
  TrustFacts out;
  if (!arguments.demands(fact_of_bundle) && !arguments.demands(fact_of_revocation)) return out;
  CommandResult<home::HeldTrust> held = known ? CommandResult<home::HeldTrust>(*std::move(known))
                                              : trust_for(arguments.policy, common);
  if (!held) {
    CommandError why = std::move(held).error();
    // Not where there is trust, and it says no.
    if (why.code == name(Code::usage)) {
      why.next += "; --not-demanded bundle,revocation judges for a gateway that does without them";
    }
    return tl::unexpected<CommandError>(std::move(why));
  }
  if (arguments.demands(fact_of_bundle)) out.bundles = held->chain()->recent();
  if (!arguments.demands(fact_of_revocation)) return out;
  out.revocations = attestation::Unknown{};
  if (held->lists()->number() == 0) return out;
  QUORATE_TRY(attestation::Revocations list,
              attestation::Revocations::of(held->lists()->contents(), held->former_entries()));
  out.list = std::make_unique<const attestation::Revocations>(std::move(list));
  out.revocations = out.list.get();
  return out;
}

// What only the gateway knows is left out, and said to be.
CommandResult<attestation::Context> context_of(const VerifyArguments& arguments,
                                               const TrustFacts& trust,
                                               const attestation::ProviderKeys& tokens) {
  attestation::Context context;
  context.now_s = now_s();
  context.audience = fact(arguments.audience);
  context.resource = fact(arguments.resource);
  context.action = fact(arguments.action);
  context.held_keys = NotDemanded{};
  if (!arguments.key.empty()) {
    QUORATE_TRY(const attestation::HeldKey key, read_held_key(arguments.key));
    context.held_keys = std::set{key};
  }
  context.bundles = trust.bundles;
  context.revocations = trust.revocations;
  context.challenges = NotDemanded{};
  if (!arguments.nonce.empty()) {
    context.challenges =
        attestation::Challenges{attestation::Challenges::Need::always, {arguments.nonce}};
  }
  context.replay = NotDemanded{};
  context.tokens = &tokens;
  return context;
}

// Where it is this home that is behind, and not the attestation that is wrong.
std::string next_step(const Decision& decision) {
  if (decision.is_allowed()) return {};
  if (decision.reason == attestation::Reason::bundle_old) {
    return "  next: `quorate trust update` fetches the newest trust bundle; an attestation that "
           "names an old one is made anew\n";
  }
  if (decision.reason == attestation::Reason::revocation_stale) {
    return "  next: `quorate trust update` fetches the newest revocation list; where that is "
           "overdue, or there is none, `quorate revoke --renew` makes the next\n";
  }
  return {};
}

std::string format_decision(const std::string& file, const Decision& decision) {
  std::string out = file + ": ";
  if (decision.is_allowed()) {
    out += "holds: " + decision.access->sub_id + " may " + decision.access->act + " " +
           decision.access->res + " until " + statement::utc(decision.access->exp) + "\n";
  } else {
    out +=
        "denied: " + std::string(attestation::name(decision.reason)) + ": " + decision.why + "\n";
  }
  std::size_t width = 0;
  for (const attestation::RootReport& root : decision.roots) {
    width = std::max(width, root.name.size());
  }
  for (const attestation::RootReport& root : decision.roots) {
    out += "  " + padded(root.name, width) + "  " +
           (root.vouched ? "vouches" : "does not vouch: " + root.why) + "\n";
  }
  std::string left_out;
  for (const std::string& what : decision.not_checked) {
    left_out += (left_out.empty() ? "" : ", ") + what;
  }
  if (!left_out.empty()) out += "  not checked: " + left_out + "\n";
  return out + next_step(decision);
}

CommandResult<Decision> judge(const std::string& file, const attestation::Policy& policy,
                              const attestation::Context& context) {
  // One byte above the limit is enough to be told that it is too large.
  QUORATE_TRY(const std::string text,
              home::read_file(file, 2 * attestation::access_form.size_limit()));
  return attestation::verify(bytes_of(text), policy, context);
}

CommandResult<Exit> verify_files(const VerifyArguments& arguments, const Common& common,
                                 const Console& console) {
  QUORATE_CHECK(check_not_demanded(arguments));
  QUORATE_TRY(LoadedPolicy loaded, load_policy(arguments.policy, common));
  const attestation::Policy& policy = loaded.policy;
  QUORATE_TRY(const auto tokens, attestation::ProviderKeys::of(policy));
  QUORATE_TRY(const TrustFacts trust, read_trust_facts(arguments, common, std::move(loaded.trust)));
  QUORATE_TRY(const attestation::Context context, context_of(arguments, trust, tokens));
  std::string words;
  Json decisions = Json::array();
  Exit exit = Exit::done;
  for (const std::string& file : arguments.files) {
    QUORATE_TRY(const Decision decision, judge(file, policy, context));
    words += format_decision(file, decision);
    Json json = {{"file", file}};
    json.update(Json::parse(attestation::to_json(decision)));
    decisions.push_back(std::move(json));
    if (!decision.is_allowed()) exit = Exit::refused;
  }
  console.result(words, {{"decisions", decisions}});
  return exit;
}

}  // namespace

void add_verification(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "verify", "Judge attestations as a gateway with this policy would, asking nobody",
      "  quorate verify --policy gateway-policy.toml --aud gw.example wiki.json\n"
      "  says who vouches, and what only the gateway can check");
  const auto common = add_common(command, Nodes::home);
  const auto arguments = std::make_shared<VerifyArguments>();
  add_policy(command, arguments->policy);
  add_text(command, {"--aud", "the gateway's name", "G"}, Need::optional, arguments->audience);
  add_text(command, {"--res", "the resource that is asked for", "R"}, Need::optional,
           arguments->resource);
  add_text(command, {"--act", "what is to be done with it", "A"}, Need::optional,
           arguments->action);
  add_text(command, {"--cnf", "the key that was shown: as for `quorate attest`", "KEY"},
           Need::optional, arguments->key);
  add_text(command, {"--nonce", "the challenge that was given", "N"}, Need::optional,
           arguments->nonce);
  add_list(command,
           {"--not-demanded", "as in gateway.toml: do without `bundle`, `revocation`, or both",
            "FACT,..."},
           Need::optional, arguments->not_demanded);
  add_places(command, {"FILE", "attestations; - is standard input"}, arguments->files);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return verify_files(*arguments, all, console);
  });
}

}  // namespace quorate::cli

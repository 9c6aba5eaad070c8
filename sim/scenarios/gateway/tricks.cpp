#include "sim/scenarios/gateway/tricks.h"

#include <algorithm>
#include <array>

#include "proto/statement/access_payload.h"

namespace quorate::sim {
namespace {

using nlohmann::json;

// --- fewer roots than the rule demands, made to look like more

const std::string& any_root(const Draft& draft, const AttackContext& hand) {
  return draft.signatures[hand.stream.below(draft.signatures.size())].by;
}

void some_roots(Draft& draft, const AttackContext& hand) {
  std::erase_if(draft.signatures, [&](const auto&) { return hand.stream.chance(one_in(2)); });
}

void one_root_again(Draft& draft, const AttackContext& hand) {
  const std::string root = any_root(draft, hand);
  for (Draft::Signature& signature : draft.signatures) signature = {root, root};
}

void one_root_in_all_names(Draft& draft, const AttackContext& hand) {
  const std::string root = any_root(draft, hand);
  for (Draft::Signature& signature : draft.signatures) signature.by = root;
}

void one_root_in_new_names(Draft& draft, const AttackContext& hand) {
  const std::string root = any_root(draft, hand);
  for (Draft::Signature& signature : draft.signatures) signature = {signature.keyid + "-2", root};
}

void names_exchanged(Draft& draft, const AttackContext& /*hand*/) {
  const std::string first = draft.signatures.front().keyid;
  for (std::size_t i = 1; i < draft.signatures.size(); ++i) {
    draft.signatures[i - 1].keyid = draft.signatures[i].keyid;
  }
  draft.signatures.back().keyid = first;
}

void without_names(Draft& draft, const AttackContext& /*hand*/) {
  for (Draft::Signature& signature : draft.signatures) signature.keyid.clear();
}

// All roots of some operators, who have many between them.
void few_operators(Draft& draft, const AttackContext& hand) {
  const auto operator_of = [&](const std::string& root) {
    return hand.gateway.roots.at(root).operator_name;
  };
  std::vector<std::string> out;
  for (const auto& [name, root] : hand.gateway.roots) {
    if (hand.stream.chance(one_in(2))) out.push_back(root.operator_name);
  }
  std::erase_if(draft.signatures, [&](const Draft::Signature& signature) {
    return std::find(out.begin(), out.end(), operator_of(signature.by)) != out.end();
  });
}

void stranger(Draft& draft, const AttackContext& hand) {
  const std::string root = any_root(draft, hand);
  for (Draft::Signature& signature : draft.signatures) {
    if (signature.by != root) signature.by = "stranger";
  }
  draft.shows_unknown_key = hand.stream.chance(one_in(2));
}

// --- signatures for something else

void another_type(Draft& draft, const AttackContext& /*hand*/) {
  draft.type = std::string(statement::bundle_type);
}

void signed_as_another_type(Draft& draft, const AttackContext& /*hand*/) {
  draft.signed_type = std::string(statement::bundle_type);
}

void changed_afterwards(Draft& draft, const AttackContext& /*hand*/) {
  draft.signed_statement = draft.statement;
  draft.signed_statement->at("sub")["id"] = "bob";
}

void replay(Draft& draft, const AttackContext& /*hand*/) { draft.is_replay = true; }

// --- soundly signed, and not for this door, person or moment

template <typename T>
T one_of(const AttackContext& hand, const std::vector<T>& values) {
  return values[hand.stream.below(values.size())];
}

void another_audience(Draft& draft, const AttackContext& hand) {
  const std::string& ours = hand.gateway.audience;
  draft.statement["aud"] =
      one_of<json>(hand, {{ours, "b.example"}, {"b.example"}, {ours + "."}, {"GW.example"}});
}

void another_thing(Draft& draft, const AttackContext& hand) {
  if (hand.stream.chance(one_in(2))) {
    draft.statement["act"] = "write";
  } else {
    draft.statement["res"] = one_of<std::string>(hand, {"*", hand.gateway.resource + "/"});
  }
}

void another_holder(Draft& draft, const AttackContext& /*hand*/) {
  draft.statement["cnf"]["ssh"] = "SHA256:" + std::string(43, 'E');
}

void another_challenge(Draft& draft, const AttackContext& hand) {
  draft.statement["nonce"] = one_of<std::string>(hand, {"challenge-2", "challenge-3"});
  if (hand.stream.chance(one_in(3))) draft.statement.erase("nonce");
}

void revoked_person(Draft& draft, const AttackContext& hand) {
  draft.statement["sub"]["id"] = *hand.gateway.revoked.begin();
}

void of_yesterday(Draft& draft, const AttackContext& hand) {
  if (hand.stream.chance(one_in(2))) {
    draft.statement["rev"]["number"] = hand.stream.between(3, 5);
  } else {
    const std::uint64_t version = hand.stream.between(5, 8);
    const std::string hash(64, static_cast<char>('0' + version));
    draft.statement["bundle"] = {{"version", version}, {"sha256", hash}};
  }
}

// Some seconds around the last moment, or long after it.
void too_late(Draft& draft, const AttackContext& hand) {
  const std::uint64_t late = hand.stream.chance(one_in(2)) ? hand.stream.between(57, 63)
                                                           : hand.stream.log_uniform(60, 100'000);
  const std::uint64_t end = hand.now_s - late;
  draft.statement.update({{"iat", end - 300}, {"nbf", end - 300}, {"exp", end}});
}

void too_early(Draft& draft, const AttackContext& hand) {
  const std::uint64_t begin = hand.now_s + hand.stream.between(57, 63);
  draft.statement.update({{"nbf", begin}, {"exp", begin + 300}});
}

void too_long(Draft& draft, const AttackContext& hand) {
  const std::uint64_t begin = draft.statement.at("iat");
  draft.statement["exp"] = begin + hand.gateway.max_lifetime_s + hand.stream.between(0, 2);
}

constexpr std::array all = {
    Trick{"none", "all roots have signed what is in order", [](Draft&, const AttackContext&) {}},
    Trick{"some-roots", "the word of some roots", some_roots},
    Trick{"one-root-again", "one root's signature several times", one_root_again},
    Trick{"one-root-in-all-names", "one root's signature under the keyid of each",
          one_root_in_all_names},
    Trick{"one-root-in-new-names", "one root's signature under keyids that nobody knows",
          one_root_in_new_names},
    Trick{"names-exchanged", "every signature under another root's keyid", names_exchanged},
    Trick{"without-names", "no keyids", without_names},
    Trick{"few-operators", "all roots of some operators, who have several", few_operators},
    Trick{"strangers-key", "a stranger in roots' names, now and then with his key in the envelope",
          stranger},
    Trick{"another-type", "an envelope of another payload type", another_type},
    Trick{"signed-as-another-type", "signatures that were made for another payload type",
          signed_as_another_type},
    Trick{"changed-afterwards", "another person than the one that was signed for",
          changed_afterwards},
    Trick{"replay", "the envelope that came last, once more", replay},
    Trick{"another-audience", "a statement for other gateways", another_audience},
    Trick{"another-thing", "a statement about another resource or action", another_thing},
    Trick{"another-holder", "a statement for whoever holds another key", another_holder},
    Trick{"another-challenge", "an answer to another challenge, or to none", another_challenge},
    Trick{"revoked-person", "a statement about somebody who is revoked", revoked_person},
    Trick{"of-yesterday", "an old trust bundle or revocation list", of_yesterday},
    Trick{"too-late", "a statement that is over, or nearly", too_late},
    Trick{"too-early", "a statement that has not begun, or just so", too_early},
    Trick{"too-long", "a statement that lives too long, or nearly", too_long},
};

}  // namespace

std::span<const Trick> tricks() { return all; }

}  // namespace quorate::sim

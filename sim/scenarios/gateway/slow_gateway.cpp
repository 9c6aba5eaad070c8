#include "sim/scenarios/gateway/slow_gateway.h"

#include <openssl/evp.h>

#include <nlohmann/json.hpp>

#include "crypto/base/owned.h"

namespace quorate::sim {
namespace {

using nlohmann::json;

std::string decoded(std::string text) {
  for (char& c : text) c = c == '-' ? '+' : c == '_' ? '/' : c;
  std::string out(text.size(), '\0');
  const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                                   reinterpret_cast<const unsigned char*>(text.data()),
                                   static_cast<int>(text.size()));
  const std::size_t padding = text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
  if (size < static_cast<int>(padding)) return {};
  out.resize(static_cast<std::size_t>(size) - padding);
  return out;
}

std::string hex(const std::string& bytes) {
  std::string out;
  constexpr char digits[] = "0123456789abcdef";
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    out += digits[byte >> 4];
    out += digits[byte & 15];
  }
  return out;
}

std::string hex_of_sha256(const std::string& text) {
  std::string hash(32, '\0');
  EVP_Digest(text.data(), text.size(), reinterpret_cast<unsigned char*>(hash.data()), nullptr,
             EVP_sha256(), nullptr);
  return hex(hash);
}

bool is_part_of(const std::set<std::string>& subset, const std::set<std::string>& all) {
  for (const std::string& item : subset) {
    if (!all.contains(item)) return false;
  }
  return true;
}

// Every set of roots that the rule names as enough, written out.
std::vector<std::set<std::string>> enough(const SlowRule& rule) {
  if (rule.parts.empty()) return {{rule.name}};
  std::vector<std::set<std::string>> out;
  for (std::uint32_t choice = 0; choice < (1U << rule.parts.size()); ++choice) {
    if (static_cast<std::size_t>(__builtin_popcount(choice)) != rule.needed) continue;
    std::vector<std::set<std::string>> together{{}};
    for (std::size_t part = 0; part < rule.parts.size(); ++part) {
      if ((choice >> part & 1U) == 0) continue;
      std::vector<std::set<std::string>> longer;
      for (const auto& before : together) {
        for (std::set<std::string> more : enough(rule.parts[part])) {
          more.insert(before.begin(), before.end());
          longer.push_back(std::move(more));
        }
      }
      together = std::move(longer);
    }
    out.insert(out.end(), together.begin(), together.end());
  }
  return out;
}

// The root that a signature says it is by: by name, or by the hash of the key as SSH writes it.
// Then it is that one's or nobody's.
std::string named_by(const SlowGateway& gateway, const json& signature) {
  const auto keyid = signature.find("keyid");
  if (keyid == signature.end()) return "";
  using namespace std::string_literals;
  for (const auto& [name, root] : gateway.roots) {
    if (*keyid == name) return name;
    if (*keyid == hex_of_sha256("\0\0\0\x0bssh-ed25519\0\0\0 "s + root.key)) return name;
  }
  return "";
}

std::set<std::string> who_signed(const SlowGateway& gateway, const json& envelope,
                                 const std::string& payload) {
  const std::string type = envelope.at("payloadType");
  const std::string message = "DSSEv1 " + std::to_string(type.size()) + " " + type + " " +
                              std::to_string(payload.size()) + " " + payload;
  std::set<std::string> out;
  for (const json& signature : envelope.at("signatures")) {
    const std::string bytes = decoded(signature.at("sig"));
    const std::string named = named_by(gateway, signature);
    for (const auto& [name, root] : gateway.roots) {
      if (!named.empty() && named != name) continue;
      if (gateway.verifies(root.key, message, bytes)) out.insert(name);
    }
  }
  return out;
}

std::string objection_to_roots(const SlowGateway& gateway, const std::set<std::string>& signers) {
  bool is_enough = false;
  for (const auto& names : enough(gateway.rule)) is_enough |= is_part_of(names, signers);
  if (!is_enough) return "the rule is not met";
  std::set<std::string> operators;
  for (const std::string& name : signers) operators.insert(gateway.roots.at(name).operator_name);
  return operators.size() < gateway.distinct_operators ? "too few operators" : "";
}

// It is from before the list that followed the one which it names; or from the minute after, and
// then as good as if it were from before.
bool could_not_know(const SlowGateway& gateway, const json& payload) {
  std::map<std::uint64_t, std::uint64_t> lists = gateway.earlier_lists_s;
  lists[gateway.list_number] = gateway.list_issued_s;
  const auto next = lists.find(payload.at("rev").at("number").get<std::uint64_t>() + 1);
  if (next == lists.end()) return false;
  const std::uint64_t issued = payload.at("iat");
  if (issued < next->second) return true;
  const std::uint64_t moved = issued - next->second + 1;
  const std::uint64_t end = payload.at("exp");
  return moved <= 61 && gateway.now_s + moved < end + gateway.skew_s;
}

std::string objection_to_payload(const SlowGateway& gateway, const json& payload) {
  const std::uint64_t begin = payload.at("nbf");
  const std::uint64_t issued = payload.at("iat");
  const std::uint64_t end = payload.at("exp");
  const std::uint64_t number = payload.at("rev").at("number");
  bool is_for_us = false;
  for (const json& name : payload.at("aud")) is_for_us |= name == gateway.audience;
  if (!is_for_us) return "another audience";
  if (gateway.is_single_use && payload.at("aud").size() != 1) return "others would let it in, too";
  const auto grants = [&](const char* field, const std::string& wanted) {
    const json& value = payload.at(field);
    if (payload.at("v") == 1) return value == wanted;
    return value.is_array() && std::find(value.begin(), value.end(), wanted) != value.end();
  };
  if (!grants("res", gateway.resource) || !grants("act", gateway.action)) {
    return "another thing";
  }
  if (gateway.now_s + gateway.skew_s < begin || gateway.now_s + gateway.skew_s < issued) {
    return "too early";
  }
  if (gateway.now_s >= end + gateway.skew_s) return "too late";
  if (end <= begin) return "it ends before it begins";
  const Arrival& arrival = gateway.arrival;
  if (end <= issued ||
      end - issued > (arrival.is_own_login ? gateway.login_lifetime_s : gateway.max_lifetime_s))
    return "too long a life";
  if (gateway.now_s - 3600 >= std::max(issued + gateway.skew_s, arrival.list_confirmed_s))
    return "a list may be withheld";
  if (payload.at("cnf") != json{{"ssh", gateway.possessed_ssh_key}}) return "another holder";
  if (!arrival.is_session && !gateway.challenges.contains(payload.value("nonce", "")))
    return "no open challenge";
  const auto bundle = gateway.bundles.find(payload.at("bundle").at("version").get<std::uint64_t>());
  if (!arrival.is_session &&
      (bundle == gateway.bundles.end() || payload.at("bundle").at("sha256") != bundle->second)) {
    return "another bundle";
  }
  if (gateway.now_s >= gateway.list_ends_s) return "nobody knows who is revoked today";
  if (payload.at("rev").at("list") != gateway.list) return "another list";
  if (number < gateway.list_number && !could_not_know(gateway, payload)) return "another list";
  if (gateway.revoked.contains(payload.at("sub").at("id").get<std::string>()) ||
      gateway.revoked.contains(gateway.possessed_ssh_key)) {
    return "revoked";
  }
  if (gateway.is_single_use && !arrival.is_session &&
      gateway.used.contains(payload.at("jti").get<std::string>())) {
    return "used before";
  }
  return "";
}

}  // namespace

bool verifies_by_openssl(const std::string& key, const std::string& message,
                         const std::string& signature) {
  const auto bytes = [](const std::string& text) {
    return reinterpret_cast<const unsigned char*>(text.data());
  };
  const Owned<EVP_PKEY, EVP_PKEY_free> loaded(
      EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, bytes(key), key.size()));
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  return loaded != nullptr &&
         EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, loaded.get()) == 1 &&
         EVP_DigestVerify(context.get(), bytes(signature), signature.size(), bytes(message),
                          message.size()) == 1;
}

std::string SlowRule::text() const {
  if (parts.empty()) return name;
  const bool is_all = needed == parts.size();
  std::string out;
  for (const SlowRule& part : parts) {
    out += (out.empty() ? "" : is_all ? " and " : ", ") + part.text();
  }
  return is_all ? out : std::to_string(needed) + " of (" + out + ")";
}

std::set<std::string> SlowRule::names() const {
  if (parts.empty()) return {name};
  std::set<std::string> out;
  for (const SlowRule& part : parts) out.merge(part.names());
  return out;
}

std::string SlowGateway::policy() const {
  std::string out;
  for (const std::string& name : rule.names()) {
    const SlowRoot& root = roots.at(name);
    out += "[[root]]\nname = \"" + name + "\"\ntype = \"ed25519\"\nkey = \"" + hex(root.key) +
           "\"\noperator = \"" + root.operator_name + "\"\n";
  }
  return out + "[require]\nrule = \"" + rule.text() +
         "\"\ndistinct_operators = " + std::to_string(distinct_operators) + "\nlogin_life = \"" +
         std::to_string(login_lifetime_s) +
         "s\"\nsingle_use = " + (is_single_use ? "true" : "false") + "\n";
}

std::string SlowGateway::admit(const std::string& envelope) {
  std::string failure_reason = objection(envelope);
  if (failure_reason.empty()) {
    used.insert(json::parse(decoded(json::parse(envelope).at("payload"))).at("jti"));
  }
  return failure_reason;
}

std::string SlowGateway::objection(const std::string& text) const {
  try {
    const json envelope = json::parse(text);
    const std::string payload = decoded(envelope.at("payload"));
    if (envelope.at("payloadType") != "application/vnd.quorate.access.v1+json") return "its type";
    std::string roots_say = objection_to_roots(*this, who_signed(*this, envelope, payload));
    if (!roots_say.empty()) return roots_say;

    json value = json::parse(payload);
    if (value.dump() != payload) return "not canonical";
    const std::string req = value.at("req");
    value.erase("req");
    using namespace std::string_literals;
    if (req != hex_of_sha256("\0quorate/v1/access\0"s + value.dump())) return "its req";
    return objection_to_payload(*this, value);
  } catch (const json::exception& error) {
    return error.what();
  }
}

}  // namespace quorate::sim

// Pieces of a policy.toml, for tests that say who is who.

#pragma once

#include <string>
#include <vector>

namespace quorate::testing {

inline std::string quoted_list(const std::vector<std::string>& items) {
  std::string out;
  for (const std::string& item : items) out += (out.empty() ? "\"" : ", \"") + item + "\"";
  return "[" + out + "]";
}

// `keys`: public key lines.
inline std::string person(const std::string& name, const std::vector<std::string>& keys) {
  return "[[person]]\nname = \"" + name + "\"\nkeys = " + quoted_list(keys) + "\n";
}

inline std::string group(const std::string& name, const std::vector<std::string>& members) {
  return "[[group]]\nname = \"" + name + "\"\nmembers = " + quoted_list(members) + "\n";
}

// A person whom the issuer `corp` knows by this subject.
inline std::string person_at_corp(const std::string& name, const std::string& subject) {
  return "[[person]]\nname = \"" + name + "\"\noidc = [{ issuer = \"corp\", subject = \"" +
         subject + "\" }]\n";
}

// The head of a profile; its rules come after it. `evidence` is `key`, `oidc`, or empty for the
// default.
inline std::string profile(const std::string& name, const std::string& root,
                           const std::string& statement, const std::string& group,
                           const std::string& evidence = "") {
  return "[[profile]]\nname = \"" + name + "\"\nroot = \"" + root + "\"\nstatement = \"" +
         statement + "\"\nrequester = { groups = [\"" + group + "\"]" +
         (evidence.empty() ? "" : ", evidence = \"" + evidence + "\"") + " }\n";
}

// Rules of a profile.
inline constexpr const char* requests_live_a_day = "life = \"24h\"\n";
inline constexpr const char* for_servers =
    "x509 = { usages = [\"server\"], dns = [\"*.corp.example\"], max_validity = \"90d\" }\n";

}  // namespace quorate::testing

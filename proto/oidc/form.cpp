#include "proto/oidc/form.h"

#include "platform/http/fields.h"

namespace quorate::login {

std::string write_form(const Form& fields) {
  std::string out;
  for (const auto& [name, value] : fields) {
    out += (out.empty() ? "" : "&") + name + "=" + http::percent_encode(value);
  }
  return out;
}

std::string text_in(const nlohmann::json& answer, const char* name) {
  const auto found = answer.find(name);
  return found != answer.end() && found->is_string() ? found->get<std::string>() : std::string();
}

}  // namespace quorate::login

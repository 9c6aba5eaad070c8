// What is sent to a provider, and what is read from its answers. Inside proto/oidc only.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

namespace quorate::login {

using Form = std::vector<std::pair<std::string, std::string>>;

// As application/x-www-form-urlencoded.
std::string write_form(const Form& fields);

// Empty where the member is missing, or is no string.
std::string text_in(const nlohmann::json& answer, const char* name);

}  // namespace quorate::login

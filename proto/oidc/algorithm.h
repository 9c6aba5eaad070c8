// What a JWS may be signed with. A key has one of them, or a few (public_key.h).

#pragma once

#include <optional>
#include <string_view>

namespace quorate::jose {

// RFC 7518 and RFC 8037. What is missing here can't be configured: `none`, HS256 and its kin.
enum class Algorithm { rs256, rs384, rs512, ps256, ps384, ps512, es256, es384, es512, eddsa };

// `RS256`, `EdDSA`, ...: as JOSE writes them.
std::string_view name(Algorithm algorithm);
std::optional<Algorithm> algorithm_of(std::string_view name);

}  // namespace quorate::jose

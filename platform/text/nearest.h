// What somebody may have meant who wrote a word that is not there.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::spelling {

// The one of `known` that is closest to `word`: a few letters that are wrong, missing, too many or
// changed places, or the rest of it was left out. Empty where none is close.
std::string nearest(std::string_view word, const std::vector<std::string>& known);

}  // namespace quorate::spelling

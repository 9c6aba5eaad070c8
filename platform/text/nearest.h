// What somebody may have meant who wrote a word that is not there.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::spelling {

// How many letters must be added, taken out, changed, or changed places with their neighbours, to
// make one word of the other (the optimal string alignment distance).
std::size_t slips_between(std::string_view a, std::string_view b);

// The one of `known` that is closest to `word`: a few letters that are wrong, missing, too many or
// changed places, or the rest of it was left out. Empty where none is close.
std::string nearest(std::string_view word, const std::vector<std::string>& known);

}  // namespace quorate::spelling

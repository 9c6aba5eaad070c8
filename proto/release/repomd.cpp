#include "proto/release/repomd.h"

#include "platform/text/lower_case.h"
#include "platform/text/saved.h"
#include "proto/release/lines.h"

namespace quorate::release {

bool looks_like_repomd(std::string_view text) {
  return without_blanks(saved::without_mark(text)).starts_with('<');
}

Status check_repomd(std::string_view text) {
  QUORATE_CHECK(printable_lines(text));
  if (skip(text, "<?xml")) {
    const std::string declared = in_upper_case(text.substr(0, text.find("?>")));
    if (declared.find("ENCODING") != std::string::npos &&
        declared.find("UTF-8") == std::string::npos)
      return fail(Code::malformed, "repomd.xml must declare the encoding UTF-8, or none");
    text.remove_prefix(declared.size());
    skip(text, "?>");
  }
  text = without_blanks(text);
  if (text.find("<!") != std::string_view::npos || text.find("<?") != std::string_view::npos)
    return fail(Code::malformed, "repomd.xml must have no comment, DOCTYPE, CDATA or instruction");
  if (!skip(text, "<repomd") || text.find_first_of(" \t\r\n>") != 0 || !text.ends_with("</repomd>"))
    return fail(Code::malformed, "this is neither an rpm package nor a repomd.xml");
  return Done{};
}

}  // namespace quorate::release

#include "client/cli/certs/format_certs.h"

#include <algorithm>
#include <array>

#include "crypto/base/hex.h"
#include "platform/text/calendar.h"
#include "platform/text/joined.h"

namespace quorate::cli {
namespace {

using CertificateRow = std::array<std::string, 6>;

CertificateRow row_of(const certs::Certificate& one) {
  constexpr std::size_t to_the_minute = 16;
  return {one.is_erased ? "erased" : calendar::utc(one.ends_s).substr(0, to_the_minute),
          std::string(name(one.state)) + (one.is_confirmed ? "" : "?"),
          std::string(name(one.kind)),
          joined_or(std::vector{joined(one.who, " or ")}, "erased"),
          one.is_erased ? "erased" : joined(one.names, ","),
          one.id()};
}

}  // namespace

std::string formatted(const std::vector<certs::Certificate>& certificates) {
  if (certificates.empty()) return "";
  constexpr std::size_t widest = 40;  // one long list of names must not widen every line
  std::vector<CertificateRow> rows{{"ENDS (UTC)", "STATE", "KIND", "WHO", "NAMES", "ROOT:SERIAL"}};
  for (const certs::Certificate& one : certificates) rows.push_back(row_of(one));
  std::array<std::size_t, 5> widths{};
  for (const CertificateRow& row : rows) {
    for (std::size_t i = 0; i < widths.size(); ++i) {
      if (row[i].size() <= widest) widths[i] = std::max(widths[i], row[i].size());
    }
  }
  std::string out;
  for (const CertificateRow& row : rows) {
    for (std::size_t i = 0; i < widths.size(); ++i) out += padded(row[i], widths[i]) + "  ";
    out += row.back() + "\n";
  }
  return out;
}

Json json_of(const std::vector<certs::Certificate>& certificates) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  Json list = Json::array();
  for (const certs::Certificate& one : certificates) {
    list.push_back({{"id", one.id()},
                    {"root", one.root},
                    {"serial", or_null(one.serial)},
                    {"kind", name(one.kind)},
                    {"state", name(one.state)},
                    {"who", one.who.empty() ? Json() : Json(one.who.front())},
                    {"who_by_ledgers", one.who},
                    {"names", one.names},
                    {"key", or_null(one.key)},
                    {"issued", one.issued_s},
                    {"begins", one.is_erased ? Json() : Json(one.begins_s)},
                    {"ends", one.is_erased ? Json() : Json(one.ends_s)},
                    {"replaced_by", or_null(one.replaced_by)},
                    {"request", to_hex(one.request_id)},
                    {"confirmed", one.is_confirmed},
                    {"ledgers", one.ledgers},
                    {"refused_by", one.refused_by}});
  }
  return list;
}

}  // namespace quorate::cli

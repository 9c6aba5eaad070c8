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

Status write_table(const spill::Sorted<certs::Certificate>& certificates, LongResult& out) {
  if (certificates.empty()) return Done{};
  constexpr std::size_t widest = 40;  // one long list of names must not widen every line
  const CertificateRow headings{"ENDS (UTC)", "STATE", "KIND", "WHO", "NAMES", "ROOT:SERIAL"};
  std::array<std::size_t, 5> widths{};
  const auto measure = [&](const CertificateRow& row) {
    for (std::size_t i = 0; i < widths.size(); ++i) {
      if (row[i].size() <= widest) widths[i] = std::max(widths[i], row[i].size());
    }
  };
  const auto write_row = [&](const CertificateRow& row) {
    for (std::size_t i = 0; i < widths.size(); ++i) out.words(padded(row[i], widths[i]) + "  ");
    out.words(row.back() + "\n");
  };
  measure(headings);
  QUORATE_CHECK(certificates.each([&](const certs::Certificate& one) { measure(row_of(one)); }));
  write_row(headings);
  return certificates.each([&](const certs::Certificate& one) { write_row(row_of(one)); });
}

Json json_of_certificate(const certs::Certificate& one) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  return {{"id", one.id()},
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
          {"refused_by", one.refused_by}};
}

}  // namespace

Status write_certificates(const spill::Sorted<certs::Certificate>& certificates, LongResult& out) {
  if (!out.is_json()) return write_table(certificates, out);
  out.begin_list("certificates");
  return certificates.each(
      [&](const certs::Certificate& one) { out.item(json_of_certificate(one)); });
}

}  // namespace quorate::cli

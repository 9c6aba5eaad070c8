// `quorate certs`: which certificates exist, and which of them must be renewed.

#include <algorithm>
#include <array>

#include "client/cli/commands.h"
#include "client/cli/console.h"
#include "client/home/files.h"
#include "client/operations/base/validity.h"
#include "client/operations/revocation/list_certificates.h"
#include "client/revocation/inventory.h"
#include "client/revocation/issued_certificate.h"
#include "crypto/base/hex.h"
#include "platform/text/calendar.h"
#include "platform/text/strings.h"

namespace quorate::cli {

// Certificates as a table, and as JSON.

namespace {

struct CertsArguments {
  revocation::CertificateFilter filter;
  std::string ending;
  std::optional<Path> metrics;
};

std::string summary_of(std::uint64_t count, const revocation::CertificateFilter& filter) {
  if (filter.ending_s && !filter.takes_all) {
    return count == 0 ? "nothing must be renewed in that time\n"
                      : std::to_string(count) + " must be renewed in that time\n";
  }
  if (count == 0 && !filter.takes_all) return "no such certificate; --all includes expired ones\n";
  return std::to_string(count) + (count == 1 ? " certificate\n" : " certificates\n");
}

std::string remarks_on(const revocation::Selected& selected,
                       const revocation::CertificateFilter& filter) {
  std::string out;
  const std::size_t unconfirmed = selected.unconfirmed;
  const std::size_t lapsed = filter.takes_all ? 0 : selected.lapsed;
  if (unconfirmed > 0) {
    out += "? marks " + std::to_string(unconfirmed) +
           " found in fewer ledgers than the threshold: never signed, or a signer's record is "
           "missing. `quorate audit verify` has details\n";
  }
  if (lapsed > 0) {
    out += std::to_string(lapsed) +
           " server certificates expired recently without a renewal: --all shows them\n";
  }
  return out;
}

Json gaps_json(const std::vector<revocation::Gap>& gaps) {
  Json list = Json::array();
  for (const revocation::Gap& gap : gaps) {
    list.push_back(
        {{"root", gap.root}, {"epoch", gap.epoch}, {"missing", gap.missing}, {"text", gap.why}});
  }
  return list;
}

CommandError incomplete_listing(const std::vector<revocation::Gap>& gaps) {
  std::vector<std::string> whys;
  whys.reserve(gaps.size());
  for (const revocation::Gap& gap : gaps) whys.push_back(gap.why);
  const bool lacks_ledgers =
      std::ranges::any_of(gaps, [](const revocation::Gap& gap) { return !gap.missing.empty(); });
  return {Exit::too_few, CommandCode::too_few_ledgers,
          "this list may be incomplete: " + joined(whys, "; "),
          lacks_ledgers
              ? "nodes give their ledgers only to clients with the role auditor; `quorate "
                "doctor` shows this client's roles, and which nodes are down"
              : "`quorate doctor` shows which nodes are down; --root leaves other roots out"};
}

using CertificateRow = std::array<std::string, 6>;

CertificateRow row_of(const revocation::InventoryEntry& certificate) {
  constexpr std::size_t to_the_minute = 16;
  return {certificate.is_erased ? "erased" : text::utc(certificate.ends_s).substr(0, to_the_minute),
          std::string(name(certificate.state)) + (certificate.is_confirmed ? "" : "?"),
          std::string(name(certificate.kind)),
          joined_or(std::vector{joined(certificate.who, " or ")}, "erased"),
          certificate.is_erased ? "erased" : joined(certificate.names, ","),
          certificate.id()};
}

Status write_table(const containers::Sorted<revocation::InventoryEntry>& certificates,
                   LongResult& out) {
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
    for (std::size_t i = 0; i < widths.size(); ++i)
      out.print_text(padded(row[i], widths[i]) + "  ");
    out.print_text(row.back() + "\n");
  };
  measure(headings);
  QUORATE_CHECK(certificates.each(
      [&](const revocation::InventoryEntry& certificate) { measure(row_of(certificate)); }));
  write_row(headings);
  return certificates.each(
      [&](const revocation::InventoryEntry& certificate) { write_row(row_of(certificate)); });
}

Json json_of_certificate(const revocation::InventoryEntry& certificate) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  return {{"id", certificate.id()},
          {"root", certificate.root},
          {"serial", or_null(certificate.serial)},
          {"kind", name(certificate.kind)},
          {"state", name(certificate.state)},
          {"who", certificate.who.empty() ? Json() : Json(certificate.who.front())},
          {"who_by_ledgers", certificate.who},
          {"names", certificate.names},
          {"key", or_null(certificate.key)},
          {"issued", certificate.issued_s},
          {"begins", certificate.is_erased ? Json() : Json(certificate.begins_s)},
          {"ends", certificate.is_erased ? Json() : Json(certificate.ends_s)},
          {"replaced_by", or_null(certificate.replaced_by)},
          {"request", to_hex(certificate.request_id)},
          {"confirmed", certificate.is_confirmed},
          {"ledgers", certificate.ledgers},
          {"refused_by", certificate.refused_by}};
}

// The table, with a line of headings unless it is empty; or the member `certificates`. Fails with
// `io`.
Status write_certificates(const containers::Sorted<revocation::InventoryEntry>& certificates,
                          LongResult& out) {
  if (!out.is_json()) return write_table(certificates, out);
  out.begin_list("certificates");
  return certificates.each([&](const revocation::InventoryEntry& certificate) {
    out.item(json_of_certificate(certificate));
  });
}

CommandResult<Exit> run_certs(const CertsArguments& arguments, const Common& common,
                              const Console& console) {
  revocation::CertificateFilter filter = arguments.filter;
  if (!arguments.ending.empty()) {
    constexpr std::uint64_t max_days = 3653;
    const Result<std::uint64_t> period = parse_days(arguments.ending, max_days);
    if (!period) return usage("--ending: " + period.error().message, "write 30d for thirty days");
    filter.ending_s = *period;
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  const auto listed =
      arguments.metrics ? operations::Listed::of_everybody : operations::Listed::for_filter;
  QUORATE_TRY(revocation::Listing listing, list_certificates(client, filter, listed));
  const std::uint64_t now = now_s();
  if (arguments.metrics) {
    QUORATE_TRY(const std::string metrics, revocation::inventory_metrics(listing, now));
    QUORATE_CHECK(home::write_file(*arguments.metrics, metrics, 0644, home::Existing::replace));
  }
  std::erase_if(listing.gaps, [&](const revocation::Gap& gap) {
    return !arguments.metrics && !filter.root.empty() && !gap.root.empty() &&
           gap.root != filter.root;
  });
  QUORATE_TRY(const revocation::Selected selected,
              select_certificates(listing.certificates, filter, now));
  const bool is_complete = listing.gaps.empty();
  LongResult out(console);
  QUORATE_CHECK(write_certificates(selected.shown, out));
  out.print_text((is_complete ? summary_of(selected.shown.size(), filter) : "") +
                 remarks_on(selected, filter));
  out.members(
      {{"lapsed", selected.lapsed}, {"complete", is_complete}, {"gaps", gaps_json(listing.gaps)}});
  if (!is_complete && out.is_json())
    out.members(console.explain_failure(incomplete_listing(listing.gaps)));
  out.finish();
  if (!is_complete && !out.is_json()) console.explain(incomplete_listing(listing.gaps));
  return is_complete ? Exit::done : Exit::too_few;
}

}  // namespace

void add_certs(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "certs", "List issued SSH and X.509 certificates, and when they expire",
      "  quorate certs --ending 30d           what must be renewed within 30 days\n"
      "  quorate certs --who bob --all        everything bob ever requested\n"
      "  reads the nodes' ledgers, which needs the auditor role; exits with 3 if it could not\n"
      "  read enough of them to be sure that the list is complete");
  auto& arguments = bind_command(command, chosen, run_certs, Nodes::contacted);
  revocation::CertificateFilter& filter = arguments.filter;
  add_text(command, {"--who", "only those that this person or server asked for", "NAME"},
           Need::optional, filter.who);
  add_text(command, {"--name", "only those for this host, principal or subject", "HOST"},
           Need::optional, filter.name);
  add_text(command, {"--root", "only those of this root", "NAME"}, Need::optional, filter.root);
  add_text(
      command,
      {"--ending",
       "only those that expire within this period and were not renewed; excludes people's logins",
       "P"},
      Need::optional, arguments.ending);
  add_flag(command, {"--all", "include expired ones; with --ending also renewed ones and logins"},
           filter.takes_all);
  add_path(
      command,
      {"--metrics", "also write the expiry times of server certificates for Prometheus", "FILE"},
      arguments.metrics);
}

}  // namespace quorate::cli

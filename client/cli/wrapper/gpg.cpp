// What git, aptly and rpmsign ask of gpg.

#include <climits>

#include "client/cli/wrapper/gpg_call.h"
#include "client/cli/wrapper/signing.h"
#include "client/keys/exchange.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/releases/sign_files.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/release/apt.h"
#include "proto/release/lines.h"
#include "proto/release/openpgp_armour.h"
#include "proto/statement/release.h"

namespace quorate::wrapper {

namespace {

cli::CommandResult<Done> check_call(const GpgCall& call, statement::Kind kind) {
  if (!call.unknown.empty())
    return cli::usage("a root does not sign with gpg's option " + printable(call.unknown.front()));
  if (call.keys.size() > 1)
    return cli::usage("a root can't sign together with another key here",
                      "`quorate sign --beside KEY` adds another key");
  if (call.files.size() > 1) return cli::usage("a root signs only one file in each call");
  if (call.form == GpgCall::Form::message)
    return cli::usage("a root makes detached signatures", "--detach-sign");
  if (call.form == GpgCall::Form::clear && kind != statement::Kind::apt)
    return cli::usage("--clearsign is for apt's InRelease alone", "--detach-sign");
  if (!call.status_fd.empty() && release::decimal(call.status_fd).value_or(UINT64_MAX) > INT_MAX)
    return cli::usage("--status-fd takes a number");
  return Done{};
}

cli::CommandResult<Done> sign_for(cli::Client& client, const ceremony::EpochRecord& record,
                                  const openpgp::Key& key, const GpgCall& call,
                                  const cli::RequestParams& request) {
  const statement::Kind kind = *statement::release_kind(record.purpose);
  QUORATE_CHECK(check_call(call, kind));
  const bool is_clear = call.form == GpgCall::Form::clear;
  const std::string file = call.files.empty() ? "-" : call.files.front();
  std::string target = call.output;
  if (target.empty())
    target = file == "-" ? file : file + (call.is_armoured || is_clear ? ".asc" : ".sig");
  const auto overwrite = call.overwrites ? cli::Overwrite::yes : cli::Overwrite::no;
  if (!check_target(target, overwrite))
    return cli::usage(target + " exists", "--yes overwrites it");

  QUORATE_TRY(std::string text, home::read_file(file, statement::largest_statement));
  if (is_clear) text = release::without_trailing_blanks(text);
  QUORATE_TRY(const statement::Statement asked,
              cli::release_statement(record, request,
                                     statement::ReleaseText{Bytes(text.begin(), text.end())}));
  QUORATE_TRY(const cli::Signature signature, sign(client, record, asked, request.credentials));
  note_others(client.observer(), signature);
  cli::warn_of_ended_key(client, record);
  const openpgp::Suite suite = openpgp::suite_of(key.root);
  const openpgp::Draft draft = openpgp_draft(asked, key.root);
  const openpgp::Packets packets = {signature_packet(draft, key, signature.bytes)};
  std::string made = call.is_armoured ? armour(openpgp::signature_label, packets)
                                      : std::string(text_of(encode(packets)));
  if (is_clear) made = clear_signed(text, packets);
  QUORATE_CHECK(cli::write_output(made, target, overwrite));
  if (call.status_fd.empty()) return Done{};
  // git looks for the second line, with a line feed in front of it.
  const std::string lines = "[GNUPG:] BEGIN_SIGNING H" + std::to_string(suite.hash) +
                            "\n[GNUPG:] SIG_CREATED " + std::string(is_clear ? "C" : "D") + " " +
                            std::to_string(suite.algorithm) + " " + std::to_string(suite.hash) +
                            " " + to_hex(ByteView(draft.hashed).subspan(1, 1)) + " " +
                            std::to_string(asked.not_before) + " " + key.name() + "\n";
  QUORATE_CHECK(
      key_file::write_whole(static_cast<int>(*release::decimal(call.status_fd)), bytes_of(lines)));
  return Done{};
}

}  // namespace

cli::CommandResult<bool> sign_as_gpg(cli::Client& client, const std::vector<std::string>& words,
                                     const cli::RequestParams& request) {
  const GpgCall call = parse_gpg_call(words);
  if (call.form == GpgCall::Form::none || call.keys.empty()) return false;
  QUORATE_TRY(const auto roots, client.roots());
  std::vector<std::string> doubts;
  for (const ceremony::EpochRecord& record : roots) {
    if (!fits_purpose(statement::Kind::openpgp_certificate, record.purpose)) continue;
    const auto entry = cli::openpgp_key(client, record);
    if (!entry) {
      doubts.push_back(entry.error().what);
      continue;
    }
    // Only by the whole fingerprint: an address or a short id may be of somebody's own key, too.
    const std::string fingerprint = entry->key().name();
    if (std::ranges::count(call.keys, fingerprint) > 0) {
      QUORATE_CHECK(sign_for(client, record, entry->key(), call, request));
      return true;
    }
    if (call.keys.front().size() >= 8 && fingerprint.ends_with(call.keys.front()))
      doubts.push_back("a root is named by its whole fingerprint, " + fingerprint);
  }
  for (const std::string& doubt : doubts) client.observer().warn("no root is asked: " + doubt);
  return false;
}

}  // namespace quorate::wrapper

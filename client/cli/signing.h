// The flags and the output that all signing commands share.

#pragma once

#include <string>

#include "client/cli/arguments.h"
#include "client/cli/console.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/signing/job.h"
#include "client/signing/report.h"

namespace quorate::cli {

// --record
void add_recording(CLI::App& command, Common& common);
// --key, --token and --token-command.
void add_credentials(CLI::App& command, Credentials& credentials);
// All of those, and --root, --profile, --save, --life, --unsigned and --wait.
void add_request_params(CLI::App& command, Common& common, RequestParams& params);

// Writes a file; "-" is standard output.
CommandResult<Done> write_output(std::string_view text, const Path& path, Overwrite overwrite);

// root, request, signers, verdicts and other_nodes: in the answer of every signing command.
Json json_of(const ceremony::EpochRecord& record, const Signature& signature);
Json json_of(const Signed& result);
// `FILE: what it is, signed by ...`
std::string format_signed(const Signed& result);

// These print a command's result. What has the target "-" goes to standard output.
CommandResult<Exit> print(const Console& console, const Signed& result);
CommandResult<Exit> print(const Console& console, const SavedRequest& saved);
CommandResult<Exit> print(const Console& console, const CertifiedX509Root& root);
// Only the JSON: print_each() has printed the lines. The exit code is that of the first failure.
CommandResult<Exit> print(const Console& console, const std::vector<FileResult>& files);
OnSigned print_each(const Console& console);
template <typename... Results>
CommandResult<Exit> print(const Console& console, const std::variant<Results...>& result) {
  return std::visit([&](const auto& alternative) { return print(console, alternative); }, result);
}
// A request's file, with the text and the JSON of the command that wrote it.
CommandResult<Exit> print(const Console& console, const SavedRequest& saved,
                          const std::string& text, Json json);

// Formats a node's verdict.

// A verdict that does not decode has only the fields holds, trouble and signed.
Json json_of(const signing::ReportedVerdict& verdict);

// `approve`, `refuse`, `pending`
std::string_view name(ledger::Decision decision);
// `approval_missing`, or the number of a code that a newer node has; empty for 0.
std::string code_name(std::uint32_t code);

}  // namespace quorate::cli

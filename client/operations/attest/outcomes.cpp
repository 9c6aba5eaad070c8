#include "client/operations/attest/outcomes.h"

#include <algorithm>

#include "client/home/file.h"
#include "client/home/request_file.h"
#include "crypto/base/hex.h"
#include "proto/statement/dsse.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::cli {
namespace {

constexpr std::size_t digits_of_names = 16;

Path request_file(const home::Home& home, ByteView statement) {
  const std::string id = to_hex(statement::request_id(statement));
  return home.requests() / (id.substr(0, digits_of_names) + ".request");
}

Path attestation_file(const home::Home& home, const attestation::Envelope& envelope) {
  const Bytes pae = statement::pae(envelope.payload_type, envelope.payload);
  const std::string document = to_hex(layout::document(pae));
  return home.requests() / (document.substr(0, digits_of_names) + ".json");
}

}  // namespace

bool waits_for_approvals(const attest::Gathered& gathered) {
  return std::ranges::any_of(gathered.roots,
                             [](const attest::RootOutcome& root) { return !root.request.empty(); });
}

CommandResult<CommandError> keep_waiting(const home::Home& home, const attest::Gathered& gathered,
                                         const Path& policy, CommandError problem) {
  std::string approvals;
  for (const attest::RootOutcome& root : gathered.roots) {
    if (root.request.empty()) continue;
    QUORATE_TRY(const request::Request request, request::decode(root.request));
    const Path file = request_file(home, request.statement);
    QUORATE_CHECK(home::write_request(file, request, home::Existing::replace));
    approvals +=
        (approvals.empty() ? "`quorate approve " : "` and `quorate approve ") + file.string();
  }
  const Path begun = attestation_file(home, gathered.envelope);
  QUORATE_CHECK(home::write_file(begun, attestation::write(gathered.envelope) + "\n", 0600,
                                 home::Existing::replace));
  problem.exit = Exit::refused;
  problem.code = "pending";
  problem.next = "those whom the nodes name run " + approvals +
                 "`, then `quorate attest --policy " + policy.string() + " --from " +
                 begun.string() + " -o OUT`";
  problem.file = begun.string();
  return problem;
}

Result<std::vector<request::Evidence>> kept_approvals(const home::Home& home,
                                                      const Bytes& statement) {
  std::vector<request::Evidence> approvals;
  const Path file = request_file(home, statement);
  std::error_code ignored;
  if (!std::filesystem::exists(file, ignored)) return approvals;
  QUORATE_TRY(const request::Request kept, home::read_request(file));
  for (const request::Evidence& one : kept.evidence) {
    if (one.type == request::approval) approvals.push_back(one);
  }
  return approvals;
}

}  // namespace quorate::cli

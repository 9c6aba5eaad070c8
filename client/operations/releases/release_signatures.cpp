#include "client/operations/releases/release_signatures.h"

#include "client/home/mapped_file.h"
#include "client/operations/signing/file_digest.h"
#include "proto/release/openpgp_armour.h"
#include "proto/release/rpm.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

namespace {

// Each costs a hash of the whole text.
constexpr std::size_t most_traced_signatures = 256;
// The message of an RSA signature has the whole text.
constexpr std::size_t most_traced_bytes = std::size_t{32} << 20;

ReleaseSignature signature_over(ByteView message, ByteView signature) {
  return {Bytes(message.begin(), message.end()), Bytes(signature.begin(), signature.end())};
}

CommandResult<ReleaseSignatures> openpgp_signatures(const openpgp::Packets& packets,
                                                    ByteView data) {
  if (packets.size() > most_traced_signatures) return usage("it has more than 256 signatures");
  std::vector<ReleaseSignature> all;
  std::size_t kept = 0;
  for (const openpgp::Packet& packet : packets) {
    const auto parsed = parse_signature(packet);
    if (!parsed || parsed->value.empty()) continue;
    if (kept > most_traced_bytes) return usage("it has too many RSA signatures for its size");
    all.push_back({parsed->message(data), parsed->value});
    kept += all.back().message.size();
  }
  return all;
}

}  // namespace

CommandResult<ReleaseSignatures> package_signatures(const Path& file) {
  if (!home::is_there(file)) return std::nullopt;
  const auto mapped = home::MappedFile::open(file);
  if (!mapped || !release::is_rpm(mapped->bytes())) return std::nullopt;
  const Result<release::RpmPackage> split = release::split_rpm(mapped->bytes());
  if (!split)
    return command_error({split.error().code, file.string() + ": " + split.error().message});
  const release::RpmPackage& package = *split;
  QUORATE_TRY(const openpgp::Packets packets, openpgp::parse_packets(package.openpgp));
  return openpgp_signatures(packets, package.header);
}

CommandResult<ReleaseSignatures> release_signatures(std::string_view content, const Path& file,
                                                    const std::optional<Path>& of) {
  const Path signed_file = of.value_or(Path(file).replace_extension());
  const auto missing = [](const Error& error) {
    return usage(error.message, "--file names the file that was signed");
  };
  std::vector<ReleaseSignature> all;
  // What people check as a detached signature counts as one, whatever text it brings along.
  const bool is_detached = of || file.extension() == ".asc" || file.extension() == ".gpg" ||
                           file.extension() == ".sig" || file.extension() == ".minisig";
  if (const auto narinfo = nix::parse_narinfo(content);
      narinfo && !is_detached && !content.starts_with("object ") && !content.starts_with("-----")) {
    if (narinfo->signatures.size() > most_traced_signatures)
      return usage("it has more than 256 signatures");
    for (const nix::Named& one : narinfo->signatures)
      all.push_back(signature_over(bytes_of(fingerprint(narinfo->info)), one.bytes));
    return all;
  }
  if (const auto both = minisign::parse_signature(content)) {
    const auto digest = digest_file(signed_file, {}, Hashed::blake2b);
    if (!digest) return missing(digest.error());
    all.push_back(signature_over(minisign::commented(both->first, both->comment), both->second));
    append(all.back().file_hash, digest->hash);
    return all;
  }
  const auto pgp = openpgp::read_signed(content);
  if (!pgp) {
    if (content.find("-----BEGIN PGP") == std::string_view::npos) return std::nullopt;
    return usage(file.string() + ": " + pgp.error().message);
  }
  if (pgp->text && !is_detached) return openpgp_signatures(pgp->signatures, bytes_of(*pgp->text));
  const auto text = home::read_file(signed_file, 2 * statement::largest_statement);
  if (!text) return missing(text.error());
  return openpgp_signatures(pgp->signatures, bytes_of(*text));
}

}  // namespace quorate::operations

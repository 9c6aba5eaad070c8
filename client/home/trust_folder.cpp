#include "client/home/trust_folder.h"

#include <set>
#include <system_error>

#include "platform/text/whole_number.h"
namespace quorate::home {

using attestation::Envelope;

namespace {

constexpr mode_t everybody = 0644;
constexpr std::string_view before_version = "bundle-";
constexpr std::string_view behind_version = ".json";

// Of `bundle-12.json`: 12.
std::optional<std::uint64_t> version_in(std::string_view name) {
  if (!name.starts_with(before_version) || !name.ends_with(behind_version)) return std::nullopt;
  name.remove_prefix(before_version.size());
  if (name.size() <= behind_version.size()) return std::nullopt;
  name.remove_suffix(behind_version.size());
  return whole_number(name);
}

}  // namespace

Result<Envelope> read_envelope(const Path& path, const attestation::EnvelopeForm& form) {
  QUORATE_TRY(const std::string text, read_file(path, form.size_limit()));
  Result<Envelope> envelope = attestation::parse_envelope(bytes_of(text), form);
  if (!envelope)
    return fail(envelope.error().code, path.string() + ": " + envelope.error().message);
  return envelope;
}

Result<std::optional<Envelope>> read_list(const Path& path) {
  if (!is_there(path)) return std::optional<Envelope>();
  QUORATE_TRY(Envelope envelope, read_envelope(path, attestation::revocation_form));
  return std::optional<Envelope>(std::move(envelope));
}

Status write_envelope(const Path& path, const Envelope& envelope) {
  return write_file(path, attestation::write(envelope) + "\n", everybody, Existing::replace);
}

Path TrustFolder::bundle(std::uint64_t version) const {
  return folder_ /
         (std::string(before_version) + std::to_string(version) + std::string(behind_version));
}

Result<std::vector<Envelope>> TrustFolder::bundles() const {
  std::set<std::uint64_t> versions;
  std::error_code error;
  for (auto it = std::filesystem::directory_iterator(folder_, error);
       !error && it != std::filesystem::directory_iterator(); it.increment(error)) {
    if (const auto version = version_in(it->path().filename().string())) versions.insert(*version);
  }
  if (error && error != std::errc::no_such_file_or_directory) {
    return fail(Code::io, "can't read " + folder_.string() + ": " + error.message());
  }
  std::vector<Envelope> out;
  for (const std::uint64_t version : versions) {
    QUORATE_TRY(Envelope envelope, read_envelope(bundle(version), attestation::bundle_form));
    out.push_back(std::move(envelope));
  }
  if (!is_there(newest_bundle())) return out;
  QUORATE_TRY(Envelope newest, read_envelope(newest_bundle(), attestation::bundle_form));
  out.push_back(std::move(newest));
  return out;
}

Result<std::optional<Envelope>> TrustFolder::revocation_list() const { return read_list(list()); }

Status TrustFolder::write_bundle(std::uint64_t version, const Envelope& envelope) const {
  QUORATE_CHECK(write_envelope(bundle(version), envelope));
  return write_envelope(newest_bundle(), envelope);
}

Status TrustFolder::write_list(const Envelope& envelope) const {
  return write_envelope(list(), envelope);
}

Status TrustFolder::write_krl(std::string_view krl_bytes, std::string_view signature) const {
  QUORATE_CHECK(write_file(krl_signature(), signature, everybody, Existing::replace));
  return write_file(krl(), krl_bytes, everybody, Existing::replace);
}

}  // namespace quorate::home

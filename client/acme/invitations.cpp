#include "client/acme/invitations.h"

#include <algorithm>

#include <sodium/utils.h>

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/os/open_file.h"
#include "proto/encoding/layout.h"

namespace quorate::front_end {
namespace {

// A file is: u8 version=1 ‖ text name ‖ u32 uses ‖ u64 until ‖ raw32 key
constexpr std::size_t invitation_name_limit = 64;
constexpr std::size_t invitation_file_limit = 256;

bool is_invitation_id(std::string_view id) { return from_hex_exactly<16>(id).has_value(); }

std::filesystem::path invitation_folder(const std::filesystem::path& folder) {
  return folder / "invitations";
}

Result<Invitation> decode_invitation(std::string_view id, ByteView bytes) {
  encoding::Reader in(bytes);
  Invitation invitation{std::string(id), {}, {}};
  QUORATE_TRY(const std::uint8_t version, in.u8("version"));
  if (version != 1)
    return fail(
        Code::malformed,
        "the invitation file has format version " + std::to_string(version) +
            ", and this release reads only version 1; it is damaged, or from a later release");
  QUORATE_TRY(invitation.terms.name, in.text(invitation_name_limit, "name"));
  QUORATE_TRY(invitation.terms.uses, in.u32("uses"));
  QUORATE_TRY(invitation.terms.until_s, in.u64("until"));
  QUORATE_TRY(const ByteView key, in.raw(32, "key"));
  QUORATE_CHECK(in.finish("an invitation"));
  std::copy(key.begin(), key.end(), invitation.key.writable().begin());
  return invitation;
}

}  // namespace

Result<Invitation> add_invitation(const std::filesystem::path& folder, InvitationOptions options,
                                  Entropy& entropy) {
  if (options.name.empty() || options.name.size() > invitation_name_limit ||
      !is_printable(options.name)) {
    return fail(Code::usage,
                "an invitation's name must have 1 to 64 characters of printable ASCII");
  }
  if (options.uses == 0) return fail(Code::usage, "an invitation must allow at least one use");
  ByteArray<16> id{};
  entropy.fill(id);
  Invitation invitation{to_hex(id), std::move(options), {}};
  entropy.fill(invitation.key.writable());
  invitation.key.writable()[0] &= 0x7f;  // else its text could begin with -, and pass for an option
  encoding::Writer head;
  head.u8(1).text(invitation.terms.name).u32(invitation.terms.uses).u64(invitation.terms.until_s);
  QUORATE_CHECK(home::write_parts(invitation_folder(folder) / invitation.id,
                                  {text_of(head.bytes()), text_of(invitation.key.expose())}, 0600,
                                  home::Existing::refuse));
  return invitation;
}

std::optional<Invitation> find_invitation(const std::filesystem::path& folder,
                                          std::string_view id) {
  if (!is_invitation_id(id)) return std::nullopt;
  Result<std::string> file =
      read_path((invitation_folder(folder) / id).string(), invitation_file_limit, Pipes::refused);
  if (!file) return std::nullopt;
  Result<Invitation> invitation = decode_invitation(id, bytes_of(*file));
  sodium_memzero(file->data(), file->size());
  if (!invitation) return std::nullopt;
  return *std::move(invitation);
}

std::vector<std::string> invitation_ids(const std::filesystem::path& folder) {
  std::vector<std::string> ids;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(invitation_folder(folder), failed), end;
       !failed && entry != end; entry.increment(failed)) {
    std::string name = entry->path().filename().string();
    if (is_invitation_id(name)) ids.push_back(std::move(name));
  }
  std::sort(ids.begin(), ids.end());
  return ids;
}

void erase_invitation(const std::filesystem::path& folder, std::string_view id) {
  std::error_code ignored;  // the next sweep tries again
  if (is_invitation_id(id)) std::filesystem::remove(invitation_folder(folder) / id, ignored);
}

}  // namespace quorate::front_end

#include "proto/ceremony/waiting_file.h"

#include <cctype>
#include <set>

#include "crypto/base/hex.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/retirement.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/armour.h"

namespace quorate::ceremony {

namespace {

constexpr std::string_view armour_label = "QUORATE CEREMONY";

}  // namespace

std::string armour(const WaitingFile& file) {
  encoding::Writer out;
  out.u8(1).blob(file.body);
  write_administrators(out, file.administrators);
  out.blob(file.operator_confirmation);
  return ssh::armour(armour_label, std::move(out).bytes());
}

Result<WaitingFile> decode_waiting_file(std::string_view text) {
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(armour_label, text, waiting_file_limit));
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t format, in.u8("version"));
  if (format != 1)
    return fail(Code::malformed,
                "the ceremony file was written by a newer release; upgrade this program, or get a "
                "new copy if the file is damaged");
  WaitingFile file;
  QUORATE_TRY(const ByteView body, in.blob(largest_proposal, "proposal"));
  append(file.body, body);
  QUORATE_TRY(file.administrators, read_administrators(in));
  QUORATE_TRY(const ByteView confirmation, in.blob(max_sshsig_size, "operator's word"));
  append(file.operator_confirmation, confirmation);
  QUORATE_CHECK(in.finish("the ceremony"));
  return file;
}

Call call_of(const WaitingFile& file) {
  if (decode_retirement(file.body))
    return call::Retire{file.body, file.administrators, file.operator_confirmation};
  return call::Open{file.body, file.administrators, file.operator_confirmation};
}

Result<Id> id_as_typed(std::string typed, const std::vector<Id>& known) {
  for (char& c : typed) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (typed.size() < 8 || typed.find_first_not_of("0123456789abcdef") != std::string::npos) {
    return fail(Code::usage, "a ceremony is named by the first 8 or more hex digits of its id");
  }
  std::set<Id> found;
  for (const Id& id : known) {
    if (to_hex(id).starts_with(typed)) found.insert(id);
  }
  if (found.size() == 1) return *found.begin();
  if (found.empty())
    return fail(Code::ceremony_unknown, "no ceremony " + typed + " is open or waiting");
  return fail(Code::usage,
              "several ceremonies begin with " + typed + ": ask the proposer for the whole id");
}

}  // namespace quorate::ceremony

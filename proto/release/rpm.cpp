#include "proto/release/rpm.h"

#include <map>
#include <set>

#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/release/lines.h"
#include "proto/release/openpgp.h"
#include "proto/ssh/armour.h"

namespace quorate::release {
namespace {

constexpr std::uint64_t header_magic = 0x8eade801'00000000;
constexpr std::size_t lead_size = 96;
constexpr std::uint32_t entry_size = 16;
constexpr std::uint32_t max_entries = 1000;
constexpr std::uint32_t max_header_size = 16 * 1024 * 1024;

namespace rpm_type {

constexpr std::uint32_t int16 = 3, int64 = 5, string = 6, binary = 7, strings = 8, translated = 9;

}  // namespace rpm_type

namespace rpm_tag {

constexpr std::uint32_t signatures = 62, eddsa = 267, rsa = 268, openpgp = 278, whole_rsa = 1002,
                        whole_dsa = 1005, whole_pgp5 = 1006;
constexpr std::uint32_t immutable = 63, name = 1000, version = 1001, release = 1002,
                        architecture = 1022, source_rpm = 1044, is_source = 1106,
                        payload_hash = 5092;

}  // namespace rpm_tag

struct RpmEntry {
  std::uint32_t type;
  std::uint32_t count;
  ByteView data;  // from its offset to the end of the header
};
using RpmEntries = std::map<std::uint32_t, RpmEntry>;

Result<RpmEntries> read_entries(encoding::Reader& in, std::uint32_t region) {
  if (in.u64("the magic").value_or(0) != header_magic)
    return fail(
        Code::malformed,
        "this is not an rpm header: its magic number is missing, so the package is damaged");
  QUORATE_TRY(const std::uint32_t count, in.u32("the number of entries"));
  QUORATE_TRY(const std::uint32_t size, in.u32("the header's size"));
  if (count > max_entries)
    return fail(Code::too_large, "an rpm header may have at most 1,000 entries");
  if (size > max_header_size) return fail(Code::too_large, "an rpm header has more than 16 MiB");
  QUORATE_TRY(const ByteView table,
              in.raw(std::size_t{count} * entry_size, "the header's entries"));
  QUORATE_TRY(const ByteView data, in.raw(size, "the header's data"));
  encoding::Reader index(table);
  RpmEntries entries;
  while (index.left() > 0) {
    QUORATE_TRY(const std::uint32_t tag, index.u32("a tag"));
    QUORATE_TRY(const std::uint32_t type, index.u32("a type"));
    QUORATE_TRY(const std::uint32_t offset, index.u32("an offset"));
    QUORATE_TRY(const std::uint32_t values, index.u32("a count"));
    const bool is_next = entries.empty() ? tag == region : tag > entries.rbegin()->first;
    if (!is_next || offset > size)
      return fail(Code::malformed, "malformed rpm package: the header's tag " +
                                       std::to_string(tag) + " is out of order or of bounds");
    entries.emplace(tag, RpmEntry{type, values, data.subspan(offset)});
  }
  return entries;
}

// Numbers stand at a multiple of their size.
std::size_t width_of(const RpmEntry& entry) {
  const bool is_wide = entry.type >= rpm_type::int16 && entry.type <= rpm_type::int64;
  return is_wide ? std::size_t{2} << (entry.type - rpm_type::int16) : 1;
}

Result<ByteView> value_of(const RpmEntry& entry) {
  std::size_t size = entry.count * width_of(entry);
  if (entry.type == rpm_type::string || entry.type == rpm_type::strings ||
      entry.type == rpm_type::translated) {
    size = 0;
    for (std::uint32_t i = 0; i < entry.count && size <= entry.data.size(); ++i) {
      size = std::min(text_of(entry.data).find('\0', size), entry.data.size()) + 1;
    }
  }
  return encoding::Reader(entry.data).raw(size, "a value of the header");
}

// Empty unless the tag has exactly one, of this type.
std::string string_of(const RpmEntries& entries, std::uint32_t tag,
                      std::uint32_t type = rpm_type::string) {
  const auto found = entries.find(tag);
  if (found == entries.end() || found->second.type != type || found->second.count != 1) return "";
  const Result<ByteView> value = value_of(found->second);
  return value ? std::string(text_of(value->first(value->size() - 1))) : "";
}

Result<Bytes> header_signatures(const RpmEntries& signatures) {
  std::set<Bytes> packets;
  // rpm takes any algorithm under each tag.
  for (const auto tag : {rpm_tag::eddsa, rpm_tag::rsa, rpm_tag::openpgp}) {
    if (!signatures.contains(tag)) continue;
    QUORATE_TRY(const ByteView value, value_of(signatures.at(tag)));
    if (tag != rpm_tag::openpgp) {
      packets.emplace(value.begin(), value.end());
      continue;
    }
    for (std::string_view rest = text_of(value); !rest.empty();) {
      std::string digits(take_until(rest, '\0'));
      std::erase(digits, '\n');
      QUORATE_TRY(Bytes packet, ssh::from_base64(digits));
      packets.insert(std::move(packet));
    }
  }
  Bytes all;
  for (const Bytes& packet : packets) append(all, packet);
  return all;
}

std::size_t padding(std::size_t size, std::size_t unit) { return (unit - size % unit) % unit; }

}  // namespace

Result<RpmHeader> parse_rpm_header(ByteView header) {
  encoding::Reader in(header);
  QUORATE_TRY(const RpmEntries entries, read_entries(in, rpm_tag::immutable));
  QUORATE_CHECK(in.finish("the rpm header"));
  bool is_narrow = true;
  for (const auto tag :
       {rpm_tag::name, rpm_tag::version, rpm_tag::release, rpm_tag::architecture}) {
    const std::string value = string_of(entries, tag);
    // Four of these fit a name that a hand-over carries.
    if (!is_word(value, 250, "._+~^%{}-")) {
      return fail(Code::malformed,
                  "a package's name, version, release and architecture must be 1 to 250 letters, "
                  "digits and ._+~^%{}-");
    }
    is_narrow &= is_word(value.substr(0, 1), 1, "") && is_word(value, 128, "._+~^-");
  }
  if (!is_hex(string_of(entries, rpm_tag::payload_hash, rpm_type::strings), 64)) {
    return fail(
        Code::malformed,
        "the header has no SHA-256 of the payload: build the package with rpm 4.14 or newer");
  }
  const bool is_source =
      entries.contains(rpm_tag::is_source) && !entries.contains(rpm_tag::source_rpm);
  return RpmHeader{
      string_of(entries, rpm_tag::name),
      string_of(entries, rpm_tag::version) + "-" + string_of(entries, rpm_tag::release),
      is_source ? "src" : string_of(entries, rpm_tag::architecture), is_narrow};
}

bool is_rpm(ByteView file) { return text_of(file).starts_with("\xed\xab\xee\xdb"); }

Result<RpmPackage> split_rpm(ByteView file) {
  if (!is_rpm(file)) return fail(Code::malformed, "this is not an rpm package");
  encoding::Reader in(file);
  RpmPackage out;
  QUORATE_TRY(out.lead, in.raw(lead_size, "the package's lead"));
  QUORATE_TRY(const RpmEntries signatures, read_entries(in, rpm_tag::signatures));
  out.signatures = file.subspan(lead_size, file.size() - lead_size - in.left());
  QUORATE_TRY(out.openpgp, header_signatures(signatures));
  QUORATE_CHECK(in.raw(padding(out.signatures.size(), 8), "the padding"));
  const ByteView rest = file.last(in.left());
  QUORATE_CHECK(read_entries(in, rpm_tag::immutable));
  out.header = rest.first(rest.size() - in.left());
  out.payload = file.last(in.left());
  return out;
}

Result<Bytes> signed_rpm_start(const RpmPackage& package, ByteView packet) {
  encoding::Reader in(package.signatures);
  QUORATE_TRY(RpmEntries entries, read_entries(in, rpm_tag::signatures));
  for (const auto tag : {rpm_tag::signatures, rpm_tag::eddsa, rpm_tag::rsa, rpm_tag::whole_rsa,
                         rpm_tag::whole_dsa, rpm_tag::whole_pgp5})
    entries.erase(tag);
  const openpgp::Packets parsed = openpgp::parse_packets(packet).value_or(openpgp::Packets());
  const bool is_rsa = !parsed.empty() && suite_of(parsed.front()) == openpgp::rsa_suite;
  entries[is_rsa ? rpm_tag::rsa : rpm_tag::eddsa] = {
      rpm_type::binary, static_cast<std::uint32_t>(packet.size()), packet};
  const std::string digits = ssh::to_base64(packet) + '\0';
  entries[rpm_tag::openpgp] = {rpm_type::strings, 1, bytes_of(digits)};
  encoding::Writer index;
  Bytes data;
  for (const auto& [tag, entry] : entries) {
    QUORATE_TRY(const ByteView value, value_of(entry));
    if (data.size() + value.size() > max_header_size)  // entries may overlap
      return fail(Code::too_large,
                  "the rpm package's signature header would exceed 16 MiB with the new signature; "
                  "the package is probably damaged");
    data.resize(data.size() + padding(data.size(), width_of(entry)));
    index.u32(tag).u32(entry.type).u32(static_cast<std::uint32_t>(data.size())).u32(entry.count);
    append(data, value);
    if (data.size() > package.signatures.size() + packet.size() + digits.size())
      return fail(Code::malformed,
                  "malformed rpm package: the entries of its signature header overlap");
  }
  const auto count = static_cast<std::uint32_t>(entries.size() + 1);
  const auto size = static_cast<std::uint32_t>(data.size());
  encoding::Writer out;
  out.raw(package.lead).u64(header_magic).u32(count).u32(size + entry_size);
  // The region's entry points at one behind the data, which points back over all entries.
  out.u32(rpm_tag::signatures)
      .u32(rpm_type::binary)
      .u32(size)
      .u32(entry_size)
      .raw(index.bytes())
      .raw(data);
  out.u32(rpm_tag::signatures).u32(rpm_type::binary).u32(0U - count * entry_size).u32(entry_size);
  out.raw(Bytes(padding(size, 8)));
  return std::move(out).bytes();
}

bool looks_like_repomd(std::string_view text) {
  return without_blanks(text::without_bom(text)).starts_with('<');
}

Status check_repomd(std::string_view text) {
  QUORATE_CHECK(printable_lines(text));
  if (skip(text, "<?xml")) {
    const std::string declared = in_upper_case(text.substr(0, text.find("?>")));
    if (declared.find("ENCODING") != std::string::npos &&
        declared.find("UTF-8") == std::string::npos)
      return fail(Code::malformed, "repomd.xml must declare the encoding UTF-8, or none");
    text.remove_prefix(declared.size());
    skip(text, "?>");
  }
  text = without_blanks(text);
  if (text.find("<!") != std::string_view::npos || text.find("<?") != std::string_view::npos)
    return fail(Code::malformed,
                "repomd.xml must have no comment, DOCTYPE, CDATA or processing instruction");
  if (!skip(text, "<repomd") || text.find_first_of(" \t\r\n>") != 0 || !text.ends_with("</repomd>"))
    return fail(Code::malformed, "this is neither an rpm package nor a repomd.xml");
  return Done{};
}

}  // namespace quorate::release

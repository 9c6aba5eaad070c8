#include "proto/acme/answer.h"

#include <algorithm>

#include "proto/acme/read_each.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::probe {
namespace {

constexpr std::size_t tag_limit = 255;  // of CAA, and a protocol of ALPN

// In the order of Answer's alternatives.
enum class AnswerKind : std::uint8_t { failure = 1, addresses, texts, caa, page, presented };

void write_item(layout::Writer& out, const Bytes& address) { out.blob(address); }
void write_item(layout::Writer& out, const std::string& text) { out.blob(bytes_of(text)); }
void write_item(layout::Writer& out, const AltName& name) { out.u8(name.tag).blob(name.value); }
void write_item(layout::Writer& out, const Caa& caa) {
  out.u8(caa.flags).blob(bytes_of(caa.tag)).blob(bytes_of(caa.value));
}

// One more than the limit is enough to be refused, and fits the count.
template <typename Item>
void write_each(layout::Writer& out, const std::vector<Item>& items) {
  const std::size_t count = std::min(items.size(), records_limit + 1);
  out.count(count);
  for (std::size_t i = 0; i < count; ++i) write_item(out, items[i]);
}

void write_body(layout::Writer& out, Failure why) { out.u8(static_cast<std::uint8_t>(why)); }
void write_body(layout::Writer& out, const Addresses& found) { write_each(out, found.records); }
void write_body(layout::Writer& out, const Texts& found) { write_each(out, found.records); }
void write_body(layout::Writer& out, const CaaSet& found) { write_each(out, found.records); }
void write_body(layout::Writer& out, const Page& page) {
  out.u16(page.status).blob(bytes_of(page.location)).blob(bytes_of(page.body));
}
void write_body(layout::Writer& out, const Presented& presented) {
  write_each(out.blob(bytes_of(presented.alpn)), presented.names);
  if (!presented.extension) {
    out.u8(0);
    return;
  }
  out.u8(presented.extension->is_critical ? 2 : 1).blob(presented.extension->value);
}

Bytes written(const Answer& answer) {
  layout::Writer out;
  out.u8(static_cast<std::uint8_t>(answer.index() + 1));
  std::visit([&out](const auto& body) { write_body(out, body); }, answer);
  return std::move(out).bytes();
}

Result<std::string> read_string(layout::Reader& in, std::size_t limit, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, in.blob(limit, field));
  return std::string(text_of(bytes));
}

Result<Bytes> read_address(layout::Reader& in) {
  QUORATE_TRY(const ByteView address, in.blob(16, "an address"));
  if (address.size() != 4 && address.size() != 16)
    return fail(Code::malformed, "an address has 4 or 16 bytes");
  return Bytes(address.begin(), address.end());
}

Result<std::string> read_txt(layout::Reader& in) {
  return read_string(in, message_limit, "a TXT record");
}

Result<Caa> read_caa(layout::Reader& in) {
  Caa caa{};
  QUORATE_TRY(caa.flags, in.u8("a CAA record's flags"));
  QUORATE_TRY(caa.tag, read_string(in, tag_limit, "a CAA record's tag"));
  if (caa.tag.empty()) return fail(Code::malformed, "a CAA record's tag is empty");
  QUORATE_TRY(caa.value, read_string(in, message_limit, "a CAA record's value"));
  return caa;
}

Result<AltName> read_alt_name(layout::Reader& in) {
  QUORATE_TRY(const std::uint8_t tag, in.u8("a name's tag"));
  QUORATE_TRY(const ByteView value, in.blob(message_limit, "a name"));
  return AltName{tag, Bytes(value.begin(), value.end())};
}

Result<Answer> read_failure(layout::Reader& in) {
  QUORATE_TRY(const std::uint8_t why, in.u8("the failure"));
  if (Failure{why} < Failure::dns || Failure{why} > Failure::prober)
    return fail(Code::malformed, "the failure is unknown");
  return Answer(Failure{why});
}

Result<Answer> read_page(layout::Reader& in) {
  Page page{};
  QUORATE_TRY(page.status, in.u16("the status"));
  if (page.status < 100 || page.status > 999)
    return fail(Code::malformed, "a status is 100 to 999");
  QUORATE_TRY(page.location, read_string(in, header_limit, "the location"));
  QUORATE_TRY(page.body, read_string(in, body_limit, "the body"));
  return Answer(std::move(page));
}

Result<Answer> read_presented(layout::Reader& in) {
  Presented presented;
  QUORATE_TRY(presented.alpn, read_string(in, tag_limit, "the protocol"));
  QUORATE_TRY(presented.names, read_each(in, records_limit, "the names", read_alt_name));
  QUORATE_TRY(const std::uint8_t mark, in.u8("the extension's mark"));
  if (mark > 2) return fail(Code::malformed, "the extension's mark is 0, 1 or 2");
  if (mark != 0) {
    QUORATE_TRY(const ByteView value, in.blob(message_limit, "the extension"));
    presented.extension = AcmeExtension{mark == 2, Bytes(value.begin(), value.end())};
  }
  return Answer(std::move(presented));
}

template <typename Set, typename Item>
Result<Answer> read_records(layout::Reader& in, Result<Item> (*read_item)(layout::Reader&)) {
  QUORATE_TRY(std::vector<Item> records, read_each(in, records_limit, "the records", read_item));
  return Answer(Set{std::move(records)});
}

Result<Answer> read_body(layout::Reader& in) {
  QUORATE_TRY(const std::uint8_t kind, in.u8("the answer's kind"));
  switch (AnswerKind{kind}) {
    case AnswerKind::failure: return read_failure(in);
    case AnswerKind::addresses: return read_records<Addresses>(in, read_address);
    case AnswerKind::texts: return read_records<Texts>(in, read_txt);
    case AnswerKind::caa: return read_records<CaaSet>(in, read_caa);
    case AnswerKind::page: return read_page(in);
    case AnswerKind::presented: return read_presented(in);
  }
  return fail(Code::malformed, "the answer's kind is unknown");
}

// A length byte and so many bytes, taken from the front: RFC 1035's <character-string>.
std::optional<std::string_view> take_string(ByteView& rest) {
  if (rest.empty() || rest.size() <= rest.front()) return std::nullopt;
  const std::string_view text = text_of(rest.subspan(1, rest.front()));
  rest = rest.subspan(1 + text.size());
  return text;
}

Answer addresses_of(const std::vector<ByteView>& records, std::size_t size) {
  Addresses found;
  for (const ByteView record : records) {
    if (record.size() != size) return Failure::malformed;
    found.records.emplace_back(record.begin(), record.end());
  }
  return found;
}

Answer texts_of(const std::vector<ByteView>& records) {
  Texts found;
  for (ByteView rest : records) {
    std::string& joined = found.records.emplace_back();
    while (!rest.empty()) {
      const std::optional<std::string_view> text = take_string(rest);
      if (!text) return Failure::malformed;
      joined += *text;
    }
  }
  return found;
}

Answer caa_of(const std::vector<ByteView>& records) {
  CaaSet found;
  for (const ByteView record : records) {
    if (record.empty()) return Failure::malformed;
    ByteView rest = record.subspan(1);
    const std::optional<std::string_view> tag = take_string(rest);
    if (!tag || tag->empty()) return Failure::malformed;
    found.records.push_back({record.front(), std::string(*tag), std::string(text_of(rest))});
  }
  return found;
}

}  // namespace

Answer answer_of_records(RecordType type, const std::vector<ByteView>& records) {
  switch (type) {
    case RecordType::a: return addresses_of(records, 4);
    case RecordType::aaaa: return addresses_of(records, 16);
    case RecordType::txt: return texts_of(records);
    case RecordType::caa: break;
  }
  return caa_of(records);
}

Bytes encode(const Answer& answer) {
  Bytes bytes = written(answer);
  const Result<Answer> again = decode_answer(bytes);
  if (!again && again.error().code == Code::too_large) return written(Failure::too_large);
  return bytes;
}

Result<Answer> decode_answer(ByteView bytes) {
  if (bytes.size() > message_limit) return fail(Code::too_large, "an answer has at most 64 KiB");
  layout::Reader in(bytes);
  QUORATE_TRY(Answer answer, read_body(in));
  QUORATE_CHECK(in.finish("the answer"));
  return answer;
}

}  // namespace quorate::probe

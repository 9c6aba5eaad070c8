#include "proto/statement/cosign.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/json_reader.h"
#include "proto/statement/kinds.h"

namespace quorate::statement {
namespace {

constexpr std::size_t max_cosign_subjects = 64;
constexpr std::size_t max_cosign_name_size = 1024;
// Of all subjects together. Approvers must be able to read them, since verifiers may rely on them.
constexpr std::size_t max_annotations_size = std::size_t{16} * 1024;
// SBOMs and build provenance nest more deeply than our own documents.
constexpr std::size_t max_cosign_depth = 64;

Result<std::string> read_annotations(JsonFields& fields, const char* field) {
  if (!fields.has(field)) return "";
  QUORATE_TRY(const simdjson::dom::element value, fields.take(field));
  if (value.is_null()) return "";
  QUORATE_CHECK(JsonFields::of(value, field));
  std::string text = simdjson::minify(value);
  if (text == "{}") text.clear();
  return text;
}

Result<CosignSubject> read_in_toto_subject(simdjson::dom::element value) {
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "subject"));
  CosignSubject subject;
  QUORATE_TRY(JsonFields digest, fields.object("digest"));
  QUORATE_TRY(subject.sha256, digest.lower_hex(64, "sha256"));
  if (!digest.finish()) return fail(Code::malformed, "subject.digest may only have `sha256`");
  QUORATE_TRY(const std::optional<std::string> name, fields.text_if_present("name"));
  subject.name = name.value_or("");
  if (subject.name.size() > max_cosign_name_size)
    return fail(Code::too_large, "subject.name may have at most 1,024 bytes");
  if (!utf8::is_printable(subject.name))
    return fail(Code::malformed, "subject.name must be printable");
  QUORATE_TRY(subject.annotations, read_annotations(fields, "annotations"));
  if (!fields.finish())
    return fail(Code::malformed, "a subject may only have `digest`, `name` and `annotations`");
  return subject;
}

Result<CosignContents> read_in_toto(JsonFields& fields) {
  QUORATE_TRY(const std::string version, fields.text("_type"));
  if (version != "https://in-toto.io/Statement/v1" &&
      version != "https://in-toto.io/Statement/v0.1")
    return fail(Code::malformed, "_type must be an in-toto Statement of version 0.1 or 1");
  CosignContents contents;
  QUORATE_TRY(contents.type, fields.text("predicateType"));
  QUORATE_CHECK(check_text(contents.type, max_cosign_name_size, "predicateType"));
  QUORATE_TRY(const simdjson::dom::array subjects, fields.array("subject"));
  if (subjects.size() == 0) return fail(Code::malformed, "the in-toto statement has no subject");
  if (subjects.size() > max_cosign_subjects)
    return fail(Code::too_large, "an in-toto statement may have at most 64 subjects");
  for (const simdjson::dom::element subject : subjects) {
    QUORATE_TRY(contents.subjects.emplace_back(), read_in_toto_subject(subject));
  }
  if (fields.has("predicate")) {
    // Any value is allowed: `cosign attest --type spdx` writes a string in the older format.
    QUORATE_TRY(const simdjson::dom::element predicate, fields.take("predicate"));
    contents.predicate_size = simdjson::minify(predicate).size();
  }
  return contents;
}

Result<CosignContents> read_simple_signing(JsonFields& fields) {
  QUORATE_TRY(JsonFields critical, fields.object("critical"));
  CosignContents contents;
  QUORATE_TRY(contents.type, critical.text("type"));
  if (contents.type != "cosign container image signature")
    return fail(Code::malformed, "critical.type must be `cosign container image signature`");

  CosignSubject& subject = contents.subjects.emplace_back();
  QUORATE_TRY(JsonFields identity, critical.object("identity"));
  QUORATE_TRY(subject.name, identity.text("docker-reference"));
  QUORATE_CHECK(check_text(subject.name, max_cosign_name_size, "docker-reference"));
  // What follows an `@` is not matched against the policy, so it must not hold a path.
  if (subject.name.empty() || subject.name.find(' ') != std::string::npos ||
      subject.name.find('/', subject.name.find('@')) != std::string::npos)
    return fail(Code::malformed, "docker-reference is not the name of an image");

  QUORATE_TRY(JsonFields image, critical.object("image"));
  QUORATE_TRY(const std::string digest, image.text("docker-manifest-digest"));
  const auto hash = from_hex_exactly<32>(digest.substr(digest.find(':') + 1));
  if (!hash || digest != "sha256:" + to_hex(*hash))
    return fail(Code::malformed,
                "docker-manifest-digest must be sha256: and 64 hex digits in lower case");
  subject.sha256 = to_hex(*hash);

  for (const JsonFields* object : {&critical, &identity, &image}) QUORATE_CHECK(object->finish());
  QUORATE_TRY(subject.annotations, read_annotations(fields, "optional"));
  return contents;
}

// With runs of spaces, a text could wrap on the screen into what looks like further fields.
std::string without_padding(std::string_view text) {
  std::string out;
  char previous = 0;
  for (const char c : printable(text)) {
    out += c == ' ' && previous == ' ' ? "\\x20" : std::string(1, c);
    previous = c;
  }
  return out;
}

struct CosignFormat final : FormatOf<Cosign> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    QUORATE_TRY(const std::uint8_t form, in.u8("the form"));
    if (form != 1 && form != 2)
      return fail(Code::malformed,
                  "the cosign request has an unknown payload form: the request is damaged, or was "
                  "made by a newer release");
    QUORATE_TRY(const ByteView payload, in.blob(largest_statement, "the payload"));
    return Cosign{Cosign::Form{form}, owned(payload)};
  }

  void write(Writer& out, const Statement& statement) const override {
    out.u8(static_cast<std::uint8_t>(body(statement).form)).blob(body(statement).payload);
  }

  Status check_form(const Statement& statement) const override {
    QUORATE_CHECK(parse_cosign(body(statement)));
    return Done{};
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& /*root*/) const override {
    return cosign_message(body(statement));
  }

  // The digests and the root come last, so that long texts can't push them off the screen.
  void describe(Lines& out, const Statement& statement) const override {
    const CosignContents contents = *parse_cosign(body(statement));
    const std::size_t count = contents.subjects.size();
    const auto add = [&](const std::string& label, std::string CosignSubject::* field) {
      for (std::size_t i = 0; i < count; ++i) {
        const std::string& value = contents.subjects[i].*field;
        const std::string ordinal = " " + std::to_string(i + 1) + " of " + std::to_string(count);
        if (!value.empty())
          out.emplace_back(count > 1 ? label + ordinal : label, without_padding(value));
      }
    };
    add("annotations", &CosignSubject::annotations);
    add("name", &CosignSubject::name);
    out.emplace_back("type", without_padding(contents.type));
    if (contents.predicate_size > 0)
      out.emplace_back("predicate", std::to_string(contents.predicate_size) + " bytes");
    add("SHA-256", &CosignSubject::sha256);
    out.emplace_back("signed with", "the root " + statement.root);
  }
};

}  // namespace

const BodyFormat& cosign_format() { return instance<CosignFormat>; }

Result<CosignContents> parse_cosign(const Cosign& body) {
  simdjson::dom::parser parser;
  QUORATE_TRY(const simdjson::dom::element value,
              parse_json(parser, quorate::text_of(body.payload), max_cosign_depth));
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "payload"));
  QUORATE_TRY(CosignContents contents, body.form == Cosign::Form::in_toto
                                           ? read_in_toto(fields)
                                           : read_simple_signing(fields));
  QUORATE_CHECK(fields.finish());
  std::size_t annotations_size = 0;
  for (const CosignSubject& subject : contents.subjects)
    annotations_size += subject.annotations.size();
  if (annotations_size > max_annotations_size)
    return fail(Code::too_large,
                "the annotations of a cosign payload may have at most 16 KiB in total");
  return contents;
}

Bytes cosign_message(const Cosign& body) {
  return body.form == Cosign::Form::in_toto ? pae(in_toto_type, body.payload) : body.payload;
}

Result<Cosign> cosign_body(ByteView message) {
  std::string_view payload = quorate::text_of(message);
  const bool is_dsse = payload.starts_with("DSSEv1 ");
  // Skips the four words of the DSSE header. The comparison below checks them.
  for (int word = 0; is_dsse && word < 4; ++word) (void)take_until(payload, ' ');
  Cosign body{is_dsse ? Cosign::Form::in_toto : Cosign::Form::simple_signing,
              owned(bytes_of(payload))};
  if (!std::ranges::equal(cosign_message(body), message))
    return fail(Code::malformed, "the cosign payload is not a DSSE message of the type " +
                                     std::string(in_toto_type));
  QUORATE_CHECK(parse_cosign(body));
  return body;
}

std::string_view repository_of(std::string_view reference) {
  reference = reference.substr(0, reference.find('@'));
  return reference.substr(0, reference.find(':', reference.rfind('/') + 1));
}

}  // namespace quorate::statement

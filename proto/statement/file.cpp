// Statements that ask for an SSHSIG signature over a file.

#include "platform/text/strings.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/kinds.h"

namespace quorate::statement {
namespace {

struct FileFormat final : FormatOf<File> {
  static constexpr std::uint8_t sha512 = 1;

  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    File out{};
    QUORATE_TRY(out.name_space, in.text(namespace_limit, "the namespace"));
    QUORATE_TRY(const std::uint8_t hash, in.u8("the hash"));
    if (hash != sha512)
      return fail(Code::malformed,
                  "the file's hash algorithm is not SHA-512: the request is damaged, or was made "
                  "by a newer release");
    QUORATE_TRY(out.sha512, in.array<64>("the file's hash"));
    QUORATE_TRY(out.size, in.u64("the file's size"));
    QUORATE_TRY(out.label, in.text(label_limit, "the label"));
    return out;
  }

  void write(Writer& out, const Statement& statement) const override {
    const File& file = body(statement);
    out.text(file.name_space).u8(sha512).raw(file.sha512).u64(file.size).text(file.label);
  }

  Status check_texts(const Statement& statement) const override {
    QUORATE_CHECK(check_text(body(statement).name_space, namespace_limit, "the namespace"));
    return check_text(body(statement).label, label_limit, "the label");
  }

  Status check_form(const Statement& statement) const override {
    if (is_namespace(body(statement).name_space)) return Done{};
    return fail(Code::malformed, "a namespace must be 1 to 64 of A-Z, a-z, 0-9 and ._@:/+-");
  }

  Status check_fields(const Statement& statement, const RootKey& /*root*/) const override {
    const std::string& name_space = body(statement).name_space;
    if (!is_reserved_namespace(name_space)) return Done{};
    return fail(Code::namespace_not_allowed, "the namespace " + name_space +
                                                 " is reserved for another use; choose one that is "
                                                 "not `krl` and does not begin with `quorate-`");
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& /*root*/) const override {
    return ssh::signed_data(body(statement).name_space, body(statement).sha512);
  }

  void describe(Lines& out, const Statement& statement) const override {
    const File& file = body(statement);
    out.emplace_back("namespace", file.name_space);
    out.emplace_back("SHA-512", to_hex(file.sha512));
    out.emplace_back("size", std::to_string(file.size) + " bytes");
    out.emplace_back("claimed name", file.label);
  }
};

}  // namespace

const BodyFormat& file_format() { return instance<FileFormat>; }

bool is_namespace(std::string_view text) {
  return !text.empty() && text.size() <= namespace_limit &&
         is_made_of(text, Letters::any_case, "._@:/+-");
}

bool is_reserved_namespace(std::string_view text) {
  return text.starts_with("quorate-") || text == "krl";
}

}  // namespace quorate::statement

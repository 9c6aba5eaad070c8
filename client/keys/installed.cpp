#include "client/keys/installed.h"

#include <algorithm>

#include "client/keys/chain_file.h"
#include "proto/encoding/wrong_file.h"
#include "proto/x509/decoded.h"
#include "proto/x509/read_fields.h"

namespace quorate::x509 {

namespace {

// A root of version 1 can't say that it is a CA.
bool is_of_a_ca(const Bytes& der) {
  const Result<SaidFields> said = read_fields(der);
  return (said && said->is_ca) || is_self_signed(der);
}

Result<Bytes> holders_own(const std::vector<Bytes>& all) {
  const auto leaf = std::ranges::find_if_not(all, is_of_a_ca);
  if (leaf == all.end()) {
    const auto issued =
        std::ranges::find_if(all, [](const Bytes& der) { return !is_self_signed(der); });
    return issued == all.end() ? all.front() : *issued;
  }
  if (leaf == all.begin() || std::all_of(leaf + 1, all.end(), is_of_a_ca)) return *leaf;
  return fail(Code::usage,
              "it begins with a CA and holds several leaves: put the one to renew first, or in a "
              "file of its own");
}

// Takes what X509_print() wrote out of `text`, unless other PEM follows it. Returns where it stood.
std::optional<std::size_t> cut_description(std::string& text) {
  constexpr std::size_t none = std::string::npos;
  const std::size_t data = text.rfind("\n    Data:");
  const std::size_t begin = data == none ? none : text.rfind("Certificate:", data);
  const std::size_t signature = text.rfind("\n    Signature Algorithm:");
  if (begin == none || text.find('\n', begin) != data || signature == none || signature < data ||
      text.find("\n-----", begin) != none)
    return std::nullopt;
  std::size_t end = signature + 1;
  while (end < text.size() && text[end] == ' ')
    end = std::min(text.find('\n', end), text.size() - 1) + 1;
  text.erase(begin, end - begin);
  return begin;
}

Result<std::string> description_of(ByteView der) {
  const ErrorQueueEmptied errors;
  const auto certificate = decoded<X509, d2i_X509, X509_free>(der);
  const Owned<BIO, BIO_free_all> text(BIO_new(BIO_s_mem()));
  if (!certificate || !text || X509_print(text.get(), certificate.get()) != 1)
    return fail(Code::malformed, "OpenSSL can't describe the new certificate");
  std::string out(BIO_ctrl_pending(text.get()), '\0');
  BIO_read(text.get(), out.data(), static_cast<int>(out.size()));
  return out;
}

}  // namespace

Result<Installed> find_installed(std::string_view file) {
  const auto all = documents_in(certificate_label, bytes_of(file));
  if (!all || all->empty())
    return fail(Code::usage,
                file_type::wrong_file(file, file_type::Wanted::certificate)
                    .value_or(all ? "there is no certificate in it" : all.error().message));
  QUORATE_TRY(Bytes der, holders_own(*all));
  Result<Certificate> read = read_certificate(der);
  if (!read) return fail(Code::usage, read.error().message);
  const bool is_der = text_of(der) == file;
  Installed out{std::move(der), *std::move(read), is_der};
  if (is_der) return out;
  constexpr std::string_view first_line = "-----BEGIN CERTIFICATE-----";
  constexpr std::string_view last_line = "-----END CERTIFICATE-----";
  for (std::size_t end = 0;;) {
    const std::size_t begin = file.find(first_line, end);
    end = file.find(last_line, begin);
    if (end == std::string_view::npos)
      return fail(Code::usage, "it has a text encoding that no server reads: save it as ASCII");
    end += last_line.size();
    const auto one = documents_in(certificate_label, bytes_of(file.substr(begin, end - begin)));
    if (!one || one->size() != 1 || one->front() != out.der) continue;
    out.before = file.substr(0, begin);
    out.after = file.substr(end);
    return out;
  }
}

Result<std::string> with_successor(const Installed& old, ByteView der,
                                   const std::vector<Bytes>& behind, const ssh::PublicKey& root) {
  if (old.is_der) return std::string(text_of(der));
  std::string out = old.before;
  if (const std::optional<std::size_t> place = cut_description(out)) {
    QUORATE_TRY(const std::string description, description_of(der));
    out.insert(*place, description);
  }
  out += pem(certificate_label, der);
  out.pop_back();
  return out + with_chain(old.after, behind, root);
}

}  // namespace quorate::x509

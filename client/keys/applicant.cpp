#include "client/keys/applicant.h"

#include <algorithm>

#include "client/keys/typed.h"
#include "crypto/base/printable.h"
#include "platform/text/saved.h"
#include "proto/encoding/wrong_file.h"
#include "proto/ssh/armour.h"

namespace quorate::x509 {

namespace {

Result<Bytes> csr_in(ByteView file) {
  const bool is_der = file.size() > 1 && file[0] == 0x30 &&
                      (file[1] >= 0x80 || std::size_t{file[1]} + 2 == file.size());
  if (is_der) return Bytes(file.begin(), file.end());
  QUORATE_TRY(std::string text, saved::tidied(saved::narrowed(text_of(file))));
  const auto has = [&](std::string_view words) { return text.find(words) != std::string::npos; };
  const bool has_old_label = has("BEGIN NEW CERTIFICATE REQUEST");  // keytool, certreq
  const bool has_label = has("BEGIN CERTIFICATE REQUEST");
  if (has_label && has_old_label)
    return fail(Code::usage, "it holds more than one CSR: keep each in a file of its own");
  if (has_label || has_old_label)
    return ssh::from_armour(has_label ? "CERTIFICATE REQUEST" : "NEW CERTIFICATE REQUEST", text,
                            csr_limit);
  std::erase_if(text, [](char c) { return c == ' ' || c == '\n'; });
  if (Result<Bytes> bare = ssh::from_base64(text)) return bare;
  return fail(Code::usage, "there is no line -----BEGIN CERTIFICATE REQUEST----- in it");
}

std::string as_typed(const Name& name) {
  const bool is_text = name.type == NameType::host || name.type == NameType::mailbox;
  return is_text ? std::string(text_of(name.value)) : text(name);
}

// An empty one is none.
void set_common_name(Attributes& subject, const std::string& value) {
  std::erase_if(subject,
                [](const Attribute& one) { return one.type == AttributeType::common_name; });
  if (!value.empty()) subject.push_back({AttributeType::common_name, value});
}

// What a CSR asks for in vain must have been replaced by a wish.
Status check_losses(const SaidFields& said, const Wishes& wishes) {
  const bool is_issuing = !wishes.scope.empty();
  if (said.is_ca && !is_issuing && !wishes.usages)
    return fail(Code::usage,
                "the CSR is a CA's (CA:TRUE): --issuing --scope DOMAINS certifies a CA, and "
                "--usage server or --usage client gives it a certificate that is none");
  for (const std::string& lost : said.lost) {
    const bool is_usage = lost.starts_with("the usage ");
    const bool is_name = lost.starts_with("a name of ");
    const std::string what = "the CSR asks for " + lost + ", which the quorum does not certify: ";
    if (is_usage && !is_issuing && !wishes.usages)
      return fail(Code::usage,
                  what + "--usage server, client or both gives a certificate for TLS alone");
    if (is_name && !is_issuing && wishes.names.empty())
      return fail(Code::usage, what + "--name lists the names that it is to get instead");
    if (!is_usage && !is_name && wishes.keeps_subject)
      return fail(Code::usage, what + "--subject gives another subject than --keep-subject");
  }
  return Done{};
}

Status take_csr(const Csr& csr, const Wishes& wishes, Applicant& out) {
  const SaidFields& said = csr.said;
  QUORATE_CHECK(check_losses(said, wishes));
  out.holder.key = csr.key;
  if (wishes.keeps_subject) {
    out.holder.subject = said.subject;
    if (const Status form = check_form(said.subject); !form)
      return fail(Code::usage, "the CSR's subject can't be kept (" + form.error().message +
                                   "): --subject gives another");
  } else if (!out.has_exact_subject) {
    // The last is the most specific: DC=corp, CN=Users, CN=alice.
    for (const Attribute& one : said.subject) {
      if (one.type == AttributeType::common_name) set_common_name(out.holder.subject, one.value);
    }
    out.may_omit_common_name = true;
  }
  for (const Attribute& one : said.subject) {
    const bool is_replaced = one.type == AttributeType::common_name && !wishes.common_name.empty();
    if (!is_replaced && std::ranges::count(out.holder.subject, one) == 0)
      out.left_out.push_back(text(one));
  }
  const bool has_own_names = wishes.names.empty() && wishes.scope.empty();
  if (has_own_names) std::ranges::transform(said.names, std::back_inserter(out.names), as_typed);
  if (!has_own_names && !said.names.empty()) out.left_out.emplace_back("its own subjectAltName");
  if (!wishes.usages) out.usages = said.usages;
  if (wishes.usages && said.usages && wishes.usages != said.usages && wishes.usages != Usages::both)
    out.left_out.emplace_back("its own extendedKeyUsage");
  if (said.is_ca && wishes.scope.empty()) out.left_out.emplace_back("basicConstraints CA:TRUE");
  for (const auto* more : {&said.lost, &said.other_extensions, &csr.attributes})
    out.left_out.insert(out.left_out.end(), more->begin(), more->end());
  return Done{};
}

// `Web.Corp.Example.`, `10.0.0.1` and `::1` do; `alice`, `J. Doe` and `alice@corp.example` don't.
bool seems_a_server(std::string_view common_name) {
  return common_name.find_first_of(" @/") == std::string_view::npos &&
         (common_name.find('.') != std::string_view::npos ||
          (common_name.find(':') != std::string_view::npos && typed_name(common_name)));
}

bool is_typed_client(const Applicant& applicant, const Scope& scope) {
  const Result<Name> host = typed_name(applicant.holder.common_name());
  return !applicant.may_omit_common_name && !scope.empty() && host &&
         host->type == NameType::host && !covers(scope, *host);
}

std::string fitted_common_name(Applicant& applicant, const Leaf& leaf) {
  std::string common_name = applicant.holder.common_name();
  const Result<Name> own = typed_name(common_name);
  const bool is_named = own && std::ranges::count(leaf.names, *own) > 0;
  const auto fits = [](const Name& name) {
    return name.type == NameType::host &&
           check_form(Attribute{AttributeType::common_name, text(name)}).has_value();
  };
  if (is_named && fits(*own)) return text(*own);
  if (!has_server(leaf.usages)) return common_name;
  if (!is_named && !common_name.empty()) {
    if (!applicant.may_omit_common_name) return common_name;
    applicant.left_out.push_back("CN=" + printable(common_name));
  }
  // To whoever lets a client in, the common name is who it is: none is made up for one.
  const auto host = std::ranges::find_if(leaf.names, fits);
  return host == leaf.names.end() || has_client(leaf.usages) ? "" : text(*host);
}

}  // namespace

Result<Csr> read_csr(ByteView file) {
  if (auto other = file_type::wrong_file(text_of(file), file_type::Wanted::csr))
    return fail(Code::usage, *std::move(other));
  const Result<Bytes> der = csr_in(file);
  if (!der) return fail(Code::usage, der.error().message);
  Result<Csr> csr = decode_csr(*der);
  if (!csr) return fail(Code::usage, csr.error().message);
  return csr;
}

Result<Applicant> applicant_for(const std::optional<Csr>& csr, const Wishes& wishes) {
  Applicant out;
  out.holder.subject = wishes.subject.value_or(wishes.parts);
  out.has_exact_subject = wishes.subject || wishes.keeps_subject;
  out.names = wishes.names;
  out.usages = wishes.usages;
  out.scope = wishes.scope;
  if (csr) QUORATE_CHECK(take_csr(*csr, wishes, out));
  if (!wishes.common_name.empty()) {
    set_common_name(out.holder.subject, wishes.common_name);
    out.may_omit_common_name = false;
  }
  out.names.insert(out.names.end(), wishes.more_names.begin(), wishes.more_names.end());
  return out;
}

Result<Leaf> make_leaf(Applicant& applicant, const Validity& validity, const Scope& scope) {
  Leaf leaf{applicant.holder, {}, validity, Usages::client};
  QUORATE_TRY(leaf.names, typed_names(applicant.names));
  const std::string common_name = applicant.holder.common_name();
  const auto has = [&](NameType type) { return has_name_of(leaf, type); };
  const bool has_host = has(NameType::host) || has(NameType::address);
  const bool is_host = seems_a_server(common_name) && !is_typed_client(applicant, scope);
  const bool is_server = has_host || (is_host && !has(NameType::upn));
  leaf.usages = applicant.usages.value_or(is_server ? Usages::server : Usages::client);
  if (has_server(leaf.usages) && !has_host && (is_host || !has(NameType::uri))) {
    if (common_name.empty())
      return fail(Code::usage, "a server needs a host or an address: --name gives one");
    Result<Name> host = typed_name(common_name);
    if (!host)
      return fail(Code::usage, host.error().message +
                                   "; that is the common name, taken for a server's host: --name "
                                   "gives a host, and --usage client asks for a client");
    leaf.names.push_back(*std::move(host));
  }
  if (!has_server(leaf.usages) && common_name.empty() && !has(NameType::uri) && !has(NameType::upn))
    return fail(Code::usage,
                "it names nobody: --common-name, --uri or --upn says who a client is, and --name "
                "without --usage client gives a server's host");
  if (!applicant.has_exact_subject)
    set_common_name(leaf.holder.subject, fitted_common_name(applicant, leaf));
  return leaf;
}

}  // namespace quorate::x509

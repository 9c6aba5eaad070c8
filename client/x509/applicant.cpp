#include "client/x509/applicant.h"

#include <algorithm>

#include "client/x509/openssl_values.h"
#include "client/x509/typed.h"
#include "crypto/base/printable.h"
#include "platform/text/saved.h"
#include "proto/file_type/wrong_file.h"
#include "proto/ssh/armour.h"

namespace quorate::x509 {

namespace {

using Extensions = STACK_OF(X509_EXTENSION);
void free_extensions(Extensions* all) { sk_X509_EXTENSION_pop_free(all, X509_EXTENSION_free); }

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

Status take_subject(const X509_NAME* subject, Applicant& out) {
  for (int i = 0; i < X509_NAME_entry_count(subject); ++i) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(subject, i);
    unsigned char* utf8 = nullptr;
    const int size = ASN1_STRING_to_UTF8(&utf8, X509_NAME_ENTRY_get_data(entry));
    if (size < 0) return fail(Code::usage, "its subject is no text");
    std::string value(utf8, utf8 + size);
    OPENSSL_free(utf8);
    const std::string type = object_name(X509_NAME_ENTRY_get_object(entry));
    if (type == "CN") {
      // The last is the most specific: DC=corp, CN=Users, CN=alice.
      std::swap(value, out.holder.common_name);
      if (value.empty()) continue;
    }
    if (type == "O" && check_form(Attribute{AttributeType::organization, value})) {
      out.holder.organizations.push_back(value);
    } else {
      out.left_out.push_back(type + "=" + printable(value));
    }
  }
  return Done{};
}

Status take_names(const Extensions* extensions, Applicant& out) {
  if (X509v3_get_ext_by_NID(extensions, NID_subject_alt_name, -1) < 0) return Done{};
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(static_cast<GENERAL_NAMES*>(
      X509V3_get_d2i(extensions, NID_subject_alt_name, nullptr, nullptr)));
  if (!names) return fail(Code::usage, "its subjectAltName is damaged, or appears twice");
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME& one = *sk_GENERAL_NAME_value(names.get(), i);
    if (const std::optional<Name> name = name_in(one)) {
      if (name->type == NameType::address && name->value.size() != 4 && name->value.size() != 16)
        return fail(Code::usage, "an address in its subjectAltName is damaged");
      out.names.push_back(name->type == NameType::address ? text(*name)
                                                          : std::string(text_of(name->value)));
    } else if (one.type == GEN_URI) {
      out.left_out.push_back("URI:" +
                             printable(text_of(content_of(one.d.uniformResourceIdentifier))));
    } else {
      out.left_out.emplace_back("a name that is no host, address or mailbox");
    }
  }
  return Done{};
}

Status take_attributes(X509_REQ* csr, Applicant& out) {
  int extension_requests = 0;
  for (int i = 0; i < X509_REQ_get_attr_count(csr); ++i) {
    X509_ATTRIBUTE* const attribute = X509_REQ_get_attr(csr, i);
    const ASN1_OBJECT* const type = X509_ATTRIBUTE_get0_object(attribute);
    if (X509_REQ_extension_nid(OBJ_obj2nid(type)) == 1) {
      extension_requests += X509_ATTRIBUTE_count(attribute);
    } else {
      out.left_out.push_back(object_name(type));
    }
  }
  if (extension_requests == 0) return Done{};
  const Owned<Extensions, free_extensions> extensions(X509_REQ_get_extensions(csr));
  if (!extensions || extension_requests > 1)
    return fail(Code::usage, "its extensionRequest is damaged, or appears twice");
  for (int i = 0; i < sk_X509_EXTENSION_num(extensions.get()); ++i) {
    const ASN1_OBJECT* const type =
        X509_EXTENSION_get_object(sk_X509_EXTENSION_value(extensions.get(), i));
    if (OBJ_obj2nid(type) != NID_subject_alt_name) out.left_out.push_back(object_name(type));
  }
  return take_names(extensions.get(), out);
}

bool names_a_server(const std::vector<Name>& names) {
  return std::ranges::any_of(names,
                             [](const Name& name) { return name.type != NameType::mailbox; });
}

// `Web.Corp.Example.`, `10.0.0.1` and `::1` do; `alice`, `J. Doe` and `alice@corp.example` don't.
bool seems_a_server(std::string_view common_name) {
  return common_name.find_first_of(" @") == std::string_view::npos &&
         (common_name.find('.') != std::string_view::npos ||
          (common_name.find(':') != std::string_view::npos && typed_name(common_name)));
}

void fit_common_name(std::string& common_name, const Leaf& leaf,
                     std::vector<std::string>& left_out) {
  const Result<Name> own = typed_name(common_name);
  const bool is_named = own && std::ranges::count(leaf.names, *own) > 0;
  const auto fits = [](const Name& name) {
    return name.type == NameType::host &&
           check_form(Attribute{AttributeType::common_name, text(name)}).has_value();
  };
  if (is_named && fits(*own)) {
    common_name = text(*own);
    return;
  }
  if (!has_server(leaf.usages)) return;
  if (!is_named && !common_name.empty()) left_out.push_back("CN=" + printable(common_name));
  // To whoever lets a client in, the common name is who it is: none is made up for one.
  const auto host = std::ranges::find_if(leaf.names, fits);
  common_name = host == leaf.names.end() || has_client(leaf.usages) ? "" : text(*host);
}

}  // namespace

Result<Applicant> read_csr(ByteView file) {
  const ErrorQueueEmptied emptied;
  if (auto other = file_type::wrong_file(text_of(file), file_type::Wanted::csr))
    return fail(Code::usage, *std::move(other));
  const Result<Bytes> der = csr_in(file);
  if (!der) return fail(Code::usage, der.error().message);
  if (der->size() > csr_limit)
    return fail(Code::usage, "it has more than 16 KiB, which no CSR needs");
  const auto csr = decoded<X509_REQ, d2i_X509_REQ, X509_REQ_free>(*der);
  if (!csr || X509_REQ_get_version(csr.get()) != X509_REQ_VERSION_1)
    return fail(Code::usage,
                "it is damaged, or no PKCS#10 of version 1 (certreq: RequestType = PKCS10)");
  QUORATE_TRY(const ssh::PublicKey key, key_in(X509_REQ_get_X509_PUBKEY(csr.get())));
  if (X509_REQ_verify(csr.get(), X509_REQ_get0_pubkey(csr.get())) != 1)
    return fail(Code::usage,
                "its own signature does not verify: it was changed on the way; have it made again");
  Applicant out;
  out.holder.key = key.blob();
  QUORATE_CHECK(take_subject(X509_REQ_get_subject_name(csr.get()), out));
  // Tools fill in an organization unasked, and Kubernetes takes it for a group.
  for (const std::string& one : out.holder.organizations) out.left_out.push_back("O=" + one);
  out.holder.organizations.clear();
  QUORATE_CHECK(take_attributes(csr.get(), out));
  return out;
}

Result<Applicant> applicant_of(ByteView certificate) {
  const ErrorQueueEmptied emptied;
  const auto read = decoded<X509, d2i_X509, X509_free>(certificate);
  if (!read) return fail(Code::usage, "the certificate is damaged");
  QUORATE_TRY(const ssh::PublicKey key, key_in(X509_get_X509_PUBKEY(read.get())));
  Applicant out;
  out.holder.key = key.blob();
  QUORATE_CHECK(take_subject(X509_get_subject_name(read.get()), out));
  QUORATE_CHECK(take_names(X509_get0_extensions(read.get()), out));
  const std::uint32_t flags = X509_get_extension_flags(read.get());
  if ((flags & EXFLAG_CA) != 0) {
    QUORATE_TRY(const Constraints constraints, constraints_of(read.get()));
    if (constraints.scope.empty())
      return fail(Code::usage,
                  "it is a CA without name constraints: ask anew, with --issuing and --scope");
    out.scope = constraints.scope;
  } else if ((flags & EXFLAG_XKUSAGE) != 0) {
    const std::uint32_t usages = X509_get_extended_key_usage(read.get());
    constexpr std::uint32_t tls = XKU_SSL_SERVER | XKU_SSL_CLIENT;
    if ((usages & tls) == 0)
      return fail(Code::usage, "it is for neither a TLS server nor a client");
    if ((usages & ~tls) != 0) out.left_out.emplace_back("usages beside TLS");
    static_assert(int{XKU_SSL_SERVER} == static_cast<int>(Usages::server) &&
                  int{XKU_SSL_CLIENT} == static_cast<int>(Usages::client));
    out.usages = static_cast<Usages>(usages & tls);
  }
  return out;
}

Result<Leaf> make_leaf(Applicant& applicant, const Validity& validity) {
  QUORATE_TRY(std::vector<Name> names, typed_names(applicant.names));
  const std::string& common_name = applicant.holder.common_name;
  const bool is_server = applicant.usages ? has_server(*applicant.usages)
                                          : names_a_server(names) || seems_a_server(common_name);
  if (is_server && !names_a_server(names)) {
    if (common_name.empty())
      return fail(Code::usage, "a server needs a host or an address: --name gives one");
    QUORATE_TRY(Name host, typed_name(common_name));
    names.push_back(std::move(host));
  }
  if (!is_server && common_name.empty())
    return fail(
        Code::usage,
        "it names nobody: --common-name says who a client is, --name gives a server's host");
  Leaf leaf{{},
            std::move(names),
            validity,
            applicant.usages.value_or(is_server ? Usages::server : Usages::client)};
  std::string fitting = common_name;
  fit_common_name(fitting, leaf, applicant.left_out);
  leaf.holder = {applicant.holder.key, applicant.holder.organizations, fitting};
  return leaf;
}

}  // namespace quorate::x509

#include "client/keys/applicant.h"

#include <idn2.h>

#include <algorithm>
#include <array>

#include "client/keys/openssl_values.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/file_type.h"
#include "proto/ssh/armour.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::x509 {
namespace {

Result<Bytes> csr_in(ByteView file) {
  const bool is_der = file.size() > 1 && file[0] == 0x30 &&
                      (file[1] >= 0x80 || std::size_t{file[1]} + 2 == file.size());
  if (is_der) return Bytes(file.begin(), file.end());
  QUORATE_TRY(std::string text, text::tidied(text::narrowed(text_of(file))));
  const auto has = [&](std::string_view phrase) { return text.find(phrase) != std::string::npos; };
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
  std::erase_if(subject, [](const Attribute& attribute) {
    return attribute.type == AttributeType::common_name;
  });
  if (!value.empty()) subject.push_back({AttributeType::common_name, value});
}

// What a CSR asks for in vain must have been replaced by a wish.
Status check_losses(const DeclaredFields& fields, const CertificateOptions& options) {
  const bool is_issuing = !options.scope.empty();
  if (fields.is_ca && !is_issuing && !options.usages)
    return fail(Code::usage,
                "the CSR is a CA's (CA:TRUE): use --issuing --scope DOMAINS to certify a CA, or "
                "--usage server or --usage client for a leaf certificate");
  for (const std::string& lost : fields.lost) {
    const bool is_usage = lost.starts_with("the usage ");
    const bool is_name = lost.starts_with("a name of ");
    const std::string prefix = "the CSR asks for " + lost + ", which the quorum does not certify: ";
    if (is_usage && !is_issuing && !options.usages)
      return fail(Code::usage,
                  prefix + "--usage server, client or both gives a certificate for TLS alone");
    if (is_name && !is_issuing && options.names.empty())
      return fail(Code::usage, prefix + "--name lists the names to certify instead");
    if (!is_usage && !is_name && options.keeps_subject)
      return fail(Code::usage, prefix + "use --subject instead of --keep-subject");
  }
  return Done{};
}

Status take_csr(const Csr& csr, const CertificateOptions& options, Applicant& out) {
  const DeclaredFields& fields = csr.declared_fields;
  QUORATE_CHECK(check_losses(fields, options));
  out.holder.key = csr.key;
  if (options.keeps_subject) {
    out.holder.subject = fields.subject;
    if (const Status form = check_form(fields.subject); !form)
      return fail(Code::usage, "the CSR's subject can't be kept (" + form.error().message +
                                   "): set one with --subject");
  } else if (!out.has_exact_subject) {
    // The last is the most specific: DC=corp, CN=Users, CN=alice.
    for (const Attribute& attribute : fields.subject) {
      if (attribute.type == AttributeType::common_name)
        set_common_name(out.holder.subject, attribute.value);
    }
    out.may_omit_common_name = true;
  }
  for (const Attribute& attribute : fields.subject) {
    const bool is_replaced =
        attribute.type == AttributeType::common_name && !options.common_name.empty();
    if (!is_replaced && std::ranges::count(out.holder.subject, attribute) == 0)
      out.left_out.push_back(text(attribute));
  }
  const bool has_own_names = options.names.empty() && options.scope.empty();
  if (has_own_names) std::ranges::transform(fields.names, std::back_inserter(out.names), as_typed);
  if (!has_own_names && !fields.names.empty()) out.left_out.emplace_back("its own subjectAltName");
  // A CA gets the usage `client` only by an explicit option, never because its CSR asks for it.
  if (!options.usages && options.scope.empty()) out.usages = fields.usages;
  if (options.usages && fields.usages && options.usages != fields.usages &&
      options.usages != Usages::both)
    out.left_out.emplace_back("its own extendedKeyUsage");
  if (fields.is_ca && options.scope.empty()) out.left_out.emplace_back("basicConstraints CA:TRUE");
  for (const auto* more : {&fields.lost, &fields.other_extensions, &csr.attributes})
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

Unexpected<Error> mistyped(std::string_view typed, const std::string& reason) {
  return fail(Code::usage, "\"" + printable(typed) + "\" " + reason);
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \n") + 1);
}

Result<std::string> ascii_host(std::string_view typed) {
  std::string host = in_lower_case(typed);
  // IDNA forbids `r3--a`, which DNS allows: it is asked only where it has a say.
  if (!is_printable(host) || host.find("xn--") != std::string::npos) {
    const std::string star = host.starts_with("*.") ? "*." : "";
    char* encoded = nullptr;
    const int error = idn2_to_ascii_8z(host.c_str() + star.size(), &encoded,
                                       IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL);
    const Owned<char, idn2_free> ascii(encoded);
    if (error != IDN2_OK)
      return mistyped(
          typed, std::string("is not a valid international host name: ") + idn2_strerror(error));
    host = star + ascii.get();
  }
  if (host.ends_with('.')) host.pop_back();
  return host;
}

// As parse_name() and parse_base() read it.
Result<std::string> plain_form(std::string_view typed) {
  if (typed.find('\0') != std::string_view::npos) return mistyped(typed, "has a NUL in it");
  QUORATE_TRY(const std::string tidied, text::tidied(typed));
  std::string_view text = without_blanks(tidied);
  if (text.find("://") != std::string_view::npos)
    return mistyped(typed,
                    "is a URL: write its host alone, or URI: in front of a name that is a URI");
  for (const std::string_view prefix : {"dns:", "ip:", "ip address:", "email:"}) {
    if (in_lower_case(text).starts_with(prefix)) text = without_blanks(text.substr(prefix.size()));
  }
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  const auto colons = std::ranges::count(text, ':');
  if (colons == 1 || text.find("]:") != std::string_view::npos)
    return mistyped(typed, "has a port, and a certificate is for all ports: leave it out");
  if (colons > 1 && text.find('%') != std::string_view::npos)
    return mistyped(typed, "has a zone, which no certificate holds: leave it out");
  const std::size_t local_part = text.rfind('@') + 1;  // its capitals may matter
  QUORATE_TRY(const std::string host, ascii_host(text.substr(local_part)));
  return std::string(text.substr(0, local_part)) + host;
}

bool begins_attribute(std::string_view text) {
  const std::string type = in_lower_case(without_blanks(text.substr(0, text.find('='))));
  return text.find('=') != std::string_view::npos && !type.empty() &&
         type.find_first_not_of("abcdefghijklmnopqrstuvwxyz") == std::string::npos;
}

// Takes a value and its separator from the front. One that no TYPE= follows belongs to the value.
Result<std::string> take_value(std::string_view& rest, char separator) {
  std::string value;
  bool is_quoted = false;
  while (!rest.empty()) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == '\\' && !rest.empty()) {
      const auto byte = from_hex_exactly<1>(in_lower_case(rest.substr(0, 2)));
      value += byte ? static_cast<char>(byte->front()) : rest.front();
      rest.remove_prefix(byte ? 2 : 1);
    } else if (c == '"') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && c == separator && (rest.empty() || begins_attribute(rest))) {
      break;
    } else if (!is_quoted && c == '=') {
      return mistyped(value + c, std::string("could be one value or two: separate attributes by ") +
                                     separator + " or write \\=");
    } else {
      value += c;
    }
  }
  if (is_quoted) return mistyped(value, "lacks its closing quote");
  if (std::ranges::any_of(value, [](unsigned char c) { return c < ' '; }))
    return mistyped(value, "has a control character in it");
  return std::string(without_blanks(value));
}

using TypedParts = std::vector<std::pair<std::string, std::string>>;  // each type and its value

Result<TypedParts> typed_parts(std::string_view typed, const std::string& example) {
  QUORATE_TRY(const std::string tidied, text::tidied(typed));
  std::string_view rest = without_blanks(tidied);
  const char separator = rest.starts_with('/') ? '/' : ',';
  if (separator == '/') rest.remove_prefix(1);
  if (!begins_attribute(rest))
    return mistyped(typed, "is not a subject: write \"" + example + "\"");
  TypedParts parts;
  while (!rest.empty()) {
    const std::string_view type = without_blanks(rest.substr(0, rest.find('=')));
    rest.remove_prefix(rest.find('=') + 1);
    QUORATE_TRY(std::string value, take_value(rest, separator));
    parts.emplace_back(type, std::move(value));
  }
  return parts;
}

Result<int> attribute_type(std::string_view typed) {
  const std::string type = in_lower_case(without_blanks(typed));
  if (type == "s") return NID_stateOrProvinceName;  // as Windows has it
  for (const int nid :
       {NID_commonName, NID_organizationName, NID_organizationalUnitName, NID_countryName,
        NID_stateOrProvinceName, NID_localityName, NID_domainComponent, NID_serialNumber}) {
    if (type == in_lower_case(OBJ_nid2sn(nid)) || type == in_lower_case(OBJ_nid2ln(nid)))
      return nid;
  }
  return mistyped(without_blanks(typed), "is none of CN, O, OU, C, ST, L, DC and serialNumber");
}

// They tell of the old CA and its software, and nothing of the holder. The numbers are those of
// Microsoft's template name, template and copy of the usages, and of step-ca's provisioner.
constexpr auto hints = std::to_array<std::string_view>(
    {"authorityInfoAccess", "issuerAltName", "freshestCRL", "nsComment", "ct_precert_scts",
     "1.3.6.1.4.1.311.20.2", "1.3.6.1.4.1.311.21.7", "ms-cert-templ", "1.3.6.1.4.1.311.21.10",
     "ms-app-policies", "1.3.6.1.4.1.37476.9000.64.1"});

Result<Leaf> succeeding_leaf(Holder holder, const DeclaredFields& fields, const Validity& validity,
                             const Changes& changes) {
  const std::optional<Usages> usages = changes.usages ? changes.usages : fields.usages;
  const auto is_usage = [](const std::string& description) {
    return description.starts_with("the usage ");
  };
  if (!usages && std::ranges::any_of(fields.lost, is_usage))
    return fail(Code::usage,
                "the certificate's extended key usage has neither serverAuth nor clientAuth; "
                "choose one with --usage");
  Leaf leaf{std::move(holder), fields.names, validity, usages.value_or(Usages::both)};
  // A server without names was known by its common name, which today's verifiers don't read.
  const bool has_names = has_name_of(leaf, NameType::host) ||
                         has_name_of(leaf, NameType::address) || has_name_of(leaf, NameType::uri);
  const std::optional<Name> host = name_in_common_name(leaf);
  if (has_server(leaf.usages) && !has_names && host &&
      std::ranges::count(changes.dropped, text(*host)) == 0 &&
      (usages || looks_like_host(leaf.holder.common_name())))
    leaf.names.push_back(*host);
  return leaf;
}

// Adds to `declared_fields.lost` what an issuing CA of ours can't do.
Result<IssuingCa> succeeding_ca(Holder holder, X509* old, DeclaredFields& fields,
                                const Validity& validity, const Changes& changes) {
  QUORATE_TRY(Constraints constraints, constraints_of(old));
  if (constraints.scope.empty())
    return fail(Code::usage,
                "it is a CA without name constraints, which can't be renewed: request a new "
                "certificate with --issuing and "
                "--scope");
  std::erase(fields.other_extensions, "nameConstraints");
  for (const Name& name : fields.names) fields.lost.push_back(text(name));
  const std::string client_usage = "the usage clientAuth";
  const long path_length = X509_get_pathlen(old);  // negative if there is no limit
  const bool stays_mutual = fields.usages == Usages::both && path_length == 1 &&
                            std::ranges::count(changes.dropped, client_usage) == 0;
  const Usages usages = changes.usages.value_or(stays_mutual ? Usages::both : Usages::server);
  if (!changes.usages && fields.usages != usages) fields.lost.push_back(client_usage);
  if (path_length < 0 || path_length > (has_client(usages) ? 1 : 0))
    fields.lost.emplace_back("CAs below it");
  return IssuingCa{std::move(holder), std::move(constraints.scope), validity, usages};
}

// Each once, in the order in which they first stand.
Result<std::vector<Name>> typed_names(const std::vector<std::string>& typed) {
  std::vector<Name> names;
  for (const std::string& argument : typed) {
    QUORATE_TRY(Name name, typed_name(argument));
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

}  // namespace

Result<Csr> read_csr(ByteView file) {
  if (auto other = encoding::wrong_file(text_of(file), encoding::FileType::csr))
    return fail(Code::usage, *std::move(other));
  const Result<Bytes> der = csr_in(file);
  if (!der) return fail(Code::usage, der.error().message);
  Result<Csr> csr = decode_csr(*der);
  if (!csr) return fail(Code::usage, csr.error().message);
  return csr;
}

Result<Applicant> applicant_for(const std::optional<Csr>& csr, const CertificateOptions& options) {
  Applicant out;
  out.holder.subject = options.subject.value_or(options.parts);
  out.has_exact_subject = options.subject || options.keeps_subject;
  out.names = options.names;
  out.usages = options.usages;
  out.scope = options.scope;
  if (csr) QUORATE_CHECK(take_csr(*csr, options, out));
  if (!options.common_name.empty()) {
    set_common_name(out.holder.subject, options.common_name);
    out.may_omit_common_name = false;
  }
  out.names.insert(out.names.end(), options.more_names.begin(), options.more_names.end());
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
      return fail(Code::usage,
                  "a server certificate needs a host name or an IP address: --name gives one");
    Result<Name> host = typed_name(common_name);
    if (!host)
      return fail(Code::usage, host.error().message +
                                   "; the common name was used as the server's host name: set one "
                                   "with --name, or use --usage client for a client certificate");
    leaf.names.push_back(*std::move(host));
  }
  if (!has_server(leaf.usages) && common_name.empty() && !has(NameType::uri) && !has(NameType::upn))
    return fail(Code::usage,
                "the requested certificate names nobody: identify a client with --common-name, "
                "--uri or --upn, or a "
                "server with --name and without --usage client");
  if (!applicant.has_exact_subject)
    set_common_name(leaf.holder.subject, fitted_common_name(applicant, leaf));
  return leaf;
}

Result<Name> typed_name(std::string_view typed) {
  const std::string_view whole = without_blanks(typed);
  const std::string prefix = in_lower_case(whole.substr(0, 4));
  // Peers compare these two as they stand, so they are not tidied.
  std::string plain =
      (prefix == "uri:" ? "URI:" : "UPN:") + std::string(whole.substr(prefix.size()));
  if (prefix != "uri:" && prefix != "upn:") {
    QUORATE_TRY(plain, plain_form(typed));
  }
  Result<Name> name = parse_name(plain);
  if (!name) return fail(Code::usage, name.error().message);
  return name;
}

Result<Scope> typed_scope(const std::vector<std::string>& typed) {
  Scope scope;
  for (const std::string& argument : typed) {
    QUORATE_TRY(const std::string plain, plain_form(argument));
    if (plain == "any" && typed.size() == 1) return scope;
    if (plain == "any")
      return mistyped(argument, "allows every name, and can't be combined with other scopes");
    if (plain.starts_with("*.") || plain.starts_with('.'))
      return mistyped(argument, "is not a scope: write " +
                                    printable(plain.substr(plain.find('.') + 1)) +
                                    ", which covers that host and all below it");
    const Result<Base> base = parse_base(plain);
    if (!base) return fail(Code::usage, base.error().message);
    if (std::ranges::count(scope, *base) == 0) scope.push_back(*base);
  }
  return scope;
}

Result<Attributes> typed_attributes(std::string_view typed) {
  Attributes out;
  if (without_blanks(typed) == "/") return out;
  QUORATE_TRY(const TypedParts parts, typed_parts(typed, "C=DE, O=Example, CN=alice"));
  for (const auto& [called, value] : parts) {
    const Result<int> long_name = attribute_type(called);
    const auto type = attribute_type_called(long_name ? OBJ_nid2sn(*long_name) : called);
    if (!type) return mistyped(called, "is none of " + attribute_names());
    out.push_back({*type, value});
  }
  if (const Status form = check_form(out); !form) return fail(Code::usage, form.error().message);
  return out;
}

Result<Bytes> typed_subject(std::string_view typed) {
  const ErrorQueueEmptied emptied;
  QUORATE_TRY(const TypedParts parts, typed_parts(typed, "O=Example, CN=Example TLS Root 1"));
  const Owned<X509_NAME, X509_NAME_free> name(X509_NAME_new());
  for (const auto& [called, value] : parts) {
    QUORATE_TRY(const int type, attribute_type(called));
    if (type == NID_countryName &&
        (value.size() != 2 ||
         value.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") != std::string::npos))
      return mistyped(value, "is not a country: C has two capitals, as in C=DE");
    if (X509_NAME_add_entry_by_NID(name.get(), type, MBSTRING_UTF8, bytes_of(value).data(),
                                   static_cast<int>(value.size()), -1, 0) != 1)
      return mistyped(value, std::string("is not a valid ") + OBJ_nid2sn(type) +
                                 ": write 1 to 64 characters, in UTF-8");
  }
  return encoded<i2d_X509_NAME>(name.get());
}

Result<Successor> successor_of(ByteView certificate, const Validity& validity,
                               const Changes& changes) {
  const ErrorQueueEmptied errors;
  Result<DeclaredFields> fields = read_fields(certificate);
  if (!fields) return fail(Code::usage, fields.error().message);
  const auto old = decoded<X509, d2i_X509, X509_free>(certificate);
  if (!old) return fail(Code::usage, "OpenSSL can't parse the certificate to be renewed");
  const Result<ssh::PublicKey> key = key_in(X509_get_X509_PUBKEY(old.get()));
  if (!key) return fail(Code::usage, key.error().message);

  Successor out;
  const auto drops = [&](const std::string& description) {
    const bool is_dropped = std::ranges::count(changes.dropped, description) > 0;
    if (is_dropped) out.left_out.push_back(description);
    return is_dropped;
  };
  std::erase_if(fields->subject,
                [&](const Attribute& attribute) { return drops(text(attribute)); });
  std::erase_if(fields->names, [&](const Name& name) { return drops(text(name)); });
  Holder holder{key->blob(), fields->subject};
  if (fields->is_ca) {
    QUORATE_TRY(out.body, succeeding_ca(std::move(holder), old.get(), *fields, validity, changes));
  } else {
    QUORATE_TRY(out.body, succeeding_leaf(std::move(holder), *fields, validity, changes));
  }
  out.lost = fields->lost;
  for (const std::string& extension : fields->other_extensions)
    (std::ranges::count(hints, extension) > 0 ? out.left_out : out.lost).push_back(extension);
  std::erase_if(out.lost, drops);
  return out;
}

}  // namespace quorate::x509

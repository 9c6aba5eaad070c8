#include "node/acme/challenge_responses.h"

#include <algorithm>

#include "crypto/base/base64url.h"
#include "crypto/base/plant.h"
#include "node/acme/caa.h"
#include "platform/text/strings.h"
#include "proto/acme/order.h"

namespace quorate::validation {
namespace {

std::string proof_of(const Task& task) { return task.token + "." + task.thumbprint; }
ByteArray<32> digest_of(const Task& task) { return acme::proof_digest(proof_of(task)); }

// Without what editors, shells and DNS consoles put around it. A proof has none of these
// characters.
std::string bare_proof(std::string_view text) {
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n\""), text.size()));
  return std::string(text.substr(0, text.find_last_not_of(" \t\r\n\"=") + 1));
}

bool is_the_name(const x509::Name& name, const prober::AltName& presented) {
  if (presented.tag != static_cast<std::uint8_t>(name.type)) return false;
  if (name.type == x509::NameType::address) return presented.value == name.value;
  return in_lower_case(text_of(presented.value)) == text_of(name.value);
}

// Without a port. An IPv6 address stands in brackets, and nothing else does.
std::optional<x509::Name> host_of_url(std::string_view text) {
  const bool has_brackets = text.starts_with('[') && text.ends_with(']');
  if (has_brackets) text = text.substr(1, text.size() - 2);
  if (!is_made_of(text, Letters::lower_case, has_brackets ? ":." : "-_.")) return std::nullopt;
  const Result<x509::Name> name = x509::parse_name(text);
  if (!name || has_brackets != (name->type == x509::NameType::address && name->value.size() == 16))
    return std::nullopt;
  return *name;
}

}  // namespace

Status check_page(const Task& task, const prober::Page& page, const std::string& from) {
  const auto absent = [&from](const std::string& detail) {
    return fail(Code::proof_absent, from + " answered " + detail);
  };
  if (page.status != 200) return absent(std::to_string(page.status));
  const std::string body = bare_proof(page.body);
  if (body == proof_of(task)) return Done{};
  if (body.starts_with(task.token + ".")) {
    if (QUORATE_PLANTED(proof_by_prefix)) return Done{};
    const std::string other = body.substr(task.token.size() + 1);
    if (const Result<Bytes> hash = from_base64url(other); hash && hash->size() == 32)
      return absent("with the proof of another account, " + other);
  }
  return absent("200 with " + std::to_string(page.body.size()) + " bytes that are not the proof");
}

Status check_texts(const Task& task, const prober::Texts& texts, const std::string& owner) {
  const bool is_persistent = task.method == acme::Method::dns_persist_01;
  const std::string digest = to_base64url(digest_of(task));
  const auto proves = [&](const std::string& record) {
    return is_persistent ? is_persistent_proof(task, record) : bare_proof(record) == digest;
  };
  if (std::ranges::any_of(texts.records, proves)) return Done{};
  const std::size_t count = texts.records.size();
  if (count == 0) return fail(Code::proof_absent, owner + " has no TXT record");
  return fail(Code::proof_absent,
              owner + " has " + std::to_string(count) +
                  (count == 1 ? " TXT record, which is not" : " TXT records, and none is") +
                  " the value that this challenge requires");
}

Status check_presented(const Task& task, const prober::Presented& presented,
                       const std::string& from) {
  const auto absent = [&from](const std::string& detail) {
    return fail(Code::proof_absent, from + " presented a certificate " + detail);
  };
  if (presented.alpn != "acme-tls/1")
    return fail(Code::proof_absent, from + " did not negotiate the ALPN protocol acme-tls/1");
  if (presented.names.size() != 1)
    return absent("with " + std::to_string(presented.names.size()) + " names instead of one");
  if (!is_the_name(task.name, presented.names.front())) return absent("for another name");
  if (!presented.extension) return absent("without the ACME extension");
  if (!presented.extension->is_critical) return absent("whose ACME extension is not critical");
  Bytes octet_string{0x04, 32};
  append(octet_string, digest_of(task));
  if (presented.extension->value != octet_string)
    return absent("whose ACME extension is not the proof's digest");
  return Done{};
}

bool is_redirect(std::uint16_t status) {
  return (status >= 301 && status <= 303) || status == 307 || status == 308;
}

Result<Target> follow(const Task& task, const Target& from, std::string_view location) {
  const auto refuse = [](const char* where) { return fail(Code::address_not_allowed, where); };
  const bool is_unchecked = QUORATE_PLANTED(redirect_unchecked);
  Target to = from;
  const std::string scheme = in_lower_case(location.substr(0, location.find('/')));
  if (!scheme.empty() && scheme != "http:" && scheme != "https:")
    return refuse("to something other than an http or https URL");
  if (!scheme.empty()) to.is_tls = scheme == "https:";
  location.remove_prefix(scheme.size());

  if (location.starts_with("//")) {
    location.remove_prefix(2);
    std::string authority = in_lower_case(location.substr(0, location.find('/')));
    location.remove_prefix(authority.size());
    if (authority.find('@') != authority.npos)
      return refuse("to a URL with a user name (user@host)");
    const std::size_t colon = authority.rfind(':');
    to.port = colon == authority.npos ? std::nullopt
                                      : whole_number<std::uint16_t>(authority.substr(colon + 1));
    if (to.port) authority.erase(colon);
    if (to.port == (to.is_tls ? 443 : 80)) to.port.reset();
    std::optional<x509::Name> host = host_of_url(authority);
    if (!host) return refuse("to a URL without a proper host");
    to.host = *std::move(host);
  } else if (!scheme.empty()) {
    return refuse("to a URL without a host");
  }

  if (is_unchecked && location.starts_with('/') && location.size() < 256 &&
      is_made_of(location, Letters::any_case, "/._-"))
    to.path = location;
  if (location != to.path)
    return refuse("to another path, or with a query; a redirect must keep the challenge path");
  if (!is_unchecked && to.host != task.name && !task.scope.empty() &&
      !x509::covers(task.scope, to.host))
    return refuse("to a host outside the root's scope");
  return to;
}

}  // namespace quorate::validation

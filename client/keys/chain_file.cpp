#include "client/keys/chain_file.h"

#include <algorithm>

#include "proto/x509/read.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {

namespace {

bool is_for_key(ByteView der, const ssh::PublicKey& key) {
  const Result<Certificate> read = read_certificate(der);
  return read && read->key == key;
}

std::string name_on(ByteView der) {
  const Result<Certificate> read = read_certificate(der);
  return read ? subject_text(read->subject) : "";
}

// Takes the next certificate off `rest`, if only white space stands before it.
std::optional<Bytes> take_next_certificate(std::string_view& rest) {
  constexpr std::string_view last_line = "-----END CERTIFICATE-----";
  const std::size_t begin = rest.find_first_not_of(" \t\r\n");
  const std::size_t end = rest.find(last_line);
  if (end == std::string_view::npos || !rest.substr(begin).starts_with("-----BEGIN CERTIFICATE-"))
    return std::nullopt;
  auto one = documents_in(certificate_label, bytes_of(rest.substr(0, end + last_line.size())));
  if (!one || one->size() != 1) return std::nullopt;
  rest.remove_prefix(end + last_line.size());
  return std::move(one->front());
}

}  // namespace

Result<Chain> ordered_chain(std::vector<Bytes> certificates,
                            const std::optional<ssh::PublicKey>& key) {
  std::vector<Bytes> left;
  for (Bytes& der : certificates) {
    if (std::ranges::count(left, der) == 0) left.push_back(std::move(der));
    if (left.size() > chain_length_limit) break;
  }
  if (const Status form = check_form(Chain{left}); !form)
    return fail(Code::usage, form.error().message);
  auto next = std::ranges::find_if(left, [&](const Bytes& der) {
    if (key) return is_for_key(der, *key);
    return std::ranges::none_of(
        left, [&](const Bytes& other) { return other != der && is_issued_by(other, der); });
  });
  if (next == left.end())
    return fail(Code::usage, key ? "no certificate there is for the root's key"
                                 : "it holds several certificates of one CA: give the newest");
  Chain chain;
  while (next != left.end()) {
    chain.certificates.push_back(std::move(*next));
    left.erase(next);
    const Bytes& last = chain.certificates.back();
    if (is_self_signed(last)) break;
    next = std::ranges::find_if(left, [&](const Bytes& der) { return is_issued_by(last, der); });
  }
  if (left.empty()) return chain;
  return fail(Code::usage, "the certificate of " + name_on(left.front()) +
                               " is no part of the chain of " +
                               name_on(chain.certificates.front()) +
                               ": give that CA's certificate and those above it, one for each CA");
}

std::string pem_of(const std::vector<Bytes>& certificates) {
  std::string all;
  for (const Bytes& der : certificates) all += pem(certificate_label, der);
  return all;
}

std::vector<Bytes> certificates_behind(std::string_view rest) {
  std::vector<Bytes> all;
  while (std::optional<Bytes> one = take_next_certificate(rest)) all.push_back(*std::move(one));
  return all;
}

std::string with_chain(std::string_view rest, const std::vector<Bytes>& sent,
                       const ssh::PublicKey& root) {
  if (sent.empty()) return std::string(rest);
  std::vector<Bytes> written = sent;
  std::vector<Bytes> replaced;
  while (std::optional<Bytes> one = take_next_certificate(rest)) {
    const auto is_below = [&](const Bytes& der) { return is_issued_by(der, *one); };
    const bool is_replaced = is_for_key(*one, root) || std::ranges::count(sent, *one) > 0 ||
                             (!is_self_signed(*one) && std::ranges::any_of(replaced, is_below) &&
                              !is_issued_by(sent.back(), *one));
    (is_replaced ? replaced : written).push_back(*std::move(one));
  }
  std::string all = "\n" + pem_of(written);
  all.pop_back();  // `rest` has the end of the last line
  return all + std::string(rest);
}

std::string without_chain(std::string_view rest, const ssh::PublicKey& root) {
  std::vector<Bytes> kept;
  std::vector<Bytes> removed;
  while (std::optional<Bytes> one = take_next_certificate(rest)) {
    const auto is_below = [&](const Bytes& der) { return is_issued_by(der, *one); };
    const bool goes =
        !is_self_signed(*one) && (is_for_key(*one, root) || std::ranges::any_of(removed, is_below));
    (goes ? removed : kept).push_back(*std::move(one));
  }
  std::string all = "\n" + pem_of(kept);
  all.pop_back();  // `rest` has the end of the last line
  return all + std::string(rest);
}

}  // namespace quorate::x509

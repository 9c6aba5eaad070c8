#include "proto/encoding/labelled.h"

#include "proto/encoding/sha256.h"

namespace quorate::encoding {
namespace {

constexpr std::string_view prefix{"\0quorate/v1/", 12};
constexpr std::string_view end_of_label{"\0", 1};

Bytes labelled(std::string_view label, ByteView body) {
  Bytes message;
  message.reserve(prefix.size() + label.size() + 1 + body.size());
  append(message, bytes_of(prefix));
  append(message, bytes_of(label));
  append(message, bytes_of(end_of_label));
  append(message, body);
  return message;
}

}  // namespace

Hash hash(std::string_view label, std::initializer_list<ByteView> parts) {
  return sha256({bytes_of(prefix), bytes_of(label), bytes_of(end_of_label)}, parts);
}

Hash document(ByteView to_be_signed) { return hash("tbs", to_be_signed); }

ed25519::Signature sign(const ed25519::SigningKey& identity, std::string_view label,
                        ByteView body) {
  return identity.sign(labelled(label, body));
}

bool verifies(const ed25519::Point& identity, std::string_view label, ByteView body,
              ByteView signature) {
  return ed25519::verifies(identity, labelled(label, body), signature);
}

}  // namespace quorate::encoding

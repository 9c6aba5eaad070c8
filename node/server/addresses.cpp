#include "node/server/addresses.h"

#include "crypto/base/printable.h"
#include "platform/text/address.h"

namespace quorate::node {

Result<settings::Address> address_in(const char* option, const std::string& text) {
  auto address = settings::parse_address(text);
  if (!address) {
    return fail(Code::configuration,
                std::string(option) + " " + printable(text) + ": " + address.error().message);
  }
  return address;
}

Result<settings::Address> reachable_address(const std::string& text) {
  QUORATE_TRY(settings::Address address, address_in("--address", text));
  if (!address.is_every_address()) return address;
  return fail(Code::configuration,
              "--address " + address.text() +
                  ": clients can't connect to this address; expected the name or address"
                  " by which clients know this machine");
}

Status settle_addresses(InitOptions& options) {
  QUORATE_TRY(const settings::Address listen, address_in("--listen", options.listen));
  options.listen = listen.text();
  if (options.address.empty()) {
    if (!listen.is_every_address()) options.address = options.listen;
    return Done{};
  }
  QUORATE_TRY(const settings::Address address, reachable_address(options.address));
  options.address = address.text();
  return Done{};
}

}  // namespace quorate::node

// Gets one ID token from the identity provider, with the person's help.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <variant>

#include "client/operations/base/client.h"
#include "proto/oidc/discovery.h"
#include "proto/wire/details.h"

namespace quorate::operations {

// The redirect URI that the provider must know is http://127.0.0.1:PORT/callback.
inline constexpr std::uint16_t default_login_port = 8357;

enum class LoginFlow {
  browser,  // on this machine; it comes back to a port of loopback (RFC 8252)
  device,   // the person types a code on another device (RFC 8628)
  paste,    // the person opens a link on another device, and pastes the address at which it ends
};

// Reads one line that the person types.
using ReadLine = std::function<CommandResult<std::string>()>;

struct ProviderAccess {
  std::string ca_file;        // empty: the system's CAs
  std::string client_secret;  // empty for a public client
  std::uint16_t port = default_login_port;
};

// Whether $BROWSER or a desktop says that a browser can be opened here.
bool has_browser();

// One way does not lead to this provider, and another may.
struct UnavailableFlow {
  Error why;
  bool is_lasting = false;  // it need not be tried next time
};
using TokenOrClosed = std::variant<std::string, UnavailableFlow>;

class ProviderTrip {
 public:
  // Fetches the provider's discovery document. `observer` must outlive the trip.
  static CommandResult<ProviderTrip> open(wire::Login offer, ProviderAccess access,
                                          const Observer& observer);

  bool has_device_flow() const { return !endpoints_.device.empty(); }

  // The ID token, unverified. By LoginFlow::device it may lack the nonce. Each way waits ten
  // minutes at most, except for the line that is to be pasted.
  CommandResult<TokenOrClosed> token(LoginFlow method, const std::string& nonce,
                                     const ReadLine& read_line) const;

 private:
  ProviderTrip(wire::Login offer, ProviderAccess access, oidc::Endpoints endpoints,
               const Observer& observer);
  struct Flow;

  CommandResult<TokenOrClosed> by_browser(Flow& flow) const;
  CommandResult<TokenOrClosed> by_device(const Flow& flow) const;
  CommandResult<TokenOrClosed> by_paste(const Flow& flow, const ReadLine& read_line) const;
  CommandResult<TokenOrClosed> exchange(const Flow& flow, const std::string& query) const;

  wire::Login offer_;
  ProviderAccess access_;
  oidc::Endpoints endpoints_;
  const Observer* observer_;
};

}  // namespace quorate::operations

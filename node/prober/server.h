// Takes probes from a listening socket, and answers them.
//
// A connection carries one probe and its answer (proto/acme/probe.h), each as a blob:
//
//   endpoint   blob address (4 or 16 bytes) ‖ u16 port
//   probe      u8 version=1 ‖ u32 timeout in ms (1 to 10,000) ‖ u8 kind ‖ ...
//     1 query      text name ‖ u16 type (A, AAAA, TXT, CAA) ‖ list(endpoint resolver)
//                  ‖ list(text zone ‖ list(endpoint)) ‖ blob anchors ‖ list(text unsigned zone)
//                  ‖ list(text network that no query may go to)
//     2 GET        endpoint ‖ u8 TLS (0, 1) ‖ text host ‖ text path
//     3 handshake  endpoint ‖ text server name
//   answer     u8 kind ‖ ...
//     1 failure    u8 why
//     2 addresses  list(blob address)
//     3 TXT        list(blob joined strings)
//     4 CAA        list(u8 flags ‖ blob tag ‖ blob value)
//     5 page       u16 status ‖ blob Location ‖ blob body (only with status 200)
//     6 handshake  blob ALPN ‖ list(u8 tag ‖ blob name)
//                  ‖ u8 extension (0 none, 1 there, 2 critical) ‖ blob its value, unless 0
//
// A list in an answer has at most 1,024 items. The failures are 1 DNS failed, 2 bogus, 3 not
// connected, 4 timeout, 5 closed early, 6 TLS failed, 7 malformed, 8 header too long, 9 too large,
// and 10 the prober's own fault. It makes at most one probe for every 32 files that it may open.

#pragma once

#include "crypto/base/result.h"

namespace quorate::prober {

// Prepares the libraries, and starts threads that serve until the process ends: one for each probe
// under way, and 256 at most. Further connections wait in the socket's queue. Call it once, while
// the process has one thread. The socket stays open from then on. Fails with `io`.
Status serve(int listening);

}  // namespace quorate::prober

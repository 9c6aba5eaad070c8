// The names of the wire's messages, for headers that only pass them on. Protobuf's own headers cost
// every file that sees them seconds of compile time.

#pragma once

namespace quorate::wire::v1 {
class AccessTerms;
class Answer;
class Ask;
class Description;
class Details;
class Fault;
class Health;
class Letters;
}  // namespace quorate::wire::v1

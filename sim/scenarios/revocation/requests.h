// The statements that people ask the roots to sign.

#pragma once

#include "sim/scenarios/revocation/quorum.h"

namespace quorate::sim::lists {

inline constexpr std::uint64_t certificate_life_s = 20 * day_s;

// It begins now, and lasts an hour.
statement::Statement new_statement(Quorum& quorum, const EpochRecord& root, statement::Kind kind,
                                   statement::Body body);
statement::Statement certificate_statement(Quorum& quorum, const EpochRecord& root);
// A list of one file, whose hash is 64 times `digit`.
statement::Statement release_statement(Quorum& quorum, const EpochRecord& root,
                                       const std::string& file, char digit);
// Under the profile that `who` has for this root.
statement::Statement list_statement(Quorum& quorum, const EpochRecord& root, const std::string& who,
                                    Bytes payload);

Bytes request_of(const Person& who, const statement::Statement& asked);

}  // namespace quorate::sim::lists

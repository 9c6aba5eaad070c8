// Everything that may go wrong: the one table of codes, name and number. A new code is a row here,
// and from 100 on a line in docs/protocol/README.md, which lists them for other implementations. Names and
// numbers are stable, and a number is never reused.
//
// code.h and code.cpp include it, each with its own QUORATE_CODE(name, number).

// Cryptography: what a caller of crypto/ may meet.
QUORATE_CODE(wrong_participants, 1)   // too few, too many, repeated, unsorted, or not members
QUORATE_CODE(unknown_participant, 2)  // an identifier outside 1..65535 or outside the set
QUORATE_CODE(wrong_epoch, 3)          // shares and packages of different epochs do not combine
QUORATE_CODE(commitment_mismatch, 4)  // the package lacks the commitment of this nonce
QUORATE_CODE(partial_invalid, 5)      // a partial signature that does not verify
QUORATE_CODE(identity_reached, 6)     // a sum of points that came out as the identity
QUORATE_CODE(proof_invalid, 7)        // a proof of possession that does not verify
QUORATE_CODE(share_invalid, 8)        // a dealt share that does not fit its dealer's commitments
QUORATE_CODE(envelope_invalid, 9)     // a sealed share that does not open
QUORATE_CODE(threshold_invalid, 10)   // not 2 <= t <= n <= 64

// Clients and programs.
QUORATE_CODE(too_few_nodes, 20)     // the threshold is out of reach
QUORATE_CODE(timed_out, 21)
QUORATE_CODE(unreachable, 22)       // nobody answers at that address, or the channel broke
QUORATE_CODE(not_pinned, 23)        // the peer has another key than the roster or node.toml says
QUORATE_CODE(configuration, 24)     // in a file that a person wrote; the message names the line
QUORATE_CODE(usage, 25)
QUORATE_CODE(io, 26)                // a file or the database could not be read or written
QUORATE_CODE(tool_failed, 27)       // a program that we called (ssh-keygen) failed
QUORATE_CODE(internal, 28)
QUORATE_CODE(equivocation, 29)      // one node said two things
QUORATE_CODE(receipt_invalid, 30)   // a receipt is missing, or leads not to the ledger it names
QUORATE_CODE(provider_pending, 31)  // a node fetches a provider's keys, and judges again then
QUORATE_CODE(ledger_rewritten, 32)  // a ledger other than its last checkpoint vouches for

// Custody: the states of a token that are not `ready`, and what a sealed blob may say.
QUORATE_CODE(token_absent, 40)
QUORATE_CODE(token_wrong, 41)
QUORATE_CODE(pin_missing, 42)
QUORATE_CODE(pin_refused, 43)
QUORATE_CODE(pin_locked, 44)
QUORATE_CODE(key_missing, 45)
QUORATE_CODE(token_suspect, 46)
QUORATE_CODE(blob_damaged, 47)
QUORATE_CODE(token_busy, 48)
QUORATE_CODE(nonce_spent, 49)  // the nonce pair is not in the pool: used, dropped, or never ours

// 1xx: form and time of a request.
QUORATE_CODE(malformed, 100)
QUORATE_CODE(too_large, 101)
QUORATE_CODE(unknown_kind, 102)
QUORATE_CODE(unknown_root, 103)
QUORATE_CODE(not_yet, 104)
QUORATE_CODE(expired, 105)
QUORATE_CODE(life, 106)
QUORATE_CODE(serial_taken, 107)

// 2xx: evidence.
QUORATE_CODE(evidence_missing, 200)
QUORATE_CODE(evidence_malformed, 201)
QUORATE_CODE(signature_invalid, 202)
QUORATE_CODE(key_unknown, 203)
QUORATE_CODE(namespace_wrong, 204)
QUORATE_CODE(touch_required, 205)
QUORATE_CODE(requesters_differ, 206)
QUORATE_CODE(token_invalid, 210)
QUORATE_CODE(token_issuer, 211)
QUORATE_CODE(token_audience, 212)
QUORATE_CODE(token_expired, 213)
QUORATE_CODE(token_nonce, 214)
QUORATE_CODE(token_key_unknown, 215)
QUORATE_CODE(provider_unavailable, 216)
QUORATE_CODE(order_invalid, 217)
QUORATE_CODE(control_unproven, 218)
QUORATE_CODE(approval_missing, 220)
QUORATE_CODE(approval_expired, 221)
QUORATE_CODE(approval_other_request, 222)
QUORATE_CODE(approval_by_requester, 223)
QUORATE_CODE(subject_is_ca_key, 230)
QUORATE_CODE(revoked, 231)

// 3xx: policy.
QUORATE_CODE(requester_not_allowed, 300)
QUORATE_CODE(profile_unknown, 301)
QUORATE_CODE(principal_not_allowed, 302)
QUORATE_CODE(validity_not_allowed, 303)
QUORATE_CODE(key_not_allowed, 304)
QUORATE_CODE(option_not_allowed, 305)
QUORATE_CODE(namespace_not_allowed, 306)
QUORATE_CODE(rate_limited, 307)
QUORATE_CODE(outside_hours, 308)
QUORATE_CODE(key_id_not_allowed, 309)
QUORATE_CODE(field_not_allowed, 310)
QUORATE_CODE(name_not_allowed, 311)
QUORATE_CODE(caa_forbids, 312)
QUORATE_CODE(address_not_allowed, 313)
QUORATE_CODE(proof_absent, 314)
QUORATE_CODE(administrator_needed, 320)
QUORATE_CODE(list_full, 321)
QUORATE_CODE(note_invalid, 322)

// 4xx: the node's state, not the request. Never in the ledger.
QUORATE_CODE(nonce_unknown, 400)
QUORATE_CODE(epoch_ahead, 401)
QUORATE_CODE(epoch_behind, 402)
QUORATE_CODE(too_many_sessions, 403)
QUORATE_CODE(busy, 404)
QUORATE_CODE(custody_unavailable, 405)
QUORATE_CODE(ledger_unavailable, 406)
QUORATE_CODE(share_missing, 407)
QUORATE_CODE(rolled_back, 408)
QUORATE_CODE(root_retired, 409)
QUORATE_CODE(commitments_malformed, 410)
QUORATE_CODE(stopping, 411)
QUORATE_CODE(clock_behind, 412)
QUORATE_CODE(dns_failed, 414)
QUORATE_CODE(connection_failed, 415)
QUORATE_CODE(prober_unavailable, 416)
QUORATE_CODE(handover_pending, 420)
QUORATE_CODE(batch_missing, 421)
QUORATE_CODE(part_gone, 422)

// 5xx: ceremonies.
QUORATE_CODE(administrators_missing, 500)
QUORATE_CODE(operator_missing, 501)
QUORATE_CODE(base_differs, 502)
QUORATE_CODE(epoch_used, 503)
QUORATE_CODE(message_differs, 504)
QUORATE_CODE(ceremony_unknown, 505)
QUORATE_CODE(ceremony_ended, 506)
QUORATE_CODE(not_a_member, 507)
QUORATE_CODE(root_exists, 508)
QUORATE_CODE(guilty, 509)
QUORATE_CODE(outside_window, 510)
QUORATE_CODE(limits, 511)
QUORATE_CODE(deal_invalid, 512)

#undef QUORATE_CODE

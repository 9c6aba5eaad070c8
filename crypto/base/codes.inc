// Everything that may go wrong: the one table of codes. Names and numbers are stable, and a number
// is never reused. Codes from 100 on travel between programs. Those from 400 to 499 are about the
// node's state, not the request, and are never in the ledger.
//
// script/docs makes docs/reference/codes.md of the `==` titles and of the comment above each entry.
// code.h and code.cpp include this file, each with its own QUORATE_CODE(name, number).

// == Cryptography

// The signers are too few, too many, repeated, unsorted, or not members.
// Remedy: Compare `--nodes` or `--members` with `quorate root show`.
QUORATE_CODE(wrong_participants, 1)
// A participant's number is outside 1..65535, or belongs to no member.
// Remedy: Compare it with `quorate root show --json`.
QUORATE_CODE(unknown_participant, 2)
// Shares or messages of different epochs were combined.
// Remedy: Run the command again.
QUORATE_CODE(wrong_epoch, 3)
// A signing session lacks this node's commitment.
// Remedy: Run the command again.
QUORATE_CODE(commitment_mismatch, 4)
// A partial signature does not verify.
// Remedy: Run `quorate blame list`, and tell that node's operator.
QUORATE_CODE(partial_invalid, 5)
// A sum of curve points came out as the identity.
// Remedy: Try again, and report a bug if it recurs.
QUORATE_CODE(identity_reached, 6)
// A proof of possession does not verify.
// Remedy: Have the sender's operator investigate before you try again.
QUORATE_CODE(proof_invalid, 7)
// A share does not fit its dealer's commitments.
// Remedy: Have the dealer's operator investigate before you try again.
QUORATE_CODE(share_invalid, 8)
// An encrypted share can't be decrypted.
// Remedy: Have the sender's operator investigate before you try again.
QUORATE_CODE(envelope_invalid, 9)
// The threshold is impossible.
// Remedy: Choose at least 2, and at most the number of members.
QUORATE_CODE(threshold_invalid, 10)

// == General errors

// Fewer nodes answered than are needed.
// Remedy: Run `quorate doctor`, and see docs/run/incidents.md.
QUORATE_CODE(too_few_nodes, 20)
// An answer did not come in time.
// Remedy: Check `quorate status`, or raise `--timeout`.
QUORATE_CODE(timed_out, 21)
// Nobody answers at that address, or the connection broke.
// Remedy: Start the node. Check the firewall, and the address in `quorate roster show`. If the node
// has moved, run `quorate roster add CARD`.
QUORATE_CODE(unreachable, 22)
// The nodes don't know this computer. Or a node or root has another key than your home expects.
// Remedy: If you are new, send the operators the card from `quorate join`. If a key differs, sign
// nothing until you know why.
QUORATE_CODE(not_pinned, 23)
// A configuration file has a mistake.
// Remedy: Correct the line that the message names.
QUORATE_CODE(configuration, 24)
// The command line has a mistake.
// Remedy: See the command's `--help`.
QUORATE_CODE(usage, 25)
// A file or database can't be read or written.
// Remedy: Check its path, its permissions and the free space.
QUORATE_CODE(io, 26)
// Another program, such as `ssh-keygen`, is missing or failed.
// Remedy: Install it, or fix the error that it printed.
QUORATE_CODE(tool_failed, 27)
// Quorate has a bug.
// Remedy: Report it with the command and its output.
QUORATE_CODE(internal, 28)
// Nodes contradict themselves or each other about a root, or two trust bundles have one version.
// Remedy: Keep the output, and ask the operators which is right.
QUORATE_CODE(equivocation, 29)
// A node did not prove that it recorded its decision.
// Remedy: Run `quorate audit pull`, and tell its operator.
QUORATE_CODE(receipt_invalid, 30)
// The node is fetching an identity provider's keys.
// Remedy: Wait. It then decides by itself.
QUORATE_CODE(provider_pending, 31)
// A ledger differs from what its node signed before. Somebody restored a backup, or is covering
// their tracks.
// Remedy: Don't trust that node. Run `quorate audit pull` to keep the proof, and see
// docs/run/incidents.md.
QUORATE_CODE(ledger_rewritten, 32)

// == HSMs and key files

// The node finds no PKCS#11 module, token or key folder. Status shows `absent`.
// Remedy: Reconnect the device, or correct `node.toml`; see docs/run/hsm.md.
QUORATE_CODE(token_absent, 40)
// The token has the right label and another serial number. Status shows `wrong-token`.
// Remedy: Connect the node's own token.
QUORATE_CODE(token_wrong, 41)
// The node has no PIN.
// Remedy: Set `pin_file`, or give the service the systemd credential `pin`.
QUORATE_CODE(pin_missing, 42)
// The PIN or passphrase is wrong.
// Remedy: Correct its file. The node does not try again until that changes.
QUORATE_CODE(pin_refused, 43)
// The token has locked its PIN.
// Remedy: Unlock it with the security officer's PIN.
QUORATE_CODE(pin_locked, 44)
// The token or key folder lacks one of the node's keys.
// Remedy: Connect the right token. If the key is lost, see docs/run/replace-a-node.md.
QUORATE_CODE(key_missing, 45)
// The token fails or answers too slowly. Status shows `suspect`.
// Remedy: Check the device. The node reconnects by itself.
QUORATE_CODE(token_suspect, 46)
// A stored share or key can't be decrypted.
// Remedy: For a share, run `quorate root repair ROOT --lost NODE`. Otherwise see
// docs/run/replace-a-node.md.
QUORATE_CODE(blob_damaged, 47)
// The token has no free session.
// Remedy: Check whether another program holds them all.
QUORATE_CODE(token_busy, 48)
// A signing nonce was used, dropped, or never this node's.
// Remedy: Run the command again.
QUORATE_CODE(nonce_spent, 49)

// == Refusals: form and time

// A request, file or node's answer does not decode, or a field has the wrong form.
// Remedy: Correct what the message names. If a node sent it, tell its operator.
QUORATE_CODE(malformed, 100)
// Something exceeds a limit.
// Remedy: Make it smaller; see docs/reference/limits.md.
QUORATE_CODE(too_large, 101)
// The node does not know this kind of request, or it does not fit the root's purpose.
// Remedy: Choose another `--root`, or upgrade the node.
QUORATE_CODE(unknown_kind, 102)
// The node has no such root, or knows it by another name.
// Remedy: Check `quorate root list`.
QUORATE_CODE(unknown_root, 103)
// The request begins in the future.
// Remedy: Compare the clocks with `quorate doctor`.
QUORATE_CODE(not_yet, 104)
// The request has expired. Or a gateway login was used before, began in another browser, or took
// over ten minutes.
// Remedy: Start again. If that fails, compare the clocks with `quorate doctor`.
QUORATE_CODE(expired, 105)
// The request itself stays valid for longer than allowed.
// Remedy: Request a shorter `--life`.
QUORATE_CODE(life, 106)
// Another request has this serial number.
// Remedy: Make a new request. If you chose the serial, choose another.
QUORATE_CODE(serial_taken, 107)

// == Refusals: identity and approvals

// Nothing proves who made the request.
// Remedy: Pass `--key` or `--token`.
QUORATE_CODE(evidence_missing, 200)
// A signature or token on the request has an unknown type or the wrong form.
// Remedy: Make the request again with `quorate`.
QUORATE_CODE(evidence_malformed, 201)
// A signature does not verify.
// Remedy: Make the request again. For a KRL, fetch it again together with its signature.
QUORATE_CODE(signature_invalid, 202)
// The node does not know the key that signed.
// Remedy: Choose another with `quorate defaults key=FILE`, or have each operator run `quorate-node
// admit DIR CARD --add`.
QUORATE_CODE(key_unknown, 203)
// An SSH signature was made for another purpose.
// Remedy: Sign the request or approval with `quorate`.
QUORATE_CODE(namespace_wrong, 204)
// A FIDO key was not touched, or did not ask for its PIN.
// Remedy: Use a key that requires what the policy demands.
QUORATE_CODE(touch_required, 205)
// The request's keys and tokens name different people.
// Remedy: Pass only your own `--key` and `--token`.
QUORATE_CODE(requesters_differ, 206)
// The ID token is malformed, exceeds 16,384 characters, brings its own key, or has a forbidden
// algorithm or wrong signature.
// Remedy: Pass the provider's ID token unchanged; see docs/use/identity-providers.md.
QUORATE_CODE(token_invalid, 210)
// The policy does not name the ID token's provider, or another provider answered the login.
// Remedy: Compare the token's `iss` with the issuer's `url` in the policy.
QUORATE_CODE(token_issuer, 211)
// The ID token is for another audience, or for several with the wrong `azp`.
// Remedy: Request it for the issuer's `audience` in the policy.
QUORATE_CODE(token_audience, 212)
// The ID token has expired, is not valid yet, or is older than `max_age`.
// Remedy: Get a new one. Check that the clocks agree within a minute.
QUORATE_CODE(token_expired, 213)
// The ID token was issued for another request or login.
// Remedy: Log in again, or use `--token-command`; see docs/use/identity-providers.md.
QUORATE_CODE(token_nonce, 214)
// The ID token's key is not among the provider's.
// Remedy: Get a new token. If nodes have a `keys_file`, their operators update it.
QUORATE_CODE(token_key_unknown, 215)
// The identity provider is down or slow, has an untrusted certificate, or sent an invalid answer.
// Remedy: Read the node's log, and check that its machine reaches the provider. After
// `invalid_grant`, log in again.
QUORATE_CODE(provider_unavailable, 216)
// This node did not accept the ACME order when it was opened, or the account key or CSR does not
// fit it.
// Remedy: Order again, with the same names as in the CSR.
QUORATE_CODE(order_invalid, 217)
// Too few nodes validated the ACME order, or this one did not.
// Remedy: Run `quorate-acme check`, and order again.
QUORATE_CODE(control_unproven, 218)
// The request needs more approvals. The reason says whose.
// Remedy: Add `--wait`, or run `quorate request sign ID` later; see docs/use/approve.md.
QUORATE_CODE(approval_missing, 220)
// An approval has expired.
// Remedy: Have the approver run `quorate approve ID` again.
QUORATE_CODE(approval_expired, 221)
// An approval is for another request or root.
// Remedy: Have this request approved.
QUORATE_CODE(approval_other_request, 222)
// You approved your own request.
// Remedy: Ask another approver.
QUORATE_CODE(approval_by_requester, 223)
// The key to be certified is the root's own.
// Remedy: Pass the user's or server's key.
QUORATE_CODE(subject_is_ca_key, 230)
// The person, key or request is revoked.
// Remedy: Check `quorate revoke --list`. After a mistake, see docs/use/revoke.md.
QUORATE_CODE(revoked, 231)

// == Refusals: policy

// No profile of this root names a group that you are in.
// Remedy: Have each operator run `quorate-node admit DIR NAME --group GROUP`. After a login, check
// the token's claims; a scope may be missing.
QUORATE_CODE(requester_not_allowed, 300)
// The profile does not exist, or several fit.
// Remedy: Name one with `--profile`.
QUORATE_CODE(profile_unknown, 301)
// The profile does not allow that SSH principal.
// Remedy: Pass `-n` with one that the message lists.
QUORATE_CODE(principal_not_allowed, 302)
// The validity is too long, is backdated, or ends before it begins.
// Remedy: Correct `-V`.
QUORATE_CODE(validity_not_allowed, 303)
// The key to be certified is invalid, or has a forbidden type or size.
// Remedy: Make a key that the profile allows.
QUORATE_CODE(key_not_allowed, 304)
// The profile does not allow an option or extension.
// Remedy: Leave it out, or have the operators allow it.
QUORATE_CODE(option_not_allowed, 305)
// The namespace is reserved, or not in the profile.
// Remedy: Pass another `--namespace`.
QUORATE_CODE(namespace_not_allowed, 306)
// A rate limit is used up.
// Remedy: Try again later, or have the operators raise it.
QUORATE_CODE(rate_limited, 307)
// The profile allows no requests at this time.
// Remedy: Try again during its hours.
QUORATE_CODE(outside_hours, 308)
// The profile requires another key id.
// Remedy: Pass that one with `-I`.
QUORATE_CODE(key_id_not_allowed, 309)
// The request breaks another rule, which the reason names.
// Remedy: Change that field, or have the operators change the profile; see
// docs/reference/policy.md.
QUORATE_CODE(field_not_allowed, 310)
// A name or subject is not allowed in this X.509 certificate.
// Remedy: Request names within both the profile and the root's scope.
QUORATE_CODE(name_not_allowed, 311)
// The name's CAA records do not allow this CA, ACME account or method, or lack an account that must
// be pinned.
// Remedy: Correct the records; see docs/use/acme.md.
QUORATE_CODE(caa_forbids, 312)
// ACME validation found no address within the node's `reach`, or a forbidden redirect.
// Remedy: Correct DNS or the redirect, or have the operators extend `reach`.
QUORATE_CODE(address_not_allowed, 313)
// ACME validation found no response to the challenge, or a wrong one.
// Remedy: Serve it at the address that the reason names, or wait for the DNS record to spread. Then
// order again.
QUORATE_CODE(proof_absent, 314)
// You are revoking an administrator, an operator or a root.
// Remedy: Add `--admin-key`.
QUORATE_CODE(administrator_needed, 320)
// The revocation list has no room for some entries, so those are not revoked.
// Remedy: `quorate revoke --renew --batch` moves X.509 certificates out of it. Then revoke again;
// see docs/use/revoke.md.
QUORATE_CODE(list_full, 321)
// Too few former members gave valid notes for the hand-over of a reshare.
// Remedy: Bring them back, and run the command again; see docs/run/roots.md.
QUORATE_CODE(note_invalid, 322)

// == Refusals: the node's state

// The node no longer has this signing nonce, as after a restart.
// Remedy: Run the command again.
QUORATE_CODE(nonce_unknown, 400)
// The root has newer shares than your client knows.
// Remedy: Get a current roster from an administrator, and run `quorate roster add --whole
// roster.toml`.
QUORATE_CODE(epoch_ahead, 401)
// The node missed the end of a ceremony.
// Remedy: Try again, since clients bring it up to date. If that fails, run `quorate doctor`.
QUORATE_CODE(epoch_behind, 402)
// The client has started signing this request too often.
// Remedy: Make a new request.
QUORATE_CODE(too_many_sessions, 403)
// The node or gateway is overloaded, or a replica can't serve now.
// Remedy: Try again. If it lasts, look for a fault in `quorate status`.
QUORATE_CODE(busy, 404)
// The node can't use its HSM.
// Remedy: `quorate status` and the node's log say why. The node recovers when the HSM is back.
QUORATE_CODE(custody_unavailable, 405)
// The node can't record its decision.
// Remedy: Free disk space, or fix the fault that `quorate status` names.
QUORATE_CODE(ledger_unavailable, 406)
// The node has lost its share.
// Remedy: Run `quorate root repair ROOT --lost NODE`.
QUORATE_CODE(share_missing, 407)
// The node runs on an old copy of its database.
// Remedy: Run `quorate root repair ROOT --lost NODE`. If the message names a replica, see
// `database_rolled_back` instead.
QUORATE_CODE(rolled_back, 408)
// The root is turned off, for good or for a drill.
// Remedy: Leave `--root` out to get its successor. If there is none, tell the administrator that
// you still use it.
QUORATE_CODE(root_retired, 409)
// The client sent an invalid list of commitments.
// Remedy: Report a bug in the client.
QUORATE_CODE(commitments_malformed, 410)
// The node is shutting down.
// Remedy: Try again when it is back.
QUORATE_CODE(stopping, 411)
// The node's clock is earlier than its last ledger record, or over a day behind the time up to
// which it has pruned.
// Remedy: Correct the clock. If it was ahead before, start the node once with `quorate-node run DIR
// --accept-clock`; see docs/run/incidents.md.
QUORATE_CODE(clock_behind, 412)
// ACME validation got no DNS answer, a bogus one, or no address.
// Remedy: Check the name's records, DNSSEC, and the resolvers in the node's `[validation]`.
QUORATE_CODE(dns_failed, 414)
// ACME validation could not connect to the host, or took over ten seconds.
// Remedy: Open the challenge's port to every node. Test with `quorate-acme check`.
QUORATE_CODE(connection_failed, 415)
// The node can't validate ACME challenges: its prober fails, or it has no `[validation]`.
// Remedy: Start `quorate-prober@NODE.socket` and read its log, or correct `node.toml`.
QUORATE_CODE(prober_unavailable, 416)
// After a reshare, the node signs nothing until it learns what is revoked, released or retired.
// Remedy: Run `quorate root handover ROOT`.
QUORATE_CODE(handover_pending, 420)
// The node lacks a batch of revoked certificates that the list names.
// Remedy: Run `quorate revoke --renew` in the home that made the batch.
QUORATE_CODE(batch_missing, 421)
// The node no longer has part of a hand-over.
// Remedy: Run `quorate root handover ROOT` again.
QUORATE_CODE(part_gone, 422)

// == Refusals: ceremonies

// Too few administrators signed, or your client lacks the role `operator`.
// Remedy: Pass `--admin-key` for each administrator. `quorate doctor` shows your roles.
QUORATE_CODE(administrators_missing, 500)
// The node's operator has not accepted the ceremony.
// Remedy: Have them run `quorate-node accept DIR CEREMONY --key KEY`. Then run your command again.
QUORATE_CODE(operator_missing, 501)
// The ceremony starts from another epoch than this node has.
// Remedy: Check `quorate status` for another ceremony, and try again.
QUORATE_CODE(base_differs, 502)
// The proposed epoch is not above those that the node has confirmed.
// Remedy: Let any other ceremony finish, and try again.
QUORATE_CODE(epoch_used, 503)
// A step was sent twice with different content.
// Remedy: Run the ceremony from one home only.
QUORATE_CODE(message_differs, 504)
// The node does not know this ceremony.
// Remedy: Check its id in `quorate status`, or start it again.
QUORATE_CODE(ceremony_unknown, 505)
// The ceremony is over.
// Remedy: Check its result with `quorate status` before you start another.
QUORATE_CODE(ceremony_ended, 506)
// The ceremony does not include this node.
// Remedy: Check `--members` and `--nodes`.
QUORATE_CODE(not_a_member, 507)
// The node already has a root with this name or key.
// Remedy: Use that root, or choose another name and key.
QUORATE_CODE(root_exists, 508)
// A member provably cheated in the ceremony.
// Remedy: Keep the proof, tell the operators, and start again without that node.
QUORATE_CODE(guilty, 509)
// The proposal has expired, or is not valid yet.
// Remedy: Compare the clocks with `quorate doctor`, and start again.
QUORATE_CODE(outside_window, 510)
// The threshold, the number of members or an index is out of range.
// Remedy: Stay within docs/reference/limits.md.
QUORATE_CODE(limits, 511)
// The shares of an RSA key do not fit together.
// Remedy: Deal a new key on a machine that you trust.
QUORATE_CODE(deal_invalid, 512)

#undef QUORATE_CODE

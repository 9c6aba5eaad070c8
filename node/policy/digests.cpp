// What a node tells of its profiles and groups, so that clients can name those that differ between
// nodes. docs/protocol/ledger.md, "The group's hash", has the layout.

#include <algorithm>
#include <set>

#include "node/policy/load.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/writer.h"

namespace quorate::policy {
namespace {

using ByteSet = std::set<Bytes>;

void write_set(layout::Writer& out, const ByteSet& items) {
  out.u32(static_cast<std::uint32_t>(items.size()));
  for (const Bytes& item : items) out.blob(item);
}

// By its URL, since each operator chooses his own name for it.
layout::Writer begin_with_issuer(const std::string& name, const Contents& contents) {
  const oidc::Issuer& issuer = *contents.issuer(name);
  layout::Writer out;
  out.blob(bytes_of(issuer.identifier)).u8(issuer.binding == oidc::Binding::audience ? 1 : 0);
  return out;
}

Bytes member_bytes(const Person& person, const Contents& contents) {
  ByteSet keys;
  for (const ssh::PublicKey& key : person.keys) keys.insert(key.blob());
  ByteSet subjects;
  for (const Subject& one : person.subjects)
    subjects.insert(begin_with_issuer(one.issuer, contents).blob(bytes_of(one.subject)).bytes());
  ByteSet accounts;
  for (const std::string& thumb : person.accounts) accounts.emplace(thumb.begin(), thumb.end());
  layout::Writer out;
  out.str(person.name);
  write_set(out, keys);
  write_set(out, subjects);
  write_set(out, accounts);
  return std::move(out).bytes();
}

Bytes rule_bytes(const ClaimRule& rule, const Contents& contents) {
  ByteSet tests;
  for (const ClaimTest& test : rule.tests) {
    // A pattern without a star means the same as an exact value.
    const bool is_pattern =
        test.match == ClaimTest::Match::as_pattern && test.value.find('*') != std::string::npos;
    layout::Writer one;
    one.blob(bytes_of(test.claim)).blob(bytes_of(test.value)).u8(is_pattern ? 1 : 0);
    tests.insert(std::move(one).bytes());
  }
  layout::Writer out = begin_with_issuer(rule.issuer, contents);
  write_set(out, tests);
  return std::move(out).bytes();
}

details::GroupDigest digest_of(const Group& group, const Contents& contents) {
  ByteSet members;
  for (const std::string& member : group.members)
    members.insert(member_bytes(*contents.person(member), contents));
  ByteSet rules;
  for (const ClaimRule& rule : group.claims) rules.insert(rule_bytes(rule, contents));
  layout::Writer out;
  write_set(out, members);
  write_set(out, rules);
  return {group.name,
          layout::hash("group", out.bytes()),
          {group.member_set.begin(), group.member_set.end()}};
}

}  // namespace

void compute_digests(Contents& contents) {
  for (const Profile& profile : contents.profiles)
    contents.profile_digests.push_back({profile.name, profile.root, profile.hash});
  std::ranges::sort(contents.profile_digests, {}, &details::ProfileDigest::name);
  contents.profile_digests.resize(std::min(contents.profile_digests.size(), details::most_digests));
  for (const auto& [name, place] : contents.group_places) {
    if (contents.group_digests.size() == details::most_digests) break;
    contents.group_digests.push_back(digest_of(contents.groups[place], contents));
  }
}

}  // namespace quorate::policy

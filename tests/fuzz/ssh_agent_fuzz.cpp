// What an SSH agent is sent, by clients and by the agent behind it: what is accepted is written
// again as it came, and a forwarded connection never sets the quorum going.

#include "client/agent/agent.h"
#include "proto/ssh/ssh_buffer.h"
#include "proto/ssh/sshsig.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

void agent_wish(ByteView data, const ssh::PublicKey& root) {
  const auto params = agent::read_params(data, root);
  if (!params) {
    printable(params.error().message);
    return refused(params.error(), {Code::malformed});
  }
  if (const auto* file = std::get_if<agent::FileParams>(&*params)) {
    return same(ssh::signed_data(file->name_space, file->sha512), data);
  }
  const auto& asked = std::get<agent::CertificateParams>(*params);
  same(ssh::to_be_signed(asked.fields, root, asked.nonce, asked.serial).value(), data);
}

void agent_forwarded(ByteView input, const ssh::PublicKey& root) {
  agent::Agent core({"users", root, {{"files", root}}, agent::usual_wait_ms});
  core.opened(1, "ssh-keygen");
  const Bytes bind =
      ssh::Writer().u8(27).text("session-bind@openssh.com").u32(0).u32(0).u32(0).u8(1).bytes();
  for (const ByteView message : {ByteView(bind), input}) {
    agent::Actions actions = core.received(1, message, {});
    if (std::holds_alternative<agent::Forward>(actions.back())) {
      actions = core.answered(1, agent::identities_answer({{root.blob(), ""}}), {});
    }
    QUORATE_INVARIANT(std::holds_alternative<agent::Reply>(actions.back()));
    QUORATE_INVARIANT(!core.next_tick_ms({}));
  }
}

}  // namespace

void ssh_agent(ByteView input) {
  static const ssh::PublicKey root = [] {
    ByteArray<32> base_point;
    base_point.fill(0x66);
    base_point[0] = 0x58;
    return ssh::PublicKey::parse(ssh::ed25519_blob(base_point)).value();
  }();
  agent_forwarded(input, root);
  static_cast<void>(agent::Hosts::listed(text_of(input)).destination({input.begin(), input.end()}));
  if (const auto identities = agent::decode_identities(input)) {
    same(agent::identities_answer(*identities), input);
  }
  const auto message = agent::decode(input);
  if (!message) return refused(message.error(), {Code::malformed, Code::too_large});
  if (const auto* sign = std::get_if<agent::Sign>(&*message)) {
    same(agent::encode(*sign), input);
    static_cast<void>(agent::is_login(sign->data, sign->key));
    agent_wish(sign->data, root);
  }
}

}  // namespace quorate::fuzz

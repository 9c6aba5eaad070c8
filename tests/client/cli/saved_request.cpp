#include "tests/client/cli/saved_request.h"

#include <cstdlib>

#include "client/home/known_roots.h"
#include "client/home/request_file.h"
#include "client/operations/base/client.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/armour.h"
#include "tests/support/dealer.h"

namespace quorate::cli {

statement::Statement a_statement() {
  testing::SeededEntropy entropy(1);
  const testing::DealtRoot root = testing::deal(2, 3, entropy);
  const std::uint64_t now = operations::now_s();
  return {statement::Kind::file,
          root.commitments.front().bytes(),
          "files",
          "",
          {1, 2, 3},
          now,
          now + 3600,
          statement::File{"file", {}, 11, "hello.txt"}};
}

std::filesystem::path make_key(const std::filesystem::path& path) {
  // NOLINTNEXTLINE(cert-env33-c,concurrency-mt-unsafe): the stock tool makes the key
  const int ended = std::system(("ssh-keygen -q -t ed25519 -N '' -f " + path.string()).c_str());
  QUORATE_INVARIANT(ended == 0);
  return path;
}

statement::Request a_request(const statement::Statement& statement,
                             const std::filesystem::path& key) {
  statement::Request request{statement::compose(statement).value(), {}};
  if (key.empty()) return request;
  const ssh::Sshsig sshsig = io::sign_with_ssh_keygen({std::string(statement::requester_namespace),
                                                       key, request.statement})
                                 .value();
  QUORATE_INVARIANT(
      statement::add_evidence(request, {statement::requester_evidence, sshsig.blob()}).has_value());
  return request;
}

void save(const std::filesystem::path& path, const statement::Request& request) {
  QUORATE_INVARIANT(home::write_request(path, request, home::Existing::replace).has_value());
}

void pin_root(const std::filesystem::path& home, const std::string& name,
              const std::string& purpose) {
  testing::SeededEntropy entropy(std::hash<std::string>()(name));
  ceremony::EpochRecord record{name, purpose, {1, 2, {}}, {}, {}};
  record.commitments() = testing::deal(2, 3, entropy).commitments;
  for (std::uint32_t number = 1; number <= 3; ++number) {
    record.members.members.push_back(
        {testing::identifier(number),
         ed25519::Point::base_times(ed25519::SecretScalar::draw(entropy))});
  }
  QUORATE_INVARIANT(home::KnownRoots(home::Home(home)).pin(record).has_value());
}

std::string a_token(const std::string& claims) {
  std::string encoded = ssh::to_base64_unpadded(bytes_of(claims));
  for (char& c : encoded) c = c == '+' ? '-' : c == '/' ? '_' : c;
  return "e30." + encoded + ".c2ln";
}

}  // namespace quorate::cli

#include "client/operations/revocation/revocation_order.h"

#include <array>
#include <iomanip>
#include <sstream>

#include "crypto/base/hex.h"

namespace quorate::operations {
namespace {

constexpr std::size_t largest_order = std::size_t{64} * 1024 * 1024;

Path order_file(const home::Home& home, const statement::Hash& list) {
  return home.requests() / (to_hex(list) + ".revoke");
}

template <typename Order>
auto flags_of(Order& order) {
  auto& params = order.params;
  return std::array{&order.is_guessed,         &params.what.skips_ledgers,
                    &params.what.takes_issued, &params.what.keeps_servers,
                    &params.allows_gaps,       &params.wants_batches};
}

}  // namespace

Status keep_order(const home::Home& home, const statement::Hash& list,
                  const RevocationOrder& order) {
  const RevokeParams& params = order.params;
  std::error_code ignored;
  const std::string to = params.to ? std::filesystem::absolute(*params.to, ignored).string() : "";
  std::ostringstream text;
  for (const bool* flag : flags_of(order)) text << *flag << ' ';
  text << params.valid_s << ' ' << std::quoted(params.crl_profile) << ' ' << std::quoted(to) << ' '
       << order.targets << ' ' << order.entries.size() << '\n';
  for (const statement::RevocationEntry& entry : order.entries)
    text << name(entry.type) << ' ' << entry.until << ' ' << std::quoted(entry.value) << '\n';
  for (const std::string& name : params.what.spared)
    text << "except 0 " << std::quoted(name) << '\n';
  return home::write_file(order_file(home, list), text.str(), 0600, home::Existing::replace);
}

std::optional<RevocationOrder> kept_order(const home::Home& home, const statement::Hash& list) {
  using Type = statement::RevocationType;
  std::istringstream text(home::read_file(order_file(home, list), largest_order).value_or(""));
  RevocationOrder order{{}};
  RevokeParams& params = order.params;
  std::string to;
  std::size_t count = 0;
  for (bool* flag : flags_of(order)) text >> *flag;
  text >> params.valid_s >> std::quoted(params.crl_profile) >> std::quoted(to) >> order.targets >>
      count;
  if (!text) return std::nullopt;
  if (!to.empty()) params.to = to;
  statement::RevocationEntry entry{};
  for (std::string word; text >> word >> entry.until >> std::quoted(entry.value);) {
    if (word == "except") params.what.spared.push_back(entry.value);
    for (const auto type : {Type::key, Type::person, Type::request, Type::serial}) {
      if (name(type) == word) order.entries.push_back({type, entry.until, entry.value});
    }
  }
  if (order.entries.size() != count || order.targets > count) return std::nullopt;
  return order;
}

}  // namespace quorate::operations

#include "sim/cli/traces.h"

#include <deque>

#include <google/protobuf/descriptor.h>
#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "platform/text/json_depth.h"
#include "proto/encoding/labelled.h"
#include "proto/wire/quorate.pb.h"
#include "sim/cli/format.h"

namespace quorate::sim {
namespace {

constexpr std::size_t told_before = 5;
constexpr std::size_t length_bytes = 4;

// The name of the message in a whole frame; nothing for a piece of one.
template <typename Message>
std::string message_in(ByteView frame) {
  Message message;
  if (frame.size() <= length_bytes ||
      !message.ParseFromArray(frame.data() + length_bytes,
                              static_cast<int>(frame.size() - length_bytes))) {
    return {};
  }
  const auto* field = Message::descriptor()->FindFieldByNumber(message.body_case());
  return field == nullptr ? std::string() : field->name();
}

std::string shown_event(const nlohmann::json& event, const char* whose) {
  const std::string data = event.value("data", "");
  return std::string(whose) +
         trace_line(event.value("at", Time{0}), event.value("host", ""),
                    event.value("event", "") + (data.empty() ? "" : "  (" + data + ")"));
}

// As shown_event() reads it.
bool is_event(const nlohmann::json& read) {
  return read.is_object() && read.contains("event") && read["event"].is_string() &&
         read.value("at", nlohmann::json(0)).is_number() &&
         read.value("host", nlohmann::json("")).is_string() &&
         read.value("data", nlohmann::json("")).is_string();
}

// Only lines that are events; a trace ends with its result, which is not one.
std::optional<nlohmann::json> next_event(const Lines& lines) {
  while (const std::optional<std::string> line = lines()) {
    nlohmann::json read = nlohmann::json::parse(unless_too_deep(*line), nullptr, false);
    if (is_event(read)) return read;
  }
  return std::nullopt;
}

std::string dump(const nlohmann::json& line) {
  return line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

std::string event_text(std::string_view what, ByteView data) {
  std::string text(what);
  if (what != "asked" && what != "told") return text;
  const std::string message =
      what == "asked" ? message_in<wire::v1::Ask>(data) : message_in<wire::v1::Answer>(data);
  return text + ": " + (message.empty() ? "a piece" : message) + ", " +
         std::to_string(data.size()) + " bytes";
}

std::string event_json(Time time, std::string_view host, std::string_view what, ByteView data) {
  nlohmann::json line = {{"at", time}, {"host", host}, {"event", event_text(what, data)}};
  if (!data.empty()) {
    const layout::Hash hash = layout::hash("traces", {data});
    line["data"] = to_hex(ByteView(hash).first(8));
  }
  return dump(line);
}

std::string remark_json(Time time, std::string_view host, std::string_view text) {
  return dump({{"at", time}, {"host", host}, {"remark", text}});
}

std::optional<std::string> first_difference(const Lines& a, const Lines& b) {
  std::deque<nlohmann::json> before;
  for (std::size_t number = 1;; ++number) {
    const std::optional<nlohmann::json> one = next_event(a);
    const std::optional<nlohmann::json> other = next_event(b);
    if (!one && !other) return std::nullopt;
    if (one == other) {
      before.push_back(*one);
      if (before.size() > told_before) before.pop_front();
      continue;
    }
    std::string out = "event " + std::to_string(number) + " is the first that differs\n";
    for (const nlohmann::json& event : before) out += shown_event(event, "both ");
    out += one ? shown_event(*one, "A    ") : "A    ends here\n";
    return out + (other ? shown_event(*other, "B    ") : "B    ends here\n");
  }
}

}  // namespace quorate::sim

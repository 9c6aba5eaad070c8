#include "sim/scenarios/adversary/mutator.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

namespace quorate::sim {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::Reflection;

// A field that is set, or an item of a list.
struct Position {
  Message* message;
  const FieldDescriptor* field;
  int item;  // -1: no list
};

constexpr int id_of_a_call = 1;

bool is_id(const Message& message, const FieldDescriptor& field) {
  return field.number() == id_of_a_call && field.cpp_type() == FieldDescriptor::CPPTYPE_UINT64 &&
         (message.GetDescriptor()->name() == "Ask" || message.GetDescriptor()->name() == "Answer");
}

void collect(Message& message, std::vector<Position>& positions) {
  const Reflection& reflection = *message.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);  // in the order of their numbers
  for (const FieldDescriptor* field : fields) {
    if (is_id(message, *field)) continue;
    const bool is_message = field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE;
    if (!field->is_repeated()) {
      positions.push_back({&message, field, -1});
      if (is_message) collect(*reflection.MutableMessage(&message, field), positions);
      continue;
    }
    for (int i = 0; i < reflection.FieldSize(message, field); ++i) {
      positions.push_back({&message, field, i});
      if (is_message) collect(*reflection.MutableRepeatedMessage(&message, field, i), positions);
    }
  }
}

bool is_text(const Position& position) {
  return position.field->cpp_type() == FieldDescriptor::CPPTYPE_STRING;
}

std::string text_at(const Position& position) {
  const Reflection& reflection = *position.message->GetReflection();
  return position.item < 0
             ? reflection.GetString(*position.message, position.field)
             : reflection.GetRepeatedString(*position.message, position.field, position.item);
}

void set_text(const Position& position, std::string text) {
  const Reflection& reflection = *position.message->GetReflection();
  if (position.item < 0) {
    reflection.SetString(position.message, position.field, std::move(text));
  } else {
    reflection.SetRepeatedString(position.message, position.field, position.item, std::move(text));
  }
}

std::uint64_t odd_number(std::uint64_t number, Stream& stream) {
  switch (stream.below(5)) {
    case 0: return number + 1;
    case 1: return number - 1;
    case 2: return 0;
    case 3: return number | 0x10000U;
    default: return stream.next();
  }
}

bool flip(const Position& position, Stream& stream) {
  const Reflection& reflection = *position.message->GetReflection();
  if (is_text(position)) {
    std::string text = text_at(position);
    if (text.empty()) return false;
    char& byte = text[stream.below(text.size())];
    // A `string` stays UTF-8: protobuf itself would complain of the rest.
    const bool is_utf8 = position.field->type() == FieldDescriptor::TYPE_STRING;
    byte =
        static_cast<char>(static_cast<unsigned char>(byte) ^ (1U << stream.below(is_utf8 ? 7 : 8)));
    set_text(position, std::move(text));
    return true;
  }
  if (position.item >= 0) return false;  // no lists of numbers on this wire
  const FieldDescriptor* field = position.field;
  if (field->cpp_type() == FieldDescriptor::CPPTYPE_UINT32) {
    const std::uint64_t number = reflection.GetUInt32(*position.message, field);
    reflection.SetUInt32(position.message, field,
                         static_cast<std::uint32_t>(odd_number(number, stream)));
    return true;
  }
  if (field->cpp_type() == FieldDescriptor::CPPTYPE_UINT64) {
    const std::uint64_t number = reflection.GetUInt64(*position.message, field);
    reflection.SetUInt64(position.message, field, odd_number(number, stream));
    return true;
  }
  return false;
}

bool drop(const Position& position) {
  const Reflection& reflection = *position.message->GetReflection();
  if (position.item < 0) {
    reflection.ClearField(position.message, position.field);
    return true;
  }
  const int last = reflection.FieldSize(*position.message, position.field) - 1;
  for (int i = position.item; i < last; ++i) {
    reflection.SwapElements(position.message, position.field, i, i + 1);
  }
  reflection.RemoveLast(position.message, position.field);
  return true;
}

bool duplicate(const Position& position, Stream& stream) {
  const Reflection& reflection = *position.message->GetReflection();
  if (is_text(position)) {
    const std::string text = text_at(position);
    if (position.item < 0 || stream.chance(percent(30))) {
      set_text(position, text + text);
    } else {
      reflection.AddString(position.message, position.field, text);
    }
    return true;
  }
  if (position.item < 0 || position.field->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE)
    return false;
  Message* copy = reflection.AddMessage(position.message, position.field);
  copy->CopyFrom(reflection.GetRepeatedMessage(*position.message, position.field, position.item));
  return true;
}

bool swap(const Position& position, const std::vector<Position>& positions, Stream& stream) {
  const Reflection& reflection = *position.message->GetReflection();
  if (position.item >= 0) {
    const int size = reflection.FieldSize(*position.message, position.field);
    if (size < 2) return false;
    const int other = (position.item + 1) % size;
    reflection.SwapElements(position.message, position.field, position.item, other);
    return true;
  }
  const Position& other = positions[stream.below(positions.size())];
  if (!is_text(position) || !is_text(other) || position.field->type() != other.field->type()) {
    return false;
  }
  std::string mine = text_at(position);
  set_text(position, text_at(other));
  set_text(other, std::move(mine));
  return true;
}

// Bytes of a field of the donor, whole or from some point on.
bool splice(const Position& position, const Message& donor, Stream& stream) {
  if (!is_text(position)) return false;
  const std::unique_ptr<Message> copy(donor.New());
  copy->CopyFrom(donor);
  std::vector<Position> others;
  collect(*copy, others);
  std::erase_if(others, [&](const Position& other) {
    return !is_text(other) || other.field->type() != position.field->type();
  });
  if (others.empty()) return false;
  const std::string theirs = text_at(others[stream.below(others.size())]);
  std::string text = text_at(position);
  if (stream.chance(percent(50))) {
    text = theirs;
  } else {
    const std::size_t at = stream.below(std::min(text.size(), theirs.size()) + 1);
    text = text.substr(0, at) + theirs.substr(at);
  }
  set_text(position, std::move(text));
  return true;
}

}  // namespace

bool mutate(Message& message, const Message& donor, Stream& stream) {
  std::vector<Position> positions;
  collect(message, positions);
  if (positions.empty()) return false;
  for (int attempt = 0; attempt < 16; ++attempt) {
    const Position position = positions[stream.below(positions.size())];
    bool is_changed = false;
    switch (stream.below(5)) {
      case 0: is_changed = flip(position, stream); break;
      case 1: is_changed = drop(position); break;
      case 2: is_changed = duplicate(position, stream); break;
      case 3: is_changed = swap(position, positions, stream); break;
      default: is_changed = splice(position, donor, stream); break;
    }
    if (is_changed) return true;
  }
  return false;
}

}  // namespace quorate::sim

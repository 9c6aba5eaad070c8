// What the text around the statement may not be.

#include "proto/ssh/armour.h"
#include "tests/proto/attestation/attacks.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using testing::GatewayFixture;

// The envelope's own JSON is changed.
Call as_json(const std::function<void(json&)>& change) {
  return [=](GatewayFixture& fixture) {
    json envelope = json::parse(write(fixture.envelope()));
    change(envelope);
    return fixture.decide(envelope.dump());
  };
}

// The first of these texts becomes the second.
Call as_text(const std::string& from, const std::string& to) {
  return [=](GatewayFixture& fixture) {
    std::string text = write(fixture.envelope());
    const std::size_t at = text.find(from);
    if (at == std::string::npos) throw std::runtime_error("the envelope has no " + from);
    return fixture.decide(text.replace(at, from.size(), to));
  };
}

Call just(const std::string& text) {
  return [=](GatewayFixture& fixture) { return fixture.decide(text); };
}

std::string repeated(const std::string& text, std::size_t times) {
  std::string out;
  out.reserve(text.size() * times);
  for (std::size_t i = 0; i < times; ++i) out += text;
  return out;
}

std::vector<Attack> envelope_forms() {
  return {
      {"nothing", Reason::malformed, just("")},
      {"blanks", Reason::malformed, just(" \n\t ")},
      {"null", Reason::malformed, just("null")},
      {"a list", Reason::malformed, just("[]")},
      {"an empty object", Reason::malformed, just("{}")},
      {"a text", Reason::malformed, just("\"envelope\"")},
      {"bytes that are not text", Reason::malformed, just(std::string("\xff\xfe\0{", 4))},
      {"a compact JWS", Reason::malformed, just("eyJhbGciOiJub25lIn0.e30.")},
      {"a byte order mark", Reason::malformed, as_text("{", "\xef\xbb\xbf{")},
      {"something behind it", Reason::malformed,
       [](GatewayFixture& fixture) { return fixture.decide(write(fixture.envelope()) + "{}"); }},
      // Where a library took the text's end to be.
      {"a NUL behind it", Reason::malformed,
       [](GatewayFixture& fixture) {
         return fixture.decide(write(fixture.envelope()) + std::string(1, '\0'));
       }},
      {"a second envelope behind it", Reason::malformed,
       [](GatewayFixture& fixture) {
         return fixture.decide(write(fixture.envelope()) + write(fixture.envelope()));
       }},
      {"its end cut off", Reason::malformed,
       [](GatewayFixture& fixture) {
         std::string text = write(fixture.envelope());
         text.pop_back();
         return fixture.decide(text);
       }},
      {"a comment", Reason::malformed, as_text("{", "{/* */")},
      {"quotes of another kind", Reason::malformed, as_text("\"payload\"", "'payload'")},
      {"invalid UTF-8 in a keyid", Reason::malformed, as_text("\"eu\"", "\"\xc3\x28\"")},
      {"a lone surrogate in a keyid", Reason::malformed, as_text("\"eu\"", "\"\\ud800\"")},
      {"a control character in a text", Reason::malformed, as_text("\"eu\"", "\"e\nu\"")},
  };
}

std::vector<Attack> members() {
  return {
      {"no payload", Reason::malformed, as_json([](json& e) { e.erase("payload"); })},
      {"no payloadType", Reason::malformed, as_json([](json& e) { e.erase("payloadType"); })},
      {"no signatures", Reason::malformed, as_json([](json& e) { e.erase("signatures"); })},
      {"signatures that are an object", Reason::malformed,
       as_json([](json& e) { e["signatures"] = json::object(); })},
      {"signatures that are a text", Reason::malformed,
       as_json([](json& e) { e["signatures"] = "all"; })},
      {"a signature that is a text", Reason::malformed,
       as_json([](json& e) { e["signatures"][0] = e["signatures"][0]["sig"]; })},
      {"a signature that is null", Reason::malformed,
       as_json([](json& e) { e["signatures"][0] = nullptr; })},
      {"a signature in a list of its own", Reason::malformed,
       as_json([](json& e) { e["signatures"][0] = json::array({e["signatures"][0]}); })},
      {"a signature without sig", Reason::malformed,
       as_json([](json& e) { e["signatures"][0].erase("sig"); })},
      {"a payload that is an object", Reason::malformed,
       as_json([](json& e) { e["payload"] = json::object(); })},
      {"a payload that is a number", Reason::malformed, as_json([](json& e) { e["payload"] = 1; })},
      {"a keyid that is a number", Reason::malformed,
       as_json([](json& e) { e["signatures"][0]["keyid"] = 7; })},
      {"two payloads", Reason::malformed, as_text("{", R"({"payload":"e30=",)")},
      {"two payloads, one escaped", Reason::malformed, as_text("{", R"({"p\u0061yload":"e30=",)")},
      {"two payloadTypes", Reason::malformed, as_text("{", R"({"payloadType":"text/plain",)")},
      {"two lists of signatures", Reason::malformed, as_text("{", R"({"signatures":[],)")},
      {"two sigs in one signature", Reason::malformed, as_text("\"keyid\"", R"("sig":"","keyid")")},
      {"an unknown member twice", Reason::malformed, as_text("{", R"({"x":1,"x":2,)")},
  };
}

std::vector<Attack> encodings() {
  const auto payload = [](const std::function<void(std::string&)>& change) {
    return as_json([=](json& e) {
      auto text = e["payload"].get<std::string>();
      change(text);
      e["payload"] = text;
    });
  };
  return {
      {"a payload that is not base64", Reason::malformed,
       payload([](std::string& t) { t[5] = '*'; })},
      {"a payload with a line break", Reason::malformed,
       payload([](std::string& t) { t.insert(8, "\n"); })},
      {"a payload with a blank behind it", Reason::malformed,
       payload([](std::string& t) { t += ' '; })},
      {"a payload with too much padding", Reason::malformed,
       payload([](std::string& t) { t += "===="; })},
      {"a payload of two alphabets", Reason::malformed,
       payload([](std::string& t) { t.replace(0, 4, "+_+_"); })},
      {"a payload in hex", Reason::malformed, payload([](std::string& t) { t = "7b7d0"; })},
      {"a sig without its padding", Reason::malformed, as_json([](json& e) {
         auto sig = e["signatures"][0]["sig"].get<std::string>();
         e["signatures"][0]["sig"] = sig.substr(0, sig.find('='));
       })},
      {"a sig with stray bits in its last digit", Reason::malformed, as_json([](json& e) {
         auto sig = e["signatures"][0]["sig"].get<std::string>();
         sig[sig.size() - 3] = sig[sig.size() - 3] == 'B' ? 'C' : 'B';  // of A, Q, g, w
         e["signatures"][0]["sig"] = sig;
       })},
  };
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees what it holds

std::vector<Attack> types() {
  const auto type = [](const std::string& other) {
    return as_json([=](json& e) { e["payloadType"] = other; });
  };
  const std::string ours(statement::access_type);
  return {
      {"the payload type of a bundle", Reason::malformed,
       type(std::string(statement::bundle_type))},
      {"the payload type of in-toto", Reason::malformed, type("application/vnd.in-toto+json")},
      {"an empty payload type", Reason::malformed, type("")},
      {"our payload type in capitals", Reason::malformed,
       type("application/vnd.quorate.Access.v1+json")},
      {"our payload type with a parameter", Reason::malformed, type(ours + "; charset=utf-8")},
      {"our payload type with a blank", Reason::malformed, type(ours + " ")},
      {"our payload type with a NUL", Reason::malformed, type(ours + std::string(1, '\0'))},
      {"the next version of our payload type", Reason::malformed,
       type("application/vnd.quorate.access.v2+json")},
  };
}

std::vector<Attack> sizes() {
  return {
      {"17 signatures", Reason::too_large, as_json([](json& e) {
         while (e["signatures"].size() < 17) e["signatures"].push_back(e["signatures"][0]);
       })},
      {"a million signatures", Reason::too_large,
       just(R"({"signatures":[)" + repeated("{\"sig\":\"\"},", 1'000'000) + "{}]}")},
      {"a payload of 17 KiB", Reason::too_large,
       as_json([](json& e) { e["payload"] = repeated("AAAA", 17 * 1024 / 3); })},
      {"a signature of 25 KiB", Reason::too_large,
       as_json([](json& e) { e["signatures"][0]["sig"] = repeated("AAAA", 25 * 1024 / 3); })},
      {"a keyid of 257 characters", Reason::too_large,
       as_json([](json& e) { e["signatures"][0]["keyid"] = std::string(257, 'k'); })},
      {"lists in lists, 17 deep", Reason::too_large,
       as_text("{", "{\"x\":" + repeated("[", 16) + repeated("]", 16) + ",")},
      {"lists in lists, 100,000 deep", Reason::too_large,
       just("{\"x\":" + repeated("[", 100'000) + repeated("]", 100'000) + "}")},
      {"objects in objects, 50,000 deep", Reason::too_large,
       just(repeated("{\"x\":", 50'000) + "1" + repeated("}", 50'000))},
      {"64 MiB of blanks", Reason::too_large, just(std::string(std::size_t{64} << 20, ' '))},
      {"a number of 100,000 digits", Reason::malformed,
       as_text("\"payload\"", "\"payload\":" + std::string(100'000, '9') + ",\"p\"")},
  };
}

}  // namespace

std::vector<Attack> attacks_on_the_envelope() {
  std::vector<Attack> all;
  for (const std::vector<Attack>& some :
       {envelope_forms(), members(), encodings(), types(), sizes()}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

}  // namespace quorate::attestation

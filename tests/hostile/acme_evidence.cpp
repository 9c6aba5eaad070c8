// What a subscriber or a front end may send to a node, or to whoever writes revocation lists.

#include "tests/hostile/table.h"
#include "tests/proto/acme/ordered.h"

namespace quorate::hostile {
namespace {

const testing::Ordered& usual_order() {
  static const testing::Ordered it;
  return it;
}

// The bytes of a good value with one change.
template <typename T, typename Change>
Bytes encoded_after(T value, Change change) {
  change(value);
  return acme::encode(value);
}

std::vector<x509::Name> numbered_hosts(int count, const std::string& domain) {
  std::vector<x509::Name> names;
  for (int i = 0; i < count; ++i)
    names.push_back(testing::host("h" + std::to_string(100 + i) + "." + domain));
  return names;
}

}  // namespace

Table flattened_signatures() {
  const auto with_header = [](std::string_view header) {
    return text(testing::flattened(usual_order().owner.sign(header, "{}")));
  };
  const std::string good = R"({"protected":"eyJhbGciOiJFZERTQSJ9","payload":"","signature":"AA"})";
  const auto changed = [&](std::string_view from, std::string_view to) {
    return text(replaced(good, from, to));
  };
  return {"jose::Jws::parse_flattened",
          [](ByteView input) { return code_of(jose::Jws::parse_flattened(text_of(input))); },
          {text(good), with_header(R"({"alg":"x","jwk":{},"kid":"","nonce":"","url":""})")},
          {
              {"nothing", {}, Code::malformed},
              {"no payload", changed(R"("payload":"",)", ""), Code::malformed},
              {"a payload that is no text", changed(R"(:"",)", ":{},"), Code::malformed},
              {"a dot in a part", changed("AA", "AA.AA"), Code::malformed},
              {"too much padding", changed("AA", "AA==="), Code::malformed},
              {"an unprotected header", changed("{", R"({"header":{},)"), Code::malformed},
              {"several signatures", changed("{", R"({"signatures":[],)"), Code::malformed},
              {"no alg", with_header("{}"), Code::malformed},
              {"alg twice", with_header(R"({"alg":"a","alg":"b"})"), Code::malformed},
              {"crit", with_header(R"({"alg":"a","crit":[]})"), Code::malformed},
              {"b64", with_header(R"({"alg":"a","b64":false})"), Code::malformed},
              {"a url that is no text", with_header(R"({"alg":"a","url":1})"), Code::malformed},
              {"a jwk that is no object", with_header(R"({"alg":"a","jwk":"k"})"), Code::malformed},
          }};
}

Table acme_order_params() {
  const acme::OrderParams& terms = usual_order().order.terms;
  const Bytes good = encode(terms);
  const auto with = [&](auto change) { return encoded_after(terms, change); };
  const auto named = [&](const std::vector<x509::Name>& names) {
    return with([&](acme::OrderParams& it) { it.names = names; });
  };
  const auto of_host = [&](std::string_view name) { return named({testing::host(name)}); };
  const std::string wide = std::string(57, 'x') + "." + std::string(57, 'y');
  return {
      "acme::decode_terms",
      [](ByteView input) { return code_of(acme::decode_terms(input)); },
      {good, named(numbered_hosts(100, wide)), of_host("*.b.c.d.e.f.g.h.i.j"),
       with([](auto& it) { it.valid_before = it.opened + 600; })},
      {
          {"nothing", {}, Code::malformed},
          {"version 3", with_byte(good, 0, 3), Code::malformed},
          {"no profile", with([](auto& it) { it.profile = ""; }), Code::malformed},
          {"599 seconds", with([](auto& it) { it.valid_before = it.opened + 599; }),
           Code::malformed},
          {"a start before 1970", with([](auto& it) { it.opened = 59; }), Code::malformed},
          {"a time that wraps", with([](auto& it) { it.opened = UINT64_MAX; }), Code::malformed},
          {"no end", with([](auto& it) { it.valid_before = UINT64_MAX; }), Code::malformed},
          {"a client", with([](auto& it) { it.usages = x509::Usages::client; }), Code::malformed},
          {"no name", named({}), Code::malformed},
          {"101 names", named(numbered_hosts(101, "example")), Code::too_large},
          {"12,100 bytes of names", named(numbered_hosts(100, wide + "y")), Code::too_large},
          {"a name twice", named({terms.names[0], terms.names[0]}), Code::malformed},
          {"names out of order", named({terms.names[1], terms.names[0]}), Code::malformed},
          {"capitals", of_host("A.example"), Code::malformed},
          {"a blank", of_host("a b.example"), Code::malformed},
          {"11 labels", of_host("*.b.c.d.e.f.g.h.i.j.k"), Code::malformed},
          {"a mailbox", named({{x509::NameType::mailbox, text("a@b.example")}}), Code::malformed},
          {"an address of 5 bytes", named({{x509::NameType::address, Bytes(5)}}), Code::malformed},
          {"cut short", without_last(good), Code::malformed},
          {"something behind it", followed_by(good, {0}), Code::malformed},
      }};
}

Table acme_evidence() {
  const acme::Evidence evidence = usual_order().evidence();
  const Bytes good = encode(evidence);
  const auto with = [&](auto change) { return encoded_after(evidence, change); };
  const auto seen = [&](const acme::Seen& instead) {
    return with([&](auto& it) { it.validations[0].results[0].seen = instead; });
  };
  const auto witnessed_by = [&](std::uint8_t count) {
    return with([&](acme::Evidence& it) {
      const acme::ValidationResult result = it.validations[0].results[0];
      it.order.terms.names = numbered_hosts(100, "example");
      it.validations.clear();
      for (std::uint8_t i = 0; i < count; ++i)
        it.validations.push_back({{i}, std::vector<acme::ValidationResult>(100, result)});
    });
  };
  constexpr Code code = Code::evidence_malformed;
  return {
      "acme::decode_evidence",
      [](ByteView input) { return code_of(acme::decode_evidence(input)); },
      {good, witnessed_by(4)},
      {
          {"nothing", {}, code},
          {"no stamp", with([](auto& it) { it.order.stamps.clear(); }), code},
          {"a stamp twice", with([](auto& it) { it.order.stamps[1] = it.order.stamps[0]; }), code},
          {"a witness twice", with([](auto& it) { it.validations[1] = it.validations[0]; }), code},
          {"out of order", with([](auto& it) { std::swap(it.validations[1], it.validations[0]); }),
           code},
          {"a name unseen", with([](auto& it) { it.validations[2].results.pop_back(); }), code},
          {"500 sightings", witnessed_by(5), code},
          {"method 5", seen({acme::Method{5}, 0, {}}), code},
          {"an address of 5 bytes", seen({acme::Method::http_01, 0, Bytes(5)}), code},
          {"a wildcard by HTTP",
           with([](auto& it) { it.order.terms.names[0] = testing::host("*.corp.example"); }), code},
          {"a long JWS", with([](auto& it) { it.jws.resize(acme::jws_limit + 1); }), code},
          {"cut short", without_last(good), code},
          {"something behind it", followed_by(good, {0}), code},
      }};
}

Table acme_finalize_requests() {
  const testing::Ordered& it = usual_order();
  const std::vector<x509::Name>& names = it.order.terms.names;
  const std::string url = "https://a/finalize/" + acme::id_text(order_id(it.order));
  const std::string payload = R"({"csr":")" + to_base64url(it.csr()) + "\"}";
  const auto with_csr = [&](const Bytes& csr) { return text(it.owner.finalize(it.order, csr)); };
  const auto with_subject = [&](const std::string& first, const std::string& second) {
    constexpr auto type = x509::AttributeType::common_name;
    x509::Attributes subject{{type, first}};
    if (!second.empty()) subject.push_back({type, second});
    return with_csr(testing::csr_for(it.server.key, names, subject));
  };
  const auto with_name = [&](const x509::Name& more) {
    return with_csr(testing::csr_for(it.server.key, {names[0], names[1], more}));
  };
  const auto with_header = [&](const std::string& members) {
    return text(it.owner.sign("{" + members + R"(,"url":")" + url + "\"}", payload));
  };
  Bytes altered = it.csr();
  altered[altered.size() - 40] ^= 1;
  constexpr Code misfit = Code::order_invalid;
  return {"acme::check_finalize",
          [](ByteView input) {
            const testing::Ordered& usual = usual_order();
            return code_of(acme::check_finalize(usual.order, usual.owner.jwk(), text_of(input)));
          },
          {with_header(R"("alg":"EdDSA")"), with_name(testing::host("A.corp.example"))},
          {
              {"nothing", {}, Code::signature_invalid},
              {"by another key", text(it.thief.jws(url, payload)), Code::signature_invalid},
              {"another key's alg", with_header(R"("alg":"ES256")"), Code::signature_invalid},
              {"crit", with_header(R"("alg":"EdDSA","crit":[])"), Code::signature_invalid},
              {"url twice", with_header(R"("alg":"EdDSA","url":"")"), Code::signature_invalid},
              {"no url", text(it.owner.sign(R"({"alg":"EdDSA"})", payload)), misfit},
              {"more behind the url", text(it.owner.jws(url + "/", payload)), misfit},
              {"no payload", text(it.owner.jws(url, "")), misfit},
              {"a second member", text(it.owner.jws(url, replaced(payload, "{", R"({"a":1,)"))),
               misfit},
              {"no CSR", with_csr({0x30, 0}), misfit},
              {"something behind the CSR", with_csr(followed_by(it.csr(), {0})), misfit},
              {"an altered CSR", with_csr(altered), misfit},
              {"a CSR above 16 KiB",
               with_csr(testing::csr_for(it.server.key, names,
                                         x509::attributes_of({std::string(16'384, 'o')}, ""))),
               misfit},
              {"the account's key", with_csr(testing::csr_for(it.owner.key, names)), misfit},
              {"two common names", with_subject("a.corp.example", "b.corp.example"), misfit},
              {"another common name", with_subject("c.corp.example", ""), misfit},
              {"a name less", with_csr(testing::csr_for(it.server.key, {names[0]})), misfit},
              {"a name more", with_name(testing::host("c.corp.example")), misfit},
              {"a host as a URI", with_name({x509::NameType::uri, names[0].value}), misfit},
          }};
}

Table acme_revocations() {
  const testing::Ordered& it = usual_order();
  const Bytes certificate = it.certificate(it.csr());
  const std::string member = R"({"certificate":")" + to_base64url(certificate) + "\"";
  const auto with_jws = [&](const std::string& jws) {
    return encode(acme::RevocationRequest{it.owner.jwk(), jws, "servers"});
  };
  const auto with = [&](const std::string& more) {
    return with_jws(it.owner.jws("https://a/revoke", member + more + "}"));
  };
  const Bytes good = with("");
  return {"acme::check_revocation",
          [](ByteView input) {
            const auto read = acme::decode_revocation(input);
            if (!read) return code_of(read);
            return code_of(
                check_revocation(*read, "tls", usual_order().issuer, testing::Ordered::opened));
          },
          {good, with(R"(,"reason":9)")},
          {
              {"nothing", {}, Code::malformed},
              {"version 2 without a change of key", with_byte(good, 0, 2), Code::malformed},
              {"a JWK with a blank",
               encode(acme::RevocationRequest{it.owner.jwk() + " ", it.owner.revoke(certificate),
                                              "servers"}),
               Code::malformed},
              {"by another key", with_jws(it.thief.revoke(certificate)), Code::signature_invalid},
              {"another url", with_jws(it.owner.jws("https://a/b", member + "}")), Code::malformed},
              {"a third member", with(R"(,"reason":0,"a":1)"), Code::malformed},
              {"a CSR", with_jws(it.owner.revoke(it.csr())), Code::malformed},
              {"a reason in words", with(R"(,"reason":"1")"), Code::malformed},
              {"on hold", with(R"(,"reason":6)"), Code::field_not_allowed},
              {"a reason that wraps", with(R"(,"reason":257)"), Code::field_not_allowed},
              {"something behind it", followed_by(good, {0}), Code::malformed},
          }};
}

}  // namespace quorate::hostile

#include "proto/status/page.h"

#include <sodium.h>

#include <algorithm>
#include <concepts>

#include "platform/text/strings.h"
#include "proto/ceremony/format.h"

namespace quorate::status {

// HTML that nothing shown can break out of: markup comes only from literals in our own source, and
// whatever else is said is escaped.
//
//   Html page;
//   page.add("<td>").add_escaped(node.name).add("</td>");

// A literal. There is no way to make one while the program runs.
class Markup {
 public:
  // NOLINTNEXTLINE(google-explicit-constructor): a literal is markup, and nothing else is
  consteval Markup(const char* literal) : text_(literal) {}

  constexpr std::string_view text() const { return text_; }

 private:
  std::string_view text_;
};

class Html {
 public:
  Html& add(Markup markup) {
    text_ += markup.text();
    return *this;
  }
  Html& add(const Html& other) {
    text_ += other.text_;
    return *this;
  }
  // As text or as the value of an attribute in double quotes. What is not printable ASCII is shown
  // as a question mark.
  Html& add_escaped(std::string_view text);
  Html& add_escaped(std::unsigned_integral auto number) {
    return add_escaped(std::to_string(number));
  }

  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

// How the status page looks, and the script that keeps it fresh.

extern const Markup style;
extern const Markup script;

namespace {

constexpr std::size_t shown_digits = 16;  // of a hash: enough to compare by eye

std::string two_digits(std::uint64_t number) {
  return (number < 10 ? "0" : "") + std::to_string(number);
}

// Of the day, in UTC.
std::string clock_of(std::uint64_t time_ms) {
  const std::uint64_t second = time_ms / 1000 % 86'400;
  return two_digits(second / 3600) + ":" + two_digits(second / 60 % 60) + ":" +
         two_digits(second % 60);
}

std::string day_of(std::uint64_t time_ms) {
  const std::string minute = ceremony::format_minute(time_ms / 1000);
  return minute.substr(0, minute.find(' '));
}

bool signs_nothing(const std::vector<Root>& roots) {
  const auto is_in_use = [](const Root& root) { return root.lifecycle.is_in_use(); };
  return std::ranges::any_of(roots, is_in_use) &&
         std::ranges::none_of(
             roots, [&](const Root& root) { return is_in_use(root) && root.spare() >= 0; });
}

Html state_of(const Overview& overview, const std::vector<Problem>& problems) {
  Html out;
  if (problems.empty() && overview.connections) {
    return out.add(
        "<div class=\"state good\"><p>This node is well. It can't see the others: <code>quorate "
        "doctor</code> compares them.</p></div>");
  }
  if (problems.empty()) {
    return out.add("<div class=\"state good\"><p>All is well.</p></div>");
  }
  out.add(problems.front().weight <= Weight::broken ? Markup("<div class=\"state bad\">")
                                                    : Markup("<div class=\"state worn\">"));
  if (!overview.is_partial && signs_nothing(overview.roots)) {
    out.add("<p><strong>").add_escaped(outage_headline(overview.nodes));
    out.add("</strong> <code>quorate doctor</code> says who should do what.</p>");
  }
  out.add("<ul>");
  for (const Problem& problem : problems) {
    out.add(problem.weight <= Weight::broken ? Markup("<li class=\"bad\">")
                                             : Markup("<li class=\"worn\">"));
    out.add_escaped(problem.message).add("</li>");
  }
  return out.add("</ul></div>");
}

// A dot for each member, and a line after as many as it takes.
Html pips(const Root& root, std::uint32_t usable) {
  Html out;
  out.add("<div class=\"pips\" aria-hidden=\"true\">");
  for (std::uint32_t i = 0; i < root.members; ++i) {
    if (i == root.threshold) out.add("<b></b>");
    out.add(i < usable ? Markup("<i class=\"on\"></i>") : Markup("<i></i>"));
  }
  return out.add("</div>");
}

Html root_state_html(const Root& root) {
  Html out;
  if (!root.lifecycle.is_in_use()) return out.add_escaped(formatted(root.lifecycle.state));
  if (!root.usable) {
    return out.add(root.missing.empty() ? Markup("this node signs")
                                        : Markup("this node does not sign"));
  }
  const std::int64_t spare = root.spare();
  if (spare < 0) {
    return out.add("can't sign: ")
        .add_escaped(static_cast<std::uint64_t>(-spare))
        .add(" more needed");
  }
  if (spare == 0) return out.add("signs, but has no spare node");
  return out.add_escaped(static_cast<std::uint64_t>(spare))
      .add(spare == 1 ? Markup(" spare node") : Markup(" spare nodes"));
}

Markup mood_of(const Root& root) {
  if (!root.lifecycle.is_in_use()) return "quiet";
  if (!root.usable) return root.missing.empty() ? Markup("good") : Markup("bad");
  if (root.spare() < 0) return "bad";
  return root.spare() == 0 ? Markup("worn") : Markup("good");
}

Html certificates_of(const Root& root, std::uint64_t now_s) {
  constexpr std::size_t max_shown = 5;
  Html out;
  if (root.lifecycle.certificate_until_s > now_s)
    out.add("<p class=\"quiet\">its certificate is good for ")
        .add_escaped(format_span(root.lifecycle.certificate_until_s - now_s))
        .add("</p>");
  if (root.issued.empty()) return out;
  out.add("<p class=\"quiet\">next to expire, unless other nodes renewed them:</p>");
  for (std::size_t i = 0; i < std::min(root.issued.size(), max_shown); ++i) {
    const Issued& issued = root.issued[i];
    out.add("<p>")
        .add_escaped(issued.name)
        .add_escaped(issued.until_s > now_s ? " in " + format_span(issued.until_s - now_s)
                                            : " has expired")
        .add("</p>");
  }
  return out;
}

Html roots_of(const Overview& overview) {
  Html out;
  out.add("<h2>Roots</h2>");
  if (overview.roots.empty()) {
    const bool may_have_some = std::ranges::any_of(overview.nodes, [](const Node& node) {
      return !node.ledger && wire::refusing(node.faults, "") != nullptr;
    });
    out.add("<p class=\"panel quiet\">");
    return out.add(may_have_some ? Markup("None can be shown now.") : Markup("None yet."))
        .add("</p>");
  }
  out.add(
      "<div "
      "class=\"panel\"><table><thead><tr><th>root</th><th>state</th><th>members</th><th>details</"
      "th></tr></thead><tbody>");
  for (const Root& root : overview.roots) {
    out.add("<tr><th scope=\"row\">").add_escaped(root.name).add("<p class=\"quiet\">");
    out.add_escaped(root.purpose).add("</p></th><td class=\"").add(mood_of(root)).add("\">");
    if (root.usable && root.lifecycle.is_in_use()) out.add(pips(root, *root.usable));
    out.add("<p>").add(root_state_html(root)).add("</p></td><td><p class=\"quiet\">any ");
    out.add_escaped(root.threshold).add(" of ").add_escaped(root.members).add(" sign</p>");
    for (const Missing& missing : root.missing) {
      if (!root.lifecycle.is_in_use()) break;
      out.add("<p class=\"quiet\">without ").add_escaped(missing.node);
      if (!is_reported_for_node(missing, overview.nodes)) out.add(": ").add_escaped(missing.why);
      out.add("</p>");
    }
    out.add("</td><td>");
    if (root.lifecycle.epoch != 0) {
      out.add("<p class=\"quiet\">")
          .add_escaped(format_shares(root.lifecycle, overview.now_ms / 1000))
          .add("</p>");
    }
    out.add(certificates_of(root, overview.now_ms / 1000));
    for (const Notice& notice : root.lifecycle.notices) {
      if (notice.weight != Weight::note) continue;
      out.add("<p class=\"note\">").add_escaped(notice.message).add("</p>");
    }
    out.add("</td></tr>");
  }
  return out.add("</tbody></table></div>");
}

Html ledger_of(const Ledger& ledger) {
  Html out;
  out.add("<dt>ledger</dt><dd>").add_escaped(ledger.records).add(" records <code class=\"quiet\">");
  out.add_escaped(std::string_view(ledger.root).substr(0, shown_digits)).add("</code></dd>");
  if (ledger.cosigners.empty()) return out;
  out.add("<dt>cosigned</dt><dd>");
  bool is_first = true;
  for (const Cosigner& cosigner : ledger.cosigners) {
    if (!is_first) out.add(", ");
    is_first = false;
    out.add_escaped(cosigner.node)
        .add(" <span class=\"quiet\">at ")
        .add_escaped(cosigner.records)
        .add("</span>");
  }
  return out.add("</dd>");
}

Html replica_facts(const std::vector<wire::ReplicaHealth>& replicas) {
  Html out;
  if (replicas.empty()) return out;
  out.add("<dt>replicas</dt><dd class=\"");
  out.add(std::ranges::all_of(replicas, is_serving) ? Markup("good") : Markup("worn")).add("\">");
  out.add_escaped(format_replicas(replicas)).add("</dd>");
  const auto self = std::ranges::find_if(replicas, &wire::ReplicaHealth::is_self);
  if (self != replicas.end())
    out.add("<dt>answered by</dt><dd>").add_escaped(self->name).add("</dd>");
  return out;
}

Html nodes_of(const Overview& overview) {
  Html out;
  if (overview.nodes.empty()) return out;
  out.add("<h2>Nodes</h2><ul class=\"cards\">");
  for (const Node& node : overview.nodes) {
    const bool is_well = node.is_reachable && node.has_custody() && node.problem.empty() &&
                         wire::refusing(node.faults, "") == nullptr;
    out.add("<li><div class=\"top\"><h3>").add_escaped(node.name).add("</h3><span class=\"");
    out.add(is_well ? Markup("good") : Markup("bad")).add("\">");
    out.add(node.is_reachable ? Markup("answers") : Markup("does not answer"));
    out.add("</span></div><dl class=\"facts\"><dt>operator</dt><dd>")
        .add_escaped(node.operator_name);
    out.add("</dd>");
    if (node.is_reachable) {
      out.add("<dt>keys</dt><dd>")
          .add_escaped(node.custody)
          .add(": ")
          .add_escaped(node.custody_state);
      out.add("</dd><dt>version</dt><dd>").add_escaped(node.version).add("</dd>");
    }
    if (node.ledger) out.add(ledger_of(*node.ledger));
    out.add(replica_facts(node.replicas));
    out.add("</dl>");
    if (!node.problem.empty()) out.add("<p class=\"bad\">").add_escaped(node.problem).add("</p>");
    out.add("</li>");
  }
  return out.add("</ul>");
}

Html end_of(std::uint64_t until_s, std::uint64_t now_s) {
  Html out;
  if (until_s > now_s) return out.add(", good for ").add_escaped(format_span(until_s - now_s));
  out.add(", <span class=\"bad\">out of date for ");
  return out.add_escaped(format_span(now_s - until_s)).add("</span>");
}

// A gateway has documents, a node its own bundle and lists.
Html documents_of(const Overview& overview) {
  const wire::Health& own = overview.own;
  const std::uint64_t now_s = overview.now_ms / 1000;
  Html out;
  if (overview.documents.empty() && own.lists.empty() && own.bundle_version == 0) return out;
  out.add("<h2>Whom to trust</h2><dl class=\"panel facts\">");
  for (const Document& document : overview.documents) {
    out.add(document.kind == Document::Kind::bundle ? Markup("<dt>trust bundle</dt><dd>")
                                                    : Markup("<dt>revocation list</dt><dd>"));
    out.add_escaped(document.number).add(end_of(document.until_s, now_s)).add("</dd>");
  }
  if (own.bundle_version != 0) {
    out.add("<dt>trust bundle</dt><dd>").add_escaped(own.bundle_version);
    out.add(end_of(own.bundle_expires, now_s)).add("</dd>");
  }
  for (const wire::ListHealth& list : own.lists) {
    out.add("<dt>revocation list</dt><dd>")
        .add_escaped(list.number)
        .add(" of ")
        .add_escaped(list.root);
    out.add(", ").add_escaped((list.bytes + 1023) / 1024).add(" KiB");
    out.add(end_of(list.next_update, now_s)).add("</dd>");
  }
  return out.add("</dl>");
}

Html extras_of(const Extras& extras) {
  Html out;
  if (extras.facts.empty()) return out;
  out.add("<h2>").add_escaped(extras.title).add("</h2><dl class=\"panel facts\">");
  for (const auto& [label, value] : extras.facts)
    out.add("<dt>").add_escaped(label).add("</dt><dd>").add_escaped(value).add("</dd>");
  return out.add("</dl>");
}

// A bar for each minute of the last hour: yes at the bottom, no on top of it.
Html chart_of(const Overview& overview) {
  constexpr std::uint64_t height = 100;
  constexpr std::uint64_t step = 10;
  const auto minutes = overview.tally.minutes(overview.now_ms);
  std::uint64_t max_count = 1;
  for (const Tally::Minute& minute : minutes) {
    max_count = std::max(max_count, minute.allowed + minute.refused);
  }
  Html out;
  out.add(
      "<svg viewBox=\"0 0 600 101\" preserveAspectRatio=\"none\" role=\"img\""
      " aria-label=\"Decisions in each minute of the last hour\">"
      "<rect class=\"floor\" x=\"0\" y=\"100\" width=\"600\" height=\"1\"/>");
  const auto bar = [&](Markup kind, std::size_t index, std::uint64_t above, std::uint64_t count) {
    if (count == 0) return;
    const std::uint64_t tall = std::max<std::uint64_t>(count * height / max_count, 2);
    const std::uint64_t top = height - std::min(height, above * height / max_count + tall);
    out.add("<rect class=\"").add(kind).add("\" x=\"").add_escaped(index * step + 1).add("\" y=\"");
    out.add_escaped(top).add("\" width=\"8\" height=\"").add_escaped(tall).add("\"/>");
  };
  for (std::size_t i = 0; i < minutes.size(); ++i) {
    bar("yes", i, 0, minutes[i].allowed);
    bar("no", i, minutes[i].allowed, minutes[i].refused);
  }
  return out.add("</svg>");
}

Html decisions_of(const Overview& overview) {
  const Tally& tally = overview.tally;
  Html out;
  if (overview.started_ms == 0) return out;
  out.add("<h2>Decisions, last hour</h2><div class=\"panel\"><div class=\"rates\">");
  Tally::Minute hour;
  for (const Tally::Minute& minute : tally.minutes(overview.now_ms)) {
    hour.allowed += minute.allowed;
    hour.refused += minute.refused;
  }
  out.add("<span><strong class=\"good\">")
      .add_escaped(hour.allowed)
      .add("</strong> allowed</span>");
  out.add("<span><strong class=\"bad\">")
      .add_escaped(hour.refused)
      .add("</strong> not allowed</span>");
  out.add("</div>").add(chart_of(overview)).add("</div>");
  if (tally.recent().empty()) return out;
  out.add("<h2>Newest decisions</h2><ol class=\"panel rows\">");
  for (const Decision& decision : tally.recent()) {
    const bool is_allowed = decision.outcome == Outcome::allowed;
    out.add("<li><span class=\"quiet\">")
        .add_escaped(clock_of(decision.time_ms))
        .add("</span><span class=\"");
    out.add(is_allowed ? Markup("good") : Markup("bad"))
        .add("\">")
        .add_escaped(name(decision.outcome));
    out.add("</span><span><code>")
        .add_escaped(decision.code)
        .add("</code></span><span class=\"quiet\">");
    out.add_escaped(decision.about).add("</span></li>");
  }
  return out.add("</ol>");
}

Html people_of(Markup role, const std::vector<std::string>& names) {
  Html out;
  if (names.empty()) return out;
  return out.add("<dt>").add(role).add("</dt><dd>").add_escaped(joined(names)).add("</dd>");
}

Html waiting_of(const Overview& overview) {
  constexpr std::size_t max_shown = 6;  // the roots must not vanish below them on a phone
  Html out;
  if (overview.waiting.empty()) return out;
  out.add("<h2>Waiting for approval</h2><ol class=\"cards\">");
  const std::uint64_t now_s = overview.now_ms / 1000;
  for (std::size_t i = 0; i < std::min(overview.waiting.size(), max_shown); ++i) {
    const Waiting& waiting = overview.waiting[i];
    out.add("<li><div class=\"top\"><h3>");
    out.add_escaped(waiting.requester.empty() ? "Somebody" : waiting.requester);
    out.add(" asks</h3><span class=\"worn left\">");
    out.add_escaped(format_span(waiting.until_s - std::min(now_s, waiting.until_s)));
    out.add(" left</span></div><p>").add_escaped(waiting.about).add("</p><dl class=\"facts\">");
    out.add(people_of("may approve", waiting.may_approve));
    out.add(people_of("approved", waiting.approved_by));
    out.add(people_of("declined", waiting.declined_by));
    out.add("</dl><code class=\"command\">").add_escaped(waiting.command()).add("</code></li>");
  }
  out.add("</ol>");
  if (overview.waiting.size() <= max_shown) return out;
  out.add("<p class=\"note quiet\">").add_escaped(overview.waiting.size() - max_shown);
  return out.add(" more: <code>quorate request list</code></p>");
}

Html guests_of(const Overview& overview) {
  Html out;
  if (!overview.connections || overview.connections->guests_admitted == 0) return out;
  const Connections& counts = *overview.connections;
  out.add("<h2>Guests</h2><dl class=\"panel facts\"><dt>connected</dt><dd>")
      .add_escaped(counts.guests);
  out.add("</dd><dt>since the start</dt><dd>").add_escaped(counts.guests_admitted);
  out.add("</dd><dt>closed to make room</dt><dd>").add_escaped(counts.guests_displaced);
  return out.add("</dd></dl>");
}

// `'sha256-…'`, by which a browser knows what may run.
std::string source_of(Markup markup) {
  const std::string_view text = markup.text();
  unsigned char hash[crypto_hash_sha256_BYTES];
  crypto_hash_sha256(hash, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  char base64[sodium_base64_ENCODED_LEN(sizeof hash, sodium_base64_VARIANT_ORIGINAL)];
  sodium_bin2base64(base64, sizeof base64, hash, sizeof hash, sodium_base64_VARIANT_ORIGINAL);
  return "'sha256-" + std::string(base64) + "'";
}

}  // namespace

std::string page(const Overview& overview) {
  const std::vector<Problem> problems = problems_of(overview);
  Html out;
  out.add(
      "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><title>");
  out.add(problems.empty() ? Markup("") : Markup("(!) ")).add_escaped(overview.name);
  out.add("</title><link rel=\"icon\" href=\"data:,\"><style>").add(style);
  out.add("</style></head><body><main><h1>")
      .add_escaped(overview.name)
      .add("</h1><p class=\"quiet\">");
  out.add_escaped(overview.about)
      .add("</p><p class=\"quiet\">version ")
      .add_escaped(overview.version);
  if (overview.started_ms != 0) {
    const std::uint64_t up_ms =
        overview.now_ms > overview.started_ms ? overview.now_ms - overview.started_ms : 0;
    out.add(", up for ").add_escaped(format_span(up_ms / 1000));
  }
  out.add(", as of ").add_escaped(day_of(overview.now_ms)).add(" ");
  out.add_escaped(clock_of(overview.now_ms)).add(" UTC</p>").add(state_of(overview, problems));
  out.add(waiting_of(overview)).add(extras_of(overview.extras));
  out.add(nodes_of(overview)).add(roots_of(overview)).add(guests_of(overview));
  out.add(documents_of(overview)).add(decisions_of(overview));
  return out.add("</main><script>").add(script).add("</script></body></html>\n").text();
}

std::vector<std::pair<std::string, std::string>> page_headers() {
  return {{"Content-Security-Policy",
           "default-src 'none'; base-uri 'none'; form-action 'none';"
           " frame-ancestors 'none'; connect-src 'self'; img-src data:;"
           " style-src " +
               source_of(style) + "; script-src " + source_of(script)},
          {"Cache-Control", "no-store"},
          {"Referrer-Policy", "no-referrer"},
          {"X-Content-Type-Options", "nosniff"}};
}

constinit const Markup style = R"(
:root {
  color-scheme: light dark;
  --ground: #f6f7f9; --card: #fff; --ink: #1b2230; --quiet: #5d6778; --line: #dfe3ea;
  --good: #0b7a5c; --worn: #9a6200; --bad: #b8322a; --bar: #2f9e80;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ground: #11151c; --card: #1a202b; --ink: #e7ebf2; --quiet: #98a3b6; --line: #2b3443;
    --good: #4cc9a2; --worn: #e6ad4e; --bad: #ff8f85; --bar: #2f9e80;
  }
}
* { box-sizing: border-box; margin: 0; }
body { background: var(--ground); color: var(--ink); font: 15px/1.5 system-ui, "DejaVu Sans", sans-serif; }
main { max-width: 68rem; margin: 0 auto; padding: 1.5rem 1rem 3rem; }
h1 { font-size: 1.6rem; line-height: 1.2; }
h2 { font-size: .8rem; letter-spacing: .08em; text-transform: uppercase; color: var(--quiet); margin: 2rem 0 .6rem; }
h3 { font-size: 1.05rem; overflow-wrap: anywhere; }
ul, ol { list-style: none; padding: 0; }
.quiet { color: var(--quiet); }
.note { margin-top: .5rem; font-size: .875rem; }
.good { color: var(--good); } .worn { color: var(--worn); } .bad { color: var(--bad); }
code { font: .9em ui-monospace, "DejaVu Sans Mono", monospace; }
.state { margin-top: 1rem; padding: .75rem 1rem; background: var(--card); border: 1px solid var(--line);
  border-left: .35rem solid currentColor; border-radius: .5rem; }
.state li, .state p { color: var(--ink); overflow-wrap: anywhere; }
.state li::before { content: "\25CF"; margin-right: .5rem; }
.state li.worn::before { color: var(--worn); } .state li.bad::before { color: var(--bad); }
.cards { display: grid; gap: .75rem; grid-template-columns: repeat(auto-fill, minmax(min(100%, 19rem), 1fr)); }
.cards > li, .panel { background: var(--card); border: 1px solid var(--line); border-radius: .5rem; padding: .8rem 1rem; }
.cards p { overflow-wrap: anywhere; }
table { width: 100%; border-collapse: collapse; table-layout: fixed; }
th, td { padding: .4rem .75rem .4rem 0; text-align: left; vertical-align: top; overflow-wrap: anywhere; }
thead th, th p { color: var(--quiet); font-weight: normal; }
thead th:first-child { width: 18%; } thead th:last-child { width: 38%; }
tbody tr { border-top: 1px solid var(--line); }
.left { white-space: nowrap; }
.command { display: block; margin-top: .5rem; padding: .4rem .6rem; background: var(--ground); border-radius: .35rem;
  overflow-wrap: anywhere; user-select: all; }
.top { display: flex; gap: .5rem; justify-content: space-between; align-items: baseline; }
.pips { display: flex; flex-wrap: wrap; gap: .3rem; margin: .25rem 0 .2rem; }
.pips i { width: .95rem; height: .95rem; border-radius: 50%; border: 2px solid var(--quiet); }
.pips i.on { background: currentColor; border-color: currentColor; }
.pips b { width: 2px; margin: -.15rem .1rem; background: var(--quiet); }
.facts { display: grid; grid-template-columns: auto 1fr; gap: .1rem .75rem; margin-top: .4rem; }
.facts dt { color: var(--quiet); } .facts dd { overflow-wrap: anywhere; }
.rates { display: flex; flex-wrap: wrap; gap: .25rem 1.5rem; margin-bottom: .5rem; }
.rates strong { font-size: 1.25rem; }
svg { display: block; width: 100%; height: 5rem; }
svg .yes { fill: var(--bar); } svg .no { fill: var(--bad); } svg .floor { fill: var(--line); }
.rows li { display: grid; grid-template-columns: 5.5rem 5rem 13rem 1fr; gap: 0 .75rem; padding: .3rem 0;
  border-top: 1px solid var(--line); }
.rows li:first-child { border-top: 0; }
.rows span { overflow-wrap: anywhere; }
.late main { opacity: .55; }
@media (max-width: 40rem) {
  thead { display: none; }
  tbody tr { display: grid; grid-template-columns: 2fr 3fr; padding: .5rem 0; }
  tbody tr:first-child { border-top: 0; }
  th, td { padding: 0 .5rem 0 0; }
  .rows li { grid-template-columns: 5rem 1fr; }
  .rows li span:nth-child(n+3) { grid-column: 2 / -1; }
}
)";

// Takes the page anew while somebody looks at it. One that can't be had is dimmed: what it shows is
// old.
constinit const Markup script = R"(
setInterval(async () => {
  if (document.hidden || location.protocol === "file:") return;
  try {
    const answer = await fetch(location.href, {cache: "no-store"});
    if (!answer.ok) throw new Error(answer.status);
    const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
    document.querySelector("main").replaceWith(fresh.querySelector("main"));
    document.title = fresh.title;
    document.body.classList.remove("late");
  } catch { document.body.classList.add("late"); }
}, 5000);
)";

Html& Html::add_escaped(std::string_view text) {
  for (const char c : text) {
    switch (c) {
      case '&': text_ += "&amp;"; break;
      case '<': text_ += "&lt;"; break;
      case '>': text_ += "&gt;"; break;
      case '"': text_ += "&quot;"; break;
      case '\'': text_ += "&#39;"; break;
      default: text_ += c >= ' ' && c <= '~' ? c : '?';
    }
  }
  return *this;
}

}  // namespace quorate::status

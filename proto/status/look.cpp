#include "proto/status/look.h"

namespace quorate::status {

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

}  // namespace quorate::status

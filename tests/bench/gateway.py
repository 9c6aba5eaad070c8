"""`script/bench gateway`. The gateway and oauth2-proxy take turns, because a machine's speed changes within seconds."""

import contextlib
import importlib
import pathlib
import re
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import NamedTuple

from options import parser_of

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("acme", "deploy", "walk")]
parser = parser_of("gateway")
parser.add_argument("seconds", type=int, nargs="?", default=5)
parser.add_argument("--rounds", type=int, default=5)
parser.add_argument("--connections", type=int, default=100)
OPTIONS = parser.parse_args()
MS_OF_UNIT = {"us": 0.001, "ms": 1, "s": 1000}
FEW, MANY = 100, 100_000
# Each request has the cookie of a person who is drawn at random.
WRK_SCRIPT = """
local requests = {}
function init(arguments)
  for cookie in io.lines(arguments[1]) do
    requests[#requests + 1] = wrk.format(nil, nil, {
      Cookie = cookie, ["X-Original-Method"] = "GET", ["X-Original-URI"] = "/", ["X-Forwarded-Host"] = "wiki.example"})
  end
end
function request() return requests[math.random(#requests)] end
"""
# Each cookie in turn, until all have been answered.
FIRST_VISITS = """
local sent, answered = 0, 0
function request() sent = sent + 1; return requests[sent % #requests + 1] end
function response() answered = answered + 1; if answered > #requests then os.exit(0) end end
"""


class Server(NamedTuple):
    words: list[str]
    path: str
    cookies: pathlib.Path


class Round(NamedTuple):
    rate: float
    p99_ms: float
    peak_mb: float
    first_visits_s: float


@contextlib.contextmanager
def serving(words: list[str], port: int, log: pathlib.Path) -> Iterator[int]:
    with open(log, "w") as lines, subprocess.Popen(words, stdout=lines, stderr=lines) as server:
        try:
            while True:
                with contextlib.suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
                    break
                assert server.poll() is None, log.read_text()
                time.sleep(0.1)
            yield server.pid
        finally:
            server.terminate()


def measure(server: Server, port: int, folder: pathlib.Path) -> Round:
    def wrk(script: str, seconds: int) -> str:
        # Of answers that take longer than its patience, 2 s unless told, wrk would count none.
        return subprocess.check_output(
            ["wrk", f"--connections={OPTIONS.connections}", "--threads=1", f"--duration={seconds}", "--timeout=60", "--latency",
             f"--script={folder}/{script}", f"http://127.0.0.1:{port}{server.path}", "--", str(server.cookies)], text=True)

    with serving(server.words, port, folder / "log") as pid:
        start = time.monotonic()
        wrk("first.lua", 600)
        first_visits_s = time.monotonic() - start
        report = wrk("wrk.lua", OPTIONS.seconds)
        peak_kb = int(pathlib.Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0])
    assert "Non-2xx" not in report and "Socket errors" not in report, report
    [p99] = (float(number) * MS_OF_UNIT[unit] for number, unit in re.findall(r"(?m)^ +99% +([\d.]+)(\w+)", report))
    return Round(float(report.split("Requests/sec:")[1].split()[0]), p99, peak_kb / 1024, first_visits_s)


def gateway(sessions: int, port: int, folder: pathlib.Path) -> Server:
    (site := folder / str(sessions)).mkdir()
    (site / "cookies").write_bytes(subprocess.check_output([OPTIONS.programs / "quorate-gateway-site", site, str(port), str(sessions)]))
    return Server([str(OPTIONS.programs / "quorate-gateway"), "run", str(site / "gateway.toml")], "/v1/nginx", site / "cookies")


def oauth2_proxy(port: int, folder: pathlib.Path) -> Server:
    """With its defaults: the session is in the cookie, and each request is logged. The provider is imitated."""
    def shell(line: str) -> str:
        return subprocess.check_output(line, shell=True, cwd=folder, text=True, stderr=subprocess.DEVNULL)

    shell("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=id -addext subjectAltName=IP:127.0.0.1 -keyout id.key -out id.pem")
    imitated = importlib.import_module("provider")
    provider = imitated.Provider(folder / "id.pem", folder / "id.key", lambda: int(time.time()), imitated.Habits(secret="s"))
    prefix = importlib.import_module("conda_forge").from_conda_forge("oauth2-proxy", "oauth2-proxy")
    own = f"127.0.0.1:{port}"
    words = [f"{prefix}/bin/oauth2-proxy", f"--http-address={own}", "--provider=oidc", f"--oidc-issuer-url={provider.url}",
             f"--provider-ca-file={folder}/id.pem", "--client-id=quorate", "--client-secret=s", "--email-domain=*",
             f"--cookie-secret={'c' * 32}", "--cookie-secure=false", f"--redirect-url=http://{own}/oauth2/callback",
             "--code-challenge-method=S256", "--insecure-oidc-skip-nonce=false", "--set-xauthrequest", "--upstream=static://200"]
    curl = "curl -s --noproxy '*' --cacert id.pem -b jar -c jar -o page"
    with serving(words, port, folder / "log"):
        link = shell(f"{curl} -w '%{{redirect_url}}' http://{own}/oauth2/start")
        shell(f"{curl} -L '{link}&sub=1&email=person-1@corp.example'")
    cookies = re.findall(r"_oauth2_proxy\t\S+", (folder / "jar").read_text())
    assert cookies, (folder / "log").read_text()
    (folder / "cookies").write_text(cookies[0].replace("\t", "="))
    return Server(words, "/oauth2/auth", folder / "cookies")


def main(folder: pathlib.Path) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    (folder / "wrk.lua").write_text(WRK_SCRIPT)
    (folder / "first.lua").write_text(WRK_SCRIPT + FIRST_VISITS)
    for words in (["up", "--custody", "file"], ["down"]):  # only for the home that [login] needs
        subprocess.check_output([str(OPTIONS.programs / "quorate"), "dev", *words, "--dir", str(folder / "q")])
    servers = {"oauth2-proxy": oauth2_proxy(port, folder)} | {f"{n:,} sessions": gateway(n, port, folder) for n in (FEW, MANY)}
    crowded = servers[f"{MANY:,} sessions"]
    (folder / "active").write_text("\n".join(crowded.cookies.read_text().split()[::MANY // FEW]))
    servers[f"{MANY:,} sessions, {FEW} in use"] = crowded._replace(cookies=folder / "active")
    rounds = [[measure(server, port, folder) for server in servers.values()] for _ in range(OPTIONS.rounds)]
    for name, own in zip(servers, zip(*rounds)):
        rate, p99, peak, _ = map(statistics.median, zip(*own))
        print(f"{name}: {rate:.0f} a second, p99 {p99:.1f} ms, {peak:.0f} MB")
    for what, ratios in (("rate, to oauth2-proxy's", [few.rate / theirs.rate for theirs, few, _, _ in rounds]),
                         ("rate of first requests after a restart, to oauth2-proxy's",
                          [MANY / many.first_visits_s / theirs.rate for theirs, _, many, _ in rounds]),
                         ("p99, to oauth2-proxy's", [few.p99_ms / theirs.p99_ms for theirs, few, _, _ in rounds]),
                         (f"rate with {MANY:,} sessions, to that with {FEW}", [many.rate / few.rate for _, few, many, _ in rounds]),
                         (f"the same, with {FEW} of them in use", [idle.rate / few.rate for _, few, _, idle in rounds])):
        print(f"{what}: {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


with tempfile.TemporaryDirectory() as scratch:
    main(pathlib.Path(scratch))

"""`script/bench gateway`. The gateway and nginx take turns, because a machine's speed changes within seconds."""

import contextlib
import pathlib
import re
import resource
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import NamedTuple

from options import parser_of

parser = parser_of("gateway")
parser.add_argument("seconds", type=int, nargs="?", default=10)
parser.add_argument("--rounds", type=int, default=3)
OPTIONS = parser.parse_args()
MS_OF_UNIT = {"us": 0.001, "ms": 1, "s": 1000}


class Round(NamedTuple):
    rate: float
    p50_ms: float
    p99_ms: float


@contextlib.contextmanager
def serving(words: list[str], port: int, log: pathlib.Path) -> Iterator[None]:
    with open(log, "w") as lines, subprocess.Popen(words, stderr=lines) as server:
        try:
            while True:
                with contextlib.suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
                    break
                assert server.poll() is None, log.read_text()
                time.sleep(0.1)
            yield
        finally:
            server.terminate()


def ask_with_wrk(port: int, headers: list[str]) -> Round:
    # Of answers that take longer than its patience, 2 s unless told, wrk would count none.
    said = subprocess.check_output(
        ["wrk", "--connections=1000", "--threads=2", f"--duration={OPTIONS.seconds}", "--timeout=60", "--latency",
         *(f"--header={header}" for header in headers), f"http://127.0.0.1:{port}/v1/nginx"], text=True)
    assert "Non-2xx" not in said and "Socket errors" not in said, said
    p50, p99 = (float(number) * MS_OF_UNIT[unit] for number, unit in re.findall(r"(?m)^ +(?:50|99)% +([\d.]+)(\w+)", said))
    return Round(float(said.split("Requests/sec:")[1].split()[0]), p50, p99)


def main(site: pathlib.Path) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    temporary = "".join(f"{name}_temp_path .;" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    # Without multi_accept, nginx sometimes keeps new connections waiting for seconds, and that would be its p99.
    (site / "nginx.conf").write_text(f"""daemon off; master_process off; pid pid; events {{ worker_connections 2048; multi_accept on; }}
        http {{ access_log off; {temporary} server {{ listen 127.0.0.1:{port} backlog=2048; return 200; }} }}""")
    headers = subprocess.check_output([str(OPTIONS.programs / "quorate-gateway-site"), str(site), str(port)], text=True).splitlines()
    headers += ["X-Original-Method: GET", "X-Original-URI: /", "X-Forwarded-Host: wiki.example"]
    servers = {"the gateway": [str(OPTIONS.programs / "quorate-gateway"), "run", str(site / "gateway.toml")],
               "nginx": ["/usr/sbin/nginx", "-p", str(site), "-e", "stderr", "-c", "nginx.conf"]}
    rounds: dict[str, list[Round]] = {name: [] for name in servers}
    for number in range(1, OPTIONS.rounds + 1):
        for name, words in servers.items():
            with serving(words, port, site / "log"):
                rounds[name].append(one := ask_with_wrk(port, headers))
            print(f"round {number}, {name}: {one.rate:.0f} a second, p99 {one.p99_ms:.0f} ms", flush=True)
    for name, all_of_it in rounds.items():
        rate, p50, p99 = map(statistics.median, zip(*all_of_it))
        print(f"{name}: {rate:.0f} a second, p50 {p50:.0f} ms, p99 {p99:.0f} ms")
    ratios = sorted(ours.p99_ms / theirs.p99_ms for ours, theirs in zip(*rounds.values()))
    print(f"p99 is {statistics.median(ratios):.2f} times nginx's ({ratios[0]:.2f} to {ratios[-1]:.2f})")


with tempfile.TemporaryDirectory() as scratch:
    main(pathlib.Path(scratch))

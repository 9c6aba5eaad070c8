"""`script/bench tls`."""

from loaded_quorum import LoadedQuorum
from options import parser_of

LOGINS_A_SECOND = 50
OPTIONS = parser_of("tls", 0).parse_args()

with LoadedQuorum(OPTIONS.programs) as quorum:
    quorum.prepare(2, 3, OPTIONS.verdicts)
    for algorithm in ("ed25519", "rsa-2048", "rsa-3072"):
        quorum.allow_servers(algorithm)
        quorum.start(*quorum.names())
        quorum.create_ca(algorithm, algorithm)
        quorum.kill(*quorum.names())
        most = quorum.measure(algorithm, OPTIONS.seconds)
        print(f"2 of 3, TLS certificates, {algorithm}: {most.rate:.0f} a second; processor us each: "
              f"all nodes {most.nodes_us():.0f}, the busiest {most.busiest_us():.0f}, client {most.cost_us['client']:.0f}", flush=True)
    for flooded in ("", "rsa-3072"):
        logins = quorum.measure("ssh-users", OPTIONS.seconds, LOGINS_A_SECOND, flooded=flooded)
        print(f"{LOGINS_A_SECOND} SSH certificates a second, {f'while {flooded} is flooded' if flooded else 'alone'}: "
              f"p50 {logins.wait_ms(0.5):.1f} ms, p99 {logins.wait_ms(0.99):.1f} ms", flush=True)

"""Lists that fill up, and very many certificates at once. OpenSSL and nginx judge; the times are only printed.

    mass_revocation_test.py BIN COUNT
"""

import shutil
import socket
import ssl
import subprocess
import sys
import time
import unittest

from revoking_quorum import THREE, RevokingQuorum

COUNT = int(sys.argv.pop(2))
PATIENTLY = "--timeout 300"  # under the sanitizers, a node may take longer than the default for a full list
NGINX = """daemon off;
pid nginx.pid;
error_log stderr;
events {}
http {
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  server {
    listen 127.0.0.1:PORT ssl;
    ssl_certificate web.pem;
    ssl_certificate_key web.key;
    ssl_verify_client on;
    ssl_client_certificate tls.pem;
    ssl_crl served/tls.crl;
    error_page 495 = @refused;
    location / { return 200 "$ssl_client_verify"; }
    location @refused { return 403 "$ssl_client_verify"; }
  }
}
"""


def serials(count):
    """For the shell. No ledger has them, and they are lower than those that the root gives."""
    return f"$(seq -f serial:tls:4%031.0f {count})"


def timed(what, line):
    began = time.monotonic()
    q.run(f"{line} {PATIENTLY}", timeout_s=800)
    print(f"{what}: {time.monotonic() - began:.1f} s", flush=True)


class Crowds(unittest.TestCase):
    def setUp(self):
        q.restore()
        q.start(*q.names())

    def test_a_full_list_takes_a_person_is_renewed_under_two_roots_and_makes_room(self):
        for name in ("first", "last", "second", "good"):
            q.issue(name, "alice")
        full = q.json(f"revoke first.pem {serials(4700)} last.pem --to served {PATIENTLY}", exit=1)
        self.assertEqual(full["error"]["code"], "list_full")
        self.assertIn("--batch", full["error"]["next"])
        self.assertEqual((q.is_revoked("first"), q.is_revoked("last")), (True, False))
        q.run(f"quorate revoke bob {PATIENTLY}")
        q.refuses("bob")

        q.run(f"quorate root create second --purpose revocation {THREE} && quorate revoke second.pem --root second {PATIENTLY}")
        for root in ("second", "revocations"):
            q.run(f"rm -r served; quorate revoke --renew --root {root} --to served {PATIENTLY}")
            self.assertTrue(q.is_revoked("first") and q.is_revoked("second"), root)
        q.run(f"quorate revoke last.pem --batch --root revocations --to served {PATIENTLY}")
        self.assertEqual([name for name in ("first", "last", "second", "good") if not q.is_revoked(name)], ["good"])

    def test_nginx_refuses_the_last_of_very_many(self):
        q.issue("web", "q/client/requester")
        for person in ("alice", "bob"):
            q.run(f"quorate x509-cert --root tls --common-name {person} --key {person} -V +1d -o {person}-tls.pem")
        # Linux gives a command's arguments a quarter of the stack.
        timed(f"revoking {COUNT:,}", f"ulimit -s 32768; quorate revoke --batch --to served {serials(COUNT - 1)} alice-tls.pem")
        self.assertEqual(q.run("openssl crl -in served/tls.crl -noout -text | grep -c 'Serial Number'").stdout, f"{COUNT}\n")
        self.start_nginx()
        self.assertEqual(self.verdict_on("alice"), "FAILED:certificate revoked")
        self.assertEqual(self.verdict_on("bob"), "SUCCESS")

        timed("revoking a person afterwards", "quorate revoke bob --to served")
        q.refuses("bob")
        self.assertTrue(q.is_revoked("alice-tls") and q.is_revoked("bob-tls"))
        before = q.crl_number()
        timed("renewing four days later", f"{q.move_clocks(4)} quorate revoke --renew --key timer --to served")
        self.assertGreater(q.crl_number(), before)

    def start_nginx(self):
        """It is given a socket that listens already, so a client can't come too early."""
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.address = listener.getsockname()
            (q.folder / "nginx.conf").write_text(NGINX.replace("PORT", str(self.address[1])))
            listener.setblocking(False)
            server = subprocess.Popen([shutil.which("nginx") or "/usr/sbin/nginx", "-e", "stderr", "-p", q.folder, "-c", "nginx.conf"],
                                      env={"NGINX": f"{listener.fileno()};"}, pass_fds=[listener.fileno()])
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)

    def verdict_on(self, person):
        context = ssl.create_default_context(cafile=q.folder / "tls.pem")
        context.load_cert_chain(q.folder / f"{person}-tls.pem", q.folder / f"{person}-tls.key")
        with context.wrap_socket(socket.socket(), server_hostname="web.corp.example") as connection:
            connection.settimeout(300)
            connection.connect(self.address)
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            with connection.makefile() as answer:
                return answer.read().splitlines()[-1]


with RevokingQuorum(sys.argv.pop(1)) as q:
    q.prepare()
    unittest.main()

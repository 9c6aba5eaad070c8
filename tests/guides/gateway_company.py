"""The company of docs/use/gateway.md, in namespaces of its own, where the page's host names and ports work as they are.

The quorums, the gateway, the proxy and the application are real. The identity provider is imitated, and a reload of the proxy is a restart.
"""

import asyncio
import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import threading
import time
import urllib.parse

import namespace
import provider
from aiohttp import web
from company import Company
from pages import REPOSITORY

GUIDE, SITE, BOB = "docs/use/gateway.md", "https://wiki.example.com", "bob@laptop"
NAMES = [f"{name}.example.com" for name in ("wiki", "shop", "bastion")]
DASHBOARD = """<!doctype html><h1>The wiki</h1><a href="/quorate/logout">Leave</a><script>
const socket = new WebSocket("wss://" + location.host + "/socket");
var echo = "", poll = "", wanted = "";
socket.onmessage = (event) => { echo = event.data; };
setInterval(async () => {
  if (!wanted || poll.startsWith(wanted)) return;
  const asked = wanted;
  socket.send(asked);
  poll = [asked, (await fetch("/data")).status, (await fetch("/api/items")).status].join(" ");
}, 100);
</script>"""
WORKER = "onfetch = (event) => event.respondWith(fetch(event.request, {signal: new AbortController().signal}));"


def enter_namespaces():
    # sshd needs the real root, so that is tried first.
    namespace.enter(f"127.0.0.1 localhost {' '.join(NAMES)}\n127.0.1.1 gw1.example.com\n127.0.1.2 gw2.example.com\n",
                    namespace.WAYS[::-1])


class ProviderPages(provider.Pages):
    """With a page that asks who is there, and a cookie that remembers it."""

    def do_GET(self):
        asked = dict(urllib.parse.parse_qsl(self.path.partition("?")[2]))
        self.person = asked.get("as") or self.headers.get("Cookie", "").removeprefix("as=")
        if not self.path.startswith("/auth"):
            super().do_GET()
        elif self.person:
            self.path += f"&sub=id-{self.person}&email={self.person}@corp.example"
            super().do_GET()
        elif asked.get("prompt") == "none":
            self.answer({}, 302, Location=f"{asked['redirect_uri']}?error=login_required&state={asked['state']}")
        else:
            links = " ".join(f'<a href="{self.path}&as={name}">{name}</a>' for name in self.server.groups)
            self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Type: text/html\r\nCache-Control: no-store\r\n\r\n{links}".encode())

    def end_headers(self):
        if getattr(self, "person", ""):
            self.send_header("Set-Cookie", f"as={self.person}")
        super().end_headers()


class GatewayCompany(Company):
    def __init__(self, programs, proxy):
        super().__init__(programs)
        self.proxy, self.services, self.requests, self.ahead_s = proxy, {}, [], 0
        self.certificate, self.key = self.folder / "site.pem", self.folder / "site.key"
        self.run("gw", f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=sites -keyout {self.key} "
                       f"-out {self.certificate} -addext subjectAltName=IP:127.0.0.1,DNS:{',DNS:'.join(NAMES)} && echo s3cret >secret")
        self.overlay("/etc/ssl/certs/ca-certificates.crt", self.certificate)
        self.groups = {"ann": ["staff", "r&d, west"], "bob": ["staff"], "eve": ["guests"]}
        habits = provider.Habits(lambda email, _: {"email": email, "email_verified": True, "groups": self.groups[email.split("@")[0]]},
                                 secret="s3cret")
        self.provider = provider.Provider(self.certificate, self.key, lambda: int(time.time()) + self.ahead_s, habits)
        self.provider.RequestHandlerClass, self.provider.groups = ProviderPages, self.groups
        self.provider.handle_error = lambda *_: None  # browsers drop connections
        self.answers |= {"https://id.example.com": self.provider.url, "--client-id wiki-gw": "--client-id quorate",
                         "--proxy nginx": f"--proxy {proxy}"}
        self.at_the_end.append(lambda: [service.kill() for service in self.services.values()])
        application = web.Application()
        application.router.add_route("*", "/{path:.*}", self.serve)
        threading.Thread(target=web.run_app, args=(application,), daemon=True, kwargs={
            "host": "127.0.0.1", "port": 8080, "handle_signals": False, "print": None, "loop": asyncio.new_event_loop()}).start()

    @staticmethod
    def overlay(path, own):
        """Only this test's processes see it."""
        subprocess.run(["mount", "--bind", own, path], check=True)

    async def serve(self, request):
        self.requests.append((request.raw_path, request.headers))
        if request.path == "/socket":
            socket = web.WebSocketResponse()
            await socket.prepare(request)
            async for message in socket:
                await socket.send_str(message.data)
            return socket
        if request.path.startswith("/notes.git/"):
            return web.FileResponse(file) if (file := self.folder / request.path[1:]).exists() else web.Response(status=404)
        if request.path == "/worker.js":
            return web.Response(text=WORKER, content_type="text/javascript")
        return web.Response(text=DASHBOARD, content_type="text/html",
                            headers={"Set-Cookie": "sid=abc; Path=/", "Cache-Control": "no-store"})

    def init(self, options):
        tls = f" --tls-cert {self.certificate} --tls-key {self.key}" if " --site" in f" {options}" else ""
        return f"quorate-gateway init {options} --prefix {self.path('gw')}{tls}"

    def start(self, command):
        if command.line.startswith("quorate-gateway init"):
            return self.terminal("gw", self.init(self.filled_in(command.line.removeprefix("quorate-gateway init "))))
        return super().start(command)

    def finish(self, *machines):
        restarts = "gw" in machines and "gw" in self.open and "gateway" in self.services
        super().finish(*machines)
        if restarts:  # as `init` does without --prefix
            self.start_gateway()

    def carry(self, source, name, target):
        if source == "gw":
            shutil.copy(self.path("gw", "etc/quorate") / name, self.home("gw"))
        super().carry(source, name, target)

    def start_service(self, name, line, address):
        if name in self.services:
            self.services[name].kill()
        service = self.services[name] = self.logs[name] = self.terminal("gw", f"exec {line}")
        namespace.wait_for(name, lambda: service.has_ended or namespace.is_listening(address))
        assert not service.has_ended, service.text

    def start_gateway(self, options=""):
        """A gateway that runs is killed."""
        self.start_service("gateway", f"quorate-gateway run /etc/quorate/gateway.toml {options}",
                           self.path("gw", "run/quorate-gateway/socket"))

    def systemctl(self, place, verb, name):
        if place != "gw":
            return super().systemctl(place, verb, name)
        if name == "quorate-gateway":
            return self.start_gateway()
        return self.start_service("proxy", self.proxy_command(self.path("gw")), ("127.0.0.1", 443))

    def proxy_command(self, top):
        main, written = top / "proxy.conf", top / f"etc/quorate/{self.proxy}-wiki.example.com"
        if self.proxy == "envoy":
            return f"{shutil.which('envoy')} --disable-hot-restart --concurrency 1 -l warn -c {written}.yaml"
        if self.proxy == "haproxy":
            shutil.copy(self.key, f"{self.certificate}.key")
            main.write_text(pathlib.Path(f"{written}.cfg").read_text().replace("/etc/haproxy", f"{REPOSITORY}/deploy/haproxy-gateway"))
            return f"/usr/sbin/haproxy -n 100 -f {main}"
        if self.proxy == "caddy":
            main.write_text(f"{{\nadmin off\nauto_https off\n}}\nimport {top}/etc/caddy/quorate.caddy\n")
            return f"caddy run --adapter caddyfile --config {main}"
        temporary = "".join(f"{kind}_temp_path {top}/tmp;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        main.write_text(f"daemon off; master_process off; user root; pid {top}/pid; error_log stderr; events {{}}\n"
                        f"http {{ access_log off; {temporary} include {top}/etc/nginx/conf.d/*.conf; }}")
        return f"nginx -e stderr -p {top} -c {main}"

    def protect_the_wiki(self):
        self.type_page("docs/start/deploy.md", "Set up")
        self.agree("quorate trust renew")  # so that the gateway's first bundle is not the quorum's first
        return self.type_page(GUIDE, "Protect an application")

    def refresh_gateway(self):
        """It would do so by itself within a minute."""
        gateway = self.services["gateway"]
        before = gateway.text.count("reloaded")
        gateway.send(signal.SIGHUP)
        namespace.wait_for("a reload", lambda: gateway.text.count("reloaded") > before)

    def move_clocks(self, by_s):
        self.ahead_s += by_s
        self.set_clocks(self.ahead_s, "gw", "desk", "den", "laptop", *self.members)
        self.refresh_gateway()

    def edit(self, name, old, new):
        file = self.path("gw", "etc/quorate") / name
        assert old in file.read_text(), file.read_text()
        file.write_text(file.read_text().replace(old, new, 1))

    def status(self, options, url=f"{SITE}/"):
        """With the reason of a refusal."""
        done = self.run(BOB, f"curl -sS --path-as-is -o body -w '%{{http_code}} %header{{quorate-reason}}' {options} '{url}'")
        return done.stdout.strip()

    def set_up_quorum_alone(self, place, name):
        """Returns its link."""
        def stop():
            for file in self.home(place).glob("nodes/*/pid"):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(file.read_text()), signal.SIGKILL)
        self.at_the_end.append(stop)
        printed = self.terminal(place, f"quorate setup quorum {name} --as uma --domain {name}.example --dir nodes --custody file "
                                       "--node x,y,z --hosts x=x.example:1,y=y.example:1,z=z.example:1").finish()
        return re.search(r"qr1-[\w-]{20,}", printed)[0]

    def has_real_root(self):
        return len(pathlib.Path("/proc/self/uid_map").read_text().split()[2]) > 1

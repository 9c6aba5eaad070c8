"""The packages on bare Debian 12 hosts under systemd, in a network of their own. It types the pages as they are written. Then it
upgrades, reboots, cuts the power and restores a backup. After each, sshd must refuse a newly revoked person without anybody's help.

    hosts_test.py PACKAGES [CLASS]

Needs root, mmdebstrap and a Debian mirror. One thing differs from a real deployment: the timers for lists fire every three seconds, except
while a node catches up.
"""

import itertools
import os
import pathlib
import re
import shlex
import shutil
import sys
import tempfile
import time
import unittest

from bare_debian import Debian
from machines import Hosts, why_not
from walkthrough_test import REPOSITORY, SKIPPED, People

PACKAGES = sys.argv.pop(1)
EARLIER = {folder.parent.name: folder
           for folder in pathlib.Path(os.environ.get("QUORATE_SHARED", "/nonexistent")).glob("compat/*/packages")}
NODES = ("alpha", "bravo", "charlie")
OURS = dict.fromkeys(NODES, ["quorate-node"]) | {"desk": ["quorate", "quorate-acme", "quorate-gateway"], "web": ["quorate"]}
OTHERS = {"desk": "prometheus", "web": "openssh-server nginx"}
NAMES = {"desk": "trust.corp.example chat.corp.example", "web": "web.corp.example"}
SOON = "[Timer]\nOnCalendar=*:*:0/3\nAccuracySec=100ms\nRandomizedDelaySec=0\n"
UNITS = "systemctl list-units --plain --no-legend --state=active 'quorate*' | cut -d' ' -f1"
GATEWAY = """cd /etc/quorate
cat >gateway.toml <<END
name = "https://gw.corp.example"
socket = "/run/quorate-gateway/socket"
policy = "policy.toml"
memory = "/var/lib/quorate-gateway/memory.db"
not_demanded = ["bundle", "revocation"]
END
cat >policy.toml <<END
root = [{ name = "alice", type = "ssh", key = "$(cat ~alice/.ssh/id_ed25519.pub)", person = "alice", operator = "desk" }]
require = { rule = "alice" }
END
systemctl enable --now quorate-gateway"""
SSH = "ssh -o BatchMode=yes web.corp.example true"
VISIT = 'curl -sS -H "Authorization: Bearer $(cat token)" https://web.corp.example/'
numbers = itertools.count()


def make_base(root):
    """Nothing but systemd is installed. All else waits in apt's cache, since the hosts reach no mirror."""
    debian = Debian(root)
    shutil.copytree(PACKAGES, debian.path("/srv/new"))
    for release, folder in EARLIER.items():
        shutil.copytree(folder, debian.path(f"/srv/{release}"))
    apt = "apt-get -qq -y install"
    debian.run(f"""printf 'APT::Get::Assume-Yes true;\\nDPkg::Options {{ "--force-unsafe-io"; }};\\n' >/etc/apt/apt.conf.d/test
        {apt} --no-install-recommends systemd systemd-sysv dbus procps ca-certificates >/dev/null 2>&1
        for folder in /srv/*; do {apt} -d $folder/*.deb; done
        {apt} -d curl nginx prometheus-alertmanager
        {apt} -d --no-install-recommends {" ".join(OTHERS.values())}
        for timer in renew krl krl-fetch; do
          mkdir /etc/systemd/system/quorate-$timer.timer.d; echo '{SOON}' >/etc/systemd/system/quorate-$timer.timer.d/soon.conf
        done""")


def setUpModule():
    global base
    base = unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="quorate-debian-")) + "/root"
    make_base(base)


class OnHosts(unittest.TestCase):
    """The tests of a class run in the order of their numbers, on one deployment."""

    def at(self, place, line, fails=False):
        user, _, name = place.rpartition("@")
        done = self.hosts[name].run(line, check=False, user=user or "root")
        if (done.returncode != 0) != fails:
            journal = self.hosts[name].run("journalctl --no-pager -n 20").stdout
            self.fail(f"{place}: {line}\nended with {done.returncode}:\n{done.stdout}{done.stderr[-2000:]}\n{journal}")
        return done.stdout + done.stderr

    def eventually(self, place, line):
        self.at(place, "timeout 60 sh -c " + shlex.quote(f"until ({line}) >said 2>&1; do sleep 0.3; done") + " || ! cat said")


class Operators(OnHosts):
    """The main way. Each operator's computer has ssh to her own node alone."""

    @classmethod
    def setUpClass(cls):
        laptops = {"desk": "olga", "den": "omar", "loft": "oona", "laptop": "bob"}
        cls.hosts = cls.enterClassContext(Hosts(dict.fromkeys([*NODES, *laptops], "") | {"web": NAMES["web"]}, base))
        cls.people = People(cls.hosts)
        cls.addClassCleanup(cls.people.abandon)
        for host in cls.hosts:
            host.run("apt-get install /srv/new/quorate_*.deb" + " /srv/new/quorate-node_*.deb" * (host.name in NODES))
            host.run(f"useradd --create-home {laptops[host.name]}" if host.name in laptops
                     else "apt-get install --no-install-recommends openssh-server")
        for node, (laptop, user) in zip(NODES, laptops.items()):
            key = cls.hosts[laptop].run(f"ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519 && cat .ssh/id_ed25519.pub"
                                        f" && ssh-keyscan {node}.example >.ssh/known_hosts", user=user).stdout
            cls.hosts[node].run("mkdir -p .ssh && cat >.ssh/authorized_keys && rm -r /etc/systemd/system/quorate-renew.timer.d"
                                " && systemctl daemon-reload", stdin=key)
        cls.hosts["web"].run("useradd --create-home bob")

    def takes(self, places, page, *headings):
        self.assertEqual([one.place for one in self.people.type_page(f"docs/{page}.md", *headings)], places.split())

    def test_1_one_command_for_each_operator(self):
        self.takes("olga@desk omar@den oona@loft", "start/deploy", "Set up")
        for node in NODES:
            self.at(node, f"systemctl is-enabled quorate-node@{node} && systemctl is-active quorate-renew.timer")
        self.people.type_page("docs/start/deploy.md", "Add a CA")
        self.at("oona@loft", "quorate doctor")
        self.at("charlie", "systemctl start quorate-renew && test -s /var/lib/quorate-trust/tls.crl")

    def test_2_people_servers_and_policy_while_a_node_is_down(self):
        self.at("charlie", "systemctl stop quorate-node@charlie")
        self.takes("bob@laptop olga@desk omar@den", "use/add-a-person", "1.", "2.")
        self.takes("olga@desk omar@den web", "use/add-a-server", "Invite", "Enroll")
        self.people.answers["quorate policy edit"] = "EDITOR='sed -i s/12h/14h/' quorate policy edit"
        self.takes("olga@desk omar@den", "use/change-the-policy")
        self.at("bob@laptop", f"quorate ssh-cert -V +13h && {SSH}")
        self.people.type_page("docs/use/add-a-server.md", "Get a TLS")
        self.at("web", "systemctl start quorate-ssh-host quorate-tls@nginx quorate-krl-fetch")

    def test_3_that_node_catches_up_by_itself(self):
        self.at("charlie", "systemctl start quorate-node@charlie")
        began = time.monotonic()
        line = "timeout 10 sh -c 'until quorate ssh-cert -V +13h --nodes bravo,charlie; do sleep 1; done'"
        while self.hosts["laptop"].run(line, check=False, user="bob").returncode:
            self.assertLess(time.monotonic() - began, 300)
        print(f"charlie caught up after {time.monotonic() - began:.0f} s")

    def test_4_a_gateway_in_front_of_nginx(self):
        roster = self.hosts["desk"].run("cat corp-public/roster.toml", user="olga").stdout
        self.hosts["web"].run("cat >roster.toml && apt-get install /srv/new/quorate-gateway_*.deb nginx", stdin=roster)
        self.at("web", "openssl req -x509 -newkey ed25519 -nodes -subj /CN=web.corp.example -addext subjectAltName=DNS:web.corp.example"
                       " -keyout /etc/ssl/private/web.corp.example.key -out /etc/ssl/certs/web.corp.example.pem")
        self.hosts["laptop"].run("cat >/usr/local/share/ca-certificates/web.crt && update-ca-certificates && apt-get install curl",
                                 stdin=self.at("web", "cat /etc/ssl/certs/web.corp.example.pem"))
        init = "quorate-gateway init --from roster.toml --proxy nginx --site https://web.corp.example --app 127.0.0.1:80 --group engineers"
        self.at("web", f"{init} --no-wait", fails=True)
        proposed = self.hosts["desk"].run("cat >gw.card && quorate admit gw.card --yes 2>&1", check=False, user="olga",
                                          stdin=self.at("web", "cat /etc/quorate/web-gw.card")).stdout
        self.at("omar@den", f"quorate approve {re.search('change ([0-9a-f]{16})', proposed)[1]} --yes")
        self.at("web", f"{init} && systemctl enable --now quorate-gateway && systemctl reload nginx")
        self.eventually("bob@laptop", f"quorate access https://web.corp.example >token && {VISIT} | grep 'Welcome to nginx'")
        self.at("web", "quorate-gateway init && quorate-gateway check /etc/quorate/gateway.toml")
        self.assertEqual(self.at("web", "find /var/lib/quorate-gateway ! -user quorate-gateway"), "")

    def test_5_a_leaver_after_a_power_cut_and_with_the_stricter_sshd(self):
        self.at("web", re.search("^sed .*", (REPOSITORY / "docs/use/add-a-server.md").read_text(), re.MULTILINE)[0])
        self.hosts.restart(cuts_power=True)
        self.at("charlie", "systemctl stop quorate-node@charlie")
        self.at("bob@laptop", SSH)
        self.eventually("bob@laptop", f"{VISIT} | grep 'Welcome to nginx'")
        self.people.answers["dave"] = "bob"
        self.takes("olga@desk omar@den", "use/somebody-leaves")
        self.at("web", "systemctl reload quorate-gateway")
        self.eventually("bob@laptop", f"{VISIT} -i | grep -i 'Quorate-Reason: revoked'")
        self.eventually("bob@laptop", f"{SSH} 2>&1 | grep 'Permission denied'")


class LocalFiles(OnHosts):
    @classmethod
    def setUpClass(cls):
        cls.hosts = cls.enterClassContext(Hosts({name: NAMES.get(name, "") for name in OURS}, base))
        cls.people = People(cls.hosts)
        cls.addClassCleanup(cls.people.abandon)
        for name in OURS:
            cls.equip(name)
        cls.lacking_ssh = [name for name in NODES if cls.hosts[name].run("command -v ssh-keygen", check=False).returncode]
        for name in cls.lacking_ssh:
            cls.hosts[name].run("apt-get install openssh-client")
        cls.people.type_page("docs/run/local-files.md", "Set up")
        cls.serve_lists()
        cls.people.type_page("docs/run/local-files.md", "Add a server")

    @classmethod
    def serve_lists(cls):
        at_desk = People(cls.hosts)
        at_desk.successors["alpha"] = "desk"
        at_desk.type_page("docs/run/routine.md", "Serve")

    @classmethod
    def equip(cls, name):
        cls.install(name)
        cls.hosts[name].run(f"apt-get install --no-install-recommends {OTHERS.get(name, '')}")

    @classmethod
    def install(cls, name, folder="new"):
        files = " ".join(f"/srv/{folder}/{one}_*.deb" for one in OURS[name])
        cls.hosts[name].run(f"apt-get install --reinstall --allow-downgrades {files}")

    def printed_by(self, words):
        return next(command.output for command in self.people.typed if words in command.line)

    def revocation_arrives(self):
        name = f"person{next(numbers)}"
        person = f"{name}@desk"
        for host in ("desk", "web"):
            self.at(host, f"useradd --create-home {name}")
        self.people.carry("web", "corp-public", person)
        self.at(person, f"quorate join {name} --roster corp-public/roster.toml -o card && cp corp-public/known_hosts .ssh")
        for node in NODES:
            self.people.carry(person, "card", node)
            self.at(node, f"quorate-node admit /var/lib/quorate/{node} card --group engineers --yes")
        self.at(person, f"quorate ssh-cert && {SSH}")
        self.at("alice@desk", f"quorate revoke {name}")
        self.eventually(person, f"{SSH} 2>&1 | grep 'Permission denied'")

    def test_01_the_pages_give_a_deployment_that_revokes(self):
        self.revocation_arrives()
        self.at("alice@desk", "quorate doctor")
        self.at("web", "curl -fsS $(openssl x509 -in /etc/quorate/tls/nginx.pem -noout -ext crlDistributionPoints | sed -n 's/.*URI://p')"
                       " | openssl crl -inform DER -noout -CAfile corp-public/tls.pem")

    def test_02_a_node_has_ssh_keygen(self):
        self.assertEqual(self.lacking_ssh, [])

    def test_03_an_alert_reaches_the_chat(self):
        self.at("desk", """echo 'server { listen 8065; return 200 ok; }' >/etc/nginx/conf.d/chat.conf && systemctl reload nginx""")
        self.people.type_page("docs/run/deliver-alerts.md")
        self.assertIn("localhost:9093", self.printed_by("setup alerts"))
        self.eventually("desk", "grep 'POST /hooks/' /var/log/nginx/access.log")
        self.eventually("desk", "curl -s localhost:9090/api/v1/alertmanagers | grep -F 'activeAlertmanagers\":[{'")

    def test_04_a_restart_fails_if_the_node_does_not_start(self):
        file, restart = "/var/lib/quorate/alpha/node.toml", "systemctl restart quorate-node@alpha"
        self.addCleanup(self.at, "alpha", f"sed -i 1d {file} && {restart}")
        self.at("alpha", f"sed -i '1i resolver = 1' {file}")
        self.at("alpha", restart, fails=True)

    def test_05_a_certificate_of_the_services_user_is_renewed(self):
        file = "/etc/quorate/tls/nginx.pem"
        self.at("web", f"quorate x509-cert --home /var/lib/quorate-tls --renew-in {file} --before 366d -V -5m:+2m")
        before = self.at("web", f"chown www-data: {file} && chmod 640 {file} && cat {file}")
        self.assertNotEqual(self.at("web", f"systemctl start quorate-tls@nginx && cat {file}"), before)
        self.assertEqual(self.at("web", f"stat -c '%U %G %a' {file}"), "www-data www-data 640\n")

    def test_06_init_warns_of_debians_loopback_line(self):
        self.assertIn("loopback", self.at("alpha", "echo 127.0.1.1 own.example >>/etc/hosts && quorate-node init /var/lib/quorate/own"
                                                   " --name own --quorum corp --operator o --listen own.example:7209 --custody file"))

    def test_07_an_hsm_that_cannot_write_names_the_remedy(self):
        module = "/usr/lib/softhsm/libsofthsm2.so"
        self.at("alpha", f"""adduser quorate-node softhsm && echo 123456 >pin && install -o quorate-node -m 600 pin /etc/hsm.pin &&
            runuser -u quorate-node -- softhsm2-util --init-token --free --label hsm --pin 123456 --so-pin 123456 &&
            serial=$(softhsm2-util --show-slots | awk '/Serial/ {{ print $3; exit }}') &&
            quorate-node init /var/lib/quorate/hsm --name hsm --quorum corp --operator o --listen alpha.example:7202 --custody pkcs11 \
              --pin-file /etc/hsm.pin --uri "pkcs11:token=hsm;serial=$serial?module-path={module}" \
              --usual-profiles corp.example --admin alice.card --card hsm.card && systemctl start quorate-node@hsm""")
        self.addCleanup(self.at, "alpha", "systemctl stop quorate-node@hsm")
        self.people.carry("alpha", "hsm.card", "alice@desk")
        create = "cp -a .config/quorate copy && export QUORATE_HOME=~/copy && quorate roster add hsm.card && quorate root create other"
        self.assertIn("ReadWritePaths=", self.at("alice@desk", f"{create} --purpose file --threshold 2 --members hsm,bravo", fails=True))

    def test_08_the_stricter_sshd_lets_in_and_revokes(self):
        self.at("web", "cp /usr/share/doc/quorate/examples/sshd/quorate.conf /etc/ssh/sshd_config.d/00-quorate.conf")
        self.at("web", "systemctl restart ssh")
        self.revocation_arrives()

    def test_09_doctor_names_a_timer_that_does_not_run(self):
        self.addCleanup(self.at, "web", "systemctl start quorate-krl.timer")
        self.at("web", "systemctl stop quorate-krl.timer")
        self.assertIn("systemctl start quorate-krl.timer", self.at("web", "quorate doctor --home /var/lib/quorate-tls", fails=True))

    def test_10_an_upgrade_stops_nothing(self):
        if not EARLIER:
            print("the packages of earlier releases are not here, so these are installed over themselves")
        self.at("desk", "cd /tmp && install -m 644 /home/alice/corp-public/roster.toml . && runuser -u quorate-acme -- quorate-acme init"
                        " /var/lib/quorate-acme --url http://localhost:8080 --listen 127.0.0.1:8080 --tls none --roster roster.toml"
                        " --root tls && systemctl enable --now quorate-acme")
        self.at("desk", GATEWAY)
        for release in sorted(EARLIER) or ["new"]:
            with self.subTest(release):
                self.upgrade_from(release)

    def upgrade_from(self, release):
        running = {name: self.at(name, UNITS) for name in OURS}
        for name in OURS:
            self.install(name, release)
            self.at(name, "systemctl daemon-reload && systemctl start " + " ".join(running[name].split()))
        for name in OURS:
            self.install(name)
        self.revocation_arrives()
        self.assertEqual({name: self.at(name, UNITS) for name in OURS}, running)
        self.assertNotIn("deleted", "".join(self.at(name, "ls -l /proc/[0-9]*/exe 2>&1 | grep quorate-") for name in (*NODES, "desk")))

    def test_11_all_comes_back_after_a_reboot(self):
        self.hosts.restart(cuts_power=False)
        self.revocation_arrives()

    def test_12_all_comes_back_after_a_power_cut(self):
        self.hosts.restart(cuts_power=True)
        self.revocation_arrives()

    def test_13_a_backup_is_restored_on_a_new_host(self):
        backups = {"alice@desk": "quorate-home.tar.gz", "desk": "timer-home.tar.gz"}
        self.at("alice@desk", "tar -czf quorate-home.tar.gz .config/quorate .ssh")
        self.at("desk", "tar -czf timer-home.tar.gz -C /var/lib quorate-client")
        for place, file in backups.items():
            self.people.carry(place, file, "web")
        self.hosts.replace("desk")
        self.equip("desk")
        for place, file in backups.items():
            self.people.carry("web", file, place)
        self.at("desk", "tar -xzf timer-home.tar.gz -C /var/lib && systemctl enable --now quorate-renew.timer")
        self.at("alice@desk", "tar -xzf quorate-home.tar.gz && quorate doctor")
        self.serve_lists()
        self.at("alice@desk", "quorate trust renew")
        self.revocation_arrives()


if missing := why_not():
    print(f"SKIPPED: this machine can't boot hosts: {missing}")
    sys.exit(SKIPPED)
unittest.main(verbosity=2)

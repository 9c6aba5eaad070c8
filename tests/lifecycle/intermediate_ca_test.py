"""CAs of easy-rsa and OpenSSL, and a new root under a P-256 parent. OpenSSL, curl and nginx judge, under the old anchors.

    intermediate_ca_test.py BIN [COMMIT]

With COMMIT, the programs of that release make the quorum and import the CA: earlier_release.py.
"""

import contextlib
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import time
import unittest

from certificate_authority import MEMBERS, TERMS
from earlier_release import knows_chains, unpack_release
from local_quorum import Quorum
from policy_text import PEOPLE, SERVERS, profile

GUIDE = pathlib.Path(__file__).resolve().parents[2] / "docs/use/intermediate-ca.md"
STEP = shutil.which("step", path=f"{GUIDE.parents[2]}/build/judges/bin:{os.environ['PATH']}")
ROOTS = ("tls", "stepped", "vpn", "mid", "limited", "renewed", "wrong", "moving", "earlier", "beside")
P256 = "-newkey ec -pkeyopt ec_paramgen_curve:P-256"
NGINX = """daemon off;
pid nginx.pid;
error_log stderr;
events {{}}
http {{
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  server {{
    listen unix:{folder}/nginx.socket ssl;
    ssl_certificate {certificate};
    ssl_certificate_key {key};
    location / {{ return 200 "served"; }}
  }}
}}
"""


def profiles(root):
    return (profile(f"{root}-leaves", root, "x509", SERVERS) + profile(f"{root}-people", root, "x509", PEOPLE)
            + profile(f"{root}-crls", root, "crl"))


def sh(line, exit=0):
    done = q.run("set -e; " + line, exit)
    return done.stdout + done.stderr


def make_ca(name, options="", key="-newkey ed25519"):
    sh(f"openssl req -x509 {key} -nodes -keyout {name}.key -out {name}.crt -subj /CN={name} -days 3650 {options}")


def make_intermediate(name, parent_options="", options=""):
    """It has 20 days left. Leaves NAME.crt, NAME.key and NAME-top.crt."""
    make_ca(f"{name}-top", parent_options, P256)
    make_ca(name, f"-CA {name}-top.crt -CAkey {name}-top.key -days 20 {options}")


def importing(root, certificate, program="quorate"):
    return sh(f"{program} root import {root} {MEMBERS} --keep-key --old-crl none --from {root}.key --certificate {certificate}")


def issue(root, file, options="-V +9d", exit=0):
    return sh(f"quorate x509-cert --root {root} --name db.corp.example -o {file}.pem {options}", exit)


def answer(root, parent, days, options="-copy_extensions copy"):
    sh(f"quorate root csr {root} --force; openssl req -in {root}.csr -noout -verify 2>&1 | grep 'verify OK'\n"
       f"openssl x509 -req -in {root}.csr -CA {parent}.crt -CAkey {parent}.key -days {days} {options} -out {root}.answer")


def verify(file, anchor, days=0):
    sh(f"openssl verify -attime {int(time.time()) + 1 + days * 86400} -CAfile {anchor} -untrusted {file} -purpose sslserver {file}")


def status_of(root):
    """The days that are left, and the advice."""
    one = next(one for one in q.json("status", None)["roots"] if one["name"] == root)
    return round((one["certificate_until"] - time.time()) / 86400), str(one)


@contextlib.contextmanager
def nginx(certificate, key):
    """It is given a socket that listens already, so a client can't come too early."""
    (q.folder / "nginx.conf").write_text(NGINX.format(folder=q.folder, certificate=certificate, key=key))
    (q.folder / "nginx.socket").unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(q.folder / "nginx.socket"))
        listener.listen()
        listener.setblocking(False)
        server = subprocess.Popen([shutil.which("nginx") or "/usr/sbin/nginx", "-e", "stderr", "-p", q.folder, "-c", "nginx.conf"],
                                  env={"NGINX": f"{listener.fileno()};"}, pass_fds=[listener.fileno()])
    try:
        yield
    finally:
        server.terminate()
        server.wait()


class Case(unittest.TestCase):
    def setUp(self):
        """Anew for each test, so that none meets a limit that another has used up."""
        q.start(*q.names())
        self.addCleanup(lambda: q.kill(*q.running))

    def serves(self, certificate, key, anchor, host="db.corp.example"):
        with nginx(certificate, key):
            self.assertEqual(sh(f"curl -sS --noproxy '*' --unix-socket nginx.socket --cacert {anchor} https://{host}/"), "served")

    def hands_out(self, root, certificate):
        sh(f"quorate revoke --renew --to served; openssl x509 -in {certificate} >expected; cmp expected served/{root}.pem\n"
           f"quorate root show {root} --format x509 | cmp expected")


class Chains(Case):
    def test_the_guide_puts_a_new_root_under_a_p256_parent(self):
        make_ca("company", key=P256)
        sh(f"quorate root create tls {MEMBERS} {TERMS}")
        issue("tls", "before")
        sh("quorate revoke --renew --to anchors; cp anchors/tls.pem anchor")
        sh("".join(re.findall(r"^```sh\n(.*?)^```", GUIDE.read_text(), re.DOTALL | re.MULTILINE)))
        self.serves("db.pem", "db.key", "company.crt")
        self.assertEqual(sh("grep -c BEGIN db.pem"), "2\n")
        self.assertEqual(status_of("tls")[0], 1825)
        sh("quorate x509-cert --renew-in before.pem --before 30d")
        verify("before.pem", "company.crt")
        sh("openssl req -new -newkey ed25519 -nodes -keyout saved.key -subj /CN=db.corp.example -out saved.csr\n"
           "quorate x509-cert --root tls --csr saved.csr -V +9d --save saved.request")
        sh("quorate request sign saved.request -o sent.pem")
        verify("sent.pem", "company.crt")
        sh("echo secret >words; quorate x509-cert --root tls --name db.corp.example -V +9d -o db.p12 --passphrase-file words\n"
           "openssl pkcs12 -in db.p12 -passin file:words -nodes -out unpacked.pem")
        verify("unpacked.pem", "company.crt")
        # What servers trust already stays, and another machine's folder gets the real one without a node.
        sh("quorate trust draft >trust.toml; quorate trust propose trust.toml; quorate trust update --to anchors\n"
           "quorate revoke --renew --to anchors; cmp anchor anchors/tls.pem; cmp anchor anchors/tls.self-signed.pem\n"
           "quorate trust update --from anchors --to fresh; cmp tls.crt fresh/tls.pem")
        sh("quorate root chain tls --none; quorate root show tls --format x509 | cmp anchor; quorate audit pull; quorate audit verify")

    @unittest.skipUnless(STEP, "step is not installed: script/tls-judges builds it")
    def test_the_guide_puts_a_new_root_under_step_ca(self):
        section = GUIDE.read_text().partition("### With step-ca")[2]
        template, commands = re.findall(r"^```\n(.*?)^```", section, re.DOTALL | re.MULTILINE)[:2]
        (q.folder / "quorum.tpl").write_text(template)
        step = f"export PATH={pathlib.Path(STEP).parent}:$PATH STEPPATH=$PWD/step\n"
        sh(step + "echo secret >step.words; step ca init --deployment-type standalone --name Company --dns localhost"
           " --address 127.0.0.1:9000 --provisioner admin --password-file step.words")
        sh(f"quorate root create stepped {MEMBERS} {TERMS}; quorate root csr stepped")
        sh(step + commands.replace("tls", "stepped").replace("--template", "--password-file step.words --template"))
        issue("stepped", "s")
        self.serves("s.pem", "s.key", "step/certs/root_ca.crt")

    def test_a_ca_of_easy_rsa_keeps_the_certificate_whose_serial_its_leaves_name(self):
        sh("export EASYRSA_BATCH=1 PATH=$PATH:/usr/share/easy-rsa; easyrsa init-pki; easyrsa build-ca nopass\n"
           "easyrsa build-server-full old.corp.example nopass; easyrsa gen-crl")
        said = sh(f"quorate root import vpn {MEMBERS} --keep-key --old-crl pki/crl.pem --from pki/private/ca.key --certificate pki/ca.crt")
        self.assertNotIn("give clients", said)
        self.hands_out("vpn", "pki/ca.crt")
        self.serves("pki/issued/old.corp.example.crt", "pki/private/old.corp.example.key", "served/vpn.pem", "old.corp.example")
        issue("vpn", "vpn-leaf")
        self.serves("vpn-leaf.pem", "vpn-leaf.key", "pki/ca.crt")
        self.assertIn("easy-rsa", sh("quorate root certify vpn -V +20y"))
        self.hands_out("vpn", "pki/ca.crt")
        self.assertEqual(status_of("vpn")[0], 3650)

    def test_an_imported_intermediate_is_judged_by_its_chain(self):
        make_intermediate("mid", "-addext 'nameConstraints=critical,permitted;DNS:corp.example'")
        sh("openssl req -x509 -newkey ed25519 -nodes -keyout old.key -out old.pem -subj /CN=db.corp.example -CA mid.crt -CAkey mid.key"
           " -addext basicConstraints=CA:false; cat mid-top.crt mid.crt >chain.pem")
        importing("mid", "chain.pem")
        self.assertEqual(q.json("root show mid")["terms"]["scope"][0], "corp.example")
        self.hands_out("mid", "mid.crt")
        sh("openssl verify -CAfile mid-top.crt -untrusted served/mid.pem old.pem")
        self.assertIn("root csr mid", issue("mid", "m", "-V +30d"))
        self.serves("m.pem", "m.key", "mid-top.crt")
        self.assertIn("WARNING", sh("quorate root certify mid -V +10y"))
        days, advice = status_of("mid")
        self.assertEqual(days, 20)
        self.assertIn("root csr mid", advice)
        self.assertNotIn("root certify", advice)

    def test_what_a_parent_forbids_is_not_issued(self):
        make_intermediate("limited", "-addext 'nameConstraints=excluded;DNS:secret.corp.example' -addext extendedKeyUsage=serverAuth")
        sh("cat limited.crt limited-top.crt >limited.chain")
        importing("limited", "limited.chain")
        self.assertIn("name constraints of CN=limited-top", issue("limited", "l", "-V +9d --name secret.corp.example", 2))
        self.assertIn("no client", sh("quorate x509-cert --root limited --common-name requester -V +1d -o l.pem", 2))
        issue("limited", "l")
        verify("l.pem", "limited-top.crt")

    def test_a_renewed_intermediate_reaches_servers_before_their_leaves_are_due(self):
        make_intermediate("renewed")
        sh("cat renewed.crt renewed-top.crt >renewed.chain")
        importing("renewed", "renewed.chain")
        issue("renewed", "r", "-V +90d")
        # As earlier releases issued it: it outlasts its chain.
        sh("openssl x509 -x509toreq -copy_extensions copy -in r.pem -key r.key | openssl x509 -req -copy_extensions copy"
           " -CA renewed.crt -CAkey renewed.key -days 90 -out r.long; cat r.long renewed.crt >r.pem")
        self.assertIn("no chain that lasts longer",
                      sh("cat r.key >>r.pem; cp r.pem r.old; quorate x509-cert --renew-in r.pem; cmp r.pem r.old"))
        answer("renewed", "renewed-top", 5000)
        sh("quorate root chain renewed renewed.answer")
        importing("renewed", "renewed.chain")
        self.assertEqual(status_of("renewed")[0], 3650)  # the parent's end
        sh("quorate x509-cert --renew-in r.pem; cp r.pem r.new; quorate x509-cert --renew-in r.pem; cmp r.pem r.new")
        self.assertEqual(sh("grep -c BEGIN r.pem"), "3\n")
        verify("r.pem", "renewed-top.crt", days=60)
        self.serves("r.pem", "r.pem", "renewed-top.crt")

    def test_an_answer_that_would_not_work_is_refused(self):
        make_ca("parent", key=P256)
        make_ca("last", "-addext basicConstraints=CA:true,pathlen:0")
        sh(f"quorate root create wrong {MEMBERS} {TERMS}; printf 'basicConstraints=CA:true\\nsubjectKeyIdentifier=hash\\n' >own.ext\n"
           "printf 'basicConstraints=CA:false\\nsubjectKeyIdentifier=none\\n' >leaf.ext")
        for parent, options, words in (("parent", "-extfile own.ext", "subjectKeyIdentifier="),
                                       ("parent", "-extfile leaf.ext", "not that of a CA"),
                                       ("parent", "-copy_extensions copy -subj /CN=Other", "keep the CSR's subject"),
                                       ("last", "-copy_extensions copy", "path length 0")):
            answer("wrong", parent, 30, options)
            self.assertIn(words, sh(f"quorate root chain wrong wrong.answer {parent}.crt", 2))
        answer("wrong", "parent", 30)
        self.assertIn("not part of the chain", sh("quorate root chain wrong wrong.answer last.crt", 2))
        self.assertIn("root's key", sh("quorate root chain wrong parent.crt", 2))
        for command in ("chain wrong wrong.answer parent.crt", "csr wrong --force"):
            self.assertIn("administrator", sh(f"quorate root {command} --admin-key q/client/requester", 1))
        self.assertNotIn("chain", q.json("root show wrong"))

    def test_new_members_hold_the_chain(self):
        make_intermediate("moving")
        self.assertIn("lacks the certificate of CN=moving-top", importing("moving", "moving.crt"))
        sh("quorate root reshare moving --threshold 2 --members charlie,delta\n"
           "quorate root show moving --format x509 --nodes delta | cmp moving.crt")


class EarlierRelease(Case):
    def test_a_root_that_it_imported_gets_its_certificate_and_its_programs_go_on(self):
        q.kill(*q.names())
        for name in q.names():
            q.run(f"quorate-node database downgrade {q.node(name)}")
        q.start(*q.names(), programs=old)
        # That release's reader of key files is not among its stored programs.
        sh(f"ln -s {q.programs}/../libexec .")
        make_intermediate("earlier")
        importing("earlier", "earlier.crt", old / "quorate")
        sh(f"{old}/quorate root certify earlier -V +10y")
        self.assertEqual(status_of("earlier")[0], 20)
        make_ca("beside")
        self.assertIn("do not hold the CA's certificate", importing("beside", "beside.crt"))
        issue("beside", "b")
        verify("b.pem", "beside.crt")
        for file, holder in (("server", "--name a.corp.example,b.corp.example"), ("client", "--common-name requester")):
            sh(f"{old}/quorate x509-cert --root beside {holder} -V +9d -o {file}.pem; cp {file}.pem former\n"
               f"quorate x509-cert --renew-in {file}.pem --before 10d; ! cmp {file}.pem former")
        sh("! quorate root chain earlier earlier.crt earlier-top.crt")

        q.kill("alpha", "bravo")
        q.start("alpha", "bravo")
        sh("quorate root chain earlier earlier.crt earlier-top.crt")
        issue("earlier", "e", "-V +9d --nodes bravo,charlie")
        self.serves("e.pem", "e.key", "earlier-top.crt")
        sh(f"{old}/quorate x509-cert --root earlier --name db.corp.example -V +9d -o alone.pem\n"
           "openssl verify -CAfile earlier-top.crt -untrusted earlier.crt alone.pem\n"
           f"{old}/quorate audit pull; {old}/quorate audit verify")


class EarlierReleaseWithChains(Case):
    def test_each_release_serves_the_chain_that_the_other_stored(self):
        q.kill(*q.names())
        q.start(*q.names(), programs=old)
        make_intermediate("earlier")
        sh("cat earlier.crt earlier-top.crt >earlier.chain")
        importing("earlier", "earlier.chain", old / "quorate")

        q.kill("alpha", "bravo")
        q.start("alpha", "bravo")
        sh("quorate root show earlier --format x509 --nodes alpha | cmp earlier.crt")
        self.assertEqual(status_of("earlier")[0], 20)
        issue("earlier", "e", "-V +9d --nodes bravo,charlie")
        self.serves("e.pem", "e.key", "earlier-top.crt")
        answer("earlier", "earlier-top", 1000)
        sh("quorate root chain earlier earlier.answer")

        q.kill("alpha", "bravo")
        q.start("alpha", "bravo", programs=old)
        sh(f"{old}/quorate root show earlier --format x509 --nodes alpha | cmp earlier.answer\n"
           f"{old}/quorate x509-cert --root earlier --name db.corp.example -V +90d -o o.pem")
        verify("o.pem", "earlier-top.crt", days=60)
        sh(f"cp o.pem former; quorate x509-cert --renew-in o.pem --before 100d; {old}/quorate audit pull; {old}/quorate audit verify")
        sh("cmp o.pem former", exit=1)


with Quorum(sys.argv.pop(1)) as q:
    commit = sys.argv.pop(1) if len(sys.argv) > 1 else None
    old = unpack_release(q, commit, "file") if commit else None
    if not old:
        q.make(4)
    q.add_policy("".join(map(profiles, ROOTS)))
    unittest.main(defaultTest="Chains" if not old else "EarlierReleaseWithChains" if knows_chains(commit) else "EarlierRelease")

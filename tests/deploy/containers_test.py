"""The image under podman, the Compose file, and the Kubernetes manifests, in a network that has only loopback. Needs root.

    containers_test.py BIN [what unittest takes]

A real kube-apiserver judges the manifests. No kubelet runs: podman starts their commands, on volumes that are laid out as
a kubelet would with fsGroup.
"""

import contextlib
import ctypes
import http.server
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import threading
import unittest

import yaml

TREE = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(TREE / "tests/acme"))

from conda_forge import from_conda_forge  # noqa: E402
from namespace import wait_for  # noqa: E402

BIN = os.path.abspath(sys.argv.pop(1))
MANIFEST = TREE / "deploy/kubernetes/node.yaml"
# Podman would add the user to /etc/passwd and make /tmp writable, which other runtimes don't.
STRICT = "--pull=never --read-only --read-only-tmpfs=false --cap-drop=all --security-opt=no-new-privileges --passwd=false --user=1234567:0"
CLONE_NEWNET = 0x40000000


def attempt(line):
    return subprocess.run(line, shell=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def run(line):
    done = attempt(line)
    assert done.returncode == 0, f"`{line}` ended with {done.returncode}:\n{done.stdout}"
    return done.stdout


@contextlib.contextmanager
def only_loopback():
    libc = ctypes.CDLL(None)
    with open("/proc/thread-self/ns/net") as outside:
        assert libc.unshare(CLONE_NEWNET) == 0
        try:
            run("ip link set lo up")
            yield
        finally:
            assert libc.setns(outside.fileno(), CLONE_NEWNET) == 0


def http_status(path):
    return attempt(f"curl --noproxy '*' -so /dev/null -w '%{{http_code}}' http://127.0.0.1:9201{path}").stdout


def log_with(container, text):
    def read():
        log = run(f"podman logs {container}")
        assert text in log or "true" in run(f"podman inspect -f '{{{{.State.Running}}}}' {container}"), run(f"podman logs {container}")
        return text in log and log
    return wait_for(f"`{text}` from {container}", read)


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.chdir(self.folder))
        self.enterContext(only_loopback())


class Podman(Case):
    @classmethod
    def setUpClass(cls):
        """With a store of its own, so that the machine's images and containers stay as they are."""
        store = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (store / "storage.conf").write_text(f'[storage]\ndriver = "vfs"\ngraphroot = "{store}/graph"\nrunroot = "{store}/run"\n')
        (store / "containers.conf").write_text('[containers]\nlog_driver = "k8s-file"\ndefault_ulimits = ["nofile=1024", "nproc=1024"]\n'
                                               f'[network]\nnetwork_config_dir = "{store}/networks"\n'
                                               f'[engine]\nruntime = "runc"\nevents_logger = "file"\ntmp_dir = "{store}/tmp"\n')
        os.environ.update(CONTAINERS_STORAGE_CONF=f"{store}/storage.conf", CONTAINERS_CONF=f"{store}/containers.conf",
                          PATH=f"{BIN}:{os.environ['PATH']}")
        load = f"{TREE}/deploy/image --bin {BIN} -o {store}/image.tar {{}} && podman load -i {store}/image.tar"
        run(load.format("--notify") + " && podman tag quorate notifying")
        run(load.format(""))

    def tearDown(self):
        run("podman rm --all --force --volumes --time 0")

    def test_the_lines_that_it_prints_issue_a_certificate_also_after_a_stop_and_a_kill(self):
        run(f"podman run -d --name quorum --network=none {STRICT} quorate")
        lines = re.findall("^  (.*)", log_with("quorum", "Ctrl-C").partition("What to type next")[2], re.M)
        authority = re.search(r"Signing CA: .*", run(" && ".join(lines)))[0]
        for starts, (command, code) in enumerate((("stop --time 60", 0), ("kill", 137)), start=2):
            self.assertEqual(int(run(f"podman {command} quorum >/dev/null && podman wait quorum")), code)
            run("podman start quorum")
            wait_for("the next start", lambda: run("podman logs quorum").count("Ctrl-C") == starts)
            self.assertIn(authority, run(" && ".join(["rm alice*", *lines])))

    def test_a_user_without_a_name_can_join(self):
        self.assertIn("check code", run(f"podman run --network=none {STRICT} quorate quorate join bob"))

    def test_the_compose_file(self):
        file = TREE / "deploy/compose/compose.yaml"
        compose = f"podman-compose -f {file} -p try"
        run(f"{compose} up -d")
        log_with("try_quorum_1", "Ctrl-C")
        run("ssh-keygen -q -t ed25519 -N '' -f alice")
        self.assertIn("ssh-ed25519-cert", run(f"{compose} exec -T quorum quorate ssh-cert - -o - <alice.pub"))

    def test_the_image_with_notify_posts_to_a_chat(self):
        posts = []

        class Chat(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                posts.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")

        chat = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Chat))
        threading.Thread(target=chat.handle_request, daemon=True).start()
        names = "EVENT NODE QUORUM REQUESTER WHAT ROOT MAY_APPROVE UNTIL COMMAND".split()
        facts = " ".join(f"-e QUORATE_{name}=some-{name}" for name in names)
        run(f"podman run --network=host {STRICT} {facts} notifying sh -ec 'date -R | base64;"
            f" echo url=http://127.0.0.1:{chat.server_port} >chat; /usr/libexec/quorate/notify-chat chat'")
        self.assertIn("some-WHAT", posts[0]["text"])

    def test_the_pod_of_the_manifest_signs_with_its_pin_from_a_secret(self):
        pod = next(yaml.safe_load_all(MANIFEST.read_text().replace("alpha.example", "127.0.0.1")))["spec"]["template"]["spec"]
        [init], [node], group = pod["initContainers"], pod["containers"], pod["securityContext"]["fsGroup"]
        mode = next(volume["secret"]["defaultMode"] for volume in pod["volumes"] if "secret" in volume)
        ready, live = (node[probe]["httpGet"]["path"] for probe in ("readinessProbe", "livenessProbe"))

        def start(container, options=""):
            mounts = " ".join(f"-v {self.folder}/{mount['name']}:{mount['mountPath']}:{'ro' if mount.get('readOnly') else 'rw'}"
                              for mount in container["volumeMounts"])
            return run(f"podman run {options} --network=host {STRICT} --group-add={group} {mounts} quorate "
                       + shlex.join(container["command"]))

        run(f"""set -e; mkdir -p data/lost+found pin/..data cards tmp
            openssl rand -base64 24 >pin/..data/pin; chmod {mode:o} pin/..data/pin; ln -s ..data/pin pin/pin
            ssh-keygen -q -t ed25519 -N '' -f operator; cp operator.pub cards
            quorate join alice --admin --home alice --key key -o cards/admin.card
            quorate join timer --timer --home timer -o cards/timer.card""")
        fs_group = f"chgrp -R {group} data pin tmp && chmod -R g+rwX data tmp && chmod g+s data tmp"
        run(fs_group)
        with self.assertRaisesRegex(AssertionError, "chgrp it to"):  # on a disk, others may be in that group too
            start(init)
        run("mv pin plain && mkdir pin && mount -t tmpfs secret pin && cp -a plain/. pin")
        self.addCleanup(run, "umount pin")
        self.assertIn("alpha is ready", start(init))
        run(fs_group)
        self.assertIn("exists already", start(init))
        for too_open in ("444", "460"):
            run(f"chmod {too_open} pin/pin")
            start(node, "-d --replace --name node")
            log_with("node", "defaultMode: 0440")
            self.assertEqual((http_status(ready), http_status(live)), ("503", "200"))
        run(f"chmod {mode:o} pin/pin")
        wait_for("the node", lambda: http_status(ready) == "200")

        page = re.sub(r"kubectl exec .*? -- ", "podman exec -i node ", (TREE / "docs/start/containers.md").read_text())
        card, waiting, sign, accept, *changes = re.findall(r"^(?:podman exec -i node|echo) .*", page, re.M)
        run(" && ".join(["quorate join bob --home bob --key bob.key -o bob.card", card, *changes]))
        self.assertTrue((self.folder / "data/node/people.d/bob.toml").exists())
        run("quorate-node init bravo --name bravo --quorum acme --operator ops-bravo --listen 127.0.0.1:7202 --custody file"
            " --usual-profiles corp.example --admin cards/admin.card --card bravo.card")
        self.addCleanup(self.enterContext(subprocess.Popen(["quorate-node", "run", "bravo"], stderr=subprocess.DEVNULL)).kill)
        run("quorate roster add --home alice alpha.card bravo.card")
        wait_for("both nodes", lambda: attempt("quorate status --home alice --json").stdout.count('"reachable": true') == 2)
        run("export QUORATE_HOME=alice; quorate root create ssh-users --purpose ssh-user-ca --threshold 2 --members alpha,bravo"
            " && quorate ssh-cert -n alice key.pub && ssh-keygen -L -f key-cert.pub")
        attempt("quorate root retire ssh-users --home alice")
        ceremony = re.search(r"[0-9a-f]{64}", run(waiting))[0]
        self.assertIn("accepted", run(f"ID={ceremony}; {sign} && {accept}"))


class ApiServer(Case):
    @classmethod
    def setUpClass(cls):
        cls.bin = from_conda_forge("kubernetes", "kubernetes-server", "kubernetes-client", "etcd") / "bin"

    def test_it_accepts_the_manifests_under_the_restricted_policy(self):
        run("openssl genrsa -out key 2048 && echo secret,admin,1,system:masters >tokens")
        for line in ("etcd --data-dir etcd",
                     "kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1"
                     " --endpoint-reconciler-type none --cert-dir certs --token-auth-file tokens --service-account-key-file key"
                     " --service-account-signing-key-file key --service-account-issuer https://127.0.0.1"):
            self.addCleanup(self.enterContext(subprocess.Popen(f"exec {self.bin}/{line} >>log 2>&1", shell=True)).kill)
        kubectl = (f"{self.bin}/kubectl --kubeconfig /dev/null --cache-dir cache --server https://127.0.0.1:6443 --token secret"
                   " --certificate-authority certs/apiserver.crt --warnings-as-errors --namespace quorate")
        wait_for("the API server", lambda: attempt(f"{kubectl} get --raw /readyz").returncode == 0)
        run(f"{kubectl} create namespace quorate && {kubectl} label namespace quorate pod-security.kubernetes.io/enforce=restricted")
        run(f"{kubectl} create serviceaccount default && {kubectl} apply --validate=strict -f {MANIFEST}")

        # A StatefulSet's template is fully validated only when a pod is made of it.
        spec = json.loads(run(f"{kubectl} get statefulset quorate-node -o json"))["spec"]["template"]["spec"]
        self.assertEqual(spec["volumes"][0]["secret"]["defaultMode"], 0o440)
        spec["volumes"].append({"name": "data", "persistentVolumeClaim": {"claimName": "data"}})
        for is_restricted in (True, False):
            spec["securityContext"]["runAsNonRoot"] = is_restricted
            pathlib.Path("pod").write_text(json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "node"}, "spec": spec}))
            self.assertIn("created" if is_restricted else "violates", attempt(f"{kubectl} create --dry-run=server -f pod").stdout)


unittest.main(verbosity=2)

"""Nodes, probers, a whole quorum and the front end fail during orders. Takes the folder of the programs.

The front end is killed at every third of its crash points, or at all of them with QUORATE_TEST_ALL_CRASH_POINTS=1.
"""

import concurrent.futures
import os
import signal
import threading

import namespace
from acme_client import Key, Problem
from acme_site import Case, main
from namespace import PATIENCE_S, wait_for
from web_host import answer


class Crashed(Exception):
    pass


class Failures(Case):
    @classmethod
    def set_up_site(cls):
        cls.q.make(3)
        cls.site.prepare()
        cls.site.add_quorum("second")
        cls.q.allow_orders("scarce", per_name="1/1d")
        cls.site.offer("either", [("tls", "acme"), ("second", "acme")])
        cls.site.offer("scarce", [("tls", "scarce"), ("second", "acme")])
        cls.site.start()

    def bring_back(self):
        """Returns when all three nodes are witnesses of an order again."""
        def all_look():
            self.host.asked.clear()
            try:
                self.site.client().obtain(["back.corp.example"], self.host.http_01)
            except Problem:
                return False
            return len(self.host.asked) == 3
        self.q.kill(*(name for name in self.q.names() if name in self.q.running and f"{name}-prober" not in self.q.running))
        self.q.start(*set(self.q.names()) - set(self.q.running))
        wait_for("all nodes to take part", all_look)

    def tearDown(self):
        self.bring_back()
        super().tearDown()

    def test_an_order_ends_well_when_a_node_is_killed_at_any_step(self):
        name, client, killing = "survivor.corp.example", self.site.client(), threading.Lock()

        def reach(step):
            with killing:
                if step == fatal and victim in self.q.running:
                    self.q.kill(victim)

        def page(path, proof):
            return lambda _: reach("look") or answer(proof)
        for victim, fatal in (("alpha", "order"), ("bravo", "challenge"), ("charlie", "look"), ("alpha", "finalize"),
                              ("bravo-prober", "look")):
            with self.subTest(victim=victim, before=fatal):
                self.bring_back()
                reach("order")
                order = client.order([name])
                reach("challenge")
                client.prove(order, self.host.answering(page))
                reach("finalize")
                self.site.verify(client.finalize(order).chain, name)
                self.assertNotIn(victim, self.q.running)

    def test_orders_reach_a_node_that_has_moved(self):
        front, directory, address = self.q.running["front"], self.q.node("bravo"), "127.0.0.1:8445"
        self.q.kill("bravo")
        self.q.run(f"quorate-node move {directory} --address {address} --listen {address}")
        self.q.start("bravo")
        self.q.run(f"quorate-node card {directory} -o bravo.card && quorate roster add bravo.card")
        self.bring_back()
        self.assertIs(self.q.running["front"], front)

    def test_the_second_root_issues_while_the_first_quorum_is_stopped(self):
        name, client = "either.corp.example", self.site.client()

        def is_issued_by(root):
            self.site.verify(client.obtain([name], self.host.http_01, profile="either").chain, name, root)
        is_issued_by("tls")
        self.q.kill(*self.q.names())
        is_issued_by("second")
        problem = self.refused("serverInternal", client.order, [name], profile="servers")
        self.assertEqual((problem.status, problem.headers["Retry-After"]), (503, "30"))
        wait_for("the metric", lambda: [self.site.metric("root_ready", root=root) for root in ("tls", "second")] == [0, 1])
        self.bring_back()
        is_issued_by("tls")

    def test_a_root_is_not_ready_where_nodes_lack_the_role_or_the_profile(self):
        def becomes(ready):
            wait_for("the metric", lambda: self.site.metric("root_ready", root="tls") == ready)
        two = self.q.names()[:2]
        for file, right, wrong, reason in (("node.toml", 'roles = ["acme"]', 'roles = ["auditor"]  # no front end', 'with the role "acme"'),
                                           ("policy.toml", 'name = "scarce"', 'name = "gone"', "has no profile scarce")):
            becomes(1)
            self.q.kill(*two)
            self.q.edit(file, lambda text: text.replace(right, wrong), two)
            try:
                self.q.start(*two)
                wait_for("the cause", lambda: reason in self.q.log("front"))
                becomes(0)
            finally:
                self.q.kill(*two)
                self.q.edit(file, lambda text: text.replace(wrong, right), two)
                self.q.start(*two)
        becomes(1)

    def test_what_the_first_root_refuses_is_not_asked_of_the_second(self):
        client = self.site.client()
        client.obtain(["scarce.corp.example"], self.host.http_01, profile="scarce")
        self.refused("rateLimited", client.order, ["scarce.corp.example"], profile="scarce")

    def test_an_ssh_certificate_is_issued_while_looks_hang(self):
        clients, may_answer = [self.site.client() for _ in range(16)], threading.Event()
        slowly = self.host.answering(lambda path, proof: lambda _: may_answer.wait(PATIENCE_S) and answer(proof))
        self.q.run("ssh-keygen -q -t ed25519 -N '' -f login")
        self.host.asked.clear()
        with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
            try:
                orders = [pool.submit(client.obtain, [f"slow-{i}.corp.example"], slowly) for i, client in enumerate(clients)]
                wait_for("the looks to hang", lambda: len(self.host.asked) >= 2 * len(clients))
                self.q.run("quorate ssh-cert --root ssh-users -I alice -n alice -V +1h login.pub")
                self.assertEqual([order for order in orders if order.done()], [])
            finally:
                may_answer.set()
        self.assertEqual(len({order.result().der for order in orders}), len(clients))
        self.assertIn("user certificate", self.q.run("ssh-keygen -L -f login-cert.pub").stdout)

    def live_through(self, **doom):
        """One account, certificate and revocation. Returns the first two, and whether the front end was killed meanwhile."""
        shim = str(self.q.programs / "../tests/lifecycle/libquorate_crash_points.so")
        self.site.start_front_end({"LD_PRELOAD": shim} | {f"QUORATE_TEST_CRASH_{name}": str(value) for name, value in doom.items()})
        doomed, client, keys = self.q.running["front"], self.site.stranger(), []

        def restart():
            self.assertEqual(doomed.wait(PATIENCE_S), -signal.SIGKILL)
            self.assertIs(self.q.running["front"], doomed, "a connection broke without a crash")
            self.site.start_front_end()
            raise Crashed

        def survive(step, done_already=None):
            try:
                return step()
            except Crashed:
                try:
                    return step()
                except Problem as problem:
                    self.assertEqual(problem.kind, done_already, problem)

        def finalize():
            """With a new key each time, so that a second signature would be another certificate."""
            keys.append(Key())
            client.finalize(order, keys[-1])
        client.on_break = restart
        survive(client.register)
        order = survive(lambda: client.order(["crash.corp.example"]))
        survive(lambda: client.prove(order, self.host.http_01))
        survive(finalize, "orderNotReady")
        certificate = client.fetch(order, None)
        self.assertTrue(any(map(certificate.is_for, keys)))
        survive(lambda: client.revoke(certificate), "alreadyRevoked")
        return client.key, certificate, self.q.running["front"] is not doomed

    def test_no_order_is_lost_or_signed_twice_when_the_front_end_is_killed_at_a_write(self):
        runs = [self.live_through(LOG=self.q.folder / "points")]
        points = (self.q.folder / "points").stat().st_size
        self.assertGreaterEqual(points, 2 * 6)  # account, order, authorization, request to finalize, certificate, revocation
        runs += [self.live_through(AT=point) for point in range(points, 0, -1 if os.environ.get("QUORATE_TEST_ALL_CRASH_POINTS") else -3)]
        self.assertEqual([was_killed for *_, was_killed in runs], [False] + [True] * (len(runs) - 1))
        approvals = self.q.approvals()
        self.site.renew_lists()
        for account, certificate, _ in runs:
            self.assertEqual(len({one["request"] for one in approvals if one["asked_by"] == [f"ACME:{account.thumb}"]}), 1)
            self.assertTrue(self.site.is_revoked(certificate.chain))


if __name__ == "__main__":
    namespace.enter()
    main()

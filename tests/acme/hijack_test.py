"""Some of the nodes' resolvers are told a thief's address. promtool judges the alert. Takes the folder of the programs."""

import json
import pathlib
import re

import namespace
from acme_client import Key
from acme_site import ANY, Case, main
from node_wire import NodeWire

RULES = pathlib.Path(__file__).resolve().parents[2] / "deploy/prometheus/quorate.rules.yml"
CONTROL_UNPROVEN = 218


class Hijack(Case):
    @classmethod
    def set_up_site(cls):
        cls.q.make(3)
        cls.site.prepare()
        cls.thiefs_host = cls.site.add_host("127.0.1.66")
        cls.site.start()

    def fool(self, name, *nodes):
        for node, resolver in self.q.resolvers.items():
            resolver.lies[name, "A"] = [self.thiefs_host.address] if node in nodes else []

    def restart_with(self, before, after):
        self.q.kill(*self.q.names())
        self.q.edit("policy.toml", lambda text: text.replace(before, after))
        self.q.start(*self.q.names())
        self.site.start_front_end()

    def assert_alert_names(self, nodes, *scrapes):
        """The scrapes are a minute apart."""
        found = [dict(re.findall(r"^(quorate_acme_\S+) (\S+)$", scrape, re.M)) for scrape in scrapes]
        series = [{"series": name, "values": " ".join(scrape.get(name, "_") for scrape in found)} for name in found[-1]]
        question = {"expr": 'max by (node, method) (ALERTS{alertname="QuorateViewsDiffer",alertstate="firing"})', "eval_time": "1m",
                    "exp_samples": [{"labels": f'{{node="{node}",method="http-01"}}', "value": 1} for node in nodes]}
        test = {"rule_files": [str(RULES)], "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": [question]}]}
        self.q.run(f"promtool test rules {self.q.write('alerts.yml', json.dumps(test))}")

    def thief_gets_nothing(self, name):
        thief, approved = self.site.client(), self.q.approvals()
        order = thief.order([name])
        problem = self.refused("incorrectResponse", thief.prove, order, self.thiefs_host.http_01)
        self.refused("orderNotReady", thief.finalize, order)
        self.assertEqual(self.q.approvals(), approved)
        return problem.detail

    def test_with_one_node_fooled_the_owner_gets_his_certificate_and_the_alert_fires(self):
        name, before = "bank.corp.example", self.site.metrics()
        self.site.client().obtain([name], self.host.http_01)
        calm = self.site.metrics()
        self.assert_alert_names([], before, calm)

        self.fool(name, "charlie")
        self.site.verify(self.site.client().obtain([name], self.host.http_01).chain, name)
        self.assertEqual(sorted(self.q.json("audit trace leaf.pem")["signers"]), ["alpha", "bravo"])
        self.assert_alert_names(["charlie"], calm, self.site.metrics())

        self.assertRegex(self.thief_gets_nothing(name), f"^charlie: saw it; .*: {self.host.address} answered 404")
        self.assert_alert_names(self.q.names(), calm, self.site.metrics())

    def test_with_two_nodes_fooled_and_all_views_demanded_the_thief_gets_nothing(self):
        name, strict = "shop.corp.example", f'{ANY}, views = "all"'
        self.restart_with(ANY, strict)
        self.addCleanup(self.restart_with, strict, ANY)
        self.fool(name, "bravo", "charlie")
        self.assertRegex(self.thief_gets_nothing(name), "^(bravo, charlie|charlie, bravo): saw it; alpha: ")

        with NodeWire(self.q, self.q.folder / "front/client") as wire:  # it is the nodes that refuse, whatever the front end does
            order, key = wire.open(Key(), [name]), Key()
            order.show_proof(self.thiefs_host)
            witnesses = [wire.witness(node, wire.look(node, order)) for node in ("bravo", "charlie")]
            for node in self.q.names():
                self.assertEqual(wire.sign(node, order.terms.statement(key), order, order.finalize(key.csr([name])), witnesses),
                                 CONTROL_UNPROVEN)
        self.fool(name)
        self.site.verify(self.site.client().obtain([name], self.host.http_01).chain, name)


if __name__ == "__main__":
    namespace.enter()
    main()

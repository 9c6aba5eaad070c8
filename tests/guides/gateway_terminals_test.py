"""docs/use/gateway.md as it is typed, with plain curl, git and ssh, and two quorums.

    gateway_terminals_test.py BIN PROXY [STEP...]
"""

import json
import os
import pathlib
import re
import shutil
import sys

from company import OLGA
from earlier_release import unpack_programs
from gateway_company import BOB, GUIDE, SITE, GatewayCompany, enter_namespaces
from namespace import wait_for
from pages import REPOSITORY
from steps import Steps, expect, same

UMA, DAVE = "uma@office", "dave@dell"
steps = Steps()
step = steps.step


def token(c, site=SITE):
    return c.run(BOB, f"quorate access {site}").stdout.strip()


def bearer(c, site=SITE):
    return f"-H 'Authorization: Bearer {token(c, site)}'"


def clone(c, exit=0):
    return c.run(BOB, f"rm -rf notes && git clone {SITE}/notes.git && cat notes/todo", exit)


def ssh(c, is_let_in=True, account="bob"):
    if "sshd" in c.services:
        done = c.run(BOB, f"ssh -o StrictHostKeyChecking=no {account}@jump echo a shell", 0 if is_let_in else 255)
        expect("a shell" if is_let_in else "Permission denied", done.stdout + done.stderr)


@step()
def an_application_takes_five_commands(c):
    typed = c.protect_the_wiki()
    same(len(typed), 5)
    for shown, screen in ((r"by another way: ([\w-]+)", 1), (r"approve see ([\w-]+)", 2), (r"(SHA256:[\w+/]+)", 1)):
        expect(re.search(shown, typed[0].output)[1], typed[screen].output)
    same((c.status(""), c.status("", f"{SITE}/quorate/ready")), ("401", "200"))
    expect("of corp: engineers", c.run("gw", "quorate-gateway check /etc/quorate/gateway.toml").stdout)
    c.run(OLGA, "quorate status")


@step(an_application_takes_five_commands)
def curl_and_git_get_in(c):
    c.run("gw", "git init -q n && cd n && echo milk >todo && git add todo && git -c user.name=a -c user.email=a@b commit -qm first && "
                f"git clone -q --bare . {c.folder}/notes.git && git -C {c.folder}/notes.git update-server-info")
    c.add_engineer(BOB, "bob")
    c.run(BOB, "git config --global credential.helper store")
    expect("You are bob", c.type_page(GUIDE, "Use curl")[0].output)
    expect("milk", clone(c).stdout)
    assert not (c.home(BOB) / ".git-credentials").exists()
    same(token(c, "HTTPS://Wiki.Example.com:443/notes.git"), token(c))
    same({(headers["Quorate-Subject"], headers.get("Authorization")) for _, headers in c.requests}, {("bob", None)})
    same(c.status(f"-u any:{token(c)}"), "401")  # Basic is for git alone
    expect("none of your quorums", c.run(BOB, "quorate access https://shop.example.com", 1).stderr)
    for wrong in ("wiki.example.com", "http://wiki.example.com", "ssh://bastion.example.com", "'ssh://a b@bastion.example.com'",
                  "ssh://-o@b"):
        c.run(BOB, f"quorate access {wrong} --install", 2)


@step(curl_and_git_get_in)
def unusual_addresses_pass(c):
    for path in ("/job/app/job/release%252F1.2/", "/login.jsp;jsessionid=1A2B", "/api//v1/x", "/p/group%2Fname?q=a;b//../c"):
        same((c.status(bearer(c), SITE + path), c.requests[-1][0]), ("200", path))


@step(curl_and_git_get_in)
def a_spare_gateway_takes_over(c):
    for name in ("proxy", "gateway"):
        c.services[name].kill()
    for name in ("gw1", "gw2"):
        top = c.folder / name
        shutil.copytree(c.path("gw"), top, ignore=shutil.ignore_patterns("memory.db*", "socket"))
        for file in (top / "etc/quorate/gateway.toml", top / "etc/nginx/conf.d/quorate.conf"):
            file.write_text(file.read_text().replace(f"{c.path('gw')}/", f"{top}/").replace("listen 443", f"listen {name}.example.com:443"))
        c.start_service(name, f"env -C {top} quorate-gateway run etc/quorate/gateway.toml", top / "run/quorate-gateway/socket")
        c.start_service(f"{name}-proxy", c.proxy_command(top), (f"{name}.example.com", 443))
    section = re.search(r"(?s)listen wiki.*?(?=```)", (REPOSITORY / GUIDE).read_text())[0]
    (c.home("gw") / "balancer.cfg").write_text(section.replace("bind :", "bind 127.0.0.1:"))
    c.start_service("proxy", "/usr/sbin/haproxy -n 100 -f balancer.cfg", ("127.0.0.1", 443))
    same(c.status(bearer(c)), "200")
    c.services["gw1"].kill()
    wait_for("the spare", lambda: "wiki/one is DOWN" in c.services["proxy"].text)
    same(c.status(bearer(c)), "200")
    for name in ("gw2", "gw1-proxy", "gw2-proxy"):
        c.services[name].kill()
    c.start_gateway()
    c.systemctl("gw", "reload", "nginx")


@step(curl_and_git_get_in)
def plain_ssh_gets_in(c):
    c.type_page(GUIDE, "Protect sshd")
    (c.home(BOB) / ".ssh/id_ed25519-cert.pub").unlink()
    for _ in range(2):
        c.run(BOB, re.search(r"`(quorate access ssh.*?)`", (REPOSITORY / GUIDE).read_text())[1])
    same((c.home(BOB) / ".ssh/config").read_text().count("Match final"), 1)
    expect("not in profile", c.run(BOB, "quorate access ssh://root@bastion.example.com", 1).stderr)
    if not c.has_real_root():
        return print("  skipped: sshd needs root")
    accounts = re.sub(r"(?m)^root:.*", f"root:*:0:0::{c.home(BOB)}:/bin/sh\nbob:*:4711:4711::/:/bin/sh",
                      pathlib.Path("/etc/passwd").read_text())
    (c.folder / "passwd").write_text(accounts)  # ssh looks for its files where this says
    c.overlay("/etc/passwd", c.folder / "passwd")
    config = (REPOSITORY / "deploy/sshd/quorate.conf").read_text().replace("#AuthorizedPrincipals", "AuthorizedPrincipals")
    for old, new in (("/usr/bin/", f"/usr/bin/env {c.programs}/"), ("/run/", f"{c.path('gw')}/run/"), ("User quorate-sshd", "User root"),
                     ("/etc/quorate/", f"{c.home(OLGA)}/corp-public/"), ("\nRevokedKeys", "\n#")):  # so that only the gateway refuses
        config = config.replace(old, new)
    (c.home("gw") / "sshd_config").write_text(config)
    c.run("gw", "mkdir -p /run/sshd && ssh-keygen -q -t ed25519 -N '' -f host")
    c.start_service("sshd", "/usr/sbin/sshd -D -e -o PidFile=none -f ~/sshd_config -h ~/host", ("127.0.0.1", 22))
    c.run(BOB, "printf 'Host jump\\n  HostName bastion.example.com\\n' >>.ssh/config && rm .ssh/id_ed25519-cert.pub")
    ssh(c)
    return ssh(c, is_let_in=False, account="root")


@step(plain_ssh_gets_in)
def the_verifier_of_the_specification_works(c):
    [envelope] = [text for file in c.home(BOB).glob(".config/quorate/access/*") if "{" in (text := file.read_text().partition(" ")[2])]
    (c.home(BOB) / "envelope").write_text(envelope)
    (c.home(BOB) / "verify.py").write_text((REPOSITORY / "docs/protocol/attestation.md").read_text().split("```python")[1].split("```")[0])
    printed = c.run(BOB, "quorate root show access --json >root && /usr/bin/python3 verify.py envelope root").stdout
    same(json.loads(printed)["res"], ["ssh/bastion.example.com/bob"])


@step(curl_and_git_get_in)
def a_second_site_overwrites_no_edit_and_shares_no_token(c):
    c.edit("gateway.toml", "[[route]]", re.search(r"(?s)```toml\n(.*?)```", (REPOSITORY / GUIDE).read_text())[1] + "[[route]]")
    assert "Wrote" not in c.run("gw", c.init("")).stdout
    c.start_gateway()
    same(c.status("-H 'Quorate-Subject: admin'", f"{SITE}/manifest.json"), "200")
    assert not c.requests[-1][1].get("Quorate-Subject")
    same([c.status(bearer(c), SITE + path) for path in ("/admin/x", "/admin;a/x", "/login.jsp;a")],
         ["403 resource", "403 malformed", "200"])
    adding = c.init("--site https://shop.example.com --app 127.0.0.1:8080 --no-wait")
    c.run("gw", adding, 1)
    c.carry("gw", "wiki-gw.card", OLGA)
    c.agree("quorate admit wiki-gw.card")
    expect("gateway.toml.new", c.run("gw", adding, 2).stderr)
    c.run("gw", f"grep manifest /etc/quorate/gateway.toml && mv /etc/quorate/gateway.toml.new /etc/quorate/gateway.toml && {adding}")
    c.start_gateway()
    c.systemctl("gw", "reload", "nginx")
    shop = "https://shop.example.com"
    same(c.status(bearer(c, shop), shop), "200")
    for shown in (bearer(c), f"-H 'Quorate-Session: {token(c)}'", f"{bearer(c)} -H 'Host: wiki.example.com' --request-target {shop}/",
                  f"{bearer(c)} -H 'X-Forwarded-Host: wiki.example.com'"):
        same(c.status(shown, shop), "401")


@step(an_application_takes_five_commands)
def a_card_gets_nothing_that_is_another_gateways(c):
    login = f"--claim groups=all --secret-file {c.home('gw')}/secret --issuer"
    for options, refusal in ((f"--site {SITE} --group engineers", "at another gateway"),
                             ("--site https://own.example.com --group nobody", "the policy lacks"),
                             (f"--site https://own.example.com --client-id quorate {login} {c.provider.url}", "has the OAuth client"),
                             (f"--site https://own.example.com --client-id own {login} https://own.example.com", "--new-issuer")):
        c.run(OLGA, f"quorate-gateway init --prefix other --name other --from corp-public --proxy envoy --app a:1 --no-wait {options}", 1)
        expect(refusal, c.run(OLGA, "quorate admit other/etc/quorate/other.card --yes", 2).stderr)


@step(an_application_takes_five_commands)
def init_waits_for_a_changed_claim(c):
    for _ in range(2):
        expect("Send ", c.run("gw", c.init("--claim groups=admins --no-wait"), 1).stdout)
    c.carry("gw", "wiki-gw.card", OLGA)
    c.agree("quorate admit wiki-gw.card")
    c.run("gw", c.init("--claim groups=admins --no-wait"))
    assert '"staff"' not in c.run(OLGA, "quorate policy show").stdout


@step(curl_and_git_get_in)
def an_earlier_client_still_reads_the_nodes(c):
    if not os.environ.get("QUORATE_SHARED"):
        return print("  skipped: QUORATE_SHARED is not set")
    return c.run(BOB, f"{unpack_programs(c.folder, '611317e7')}/quorate status")


@step(an_application_takes_five_commands)
def logins_at_a_terminal_come_and_go_beside_it(c):
    c.agree(f"quorate setup logins --issuer {c.provider.url} --client-id cli --claim groups=eng --email-domain corp.example")
    c.agree("quorate setup logins --off")
    policy = c.run(OLGA, "quorate policy show").stdout
    assert "[[issuer]]" in policy and "guests" not in policy, policy


@step(plain_ssh_gets_in)
def a_second_quorum_takes_three_more(c):
    c.answers["qr1-XyZ7..."] = c.set_up_quorum_alone(UMA, "us")
    c.agree("quorate revoke person:somebody")  # so that the two lists have different numbers
    before = bearer(c)
    typed = c.type_page(GUIDE, "Demand a second quorum")
    same(len([command for command in typed if "bob-us" not in command.line]), 2)  # Uma is alone, and needs no approval
    same(c.status(before), "403 rule_unmet")
    expect("by corp and us", c.run(BOB, f"curl {bearer(c)} {SITE}/quorate/whoami").stdout)
    clone(c)
    ssh(c)


@step(a_second_quorum_takes_three_more)
def neither_quorum_admits_anybody_alone(c):
    c.add_engineer(DAVE, "dave")
    expect("rule_unmet", c.run(DAVE, f"quorate access {SITE}", 1).stderr)
    expect("first quorum", c.run(BOB, f"quorate access {SITE} --home .config/quorate/quorums/us", 3).stderr)
    # corp makes a root of its own that is called us, and names it in a bundle.
    leading = c.terminal(OLGA, "quorate root create us --like access --wait")
    leading.wait_for("waiting for the operators")
    for operator in ("omar@den", "oona@loft"):
        c.terminal(operator, "quorate approve --all").finish()
    leading.finish()
    c.agree("quorate policy replace-root access us")
    c.agree("quorate trust renew --add us")
    c.refresh_gateway()
    expect("rule_unmet; vouched for by corp, corp-2", c.run(DAVE, f"quorate access {SITE}", 1).stderr)


@step(a_second_quorum_takes_three_more)
def git_and_ssh_stop_when_the_first_quorum_revokes(c):
    clone(c)
    ssh(c)
    before = bearer(c)
    c.agree("quorate revoke bob")
    c.refresh_gateway()
    same(c.status(before), "403 revoked")
    expect("dismissed", clone(c, 128).stderr)
    ssh(c, is_let_in=False)


if __name__ == "__main__":
    enter_namespaces()
    sys.exit(0 if steps.play(GatewayCompany(*sys.argv[1:3]), sys.argv[3:]) else 1)

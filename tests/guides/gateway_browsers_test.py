"""A working day behind the gateway, in Chromium. The clocks of the nodes, the gateway and the provider are moved; the browser's is not.

    gateway_browsers_test.py BIN PROXY [STEP...]

With QUORATE_TEST_PICTURES=FOLDER it saves a picture of each page, also at a phone's width.
"""

import itertools
import json
import os
import re
import runpy
import signal
import sys
import tempfile

from company import OLGA
from gateway_company import SITE, GatewayCompany, enter_namespaces
from pages import REPOSITORY
from steps import Steps, expect, same

HOUR = 3600
steps = Steps()
step = steps.step
polls = itertools.count(100)


def new_browser(c):
    browser = runpy.run_path(str(REPOSITORY / "script/browser"))["Browser"]("chromium", 90, tempfile.TemporaryFile())
    c.at_the_end.append(browser.close)
    return browser


def see(browser, text):
    browser.do(f"wait {text}")
    for width in (360, 1000):
        browser.resize(width, 560)
        assert browser.until("document.documentElement.scrollWidth", "a page") <= width
        if folder := os.environ.get("QUORATE_TEST_PICTURES"):
            browser.shot(f"{folder}/{width} {text}.png")


def arrive(browser, path):
    browser.until(f"location.href === {json.dumps(SITE + path)} && typeof socket === 'object' && socket.readyState === 1", path)


def load(browser, path):
    browser.open(SITE + path)
    arrive(browser, path)


def log_in(browser, person, path="/"):
    browser.call("Network.clearBrowserCookies")
    browser.open(SITE + path)
    see(browser, "Log in to")
    browser.do("click .button")
    browser.do(f"press {person}")


def poll(browser):
    """The statuses of the page's two permissions, once its WebSocket has echoed too."""
    number = browser.evaluate(f"wanted = '{next(polls)}'")
    return browser.until("echo === wanted && poll.startsWith(wanted) && poll", "a poll").removeprefix(f"{number} ")


def cookie(browser):
    [value] = [one["value"] for one in browser.call("Network.getCookies", urls=[SITE])["cookies"] if one["name"].endswith("-session")]
    return f"-b __Host-quorate-session={value}"


@step()
def set_up(c):
    c.protect_the_wiki()
    c.set_clocks(0, "gw", *c.members)
    c.edit("gateway.toml", "[[route]]",
           '[[route]]\nhost = "wiki.example.com"\npath = "/api/*"\nresource = "wiki/api"\naction = "use"\n[[route]]')
    expect("get 401 at wiki.example.com/api/*", c.run("gw", "quorate-gateway check /etc/quorate/gateway.toml").stdout)
    # Ann's group gets a second profile, with both permissions.
    policy = c.run(OLGA, "quorate policy show").stdout
    profile = re.search(r'(?s)name = "wiki-gw-web-\w+"(.*?200/1d")', re.sub(r"wiki-gw-sso-\w+", "west", policy))[1]
    (c.home(OLGA) / "policy").write_text(
        policy + '\n[[group]]\nname = "west"\noidc = [{ issuer = "login", claim = "groups", value = "r&d, west" }]\n'
        '\n[[profile]]\nname = "west"' + profile.replace("resources = [", 'resources = ["wiki/api", ') + "\n")
    c.agree("quorate policy edit --file policy")
    assert "get 401" not in c.run("gw", "quorate-gateway check /etc/quorate/gateway.toml").stdout
    c.start_gateway()
    c.browser = new_browser(c)


@step(set_up)
def the_whole_address_and_the_back_button_lead_to_her_page(c):
    path = "/app/dashboards?q=" + "x" * 5000 + "#/view/42?a=%20&b"
    log_in(c.browser, "ann", path)
    arrive(c.browser, path)
    headers = c.requests[-1][1]
    same([headers[name] for name in ("Quorate-Subject", "Quorate-Email", "Quorate-Groups", "Cookie")],
         ["ann@corp.example", "ann@corp.example", "r&d%2C%20west,staff", "sid=abc"])
    c.browser.evaluate("socket.close(); history.back()")
    arrive(c.browser, path)


@step(set_up)
def each_person_gets_the_widest_profile_that_takes_them(c):
    log_in(c.browser, "bob")
    arrive(c.browser, "/")
    same(poll(c.browser), "200 401")
    log_in(c.browser, "eve")
    see(c.browser, "Your access was not approved")


@step(set_up)
def a_page_works_for_eight_hours(c):
    log_in(c.browser, "ann")
    arrive(c.browser, "/")
    c.move_clocks(4 * HOUR - 900)  # the worst time to load it: no renewal is due yet
    first = cookie(c.browser)
    load(c.browser, "/dashboard")
    for hour in range(8):
        c.agree("quorate trust renew" if hour < 3 else f"quorate revoke person:leaver-{hour}")
        c.move_clocks(HOUR)
        if hour == 4:
            c.start_gateway()
        same(poll(c.browser), "200 200")
    same(cookie(c.browser), first)
    load(c.browser, "/renewed#here")
    same((c.status(first), c.status(cookie(c.browser))), ("200", "200"))
    c.move_clocks(61)
    c.start_gateway()
    same((c.status(first), c.status(cookie(c.browser))), ("401", "200"))
    assert not any("quorate" in headers.get("Cookie", "") for _, headers in c.requests)


@step(set_up)
def ten_tabs_each_reach_their_page(c):
    browser, first = c.browser, c.browser.session
    log_in(browser, "ann")
    arrive(browser, "/")
    c.move_clocks(12 * HOUR)
    same(poll(browser), "401 401")
    c.services["gateway"].send(signal.SIGSTOP)  # so that they all begin together
    tabs = {f"/tab/{i}#{i}": browser.call("Target.createTarget", url=f"{SITE}/tab/{i}#{i}")["targetId"] for i in range(10)}
    c.services["gateway"].send(signal.SIGCONT)
    try:
        for path, tab in tabs.items():
            browser.session = browser.call("Target.attachToTarget", targetId=tab, flatten=True)["sessionId"]
            arrive(browser, path)
    finally:
        browser.session = first
        for tab in tabs.values():
            browser.call("Target.closeTarget", targetId=tab)


@step(set_up)
def a_session_outlasts_the_nodes_by_an_hour(c):
    log_in(c.browser, "ann")
    arrive(c.browser, "/")
    c.move_clocks(5 * HOUR)
    for node in c.members[1:]:
        c.nodes[node].send(signal.SIGSTOP)
    c.browser.open(f"{SITE}/not-renewed#part")
    see(c.browser, "goes on by itself")
    for node in c.members[1:]:
        c.burn(node)
    arrive(c.browser, "/not-renewed#part")
    c.move_clocks(HOUR // 2)
    same(poll(c.browser), "200 200")
    c.move_clocks(HOUR // 2)
    same((c.status(cookie(c.browser)), c.status("", f"{SITE}/quorate/ready")), ("403 revocation_stale", "503"))
    c.browser.open(SITE)
    see(c.browser, "Too few authorization servers can be reached")
    c.start_stopped_nodes()
    c.refresh_gateway()
    same(c.status(cookie(c.browser)), "200")


@step(set_up)
def a_logout_and_a_restore_end_all_her_sessions(c):
    cookies = []
    for person in ("bob", "ann", "ann"):
        log_in(c.browser, person)
        arrive(c.browser, "/")
        cookies.append(cookie(c.browser))
    c.browser.open(f"{SITE}/quorate/session")
    see(c.browser, "You are logged in")
    load(c.browser, "/")
    c.browser.do("press Leave")
    see(c.browser, "Log out?")
    c.browser.do("press Log out")
    see(c.browser, "You are logged out")
    c.browser.open(f"{SITE}/quorate/callback?code=1&state=1.used")
    see(c.browser, "This login has expired")
    c.start_gateway()
    same([c.status(one) for one in cookies], ["200", "401", "401"])
    c.start_gateway("--restored")
    same(c.status(cookies[0]), "401")


@step(set_up)
def a_renewal_that_the_nodes_refuse_ends_the_session(c):
    log_in(c.browser, "bob")
    arrive(c.browser, "/")
    c.groups["bob"] = ["guests"]
    c.move_clocks(5 * HOUR)
    c.browser.open(SITE)
    c.browser.do("wait Your access was not approved")
    same(c.status(cookie(c.browser)), "401")


@step(set_up)
def a_renewal_under_a_narrower_profile_ends_the_wider_session(c):
    c.groups["cora"] = c.groups["ann"]
    log_in(c.browser, "cora")
    arrive(c.browser, "/")
    c.groups["cora"] = ["staff"]
    c.move_clocks(5 * HOUR)
    load(c.browser, "/demoted")
    same(poll(c.browser), "200 401")


@step(set_up)
def a_service_worker_leaves_a_way_to_the_login(c):
    log_in(c.browser, "ann")
    arrive(c.browser, "/")
    c.browser.evaluate("navigator.serviceWorker.register('/worker.js'); navigator.serviceWorker.ready.then(() => { echo = 'ready'; })")
    c.browser.until("echo === 'ready'", "the worker")
    c.move_clocks(12 * HOUR)
    load(c.browser, "/through-the-worker")
    assert c.browser.evaluate("navigator.serviceWorker.controller !== null")


@step(set_up)
def revoking_her_name_ends_the_session_of_her_address(c):
    c.add_engineer("ann@laptop", "ann")
    log_in(c.browser, "ann")
    arrive(c.browser, "/")
    c.move_clocks(2 * HOUR)
    c.agree("quorate revoke ann")
    for _ in range(2):
        c.refresh_gateway()
        same(c.status(cookie(c.browser)), "403 revoked")
        c.move_clocks(4 * HOUR)
        c.agree(f"quorate revoke person:leaver-{c.ahead_s}")  # a list without the entries that have ended
    c.browser.open(SITE)
    see(c.browser, "Your access was revoked")


if __name__ == "__main__":
    enter_namespaces()
    sys.exit(0 if steps.play(GatewayCompany(*sys.argv[1:3]), sys.argv[3:]) else 1)

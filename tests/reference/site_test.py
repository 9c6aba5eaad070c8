"""The manual as MkDocs builds it with --strict, read by Chromium."""

import functools
import http.server
import pathlib
import re
import runpy
import subprocess
import tempfile
import threading
import unittest

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
Browser = runpy.run_path(str(REPOSITORY / "script/browser"))["Browser"]


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        subprocess.run([REPOSITORY / "script/docs", "--site", cls.folder], check=True)
        cls.pages = {page: page.read_text() for page in cls.folder.rglob("*.html") if page.name != "404.html"}
        server = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=cls.folder)))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.addClassCleanup(server.shutdown)
        cls.url = f"http://127.0.0.1:{server.server_port}"
        cls.browser = Browser("chromium", 180, cls.enterClassContext(tempfile.TemporaryFile()))
        cls.addClassCleanup(cls.browser.close)

    def test_links_to_headings_hold(self):
        """MkDocs checks only the pages."""
        links = {((page.parent / path).resolve() if path else page, anchor)
                 for page, text in self.pages.items() for path, anchor in re.findall(r'href="([^":#]*)#([^"]+)"', text)}
        self.assertGreater(len(links), 500)
        self.assertEqual([(page, anchor) for page, anchor in links if f'id="{anchor}"' not in self.pages[page]], [])

    def test_no_table_list_or_block_is_left_as_markdown(self):
        self.assertEqual([(page.name, paragraph) for page, text in self.pages.items() for paragraph in re.findall(r"(?s)<p>(.*?)</p>", text)
                          if re.search(r"\|--|\n- |```", paragraph)], [])

    def test_a_search_for_a_code_finds_its_remedy_first(self):
        """A code that is an ordinary word, such as `limits`, may find a page of that name first."""
        codes = re.findall(r"^### (.*_.*)", (REPOSITORY / "docs/reference/codes.md").read_text(), re.MULTILINE)
        self.assertGreater(len(codes), 150)
        self.browser.open(f"{self.url}/")
        self.browser.until("document.querySelector('.md-search-result__meta').textContent.includes('Type to')", "the search")
        found = {}
        for code in codes:
            self.browser.type("input[name=query]", code)
            self.browser.element("input[name=query]", "it.dispatchEvent(new Event('keyup'));")
            # The first result is a page, followed by its best section.
            links = ".md-search-result__item:first-child:not(.seen) > a"
            found[code] = self.browser.until(f"[...document.querySelectorAll('{links}')].pop()?.href", code)
            self.browser.element(".md-search-result__item", "it.classList.add('seen');")
        self.assertEqual({code: url for code, url in found.items() if not url.endswith(f"/codes.html#{code}")}, {})


if __name__ == "__main__":
    unittest.main()

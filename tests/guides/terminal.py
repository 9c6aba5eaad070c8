"""A program at a terminal, with somebody who reads what it prints and answers its questions."""

import os
import pty
import re
import signal
import subprocess
import termios
import threading

PATIENCE_S = 300
# What a question ends with, and its answer.
ANSWERS = ((re.compile(r"Type yes to [^\n]*: \Z"), "yes\n"), (re.compile(r"Enter (same )?passphrase[^\n]*: \Z"), "\n"))


class Terminal:
    def __init__(self, words, title, answers=ANSWERS, **options):
        """`title` names it in failures. `options` are those of Popen."""
        self.title = title
        self.answers = answers
        self.text = ""
        self.has_ended = False
        self.changed = threading.Condition()
        self.keyboard, screen = pty.openpty()
        modes = termios.tcgetattr(screen)
        modes[1] &= ~termios.OPOST  # so that every \r in the text is the program's own
        termios.tcsetattr(screen, termios.TCSANOW, modes)
        try:
            self.process = subprocess.Popen(["setsid", "--ctty", *words], stdin=screen, stdout=screen, stderr=screen, **options)
        finally:
            os.close(screen)
        threading.Thread(target=self.watch, daemon=True).start()

    def watch(self):
        try:
            while part := os.read(self.keyboard, 65536):
                with self.changed:
                    self.text += part.decode(errors="replace")
                    self.changed.notify_all()
                for question, answer in self.answers:
                    if question.search(self.text[-1000:]):
                        os.write(self.keyboard, answer.encode())
        except OSError:  # nobody is at the other end any more
            pass
        self.process.wait()
        os.close(self.keyboard)
        with self.changed:
            self.has_ended = True
            self.changed.notify_all()

    def type(self, line):
        os.write(self.keyboard, f"{line}\n".encode())

    def failure(self, why):
        return AssertionError(f"{self.title}\n{why}. It printed:\n{self.text}")

    def wait_for(self, pattern):
        with self.changed:
            self.changed.wait_for(lambda: self.has_ended or re.search(pattern, self.text), PATIENCE_S)
            if found := re.search(pattern, self.text):
                return found
        raise self.failure(f"{'ended' if self.has_ended else 'still runs'} without printing /{pattern}/")

    def finish(self, exit=0):
        """Returns what it printed. `exit=None`: however it ends."""
        with self.changed:
            has_ended = self.changed.wait_for(lambda: self.has_ended, 2 * PATIENCE_S)  # an RSA key takes its time
        if not has_ended:
            self.kill()
            raise self.failure("does not end")
        if exit not in (None, self.process.returncode):
            raise self.failure(f"ended with {self.process.returncode}, not with {exit}")
        return self.text

    def send(self, number):
        if self.process.poll() is None:
            try:
                os.killpg(self.process.pid, number)
            except ProcessLookupError:  # it has just ended, or has no session of its own yet
                self.process.send_signal(number)

    def kill(self):
        self.send(signal.SIGKILL)
        self.process.wait()

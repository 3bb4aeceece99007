"""Tab in bash, zsh and fish: commands, words and nodes, within 300 ms."""
import os
import re
import signal
import time
import unittest

import pexpect

from world import World

TIME_MAX_SECONDS = 0.3
NODE = "--node 127.0.0.1:8000"


class ShellWorld(World):
    def setUp(self):
        super().setUp()
        self.run_ok("trifecta add triathlon 'tri angle' zebra")

    def shell(self, command, script):
        """An interactive shell that has loaded the script, at its prompt."""
        self.environment |= {"TERM": "xterm", "PS1": "READY> "}
        # A background job ignores SIGINT, and the shell's commands would inherit that.
        shell = pexpect.spawn(command, cwd=self.folder, env=self.environment, encoding="utf-8",
                              timeout=30, dimensions=(50, 200),
                              preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
        self.addCleanup(shell.close)
        shell.sendline(script)
        shell.sendline("echo loaded''now")
        shell.expect("loadednow")
        return shell


class Shells(ShellWorld):
    def check(self, shell, typed, completed):
        """After Tab the line goes on as it should, soon at least once in three times."""
        best = None
        for _ in range(3):
            shell.send("\x15" + typed)  # Ctrl-U
            # What is typed comes back first.
            shell.expect(re.escape(typed[-3:]))
            start = time.monotonic()
            shell.send("\t")
            shell.expect(re.escape(completed))
            taken = time.monotonic() - start
            best = taken if best is None else min(best, taken)
        self.assertLess(best, TIME_MAX_SECONDS, typed)

    def check_all(self, shell):
        self.check(shell, "trifecta cou", "nt")
        self.check(shell, "trifecta search tria", "thlon")
        self.check(shell, f"trifecta {NODE} search tria", "thlon")
        self.check(shell, f"trifecta {NODE} get zeb", "ra")
        self.run_ok("trifecta add /usr/share/doc/a /usr/share/doc/b /usr/share/man/c")
        shell.sendline("\x15trifecta get /u\t\tm\t\t >found; echo fini''shed")
        shell.expect("finished")
        self.assertEqual(self.run_ok("cat found"), "/usr/share/man/c\n")
        self.check(shell, "trifecta --node 127", ".0.0.1:8000")
        self.check(shell, "trifecta --node 127.0.0.1:80", "00")
        self.check(shell, "trifecta cluster drain 127.0", ".0.1:8000")

    def test_bash(self):
        shell = self.shell("bash --norc --noprofile -i", "source <(trifecta completion bash)")
        self.check_all(shell)
        self.check(shell, "trifecta get tri\\ ", "angle")
        self.check(shell, "trifecta get 'tri ", "angle'")

    def test_zsh(self):
        shell = self.shell("zsh -f -i", "autoload -U compinit; compinit -u -D; "
                           "source <(trifecta completion zsh)")
        self.check_all(shell)

    def test_zsh_as_the_package_installs_it(self):
        self.run_ok("mkdir functions && trifecta completion zsh > functions/_trifecta")
        shell = self.shell("zsh -f -i", "fpath=($PWD/functions $fpath); autoload -U compinit; compinit -u -D")
        self.check_all(shell)

    def test_fish(self):
        shell = self.shell("fish --private -i", "trifecta completion fish | source")
        self.check_all(shell)


class StoredWordsStayText(ShellWorld):
    WORDS = ["qa`pwd`", "qb$HOME", "qc$(pwd)", "qd';pwd;'", 'qe";pwd;"', "qf!!", "qg(pwd) *\\"]

    def check(self, command, script):
        """`trifecta get` prints a word only if the completed line names exactly that word."""
        self.write("words", "\n".join(self.WORDS))
        self.run_ok("trifecta load words")
        shell = self.shell(command, script)
        for word in self.WORDS:
            for quote in ("", "'", '"'):
                with self.subTest(quote + word):
                    shell.sendline(f"trifecta get {quote}{word[:2]}\t >found; echo fini''shed")
                    shell.expect("finished", timeout=10)
                    self.assertEqual(self.run_ok("cat found; rm found"), word + "\n")

    def test_bash(self):
        self.check("bash --norc --noprofile -i", "source <(trifecta completion bash)")

    def test_zsh(self):
        self.check("zsh -f -i", "autoload -U compinit; compinit -u -D; "
                   "source <(trifecta completion zsh)")

    def test_fish(self):
        self.check("fish --private -i", "trifecta completion fish | source")


class Interrupted(ShellWorld):
    def test_ctrl_c_reaches_sort_too_and_yet_interrupts_a_replacement(self):
        self.run_ok("mkfifo words")
        shell = self.shell("bash --norc --noprofile -i", "true")
        shell.sendline("trifecta load --replace --progress none words; echo status: $?")
        # The load cannot end while the pipe is open.
        with open(os.path.join(self.folder, "words"), "w", encoding="ascii") as words:
            words.write("".join(f"https://www.example.com/{i}\n" for i in range(3_000_000)))
            words.flush()
            shell.sendintr()
            shell.expect("trifecta: interrupted\r\nNothing was changed.")
        shell.expect("status: 130")
        self.assertEqual(self.run_ok("trifecta count tri"), "2\n")


if __name__ == "__main__":
    unittest.main()

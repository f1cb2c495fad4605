#!/usr/bin/env python3
"""Shells complete what people type, mistyped words are understood, the manual page can be read.

Usage: words_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

from cli_test import Cli, clean_environment, SECONDS_MAX

BASH = """
source completion.bash
COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
_starling 2>/dev/null
printf '%s\\n' "${COMPREPLY[@]}"
"""

# Types into a zsh of its own, then Tab, and shows the line that came of it.
ZSH = r"""
zmodload zsh/zpty
zpty shell zsh -f
zpty -w shell 'PS1=; autoload -Uz compinit; compinit -u -D'
zpty -w shell "source $1"
zpty -w shell 'show() { print -r -- "<$BUFFER>"; BUFFER=; zle accept-line }; zle -N show'
zpty -w shell 'bindkey "^I" complete-word; bindkey "^X" show; print ready""now'
zpty -r shell text '*readynow*'
zpty -w -n shell "$2"$'\t\x18'
zpty -r shell text '*<*>*' && print -r -- "$text"
"""


class Completion(Cli):
    def script(self, shell):
        path = self.folder / f"completion.{shell}"
        path.write_text(self.call("completion", shell).stdout, encoding="utf-8")
        return path

    def by_bash(self, *words):
        self.script("bash")
        done = subprocess.run(["bash", "-c", BASH, "bash", *words], cwd=self.folder, text=True,
                              capture_output=True, check=True, timeout=SECONDS_MAX)
        self.assertEqual(done.stderr, "")
        return done.stdout.split()

    def test_bash_completes_commands_flags_and_words(self):
        self.assertEqual(self.by_bash("starling", "ru"), ["run"])
        self.assertEqual(self.by_bash("starling", "run", "--vir"), ["--virtual-time"])
        self.assertEqual(self.by_bash("starling", "run", "sm"), ["small.yaml"])
        self.assertEqual(self.by_bash("starling", "bench", "tra"), ["train", "trainers"])
        self.assertEqual(self.by_bash("starling", "bench", "train", "--topology", "r"), ["ring"])
        self.assertEqual(self.by_bash("starling", "config", "quick"), ["quickstart"])
        self.assertEqual(self.by_bash("starling", "run", "x", "--seed", ""), [])

    def test_bash_completes_keys_and_their_words_around_the_equals_sign(self):
        self.assertEqual(self.by_bash("starling", "run", "--set", "rounds.q"), ["rounds.quorum="])
        # So bash cuts what is typed.
        self.assertEqual(self.by_bash("starling", "run", "--set", "topology.kind", "=", "gos"),
                         ["gossip"])
        self.assertIn("ring", self.by_bash("starling", "run", "--set", "topology.kind", "="))
        self.assertEqual(self.by_bash("starling", "run", "--json", "=", "sma"), ["small.yaml"])

    @unittest.skipUnless(shutil.which("fish"), "there is no fish")
    def test_fish_completes_commands_flags_and_words(self):
        script = self.script("fish")
        for typed, says in (("starling ru", "run"), ("starling run --vir", "--virtual-time"),
                            ("starling bench train --topology r", "ring"),
                            ("starling run --set rounds.q", "rounds.quorum="),
                            ("starling run sm", "small.yaml")):
            done = subprocess.run(["fish", "--no-config", "-c",
                                   f"source {script}; complete -C '{typed}'"],
                                  cwd=self.folder, text=True, capture_output=True, check=True,
                                  timeout=SECONDS_MAX)
            self.assertEqual([line.split("\t")[0] for line in done.stdout.splitlines()], [says])

    @unittest.skipUnless(shutil.which("zsh"), "there is no zsh")
    def test_zsh_completes_commands_flags_and_words(self):
        script = self.script("zsh")
        for typed, says in (("starling ru", "<starling run >"),
                            ("starling run --vir", "<starling run --virtual-time >"),
                            ("starling bench train --topology r",
                             "<starling bench train --topology ring >"),
                            ("starling run --set rounds.q",
                             "<starling run --set rounds.quorum=>")):
            done = subprocess.run(["zsh", "-f", "-c", ZSH, "zsh", script, typed], text=True,
                                  cwd=self.folder, capture_output=True, check=False,
                                  timeout=SECONDS_MAX)
            self.assertIn(says, done.stdout, done.stderr)


class Meaning(Cli):
    def test_mistyped_words_are_told_the_right_ones(self):
        for words, says in (
                (["rnu"], "no subcommand rnu; did you mean run?\n"),
                (["bench", "trian"], "did you mean train?"),
                (["run", "small.yaml", "--reprot", "out"], "no flag --reprot; did you mean --rep"),
                (["run", "--reprot=out", "small.yaml"], "no flag --reprot; did you mean --rep"),
                (["--verison"], "no flag --verison; did you mean --version?"),
                (["config", "quikstart"], "did you mean quickstart?"),
                (["bench", "train", "--topology", "rnig"], "did you mean ring?"),
                (["completion", "sh"], "accepted: bash, zsh, fish"),
                (["help", "rnu"], "did you mean run?"),
                (["run", "small.yaml", "--set", "aggregation.rule=krumm"], "mean krum?"),
                (["run", "small.yaml", "--set", "rounds.maxx=3"], "did you mean rounds.max?")):
            self.refused(*words, says=says)

    def test_the_words_of_other_tools_and_misplaced_arguments_are_understood(self):
        self.call("run", "small.yaml", "--report", "out")
        self.write("ages.csv", "x,age\n" + "".join(f"{i % 7},{20 + i % 31}\n" for i in range(200)))
        for line, hint in (
                ("train small.yaml", "did you mean run?"), ("help quorum", "rounds.quorum?"),
                ("run small.yaml --rounds 5", "--set rounds.max="),
                ("run small.yaml --topology=ring", "--set topology.kind="),
                ("run small.yaml --set rounds=5", "rounds.max?"),
                ("run small.yaml --set lr=0.1", "strategy.learning_rate?"),
                ("run small.yaml --set strategy.batch_size=8", "strategy.batch?"),
                ("run small.yaml --set strategy.kind=fedavg", "did you mean sgd?"),
                ("run small.yaml --set aggregation.rule=FedAvg", "did you mean mean?"),
                ("run small.yaml --set data.kind=mnist", "did you mean idx?"),
                ("run small.yaml --set strategy.device=gpu", "did you mean cuda?"),
                ("run small.yaml rounds.max=5", "--set rounds.max=5?"),
                ("run small.yaml --resume out", "--start-from"),
                ("predict ages.csv out", "the model comes first")):
            with self.subTest(line):
                self.assertIn(hint, self.call(*line.split(), status=2).stderr)
        self.assertIn("a folder that --report has written",
                      self.call("verify", "small.yaml", status=1).stderr)
        self.write("ages.yaml", "model: {kind: softmax}\ndata: {kind: csv, path: ages.csv}\n")
        self.assertRegex(self.call("run", "ages.yaml", "--set", "rounds.max=2").stdout,
                         "diagnosis .*data.regression: true\n")

    def test_a_newcomer_is_told_the_first_steps(self):
        self.refused(says="starling config quickstart -o my.yaml")

    def test_help_explains_commands_and_keys(self):
        self.assertEqual(self.call("help").stdout, self.call("--help").stdout)
        self.assertEqual(self.call("help", "run").stdout, self.call("run", "--help").stdout)
        self.assertEqual(self.call("help", "bench", "train").stdout,
                         self.call("bench", "train", "--help").stdout)
        self.assertIn("rounds.quorum: ", self.call("help", "rounds.quorum").stdout)

    def test_every_command_is_in_a_group_in_the_help_and_the_manual_page(self):
        commands = re.search(r"accepted: (.*)\)", self.refused()).group(1).split(", ")
        groups = dict(re.findall(r"^(\w.*):\n((?:  .*\n)+)", self.call("--help").stdout, re.M))
        del groups["Options"]
        self.assertNotIn("Subcommands", groups, "add a row to deploy/cli/help/command_groups.cpp")
        self.assertCountEqual(re.findall(r"^  ([\w-]+) ", "".join(groups.values()), re.M),
                              commands)
        self.assertEqual(re.findall(r"^\.SH COMMANDS: (.*)", self.call("manual").stdout, re.M),
                         [group.upper() for group in groups])

    @unittest.skipUnless(shutil.which("man"), "there is no man")
    def test_the_manual_page_has_no_fault_that_man_tells(self):
        page = self.folder / "starling.1"
        page.write_text(self.call("manual").stdout, encoding="ascii")
        done = subprocess.run(["man", "--warnings", "-l", "-Tutf8", page], text=True, check=True,
                              capture_output=True, timeout=SECONDS_MAX,
                              env=clean_environment(MANWIDTH="90", LC_ALL="C.UTF-8"))
        self.assertEqual(done.stderr, "")
        plain = re.sub(".\x08", "", done.stdout)  # bold is a letter over itself
        self.assertIn("starling bench train", plain)


class Documents(Cli):
    """Lists in the documents are those of the program."""

    def first_table(self, page):
        """The words in backquotes in the first column."""
        rows = re.search(r"(^\|.*\n)+", (self.source / page).read_text("utf-8"), re.M).group()
        cells = [row.split("|")[1] for row in rows.splitlines()]
        return {word for cell in cells for word in re.findall(r"`([^` ]+)[^`]*`", cell)}

    def test_the_command_reference_is_current(self):
        page = (self.source / "docs/reference/commands.md").read_text("utf-8")
        self.assertEqual(self.call("manual", "--markdown").stdout.splitlines(), page.splitlines(),
                         "run: starling manual --markdown > docs/reference/commands.md")

    def test_the_command_reference_links_to_pages_and_headings_that_exist(self):
        page = self.source / "docs/reference/commands.md"
        links = re.findall(r"\]\(([^)#]*)#?([^)]*)\)", page.read_text("utf-8"))
        self.assertGreater(len(links), 60)
        for name, anchor in links:
            text = (page.parent / (name or page.name)).read_text("utf-8")
            headings = re.findall(r"^#+ (.*)", text, re.M)
            anchors = [re.sub(r"[^\w -]", "", one).lower().replace(" ", "-") for one in headings]
            self.assertIn(anchor, ["", *anchors], name)

    def test_the_table_of_headers_has_each_public_header(self):
        installed = (self.source / "cmake/StarlingForwarding.cmake").read_text("utf-8")
        headers = re.findall(r"^starling_forward\((\w+\.hpp) ", installed, re.M)
        self.assertEqual(self.first_table("docs/reference/cpp.md"),
                         {f"<starling/{header}>" for header in [*headers, "version.hpp"]})

    def test_the_tuning_guide_names_each_strategy_that_has_a_schedule(self):
        kinds = re.search(r"only for +(.*)", self.call("help", "strategy.schedule").stdout).group(1)
        guide = (self.source / "docs/guides/tuning.md").read_text("utf-8")
        named = re.search(r"For the strategies (.*):", guide).group(1)
        self.assertEqual(re.findall(r"`(\w+)`", named), kinds.split(", "))


if __name__ == "__main__":
    Cli.starling = str(pathlib.Path(sys.argv[1]).resolve())
    Cli.source = pathlib.Path(sys.argv[2])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], verbosity=2)

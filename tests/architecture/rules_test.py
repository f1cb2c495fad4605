#!/usr/bin/env python3
"""Each rule sees what it forbids and lets pass what is right: one that cannot fail is no rule."""
import pathlib
import sys
import unittest

sys.dont_write_bytecode = True
import rules  # noqa: E402

# rule, a tree that breaks it, the same tree put right
CASES = [
    ("includes", {"messages/a.hpp": '#include "actors/x.hpp"'},
     {"actors/a.hpp": '#include "messages/x.hpp"'}),
    ("includes", {"optimizers/a.hpp": '#include "aggregation/x.hpp"'},
     {"tests/a.cpp": '#include "aggregation/x.hpp"'}),
    ("includes", {"actors/a.hpp": '#include "x.hpp"'}, {"actors/a.hpp": '#include "actors/x.hpp"'}),
    ("includes", {"actors/a.hpp": "#include <starling/starling.hpp>"},
     {"examples/01.cpp": "#include <starling/starling.hpp>"}),
    ("directions",
     {"actors/a/a.hpp": '#include "actors/b/b.hpp"', "actors/b/b.hpp": "",
      "actors/b/c.hpp": '#include "actors/a/a.hpp"'},
     {"actors/a/a.hpp": '#include "actors/b/b.hpp"', "actors/b/b.hpp": "",
      "actors/c/c.hpp": '#include "actors/a/a.hpp"'}),
    ("modules",
     {"cmake/modules.txt": "core:\nb:\n  actors/b\n", "actors/b/b.hpp": "",
      "actors/a.hpp": '#include "actors/b/b.hpp"'},
     {"cmake/modules.txt": "core:\nb:\n  actors/b\na: b\n  actors/a\n", "actors/b/b.hpp": "",
      "actors/a.hpp": '#include "actors/b/b.hpp"'}),
    ("program_layers",
     {"actors/program/part/a.cpp": '#include "optimizers/programs/compiler/a.hpp"'},
     {"actors/program/part/a.cpp": '#include "optimizers/programs/analysis/a.hpp"'}),
    *(("primitives", {"aggregation/robust/a.cpp": bare}, {"aggregation/robust/a.cpp": right})
      for bare, right in (
        ('#include "aggregation/kernels/rows.hpp"', '#include "aggregation/gathering.hpp"'),
        ("kernels::rank_mean(all, 0, 1, out, alone);", "heard.matrix().rank_mean(kept);"),
        ("heard.row(0).values()[0];", "heard.row(0);  // not .values()"),
        ("out.mutate()[0] = 1;", "out = heard.mean(weights);"),
        ("heard.rows().stored;", "heard.matrix().select(picked);"))),
    ("snippets", {"docs/reference/programs/a.md": "```cpp\nf(1, 2);\n```", "tests/a.cpp": "f(1);"},
     {"docs/reference/programs/a.md": "```cpp\nf(1, 2);\n```", "tests/a.cpp": "{ f(1,\n 2); }"}),
    ("cores", {"actors/core/round/round.cpp": "#include <caf/send.hpp>"},
     {"actors/core/round/round_actor.cpp": "#include <caf/send.hpp>"}),
    ("cores", {"transports/ip/a.cpp": "#include <sys/socket.h>"},
     {"transports/ip/a_driver.cpp": "#include <sys/socket.h>"}),
    ("cores", {"actors/a.cpp": "auto t = std::chrono::steady_clock::now();"},
     {"actors/a.cpp": "std::chrono::steady_clock::duration t;"}),
    ("cores", {"messages/a.cpp": "#include <random>"}, {"messages/a.cpp": "#include <ratio>"}),
    ("cores", {"messages/types/strong.hpp": "#include <mutex>"},
     {"messages/types/tensor.cpp": "#include <mutex>"}),
    ("cores", {"actors/a.cpp": "#include <fstream>"},
     {"optimizers/datasets/table/csv.cpp": "#include <fstream>"}),
    *(("owners", {"actors/a_actor.cpp": bare}, {"actors/a_actor.cpp": owned}) for bare, owned in (
        ("system.spawn<a_actor>(1);", "spawn_actor<a_actor>(owner, spec, 1);"),
        ("system().spawn(behavior);", "control.spawn(node);"),
        ("  spawn<a_actor, caf::detached>();", "// spawn<a_actor>()"),
        ("std::thread thread_;", "std::thread::id thread_;"),
        ("thread_ = std::jthread(work);", "std::jthread thread_;"),
        (": thread_([this] { run(); })", ": thread_(start_thread(go_on, [this] { run(); }))"),
        ("child = ::fork();", "child = random.fork();"))),
    ("sizes", {"messages/a.cpp": "é" * 101}, {"messages/a.cpp": "é" * 100}),
    ("sizes", {"messages/a.cpp": "int f() {\n" + "  g();\n" * 70 + "}\n"},
     {"messages/a.cpp": "int f() {\n" + "  g();\n" * 69 + "}\n"}),
    ("includes", {"messages/a.cpp": '#include "hwx/a.h"'},
     {"messages/a.cpp": '#include "hwy/a.h"'}),
    ("names", {"messages/string_utils.hpp": ""}, {"messages/quantity.hpp": ""}),
    ("names", {"messages/a.hpp": "  int get_size() const;"},
     {"messages/a.hpp": "  auto* p = std::get_if<int>(&v);"}),
    ("finished", {"docs/a.md": "TO" "DO: more"}, {"docs/a.md": "a todo list"}),
    ("finished", {"tests/a_test.cpp": "std::this_thread::sleep_for(1s);"},
     {"actors/x_driver.cpp": "std::this_thread::sleep_for(1s);"}),
    ("readmes", {"messages/types/a.hpp": ""},
     {"messages/types/a.hpp": "", "messages/README.md": ""}),
    ("readmes", {"README.md": "[x](docs/none.md)"},
     {"README.md": "[x](docs/one.md) [y](docs/) [z](https://example.org)", "docs/one.md": "",
      "docs/README.md": "[up](../README.md#top)"}),
    ("commands", {"README.md": "```sh\ndeploy/none.sh --fast\n```"},
     {"README.md": "```sh\ndeploy/run.sh --fast\n```", "deploy/run.sh": ""}),
]


class RulesTest(unittest.TestCase):
    def test_each_rule_sees_its_violation(self):
        for name, wrong, _ in CASES:
            with self.subTest(rule=name, tree=list(wrong)):
                self.assertEqual(len(list(rules.RULES[name](wrong))), 1)

    def test_each_rule_passes_what_is_right(self):
        for name, _, right in CASES:
            with self.subTest(rule=name, tree=list(right)):
                self.assertEqual(list(rules.RULES[name](right)), [])

    def test_every_rule_has_a_case_and_runs_in_ctest(self):
        listed = pathlib.Path(__file__).with_name("CMakeLists.txt").read_text(encoding="utf-8")
        tried = {name for name, _, _ in CASES}
        self.assertEqual(tried, set(rules.RULES))
        for name in rules.RULES:
            self.assertRegex(listed, rf"\b{name}\b")


if __name__ == "__main__":
    unittest.main()

#include "deploy/library/state/script_code.hpp"

#include <fstream>

#include <doctest/doctest.h>

#include "tests/support/scratch_folder.hpp"

using namespace starling;

TEST_CASE("imports are found in every form") {
  CHECK(deploy::imported_names("\xEF\xBB\xBFimport a, b.c as d\r\nfrom e.f import (g,\n h)\n"
                               "try: import i; import \\\n j # k\nfrom . import l\n# import m\n"
                               "def f():\n\timport größe") ==
        std::set<std::string>{"a", "b", "e", "i", "j", "größe"});
}

TEST_CASE("a script's code is what it imports from its folder, directly or not") {
  const support::scratch_folder folder;
  for (const auto& [name, text] : {std::pair{"train.py", "import os, net\n"},
                                   {"net.py", "from parts.deep import x\nimport train\n"},
                                   {"parts/deep/x.py", "import last"},
                                   {"parts/rows.csv", ""},
                                   {"last.py", ""},
                                   {"other.py", ""}}) {
    create_directories((folder.path() / name).parent_path());
    std::ofstream(folder.path() / name) << text;
  }
  CHECK(deploy::code_of_script(folder.path() / "train.py") ==
        std::set<std::filesystem::path>{"last.py", "net.py", "parts/deep/x.py", "train.py"});
}

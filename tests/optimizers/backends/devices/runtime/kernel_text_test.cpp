#include "optimizers/backends/devices/runtime/kernel_text.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <map>
#include <string>

#include "optimizers/backends/devices/runtime/kernel_files_driver.hpp"
#include "tests/support/scratch_folder.hpp"

namespace {

using namespace starling::optimizers::devices;

std::optional<std::string> few_files(const std::string& name) {
  const std::map<std::string, std::string> files{{"prelude.cl", "words"},
                                                 {"a.cl", "one\n#include \"b.cl\"\nthree"},
                                                 {"b.cl", "two"},
                                                 {"loop.cl", "#include \"loop.cl\""}};
  return files.contains(name) ? std::optional(files.at(name)) : std::nullopt;
}

}  // namespace

TEST_CASE("a kernel's text has its constants and what it includes, with their own lines") {
  const auto text = kernel_text({"a.cl", "go", {{"ROWS", "3"}}, {8, 4, 1}}, few_files, false);
  for (const auto* part : {"words", "#define ROWS 3\n", "#define THREADS_Y 4\n", "ENTRY_go 1\n",
                           "#line 1 \"b.cl\"\ntwo\n#endif\n#line 3 \"a.cl\"\nthree"}) {
    CHECK_MESSAGE(text.contains(part), part);
  }
  CHECK_THROWS_WITH_AS(std::ignore = kernel_text({"loop.cl", "go"}, few_files, false),
                       doctest::Contains("loop.cl includes itself"), device_error);
}

TEST_CASE("a request can turn tensor cores off, but not on") {
  const auto has_them = [](std::map<std::string, std::string> constants, bool device_has) {
    return kernel_text({"b.cl", "go", std::move(constants)}, few_files, device_has)
        .contains("#define TENSOR_CORES 1\n");
  };
  CHECK(has_them({}, true));
  CHECK_FALSE(has_them({}, false));
  CHECK_FALSE(has_them({{"TENSOR_CORES", "0"}}, true));
  CHECK_FALSE(has_them({{"TENSOR_CORES", "1"}}, false));
}

TEST_CASE("STARLING_KERNELS replaces all embedded kernels") {
  const support::scratch_folder folder;
  folder.write("a.cl", "tuned");
  ::setenv("STARLING_KERNELS", folder.path().c_str(), 1);
  const auto files = default_kernel_files();
  ::unsetenv("STARLING_KERNELS");
  CHECK(files("a.cl") == "tuned");
  CHECK_THROWS_WITH_AS(files("prelude.cl"), doctest::Contains("STARLING_KERNELS"), device_error);
  CHECK(default_kernel_files()("prelude.cl").value_or("").contains("#define KERNEL"));
}

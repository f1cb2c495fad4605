#include "optimizers/core/data/whole_file.hpp"

#include <doctest/doctest.h>

#include "tests/support/scratch_folder.hpp"

using starling::optimizers::read_whole;

TEST_CASE("a whole file is read as it is stored, and an error names the path and the cause") {
  const support::scratch_folder folder;
  const std::string bytes("\x1f\x8b\0\r\n", 5);
  CHECK(read_whole(folder.write("a.gz", bytes)).value() == bytes);
  CHECK(read_whole(folder.write("empty", "")).value().empty());
  CHECK(read_whole(folder.path() / "b")
            .error()
            .ends_with("/b: cannot be read: No such file or directory"));
  CHECK(read_whole(folder.path())
            .error()
            .ends_with(": it is a folder, and a regular file is expected"));
}

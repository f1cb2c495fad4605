#include "optimizers/core/data/parquet_parts.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "optimizers/core/data/member_paths.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::optimizers;

namespace {

struct partitioned_table {
  support::scratch_folder scratch;
  std::filesystem::path root = scratch.path() / "t";

  void write(const std::string& name, const char* bytes = "PAR1") const {
    const auto file = (root / name).lexically_normal();
    create_directories(file.parent_path());
    std::ofstream(file) << bytes;
  }
  void link(const std::string& name, const std::filesystem::path& target) const {
    create_directory_symlink(target, root / name);
  }
  [[nodiscard]] std::string listed(const std::vector<std::filesystem::path>& paths) const {
    std::string all;
    for (const auto& path : paths) all += path.lexically_relative(root).string() + ' ';
    return all;
  }
};

}  // namespace

TEST_CASE_FIXTURE(partitioned_table, "a Parquet folder has its parts under any name") {
  for (const auto* name : {"y=1/000000_0", "y=1/b.parq", "y=1/b.parq.bak", "_metadata", ".tmp/a"})
    write(name);
  write("y=1/000001_0", "");
  write("y=1/c.csv", "x\n1\n");
  write("mapping.yaml", "variables: {}");
  const auto parts = find_parquet_parts(root);
  CHECK(listed(parts.files) == "y=1/000000_0 y=1/b.parq ");
  CHECK(listed(parts.other_files) == "y=1/b.parq.bak y=1/c.csv ");
  CHECK(is_one_table(root));
}

TEST_CASE_FIXTURE(partitioned_table, "a Parquet folder follows links, and reads no folder twice") {
  write("y=2/a.parquet");
  write("../disk/old/a.parquet");
  write("../disk/another_table.parquet");
  link("y=1", "../disk/old");
  link("latest", "y=2");
  link("y=2/loop", "..");
  link("y=1/up", "..");
  const auto parts = find_parquet_parts(root);
  CHECK(listed(parts.files) == "y=1/a.parquet y=2/a.parquet ");
  CHECK(listed(parts.repeating_links) == "latest y=1/up y=2/loop ");
  CHECK(parts.fault.empty());
}

TEST_CASE_FIXTURE(partitioned_table, "a broken link is neither a partition nor a site to skip") {
  write("a.parquet");
  link("b.parquet", "b.parquet");
  CHECK(find_parquet_parts(root).fault.find("b.parquet") != std::string::npos);
  CHECK(member_tables(root, 0).size() == 2);
  link("y=1", "../unmounted");
  CHECK(is_one_table(root));
}

#include "actors/audit/verification_driver.hpp"

#include <doctest/doctest.h>

#include <sys/stat.h>

#include "tests/actors/audit/audit_keys.hpp"
#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::actors;
namespace fs = std::filesystem;

namespace {

struct signed_folder : support::scratch_folder {
  directory_signer signer{audit_keys::key(1)};

  signed_folder() {
    fs::create_directories(path() / "plain");
    fs::create_directories(path() / "run");
    for (const char* name : {"top", "odd\n\xff", "plain/file", "run/file", "state"}) {
      write(name, "content");
    }
    REQUIRE(write_manifest(path() / "run", one_time_signer()) == "");
    REQUIRE(write_manifest(path(), signer, {"state"}) == "");
  }
  [[nodiscard]] std::string problems(const run_trust& trust = {}) const {
    std::string all;
    for (const auto& one : verify_directory(path(), trust).problems) {
      all += one.file + ": " + one.detail + ';';
    }
    return all;
  }
};

}  // namespace

TEST_CASE_FIXTURE(signed_folder, "each changed, added or missing file is named, at any depth") {
  CHECK(problems({audit_keys::peer(1)}) == "");
  write("state", "is not covered");
  write("top", "Content");
  write("plain/file", "cont");
  write("run/more", "");
  fs::remove(path() / "odd\n\xff");
  CHECK(problems() ==
        "plain/file: changed: 4 bytes instead of 7;run/more: added;top: changed;"
        "odd%0a%ff: missing;");
}

TEST_CASE_FIXTURE(signed_folder, "a nested directory cannot be signed again") {
  write("run/file", "changed");
  REQUIRE(write_manifest(path() / "run", one_time_signer()) == "");
  CHECK(problems() == "run/manifest.dsse.json: changed;");
}

TEST_CASE_FIXTURE(signed_folder, "a pipe or a link in place of a file is found, and never opened") {
  fs::remove(path() / "top");
  REQUIRE(::mkfifo((path() / "top").c_str(), 0600) == 0);
  fs::create_directory_symlink(path(), path() / "loop");
  CHECK(problems() == "loop: added;top: cannot be read: it is not a regular file;");
}

TEST_CASE_FIXTURE(signed_folder, "another signer is untrusted, and so is a witness of no log") {
  CHECK(verify_directory(path(), {audit_keys::peer(2)}).status == run_status::untrusted);
  CHECK(verify_directory(path(), {"", {audit_keys::peer(2)}}).status == run_status::untrusted);
  CHECK_THROWS_AS(verify_directory(path(), {"ant"}), std::invalid_argument);
  CHECK_THROWS_AS(verify_directory(path() / "top", {}), std::invalid_argument);
}

TEST_CASE_FIXTURE(signed_folder, "a manifest is extended by new files, never over changed ones") {
  write("node.log", "text");
  CHECK(extend_manifest(path(), {audit_keys::key(2)}).find("not by") != std::string::npos);
  CHECK(extend_manifest(path(), signer) == "");
  CHECK(problems({audit_keys::peer(1)}) == "");
  write("top", "Content");
  CHECK(extend_manifest(path(), signer).ends_with("top: changed"));
}

TEST_CASE("the stored sample of version 1 verifies with its signer and its witness") {
  const auto sample = support::source_folder() / "tests/actors/audit/samples/version1";
  const auto found = verify_directory(
      sample, {"9c8d8835898e9810d0bbbcb6f36edb69a3ccf3bd846f0e0e9370604811a43178",
               {"d40790d39641bcd49d30306e47ffa6a56ea291b37aa2f32c80aed9ae9d01b42f"}});
  CHECK(found.intact());
  CHECK(found.host == "a");
  CHECK(found.records == 7);
}

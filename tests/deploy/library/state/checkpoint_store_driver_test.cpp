#include "deploy/library/state/checkpoint_store_driver.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "deploy/library/state/key_file_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using deploy::checkpoint_store;
namespace fs = std::filesystem;

namespace {

/// A folder with two keys.
struct folder : support::scratch_folder {
  folder() {
    for (const char* name : {"own.key", "other.key"}) {
      REQUIRE(deploy::write_file_key(path() / name, deploy::fresh_file_key(), false).empty());
    }
  }

  [[nodiscard]] swarm_options options(const char* key) const {
    swarm_options o;
    o.checkpoint = {
        .every = 5, .path = path() / "state", .key = key[0] ? path() / key : fs::path()};
    return o;
  }
  [[nodiscard]] checkpoint_store store(const char* key) const {
    auto made = checkpoint_store::of(options(key));
    REQUIRE_MESSAGE(made, made.error());
    return *made;
  }
  [[nodiscard]] std::string written() const { return text("state"); }
  /// Why a store with this key does not go on from the file, or nothing.
  [[nodiscard]] std::string refused(const char* key) const {
    const auto read = store(key).read(path() / "state");
    return read ? "" : read.error();
  }
};

bool says(const std::string& text, const char* what) {
  return text.find(what) != std::string::npos;
}

const actors::checkpoint twelve{{12}, {{std::byte{'s'}, std::byte{'e'}, std::byte{'e'}}, {}}};

}  // namespace

TEST_CASE("a sealed checkpoint is read back with its key, and with nothing else") {
  const folder here;
  REQUIRE(here.store("own.key").write(twelve).empty());
  CHECK(here.written().starts_with(messages::sealed_file_begin));
  CHECK_FALSE(says(here.written(), "checkpoint 1"));
  const auto read = here.store("own.key").read(here.path() / "state");
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->round == twelve.round);
  CHECK(read->states == twelve.states);
  CHECK(says(here.refused("other.key"), "state: it is sealed with another key"));
  CHECK(says(here.refused(""), "state: it is sealed, and checkpoint.key names no key"));
}

TEST_CASE("whoever has a key believes nothing that is not sealed, or damaged") {
  const folder here;
  REQUIRE(here.store("").write(twelve).empty());
  CHECK(here.refused("").empty());
  CHECK(says(here.refused("own.key"), "state: it is not sealed"));
  REQUIRE(here.store("own.key").write(twelve).empty());
  fs::resize_file(here.path() / "state", fs::file_size(here.path() / "state") - 1);
  CHECK(says(here.refused("own.key"), "state: it is cut or damaged"));
}

TEST_CASE("two checkpoints of one state are sealed under different salts") {
  const folder here;
  REQUIRE(here.store("own.key").write(twelve).empty());
  const auto first = here.written();
  REQUIRE(here.store("own.key").write(twelve).empty());
  CHECK(here.written() != first);
}

TEST_CASE("a key that is missing, or that others may read, is refused before the run") {
  const folder here;
  const auto made = checkpoint_store::of(here.options("no.key"));
  REQUIRE_FALSE(made);
  CHECK(says(made.error(), "no.key: cannot be read"));
  fs::permissions(here.path() / "own.key", fs::perms::others_read, fs::perm_options::add);
  const auto open = checkpoint_store::of(here.options("own.key"));
  REQUIRE_FALSE(open);
  CHECK(says(open.error(), "others than its owner may read it"));
}

TEST_CASE("checkpoints are written where there is a file for them and a number of rounds") {
  const folder here;
  CHECK(here.store("").writes());
  auto o = here.options("");
  o.checkpoint.every = 0;
  CHECK_FALSE(checkpoint_store::of(o)->writes());
  o = here.options("");
  o.checkpoint.path.clear();
  CHECK_FALSE(checkpoint_store::of(o)->writes());
}

TEST_CASE("a checkpoint that a passphrase seals is read back with it, and with nothing else") {
  const folder here;
  const auto with = [&](const char* name, const char* text) {
    std::ofstream(here.path() / name) << text;
    fs::permissions(here.path() / name, fs::perms::owner_read | fs::perms::owner_write);
    auto o = here.options("");
    o.checkpoint.passphrase = here.path() / name;
    return checkpoint_store::of(o);
  };
  const auto ours = with("phrase", "correct horse battery\nnot this line\n");
  REQUIRE_MESSAGE(ours, ours.error());
  REQUIRE(ours->write(twelve).empty());
  CHECK(here.written().starts_with(messages::passphrase_begin));
  const auto read = with("again", "correct horse battery\r\n")->read(here.path() / "state");
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->states == twelve.states);
  const auto marked = with("marked",
                           "\xEF\xBB\xBF"
                           "correct horse battery\n");
  CHECK(marked->read(here.path() / "state"));
  const auto other = with("other", "correct horse\n")->read(here.path() / "state");
  REQUIRE_FALSE(other);
  CHECK(says(other.error(), "sealed with another passphrase"));
  CHECK(says(here.refused(""), "sealed with a passphrase"));
  CHECK(says(here.refused("own.key"), "sealed with a passphrase"));
  // As release 0.1 sealed it, with the byte order mark in the passphrase.
  REQUIRE(here.store("").write(twelve).empty());
  const auto salt = deploy::fresh_passphrase_salt();
  const auto key = messages::key_of(
      "\xEF\xBB\xBF"
      "correct horse battery",
      salt);
  std::ofstream(here.path() / "old")
      << messages::with_salt(messages::seal_file(here.written(), key, deploy::fresh_salt()), salt);
  CHECK(marked->read(here.path() / "old"));
  CHECK(says(ours->read(here.path() / "state").error(), "it is not sealed"));
  CHECK(says(with("short", "1234567\n").error(), "at least 8 characters"));
}

TEST_CASE("a run that starts before the checkpoint at its path keeps that one under another name") {
  const folder here;
  const auto store = here.store("");
  CHECK(store.keep_newer({0}).empty());
  REQUIRE(store.write(twelve).empty());
  CHECK(store.keep_newer({12}).empty());
  CHECK(says(store.keep_newer({0}), "a checkpoint of round 12, and this run starts at round 1"));
  auto five = twelve;
  five.round = {5};
  REQUIRE(store.write(five).empty());
  CHECK(says(store.keep_newer({0}), "state.round-5"));  // a second restart spares the first
  CHECK(store.read(here.path() / "state.round-12")->round == twelve.round);

  CHECK(says(store.keep_newer({0}), "state.round-5"));
  CHECK_FALSE(std::filesystem::exists(here.path() / "state.round-5.1"));  // it is the same file
  const auto first = here.text("state.round-5");
  five.notes["run"] = "second";
  REQUIRE(store.write(five).empty());
  CHECK(says(store.keep_newer({0}), "state.round-5"));
  CHECK(here.text("state.round-5") == here.written());
  CHECK(here.text("state.round-5.1") == first);

  const auto plain = here.written();
  CHECK(says(here.store("own.key").keep_newer({20}), "state.previous"));
  REQUIRE(here.store("own.key").write(twelve).empty());
  CHECK(here.text("state.previous") == plain);
}

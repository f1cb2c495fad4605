#include "optimizers/datasets/zip/zip_archive.hpp"

#include <doctest/doctest.h>

#include <sstream>

#include "tests/optimizers/datasets/array/written.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using optimizers::zip_archive;

namespace {

const std::string text = "what is in the first file, what is in the first file";
const std::string longer(200'000, 'x');

messages::result<zip_archive, optimizers::data_error> open(const std::string& bytes) {
  return zip_archive::open(std::make_shared<std::istringstream>(bytes), "a.npz");
}

/// The files' contents, one after the other; empty where anything is wrong.
std::string contents(const std::string& bytes) {
  const auto archive = open(bytes);
  if (!archive) return "";
  std::string all;
  for (const auto& entry : archive->entries()) {
    auto member = archive->member(entry);
    if (!member || entry.size > member->size_max() || entry.size > 1'000'000) return "";
    std::vector<unsigned char> out(entry.size);
    if (!member->read(out, "text") || !member->expect_end()) return "";
    all.append(out.begin(), out.end());
  }
  return all;
}

}  // namespace

TEST_CASE("zip archive: files come back, stored and deflated, with small and large sizes") {
  for (const bool compressed : {false, true}) {
    for (const bool large : {false, true}) {
      const auto bytes = written::zip({{"a.npy", text}, {"b.npy", longer}}, compressed, large);
      const auto archive = open(bytes);
      REQUIRE(archive);
      REQUIRE(archive->entries().size() == 2);
      CHECK(archive->entries()[1].name == "b.npy");
      CHECK(archive->entries()[1].size == longer.size());
      CHECK(archive->entries()[1].at == bytes.rfind("PK\x03\x04"));
      CHECK(archive->entries()[1].deflated == compressed);
      CHECK(contents(bytes) == text + longer);
    }
  }
}

TEST_CASE("zip archive: a UTF-8 name keeps its bytes in the C locale, and a file may be empty") {
  auto bytes = written::zip({{"größe.npy", text}, {"empty", ""}});
  bytes[bytes.find("PK\x01\x02") + 9] = 8;  // bit 11 of the flags: the name is UTF-8
  CHECK(open(bytes).value().entries()[0].name == "größe.npy");
  CHECK(contents(bytes) == text);
}

TEST_CASE("zip archive: a member can be read after its archive is destroyed") {
  auto member = [] {
    const auto archive = open(written::zip({{"a", text}}, true)).value();
    return archive.member(archive.entries()[0]).value();
  }();
  std::vector<unsigned char> out(text.size());
  CHECK(member.read(out, "text"));
  CHECK(member.expect_end());
}

TEST_CASE("zip archive: the number of files and the size of the directory are limited") {
  const auto with_files = [](std::size_t count, std::size_t name_bytes) {
    std::vector<std::pair<std::string, std::string>> files;
    for (std::size_t i = 0; i < count; ++i) {
      files.emplace_back(std::to_string(i) + std::string(name_bytes, 'n'), "");
    }
    return open(written::zip(files));
  };
  CHECK(with_files(optimizers::zip_entries_max, 0));
  CHECK(with_files(optimizers::zip_entries_max + 1, 0).error().expected == "at most 10000 files");
  CHECK(with_files(300, 60'000).error().expected == "at most 10000 files");
}

TEST_CASE("zip archive: a file cannot claim more bytes than deflate can pack") {
  auto bytes = written::zip({{"a", text}}, true);
  bytes[bytes.find("PK\x01\x02") + 27] = 0x7f;  // the highest byte of the unpacked size
  const auto archive = open(bytes).value();
  const auto& entry = archive.entries()[0];
  CHECK(entry.size > 2'000'000'000);
  CHECK(archive.member(entry).value().size_max() == 1032 * entry.packed);
}

TEST_CASE("zip archive: a remark at its end does not matter") {
  const auto bytes = written::zip({{"a", text}});
  std::string remarked = bytes;
  remarked[remarked.size() - 2] = 6;
  CHECK(contents(remarked + "remark") == text);
}

TEST_CASE("zip archive: another check sum, more bytes or fewer than promised are errors") {
  const auto bytes = written::zip({{"a", text}});
  std::string other = bytes;
  other[other.find("first")] = 'F';
  const auto archive = open(other);
  REQUIRE(archive);
  auto member = archive->member(archive->entries()[0]);
  REQUIRE(member);
  std::vector<unsigned char> half(text.size() / 2);
  REQUIRE(member->read(half, "text"));
  CHECK(member->offset() == half.size());
  const auto early = member->expect_end();
  REQUIRE_FALSE(early);
  CHECK(early.error().file == "a.npz, a");
  CHECK(early.error().found == "more bytes");
  REQUIRE(member->read(half, "text"));
  const auto wrong = member->expect_end();
  REQUIRE_FALSE(wrong);
  CHECK(wrong.error().expected == "the check sum that the archive has for it");
  CHECK_FALSE(member->read(half, "text"));
}

TEST_CASE("zip archive: what is encrypted, packed otherwise or no archive is refused by name") {
  const auto bytes = written::zip({{"a", text}});
  const std::size_t entry = bytes.find("PK\x01\x02");
  std::string encrypted = bytes;
  encrypted[entry + 8] = 1;
  CHECK_FALSE(open(encrypted));
  std::string bzip2 = bytes;
  bzip2[entry + 10] = 12;
  const auto refused = open(bzip2);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().found == "method 12");
  CHECK(refused.error().offset == 0);  // the file's own header
  CHECK(open("").error().found == "no directory of one");
  CHECK(open("\x93NUMPY").error().file == "a.npz");
  const support::scratch_folder folder;
  CHECK(zip_archive::open(folder.path() / "none").error().found == "no such file");
  CHECK(zip_archive::open(folder.path()).error().found == "a folder");
}

TEST_CASE("zip archive: cut anywhere or with any bit turned, it gives its files or an error") {
  for (const bool compressed : {false, true}) {
    const auto bytes = written::zip({{"a", text}, {"b", "2"}}, compressed, compressed);
    for (std::size_t n = 0; n < bytes.size(); ++n) {
      CHECK(contents(bytes.substr(0, n)).empty());
      for (unsigned bit = 0; bit < 8; ++bit) {
        std::string damaged = bytes;
        damaged[n] = static_cast<char>(static_cast<unsigned char>(damaged[n]) ^ (1U << bit));
        const auto found = contents(damaged);
        if (!found.empty()) CHECK((found == text + "2" || found == text || found == "2"));
      }
    }
  }
}

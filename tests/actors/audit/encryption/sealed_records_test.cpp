#include "actors/audit/encryption/sealed_records.hpp"

#include <doctest/doctest.h>

#include <array>
#include <string>

using namespace starling;
using namespace starling::actors;
using messages::sealed_file_refusal;

namespace {

messages::file_key numbered_key(unsigned char number) {
  messages::file_key key;
  key.mutate()[0] = std::byte{number};
  return key;
}

std::string line_of(const log_record& record) {
  return log_line(record, 3, {}, std::array<std::byte, 16>{});
}

}  // namespace

TEST_CASE("a sealed record hides its content, and opens to the very line of a plain log") {
  const file_cipher cipher(numbered_key(1));
  const auto record = witness_record("canary", R"(,"sealed":"AAAA"})");
  auto line = line_of(seal_record(record, cipher));
  CHECK(line.find("canary") == std::string::npos);
  CHECK(*open_log_line(line, cipher) == line_of(record));
  CHECK(open_log_line(line_of(record), cipher).error() == sealed_file_refusal::unsealed);
  CHECK(open_log_line(line, file_cipher(numbered_key(2))).error() ==
        sealed_file_refusal::wrong_key);
  auto& digit = line[line.size() - 12];
  digit = digit == 'A' ? 'B' : 'A';
  CHECK(open_log_line(line, cipher).error() == sealed_file_refusal::damaged);
}

TEST_CASE("a sealed result still binds the files without the key") {
  const file_cipher cipher(numbered_key(1));
  run_result result;
  result.model_hash = "canary";
  const auto record = result_record(result, {{"run.json", "ab"}});
  const auto line = line_of(seal_record(record, cipher));
  CHECK(line.find("canary") == std::string::npos);
  CHECK(parse_result_line(line).value().files == file_digests{{"run.json", "ab"}});
  CHECK(*open_log_line(line, cipher) == line_of(record));
}

TEST_CASE("a sealed stream survives a torn end, but no entry may be dropped or moved") {
  const file_cipher cipher(numbered_key(1));
  const std::string begin(sealed_stream_begin);
  const auto first = sealed_stream_entry(0, "one", cipher);
  const auto second = sealed_stream_entry(1, "two", cipher);
  CHECK(open_sealed_stream(begin + first + second, cipher)->content == "onetwo");
  for (std::size_t size = 0; size < second.size(); ++size) {
    const auto cut = open_sealed_stream(begin + first + second.substr(0, size), cipher);
    CHECK(cut->content == "one");
    CHECK(cut->torn == (size > 0));
  }
  CHECK(open_sealed_stream(begin + second, cipher).error() == sealed_file_refusal::damaged);
  CHECK(open_sealed_stream(begin + first + first, cipher).error() == sealed_file_refusal::damaged);
  CHECK(open_sealed_stream(begin + first, file_cipher(numbered_key(2))).error() ==
        sealed_file_refusal::wrong_key);
}

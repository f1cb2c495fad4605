#include "actors/audit/encryption/file_cipher_driver.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace starling;
using actors::file_cipher;
using messages::sealed_file_refusal;

TEST_CASE("a cipher writes ordinary sealed files, each with a salt of its own") {
  const messages::file_key key;
  const file_cipher cipher(key);
  CHECK(*messages::open_file(cipher.seal("secret"), key) == "secret");
  CHECK(cipher.seal("secret") != cipher.seal("secret"));
  CHECK(cipher.open("secret").error() == sealed_file_refusal::unsealed);
}

TEST_CASE("a repeatable seal repeats its salt only for the same cipher, name and content") {
  const messages::file_key key;
  const file_cipher cipher(key);
  const auto head = [](const std::string& file) {
    return file.substr(0, messages::sealed_file_begin.size() + messages::file_salt::size);
  };
  const auto first = cipher.seal_repeatably("a", "bc");
  CHECK(first == cipher.seal_repeatably("a", "bc"));
  CHECK(*cipher.open(first) == "bc");
  CHECK(head(first) != head(cipher.seal_repeatably("a", "bd")));
  CHECK(head(first) != head(cipher.seal_repeatably("ab", "c")));
  CHECK(head(first) != head(file_cipher(key).seal_repeatably("a", "bc")));
}

TEST_CASE("a passphrase opens the files of another process, and a key does not") {
  const auto sealed = file_cipher(std::string("correct horse")).seal("secret");
  const file_cipher same(std::string("correct horse"));
  const file_cipher keyed((messages::file_key()));
  CHECK(*same.open(sealed) == "secret");
  CHECK(same.open(sealed.substr(0, 30)).error() == sealed_file_refusal::damaged);
  CHECK(same.open(keyed.seal("")).error() == sealed_file_refusal::wrong_key);
  CHECK(keyed.open(sealed).error() == sealed_file_refusal::wrong_key);
}

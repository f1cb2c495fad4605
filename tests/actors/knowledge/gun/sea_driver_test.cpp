#include "actors/knowledge/gun/sea_driver.hpp"

#include <string>

#include <doctest/doctest.h>

using namespace starling::knowledge;

TEST_CASE("a value that GUN has encrypted decrypts only unaltered and with its secret") {
  // From SEA.encrypt of gun 0.2020.1241. The salt has bytes above 127.
  std::string value = R"(SEA{"ct":"jgG4Ff7B/QVRdRJb9D6h3Y+n41eKea0yolbdIdA=",)"
                      R"("iv":"1YKLEO749YR7Dwv69nBE","s":"EfJXVYoLT60Q"})";
  CHECK(sea_decrypt(value, "sésame").value() == "Tür 4711 ✓");
  CHECK_FALSE(sea_decrypt(value, "sesame"));
  for (std::size_t size = 0; size < value.size(); ++size)
    CHECK_FALSE(sea_decrypt(value.substr(0, size), "sésame"));
  value[10] = 'k';
  CHECK_FALSE(sea_decrypt(value, "sésame"));
  CHECK_FALSE(sea_decrypt(R"(SEA{"ct":1,"iv":[],"s":null})", "sésame"));
}

TEST_CASE("SEA encryption differs each time, and needs a secret") {
  for (const std::string& text : {std::string(), std::string("a\0b", 3)}) {
    const std::string value = sea_encrypt(text, "secret").value();
    CHECK(value != sea_encrypt(text, "secret").value());
    CHECK(sea_decrypt(value, "secret").value() == text);
  }
  CHECK_FALSE(sea_encrypt("text", ""));
}

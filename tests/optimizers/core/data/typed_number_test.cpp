#include "optimizers/core/data/typed_number.hpp"

#include <doctest/doctest.h>

#include <bit>
#include <cstdint>
#include <string>

#include "messages/types/random.hpp"

using namespace starling::optimizers;

TEST_CASE("typed numbers: a point before the fraction") {
  CHECK(read_number("12", '.') == 12);
  CHECK(read_number("-3e1", '.') == -30);
  CHECK(read_number(".25", '.') == 0.25F);
  CHECK(read_number("5.", '.') == 5);
  CHECK(read_number("+2", '.') == 2);
  CHECK(read_number("1,234.5", '.') == 1234.5F);
  CHECK(read_number("1,234,567", '.') == 1234567);
  CHECK(read_number("1 234.5", '.') == 1234.5F);
  CHECK(read_number("1'234", '.') == 1234);
  CHECK(read_number("12,34,567.5", '.') == 1234567.5F);
}

TEST_CASE("typed numbers: short ones are rounded as long ones are") {
  starling::messages::random_source random(5);
  for (int i = 0; i < 20'000; ++i) {
    std::string text = random.below(2) == 0 ? "-" : "";
    const auto digits = random.below(14) + 1;
    const auto point = random.below(digits + 3);
    for (std::uint64_t k = 0; k < digits; ++k) {
      if (k == point) text += '.';
      text += static_cast<char>('0' + random.below(10));
    }
    const auto exact = static_cast<float>(std::stod(text));
    CHECK(std::bit_cast<std::uint32_t>(*read_number(text, '.')) ==
          std::bit_cast<std::uint32_t>(exact));
  }
}

TEST_CASE("typed numbers: a minus before or behind, or brackets") {
  for (const char* text : {"-0.17", "\u22120.17", "\u20130.17", "0.17-", "(0.17)"}) {
    CAPTURE(text);
    CHECK(read_number(text, '.') == -0.17F);
  }
  for (const char* text : {"-0.17-", "(-0.17)", "()", "(0.17", "-"}) {
    CAPTURE(text);
    CHECK_FALSE(read_number(text, '.'));
  }
}

TEST_CASE("typed numbers: a comma before the fraction") {
  CHECK(read_number("0,5", ',') == 0.5F);
  CHECK(read_number("1.234,5", ',') == 1234.5F);
  CHECK(read_number("1.234", ',') == 1234);
  CHECK(read_number("1\u00A0234\u00A0567,25", ',') == 1234567.25F);
  CHECK(read_number("-1,5E+03", ',') == -1500);
  CHECK(read_number(",5", ',') == 0.5F);
}

TEST_CASE("typed numbers: what is no finite number is none") {
  for (const char* text :
       {"",          "nan",     "inf",        "1e999",    "1e39",  "0x10", "1 2",     "--1", "+-1",
        "1,2",       "12,34.5", "1,2345",     "1,234,56", "1.2.3", "12a",  "-",       ".",   ",",
        "1,234 567", "1.5,5",   "123,45,678", "1,23,45",  "e5",    "1e",   "1234,567"}) {
    CAPTURE(text);
    CHECK_FALSE(read_number(text, '.'));
  }
  for (const char* text : {"1.5", "1,5,5", "1.23,4", ",", "1,5.5", "x", "inf"}) {
    CAPTURE(text);
    CHECK_FALSE(read_number(text, ','));
  }
}

TEST_CASE("typed numbers: a unit is taken off") {
  const auto parts = [](std::string_view text) {
    const auto taken = take_unit(text);
    return (taken.minus ? "minus " : "") + std::string(taken.number) + "|" +
           std::string(taken.unit);
  };
  CHECK(parts("12.5 kg") == "12.5|kg");
  CHECK(parts("45%") == "45|%");
  CHECK(parts("$ 1,200") == "1,200|$");
  CHECK(parts("-3 °C") == "minus 3|°C");
  CHECK(parts("EUR 1.200,50") == "1.200,50|EUR");
  CHECK(parts("\u20B91,23,456") == "1,23,456|\u20B9");
  for (const char* text : {"-$1,200.5", "($1,200.5)", "$-1,200.5", "-1,200.5 $"}) {
    CAPTURE(text);
    CHECK(read_number(take_unit(text), '.') == -1200.5F);
  }
  for (const char* text : {"12", "3+", "3 or more", "2024-05-17", "C85", "", "1.", "kg"}) {
    CHECK(parts(text) == text + std::string("|"));
  }
  CHECK(decimal_in("1,5 kg") == decimal_sign::comma);
}

TEST_CASE("typed numbers: what stands for a missing one") {
  for (const char* text : {"", "NA", "n/a", "NaN", "null", "None", "?", "-", "#N/A", "#DIV/0!",
                           "k.A.", ".", "\\N", "Unknown"}) {
    CAPTURE(text);
    CHECK(is_missing(text));
  }
  for (const char* text : {"0", "no", "nano", "---", "#5", "not available"}) {
    CAPTURE(text);
    CHECK_FALSE(is_missing(text));
  }
}

TEST_CASE("typed numbers: some show the sign before fractions, some fit either") {
  CHECK(decimal_in("0.5") == decimal_sign::point);
  CHECK(decimal_in("0.500") == decimal_sign::point);
  CHECK(decimal_in("1,234.5") == decimal_sign::point);
  CHECK(decimal_in("1,234,567") == decimal_sign::point);
  CHECK(decimal_in("0,5") == decimal_sign::comma);
  CHECK(decimal_in("1.234.567") == decimal_sign::comma);
  CHECK(decimal_in("1234.567") == decimal_sign::point);
  CHECK(decimal_in("1.234") == decimal_sign::either);
  CHECK(decimal_in("1,234") == decimal_sign::either);
  CHECK(decimal_in("12") == decimal_sign::none);
  CHECK(decimal_in("Doe, A.") == decimal_sign::none);
  CHECK(decimal_in("31.12.2024") == decimal_sign::none);
}

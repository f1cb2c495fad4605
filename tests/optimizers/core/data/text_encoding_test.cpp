#include "optimizers/core/data/text_encoding.hpp"

#include <doctest/doctest.h>

#include "tests/support/utf16.hpp"

using namespace starling::optimizers;
using support::as_utf16;

TEST_CASE("text encoding: a byte order mark or the pattern of the bytes shows UTF-8 and UTF-16") {
  CHECK(decode_text("a,Ö\n", "")->text == "a,Ö\n");
  CHECK(decode_text("\xEF\xBB\xBF"
                    "a,b\n",
                    "")
            ->text == "a,b\n");
  CHECK(decode_text("\xFF\xFE" + as_utf16("a,b\n", false), "")->text == "a,b\n");
  CHECK(decode_text("\xFE\xFF" + as_utf16("a,b\n", true), "")->text == "a,b\n");
  CHECK(decode_text(as_utf16("a,b\n", false), "")->text == "a,b\n");
  CHECK(decode_text(as_utf16("a,b\n", true), "")->encoding == "utf-16be");
}

TEST_CASE("text encoding: other bytes are Windows-1252, and Latin-1 with it") {
  const auto german = decode_text(
      "Gr\xF6\xDF"
      "e\n",
      "");
  REQUIRE(german);
  CHECK(german->text == "Größe\n");
  CHECK(german->encoding == "windows-1252");
  CHECK(decode_text("\x80 5\n", "")->text == "€ 5\n");
}

TEST_CASE("text encoding: what is no western letter needs a name") {
  CHECK_FALSE(decode_text("\xB4\xD2\xB6\xC9\xB4\xB4\xBE\xDE\n", ""));  // GBK
  CHECK(decode_text("\xB4\xD2\xB6\xC9\xB4\xB4\xBE\xDE\n", "gbk")->text == "匆渡创巨\n");
  CHECK(decode_text("20 \xB0"
                    "C, 5 m\xB2\n",
                    "")
            ->text == "20 °C, 5 m²\n");
}

TEST_CASE("text encoding: what is no text is named, and what to do") {
  const auto book = decode_text("PK\x03\x04 and more", "");
  REQUIRE_FALSE(book);
  CHECK(book.error().expected == "a table: save it as CSV, JSON Lines or .xlsx");
  CHECK(book.error().found == "a ZIP archive (.ods, .xlsb, or an .xlsx that is cut)");
}

TEST_CASE("text encoding: a name decides") {
  CHECK(decode_text("\xC4\xE0\n", "windows-1251")->text == "Да\n");
  CHECK(decode_text("\xC4\xE0\n", "nonsense").error().found == "'nonsense'");
  CHECK_FALSE(decode_text("a", "utf-8//IGNORE"));
}

TEST_CASE("text encoding: a mixture of UTF-8 and other bytes is refused with its line") {
  const auto mixed = decode_text("a\nÖÄ\n\xD6\n", "");
  REQUIRE_FALSE(mixed);
  CHECK(mixed.error().line == 3);
  CHECK(mixed.error().found == "the byte 0xD6");
  CHECK(decode_text("\xD6\n", "utf-8").error().line == 1);
  CHECK_FALSE(
      decode_text("\xFF\xFE"
                  "a",
                  ""));  // half a character
}

TEST_CASE("text encoding: UTF-8 has no overlong forms, surrogates or characters beyond its last") {
  CHECK(find_foreign_byte("plain, Ä, €, 𝄞") == std::string_view::npos);
  for (const char* text : {"12345678\xC0\xAF", "12345678\xE0\x80\xAF", "12345678\xED\xA0\x80",
                           "12345678\xF4\x90\x80\x80", "12345678\xE2\x82", "12345678\x80"}) {
    CHECK(find_foreign_byte(text) == 8);
  }
}

TEST_CASE("text encoding: what looks alike has one spelling") {
  CHECK(one_spelling("Gi\u0065\u0308") == "Gi\u00EB");
  CHECK(one_spelling("green\u00A0ash") == "green ash");
  CHECK(one_spelling("\uFF11.\uFF10\uFF12") == "1.02");
  CHECK(one_spelling("Plain") == "Plain");
  CHECK(in_small_letters("Plain") == "plain");
  CHECK(in_small_letters("ÉRABLE") == "érable");
  CHECK(one_spelling("\xFF") == "\xFF");
}

#include "optimizers/datasets/formats/workbook.hpp"

#include <doctest/doctest.h>

#include <sstream>

#include "tests/optimizers/datasets/formats/written_workbook.hpp"

using namespace starling::optimizers;

TEST_CASE("a workbook has its sheets, shared strings and date styles") {
  const auto bytes = written::workbook("", "<workbookPr date1904='1'/>");
  const auto archive = zip_archive::open(std::make_shared<std::istringstream>(bytes), "a").value();
  const auto book = read_workbook(archive, 1'000).value();
  REQUIRE(book.sheets.size() == 2);
  CHECK((book.sheets[0].hidden && book.sheets[0].part == "xl/notes.xml"));
  CHECK((book.sheets[1].name == "Rows" && book.sheets[1].part == "xl/rows.xml"));
  CHECK(book.shared_string(0).value() == "length");
  CHECK_FALSE(book.shared_string(2));
  CHECK(book.is_date_style == std::vector<bool>{false, true});
  CHECK(book.counts_from_1904);
}

TEST_CASE("a number format is a date by its letters outside quotes and brackets") {
  for (const char* date : {"dd/mm/yyyy", "[$-409]h:mm AM/PM", "yyyy\\-mm"})
    CHECK(is_date_format(date));
  for (const char* number : {"General", "0.0\" mm\"", "[Red]0.00", "0.00E+00", "[h]:mm", "0\\m"}) {
    CHECK_FALSE(is_date_format(number));
  }
}

TEST_CASE("serial dates count from 1900 or from 1904") {
  CHECK(serial_date_text(45'429, false) == "2024-05-17");
  CHECK(serial_date_text(43'967.5, true) == "2024-05-17 12:00:00");
  CHECK(serial_date_text(1, false) == "1900-01-01");
  CHECK(serial_date_text(0.25, false) == "06:00:00");
  CHECK_FALSE(serial_date_text(1e300, false));
}

TEST_CASE("escaped control characters in a cell become blanks") {
  CHECK(without_cell_escapes("a_x000D_b_x005F_x000D_ _x00") == "a b_x000D_ _x00");
}

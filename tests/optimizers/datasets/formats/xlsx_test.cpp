#include "optimizers/datasets/formats/xlsx.hpp"

#include <doctest/doctest.h>

#include "optimizers/datasets/table/csv.hpp"
#include "tests/optimizers/datasets/formats/written_workbook.hpp"
#include "tests/support/places.hpp"

using namespace starling::optimizers;

namespace {

/// The sheet as text, or the line and what was found instead.
std::string sheet_text(const std::string& rows, const std::string& sheet = "",
                       const std::string& settings = "") {
  const auto read = convert_xlsx(written::workbook(rows, settings), sheet, {10'000, 100});
  return read ? read->text : std::to_string(read.error().offset) + ": " + read.error().found;
}

}  // namespace

TEST_CASE("cells of every type become fields, and rows stay on their lines") {
  CHECK(sheet_text(
            "<row r='1'><c r='B1' t='inlineStr'><is><t>Leaves, 2024</t></is></c></row>"
            "<row r='3'><c r='B3' t='s'><v>0</v></c><c r='D3' t='s'><v>1</v></c></row>"
            "<row><c/><c><v>2.2999999999999998</v></c><c s='1'><v>45429</v></c></row>"
            "<row><c r='C5' t='e'><v>#N/A</v></c><c t='b'><f>A1</f><v>1</v></c><c s='1'/></row>") ==
        "\"Leaves, 2024\"\n\nlength,,kind\n2.3,2024-05-17,\n,#N/A,TRUE");
}

TEST_CASE("a sheet is chosen by name or number, and a hidden one only so") {
  const std::string rows = "<row><c><v>1</v></c></row>";
  CHECK(sheet_text(rows) == "1");
  CHECK(sheet_text(rows, "Notes") == "7");
  CHECK(sheet_text(rows, "2") == "1");
  CHECK(sheet_text(rows, "Other") == "0: 'Notes', 'Rows'");
  CHECK(sheet_text("") == "0: no filled cell");
}

TEST_CASE("a formula that was never computed is rejected, not read as missing or 0") {
  CHECK(sheet_text("<row r='4'><c><f>1+1</f><v/></c></row>") ==
        "4: a formula that was never computed");
  const std::string zero = "<row r='2'><c><f>1+1</f><v>0</v></c></row>";
  CHECK(sheet_text(zero, "", "<calcPr fullCalcOnLoad='1'/>") ==
        "2: a formula that was never computed");
  CHECK(sheet_text(zero) == "\n0");
}

TEST_CASE("a sheet that is out of order, damaged or too large as text is rejected") {
  CHECK(sheet_text("<row r='2'/><row r='2'/>") == "2: others");
  CHECK(sheet_text("<row><c r='ZZZZZZZZZZZZZZZZ1'/></row>") == "1: others");
  CHECK(sheet_text("<row><c t='s'><v>9</v></c></row>") == "1: '9'");
  CHECK(sheet_text("<row><c r='XFD1'><v>1</v></c></row><row><c><v>1</v></c></row>") == "0: more");
}

TEST_CASE("workbooks of openpyxl and XlsxWriter give the examples of the same table as CSV") {
  const auto folder = support::source_folder() / "tests/fuzz/seeds/xlsx";
  const auto wanted = load_csv({.path = folder / "leaves.csv"}, 1).value();
  for (const char* name : {"openpyxl.xlsx", "xlsxwriter.xlsx"}) {
    CAPTURE(name);
    const auto found = load_csv({.path = folder / name}, 1);
    REQUIRE_MESSAGE(found, to_string(found.error()));
    CHECK(found->train->feature_names == wanted.train->feature_names);
    CHECK(found->train->inputs == wanted.train->inputs);
    CHECK(found->train->targets == wanted.train->targets);
  }
}

#pragma once

#include <string>

#include "tests/optimizers/datasets/array/written.hpp"

namespace written {

/// A workbook with the sheets "Notes" (hidden) and "Rows". Style 1 is a date; the shared strings
/// are "length" and "kind".
inline std::string workbook(const std::string& rows, const std::string& settings = "") {
  const auto sheet = [](const std::string& inside) {
    return "<worksheet><sheetData>" + inside + "</sheetData></worksheet>";
  };
  return zip({{"xl/workbook.xml",
               "<workbook><sheets><sheet name='Notes' state='hidden' r:id='a'/>"
               "<sheet name='Rows' r:id='b'/></sheets>" +
                   settings + "</workbook>"},
              {"xl/_rels/workbook.xml.rels",
               "<Relationships><Relationship Id='a' Type='x/worksheet' Target='notes.xml'/>"
               "<Relationship Id='b' Type='x/worksheet' Target='/xl/rows.xml'/>"
               "<Relationship Id='c' Type='x/sharedStrings' Target='strings.xml'/>"
               "<Relationship Id='d' Type='x/styles' Target='styles.xml'/></Relationships>"},
              {"xl/strings.xml",
               "<sst><si><r><t>len</t></r><r><t>gth</t></r><rPh><t>x</t></rPh></si>"
               "<si><t>kind</t></si></sst>"},
              {"xl/styles.xml",
               "<styleSheet><cellStyleXfs><xf numFmtId='14'/></cellStyleXfs>"
               "<cellXfs><xf numFmtId='0'/><xf numFmtId='14'/></cellXfs></styleSheet>"},
              {"xl/notes.xml", sheet("<row><c><v>7</v></c></row>")},
              {"xl/rows.xml", sheet(rows)}});
}

}  // namespace written

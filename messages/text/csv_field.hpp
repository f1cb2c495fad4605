#pragma once

#include <string>
#include <string_view>

namespace starling::messages {

/// Text as one field of a CSV file that spreadsheets and terminals treat as text. Control
/// characters other than line feeds become '?'. What a spreadsheet would run as a formula (it
/// begins with =, +, - or @ and is not a number) gets a leading apostrophe. Quoted as RFC 4180
/// requires.
std::string csv_field(std::string_view text);

}  // namespace starling::messages

#pragma once

#include <map>
#include <string>

namespace starling::deploy {

/// The part of a URL after `?`, as a browser's form writes it. A name may occur several times.
using url_query = std::multimap<std::string, std::string>;

/// A malformed escape stays as it is.
url_query parse_url_query(const std::string& text);
/// Leaves out empty values.
std::string url_query_text(const url_query& query);

}  // namespace starling::deploy

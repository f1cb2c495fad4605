#pragma once

#include <map>
#include <string>
#include <vector>

namespace starling::optimizers {

/// For each site, the names that it has; they are changed in place.
using spellings_by_site = std::vector<std::vector<std::string*>>;

enum class spelled : unsigned char {
  column,  ///< Letter case does not count.
  word,    ///< Nor does a final point, "2.0" is "2", and among truth values "True" is "1".
  level,   ///< As `word`, but by `level_key`, and truth values keep the commonest spelling.
};

/// Gives names that differ in spelling alone the one that most sites have; of equally common ones
/// the last in byte order, which is that in small letters. Truth values that differ in more than
/// letter case become "0" and "1". Spellings that one site keeps apart stay apart everywhere.
///
/// Returns each spelling that was replaced, with its replacement. The order of the sites does not
/// matter.
std::map<std::string, std::string> adopt_majority_spelling(const spellings_by_site& names,
                                                           spelled what);

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace starling::deploy {

/// How many letters to insert, delete, replace or swap with the next one.
///
/// Cost:   O(a b) time, O(b) memory.
/// Paper:  Damerau, "A technique for computer detection and correction of spelling errors", 1964.
std::size_t edit_distance(std::string_view a, std::string_view b);

/// The known word that `typed` most likely means: the same but for case, hyphens and underscores;
/// else its synonym; else the only one that it begins; else the nearest, at most two slips and less
/// than half of the word away; else the only one that holds it, or that it holds. Empty where there
/// is none.
std::string nearest(std::string_view typed, std::span<const std::string> known);

/// Starling's word for what other tools call `typed`; else `typed` in lower case, with underscores.
std::string synonym_of(std::string_view typed);

/// "; did you mean krum?", to append to a complaint; empty where nothing is near.
std::string did_you_mean(std::string_view typed, std::span<const std::string> known);

}  // namespace starling::deploy

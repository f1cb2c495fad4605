#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

/// The content of `mappings_file_name`.
std::string mappings_json(const site_mappings& mappings);

/// Any text gives mappings, of which equal ones share a pointer, or one sentence that says why not.
messages::result<site_mappings, std::string> parse_site_mappings(std::string_view text);

/// Gives the model the mappings of that text, and their sites. Returns what is wrong, if anything.
std::optional<std::string> adopt_mappings(std::string_view text, trained_model& model);

/// Each different mapping that the rows of `site` may need; null stands for none. Without a site,
/// these are the mappings of all sites. Never empty.
std::vector<site_mappings::mapped_type> possible_mappings(const trained_model& model,
                                                          const std::string& site);

/// The values of `--site` that choose a mapping, for a message.
std::string mapping_choices(const trained_model& model);

/// Arrays and ONNX graphs have no mapping. Returns an error if one would change their numbers.
std::optional<std::string> why_numbers_need_mapping(const trained_model& model,
                                                    const std::string& site);

}  // namespace starling::optimizers

#include "deploy/library/state/first_data.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/member_paths.hpp"

namespace starling::deploy {

namespace {

swarm_options with_unrevised_reading(swarm_options options) {
  options.split_by_file_name = true;
  if (auto* table = std::get_if<dataset::csv>(&options.data)) table->verbatim = true;
  return options;
}

bool has_site_tables(const swarm_options& options) {
  const auto* table = std::get_if<dataset::csv>(&options.data);
  return table != nullptr && !optimizers::member_tables(table->path, options.nodes).empty();
}

bool has_host_data(const swarm_options& options) {
  const auto* path = optimizers::path_of(options.data);
  if (path == nullptr) return false;
  return path->string().find(optimizers::host_mark) != std::string::npos ||
         std::ranges::any_of(options.hosts.list, [](const auto& h) { return !h.data.empty(); });
}

}  // namespace

bool has_revised_reading(const swarm_options& options) {
  if (options.split_by_file_name) return false;
  return std::holds_alternative<dataset::csv>(options.data) || has_host_data(options);
}

std::vector<earlier_reading> earlier_readings(const swarm_options& options) {
  const bool sites = has_host_data(options) || has_site_tables(options);
  std::vector<earlier_reading> all{
      {with_unrevised_reading(options),
       sites ? "resumes with the checkpoint's split, which depends on the names of the sites' "
               "files: they must be the names that the run began with"
             : ""},
      {with_data_as_at_first(options),
       "continues as it began: data as they are stored, not scaled"}};
  // Without data.shape, the inputs of a row were a square already.
  auto unshaped = options;
  if (auto* table = std::get_if<dataset::csv>(&unshaped.data);
      table != nullptr && table->shape.size() == 2 && table->shape[0] == table->shape[1]) {
    table->shape.clear();
    all.push_back({std::move(unshaped), "continues as it began: without data.shape"});
  }
  return all;
}

swarm_options with_data_as_at_first(swarm_options options) {
  options = with_unrevised_reading(std::move(options));
  if (auto* table = std::get_if<dataset::csv>(&options.data)) {
    table->scale = dataset::scaling::none;
    table->columns = {{"*", dataset::column::use::number}};
    table->separator = ',';
    table->decimal = '.';
    table->header = dataset::csv::first_row::names;
  } else if (auto* arrays = std::get_if<dataset::npy>(&options.data)) {
    arrays->scale = dataset::scaling::none;
  }
  return options;
}

}  // namespace starling::deploy

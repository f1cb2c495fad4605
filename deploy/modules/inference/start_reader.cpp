#include "deploy/modules/inference/start_reader.hpp"

#include "actors/core/task/learning.hpp"
#include "deploy/config/table_defaults.hpp"
#include "deploy/library/extension/start_model.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/datasets/columns/reader_comparison.hpp"
#include "optimizers/inference/model_examples.hpp"
#include "optimizers/inference/model_loader.hpp"

namespace starling::deploy {

namespace {

/// The tables of the run that are on this machine. A pipe can be read only once, and is left out.
std::vector<optimizers::member_table> local_tables(const swarm_options& options,
                                                   const std::filesystem::path& path,
                                                   const std::filesystem::path& own_table) {
  auto all = actors::tables_of_hosts(options);
  if (all.empty()) all = optimizers::member_tables(path, options.nodes);
  if (all.empty() || !own_table.empty()) all = {{"", own_table.empty() ? path : own_table}};
  std::erase_if(all, [](const auto& one) {
    std::error_code absent;
    return !exists(one.path, absent) || is_other(one.path, absent);
  });
  return all;
}

}  // namespace

reader_version reader_of_start(const std::filesystem::path& path, const swarm_options& options,
                               const std::filesystem::path& own_table) {
  const auto notes = notes_of_model(path);
  if (notes.contains(optimizers::reader_key)) {
    const auto recorded = optimizers::parse_reader(notes.at(optimizers::reader_key));
    if (!recorded) throw invalid_swarm("--start-from", path.string() + ": " + recorded.error());
    return *recorded;
  }
  if (const auto given = stated_reader(options); given != reader_version::unspecified) return given;
  const auto* table = std::get_if<dataset::csv>(&options.data);
  auto if_alike = reader_version::unspecified;
  if (options.defaults.set == default_set::current) {
    // A model that names what it has learned from, and no reader, is older than reader 3.
    const bool is_sentences = std::holds_alternative<dataset::sentences>(options.data);
    if (!notes.contains(is_sentences ? "classes" : "inputs")) return reader_version::unspecified;
    if_alike = reader_version::v2;
  }
  if (table == nullptr) return if_alike;
  for (const auto& site : local_tables(options, table->path, own_table)) {
    optimizers::examples_source from{.file = site.path.string(), .written = *table};
    from.written.path = site.path;
    from.written.columns.clear();
    from.written.reader = reader_version::unspecified;
    // In a private run, no row may decide how the others are read.
    if (const auto model = optimizers::read_trained_model(path);
        model && !options.privacy.enabled()) {
      const auto rows = optimizers::read_examples(*model, from);
      if (rows && rows->reader == reader_version::unspecified) continue;
      if (rows) return rows->reader;
    }
    const auto column = optimizers::reader_dependent_column(from.written);
    if (!column) continue;
    throw invalid_swarm("--start-from", optimizers::unknown_reader_error(path.string(), *column),
                        optimizers::unknown_reader_cause());
  }
  return if_alike;
}

}  // namespace starling::deploy

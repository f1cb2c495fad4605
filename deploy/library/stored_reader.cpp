#include "deploy/library/stored_reader.hpp"

#include <format>

#include "deploy/config/table_defaults.hpp"
#include "deploy/library/service/registry.hpp"
#include "optimizers/core/data/table_reader.hpp"

namespace starling::deploy {

bool continues_table_model(const swarm_options& options, const actors::plug_ins& own,
                           const run_wishes& wishes) {
  const bool is_table = std::holds_alternative<dataset::csv>(options.data) ||
                        std::holds_alternative<dataset::sentences>(options.data);
  return wishes.start_from && is_table && !own.data && !own.objective && !own.program &&
         !options.program.enabled() && !options.script.enabled();
}

reader_version reader_of_start_model(const swarm_options& options, const run_wishes& wishes) {
  if (!wishes.start_from) return reader_version::unspecified;
  return modules().reader_of_start(*wishes.start_from, options,
                                   wishes.host ? std::filesystem::path(wishes.host->data) : "");
}

swarm_options with_start_reader(swarm_options options, const actors::plug_ins& own,
                                const run_wishes& wishes) {
  if (options.defaults.set != default_set::current ||
      !continues_table_model(options, own, wishes) ||
      stated_reader(options) != reader_version::unspecified)
    return options;
  try {
    const auto reader = reader_of_start_model(options, wishes);
    if (reader == reader_version::v1 || reader == reader_version::v2)
      optimizers::set_reader(options.data, reader);
  } catch (const invalid_swarm&) {
    return options;  // a checkpoint may still tell the reader; a run without one asks again
  }
  return options;
}

swarm_options with_earlier_reader(swarm_options options, swarm_use use) {
  optimizers::set_reader(options.data, reader_version::v2);
  apply_defaults(options, use);
  // The checkpoint says which reader it was.
  optimizers::set_reader(options.data, reader_version::unspecified);
  return options;
}

void reject_earlier_reader(const swarm_options& options, const run_wishes& wishes) {
  const bool is_guest = wishes.host && !wishes.host->invitation.empty();  // it begins no run
  if (options.defaults.set != default_set::current || !has_earlier_reader(options) ||
      wishes.start_from || is_guest)
    return;
  throw invalid_swarm(
      "data.reader",
      std::format("reader {} only continues a checkpoint (--resume) or a model (--start-from), and "
                  "this is a new training (accepted: 3)\nhint: remove the key; factors, bounds "
                  "and conditions then take durations in days",
                  optimizers::reader_text(optimizers::reader_of(options.data))),
      {run_cause::bad_setting, "data.reader"});
}

}  // namespace starling::deploy

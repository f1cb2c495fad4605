#include <cstdint>
#include <span>

#include "actors/workloads/search/program_text.hpp"
#include "deploy/modules/workloads/journal_log.hpp"
#include "optimizers/search/shared/journal_bytes.hpp"
#include "optimizers/search/shared/shared_search.hpp"
#include "optimizers/search/swarm/catalogue.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes are a program's output, a journal and its log, or are rejected. A search goes on after
/// any journal that is accepted.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = std::as_bytes(std::span(data, size));
  const std::string text(data, data + size);
  const std::vector<std::string> constraints{"stress"};
  if (const auto read = actors::outputs_in(text, constraints))
    require(read->constraints.size() == 1);

  const std::array<std::byte, 32> key_bytes{};
  const messages::file_key key(key_bytes);
  std::vector<std::byte> logged;
  deploy::extend_from_log(logged, text, key);
  require(logged.empty());
  require(deploy::extend_from_log(logged, deploy::journal_log_record(0, bytes, key, {}), key));
  require(std::ranges::equal(logged, bytes));

  const optimizers::search_terms terms{
      .variables = {objective::real("a", 0, 1)},
      .population =
          [](const auto& task) { return *optimizers::make_population(strategy::cma_es{}, task); },
      .budget = 100,
      .checks_best = true};
  optimizers::journal earlier;
  if (!optimizers::read_journal(bytes, terms.variables, 0, earlier)) return 0;
  optimizers::shared_search search(terms, earlier);
  while (const auto task = search.take(true)) {
    require(optimizers::accepts(terms.variables, task->point.doubles()));
    search.record(task->number, {.outputs = {task->point.doubles()[0]}}, {});
  }
  require(search.end().has_value());
  return 0;
}

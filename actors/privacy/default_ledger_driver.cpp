#include "actors/privacy/default_ledger_driver.hpp"

#include <algorithm>
#include <span>
#include <system_error>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/task/learning.hpp"
#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/privacy/run_series_driver.hpp"
#include "actors/system/user_state_driver.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/member_paths.hpp"

namespace starling::actors {

namespace {

void append_numbers(std::span<const float> numbers, std::string& row) {
  row.append(reinterpret_cast<const char*>(numbers.data()), numbers.size_bytes());
}

/// `path` may be a folder of the sites' tables, or have a mark that stands for each site.
data_identity identity_of_path(const swarm_options& options, const std::filesystem::path& path) {
  std::error_code unknown;
  if (is_other(status(path, unknown))) return identity_of_swarm(options);  // a pipe
  data_identity data{.path = path};
  if (std::holds_alternative<dataset::csv>(options.data)) {
    for (const auto& table : optimizers::member_tables(path, options.nodes))
      data.files.push_back(table.path);
  }
  if (data.files.empty()) data.files = {path};
  return data;
}

std::optional<data_identity> identity_of_files(const swarm_options& options,
                                               const host_options* here) {
  const auto* path = optimizers::path_of(options.data);
  if (const auto* arrays = std::get_if<dataset::npy>(&options.data)) path = &arrays->inputs;
  if (path == nullptr || (path->empty() && options.hosts.list.empty())) return std::nullopt;
  if (here != nullptr) {
    const auto own = data_of(*here, *path);
    return own.empty() ? std::nullopt : std::optional(identity_of_path(options, own));
  }
  data_identity all{.path = *path};
  for (const auto& host : options.hosts.list) {
    const auto own = data_of(host, *path);
    if (host.nodes > 0 && own != *path) all.files.push_back(own);
  }
  if (all.files.empty())
    return path->empty() ? std::nullopt : std::optional(identity_of_path(options, *path));
  if (all.path.empty()) all.path = all.files.front();
  return all;
}

/// Starling does not see the rows that the user's code reads.
data_identity identity_for_code(const swarm_options& options, const host_options* here) {
  if (here != nullptr && !here->data.empty()) return identity_of_path(options, here->data);
  const auto& script = options.script;
  if (!script.data.empty()) {
    data_identity all{.files = script.data};
    for (auto& file : all.files) {
      if (here != nullptr) file = optimizers::table_of_host(file, here->name);
    }
    all.path = all.files.front();
    return all;
  }
  if (auto files = identity_of_files(options, here)) return *std::move(files);
  return script.file.empty() ? identity_of_swarm(options) : data_identity{.path = script.file};
}

}  // namespace

data_identity identity_of_swarm(const swarm_options& options) {
  auto name = options.name;
  std::ranges::replace(name, '/', '_');
  return {.path = "swarm " + name};
}

void visit_examples(const optimizers::dataset& examples, const row_visitor& visit) {
  // Sizes have not been checked yet.
  if (examples.inputs.size() < examples.size() * examples.features) return;
  std::string row;
  for (std::size_t i = 0; i < examples.size(); ++i, row.clear()) {
    append_numbers(examples.input(i), row);
    append_numbers(std::span(examples.targets).subspan(i, 1), row);
    visit(row);
  }
}

std::optional<data_identity> identity_of_data(const swarm_options& options, const plug_ins& own,
                                              const ledger_host& host) {
  const auto listed = std::ranges::find(options.hosts.list, host.name, &host_options::name);
  const auto* here = listed == options.hosts.list.end() ? nullptr : &*listed;
  if (here != nullptr && here->nodes == 0) return std::nullopt;
  if (!host.data.empty()) return identity_of_path(options, host.data);
  if (own.strategies || options.script.enabled() ||
      std::holds_alternative<strategy::process>(options.strategy))
    return identity_for_code(options, here);
  if (own.data) {
    return data_identity{.visit_rows = [&split = *own.data](const row_visitor& visit) {
      for (const auto& part : {split.train, split.validation, split.test}) {
        if (part) visit_examples(*part, visit);
      }
    }};
  }
  return identity_of_files(options, here);
}

messages::result<found_ledger, std::string> find_user_ledger(const swarm_options& options,
                                                             const data_identity& data,
                                                             const std::string& host) {
  const auto state = user_state_folder();
  if (state.empty())
    return messages::failure{std::string("neither XDG_STATE_HOME nor HOME names a folder")};
  auto folder = state / "ledgers";
  std::error_code reported_below;
  if (create_directories(folder, reported_below))
    permissions(folder, std::filesystem::perms::owner_all, reported_below);
  if (!host.empty()) {
    auto name = "host-" + host;
    std::ranges::replace(name, '/', '_');
    folder /= name;
  }
  return find_data_ledger(folder, data,
                          options.privacy.protects_members() ? optimizers::ledger_unit::member
                                                             : optimizers::ledger_unit::example);
}

messages::result<opened_ledger, std::string> open_default_ledger(
    const swarm_options& options, const default_ledger_request& request) {
  const auto& own = request.own;
  if (!request.data || options.privacy.danger_seeded_noise)
    return opened_ledger{open_ledger_store(own)};
  auto found = find_user_ledger(options, *request.data, request.host);
  if (!found && own.empty()) {
    return messages::failure{"a private run needs a ledger, and the default cannot be written (" +
                             found.error() + "); name a file here, or set XDG_STATE_HOME"};
  }
  if (!found) {
    return opened_ledger{open_ledger_store(own),
                         "only " + own.string() + " records the privacy spent: " + found.error()};
  }
  std::error_code unknown;
  if (!own.empty() && (request.always_keeps_own || exists(own, unknown))) {
    // A ledger that was lost is restored at once. The first charge reports any error.
    if (!exists(own, unknown) && exists(found->path, unknown)) {
      if (const auto known = ledger_file(found->path).read())
        std::ignore = ledger_file(own).take_over(*known);
    }
    return opened_ledger{open_mirrored_store(own, found->path), std::move(found->remark)};
  }
  return opened_ledger{open_series_store(found->path, series_folder_of_process()),
                       std::move(found->remark)};
}

}  // namespace starling::actors

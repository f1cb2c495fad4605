#include "deploy/library/earlier/replaced_inputs.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <system_error>

#include "actors/audit/manifest/manifest.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/key.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"

namespace starling::deploy {

namespace {

/// Whether `inner` is `outer` or lies below it, with links followed.
bool lies_in(const std::filesystem::path& inner, const std::filesystem::path& outer) {
  std::error_code missing;
  const auto below = canonical(inner, missing);
  const auto above = canonical(outer, missing);
  if (below.empty() || above.empty()) return false;
  return std::ranges::mismatch(above, below).in1 == above.end();
}

bool is_read_from(const std::filesystem::path& directory, const std::filesystem::path& file,
                  bool writes_table) {
  using words = std::set<std::string, std::less<>>;
  static const words of_models{"config.json",          "tokenizer.json",
                               "vocab.json",           "merges.txt",
                               "adapter_config.json",  actors::manifest_file,
                               actors::audit_log_file, actors::tree_heads_file};
  static const words data{".safetensors", ".npy", ".npz", ".gz",  ".png",     ".jpg",
                          ".jpeg",        ".pgm", ".ppm", ".bmp", ".parquet", ".xlsx",
                          ".ods",         ".sav", ".dta", ".xpt", ".sas7bdat"};
  static const words tables{".csv", ".tsv", ".txt"};
  if (!lies_in(file, directory)) return false;
  const auto name = file.filename().string();
  auto ending = file.extension().string();
  std::ranges::transform(ending, ending.begin(), [](unsigned char c) { return std::tolower(c); });
  std::error_code missing;
  const bool is_direct = equivalent(canonical(file, missing).parent_path(), directory, missing);
  if (is_direct && (of_models.contains(name) || run_file_names().contains(name))) return true;
  if (ending == ".safetensors") return is_direct;
  return data.contains(ending) || name.ends_with("-ubyte") ||
         (is_direct && !writes_table && tables.contains(ending));
}

/// A path with `{host}` or `{node}` stands for the file of each.
void add_input(const std::string& key, const std::string& path, const swarm_options& options,
               std::vector<input_place>& all) {
  constexpr std::size_t nodes_max = 10'000;
  constexpr std::size_t mark_size = std::string_view("{host}").size();
  if (const auto at = path.find("{host}"); at != path.npos) {
    for (const auto& host : options.hosts.list)
      all.push_back({key, std::string(path).replace(at, mark_size, host.name)});
  } else if (const auto mark = path.find("{node}"); mark != path.npos) {
    for (std::size_t i = 0; i < std::min(options.nodes, nodes_max); ++i)
      all.push_back({key, std::string(path).replace(mark, mark_size, std::to_string(i))});
  } else if (!path.empty()) {
    all.push_back({key, path});
  }
}

std::string input_text(const std::filesystem::path& output, const input_place& input) {
  return output.string() + " is an input (" + input.named_by + "); name another place";
}

}  // namespace

std::vector<input_place> inputs_of(const swarm_options& options) {
  std::vector<input_place> all{{"the swarm file", options.source_file}};
  for (const key& one : keys()) {
    const bool is_command = one.path == "strategy.command" || one.path == "objective.command";
    const auto text = one.is_place() || is_command ? one.write(options) : std::nullopt;
    if (!text) continue;
    const auto value = parse_document(*text, one.path);
    if (!value) continue;
    add_input(one.path, value->text, options, all);
    for (const node& element : value->children) {
      add_input(one.path, element.text, options, all);
      if (is_command) all.push_back({one.path, options.source_file.parent_path() / element.text});
    }
  }
  for (const auto& host : options.hosts.list) all.push_back({"hosts.list", host.data});
  return all;
}

std::string why_replaces_input(const std::filesystem::path& output,
                               std::span<const input_place> inputs, bool writes_table) {
  std::error_code missing;
  if (!is_regular_file(output, missing)) return {};
  for (const auto& input : inputs) {
    const bool replaced = is_directory(input.path, missing)
                              ? is_read_from(input.path, output, writes_table)
                              : equivalent(input.path, output, missing);
    if (replaced) return input_text(output, input);
  }
  return {};
}

std::string why_holds_input(const std::filesystem::path& moved,
                            std::span<const input_place> inputs) {
  for (const auto& input : inputs) {
    if (lies_in(input.path, moved)) return input_text(input.path, input);
  }
  return {};
}

}  // namespace starling::deploy

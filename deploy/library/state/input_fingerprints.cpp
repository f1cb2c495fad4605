#include "deploy/library/state/input_fingerprints.hpp"

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>
#include <system_error>
#include <vector>

#include "deploy/library/earlier/replaced_inputs.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/objective_code_driver.hpp"
#include "deploy/library/state/script_code.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view fingerprints_format = "starling inputs 1";

void add_text(std::string_view text, messages::content_hash& hash) {
  hash.add(text.size());
  hash.add(std::as_bytes(std::span(text)));
}

class file_hasher {
 public:
  /// `outputs` are left out, because they may lie in a folder of data.
  file_hasher(const messages::content_hash& keyed, std::vector<fs::path> outputs)
      : hash_(keyed), outputs_(std::move(outputs)) {}

  void add(const fs::path& path, std::size_t depth = 0) {
    constexpr std::size_t depth_max = 16;
    std::error_code error;
    const auto is_same = [&](const fs::path& output) { return equivalent(path, output, error); };
    if (files_left_ == 0 || depth > depth_max || std::ranges::any_of(outputs_, is_same)) return;
    --files_left_;
    if (is_regular_file(path, error)) return add_file(path);
    std::set<fs::path> entries;
    for (fs::directory_iterator at(path, error), end; !error && at != end; at.increment(error)) {
      const auto name = at->path().filename().string();
      if (!name.starts_with('.') && name != "__pycache__") entries.insert(at->path());
    }
    for (const auto& entry : entries) {
      add_text(entry.filename().string(), hash_);
      add(entry, depth + 1);
    }
  }

  [[nodiscard]] std::string digest() const { return has_files_ ? hash_.hex() : ""; }

 private:
  void add_file(const fs::path& file) {
    has_files_ = true;
    std::error_code error;
    const auto size = file_size(file, error);
    hash_.add(size);
    if (size > bytes_left_) {
      const auto changed = last_write_time(file, error).time_since_epoch();
      return hash_.add(static_cast<std::uint64_t>(changed / std::chrono::seconds(1)));
    }
    bytes_left_ -= size;
    std::ifstream in(file, std::ios::binary);
    std::vector<char> piece(std::size_t{1} << 16U);
    while (in.read(piece.data(), std::ssize(piece)).gcount() > 0)
      hash_.add(std::as_bytes(std::span(piece).first(static_cast<std::size_t>(in.gcount()))));
  }

  messages::content_hash hash_;
  std::vector<fs::path> outputs_;
  std::uintmax_t bytes_left_ = std::uintmax_t{256} << 20U;
  std::size_t files_left_ = 20'000;
  bool has_files_ = false;
};

std::vector<fs::path> data_of_process(swarm_options options, const process_files& own) {
  if (!own.data.empty()) return {own.data};
  if (!own.host.empty()) {
    auto& hosts = options.hosts.list;
    std::erase_if(hosts, [&](const auto& host) { return host.name != own.host; });
    if (!hosts.empty() && !hosts.front().data.empty()) return {hosts.front().data};
  }
  std::vector<fs::path> places;
  for (const auto& input : inputs_of(options)) {
    const auto& key = input.named_by;
    const bool is_data = key.starts_with("data.") || key == "script.data" || key == "hosts.list" ||
                         key == "strategy.episodes";
    if (is_data && !input.path.empty()) places.push_back(input.path);
  }
  return places;
}

}  // namespace

std::string input_fingerprints::text() const {
  if (script.empty() && data.empty() && program.empty()) return {};
  auto lines = std::string(fingerprints_format) + "\nkey " + key + '\n';
  if (!script.empty()) lines += "script " + script + '\n';
  if (!data.empty()) lines += "data " + data + '\n';
  if (!program.empty()) lines += "program " + program + '\n';
  return lines;
}

input_fingerprints input_fingerprints::read(std::string_view text) {
  input_fingerprints found;
  std::istringstream lines{std::string(text)};
  if (std::string first; !std::getline(lines, first) || first != fingerprints_format) return found;
  for (std::string name, value; lines >> name >> value;) {
    if (name == "key") found.key = value;
    if (name == "script") found.script = value;
    if (name == "data") found.data = value;
    if (name == "program") found.program = value;
  }
  return found;
}

std::optional<std::string> input_fingerprints::change_since(
    const input_fingerprints& earlier) const {
  const auto differs = [&](std::string input_fingerprints::*part) {
    return key == earlier.key && !(this->*part).empty() && !(earlier.*part).empty() &&
           this->*part != earlier.*part;
  };
  const bool has_other_data = differs(&input_fingerprints::data);
  if (differs(&input_fingerprints::program)) return "the objective's program has changed";
  if ((program.empty() || earlier.program.empty()) && differs(&input_fingerprints::script))
    return has_other_data ? "the script and the data have changed" : "the script has changed";
  return has_other_data ? std::optional<std::string>("the data has changed") : std::nullopt;
}

input_fingerprints fingerprint_inputs(const swarm_options& options, const process_files& own) {
  messages::content_hash keyed;
  add_text(fingerprints_format, keyed);

  std::error_code missing;
  bool has_key = false;
  if (is_regular_file(own.key, missing)) {
    const auto seeds = read_key_file(own.key);  // the run reports what is wrong with it
    has_key = static_cast<bool>(seeds);
    if (seeds) keyed.add(seeds->signing.bytes());
  }
  constexpr std::size_t key_digits = 16;
  input_fingerprints now{keyed.hex().substr(0, key_digits)};
  if (options.script.enabled()) {
    file_hasher code(keyed, {});
    const auto source = source_of(options.script);
    for (const auto& file : code_of_source(source)) code.add(source.folder / file);
    now.script = code.digest();
  }
  if (const auto* program = std::get_if<objective::process>(&options.objective)) {
    file_hasher code(keyed, {});
    for (std::size_t i = 0; i < std::min<std::size_t>(2, program->command.size()); ++i) {
      const fs::path word = program->command[i];  // the program, or an interpreter and its script
      if (!word.is_absolute()) continue;
      for (const auto& file : code_of_program(word)) code.add(word.parent_path() / file);
    }
    now.script = code.digest();
    file_hasher whole(keyed, {});
    for (const auto& file : code_of_command(program->command)) whole.add(file);
    now.program = whole.digest();
  }
  const bool is_sensitive = options.privacy.enabled() || !own.host.empty();
  if (is_sensitive && !has_key) return now;
  file_hasher data(keyed, {own.report, options.checkpoint.path});
  for (const auto& place : data_of_process(options, own)) data.add(place);
  now.data = data.digest();
  return now;
}

}  // namespace starling::deploy

#include "optimizers/core/model_files/checkpoint_files.hpp"

#include <cstddef>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <system_error>

#include "messages/types/content_hash.hpp"
#include "messages/types/result.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::optimizers {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view checkpoint_with_files = "starling checkpoint 3\n";
constexpr std::string_view first_checkpoint_start = R"({"format":"starling checkpoint 1")";
/// After the first line and that of the hash.
constexpr std::size_t checkpoint_header_offset = checkpoint_with_files.size() + 65;
constexpr const char* damaged_checkpoint = "the checkpoint is cut or damaged";

messages::result<embedded_files, std::string> read_embedded_files(const fs::path& checkpoint) {
  constexpr std::size_t header_bytes_max = std::size_t{1} << 28U;
  for (std::size_t size = std::size_t{1} << 16U;; size *= 4) {
    const auto start = read_part(checkpoint, 0, size);
    if (!start) return messages::failure{start.error()};
    const bool has_header = start->find('\n', checkpoint_header_offset) != std::string::npos;
    if (!has_header && start->size() == size && size < header_bytes_max) continue;
    std::error_code unknown;
    auto files = parse_embedded_files(*start, fs::file_size(checkpoint, unknown));
    if (!files) return messages::failure{checkpoint.string() + ": " + files.error()};
    return files;
  }
}

}  // namespace

messages::result<embedded_files, std::string> parse_embedded_files(std::string_view start,
                                                                   std::size_t file_bytes) try {
  embedded_files files;
  if (start.starts_with(first_checkpoint_start) || start.starts_with("starling checkpoint 2\n"))
    return files;
  if (!start.starts_with(checkpoint_with_files))
    return messages::failure{std::string("it is damaged, or of a later version of Starling")};
  const auto end = start.find('\n', checkpoint_header_offset);
  if (end == std::string_view::npos || end >= file_bytes)
    return messages::failure{std::string(damaged_checkpoint)};
  const auto header =
      nlohmann::json::parse(start.substr(checkpoint_header_offset, end - checkpoint_header_offset),
                            [](int depth, auto, const auto&) { return depth <= 3; });
  if (!header.contains("files")) return files;
  const auto& listed = header.at("files").get_ref<const nlohmann::json::array_t&>();
  auto offset = file_bytes;
  for (const auto& one : listed | std::views::reverse) {
    const auto& size = one.at("size");
    if (!size.is_number_unsigned() || size.get<std::size_t>() >= offset - end)
      return messages::failure{std::string(damaged_checkpoint)};
    offset -= size.get<std::size_t>();
    files[one.at("name").get<std::string>()] = {
        .offset = offset, .size = size.get<std::size_t>(), .hash = one.value("hash", "")};
  }
  return files;
} catch (const nlohmann::json::exception&) {
  return messages::failure{std::string(damaged_checkpoint)};
}

bool is_checkpoint(const fs::path& path) {
  if (std::error_code unknown; !fs::is_regular_file(path, unknown)) return false;
  const auto start = read_part(path, 0, first_checkpoint_start.size());
  return start && (start->starts_with("starling checkpoint ") || *start == first_checkpoint_start);
}

fs::path containing_file(const fs::path& path) {
  return is_checkpoint(path.parent_path()) ? path.parent_path() : path;
}

messages::result<embedded_file, std::string> find_embedded_file(const fs::path& path) {
  const auto checkpoint = containing_file(path);
  const auto files = read_embedded_files(checkpoint);
  if (!files) return messages::failure{files.error()};
  const auto name = checkpoint == path ? "model.safetensors" : path.filename().string();
  if (const auto found = files->find(name); found != files->end()) return found->second;
  if (!files->empty()) return messages::failure{checkpoint.string() + ": it holds no " + name};
  return messages::failure{
      checkpoint.string() +
      ": this checkpoint holds no model: it is of a release before 0.6.0, from before the first "
      "evaluation, or of a kind of run that saves none there. Run its swarm with `--resume " +
      checkpoint.string() +
      " --skip-finished --report DIR`, and name that folder; you may stop the run once it has "
      "shown a loss"};
}

messages::result<std::string, std::string> read_saved_file(const fs::path& path) {
  const auto file = containing_file(path);
  if (!is_checkpoint(file)) return read_whole(path);
  const auto found = find_embedded_file(path);
  if (!found) return messages::failure{found.error()};
  auto bytes = read_part(file, found->offset, found->size);
  if (!bytes || found->hash.empty()) return bytes;
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(*bytes)));
  if (hash.hex() != found->hash)
    return messages::failure{file.string() + ": " + damaged_checkpoint};
  return bytes;
}

bool has_saved_file(const fs::path& path) {
  std::error_code unknown;
  return fs::exists(path, unknown) ||
         (is_checkpoint(path.parent_path()) && static_cast<bool>(find_embedded_file(path)));
}

}  // namespace starling::optimizers

#include "optimizers/onnx/format/external_data.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <fstream>
#include <set>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "optimizers/core/data/whole_file.hpp"

namespace starling::optimizers {

namespace {

class external_data_reader {
 public:
  explicit external_data_reader(std::filesystem::path model) : model_(std::move(model)) {}

  std::string operator()(const std::map<std::string, std::string>& entries) {
    const auto location = entries.find("location");
    if (location == entries.end()) throw std::runtime_error("external data has no location");
    location_ = location->second;
    const auto file = resolved();
    std::error_code error;
    const std::uint64_t size = std::filesystem::file_size(file, error);
    if (error) reject("cannot be read: " + error.message());
    const auto offset = number(entries, "offset", 0);
    const auto length = number(entries, "length", size - std::min(offset, size));
    if (offset > size || length > size - offset) reject("is shorter than the model needs");
    constexpr std::uint64_t bytes_max = std::uint64_t{4} << 30U;
    constexpr std::uint64_t reuses_max = 4;  // tied weights may name the same bytes
    if ((bytes_read_[file] += length) > std::min(bytes_max, reuses_max * size)) {
      reject("is read too often, or exceeds 4 GiB");
    }
    std::string bytes(length, '\0');
    std::ifstream in(file, std::ios::binary);
    in.seekg(static_cast<std::streamoff>(offset));
    if (!in.read(bytes.data(), static_cast<std::streamsize>(length))) reject("cannot be read");
    return bytes;
  }

 private:
  [[noreturn]] void reject(const std::string& why) const {
    throw std::runtime_error("its external data file '" + location_.substr(0, 200) + "' " + why);
  }

  [[nodiscard]] std::filesystem::path resolved() const {
    namespace fs = std::filesystem;
    constexpr const char* outside = "lies outside the model's folder";
    const fs::path relative = fs::path(location_).lexically_normal();
    if (relative.empty() || relative.is_absolute() || *relative.begin() == "..") reject(outside);
    std::error_code error;
    const auto folder = fs::absolute(model_, error).parent_path();
    auto file = fs::canonical(folder / relative, error);
    if (error) reject("is missing: keep it beside the model");
    // Download caches link both the model and its data to one other folder.
    for (const auto& allowed :
         {fs::canonical(folder, error), fs::canonical(model_, error).parent_path()}) {
      const bool below = std::ranges::mismatch(allowed, file).in1 == allowed.end();
      if (!allowed.empty() && below) return file;
    }
    reject(outside);
  }

  [[nodiscard]] std::uint64_t number(const std::map<std::string, std::string>& entries,
                                     const std::string& key, std::uint64_t otherwise) const {
    const auto found = entries.find(key);
    if (found == entries.end()) return otherwise;
    const std::string_view text = found->second;
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
    if (error != std::errc() || end != text.end()) reject("has an invalid " + key);
    return value;
  }

  std::filesystem::path model_;
  std::string location_;  ///< Of the tensor that is being read.
  std::map<std::filesystem::path, std::uint64_t> bytes_read_;
};

}  // namespace

onnx_data_reader external_data_of(const std::filesystem::path& model) {
  return external_data_reader(model);
}

std::vector<std::filesystem::path> external_data_files(const std::filesystem::path& model) {
  const auto bytes = read_whole(model);
  if (!bytes) return {};
  std::set<std::filesystem::path> files;
  external_data_reader read(model);
  try {
    read_onnx_outline(*bytes, [&](const std::map<std::string, std::string>& entries) {
      auto tensor = read(entries);  // rejects a location outside the model's folder
      files.insert((model.parent_path() / entries.at("location")).lexically_normal());
      return tensor;
    });
  } catch (const std::runtime_error&) {
    return {files.begin(), files.end()};  // whoever imports the model reports the cause
  }
  return {files.begin(), files.end()};
}

}  // namespace starling::optimizers

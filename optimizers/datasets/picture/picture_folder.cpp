#include "optimizers/datasets/picture/picture_folder.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <optional>
#include <span>
#include <string_view>
#include <system_error>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/datasets/array/halves.hpp"
#include "optimizers/datasets/picture/orientation.hpp"
#include "optimizers/datasets/picture/picture.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;
using std::filesystem::path;

constexpr std::size_t files_max = 10'000'000;

bool is_hidden(const path& file) {
  return file.filename().string().starts_with('.') || file.filename() == "__MACOSX";
}

bool is_picture_name(const path& file) {
  std::string end = file.extension().string();
  for (char& c : end) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  constexpr std::array<std::string_view, 13> ends{".png", ".jpg",  ".jpeg", ".jpe",  ".jfif",
                                                  ".bmp", ".gif",  ".tif",  ".tiff", ".webp",
                                                  ".ppm", ".heic", ".avif"};
  return std::ranges::find(ends, end) != ends.end();
}

std::vector<path> folders_in(const path& place) {
  std::vector<path> out;
  std::error_code failed;
  for (std::filesystem::directory_iterator next(place, failed), end; !failed && next != end;
       next.increment(failed)) {
    std::error_code ignored;
    if (next->is_directory(ignored) && !is_hidden(next->path())) out.push_back(next->path());
  }
  std::ranges::sort(out);
  return out;
}

std::vector<path> files_below(const path& place) {
  std::vector<path> out;
  std::error_code failed;
  std::filesystem::recursive_directory_iterator next(
      place, std::filesystem::directory_options::skip_permission_denied, failed);
  for (; !failed && next != end(next) && out.size() < files_max; next.increment(failed)) {
    std::error_code ignored;
    const bool file = next->is_regular_file(ignored);
    if (file && !is_hidden(next->path()) && is_picture_name(next->path())) {
      out.push_back(next->path());
    }
  }
  std::ranges::sort(out);
  return out;
}

/// The folders that hold pictures; their names are the classes.
std::vector<picture_class> classes_in(const path& place) {
  std::vector<picture_class> out;
  for (const path& folder : folders_in(place)) {
    auto files = files_below(folder);
    if (!files.empty()) out.push_back({folder.filename().string(), std::move(files)});
  }
  return out;
}

/// Train, training_set and seg-train have the word "train" or "training".
bool has_word(const path& folder, std::string_view word) {
  std::string name = " " + folder.filename().string() + " ";
  for (char& c : name) {
    const auto byte = static_cast<unsigned char>(c);
    c = std::isalpha(byte) != 0 ? static_cast<char>(std::tolower(byte)) : ' ';
  }
  return name.find(" " + std::string(word) + " ") != std::string::npos;
}

/// The folder of one half. What holds no folders is a class, of trains perhaps.
std::optional<path> half(const std::vector<path>& folders,
                         std::span<const std::string_view> names) {
  for (const std::string_view name : names) {
    const auto at = std::ranges::find_if(folders, [name](const path& folder) {
      return has_word(folder, name) && !folders_in(folder).empty();
    });
    if (at == folders.end()) continue;
    const path again = *at / at->filename();  // as some archives have it
    std::error_code failed;
    return std::filesystem::is_directory(again, failed) ? again : *at;
  }
  return std::nullopt;
}

std::vector<unsigned char> content(const path& file) {
  std::error_code failed;
  const std::uint64_t size = std::filesystem::file_size(file, failed);
  if (failed || size > picture_bytes_max) return {};
  std::vector<unsigned char> out(size);
  std::ifstream from(file, std::ios::binary);
  from.read(reinterpret_cast<char*>(out.data()), static_cast<std::streamsize>(size));
  out.resize(static_cast<std::size_t>(from.gcount()));
  return out;
}

data_error no_pictures() {
  return {.expected = "a build with STARLING_PICTURES", .found = "one without"};
}

/// Reads files and keeps account of those that it cannot read.
class picture_reader {
 public:
  explicit picture_reader(const starling::dataset::pictures& options) : options_(options) {}

  result<dataset, data_error> read(const std::vector<picture_class>& classes) {
    dataset out;
    out.name = options_.path.filename().string();
    out.features = options_.side * options_.side * (options_.colour ? 3 : 1);
    out.shape = {options_.side, options_.side};
    out.stored_as_bytes = true;
    if (options_.colour) out.shape.push_back(3);
    if (auto wrong = reserve_inputs(classes, out)) return failure{*std::move(wrong)};
    for (const auto& one : classes) {
      const std::size_t before = out.size();
      for (const path& file : one.files) {
        if (!add(file, out)) continue;
        out.targets.push_back(static_cast<float>(out.class_names.size()));
      }
      if (out.size() == before) return failure{none_of(one)};
      out.class_names.push_back(one.name);
    }
    out.classes = out.class_names.size();
    return out;
  }

  /// Those that could be read, in the order of the examples.
  [[nodiscard]] const std::vector<path>& files() const { return read_; }

  /// "2 of 90 files cannot be read: a.png (why), b.jpg (why)"; empty where all can be.
  [[nodiscard]] std::string remark() const {
    if (left_out_ == 0) return "";
    return std::to_string(left_out_) + " of " + std::to_string(files_) +
           " files cannot be read: " + named_ + (left_out_ > named_max ? " …" : "");
  }

 private:
  static constexpr std::size_t named_max = 10;

  bool add(const path& file, dataset& out) {
    ++files_;
    const auto bytes = content(file);
    const auto unpacked = unpack_picture(bytes);
    if (unpacked) {
      const auto pixels = turned(area_mean(*unpacked, options_.side, options_.colour),
                                 options_.side, orientation_of(bytes));
      out.inputs.insert(out.inputs.end(), pixels.begin(), pixels.end());
      read_.push_back(file);
      return true;
    }
    last_ = file.string() + " (" + unpacked.error() + ')';
    if (++left_out_ <= named_max) named_ += (named_.empty() ? "" : ", ") + last_;
    return false;
  }

  [[nodiscard]] data_error none_of(const picture_class& one) const {
    return {.expected = "a PNG or JPEG file" + (one.name.empty() ? "" : " of class " + one.name),
            .found = last_};
  }

  /// Checks the size of all pictures, before any is read.
  [[nodiscard]] std::optional<data_error> reserve_inputs(const std::vector<picture_class>& classes,
                                                         dataset& out) const {
    std::uint64_t count = 0;
    for (const auto& one : classes) count += one.files.size();
    const auto numbers = saturating_product({count, out.features});
    const auto which = std::to_string(count) + " pictures at data.side " +
                       std::to_string(options_.side) +
                       (options_.path.empty() ? "" : " in " + options_.path.string());
    if (numbers > elements_max) {
      return data_error{.expected = "at most " + std::to_string(elements_max) +
                                    " pixels in all: fewer pictures, or a smaller data.side",
                        .found = std::to_string(numbers) + " for " + which};
    }
    if (auto wrong = memory_error(which, numbers * sizeof(float))) return wrong;
    out.inputs.reserve(numbers);
    return std::nullopt;
  }

  const starling::dataset::pictures& options_;
  std::vector<path> read_;
  std::size_t files_ = 0;
  std::size_t left_out_ = 0;
  std::string named_;
  std::string last_;
};

}  // namespace

result<picture_folder, data_error> find_pictures(const path& place, std::size_t classes_min) {
  constexpr std::array<std::string_view, 2> train{"train", "training"};
  constexpr std::array<std::string_view, 5> test{"test", "testing", "val", "valid", "validation"};
  auto folders = folders_in(place);
  // Archives often hold one folder that holds all.
  while (folders.size() == 1 && !half(folders, train) && !folders_in(folders[0]).empty()) {
    folders = folders_in(folders[0]);
  }
  picture_folder out;
  if (const auto first = half(folders, train)) {
    out.train = classes_in(*first);
    if (const auto second = half(folders, test)) out.test = classes_in(*second);
    folders = folders_in(*first);
  } else if (!folders.empty()) {
    out.train = classes_in(folders[0].parent_path());
  }
  for (const path& folder : folders) out.folders.push_back(folder.filename().string());
  if (out.train.size() >= classes_min) return out;
  std::error_code failed;
  const bool there = std::filesystem::is_directory(place, failed);
  return failure{data_error{.expected = "in " + place.string() +
                                        " a folder of pictures for each class, such as cats/ " +
                                        "and dogs/, perhaps within train/ and test/",
                            .found = !there              ? "no such folder"
                                     : out.train.empty() ? "none"
                                                         : "only " + out.train[0].name}};
}

std::vector<picture_class> pictures_at(const path& place) {
  std::error_code failed;
  if (std::filesystem::is_regular_file(place, failed)) return {{"", {place}}};
  auto found = find_pictures(place);
  if (found) return found->test.empty() ? std::move(found->train) : std::move(found->test);
  auto files = files_below(place);
  if (files.empty()) return {};
  return {picture_class{"", std::move(files)}};
}

result<read_pictures, data_error> read_classes(const std::vector<picture_class>& classes,
                                               std::size_t side, bool colour) {
  if (!reads_pictures()) return failure{no_pictures()};
  starling::dataset::pictures options;
  options.side = side;
  options.colour = colour;
  picture_reader reader(options);
  auto examples = reader.read(classes);
  if (!examples) return failure{examples.error()};
  return read_pictures{*std::move(examples), reader.files(), reader.remark()};
}

result<data_split, data_error> load_pictures(const starling::dataset::pictures& options,
                                             std::uint64_t seed, std::size_t classes_min) {
  if (!reads_pictures()) return failure{no_pictures()};
  const auto found = find_pictures(options.path, classes_min);
  if (!found) return failure{found.error()};
  picture_reader reader(options);
  auto train = reader.read(found->train);
  if (!train) return failure{train.error()};
  std::optional<dataset> test;
  if (!found->test.empty()) {
    auto read = reader.read(found->test);
    if (!read) return failure{read.error()};
    test = *std::move(read);
  }
  auto halves = make_halves(
      *std::move(train), std::move(test),
      {options.test_fraction, seed, options.scale, input_kind::bytes, options.by_position});
  if (halves && !reader.remark().empty()) halves->remarks.push_back(reader.remark());
  return halves;
}

}  // namespace starling::optimizers

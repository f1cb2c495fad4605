#include "optimizers/inference/model_examples.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <system_error>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/member_paths.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/datasets/array/idx.hpp"
#include "optimizers/datasets/array/npy.hpp"
#include "optimizers/datasets/array/npz.hpp"
#include "optimizers/datasets/picture/picture.hpp"
#include "optimizers/datasets/picture/picture_folder.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/inference/inputs/site_factors.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "optimizers/inference/model_tables.hpp"

namespace starling::optimizers {

namespace {

namespace fs = std::filesystem;
using messages::failure;
using messages::result;

constexpr std::string_view numpy_mark = "\x93NUMPY";
constexpr std::string_view zip_mark = "PK\x03\x04";

enum class file_kind : unsigned char { table, npy, npz, idx, pictures };

/// What a file is by its first bytes, gzipped or not; a folder has pictures or a table.
file_kind kind_of(const std::string& name) {
  std::error_code error;
  if (fs::is_directory(name, error)) {
    const bool is_table =
        pictures_at(name).empty() && (is_one_table(name) || !parquet_files_in(name).empty());
    return is_table ? file_kind::table : file_kind::pictures;
  }
  if (!fs::is_regular_file(name, error)) return file_kind::table;
  auto file = input_file::open(name);
  std::array<unsigned char, 8> begin{};
  if (!file || !file->read(begin, "the beginning")) return file_kind::table;
  const auto starts = [&begin](std::string_view mark) {
    return std::ranges::equal(std::span(begin).first(mark.size()), mark, {}, {},
                              [](char c) { return static_cast<unsigned char>(c); });
  };
  if (starts(numpy_mark)) return file_kind::npy;
  if (starts(zip_mark)) return is_workbook_file(name) ? file_kind::table : file_kind::npz;
  if (is_picture(begin)) return file_kind::pictures;
  const bool idx = begin[0] == 0 && begin[1] == 0 && begin[2] >= 8 && begin[2] <= 14;
  return idx ? file_kind::idx : file_kind::table;
}

result<stored_array, data_error> read_array_file(const std::string& name) {
  return kind_of(name) == file_kind::idx ? read_idx_array(name) : read_npy(name);
}

std::string as_text(float x) {
  std::array<char, 32> buffer{};
  return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), x).ptr};
}

/// Labels, numbers or positions in `words`, become the model's classes.
void number_by_name(const std::vector<std::string>& classes, const std::vector<std::string>& words,
                    model_examples& out) {
  std::map<float, std::optional<std::size_t>> known;
  std::size_t strangers = 0;
  std::string first;
  for (float& y : out.examples.targets) {
    const std::string name = words.empty() ? as_text(y) : words[static_cast<std::size_t>(y)];
    const auto [at, fresh] = known.try_emplace(y);
    if (fresh) at->second = find_word(classes, name);
    if (!at->second && strangers++ == 0) first = name;
    y = at->second ? static_cast<float>(*at->second) : std::numeric_limits<float>::quiet_NaN();
  }
  if (strangers == 0) return;
  out.remarks.push_back("'" + out.label + "' has classes that the model does not know, in " +
                        std::to_string(strangers) + (strangers == 1 ? " row: '" : " rows: '") +
                        first + (strangers == 1 ? "'" : "', …"));
}

/// Named, numbered and scaled as those that the model learned.
void as_learned(const trained_model& model, const std::vector<held_out_split>& splits,
                model_examples& out) {
  const auto& schema = model.schema;
  if (out.label.empty()) {
    std::ranges::fill(out.examples.targets, std::numeric_limits<float>::quiet_NaN());
  } else if (!schema.classes.empty()) {
    number_by_name(schema.classes, out.examples.class_names, out);
  }
  out.examples.classes = schema.classes.size();
  out.examples.class_names = schema.classes;
  out.examples.feature_names = schema.inputs;
  apply(schema.target, out.examples);
  auto pixels =
      schema.inputs.empty() ? pixels_of_split(splits, schema.scaling, out.examples) : std::nullopt;
  if (pixels) {
    out.examples = *std::move(pixels);
  } else {
    preprocess_inputs(schema, {}, out.examples);
  }
}

void remark_on_default_site(const trained_model& model, const examples_source& from,
                            const column_factors& factors, std::vector<std::string>& remarks) {
  if (model.units.differ_by_site() && from.site.empty() && from.written.columns.empty()) {
    remarks.push_back("no site is named: read with " + describe_factors(factors));
  }
}

result<model_examples, data_error> read_arrays(const trained_model& model,
                                               const examples_source& from, file_kind kind,
                                               const column_factors& factors) {
  const auto by_input = factors_by_input(factors, model.schema);
  if (!by_input)
    return failure{data_error{
        .file = from.file, .expected = "a table", .found = "an array; " + by_input.error()}};
  npz_examples read;
  if (kind == file_kind::npz) {
    auto both = read_npz(from.file, from.arrays);
    if (!both) return failure{both.error()};
    read = *std::move(both);
  } else {
    auto one = read_array_file(from.file);
    if (!one) return failure{one.error()};
    read.inputs = *std::move(one);
  }
  if (!from.label.empty()) {
    auto truth = read_array_file(from.label);
    if (!truth) return failure{truth.error()};
    read.labels = *std::move(truth);
  }
  auto& inputs = read.inputs;
  const std::size_t features = model.network->features();
  if (inputs.shape == std::vector{features}) inputs.shape = {1, features};  // a single example
  const std::size_t count = inputs.shape.empty() ? 0 : inputs.shape[0];
  if (!inputs.words.empty() || count * features != inputs.values.size()) {
    return failure{
        wrong_shape(inputs, "numbers, examples × " + std::to_string(features) + " inputs")};
  }
  model_examples out;
  if (read.labels) out.label = from.label.empty() ? read.labels->file : from.label;
  if (!read.labels) {
    read.labels.emplace();
    read.labels->shape = {count};
    read.labels->values.resize(count);
  }
  auto whole =
      examples_of(std::move(inputs), *std::move(read.labels), model.schema.classes.empty());
  if (!whole) return failure{whole.error()};
  out.examples = *std::move(whole);
  if (const auto of_truth = factors.find(model.schema.label);
      of_truth != factors.end() && model.schema.classes.empty()) {
    for (float& y : out.examples.targets) y *= of_truth->second;
  }
  remark_on_default_site(model, from, factors, out.remarks);
  for (std::size_t i = 0; !by_input->empty() && i < out.examples.inputs.size(); ++i) {
    out.examples.inputs[i] *= (*by_input)[i % features];
  }
  return out;
}

void put_channels_first(dataset& pictures) {
  const auto pixels = pictures.inputs;
  for (std::size_t at = 0; at < pixels.size(); at += pictures.features) {
    kernels::transpose({&pixels[at], pictures.features / 3, 3, 3}, &pictures.inputs[at]);
  }
}

/// Brought to the size that the model has inputs for: side × side, or three times as many.
result<model_examples, data_error> read_picture_files(const trained_model& model,
                                                      const examples_source& from) {
  const std::size_t features = model.network->features();
  const auto side_of = [](std::size_t pixels) {
    const auto side = static_cast<std::size_t>(std::lround(std::sqrt(pixels)));
    return side * side == pixels ? side : 0;
  };
  const bool colour = side_of(features) == 0;
  const auto side = colour && features % 3 == 0 ? side_of(features / 3) : side_of(features);
  const auto refuse = [&](std::string expected, std::string found) {
    return failure{
        data_error{.file = from.file, .expected = std::move(expected), .found = std::move(found)}};
  };
  if (side == 0) {
    return refuse("what the model learned from, " + std::to_string(features) + " inputs",
                  "pictures, which have as many pixels in each row as rows");
  }
  const auto classes = pictures_at(from.file);
  if (classes.empty()) return refuse("PNG or JPEG files", "none");
  auto read = read_classes(classes, side, colour);
  if (!read) return failure{read.error()};
  model_examples out;
  out.examples = std::move(read->examples);
  if (colour && model.wants_planes) put_channels_first(out.examples);
  if (!classes.front().name.empty()) out.label = "folder";
  for (const auto& file : read->files) out.files.push_back(file.string());
  if (!read->remark.empty()) out.remarks.push_back(read->remark);
  return out;
}

/// Empty where the model has no such record beside it.
result<std::vector<held_out_split>, std::string> read_splits(const trained_model& model) {
  const auto file = model.folder / held_out_file_name;
  std::error_code error;
  if (model.folder.empty() || !fs::exists(file, error)) return std::vector<held_out_split>();
  const auto text = read_whole(file);
  if (!text) return failure{text.error()};
  auto splits = held_out_splits_from_json(*text);
  if (!splits) return failure{file.string() + " is ignored: " + splits.error()};
  return splits;
}

/// Says so where a number is predicted in another unit than a table has it. `chosen`: the factors
/// of the named site, or the default ones.
void remark_on_target_unit(const trained_model& model, const examples_source& from,
                           const column_factors& chosen, std::vector<std::string>& remarks) {
  if (!model.schema.classes.empty()) return;
  const auto& target = model.schema.label;
  const auto of_target = [&target](column_factors factors) {
    std::erase_if(factors, [&target](const auto& entry) { return entry.first != target; });
    return factors;
  };
  unit_factors units{of_target(chosen)};
  if (from.site.empty() && from.written.columns.empty()) {
    for (const auto& [site, factors] : model.units.sites) units.sites[site] = of_target(factors);
  }
  const std::string lead = "'" + target + "' is predicted in the common unit of training";
  if (units.differ_by_site()) {
    remarks.push_back(lead + ": divide by a site's factor to get its own unit (" +
                      describe_sites(units) + ")");
  } else if (!units.common.empty()) {
    remarks.push_back(lead + " (" + describe_factors(units.common) + "): divide by " +
                      as_text(units.common.begin()->second) + " to get the unit of " +
                      (from.site.empty() ? "the table" : "site " + from.site));
  }
}

}  // namespace

dataset only_rows(const dataset& all, const std::vector<std::size_t>& rows) {
  dataset some;
  some.features = all.features;
  some.classes = all.classes;
  some.class_names = all.class_names;
  for (const auto row : rows) {
    const auto input = all.input(row);
    some.inputs.insert(some.inputs.end(), input.begin(), input.end());
    some.targets.push_back(all.targets[row]);
  }
  return some;
}

std::vector<std::string> input_warnings(const trained_model& model, const dataset& examples,
                                        const std::string& how_to_name_site) {
  auto warnings = range_warnings(model.range, model.schema, examples);
  if (!warnings.empty() && model.units.differ_by_site()) {
    warnings.push_back("the sites have different units (" + describe_sites(model.units) + "); " +
                       how_to_name_site + " chooses");
  }
  return warnings;
}

std::vector<std::string> remarks_on_array_units(const trained_model& model, const std::string& site,
                                                const column_factors& factors) {
  const examples_source from{.file = {}, .site = site};
  std::vector<std::string> remarks;
  remark_on_default_site(model, from, factors, remarks);
  remark_on_target_unit(model, from, factors, remarks);
  return remarks;
}

result<model_examples, std::string> read_examples(const trained_model& model,
                                                  const examples_source& from) {
  attribution unused;
  return read_examples(model, from, unused);
}

result<model_examples, std::string> read_examples(const trained_model& model,
                                                  const examples_source& from, attribution& why) {
  const auto factors = choose_factors(model.units, model.schema, from.site, from.written.columns);
  if (!factors) return failure{factors.error()};
  auto record = read_splits(model);
  const auto splits = record ? *record : std::vector<held_out_split>();
  const auto kind = from.table || from.file == "-" ? file_kind::table : kind_of(from.file);
  if (kind != file_kind::table) {
    if (const auto unmapped = why_numbers_need_mapping(model, from.site))
      return failure{from.file + ": " + *unmapped};
  }
  auto read = kind == file_kind::pictures ? read_picture_files(model, from)
              : kind != file_kind::table  ? read_arrays(model, from, kind, *factors)
                                          : read_model_table(model, from, *factors, splits);
  if (!read) why = read.error().why;
  if (!read) return failure{to_string(read.error())};
  if (kind != file_kind::table || model.reads_sentences) as_learned(model, splits, *read);
  remark_on_target_unit(model, from, *factors, read->remarks);
  const auto of_run = find_held_out_rows(splits, read->examples);
  if (of_run) read->held_out = of_run;
  if (!model.table_format.where.empty() && from.written.where.empty() && !of_run) {
    read->remarks.push_back("all rows are used, but the model was trained only where " +
                            model.table_format.where);
  }
  if (!record) read->warnings.push_back(record.error());
  if (model.units.needs_site && from.site.empty() && from.written.columns.empty())
    read->warnings.push_back(unnamed_site_warning(model.units));
  std::ranges::move(input_warnings(model, read->examples, "--site NAME"),
                    std::back_inserter(read->warnings));
  return *std::move(read);
}

}  // namespace starling::optimizers

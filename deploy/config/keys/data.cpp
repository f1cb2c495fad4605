#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "deploy/config/keys/table_column.hpp"
#include "deploy/config/keys/table_dictionary.hpp"
#include "optimizers/core/data/digits.hpp"

// The data set, and its partition among the nodes.

namespace starling::deploy {
namespace {

void add_data_files(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  all.push_back(
      held_key({"data.path", set_by::file, hold::on_resume, scope::programs_too}, path(),
               "The data file (csv, npz, text), the folder with the four IDX files (idx), or the "
               "folder with one subfolder per class (pictures). For one table per node, give the "
               "folder of the tables, or a name with `{node}`, which is replaced by 0, 1, ….",
               member, [](auto& d) -> decltype(&d.path) { return &d.path; }));
  all.back().required = true;
  all.push_back(held_key({"data.inputs", set_by::file, hold::on_resume, scope::training}, path(),
                         "An .npy array of shape n × features.", member,
                         [](auto& d) -> decltype(&d.inputs) { return &d.inputs; }));
  all.back().required = true;
  all.push_back(held_key({"data.labels", set_by::file, hold::on_resume, scope::training}, path(),
                         "An .npy array of n labels.", member,
                         [](auto& d) -> decltype(&d.labels) { return &d.labels; }));
  all.back().required = true;
  all.push_back(
      held_key({"data.arrays", set_by::request, hold::on_resume, scope::training},
               list(text(256, false), 0, 4),
               "The names of the input and label arrays, optionally followed by those of the test "
               "set. An empty list looks for common names such as `x_train` and `y_train`.",
               member, [](auto& d) -> decltype(&d.arrays) { return &d.arrays; }));
  all.push_back(held_key({"data.label", set_by::anybody, hold::on_resume, scope::training},
                         text(256, true),
                         "The name of the label column. If empty, the last column is used; for "
                         "`sentences`, the column with the fewest distinct values.",
                         member, [](auto& d) -> decltype(&d.label) { return &d.label; }));
}

/// A sign by its name or by itself.
value<char> sign(const std::vector<named<char>>& signs) {
  value<char> how = one_of<char>(signs);
  how.read = [=, by_name = how.read](const node& from, const std::filesystem::path& folder,
                                     char& into) -> outcome {
    for (const auto& one : signs) {
      if (from.what != node::kind::scalar || from.text != std::string(1, one.meaning)) continue;
      into = one.meaning;
      return std::nullopt;
    }
    return by_name(from, folder, into);
  };
  return how;
}

void add_table(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  using first_row = dataset::csv::first_row;
  all.push_back(
      held_key({"data.columns", set_by::anybody, hold::on_resume, scope::programs_too},
               list(column(), 0, 1'000),
               "Selects and types columns, by name or by number from 1. `[age, sex]` uses only "
               "these columns; `[-name]` excludes one; `[class: text]` sets a type; `[height: "
               "0.01]` multiplies by a unit factor; `\"*\"` stands for all other columns.",
               member, [](auto& d) -> decltype(&d.columns) { return &d.columns; }));
  all.push_back(
      held_key({"data.given", set_by::anybody, hold::on_resume, scope::training},
               list(given_scale(), 0, 1'000),
               "With `data.scale: given`: the mean and standard deviation of each column, such as "
               "`[age: [40, 12]]`. Columns that are not listed are not scaled.",
               member, [](auto& d) -> decltype(&d.given) { return &d.given; }));
  all.push_back(held_key({"data.separator", set_by::request, hold::on_resume, scope::programs_too},
                         sign({{"auto", '\0'},
                               {"comma", ','},
                               {"semicolon", ';'},
                               {"tab", '\t'},
                               {"pipe", '|'},
                               {"blanks", ' '}}),
                         "The column delimiter, by name or as the character itself.", member,
                         [](auto& d) -> decltype(&d.separator) { return &d.separator; }));
  all.push_back(held_key({"data.decimal", set_by::request, hold::on_resume, scope::programs_too},
                         sign({{"auto", '\0'}, {"point", '.'}, {"comma", ','}}),
                         "The decimal separator. The other character is the thousands separator.",
                         member, [](auto& d) -> decltype(&d.decimal) { return &d.decimal; }));
  all.push_back(held_key(
      {"data.header", set_by::request, hold::on_resume, scope::programs_too},
      one_of<first_row>(
          {{"auto", first_row::found_out}, {"true", first_row::names}, {"false", first_row::data}}),
      "Whether the first row contains the column names.", member,
      [](auto& d) -> decltype(&d.header) { return &d.header; }));
  all.push_back(held_key({"data.encoding", set_by::request, hold::on_resume, scope::programs_too},
                         text(40, true),
                         "The character encoding, by its iconv name (`utf-8`, `windows-1252`). If "
                         "empty, it is detected.",
                         member, [](auto& d) -> decltype(&d.encoding) { return &d.encoding; }));
  all.push_back(held_key(
      {"data.sheet", set_by::request, hold::on_resume, scope::programs_too}, text(256, true),
      "The sheet of an .xlsx file, by name or number. If empty, the first sheet is used.", member,
      [](auto& d) -> decltype(&d.sheet) { return &d.sheet; }));
  // A checkpoint records it apart from its identity, and hosts compare it only where it matters.
  all.push_back(held_key({"data.reader", set_by::anybody, hold::free, scope::programs_too},
                         one_of<reader_version>({{"auto", reader_version::unspecified},
                                                 {"1", reader_version::v1},
                                                 {"2", reader_version::v2},
                                                 {"3", reader_version::v3}}),
                         "The version of the rules by which a table is read. A new training takes "
                         "3, and a federated program 2. A model or checkpoint keeps the one that "
                         "it records; name 1 or 2 for one of release 0.4.0 or earlier.",
                         member, [](auto& d) -> decltype(&d.reader) { return &d.reader; }));
}

void add_table_split(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  all.push_back(held_key(
      {"data.group", set_by::anybody, hold::on_resume, scope::training}, text(256, true),
      "The column whose rows are held out together, such as a patient's number. If empty, it is "
      "one that is named like an identifier and repeats.",
      member, [](auto& d) -> decltype(&d.group) { return &d.group; }));
  all.push_back(held_key(
      {"data.validation_fraction", set_by::anybody, hold::on_resume, scope::training},
      real<double>({0, 1, false, true}),
      "The fraction of a table's rows that judges the rounds and stops the run. The test set then "
      "gives only the final figures.",
      member, [](auto& d) -> decltype(value_in(d.validation_fraction)) {
        return value_in(d.validation_fraction);
      }));
  all.push_back(
      held_key({"data.detect_regression", set_by::anybody, hold::on_resume, scope::training},
               flag(), "Treat a label with more than ten different numbers as a quantity.", member,
               [](auto& d) -> decltype(value_in(d.detect_regression)) {
                 return value_in(d.detect_regression);
               }));
}

void add_people(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  all.push_back(held_key(
      {"data.person", set_by::request, hold::free, scope::training}, text(256, true),
      "The column that says whose each row is. It is not learned from, and thresholds count its "
      "values instead of rows. If empty, it is detected. Hosts may differ in it.",
      member, [](auto& d) -> decltype(&d.person) { return &d.person; }));
  all.push_back(held_key(
      {"data.non_identifying", set_by::request, hold::free, scope::training},
      list(text(256, false), 0, 1'000),
      "Columns to learn from although they look as if they identified people. Hosts may differ in "
      "it.",
      member, [](auto& d) -> decltype(&d.non_identifying) { return &d.non_identifying; }));
}

void add_dictionary(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  all.push_back(held_key(
      {"data.variables", set_by::anybody, hold::on_resume, scope::training}, dictionary(),
      "The data dictionary, such as `{age: {range: [18, 110]}, sex: {levels: [F, M]}}`. Every "
      "table must fit it.",
      member, [](auto& d) -> decltype(&d.variables) { return &d.variables; }));
  all.push_back(held_key(
      {"data.mapping", set_by::file, hold::on_resume, scope::programs_too}, path(true),
      "The file that maps this site's columns, spellings, codes and units to the common ones. If "
      "empty, it is `NAME.mapping.yaml` or `mapping.yaml` beside the table, if there is one.",
      member, [](auto& d) -> decltype(&d.mapping) { return &d.mapping; }));
  all.push_back(held_key({"data.derive", set_by::request, hold::on_resume, scope::training},
                         derived_columns(),
                         "Columns that are computed from the others of their row, such as `{year: "
                         "year(date(admitted))}`. The model keeps the expressions for `predict`.",
                         member, [](auto& d) -> decltype(&d.derive) { return &d.derive; }));
  all.push_back(held_key(
      {"data.where", set_by::anybody, hold::on_resume, scope::training}, text(4096, true),
      "Use only the rows that meet this condition on the table's own columns, such as `age >= 18`.",
      member, [](auto& d) -> decltype(&d.where) { return &d.where; }));
  all.push_back(held_key({"data.shape", set_by::anybody, hold::on_resume, scope::training},
                         list(whole<std::size_t>(1, 4096), 0, 3),
                         "The height, the width and optionally the channels of the image that the "
                         "inputs of a row make, for a convolutional network.",
                         member, [](auto& d) -> decltype(&d.shape) { return &d.shape; }));
}

void add_data(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  all.push_back(choice_key<dataset::options>(
      {"data.kind", set_by::anybody, hold::on_resume, scope::programs_too},
      "The format of the data set.", [](swarm_options& o) { return &o.data; },
      kind<dataset::digits>{"digits",
                            "synthetic 28 × 28 images of the ten digits, generated from the seed"},
      kind<dataset::idx>{"idx", "four IDX files as in MNIST, plain or gzipped"},
      kind<dataset::csv>{"csv", "a table: delimited text, JSON Lines or .xlsx"},
      kind<dataset::npy>{"npy", "two NumPy arrays"},
      kind<dataset::npz>{"npz", "an archive of NumPy arrays"},
      kind<dataset::pictures>{"pictures", "PNG and JPEG images, in one folder per class"},
      kind<dataset::text>{"text", "a text file, for next-token prediction"},
      kind<dataset::sentences>{
          "sentences", "a table with a text and its class in each row, for text classification"}));
  all.push_back(held_key({"data.length", set_by::anybody, hold::on_resume, scope::training},
                         whole<std::size_t>(2, 4096), "The context length, in tokens.", member,
                         [](auto& d) -> decltype(&d.length) { return &d.length; }));
  all.push_back(held_key({"data.vocabulary", set_by::anybody, hold::on_resume, scope::training},
                         whole<std::size_t>(256, 65'536),
                         "The vocabulary size for byte-pair encoding: the 256 byte values plus the "
                         "most frequent pairs.",
                         member, [](auto& d) -> decltype(&d.vocabulary) { return &d.vocabulary; }));
  all.push_back(held_key({"data.tokenizer", set_by::file, hold::on_resume, scope::training},
                         path(true),
                         "A Hugging Face folder or a run folder whose tokenizer encodes the "
                         "text. Default: that of `model.folder` or `--start-from`, if it has one.",
                         member, [](auto& d) -> decltype(&d.tokenizer) { return &d.tokenizer; }));
  all.push_back(held_key({"data.samples", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(10, optimizers::digit_samples_max),
                         "The total number of images, including the test set.", member,
                         [](auto& d) -> decltype(&d.samples) { return &d.samples; }));
  all.push_back(held_key({"data.side", set_by::anybody, hold::on_resume, scope::training},
                         whole<std::size_t>(1, 1024),
                         "The width and height, in pixels, to which images are resized by area "
                         "averaging. At most 28 for `digits`.",
                         member, [](auto& d) -> decltype(&d.side) { return &d.side; }));
  all.push_back(held_key({"data.colour", set_by::anybody, hold::on_resume, scope::training}, flag(),
                         "Use the red, green and blue channels as inputs instead of greyscale.",
                         member, [](auto& d) -> decltype(&d.colour) { return &d.colour; }));
  add_data_files(all);
  all.push_back(held_key(
      {"data.test_fraction", set_by::anybody, hold::on_resume, scope::training},
      real<double>({0, 1, true, true}),
      "The fraction of the examples that is held out as the test set.", member,
      [](auto& d) -> decltype(value_in(d.test_fraction)) { return value_in(d.test_fraction); }));
  all.push_back(held_key({"data.regression", set_by::anybody, hold::on_resume, scope::training},
                         flag(),
                         "Treat the targets as real numbers (regression) instead of classes.",
                         member, [](auto& d) -> decltype(&d.regression) { return &d.regression; }));
  using dataset::scaling;
  all.push_back(
      held_key({"data.scale", set_by::anybody, hold::on_resume, scope::training},
               one_of<scaling>({{"none", scaling::none},
                                {"standard", scaling::standard},
                                {"range", scaling::range},
                                {"auto", scaling::found_out},
                                {"given", scaling::given}}),
               "Feature scaling, fitted on the training set and also applied to regression "
               "targets. `standard` gives mean 0 and standard deviation 1; `range` maps to 0 to 1 "
               "(one range for all pixels); `given` uses `data.given`. `auto` is `standard` for "
               "tables and `range` for 8-bit pixels; other inputs (`range`) and their targets "
               "(`standard`) are scaled only if a value lies outside ±10.",
               member, [](auto& d) -> decltype(&d.scale) { return &d.scale; }));
  add_table(all);
  add_dictionary(all);
  add_table_split(all);
  add_people(all);
}

void add_partition(std::vector<key>& all) {
  constexpr auto member = &swarm_options::partition;
  all.push_back(choice_key<partition::options>(
      {"data.partition.kind", set_by::request, hold::on_resume, scope::training},
      "The partitioning scheme.", [](swarm_options& o) { return &o.partition; },
      kind<partition::iid>{"iid", "IID: the examples are shuffled and split evenly"},
      kind<partition::dirichlet>{
          "dirichlet", "non-IID label skew: each class is split in Dirichlet(`alpha`) proportions"},
      kind<partition::labels_per_node>{"labels_per_node",
                                       "non-IID: each node holds about `labels` classes"},
      kind<partition::quantity_skew>{
          "quantity_skew",
          "the same distribution on all nodes, with sizes in Dirichlet(`alpha`) proportions"},
      kind<partition::resampled>{
          "resampled",
          "each node samples `examples` with replacement, so nodes may outnumber examples"}));
  all.push_back(
      held_key({"data.partition.alpha", set_by::request, hold::on_resume, scope::training},
               real<double>({0, 1e6, true}),
               "The Dirichlet concentration. Smaller values give a more skewed split.", member,
               [](auto& p) -> decltype(&p.alpha) { return &p.alpha; }));
  all.push_back(
      held_key({"data.partition.labels", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, 1'000'000), "The number of classes per node.", member,
               [](auto& p) -> decltype(&p.labels) { return &p.labels; }));
  all.push_back(
      held_key({"data.partition.examples", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, count_max), "The number of examples that each node samples.",
               member, [](auto& p) -> decltype(&p.examples) { return &p.examples; }));
  all.push_back(
      held_key({"data.partition.classes", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(0, 1'000'000),
               "The number of classes that each node samples from. 0 means all.", member,
               [](auto& p) -> decltype(&p.classes) { return &p.classes; }));
}

}  // namespace

std::vector<key> data_keys() {
  std::vector<key> all;
  add_data(all);
  all.push_back(make_key({"data.name", set_by::request, hold::free, scope::training},
                         text(64, true),
                         "The sites' data set, in a file for a federation. To rehearse the file, "
                         "`starling run --data NAME=FOLDER` gives its place.",
                         [](auto& o) { return &o.data_name; }));
  add_partition(all);
  return all;
}

}  // namespace starling::deploy

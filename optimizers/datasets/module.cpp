#include "optimizers/core/data/digits.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/split.hpp"
#include "optimizers/datasets/array/idx.hpp"
#include "optimizers/datasets/array/npy.hpp"
#include "optimizers/datasets/array/npz.hpp"
#include "optimizers/datasets/columns/prepared_table.hpp"
#include "optimizers/datasets/dictionary/dictionary.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/picture/picture_folder.hpp"
#include "optimizers/datasets/schema/agree.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"
#include "optimizers/datasets/schema/own_examples.hpp"
#include "optimizers/datasets/text/sentences.hpp"
#include "optimizers/datasets/text/text_file.hpp"
#include "optimizers/datasets/text/tokenizer_export.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"
#include "optimizers/datasets/typed/site_tables.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

namespace {

struct loader {
  std::uint64_t seed;

  auto operator()(const starling::dataset::digits& o) const { return load_digits(o, seed); }
  auto operator()(const starling::dataset::idx& o) const { return load_idx(o); }
  auto operator()(const starling::dataset::csv& o) const { return load_table(o, seed); }
  auto operator()(const starling::dataset::npy& o) const { return load_npy(o, seed); }
  auto operator()(const starling::dataset::npz& o) const { return load_npz(o, seed); }
  auto operator()(const starling::dataset::pictures& o) const { return load_pictures(o, seed); }
  auto operator()(const starling::dataset::text& o) const { return load_text(o, seed); }
  auto operator()(const starling::dataset::sentences& o) const { return load_sentences(o, seed); }
};

/// The pictures or arrays of all members, read as if none saw another's.
messages::result<data_split, data_error> load_examples_of(const std::vector<member_table>& members,
                                                          const registry::data_options& data,
                                                          std::uint64_t swarm_seed,
                                                          bool split_by_file_name) {
  std::vector<own_examples> all;
  std::vector<member_schema> told;
  for (const auto& member : members) {
    const auto seed = split_seed(swarm_seed, member.path, split_by_file_name);
    auto read =
        read_own_examples(member.name, at_path(data, member.path), seed, split_by_file_name);
    if (!read) return messages::failure{read.error()};
    told.push_back(read->told);
    all.push_back(*std::move(read));
  }
  const auto joint = agree(told, starling::dataset::scaling::none);
  if (!joint) return messages::failure{data_error{.expected = joint.error()}};
  auto out = join_own_examples(std::move(all), *joint);
  for (std::size_t i = 0; i < members.size(); ++i) out.members[i].nodes = members[i].nodes;
  return out;
}

}  // namespace

void register_datasets(registry& into) {
  into.load_files = [](const registry::data_options& data, std::uint64_t seed) {
    return std::visit(loader{seed}, data);
  };
  into.load_sites = [](const std::vector<member_table>& sites, const registry::data_options& data,
                       std::uint64_t seed, bool by_name) {
    const auto* table = std::get_if<starling::dataset::csv>(&data);
    return table != nullptr ? load_member_tables(sites, *table, seed, by_name)
                            : load_examples_of(sites, data, seed, by_name);
  };
  into.fingerprint_of = [](const bpe_tokenizer& tokenizer) { return tokenizer.fingerprint(); };
  into.prepare_table = prepare_table;
  into.parse_dictionary = parse_dictionary;
  into.dictionary_text = [](const dictionary& variables) { return to_text(variables); };
  into.is_foreign_mapping = is_foreign_mapping;
  into.find_word = find_word;
  into.require_tokenizer = require_tokenizer;
  into.files_of = files_of;
}

}  // namespace starling::optimizers

#include "actors/knowledge/agent/memory_index.hpp"

#include <algorithm>
#include <cstring>

namespace starling::knowledge {

memory_index::memory_index(const replica& logs, memory_embedders embedders, bool tiers)
    : logs_(logs), embedders_(std::move(embedders)), vectors_(store_options(tiers)) {}

optimizers::vector_store::options memory_index::store_options(bool tiers) const {
  optimizers::vector_store::options options{.dimension = logs_.options().dimension};
  if (!tiers) return options;
  options.originals = [this](const optimizers::vector_key& key, std::span<float> into) {
    const auto original = searched_vector({key});
    if (!original || original->size() != into.size()) return false;
    std::ranges::copy(*original, into.begin());
    return true;
  };
  return options;
}

bool memory_index::is_supplied(const memory_id& id, const std::string& text) const {
  if (logs_.options().embedder != "hashing" || !logs_.has_own_embedder(id)) return false;
  const auto is_from = [&](const auto& embedder) {
    const auto vector = embedder->embed(text);
    return vector && memory_id_of(text, *vector) == id;
  };
  return !is_from(embedders_.stored) && !is_from(embedders_.searched);
}

messages::result<std::vector<float>, error> memory_index::searched_vector(
    const memory_id& id) const {
  const auto memory = logs_.memory(id);
  if (!memory || !embedders_.searched) return logs_.vector_of(id);
  const auto& text = memory->text;
  if (logs_.has_own_embedder(id) &&
      (embedders_.searched == embedders_.stored ||
       std::ranges::all_of(text, [](unsigned char byte) { return byte < 0x80; }) ||
       is_supplied(id, text)))
    return logs_.vector_of(id);

  const auto cache = logs_.options().embedder == "hashing" ? nullptr : logs_.options().store;
  std::vector<float> vector(logs_.options().dimension);
  const std::size_t size = vector.size() * sizeof(float);
  if (cache) {
    if (const auto kept = cache->read(record_kind::vector, id.bytes(), 0, size);
        kept && kept->size() == size) {
      std::memcpy(vector.data(), kept->data(), size);
      return vector;
    }
  }
  auto made = embedders_.searched->embed(embedders_.text_prefix + text);
  if (!made)
    return messages::failure{
        error{fault::invalid, "the memory " + messages::to_hex(id.bytes()) +
                                  " can be listed but not recalled: " + made.error()}};
  // If this fails, the next start embeds the text again.
  if (cache)
    static_cast<void>(cache->put(record_kind::vector, id.bytes(), std::as_bytes(std::span(*made))));
  return *std::move(made);
}

status memory_index::apply(const memory_change& change) {
  if (!change.added) {
    vectors_.remove(change.id.value, change.author.value);
    return {};
  }
  const auto vector = searched_vector(change.id);
  if (!vector) return vector.error();
  const auto added = vectors_.add(change.id.value, change.author.value, *vector);
  if (!added) return error{fault::invalid, added.error()};
  if (logs_.has_own_embedder(change.id) || logs_.options().embedder != "hashing") return {};
  return error{fault::wrong_dimension,
               "some memories have vectors of another embedder or dimension, so their hashed texts "
               "are searched instead"};
}

std::vector<recalled_memory> memory_index::recall(std::span<const float> vector, std::size_t count,
                                                  const recall_options& options) {
  if (count < 1 || count > recall_count_max) {
    throw agent_error(fault::invalid, "recall returns 1 to " + std::to_string(recall_count_max) +
                                          " memories, not " + std::to_string(count));
  }
  if (const auto problem = optimizers::check_vector(vector, vectors_.dimension())) {
    throw agent_error(
        vector.size() == vectors_.dimension() ? fault::invalid : fault::wrong_dimension, *problem);
  }
  optimizers::vector_query query{
      .count = count, .exact = options.exact, .per_author_max = options.per_author_max};
  for (const auto& author : options.authors) query.authors.push_back(author.value);
  std::optional<optimizers::vector_store> filtered;
  if (!options.where.empty()) {
    filtered.emplace(
        optimizers::vector_store::options{.dimension = vector.size(), .exact_max = SIZE_MAX});
    if (auto wrong = check(options.where)) throw agent_error(*wrong);
    for (const auto& one : logs_.memories({.authors = options.authors, .where = options.where})) {
      if (!vectors_.contains(one.id.value)) continue;
      const auto original = searched_vector(one.id);
      if (!original) throw agent_error(original.error());
      static_cast<void>(filtered->add(one.id.value, one.author.value, *original));
    }
  }
  const auto matches = (filtered ? *filtered : vectors_).search(vector, query);
  if (!matches) throw agent_error(fault::storage, matches.error());
  std::vector<recalled_memory> found;
  for (const auto& match : *matches) {
    for (auto& one :
         logs_.memories({.ids = {memory_id{match.key}}, .authors = {author_id{match.author}}})) {
      found.push_back({std::move(one.text), match.cosine, one.author, match.bits, match.exact,
                       one.id, one.time, std::move(one.metadata)});
    }
  }
  return found;
}

status memory_index::check_text_search(std::span<const recalled_memory> found) const {
  const auto supplied = [&](const auto& one) { return is_supplied(one.id, one.text); };
  if (std::ranges::none_of(found, supplied)) return {};
  const std::string cause =
      " memories were stored with vectors of their own, which a hashed text cannot be compared "
      "with; pass the query's vector from the same model";
  if (std::ranges::all_of(found, supplied) && std::ranges::all_of(logs_.memories({}), supplied))
    throw agent_error(fault::wrong_dimension, "the" + cause);
  return error{fault::wrong_dimension, "some" + cause};
}

}  // namespace starling::knowledge

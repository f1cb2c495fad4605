#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <functional>
#include <span>

#include "actors/core/swarm/prepare.hpp"
#include "deploy/experiments/bench/knowledge/knowledge_groups.hpp"
#include "optimizers/datasets/array/idx.hpp"
#include "optimizers/datasets/array/idx_folder.hpp"
#include "optimizers/vectors/code_products.hpp"
#include "optimizers/vectors/text/text_embedder.hpp"
#include "optimizers/vectors/vector_store.hpp"

namespace starling::deploy {

namespace {

constexpr std::size_t neighbours_asked = 10;
constexpr double search_recall_min = 0.99;

optimizers::vector_key key_of_image(std::size_t image) {
  optimizers::vector_key key{};
  std::memcpy(key.data(), &image, sizeof image);
  return key;
}

std::size_t image_of_key(const optimizers::vector_key& key) {
  std::size_t image = 0;
  std::memcpy(&image, key.data(), sizeof image);
  return image;
}

/// The first `count` images, each of length 1.
optimizers::dataset unit_images(const knowledge_case& c, std::size_t file, std::size_t count) {
  const auto files = optimizers::find_idx_files(c.data);
  if (!files) throw invalid_swarm("--data", to_string(files.error()));
  auto read = optimizers::read_idx((*files)[file], (*files)[file + 1]);
  if (!read) throw invalid_swarm("--data", to_string(read.error()));
  if (read->size() < count) {
    throw invalid_swarm("--data", "it has " + std::to_string(read->size()) + " images where " +
                                      std::to_string(count) + " are needed");
  }
  read->targets.resize(count);
  for (std::size_t i = 0; i < count; ++i) {
    const auto image = std::span(read->inputs).subspan(i * read->features, read->features);
    if (const auto why = optimizers::check_vector(image, image.size())) {
      throw invalid_swarm("--data", "image " + std::to_string(i) + ": " + *why);
    }
    const float norm =
        std::sqrt(optimizers::float_product(image.data(), image.data(), image.size()));
    for (float& pixel : image) pixel /= norm;
  }
  return *std::move(read);
}

/// Training images to store, test images to search for, and their true neighbours.
class image_search {
 public:
  image_search(const knowledge_case& c, std::size_t vectors)
      : stored_(unit_images(c, 0, vectors)), asked_(unit_images(c, 2, c.queries)) {
    if (stored_.features != asked_.features) {
      throw invalid_swarm("--data", "its training and test images differ in size");
    }
    nearest_.resize(c.queries, std::vector<neighbour>(neighbours_asked, {-2, 0}));
    constexpr std::size_t block = 64;  // stored images that stay in the cache
    for (std::size_t first = 0; first < vectors; first += block) {
      for (std::size_t query = 0; query < c.queries; ++query) {
        compare(query, first, std::min(first + block, vectors));
      }
    }
  }

  [[nodiscard]] const optimizers::dataset& stored() const { return stored_; }

  void fill(optimizers::vector_store& store) const {
    for (std::size_t i = 0; i < stored_.size(); ++i) {
      store.add(key_of_image(i), {}, stored_.input(i)).value();
    }
    store.complete_index();
  }

  /// Runs all queries, and returns the fraction of the true neighbours that they found.
  double recall(optimizers::vector_store& store, std::size_t candidates) const {
    std::ptrdiff_t found = 0;
    for (std::size_t query = 0; query < asked_.size(); ++query) {
      const auto matches =
          store.search(asked_.input(query), {.count = neighbours_asked, .candidates = candidates});
      for (const auto& match : *matches) {
        found += std::ranges::count(nearest_[query], image_of_key(match.key), &neighbour::second);
      }
    }
    return static_cast<double>(found) / static_cast<double>(neighbours_asked * asked_.size());
  }

 private:
  using neighbour = std::pair<float, std::size_t>;

  void compare(std::size_t query, std::size_t first, std::size_t end) {
    auto& best = nearest_[query];
    for (std::size_t i = first; i < end; ++i) {
      const float cosine = optimizers::float_product(asked_.input(query).data(),
                                                     stored_.input(i).data(), stored_.features);
      if (cosine <= best.back().first) continue;
      best.back() = {cosine, i};
      std::sort(best.begin(), best.end(), std::greater<>());
    }
  }

  optimizers::dataset stored_;
  optimizers::dataset asked_;
  std::vector<std::vector<neighbour>> nearest_;
};

template <class Work>
double thread_seconds_of(Work work) {
  const double start = thread_cpu_seconds();
  work();
  return thread_cpu_seconds() - start;
}

}  // namespace

std::vector<measurement> bench_vector_search(const knowledge_case& c, peer_libraries& peers) {
  const image_search task(c, c.vectors);
  const auto vectors = static_cast<double>(c.vectors);
  optimizers::vector_store store({.dimension = task.stored().features, .exact_max = 0});
  auto inserts = knowledge_row("insert", "inserts/s", {{"vectors", vectors}});
  inserts.values = {vectors / thread_seconds_of([&] { task.fill(store); })};

  // The peers try the same values of ef.
  std::size_t candidates = neighbours_asked;
  double recall = task.recall(store, candidates);
  while (recall < search_recall_min && candidates < c.vectors) {
    candidates += candidates / 10;
    recall = task.recall(store, candidates);
  }
  const auto queries = knowledge_row(
      "search", "queries/s",
      {{"vectors", vectors}, {"ef", static_cast<double>(candidates)}, {"recall", recall}});

  const std::array<std::string, 2> libraries{"hnswlib", "faiss"};
  const std::size_t compared = peers ? libraries.size() : 1;
  std::vector<measurement> rows(compared, inserts);
  rows.resize(2 * compared, queries);
  for (std::size_t i = 0; i < compared; ++i) {
    peers.compare(rows[i], {"insert", libraries[i], c.data, std::to_string(c.vectors),
                            std::to_string(c.queries)});
  }
  for (std::size_t run = 0; run < c.repetitions; ++run) {
    const double seconds = thread_seconds_of([&] { task.recall(store, candidates); });
    for (std::size_t i = 0; i < compared; ++i) {
      rows[compared + i].values.push_back(static_cast<double>(c.queries) / seconds);
      peers.compare(rows[compared + i], {"search", libraries[i]});
    }
  }
  return rows;
}

std::vector<measurement> bench_vector_tiers(const knowledge_case& c, peer_libraries& /*peers*/) {
  const image_search task(c, std::min<std::size_t>(c.vectors, 10'000));
  const auto& images = task.stored();
  optimizers::vector_store store(
      {.dimension = images.features, .originals = [&](const auto& key, std::span<float> vector) {
         std::ranges::copy(images.input(image_of_key(key)), vector.begin());
         return true;
       }});
  task.fill(store);
  const auto stats = store.stats();
  std::vector<std::pair<std::string, double>> sizes{
      {"vectors", static_cast<double>(stats.entries)}};
  const std::array<const char*, 5> names{"bits_32", "bits_16", "bits_8", "bits_4", "bits_1"};
  for (std::size_t i = 0; i < names.size(); ++i) {
    sizes.emplace_back(names[i], static_cast<double>(stats.tiers[i]));
  }
  auto recall = knowledge_row("tiers", "recall@10", sizes);
  recall.values = {task.recall(store, optimizers::vector_query().candidates)};
  auto bytes = knowledge_row("tiers", "bytes per vector", sizes);
  bytes.values = {static_cast<double>(stats.vector_bytes) / static_cast<double>(stats.entries)};
  bytes.limit_what = "float32, computed";
  bytes.limit_value = static_cast<double>(images.features * sizeof(float));
  return {recall, bytes};
}

std::vector<measurement> bench_embedding(const knowledge_case& c, peer_libraries& peers) {
  const auto embedder = optimizers::load_text_embedder({.model = c.model});
  if (!embedder) throw invalid_swarm("--model", embedder.error());
  // 30 tokens in BERT's vocabulary, between [CLS] and [SEP].
  const std::string text =
      "The east door of the north hall sticks in cold weather, so the night shift now uses the "
      "gate behind the kitchen until someone can repair it properly.";
  auto row = knowledge_row("embed", "ms per text", {});
  constexpr int texts = 10;
  for (std::size_t run = 0; run < c.repetitions; ++run) {
    const double seconds = thread_seconds_of([&] {
      for (int i = 0; i < texts; ++i) {
        const auto vector = (*embedder)->embed(text);
        if (!vector) throw invalid_swarm("--model", vector.error());
      }
    });
    row.values.push_back(1000 * seconds / texts);
    peers.compare(row, {"embed", c.model, text});
  }
  return {row};
}

}  // namespace starling::deploy

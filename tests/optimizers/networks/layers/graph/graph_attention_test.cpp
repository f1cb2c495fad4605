#include "optimizers/networks/layers/graph/graph_attention.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "optimizers/networks/layers/graph/graph_pooling.hpp"
#include "optimizers/networks/layers/graph/graph_vertices.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("a vertex takes from itself and its neighbours, by the softmax of their scores") {
  // Vertex 0 hears 1; W = 2, a = 0.5, b = 1, bias 10.
  const auto out = outputs_of(graph_attention({1, 1}, {3, 4, 1}), {2, 0.5F, 1, 10},
                              {0, 1, 0, 1, 0, 0, 0, -2, 0, 0, 0, 7});
  const double own = std::exp(1 + 2), other = std::exp(0.2 * (1 - 4));
  CHECK(out[3] == doctest::Approx(10 + (2 * own - 4 * other) / (own + other)));
  CHECK(out[1] == 1);
  CHECK(out[7] == 6);
  CHECK(out[11] == 24);
}

TEST_CASE("the mean of a graph leaves out the rows that fill it up") {
  CHECK(outputs_of(graph_pooling({3, 4, 1}), {}, {0, 1, 0, 1, 0, 1, 0, 5, 0, 0, 0, 99}) ==
        std::vector<float>{3});
}

TEST_CASE("graph_vertices drops the adjacency and keeps each vertex's features") {
  CHECK(outputs_of(graph_vertices({2, 4, 1}), {}, {0, 1, 5, 6, 1, 0, 7, 8}) ==
        std::vector<float>{5, 6, 7, 8});
  CHECK(gradient_error(graph_vertices({5, 8, 1}), {5, 8, 1}) < 0.02);
}

TEST_CASE("the ways back of graph layers agree with central differences") {
  const layer_shape graphs{5, 8, 1};
  // With about one seed in twelve a difference reaches across the LeakyReLU's bend.
  for (const std::uint64_t seed : {2U, 3U, 4U}) {
    CHECK(gradient_error(graph_attention({4, 1}, graphs), graphs, seed) < 0.001);
  }
  CHECK(gradient_error(graph_attention({6, 3}, graphs), graphs) < 0.02);
  CHECK(gradient_error(graph_pooling(graphs), graphs) < 0.02);
}

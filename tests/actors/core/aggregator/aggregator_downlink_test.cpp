#include <map>

#include "actors/core/checkpoint/archive.hpp"
#include "tests/actors/core/aggregator/vector_swarm.hpp"

namespace aggregator_downlink_test {

using namespace vector_swarm;

constexpr std::uint64_t rounds = 8;

vector_tree compressed(const topology::options& graph, std::size_t nodes) {
  vector_tree tree(graph, nodes, rounds, 2048);
  tree.plan->downlink = messages::parse_chain("top_k:0.2+int4").value();
  return tree;
}

std::size_t whole_models_sent(const small_swarm::swarm& all) {
  return static_cast<std::size_t>(std::ranges::count_if(all.sent, [](const letter& l) {
    const auto* call = std::get_if<messages::start_round>(&l.what);
    return call != nullptr && !call->model.empty() &&
           call->model.precision() == messages::precision::float32;
  }));
}

void check_all_had_the_model_of_the_root(const vector_tree& tree, const small_swarm::swarm& all) {
  std::map<round_number, tensor> models;
  for (const auto& report : all.reports_of(tree.root())) models[report.round] = report.model;
  REQUIRE(models.size() == rounds);
  CHECK(tree.adopted->size() >= rounds);
  for (const auto& one : *tree.adopted) CHECK(one.model == models.at(one.round));
}

TEST_CASE("the leaves of a star or a hierarchy get the root's bits from changes alone") {
  for (const auto& graph :
       {topology::options(topology::star{}), topology::options(topology::hierarchical{2})}) {
    for (const double sample : {1.0, 0.5}) {
      const auto tree = compressed(graph, 6);
      tree.plan->options.rounds.sample = sample;
      small_swarm::swarm all(tree.plan, shuffled(3));
      all.start();
      REQUIRE(all.run());
      check_all_had_the_model_of_the_root(tree, all);
      CHECK(whole_models_sent(all) == 0);
      CHECK(count_sent<messages::model_request>(all) == 0);
      CHECK(std::ranges::count(*tree.adopted, round_number{rounds}, &adoption::round) == 6);
    }
  }
}

TEST_CASE("lost calls and updates cost no whole model") {
  const auto tree = compressed(topology::star{}, 5);
  tree.plan->options.rounds.quorum = 0.6;
  small_swarm::swarm all(tree.plan, shuffled(4));
  all.lose = [random = messages::random_source(5)](const letter&) mutable {
    return random.below(4) == 0;
  };
  all.start();
  REQUIRE(all.run());
  check_all_had_the_model_of_the_root(tree, all);
  CHECK(whole_models_sent(all) == 0);
}

TEST_CASE("a member that has restarted requests the model, and the result does not change") {
  const auto plain = compressed(topology::hierarchical{2}, 4);
  small_swarm::swarm undisturbed(plain.plan);
  undisturbed.start();
  REQUIRE(undisturbed.run());
  for (const std::uint32_t member : {0U, 4U}) {  // a leaf, and its parent
    const auto tree = compressed(topology::hierarchical{2}, 4);
    small_swarm::swarm all(tree.plan);
    all.start();
    REQUIRE(all.run([&] { return all.closed(tree.root(), 4); }));
    all.restart(member, 1);
    REQUIRE(all.run());
    check_all_had_the_model_of_the_root(tree, all);
    CHECK(count_sent<messages::model_request>(all) == 1);
    CHECK(all.reports_of(tree.root()).back().model ==
          undisturbed.reports_of(tree.root()).back().model);
  }
}

TEST_CASE("a leaf that restarts before the final model requests that too") {
  const auto tree = compressed(topology::star{}, 2);
  small_swarm::swarm all(tree.plan);
  all.start();
  REQUIRE(all.run([&] { return all.closed(tree.root(), rounds); }));
  all.restart(0, 1);
  REQUIRE(all.run());
  check_all_had_the_model_of_the_root(tree, all);
  CHECK(std::ranges::count(*tree.adopted, round_number{rounds}, &adoption::round) == 2);
}

TEST_CASE("a root with a downlink resumes from the snapshot of a root without one") {
  const auto tree = compressed(topology::star{}, 1);
  const vector_tree older(topology::star{}, 1, rounds, 2048);
  const auto model = random_vector(2048, 9);
  actors::aggregator before({1}, older.plan);
  effects out;
  before.start({}, out);
  before.hear({{0}, {1}, messages::model_update{{1}, {0}, {1}, 0, model}}, {}, out);
  actors::archive writing;
  writing(actors::aggregator::saved_fields(before));
  const auto bytes = writing.take();
  actors::aggregator after({1}, tree.plan);
  actors::archive reading(bytes);
  reading(after);
  REQUIRE(reading.complete());
  out.clear();
  after.wake({}, out);
  CHECK(all_of<messages::start_round>(out.letters).at(0).model == model);
}

}  // namespace aggregator_downlink_test

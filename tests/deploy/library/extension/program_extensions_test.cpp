#include "actors/program/components/registry.hpp"
#include "actors/program/roles/roles.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "tests/support/program_parts.hpp"

using namespace starling::programs;
using namespace starling::programs::testing;

namespace {

struct first_site final : peer_selector {
  static constexpr const char* type_name = "first_site";
  using peer_selector::peer_selector;

  std::vector<std::size_t> view() override { return {0}; }
};

}  // namespace

TEST_CASE("extensions add a component and an operator to programs") {
  const operator_type echo{
      .domain = "acme",
      .name = "Echo",
      .infer = [](const typed_call& call) { return std::vector{call.input(0)}; },
      .compute =
          [](const starling::optimizers::onnx_call& call) { return std::vector{call.at(0)}; }};
  starling::extensions()
      .component(component_type_of<first_site>())
      .program_operator(echo)
      .install();

  const auto file = compiled(
      [](graph& g) { g.output("view", g.record("acme", "Echo", {peers_slot(g, "p").view()})[0]); },
      {{role::peers, "p", "first_site"}});
  CHECK(output_of(must_run(file, logistic_sites(2)), "view") == std::vector<double>{1, 0});
}

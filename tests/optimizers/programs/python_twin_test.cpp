// tests/python/numpy/program_recorder_test.py makes the same calls, and reads the hash from here.

#include <doctest/doctest.h>

#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/recorder/control.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/recorder/slots.hpp"

using namespace starling::programs;

TEST_CASE("the C++ recorder gives the graph that the Python recorder gives") {
  // One call per statement, because C++ leaves the order of arguments open.
  const module weights("weights", [](graph&, const values& given) {
    const auto rest = 1 - given[0];
    return values{given[0] * rest};
  });
  const module twin("twin", [&weights](graph& g) {
    const auto table = g.data("patients");
    const auto x = table.design({"age"});
    const auto y = cast(table.category("died", {"no", "yes"}));
    const auto beta = g.repeat(25, g.zeros({2}), [&](const value& last) {
      const auto p = sigmoid(matmul(x, g.broadcast(last)));
      const auto hessian = g.sum("hessian", cross(x, x * g.call(weights, {p})[0]));
      const auto step = solve(hessian, g.sum("gradient", cross(x, y - p)));
      const auto done = max(abs(step)) < 1e-9;
      return until(done, last + step);
    });
    g.output("beta", control::after(beta, std::chrono::milliseconds(250)));
    g.output("chosen", peers_slot(g, "peers").sample(2));
  });
  CHECK(graph_hash(read_program(twin.build())) ==
        "8b5fd89bc7249b77f9ebb75b721086ab9bed1f19c776e09d59f71bd851feffb9");
}

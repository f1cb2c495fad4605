// A federated program with the operator of huber.cpp and the protocol of token_ring.cpp: a mean
// that withstands outliers, which starts when a token has visited every site.

#include <cmath>
#include <iostream>

#include <starling/programs.hpp>

using namespace starling::programs;

namespace {

void record_robust_mean(graph& g) {
  const protocol_slot ring(g, "ring", centre);
  const tensor_type count{element::int64, {1}};
  ring.call("Start", {});
  const auto hops = ring.call("Hops", {}, {count})[0];
  g.output("hops", hops);
  g.output("position", protocol_slot(g, "ring", all_sites).call("Hops", {}, {count})[0]);

  const auto table = g.data("table");
  const auto x = table.column("x");
  const auto rows = g.sum("rows", total(table.ones()));
  g.output("mean", g.repeat(200, control::gate(g.scalar(0), hops), [&](const value& mean) {
    const auto influence = g.record("example", "Huber", {x - g.broadcast(mean)})[0];
    const auto step = g.sum("influence", total(influence)) / rows;
    return until(abs(step) < 1e-10, mean + step);
  }));
}

int fail(const std::string& why) {
  std::cerr << why << '\n';
  return 1;
}

}  // namespace

int main() {
  const auto broken =
      check_contract(*find_component(role::protocol, "token_ring"), {.calls = {{"Start"}}});
  if (!broken.empty()) return fail(broken[0]);

  const auto file = compiler()
                        .bind_data<csv_table>("table")
                        .bind(role::protocol, "ring", "token_ring")
                        .compile(module("robust_mean", record_robust_mean).build());
  if (!file) return fail(file.error().what());

  std::vector<local_site> sites;
  for (const char* name : {"north", "south", "west"}) {
    const std::vector<double> x{9.6, 9.8, 10, 10, 10.2, 10.4, 1000};
    sites.push_back({name,
                     {.table = *starling::optimizers::column_table::from_columns(name, {{"x", x}}),
                      .policy = {.components = {"token_ring"}}}});
  }
  const auto run = run_locally(*file, sites);
  if (!run) return fail(run.error().place + ": " + run.error().message);

  const double mean = values_of(run->outputs.at("mean"))[0];
  const double hops = values_of(run->outputs.at("hops"))[0];
  std::cout << "the token visited " << hops << " sites; the robust mean is " << mean << '\n';
  // At each site, six residuals balance one that is clipped.
  return hops == 3 && std::abs(mean - (10 + 1.345 / 6)) < 1e-8 ? 0 : 1;
}

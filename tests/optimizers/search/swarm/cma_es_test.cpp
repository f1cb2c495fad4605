#include "optimizers/search/swarm/cma_es.hpp"

#include <algorithm>
#include <numeric>

#include "optimizers/search/swarm/covariance_eigen.hpp"
#include "tests/optimizers/search/swarm/population_laws.hpp"

using namespace evolution;
using options = starling::strategy::cma_es;
using starling::messages::random_source;
using starling::messages::substream;

namespace {

std::unique_ptr<cma_es> make(const population_task& t) {
  return std::make_unique<cma_es>(t, options{});
}

using matrix = std::vector<values>;

/// The tutorial's algorithm (figure 6, with the active weights of table 1), as it is written there:
/// whole matrices, C^-1/2 and all. Only for points that do not leave the box.
struct by_the_tutorial {
  std::size_t n, lambda;
  function f;
  std::vector<random_source> random;
  double sigma;
  values m, pc, ps;
  matrix c, b, root, points;
  int g = 0, decomposed = 0;

  by_the_tutorial(function what, std::size_t d, std::size_t samples, double low, double high)
      : n(d), lambda(samples), f(std::move(what)), sigma(0.3 * (high - low)), m(d), pc(d), ps(d) {
    for (std::size_t i = 0; i < samples; ++i) random.emplace_back(substream(1, "particle", 0, i));
    for (double& x : m) x = random[0].uniform(low, high);
    c = matrix(n, values(n));
    for (std::size_t j = 0; j < n; ++j) c[j][j] = 1;
    b = root = c;
  }

  values apply(double power, const values& v, bool all) {  // B D^power (Bᵀ) v
    values u(n), w(n);
    for (std::size_t k = 0; k < n; ++k) {
      if (!all) u[k] = v[k];
      for (std::size_t j = 0; all && j < n; ++j) u[k] += b[j][k] * v[j];
      u[k] *= std::pow(root[k][k], power);
    }
    for (std::size_t j = 0; j < n; ++j) {
      for (std::size_t k = 0; k < n; ++k) w[j] += b[j][k] * u[k];
    }
    return w;
  }

  void generation() {
    std::vector<std::pair<double, values>> y;
    points.clear();
    for (std::size_t i = 0; i < lambda; ++i) {
      values z(n);
      for (double& x : z) x = random[i].normal();
      z = apply(1, z, false);
      values x = m;
      for (std::size_t j = 0; j < n; ++j) x[j] += sigma * z[j];
      y.emplace_back(f(x), z);
      points.push_back(x);
    }
    std::ranges::sort(y);
    update(y);
    ++g;
  }

  void update(const std::vector<std::pair<double, values>>& y) {
    const auto N = static_cast<double>(n), L = static_cast<double>(lambda);
    values w(lambda);
    double up = 0, up2 = 0, down = 0, down2 = 0;
    for (std::size_t i = 0; i < lambda; ++i) {
      w[i] = std::log((L + 1) / 2) - std::log(static_cast<double>(i + 1));
      (i < lambda / 2 ? up : down) += w[i];
      (i < lambda / 2 ? up2 : down2) += w[i] * w[i];
    }
    const double mu = up * up / up2, mu_minus = down * down / down2;
    const double c1 = 2 / (std::pow(N + 1.3, 2) + mu);
    const double cmu = std::min(1 - c1, 2 * (0.25 + mu + 1 / mu - 2) / (std::pow(N + 2, 2) + mu));
    const double cs = (mu + 2) / (N + mu + 5), cc = (4 + mu / N) / (N + 4 + 2 * mu / N);
    const double ds = 1 + 2 * std::max(0.0, std::sqrt((mu - 1) / (N + 1)) - 1) + cs;
    const double chi = std::sqrt(N) * (1 - 1 / (4 * N) + 1 / (21 * N * N));
    const double minus =
        std::min({1 + c1 / cmu, 1 + 2 * mu_minus / (mu + 2), (1 - c1 - cmu) / (N * cmu)});
    for (double& x : w) x *= x >= 0 ? 1 / up : minus / -down;

    values mean_step(n);
    for (std::size_t i = 0; i < lambda / 2; ++i) {
      for (std::size_t j = 0; j < n; ++j) mean_step[j] += w[i] * y[i].second[j];
    }
    const values white = apply(-1, mean_step, true);
    for (std::size_t j = 0; j < n; ++j) {
      m[j] += sigma * mean_step[j];
      ps[j] = (1 - cs) * ps[j] + std::sqrt(cs * (2 - cs) * mu) * white[j];
    }
    const double length = std::sqrt(sphere(ps));
    const double h =
        length / std::sqrt(1 - std::pow(1 - cs, 2 * (g + 1))) < (1.4 + 2 / (N + 1)) * chi ? 1 : 0;
    for (std::size_t j = 0; j < n; ++j) {
      pc[j] = (1 - cc) * pc[j] + h * std::sqrt(cc * (2 - cc) * mu) * mean_step[j];
    }
    const matrix old = c;
    for (std::size_t i = 0; i < n; ++i) {
      for (std::size_t j = 0; j < n; ++j) {
        c[i][j] = (1 + c1 * (1 - h) * cc * (2 - cc) - c1 -
                   cmu * std::accumulate(w.begin(), w.end(), 0.0)) *
                      old[i][j] +
                  c1 * pc[i] * pc[j];
        for (std::size_t k = 0; k < lambda; ++k) {
          const values& s = y[k].second;
          const double fit = w[k] < 0 ? N / sphere(apply(-1, s, true)) : 1;
          c[i][j] += cmu * w[k] * fit * s[i] * s[j];
        }
      }
    }
    sigma *= std::exp(std::min(1.0, cs / ds * (length / chi - 1)));  // the limit: Hansen 2011
    if (g + 1 - decomposed > 1 / ((c1 + cmu) * N * 10)) decompose();
  }

  void decompose() {
    decomposed = g + 1;
    values whole, vectors(n * n), squares(n);
    for (const auto& r : c) whole.insert(whole.end(), r.begin(), r.end());
    REQUIRE(symmetric_eigen(whole, vectors, squares));
    for (std::size_t i = 0; i < n * n; ++i) b[i / n][i % n] = vectors[i];
    for (std::size_t i = 0; i < n; ++i) root[i][i] = std::sqrt(squares[i]);
  }
};

/// f after turning by a fixed matrix that mixes all coordinates: I - 2 v vᵀ twice.
function turned(function f, std::size_t d) {
  return [f = std::move(f), d](std::span<const double> p) {
    values x(p.begin(), p.end());
    for (const double slope : {1.0, -0.3}) {
      values v(d);
      for (std::size_t j = 0; j < d; ++j) v[j] = 1 + slope * static_cast<double>(j);
      const double along = std::inner_product(v.begin(), v.end(), x.begin(), 0.0) / sphere(v);
      for (std::size_t j = 0; j < d; ++j) x[j] -= 2 * along * v[j];
    }
    return f(x);
  };
}

}  // namespace

TEST_CASE("generations of CMA-ES are those of the tutorial") {
  for (const std::size_t d : {1U, 2U, 5U}) {
    // All around the mean at the start, so that no point leaves the box.
    by_the_tutorial expected(nullptr, d, 8, -1e3, 1e3);
    expected.sigma = 1e-3 * 2e3;
    const auto f = [m = expected.m](std::span<const double> p) {
      double sum = 0;
      for (std::size_t j = 0; j < p.size(); ++j) {
        sum += std::pow(10.0, j) * std::pow(p[j] - m[j] - 5, 2);
      }
      return sum;
    };
    expected.f = f;
    cma_es p(task(over(f, d, -1e3, 1e3), 8), options{.step = 1e-3});
    for (int g = 0; g < 20; ++g) {
      expected.generation();
      p.advance();
      const auto got = all_positions(p, 8, d);
      for (std::size_t k = 0; k < got.size(); ++k) {
        CHECK(got[k] == doctest::Approx(expected.points[k / d][k % d]).epsilon(1e-9));
      }
    }
    CHECK(p.evaluations() == 160);
  }
}

TEST_CASE("the weights of CMA-ES are those of its table 1") {
  for (const std::size_t samples : {2U, 3U, 10U, 101U}) {
    const cma_parameters p(10, samples);
    CHECK(p.parents == samples / 2);
    CHECK(std::ranges::is_sorted(p.weights, std::greater<>{}));
    CHECK(std::accumulate(p.weights.begin(), p.weights.begin() + static_cast<long>(p.parents),
                          0.0) == doctest::Approx(1).epsilon(1e-12));
    CHECK(p.effective >= 1);
    CHECK(p.effective <= static_cast<double>(p.parents) * (1 + 1e-12));
    double all = 0;
    for (const double w : p.weights) all += w;
    CHECK(p.rank_one + p.rank_mu * std::max(all, 0.0) <= 1);
  }
}

TEST_CASE("CMA-ES keeps the laws of populations") {
  check_same_seed_same_bits(make);
  check_goes_on_from_a_saved_state(make, 100, 200);
  check_goes_on_from_a_saved_state(make, 6000, 3000);  // after it began anew
  check_stays_in_the_box(make);
  check_not_a_number_is_never_best(make);
  check_what_is_told_was_evaluated_here(make);
  check_hearing_helps(make, 1500);
}

TEST_CASE("CMA-ES gets below 1e-10 on Rosenbrock in ten dimensions, from every seed") {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    const auto p = make(task(over(rosenbrock, 10, -30, 30), 0, seed));
    CHECK(evaluations_to(*p, 1e-10, 40'000) < 40'000);
  }
}

TEST_CASE("CMA-ES moves with the objective: f(x - s) from x + s") {
  const auto moved = [](std::span<const double> p) {
    return rosenbrock(values{p[0] - 7, p[1] - 7, p[2] - 7});
  };
  const auto a = make(task(over(rosenbrock, 3, -5, 5), 0));
  const auto b = make(task(over(moved, 3, 2, 12), 0));
  for (int i = 0; i < 40; ++i) {
    a->advance();
    b->advance();
  }
  const auto x = all_positions(*a, room, 3);
  const auto y = all_positions(*b, room, 3);
  // Rounding of 2^-53 · 12 in each step, grown by what selection and adaptation make of it.
  for (std::size_t k = 0; k < x.size(); ++k) CHECK(std::abs(x[k] + 7 - y[k]) < 1e-8);
}

TEST_CASE("CMA-ES heeds the order of values alone") {
  const auto a = make(task(over(ellipsoid, 4, -5, 5), 0));
  const auto b = make(task(over([](auto p) { return std::sqrt(ellipsoid(p)); }, 4, -5, 5), 0));
  for (int i = 0; i < 60; ++i) {
    a->advance();
    b->advance();
  }
  CHECK(all_positions(*a, room, 4) == all_positions(*b, room, 4));
}

TEST_CASE("turning the objective does not make it harder for CMA-ES") {
  std::uint64_t straight = 0, oblique = 0;
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    for (const bool turn : {false, true}) {
      const auto f = turn ? turned(ellipsoid, 8) : function(ellipsoid);
      const auto p = make(task(over(f, 8, -5, 5), 0, seed));
      const auto used = evaluations_to(*p, 1e-8, 40'000);
      CHECK(used < 40'000);
      (turn ? oblique : straight) += used;
    }
  }
  // The deviation of one run is about 5 %, of a mean of eight 2 %.
  CHECK(static_cast<double>(oblique) ==
        doctest::Approx(static_cast<double>(straight)).epsilon(0.1));
}

TEST_CASE("a distribution that is stuck begins anew with twice the samples") {
  cma_es p(task(over(rastrigin, 10, -5.12, 5.12), 0), {});
  CHECK(p.samples() == 10);
  std::vector<std::size_t> seen;
  while (p.evaluations() < 40'000) {
    p.advance();
    if (seen.empty() || seen.back() != p.samples()) seen.push_back(p.samples());
  }
  CHECK(seen.size() >= 3);
  for (std::size_t k = 0; k < seen.size(); ++k) CHECK(seen[k] == 10U << k);
}

TEST_CASE("a flat objective and one that is never a number are begun anew, not divided by") {
  for (const double value : {3.0, std::numeric_limits<double>::quiet_NaN()}) {
    cma_es p(task(over([=](auto) { return value; }, 3, -5, 5), 4), {});
    spend(p, 4000);
    CHECK(p.samples() > 4);
    for (const double x : all_positions(p, room, 3)) CHECK(std::isfinite(x));
  }
}

TEST_CASE("a neighbour's better point is evaluated once, as the last sample") {
  cma_es p(task(over(sphere, 3, -5, 5), 6), {});
  p.advance();
  p.hear(std::vector{news({0.01, 0, 0}, sphere(values{0.01, 0, 0})), news({4, 4, 4}, 48)});
  p.advance();
  CHECK(p.evaluations() == 12);
  const auto last = [&p] {
    const auto all = all_positions(p, 6, 3);
    return values(all.end() - 3, all.end());
  };
  CHECK(last() == values{0.01, 0, 0});
  CHECK(point_of(p.told()) == values{0.01, 0, 0});
  p.advance();
  CHECK(last() != values{0.01, 0, 0});
  // Who claims too much is believed once: it is not evaluated again and again.
  p.hear(std::vector{news({3, 3, 3}, -1)});
  p.advance();
  CHECK(last() == values{3, 3, 3});
  p.advance();
  CHECK(last() != values{3, 3, 3});
}

TEST_CASE("one dimension, one particle and a long thin box are enough for CMA-ES") {
  cma_es one(task(over(sphere, 1, -5, 5), 1), {});
  spend(one, 2000);
  CHECK(one.best().value < 1e-6);
  const search_space thin{{-1, -1000}, {1, 1000}};
  cma_es p(task(std::make_shared<any_objective>(sphere, thin), 0), {});
  CHECK(evaluations_to(p, 1e-10, 4000) < 4000);
}

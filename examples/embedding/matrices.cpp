// Fits a plane to examples in Armadillo matrices, and reads the model as matrices. Then it leaves
// the scaling, the split and the model to Starling.
//
// Run:    ./matrices
// Prints: the weights. Status 0 when they are those of the plane.

#include <iostream>

#include <starling/armadillo.hpp>
#include <starling/starling.hpp>

int main() {
  using namespace starling;
  arma::arma_rng::set_seed(1);
  const arma::mat inputs(2, 400, arma::fill::randn);  // a column for each example
  const arma::rowvec targets = 2 * inputs.row(0) - 3 * inputs.row(1) + 1;
  const auto data = to_dataset(inputs, targets, 0);

  const auto result = swarm_builder()
                          .nodes(4)
                          .build()
                          .train(model::linear{}, strategy::sgd{.learning_rate = 0.1F},
                                 optimizers::data_split{data, data})
                          .max_rounds(50)
                          .run();

  const arma::fvec all = as_vector(result.model);
  const arma::fmat weights = as_matrix(result.model, {.name = "weight", .shape = {1, 2}});
  const arma::mat history = history_matrix(result);
  std::cout << "weights " << weights(0, 0) << " and " << weights(1, 0) << ", bias " << all(2)
            << ", loss " << history(49, 1) << '\n';

  const arma::mat millimetres = 1000 * inputs + 5000;
  const auto fitted = swarm_builder().build().fit(to_table(millimetres, targets)).run();
  std::cout << "error on the test rows " << fitted.held_out->rmse << '\n';
  if (!fitted.diagnosis.empty() || fitted.held_out->rmse > 0.2) return 1;

  const bool views = all.memptr() == result.model.values().data() &&
                     weights.memptr() == all.memptr() &&
                     as_matrix(*data).memptr() == data->inputs.data();
  const bool right = arma::approx_equal(all, arma::fvec{2, -3, 1}, "absdiff", 0.01F);
  return views && right && to_tensor(all) == result.model && history(49, 1) == result.loss ? 0 : 1;
}

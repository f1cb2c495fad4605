// Accuracy hides what a model does to rare classes. The program's own metric, the F1 score in the
// mean over the classes, is computed after each round and stands in results, report and metrics.
//
// Run:    ./12_own_metrics
// Prints: accuracy and macro F1. Status 0 when both are above 70 %.

#include <iostream>
#include <map>
#include <string>
#include <vector>

#include <starling/starling.hpp>

using namespace starling;

namespace {

std::map<std::string, double> macro_f1(const actors::judged_model& m) {
  const auto& test = *m.held_out;
  const auto said = dynamic_cast<const optimizers::predictor&>(*m.learned)
                        .predict(m.parameters.values(), {test.inputs, test.targets});
  std::vector<double> right(test.classes);
  std::vector<double> either(test.classes);  // examples of a class, and those taken for it
  for (std::size_t i = 0; i < said.size(); ++i) {
    const auto truth = static_cast<std::size_t>(test.targets[i]);
    const auto answer = static_cast<std::size_t>(said[i]);
    ++either[truth];
    ++either[answer];
    if (truth == answer) ++right[truth];
  }
  double sum = 0;
  for (std::size_t c = 0; c < test.classes; ++c) {
    sum += either[c] > 0 ? 2 * right[c] / either[c] : 0;
  }
  return {{"macro F1", sum / static_cast<double>(test.classes)}};
}

}  // namespace

int main() {
  const auto result = swarm_builder()
                          .nodes(5)
                          .topology(topology::ring{})
                          .build()
                          .train(model::softmax{}, strategy::sgd{.learning_rate = 0.1F},
                                 dataset::digits{.samples = 2000, .side = 14})
                          .max_rounds(40)
                          .own_metrics(macro_f1)
                          .virtual_time()
                          .run();
  const double f1 = result.metrics.at("macro F1");
  std::cout << "accuracy " << result.accuracy << ", macro F1 " << f1 << '\n';
  return result.accuracy > 0.7 && f1 > 0.7 ? 0 : 1;
}

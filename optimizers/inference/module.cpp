#include "optimizers/inference/model_loader.hpp"
#include "optimizers/networks/pretrained/pretrained_model.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

void register_inference(registry& into) {
  into.resolve_pretrained = resolve_pretrained;
  into.misfit_of_pretrained = misfit_of_pretrained;
  into.with_model_tokenizer = with_model_tokenizer;
  into.adopt_start_folder = adopt_start_folder;
  into.read_parameters = read_parameters;
}

}  // namespace starling::optimizers

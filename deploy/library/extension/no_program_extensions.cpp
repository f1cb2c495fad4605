#include <stdexcept>

#include "deploy/library/extension/extensions.hpp"

namespace starling {

extensions& extensions::component(const programs::component_type& /*type*/) {
  throw std::invalid_argument("components need a build with the option STARLING_ONNX");
}

extensions& extensions::program_operator(const programs::operator_type& /*type*/) {
  throw std::invalid_argument("operators of programs need a build with the option STARLING_ONNX");
}

}  // namespace starling

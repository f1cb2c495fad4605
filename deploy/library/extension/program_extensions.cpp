#include "actors/program/components/registry.hpp"
#include "deploy/library/extension/extensions.hpp"

namespace starling {

extensions& extensions::component(const programs::component_type& type) {
  registrations_.emplace_back([type] { programs::register_component(type); });
  return *this;
}

extensions& extensions::program_operator(const programs::operator_type& type) {
  registrations_.emplace_back([type] { programs::register_operator(type); });
  return *this;
}

}  // namespace starling

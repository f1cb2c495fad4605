#include "actors/core/plan/handles_actor.hpp"

#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

namespace starling::messages {

caf::error inspect(caf::serializer& sink, letter& message) {
  return inspect<>(sink, message);
}

caf::error inspect(caf::deserializer& source, letter& message) {
  return inspect<>(source, message);
}

void inspect(caf::detail::stringification_inspector& printer, letter& message) {
  inspect<>(printer, message);
}

}  // namespace starling::messages

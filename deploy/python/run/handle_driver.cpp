#include "deploy/python/run/handle_driver.hpp"

#include <stdexcept>

#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"

namespace starling::python {

namespace {

constexpr const char* handle_name = "starling.handle";

/// Without the GIL, because the swarm's threads may need it meanwhile.
template <class Use>
auto with_handle(const object& arguments, const Use& use) {
  const auto handle = from_capsule<std::shared_ptr<running_swarm>>(arguments[0], handle_name);
  const gil_release unlocked;
  return use(*handle);
}

template <void (running_swarm::*Command)()>
object handle_command(const object& arguments) {
  with_handle(arguments, std::mem_fn(Command));
  return {};
}

object handle_model(const object& arguments) {
  const auto model = with_handle(arguments, std::mem_fn(&running_swarm::model));
  return tuple_of(model.round, view_of(model.parameters));
}

object handle_nodes(const object& arguments) {
  return to_python(with_handle(arguments, std::mem_fn(&running_swarm::nodes)));
}

object handle_add_nodes(const object& arguments) {
  const auto added = with_handle(
      arguments,
      [count = arguments[1].as_count()](running_swarm& swarm) { return swarm.add_nodes(count); });
  if (!added) throw std::invalid_argument(added.error());
  return to_python(added->round);
}

object handle_remove_node(const object& arguments) {
  const messages::node_id node{static_cast<std::uint32_t>(arguments[1].as_count())};
  const auto round =
      with_handle(arguments, [node](running_swarm& swarm) { return swarm.remove_node(node); });
  if (!round) throw std::invalid_argument(round.error());
  return to_python(*round);
}

}  // namespace

object handle_capsule(std::shared_ptr<running_swarm> handle) {
  return to_capsule(std::make_unique<std::shared_ptr<running_swarm>>(std::move(handle)),
                    handle_name);
}

PyMethodDef* handle_functions() {
  static PyMethodDef functions[] = {
      function_entry<handle_command<&running_swarm::stop>>("handle_stop"),
      function_entry<handle_command<&running_swarm::pause>>("handle_pause"),
      function_entry<handle_command<&running_swarm::resume>>("handle_resume"),
      function_entry<handle_model>("handle_model"),
      function_entry<handle_nodes>("handle_nodes"),
      function_entry<handle_add_nodes>("handle_add_nodes"),
      function_entry<handle_remove_node>("handle_remove_node"),
      {}};
  return functions;
}

}  // namespace starling::python

#include "deploy/python/programs/recorder_driver.hpp"

#include <memory>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include "deploy/python/programs/conversions_driver.hpp"
#include "optimizers/programs/recorder/control.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/recorder/slots.hpp"

namespace starling::python {

namespace {

namespace sp = programs;

/// Python may keep a handle after the build; it has expired by then.
using graph_handle = std::weak_ptr<sp::graph>;
constexpr const char* graph_capsule_name = "starling.graph";

struct recorder_call {
  sp::graph& owner;
  object handle;
  sp::source_line at;
  object arguments;

  /// The argument as the C++ function declares it. For a graph, Python passes a placeholder.
  template <class Parameter>
  [[nodiscard]] decltype(auto) argument(std::size_t index) const {
    using plain = std::remove_cvref_t<Parameter>;
    if constexpr (std::is_same_v<plain, sp::graph>) {
      return (owner);
    } else if constexpr (std::is_same_v<plain, sp::source_line>) {
      return sp::source_line{at};
    } else {
      return convert<plain>(arguments[index]);
    }
  }

  template <class T>
  [[nodiscard]] T convert(const object& from) const {
    if constexpr (std::is_same_v<T, sp::value>) {
      return value_from(from);
    } else if constexpr (std::is_same_v<T, sp::operand>) {
      return PyFloat_Check(from.get()) ? T(from.as_double(), at) : T(value_from(from), at);
    } else if constexpr (std::is_same_v<T, std::string>) {
      return strict_text(from);
    } else if constexpr (std::is_same_v<T, std::int64_t>) {
      const auto number = PyLong_AsLongLong(from.get());
      if (number == -1 && PyErr_Occurred() != nullptr) throw python_error();
      return number;
    } else if constexpr (std::is_same_v<T, sp::element>) {
      return tensor_type_from(from.as_text() + "[]").elements;
    } else if constexpr (std::is_same_v<T, sp::role>) {
      return sp::parse_role(from.as_text()).value();
    } else if constexpr (std::is_enum_v<T> || std::is_same_v<T, std::size_t>) {
      return static_cast<T>(from.as_count());
    } else if constexpr (std::is_same_v<T, double>) {
      return from.as_double();
    } else if constexpr (std::is_same_v<T, std::chrono::milliseconds>) {
      return T(convert<std::int64_t>(from));
    } else if constexpr (std::is_same_v<T, sp::tensor_type>) {
      return tensor_type_from(strict_text(from));
    } else if constexpr (std::is_same_v<T, sp::attribute_map>) {
      return attributes_from(from);
    } else if constexpr (std::is_same_v<T, sp::batch_columns>) {
      using texts = std::vector<std::string>;
      return T{convert<texts>(from[0]), strict_text(from[1]), convert<texts>(from[2])};
    } else if constexpr (requires { typename T::value_type; }) {
      T list;
      for (const auto& one : strict_list(from))
        list.push_back(convert<typename T::value_type>(one));
      return list;
    } else {
      return slot_from<T>(from);
    }
  }

  template <class Slot>
  [[nodiscard]] Slot slot_from(const object& from) const {
    const auto name = strict_text(from.attribute("slot"));
    const auto place = strict_text(from.attribute("place"));
    if constexpr (std::is_same_v<Slot, sp::component_slot>) {
      return Slot(owner, convert<sp::role>(from.attribute("_role")), name, place);
    } else if constexpr (std::is_same_v<Slot, sp::model_slot>) {
      return Slot(owner, name, convert<std::int64_t>(from.attribute("dimension")), place);
    } else {
      return Slot(owner, name, place);
    }
  }

  [[nodiscard]] sp::value value_from(const object& from) const {
    if (PyObject_HasAttrString(from.get(), "_value_name") == 0) raise_wrong_type("a Value", from);
    if (from.attribute("_graph").attribute("_handle").get() != handle.get()) {
      throw sp::program_error(sp::fault::malformed, "a value of another build is used");
    }
    return {owner, from.attribute("_value_name").as_text()};
  }

  [[nodiscard]] sp::attribute_map attributes_from(const object& from) const;
};

sp::attribute_map recorder_call::attributes_from(const object& from) const {
  sp::attribute_map all;
  for (const auto& item : from.attribute("items")().as_vector()) {
    const auto given = item[1];
    auto& to = all[strict_text(item[0])];
    if (PyUnicode_Check(given.get())) {
      to = sp::text_attribute(given.as_text());
    } else if (PyFloat_Check(given.get())) {
      to = sp::real_attribute(static_cast<float>(given.as_double()));
    } else if (PySequence_Check(given.get()) == 0) {
      to = sp::integer_attribute(convert<std::int64_t>(given));
    } else if (PySequence_Size(given.get()) > 0 && PyUnicode_Check(given[0].get())) {
      to = sp::texts_attribute(convert<std::vector<std::string>>(given));
    } else {
      to = sp::integers_attribute(convert<sp::sizes>(given));
    }
  }
  return all;
}

object recorded_names(const sp::values& results) {
  std::vector<std::string> names;
  names.reserve(results.size());
  for (const auto& one : results) names.push_back(one.name());
  return to_python(names);
}
object recorded_names(const sp::value& result) {
  return recorded_names(sp::values{result});
}
object recorded_names(const std::pair<sp::value, sp::value>& results) {
  return recorded_names(sp::values{results.first, results.second});
}

template <class Result, class... Parameters, std::size_t... Index>
Result call_by_index(const recorder_call& call, Result (*function)(Parameters...),
                     std::index_sequence<Index...> /*positions*/) {
  return function(call.argument<Parameters>(Index)...);
}
template <class Self, class Method, class... Parameters, std::size_t... Index>
auto call_method_by_index(const recorder_call& call, Method method,
                          std::index_sequence<Index...> /*positions*/,
                          std::type_identity<Parameters>... /*types*/) {
  return (call.argument<Self>(0).*method)(call.argument<Parameters>(Index + 1)...);
}

template <class Result, class... Parameters>
Result call_converted(const recorder_call& call, Result (*function)(Parameters...)) {
  return call_by_index(call, function, std::index_sequence_for<Parameters...>{});
}
template <class Result, class Self, class... Parameters>
Result call_converted(const recorder_call& call, Result (Self::*method)(Parameters...)) {
  return call_method_by_index<Self>(call, method, std::index_sequence_for<Parameters...>{},
                                    std::type_identity<Parameters>{}...);
}
template <class Result, class Self, class... Parameters>
Result call_converted(const recorder_call& call, Result (Self::*method)(Parameters...) const) {
  return call_method_by_index<Self>(call, method, std::index_sequence_for<Parameters...>{},
                                    std::type_identity<Parameters>{}...);
}

/// Calls a function or method of the recorder.
template <auto Function>
object bound(const recorder_call& call) {
  if constexpr (std::is_void_v<decltype(call_converted(call, Function))>) {
    call_converted(call, Function);
    return recorded_names(sp::values{});
  } else {
    return recorded_names(call_converted(call, Function));
  }
}

object bound_constant(const recorder_call& call) {
  return recorded_names(call.owner.constant(unpack_tensor(call.arguments[0]), call.at));
}

object bound_type(const recorder_call& call) {
  return to_python(std::vector{sp::to_string(call.argument<sp::value>(0).type())});
}

/// Arguments: count, start, and a step that returns the carried values and the condition or None.
object bound_repeat(const recorder_call& call) {
  const auto step = [&call](const sp::values& carried, const sp::value& index) {
    const auto returned = call.arguments[2](recorded_names(carried), index.name());
    sp::iteration next(call.convert<sp::values>(returned[0]));
    if (!returned[1].is_none()) next.done = call.value_from(returned[1]);
    return next;
  };
  return recorded_names(call.owner.repeat(call.argument<std::int64_t>(0),
                                          call.argument<sp::values>(1), step, call.at));
}

object bound_branch(const recorder_call& call) {
  const auto then = [&call] { return call.convert<sp::values>(call.arguments[1]()); };
  const auto otherwise = [&call] { return call.convert<sp::values>(call.arguments[2]()); };
  return recorded_names(call.owner.branch(call.argument<sp::value>(0), then, otherwise, call.at));
}

/// Arguments: name, body, setup or None, and the module's arguments.
object bound_module(const recorder_call& call) {
  const auto body = [&call](sp::graph& /*same*/, const sp::values& given) {
    return call.convert<sp::values>(call.arguments[1](recorded_names(given)));
  };
  sp::module::main_body setup;
  if (!call.arguments[2].is_none()) setup = [&call](sp::graph& /*same*/) { call.arguments[2](); };
  const sp::module callee(call.argument<std::string>(0), body, setup);
  return recorded_names(call.owner.call(callee, call.argument<sp::values>(3), call.at));
}

struct recorder_function {
  std::string_view name;
  object (*call)(const recorder_call&);
};

using prefix_operator = sp::value (*)(const sp::operand&);
using infix_operator = sp::value (*)(const sp::operand&, const sp::operand&);

// clang-format off
constexpr recorder_function recorder_functions[] = {
    {"constant", bound_constant}, {"type", bound_type}, {"repeat", bound_repeat},
    {"branch", bound_branch}, {"module", bound_module},
    {"full", bound<&sp::graph::full>}, {"broadcast", bound<&sp::graph::broadcast>},
    {"sum", bound<&sp::graph::sum>}, {"combine", bound<&sp::graph::combine>},
    {"send", bound<&sp::graph::send>}, {"collect", bound<&sp::graph::collect>},
    {"scatter", bound<&sp::graph::scatter>}, {"reveal", bound<&sp::graph::reveal>},
    {"output", bound<&sp::graph::output>}, {"record", bound<&sp::graph::record>},
    {"note", bound<&sp::graph::note>}, {"configure", bound<sp::configure>},

    {"column", bound<&sp::table_slot::column>}, {"category", bound<&sp::table_slot::category>},
    {"design", bound<&sp::table_slot::design>}, {"matrix", bound<&sp::table_slot::matrix>},
    {"ones", bound<&sp::table_slot::ones>}, {"next_batch", bound<sp::next_batch>},
    {"reset_batches", bound<sp::reset_batches>}, {"loaded", bound<sp::data_loaded>},

    {"add", bound<&sp::operator+>}, {"multiply", bound<&sp::operator*>},
    {"subtract", bound<static_cast<infix_operator>(&sp::operator-)>},
    {"negate", bound<static_cast<prefix_operator>(&sp::operator-)>},
    {"divide", bound<&sp::operator/>}, {"less", bound<(&sp::operator<)>},
    {"greater", bound<(&sp::operator>)>}, {"less_equal", bound<(&sp::operator<=)>},
    {"greater_equal", bound<(&sp::operator>=)>}, {"equal", bound<sp::equal>},
    {"and", bound<&sp::operator&>}, {"or", bound<&sp::operator|>}, {"not", bound<&sp::operator!>},
    {"pow", bound<sp::pow>}, {"minimum", bound<sp::minimum>}, {"maximum", bound<sp::maximum>},
    {"where", bound<sp::where>}, {"abs", bound<sp::abs>}, {"exp", bound<sp::exp>},
    {"log", bound<sp::log>}, {"sqrt", bound<sp::sqrt>}, {"floor", bound<sp::floor>},
    {"sigmoid", bound<sp::sigmoid>}, {"tanh", bound<sp::tanh>}, {"relu", bound<sp::relu>},
    {"is_nan", bound<sp::is_nan>}, {"cast", bound<sp::cast>}, {"total", bound<sp::total>},
    {"max", bound<sp::max>}, {"min", bound<sp::min>}, {"argmax", bound<sp::argmax>},
    {"argmin", bound<sp::argmin>}, {"cumsum", bound<sp::cumsum>}, {"matmul", bound<sp::matmul>},
    {"cross", bound<sp::cross>}, {"sum_by", bound<sp::sum_by>}, {"risk_sums", bound<sp::risk_sums>},
    {"solve", bound<sp::solve>}, {"eigh", bound<sp::eigh>}, {"reshape", bound<sp::reshape>},
    {"unsqueeze", bound<sp::unsqueeze>}, {"squeeze", bound<sp::squeeze>},
    {"transpose", bound<sp::transpose>}, {"concat", bound<sp::concat>}, {"slice", bound<sp::slice>},
    {"split", bound<sp::split>}, {"pick", bound<sp::pick>}, {"gather", bound<sp::gather>},
    {"gather_elements", bound<sp::gather_elements>},
    {"scatter_elements", bound<sp::scatter_elements>}, {"range", bound<sp::range>},
    {"mean", bound<sp::mean>}, {"coarsen", bound<sp::coarsen>},
    {"small_cells", bound<sp::small_cells>}, {"small_groups", bound<sp::small_groups>},

    {"start", bound<sp::control::start>}, {"stop", bound<sp::control::stop>},
    {"event", bound<sp::control::event>}, {"every", bound<sp::control::every>},
    {"after", bound<sp::control::after>}, {"deadline", bound<sp::control::deadline>},
    {"limit", bound<sp::control::limit>}, {"clock", bound<sp::control::clock>},
    {"random", bound<sp::control::random>}, {"gate", bound<sp::control::gate>},
    {"first_of", bound<sp::control::first_of>}, {"queue", bound<sp::control::queue>},
    {"hold", bound<sp::control::hold>}, {"bundle", bound<sp::control::bundle>},
    {"unbundle", bound<sp::control::unbundle>}, {"tag", bound<sp::control::tag>},
    {"emit", bound<sp::control::emit>}, {"count", bound<sp::control::count>},
    {"peer_insert", bound<sp::control::peer_insert>},
    {"peer_lookup", bound<sp::control::peer_lookup>},
    {"acquire", bound<sp::control::acquire>}, {"release", bound<sp::control::release>},
    {"when_alive", bound<sp::control::when_alive>}, {"back_off", bound<sp::control::back_off>},

    {"call", bound<&sp::component_slot::call>},
    {"backend.compute", bound<&sp::backend_slot::compute>},
    {"model.parameters", bound<&sp::model_slot::parameters>},
    {"model.load", bound<&sp::model_slot::load>},
    {"model.apply_change", bound<&sp::model_slot::apply_change>},
    {"model.forward", bound<&sp::model_slot::forward>},
    {"model.backward", bound<&sp::model_slot::backward>},
    {"model.loss", bound<&sp::model_slot::loss>},
    {"index.add", bound<&sp::index_slot::add>}, {"index.remove", bound<&sp::index_slot::remove>},
    {"index.train", bound<&sp::index_slot::train>},
    {"index.search", bound<&sp::index_slot::search>},
    {"aggregator.contribute", bound<&sp::aggregator_slot::contribute>},
    {"aggregator.combine", bound<&sp::aggregator_slot::combine>},
    {"codec.train", bound<&sp::codec_slot::train>},
    {"codec.encode", bound<&sp::codec_slot::encode>},
    {"codec.decode", bound<&sp::codec_slot::decode>},
    {"peers.all", bound<&sp::peers_slot::all>}, {"peers.view", bound<&sp::peers_slot::view>},
    {"peers.sample", bound<&sp::peers_slot::sample>},
    {"peers.nearest", bound<&sp::peers_slot::nearest>},
    {"protocol.publish", bound<&sp::protocol_slot::publish>},
    {"protocol.next", bound<&sp::protocol_slot::next>},
    {"protocol.announce", bound<&sp::protocol_slot::announce>},
    {"protocol.alive", bound<&sp::protocol_slot::alive>}};
// clang-format on

}  // namespace

object program_build(const object& arguments) {
  std::shared_ptr<sp::graph> open;  // owns nothing: it only ends the handle with this call
  object handle;
  const auto with_handle = [&](const object& function) -> sp::module::main_body {
    if (function.is_none()) return {};
    return [&open, &handle, function](sp::graph& g) {
      if (!open) {
        open.reset(&g, [](sp::graph* /*of_the_build*/) {});
        handle = to_capsule(std::make_unique<graph_handle>(open), graph_capsule_name);
      }
      function(handle);
    };
  };
  const sp::module main(strict_text(arguments[0]), with_handle(arguments[1]),
                        with_handle(arguments[2]));
  return bytes_from_text(main.build());
}

object program_record(const object& arguments) {
  const auto owner = from_capsule<graph_handle>(arguments[0], graph_capsule_name).lock();
  if (!owner) {
    throw sp::program_error(sp::fault::malformed,
                            "a graph and its values can only be used while the module is built");
  }
  const auto name = arguments[1].as_text();
  const auto file = arguments[2].as_text();
  const sp::source_line at{file.c_str(), static_cast<int>(arguments[3].as_count())};
  for (const auto& function : recorder_functions) {
    if (function.name == name) return function.call({*owner, arguments[0], at, arguments[4]});
  }
  throw std::invalid_argument("the recorder has no function " + name);
}

}  // namespace starling::python

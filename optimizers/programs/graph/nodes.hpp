#pragma once

// The nodes of a program, as docs/reference/programs/file-format.md describes them.
//
// Recorded, in the domain `starling`: Broadcast, Sum, Combine, Send, Reveal, Output; Cross, SumBy,
// RiskSums, Solve, Eigh; and the control operators. A part has these in place of the first four:
//   Transmit(values…)    exchange (a number), kind, names, to
//   Receive() -> values… exchange, kind, names, from, results (types), deadline_ms; slot (combine)
// `kind` is broadcast, sum, combine or send. A combine carries the value and its sample count, and
// yields one result. Calls to components are in the domain of their role, with `slot`, `place` and
// `results`; calls to one slot run in the order of the graph.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/programs/graph/tensor_type.hpp"

namespace starling::programs {

using node = optimizers::onnx_node;
using body = optimizers::onnx_body;
using attribute = optimizers::onnx_attribute;
using attribute_map = std::map<std::string, attribute>;
using program_file = optimizers::onnx_file;

inline constexpr const char* starling_domain = "starling";
/// Of the functions that modules, parts and stages become.
inline constexpr const char* module_domain = "starling.modules";
inline constexpr const char* part_domain = "starling.parts";
inline constexpr const char* stage_domain = "starling.stages";
inline constexpr std::int64_t standard_version = 17;

/// A place is one of these, or the name of one site. A constant is at `anywhere`.
inline constexpr const char* centre = "centre";
inline constexpr const char* all_sites = "sites";
inline constexpr const char* anywhere = "";

inline constexpr std::size_t file_bytes_max = std::size_t{64} << 20;
inline constexpr std::size_t nodes_max = 20'000;  ///< After inlining.
inline constexpr std::size_t nesting_max = 16;    ///< Of modules, loops and branches together.
inline constexpr std::size_t node_inputs_max = 4096;
inline constexpr std::size_t rank_max = 8;
inline constexpr std::size_t name_bytes_max = 200;
inline constexpr std::size_t bundle_values_max = 256;
inline constexpr std::size_t exits_max = 1'024;  ///< Values that one part transmits.
inline constexpr std::int64_t iterations_max = 1'000'000;
inline constexpr double value_numbers_max = 1 << 28;  ///< With one row and one site.

enum class role : std::uint8_t { backend, model, index, aggregator, codec, data, peers, protocol };
std::string to_string(role which);
std::optional<role> parse_role(std::string_view name);
/// Such as `starling.model`.
std::string domain_of(role which);
/// None unless the node calls a component.
std::optional<role> role_of(const node& call);

attribute integer_attribute(std::int64_t value);
attribute integers_attribute(sizes values);
attribute real_attribute(float value);
attribute text_attribute(std::string value);
attribute texts_attribute(std::vector<std::string> values);
attribute tensor_attribute(tensor value);
attribute graph_attribute(body value);
/// For `results`.
attribute types_attribute(const std::vector<tensor_type>& types);

/// An attribute that is absent is empty, or `fallback`.
std::int64_t integer_of(const node& from, const char* name, std::int64_t fallback = 0);
const std::string& text_of(const node& from, const char* name);
const std::vector<std::string>& texts_of(const node& from, const char* name);
/// Throws: program_error if it is absent.
const body& graph_of(const node& from, const char* name);
/// The types in `results`. Throws: program_error.
std::vector<tensor_type> declared_results(const node& from);

bool is_standard(const node& which, std::string_view operation);
bool is_starling(const node& which, std::string_view operation);
/// Broadcast, Sum, Combine or Send.
bool is_exchange(const node& which);
/// Coarsen, SmallCells or SmallGroups.
bool is_withholding(const node& which);

/// Visits each node before the nodes of its subgraphs.
void for_each_node(const std::vector<node>& nodes, const std::function<void(const node&)>& visit);
void edit_each_node(std::vector<node>& nodes, const std::function<void(node&)>& edit);

/// For messages, such as `Sum "hessian" at glm.cpp:31`.
std::string describe(const node& which);
/// Whether a slot, site or module may have this name: letters, digits, `_`, `-` and `.`.
bool is_identifier(std::string_view name);

}  // namespace starling::programs

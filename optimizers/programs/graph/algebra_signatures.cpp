#include <set>

#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

bool is_real_type(const tensor_type& type) {
  return type.elements == element::float32 || type.elements == element::float64;
}

void require_number_input(const typed_call& call) {
  if (call.input(0).elements == element::boolean) call.reject("it takes numbers; use cast");
}

/// Both inputs are of one real type, and have one or two axes.
void require_real_matrices(const typed_call& call, std::size_t rank_limit = 2) {
  for (const auto& input : call.inputs) {
    if (!is_real_type(input) || input.elements != call.input(0).elements)
      call.reject("it takes float32 or float64, the same for all inputs; use cast");
    if (input.shape.empty() || input.shape.size() > rank_limit)
      call.reject("its inputs must have 1 to " + std::to_string(rank_limit) + " axes");
  }
}

void require_same_length(const typed_call& call) {
  if (call.input(0).shape[0] != call.input(1).shape[0])
    call.reject_axis(call.input(0).has_rows() || call.input(1).has_rows(),
                     "axis 0 of its inputs differs; the row axis matches only itself");
}

/// No axes means all.
tensor_type reduced_type(const typed_call& call, const sizes& axes) {
  require_number_input(call);
  const auto& from = call.input(0);
  std::set<std::size_t> reduced;
  for (const auto axis : axes)
    if (!reduced.insert(checked_axis(call, axis, from.shape.size())).second)
      call.reject("an axis is named twice");
  tensor_type to{from.elements};
  for (std::size_t axis = 0; axis < from.shape.size(); ++axis) {
    if (!axes.empty() && !reduced.contains(axis))
      to.shape.push_back(from.shape[axis]);
    else if (integer_of(call.call, "keepdims", 1) != 0)
      to.shape.push_back(1);
  }
  return to;
}

tensor_type reduce_sum_type(const typed_call& call) {
  return reduced_type(call, call.inputs.size() == 2 ? call.constant_integers(1) : sizes{});
}

tensor_type reduce_extreme_type(const typed_call& call) {
  const auto axes = call.call.attributes.find("axes");
  return reduced_type(call, axes == call.call.attributes.end() ? sizes{} : axes->second.wholes);
}

void require_axis_within_row(const typed_call& call, std::int64_t axis) {
  const auto& shape = call.input(0).shape;
  if (shape[checked_axis(call, axis, shape.size())] == rows_axis)
    call.reject_axis(true, "it depends on the order of rows, so it cannot run along the row axis");
}

tensor_type arg_extreme_type(const typed_call& call) {
  const auto axis = integer_of(call.call, "axis");
  require_axis_within_row(call, axis);
  return {element::int64, reduced_type(call, {axis}).shape};
}

tensor_type cumulative_type(const typed_call& call) {
  require_number_input(call);
  if (call.constant_integers(1).size() != 1) call.reject("it takes one axis");
  require_axis_within_row(call, call.constant_integers(1).front());
  return call.input(0);
}

tensor_type matmul_type(const typed_call& call) {
  require_real_matrices(call, rank_max);
  auto a = call.input(0).shape;
  auto b = call.input(1).shape;
  sizes kept;  // of the last two axes; a vector has none
  const auto inner = a.back();
  a.pop_back();
  if (!a.empty()) {
    kept.push_back(a.back());
    a.pop_back();
  }
  if (b.size() > 1) {
    kept.push_back(b.back());
    b.pop_back();
  }
  if (inner == rows_axis || b.back() == rows_axis)
    call.reject_axis(true, "it cannot sum over the row axis; cross does");
  if (inner != b.back()) call.reject("the inner sizes differ");
  b.pop_back();
  tensor_type type{call.input(0).elements, broadcast_shape(call, a, b)};
  type.shape.insert(type.shape.end(), kept.begin(), kept.end());
  return type;
}

tensor_type cross_type(const typed_call& call) {
  require_real_matrices(call);
  require_same_length(call);
  tensor_type type{call.input(0).elements};
  for (const auto& input : call.inputs)
    if (input.shape.size() == 2) type.shape.push_back(input.shape[1]);
  return type;
}

tensor_type sum_by_type(const typed_call& call) {
  auto type = call.input(0);
  const auto& group = call.input(1);
  if (!is_real_type(type) || type.shape.empty() || type.shape.size() > 2)
    call.reject("it adds float32 or float64 of one or two axes");
  if (group.elements != element::int64 || group.shape.empty() || group.shape.size() > 2)
    call.reject("the groups must be int64 of one or two axes");
  require_same_length(call);
  type.shape[0] = integer_of(call.call, "groups");
  if (type.shape[0] < 1) call.reject("it needs at least one group");
  return type;
}

tensor_type risk_sums_type(const typed_call& call) {
  require_real_matrices(call);
  require_same_length(call);
  if (call.input(1).shape.size() != 1) call.reject("the times have one axis");
  for (std::size_t i = 2; i < call.inputs.size(); ++i)
    if (call.input(i) != call.input(1))
      call.reject("its inputs after the first must have one type");
  const auto over = integer_of(call.call, "over");
  if (over < 0 || over > 3) call.reject("the attribute over is 0, 1, 2 or 3");
  return call.input(0);
}

tensor_type reduce_mean_type(const typed_call& call) {
  if (!is_real_type(call.input(0))) call.reject("it takes float32 or float64; use cast");
  return reduce_extreme_type(call);
}

tensor_type concordance_type(const typed_call& call) {
  for (const auto& input : call.inputs)
    if (input != tensor_type{element::float64, {rows_axis}}) call.reject("it takes float64[rows]");
  return {element::float64, {rows_axis, 2}};
}

void require_grouped_rows(const typed_call& call) {
  const auto& x = call.input(0);
  const auto& group = call.input(1);
  if (x.elements != element::float64 || !x.has_rows() || x.shape.size() > 2 ||
      group.elements != element::int64 ||
      (group.shape != x.shape && group.shape != sizes{rows_axis}))
    call.reject("it takes float64[rows] or [rows,k], and an int64 group for each row or value");
}

std::vector<tensor_type> coarsen_types(const typed_call& call) {
  call.require_inputs(2, 2);
  require_attributes(call, {});
  require_grouped_rows(call);
  return {call.input(0), call.input(0), call.input(0)};
}

tensor_type small_groups_type(const typed_call& call) {
  require_grouped_rows(call);
  return sum_by_type(call);
}

tensor_type small_cells_type(const typed_call& call) {
  tensor_type type{element::float64,
                   {integer_of(call.call, "groups"), integer_of(call.call, "categories")}};
  if (call.input(0) != tensor_type{element::int64, {rows_axis}} || type.shape[0] < 1 ||
      type.shape[1] < 1 || number_count(type) > 1e6)
    call.reject("it takes int64[rows], and has 1 to 1,000,000 cells");
  return type;
}

std::int64_t square_size(const typed_call& call) {
  require_real_matrices(call);
  const auto& shape = call.input(0).shape;
  if (shape.size() != 2 || shape[0] != shape[1]) call.reject("it takes a square matrix");
  return shape[0];
}

tensor_type solve_type(const typed_call& call) {
  if (square_size(call) != call.input(1).shape[0]) call.reject("the sizes differ");
  return call.input(1);
}

std::vector<tensor_type> eigh_types(const typed_call& call) {
  call.require_inputs(1, 1);
  require_attributes(call, {});
  return {{call.input(0).elements, {square_size(call)}}, call.input(0)};
}

}  // namespace

void add_algebra_signatures(operator_table& table) {
  table.add("", "ReduceSum",
            standard_signature(1, 2, {"keepdims"}, reduce_sum_type, flow::sums_rows));
  for (const char* name : {"ReduceMax", "ReduceMin"})
    table.add("", name, standard_signature(1, 1, {"axes", "keepdims"}, reduce_extreme_type));
  for (const char* name : {"ArgMax", "ArgMin"})
    table.add("", name, standard_signature(1, 1, {"axis", "keepdims"}, arg_extreme_type));
  table.add("", "CumSum", standard_signature(2, 2, {}, cumulative_type));
  table.add("", "MatMul", standard_signature(2, 2, {}, matmul_type));
  table.add(starling_domain, "Cross", standard_signature(2, 2, {}, cross_type, flow::sums_rows));
  table.add(starling_domain, "SumBy",
            standard_signature(2, 2, {"groups"}, sum_by_type, flow::sums_rows));
  table.add(starling_domain, "RiskSums", standard_signature(2, 4, {"over"}, risk_sums_type));
  table.add("", "ReduceMean",
            standard_signature(1, 1, {"axes", "keepdims"}, reduce_mean_type, flow::sums_rows));
  table.add(starling_domain, "Concordance", standard_signature(4, 4, {}, concordance_type));
  table.add(starling_domain, "Coarsen", {coarsen_types});
  table.add(starling_domain, "SmallCells",
            standard_signature(1, 1, {"groups", "categories"}, small_cells_type, flow::sums_rows));
  table.add(starling_domain, "SmallGroups",
            standard_signature(2, 2, {"groups"}, small_groups_type, flow::sums_rows));
  table.add(starling_domain, "Solve", standard_signature(2, 2, {}, solve_type));
  table.add(starling_domain, "Eigh", {eigh_types});
}

}  // namespace starling::programs

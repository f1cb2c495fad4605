#include "actors/jobs/sandbox/wabt_loop_driver.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include <wabt/cast.h>

#include "actors/jobs/sandbox/wabt_meter_driver.hpp"

namespace starling::actors {

namespace {

using namespace wabt;
using std::to_string;

constexpr std::size_t loop_instructions_max = 400;
/// Keeps a stride times the number of iterations within 64 bits.
constexpr std::int64_t stride_bytes_max = 1 << 20;

/// constant + Σ factor × (a local at the start of the iteration), modulo 2³².
struct linear_form {
  std::map<Index, std::uint32_t> factors;
  std::uint32_t constant = 0;
};
using maybe_linear = std::optional<linear_form>;

/// Returns a + factor × b.
linear_form plus_multiple(linear_form a, std::uint32_t factor, const linear_form& b) {
  for (const auto& [local, own] : b.factors) a.factors[local] += factor * own;
  a.constant += factor * b.constant;
  return a;
}

maybe_linear linear_result(Opcode opcode, const maybe_linear& a, const maybe_linear& b) {
  if (!a || !b) return std::nullopt;
  if (opcode == Opcode::I32Add) return plus_multiple(*a, 1, *b);
  if (opcode == Opcode::I32Sub) return plus_multiple(*a, ~0U, *b);
  if (!b->factors.empty()) return std::nullopt;
  if (opcode == Opcode::I32Mul) return plus_multiple({}, b->constant, *a);
  if (opcode == Opcode::I32Shl) return plus_multiple({}, 1U << (b->constant % 32), *a);
  return std::nullopt;
}

/// The C type of a number. `kind` is 'u' or 's' for an integer.
std::string c_type(Type type, char kind = 'u') {
  const bool is_float = type == Type::F32 || type == Type::F64;
  return (is_float ? 'f' : kind) +
         std::string(type == Type::I32 || type == Type::F32 ? "32" : "64");
}

/// Empty for an instruction that may trap, or that gains nothing from vectors.
std::string c_operation(Opcode opcode, const std::string& a, const std::string& b) {
  static const std::map<std::string_view, std::string> infix{
      {"add", "+"}, {"sub", "-"}, {"mul", "*"}, {"div", "/"},  {"and", "&"},
      {"or", "|"},  {"xor", "^"}, {"eq", "=="}, {"ne", "!="},  {"lt", "<"},
      {"le", "<="}, {"gt", ">"},  {"ge", ">="}, {"shl", "<<"}, {"shr", ">>"}};
  const std::string_view full = opcode.GetName();  // as in i32.shr_s or f32.convert_i32_u
  const auto name = full.substr(4, full.find('_') - 4);
  const Type operand = opcode.GetParamType1();
  const auto cast = '(' + c_type(operand, full.substr(full.size() - 2) == "_s" ? 's' : 'u') + ')';
  if (name == "eqz") return '!' + a;
  if (name == "convert" || name == "extend" || name == "wrap") return cast + a;
  const auto symbol = infix.find(name);
  if (symbol == infix.end() || (name == "div" && full[0] == 'i')) return "";
  if (name == "shl" || name == "shr")
    return cast + a + symbol->second + '(' + b + (operand == Type::I32 ? "&31)" : "&63)");
  return cast + a + symbol->second + cast + b;
}

/// A value on the stack or in a local.
struct loop_value {
  std::string name;  ///< In C.
  Type type = Type::I32;
  maybe_linear linear{};
  maybe_linear difference{};  ///< Of `i32.ne`: zero exactly when the value is zero.
};

/// The accesses whose addresses differ only by constants.
struct array_range {
  linear_form first;
  std::int64_t low = 0, high = 0;  ///< The bytes that one iteration touches, relative to `first`.
};

/// Executes one iteration symbolically, and writes it as C.
class loop_translator {
 public:
  explicit loop_translator(const Func& function) : function_(function) {}

  std::optional<std::string> translate(const LoopExpr& loop) {
    const ExprList& body = loop.block.exprs;
    const auto* repeat = dyn_cast<BrIfExpr>(&body.back());
    if (repeat == nullptr || repeat->var.index() != 0 || body.size() > loop_instructions_max ||
        loop.block.decl.GetNumParams() + loop.block.decl.GetNumResults() > 0)
      return std::nullopt;
    for (auto at = std::next(body.begin(), loop_meter_instructions); &*at != repeat; ++at) {
      if (!execute(*at)) return std::nullopt;
    }
    const loop_value condition = pop();
    const auto counter = condition.difference ? condition.difference : condition.linear;
    const auto step = counter ? stride(*counter) : std::nullopt;
    if (!step || *step == 0 || arrays_.empty()) return std::nullopt;
    std::string text = "({\nCOUNT_TURNS(" + in_c(*counter) + ", " + to_string(*step) + ", " +
                       to_string(loop_entry_cost(loop)) + ");\n";
    for (std::size_t i = 0; i < arrays_.size(); ++i) {
      const auto bytes = stride(arrays_[i].first);
      if (!bytes) return std::nullopt;
      text += "ARRAY(a" + to_string(i) + ", " + in_c(arrays_[i].first) + ", " + to_string(*bytes) +
              ", " + to_string(arrays_[i].low) + ", " + to_string(arrays_[i].high) + ");\n";
    }
    for (const auto& [index, value] : written_)
      statements_ += local_name(index) + " = " + value.name + ";\n";
    return text + "FOR_EACH_TURN {\n" + statements_ + "}\n!fits; })";
  }

 private:
  /// Returns false if the instruction has no place in a counted loop. The module is valid and the
  /// loop has no parameters, so the stack holds the operands.
  bool execute(const Expr& one) {
    if (const auto* get = dyn_cast<LocalGetExpr>(&one)) return read_local(get->var.index());
    if (const auto* number = dyn_cast<ConstExpr>(&one)) return push_constant(number->const_);
    if (const auto* binary = dyn_cast<BinaryExpr>(&one)) return apply(binary->opcode);
    if (const auto* compare = dyn_cast<CompareExpr>(&one)) return apply(compare->opcode);
    if (const auto* convert = dyn_cast<ConvertExpr>(&one)) return apply(convert->opcode);
    if (const auto* load = dyn_cast<LoadExpr>(&one)) {
      const auto element = element_at(pop(), load->opcode, load->offset);
      return element && push(load->opcode.GetResultType(), *element);
    }
    if (const auto* store = dyn_cast<StoreExpr>(&one)) {
      const loop_value value = pop();
      const auto element = element_at(pop(), store->opcode, store->offset);
      if (element) statements_ += *element + " = " + value.name + ";\n";
      return element.has_value();
    }
    if (isa<SelectExpr>(&one)) {
      const loop_value condition = pop(), otherwise = pop(), chosen = pop();
      return push(chosen.type, condition.name + " ? " + chosen.name + " : " + otherwise.name);
    }
    if (const auto* set = dyn_cast<LocalSetExpr>(&one)) {
      written_[set->var.index()] = pop();
    } else if (const auto* tee = dyn_cast<LocalTeeExpr>(&one)) {
      written_[tee->var.index()] = stack_.back();
    } else {
      return false;
    }
    return true;
  }

  bool read_local(Index index) {
    if (const auto known = written_.find(index); known != written_.end()) {
      stack_.push_back(known->second);
      return true;
    }
    const Type type = function_.GetLocalType(index);
    return push(type, local_name(index),
                type == Type::I32 ? maybe_linear({{{index, 1}}, 0}) : std::nullopt);
  }

  bool push_constant(const Const& number) {
    const Type type = number.type();
    if (type == Type::I32) return push(type, to_string(number.u32()) + 'u', {{{}, number.u32()}});
    if (type == Type::I64) return push(type, to_string(number.u64()) + "ull");
    if (type == Type::F32)
      return push(type, "f32_reinterpret_i32(" + to_string(number.f32_bits()) + "u)");
    return push(type, "f64_reinterpret_i64(" + to_string(number.f64_bits()) + "ull)");
  }

  bool apply(Opcode opcode) {
    const loop_value b = opcode.GetParamType2() == Type::Void ? loop_value() : pop();
    const loop_value a = pop();
    const auto operation = c_operation(opcode, a.name, b.name);
    if (operation.empty()) return false;
    push(opcode.GetResultType(), operation, linear_result(opcode, a.linear, b.linear));
    if (opcode == Opcode::I32Ne)
      stack_.back().difference = linear_result(Opcode::I32Sub, a.linear, b.linear);
    return true;
  }

  /// Returns the C lvalue of an access, and widens the range of its array.
  std::optional<std::string> element_at(const loop_value& address, Opcode opcode, Address offset) {
    if (!address.linear) return std::nullopt;
    auto array = std::find_if(arrays_.begin(), arrays_.end(), [&](const array_range& one) {
      return one.first.factors == address.linear->factors;
    });
    if (array == arrays_.end()) array = arrays_.insert(array, {*address.linear});
    const auto distance =
        static_cast<std::int32_t>(address.linear->constant - array->first.constant);
    const auto start = distance + static_cast<std::int64_t>(offset);
    const auto bytes = static_cast<std::int64_t>(opcode.GetMemorySize());
    array->low = std::min<std::int64_t>(array->low, distance);  // The offset cannot undo a wrap.
    array->high = std::max(array->high, start + bytes);
    const std::string_view name = opcode.GetName();  // as in f32.store or i64.load8_s
    const char kind = name[0] == 'f' ? 'f' : (name.back() == 's' ? 's' : 'u');
    return "ELEMENT(" + (kind + to_string(8 * bytes)) + ", a" + to_string(array - arrays_.begin()) +
           ", " + to_string(start) + ')';
  }

  /// By how much a form changes in each iteration, if that is a small constant.
  [[nodiscard]] std::optional<std::int64_t> stride(const linear_form& form) const {
    std::uint32_t total = 0;
    for (const auto& [local, factor] : form.factors) {
      const auto changed = written_.find(local);
      if (changed == written_.end()) continue;
      const maybe_linear& next = changed->second.linear;
      if (!next || next->factors != decltype(next->factors){{local, 1}}) return std::nullopt;
      total += factor * next->constant;
    }
    const std::int64_t step = static_cast<std::int32_t>(total);
    return std::abs(step) <= stride_bytes_max ? std::optional(step) : std::nullopt;
  }

  [[nodiscard]] std::string in_c(const linear_form& form) const {
    std::string text = to_string(form.constant) + 'u';
    for (const auto& [local, factor] : form.factors)
      text += " + " + to_string(factor) + "u * " + local_name(local);
    return text;
  }

  /// As wabt's `GenerateNames` calls it.
  [[nodiscard]] std::string local_name(Index index) const {
    return (index < function_.GetNumParams() ? "LOCAL(p" : "LOCAL(l") + to_string(index) + ')';
  }

  bool push(Type type, const std::string& expression, maybe_linear linear = std::nullopt) {
    if (type.IsRef()) return false;
    stack_.push_back({'v' + to_string(values_++), type, std::move(linear)});
    statements_ += "const " + c_type(type) + ' ' + stack_.back().name + " = " + expression + ";\n";
    return true;
  }

  loop_value pop() {
    loop_value top = std::move(stack_.back());
    stack_.pop_back();
    return top;
  }

  const Func& function_;
  std::vector<loop_value> stack_;
  std::map<Index, loop_value> written_;  ///< The locals that the iteration has set.
  std::vector<array_range> arrays_;
  std::string statements_;
  std::size_t values_ = 0;
};

}  // namespace

std::optional<std::string> counted_loop_in_c(const Func& function, const LoopExpr& loop) {
  return loop_translator(function).translate(loop);
}

}  // namespace starling::actors

#include "actors/jobs/sandbox/wabt_meter_driver.hpp"

#include <algorithm>
#include <limits>

#include "actors/jobs/sandbox/wabt_module_driver.hpp"

namespace starling::actors {

namespace {

using namespace wabt;

/// How many enclosing labels a branch leaves or targets; 0 for any other instruction. A trap needs
/// no exact count, so it is no branch.
Index labels_reached(const Expr& instruction) {
  if (const auto* jump = dyn_cast<BrExpr>(&instruction)) return jump->var.index() + 1;
  if (const auto* jump = dyn_cast<BrIfExpr>(&instruction)) return jump->var.index() + 1;
  if (const auto* table = dyn_cast<BrTableExpr>(&instruction)) {
    Index deepest = table->default_target.index();
    for (const Var& target : table->targets) deepest = std::max(deepest, target.index());
    return deepest + 1;
  }
  return isa<ReturnExpr>(&instruction) ? std::numeric_limits<Index>::max() : 0;
}

class block_meter {
 public:
  explicit block_meter(Index fuel) : fuel_(index_var(fuel)) {}

  /// Meters the body of a function or a loop. Returns `labels_reached` of its deepest branch.
  Index meter_checked(ExprList& body) {
    const auto first = body.begin();
    Const* cost = insert_payment(body, first);
    auto trap = std::make_unique<IfExpr>();
    trap->true_.exprs.push_back(std::make_unique<UnreachableExpr>());
    body.insert(first, std::make_unique<GlobalGetExpr>(fuel_));
    body.insert(first, std::make_unique<ConstExpr>(Const::I64(0)));
    body.insert(first, std::make_unique<CompareExpr>(Opcode::I64LtS));
    body.insert(first, std::move(trap));
    return meter(body, first, cost);
  }

 private:
  /// Returns the amount, which is 0 for now.
  Const* insert_payment(ExprList& list, ExprList::iterator before) {
    auto amount = std::make_unique<ConstExpr>(Const::I64(0));
    Const* cost = &amount->const_;
    list.insert(before, std::make_unique<GlobalGetExpr>(fuel_));
    list.insert(before, std::move(amount));
    list.insert(before, std::make_unique<BinaryExpr>(Opcode::I64Sub));
    list.insert(before, std::make_unique<GlobalSetExpr>(fuel_));
    return cost;
  }

  /// `cost`: a payment that is made exactly as often as `at` is reached, or null.
  Index meter(ExprList& list, ExprList::iterator at, Const* cost) {
    Index deepest = 0;
    for (; at != list.end(); ++at) {
      if (cost == nullptr) cost = insert_payment(list, at);
      // A label does no work, and a switch enters one for each of its cases.
      if (!isa<BlockExpr>(&*at) && !isa<LoopExpr>(&*at)) *cost = Const::I64(cost->u64() + 1);
      const Index inside = meter_inside(*at, cost);
      const Index reached = inside > 0 ? inside - 1 : labels_reached(*at);
      if (reached > 0) cost = nullptr;  // What follows may be skipped.
      deepest = std::max(deepest, reached);
    }
    return deepest;
  }

  Index meter_inside(Expr& instruction, Const* cost) {
    if (auto* loop = dyn_cast<LoopExpr>(&instruction)) return meter_checked(loop->block.exprs);
    if (auto* block = dyn_cast<BlockExpr>(&instruction))
      return meter(block->block.exprs, block->block.exprs.begin(), cost);
    if (auto* branch = dyn_cast<IfExpr>(&instruction)) {
      return std::max(meter(branch->true_.exprs, branch->true_.exprs.begin(), nullptr),
                      meter(branch->false_, branch->false_.begin(), nullptr));
    }
    return 0;
  }

  Var fuel_;
};

}  // namespace

void meter_function(Func& function, Index fuel) {
  block_meter(fuel).meter_checked(function.exprs);
}

std::uint64_t loop_entry_cost(const LoopExpr& metered) {
  return cast<ConstExpr>(&*std::next(metered.block.exprs.begin()))->const_.u64();
}

}  // namespace starling::actors

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "optimizers/programs/analysis/types.hpp"

namespace starling::programs {

/// What a value tells about a site's rows, in ascending order.
enum class grade : std::uint8_t { open, summary, opaque, rows };
/// `open` is written "public".
std::string to_string(grade level);

/// Where a value comes from.
struct provenance {
  std::set<std::string> columns{};     ///< `*` for a call to a data source that names none.
  std::set<std::string> components{};  ///< Slots; the operator's name for a clock or an event.
  std::set<std::string> sums{};        ///< The sums over rows, by the names of their results.
  std::set<std::pair<std::string, std::string>> reads{};  ///< Each slot with a column of it.
  bool withholds = false;          ///< It adapts its cells to the site's rule.
  std::set<std::string> tables{};  ///< The data slots.
};

/// The grade of every value of an inlined graph. It refers to `nodes`, which must outlive it.
class grade_table {
 public:
  /// `site_slots`: slots that a site's part uses at the same peer. A component's results are at
  /// least opaque at a site, and for these slots at the centre, too.
  grade_table(const std::vector<node>& nodes, const type_table& types, const place_table& places,
              const std::set<std::string>& site_slots = {});

  [[nodiscard]] grade of(const std::string& value) const;
  /// Whether the value is the result of `Reveal`.
  [[nodiscard]] bool is_revealed(const std::string& value) const;
  [[nodiscard]] provenance provenance_of(const std::string& value) const;
  /// The nodes that give the value its grade, from the column on.
  [[nodiscard]] std::string path_to(const std::string& value) const;

  /// Throws: program_error of kind `leak`, with the path from column to exit, if rows would leave
  /// without `reveal`, or if something that is not public steers the run.
  void check() const;

 private:
  /// A value, or the state of a slot.
  struct vertex {
    std::string name{};
    const node* producer = nullptr;
    std::vector<std::size_t> sources{};
    std::vector<std::size_t> users{};
    bool has_rows = false;
    bool is_trigger = false;
    bool hides_rows = false;    ///< The slot of a model or index: rows that enter become opaque.
    bool is_row_sum = false;    ///< A sum over the row axis.
    grade floor = grade::open;  ///< Whatever the sources are.
    grade highest_source = grade::open;
    bool uses_component = false;   ///< So a sum over its rows is opaque.
    bool selects_rows = false;     ///< So a sum over its rows can be one row's value.
    std::size_t cause = SIZE_MAX;  ///< The first source of the highest grade.

    [[nodiscard]] grade level() const;
  };

  std::size_t slot_vertex(const node& user, role kind);
  void connect(std::size_t source, std::size_t target);
  void connect_values(const std::string& from, const std::string& to);
  void add_node(const node& from, const place_table& places,
                const std::set<std::string>& site_slots);
  void add_component_call(const node& call, role kind, bool is_private);
  void add_subgraphs(const node& from);
  bool absorb(std::size_t source, std::size_t target);
  void propagate();
  void require_public(const node& user, const std::string& value, const std::string& use) const;
  void check_exit(const node& exit) const;

  const std::vector<node>* nodes_;
  std::map<std::string, std::size_t> index_;
  std::map<std::string, std::size_t> slots_;
  std::vector<vertex> vertices_;
};

}  // namespace starling::programs

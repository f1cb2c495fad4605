#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/config/value.hpp"

namespace starling::deploy {

/// Who may set a key, besides whoever writes the swarm file.
enum class set_by : unsigned char {
  file,
  plan,     ///< A researcher, in the plan of a federation.
  request,  ///< A client of `starling serve`.
  anybody,
};
/// Where a key must keep its value.
enum class hold : unsigned char {
  free,       ///< It decides how long, where or how fast a run goes, and not what it computes.
  on_resume,  ///< A checkpoint of another value is rejected.
  all_hosts,  ///< So is a host with another value.
};
enum class scope : unsigned char { training, programs_too };

/// What every declaration of a key begins with.
struct key_head {
  key_head(std::string dotted, set_by setter, hold held, scope used)
      : path(std::move(dotted)), who(setter), holds(held), applies_to(used) {}

  std::string path;
  set_by who;
  hold holds;
  scope applies_to;
};

/// One key of the swarm file: the single place that says what it means, what it accepts, and which
/// part of `swarm_options` it stands for.
struct key {
  struct alternative {
    std::string name, sentence;
  };
  /// Its default, beside a kind of its section ("" where the section has none).
  struct kind_default {
    std::string kind, value;
  };

  std::string path;      ///< "data.partition.alpha".
  std::string section;   ///< "data.partition".
  std::string name;      ///< "alpha".
  std::string type;      ///< "number".
  std::string accepted;  ///< "more than 0".
  std::string sentence;
  bool is_list = false;
  bool required = false;                  ///< No default: a kind that has it needs it.
  std::vector<part_description> parts;    ///< Of each map in a list of maps.
  std::vector<alternative> alternatives;  ///< Where this key chooses the kind of its section.
  std::string chooser;                    ///< The path of the key that chooses; may be empty.
  std::vector<kind_default> defaults;     ///< One for each kind that it belongs to.

  std::function<outcome(const node&, const std::filesystem::path& folder, swarm_options&)> read;
  /// None where the key does not belong to the kind that is held.
  std::function<std::optional<std::string>(const swarm_options&)> write;
  bool binds_hosts = false;  ///< It is in a section that an application has added.
  bool is_retired = false;   ///< It is accepted and hashed, but not listed: see retired_keys.hpp.
  // From its `key_head`.
  set_by who{};
  hold holds{};
  scope applies_to{};

  [[nodiscard]] bool chooses() const { return !alternatives.empty(); }
  [[nodiscard]] bool is_set_by(set_by party) const {
    return who == party || who == set_by::anybody;
  }
  /// Whether it holds paths, which are each machine's own.
  [[nodiscard]] bool is_place() const { return type == "path" || type == "list of paths"; }
  /// Whether the hosts of one swarm should all have the same value.
  [[nodiscard]] bool is_everywhere_alike() const {
    return !is_place() && name != "threads" && path != "strategy.device";
  }
  [[nodiscard]] bool belongs(const swarm_options& o) const { return write(o).has_value(); }
};

struct section {
  std::string path, sentence;
};

/// All keys, in the order of the file.
std::span<const key> keys();
/// Those that the library has by itself, to be added to.
std::vector<key> library_keys();
/// Puts others in their place, before another thread looks at them. Keys found before stay valid.
void use_keys(std::vector<key> all);
/// All sections, parents first.
std::span<const section> sections();
const key* find_key(std::string_view path);
const section* find_section(std::string_view path);
/// The keys and sections directly below a section ("" is the top); given options, only the keys
/// that belong to the kinds they hold.
std::vector<std::string> names_below(std::string_view path, const swarm_options* holding);
/// The known key or section that `path` most likely means; empty where nothing is near.
std::string nearest_key(std::string_view path);
/// The key that a single word stands for, such as `quorum`, `lr` or `topology`; empty if none.
std::string key_called(std::string_view word);
/// The words that a key takes which chooses the kind of its section; none for other keys.
std::vector<std::string> kinds_of(std::string_view path);

// The table, by section.
std::vector<key> swarm_keys();
std::vector<key> learning_keys();
std::vector<key> swarm_strategy_keys();  ///< The rest of the section that learning_keys() begins.
std::vector<key> federated_strategy_keys();      ///< The same.
std::vector<key> reinforcement_strategy_keys();  ///< The same.
std::vector<key> environment_keys();
key until_return_key();
std::vector<key> data_keys();
std::vector<key> by_loss_keys();
std::vector<key> server_keys();
std::vector<key> exchange_keys();
std::vector<key> privacy_keys();
std::vector<key> secure_aggregation_keys();
std::vector<key> objective_keys();
std::vector<key> coordination_keys();
std::vector<key> belief_keys();
std::vector<key> adversary_keys();
std::vector<key> link_keys();
std::vector<key> suspicion_keys();
std::vector<key> operation_keys();
std::vector<key> radio_keys();
std::vector<key> host_keys();
std::vector<key> program_keys();
std::vector<key> script_keys();
std::vector<key> split_keys();

// How the table is written.

key described(key_head head, std::string type, std::string accepted, std::string sentence);

/// Finds what a key stands for in the options; nothing where the kind that is held has no such key.
template <class T>
using finder = std::function<T*(swarm_options&)>;

/// A finder as an argument. A lambda without captures is stored as a function pointer, so that the
/// hundreds of keys do not each instantiate the inside of std::function.
template <class T>
struct plain_finder : finder<T> {
  using pointer = T* (*)(swarm_options&);

  template <class Find>
  plain_finder(Find find)  // NOLINT(*-explicit-*)
      : finder<T>(
            static_cast<std::conditional_t<std::is_convertible_v<Find, pointer>, pointer, Find&>>(
                find)) {}
};

/// The value of a member, whether or not it is `defaulted`.
template <class T>
T* value_in(T& member) {
  return &member;
}
template <class T>
T* value_in(defaulted<T>& member) {
  return &member.value();
}

/// A key that stands for something in each kind that has it.
template <class T>
key make_key(key_head head, value<T> how, std::string sentence,
             std::type_identity_t<plain_finder<T>> find) {
  key made = described(std::move(head), how.type, how.accepted, std::move(sentence));
  made.is_list = how.is_list;
  made.parts = std::move(how.parts);
  made.write = [find, write = std::move(how.write)](
                   const swarm_options& options) -> std::optional<std::string> {
    // A finder changes nothing: one for both, as each costs a second of compiling for every 30
    // keys.
    const T* held = find(const_cast<swarm_options&>(options));
    if (held == nullptr) return std::nullopt;
    return write(*held);
  };
  made.read = [find = std::move(find), read = std::move(how.read)](
                  const node& from, const std::filesystem::path& folder,
                  swarm_options& options) -> outcome {
    T* held = find(options);
    return held == nullptr ? std::nullopt : read(from, folder, *held);
  };
  return made;
}

/// What `get` finds in a variant that holds an `Alternative`; nothing where it finds none in those.
template <class T, class Alternative, class Variant, class Get>
T* part_if_held(Variant& variant, Get get) {
  if constexpr (requires(Alternative & held) { get(held); }) {
    if (auto* held = std::get_if<Alternative>(&variant)) return get(*held);
  }
  return nullptr;
}

template <class Get, class Alternative>
concept finds_part_in = requires(Get get, Alternative& held) {
  get(held);
};

/// Stands for every `get` that finds nothing in an alternative, so that they share its code.
struct finds_no_part {
  explicit finds_no_part(const auto& /*get*/) {}
};

/// `part_if_held` for all alternatives. (With `std::visit`, the keys took twice as long to
/// compile.)
template <class T, class... Alternatives, class Get>
T* part_of(std::variant<Alternatives...>& variant, Get get) {
  T* found = nullptr;
  ((found = part_if_held<T, Alternatives>(
        variant, std::conditional_t<finds_part_in<Get, Alternatives>, Get, finds_no_part>(get))) ||
   ...);
  return found;
}

/// Finds a variant in the options, and a part in the variant.
template <class T, class Member>
struct part_finder {
  using variant = std::invoke_result_t<Member, swarm_options&>;

  Member member;
  T* (*part)(variant);

  T* operator()(swarm_options& options) const { return part(std::invoke(member, options)); }
};

/// For a key that exists in some alternatives of a variant only: those for which `get` compiles.
/// `member` finds the variant in the options.
template <class T, class Member, class Get>
key held_key(key_head head, value<T> how, std::string sentence, Member member, Get get) {
  if constexpr (std::is_empty_v<Get> && std::is_default_constructible_v<Get>) {
    using shared = part_finder<T, Member>;  // one type for all keys of a section
    const auto part = [](typename shared::variant held) { return part_of<T>(held, Get()); };
    return make_key(std::move(head), std::move(how), std::move(sentence), shared{member, part});
  } else {
    return make_key(std::move(head), std::move(how), std::move(sentence),
                    [member, get](swarm_options& options) {
                      return part_of<T>(std::invoke(member, options), get);
                    });
  }
}

/// The alternative of `Variant` with number `index`, as a file that says nothing else has it.
template <class Variant, std::size_t I = 0>
Variant alternative_at(std::size_t index) {
  if constexpr (I + 1 < std::variant_size_v<Variant>) {
    if (index != I) return alternative_at<Variant, I + 1>(index);
  }
  return Variant(std::in_place_index<I>);
}

/// The word for one alternative of a variant.
template <class Alternative>
struct kind {
  std::string name, sentence;
};

/// The place of `Alternative` in `Variant`, as `index()` gives it.
template <class Alternative, class Variant>
constexpr std::size_t place_in = []<std::size_t... I>(std::index_sequence<I...>) {
  return ((std::is_same_v<Alternative, std::variant_alternative_t<I, Variant>> ? I : 0) + ...);
}
(std::make_index_sequence<std::variant_size_v<Variant>>());

/// The key that chooses the alternative of a variant: one word for each.
template <class Variant, class... Alternatives>
key choice_key(key_head head, std::string sentence, std::type_identity_t<finder<Variant>> find,
               kind<Alternatives>... kinds) {
  static_assert(sizeof...(Alternatives) == std::variant_size_v<Variant>);
  const value<std::size_t> how =
      one_of<std::size_t>({{kinds.name, place_in<Alternatives, Variant>}...});
  key made = described(std::move(head), how.type, how.accepted, std::move(sentence));
  made.read = [find, read = how.read](const node& from, const std::filesystem::path& folder,
                                      swarm_options& options) -> outcome {
    std::size_t index = 0;
    if (auto wrong = read(from, folder, index)) return wrong;
    swarm_options fresh;
    if (find(fresh)->index() != index) {
      *find(options) = alternative_at<Variant>(index);
    } else {  // not the whole variant: g++ takes its unused bytes for a mistake
      std::visit([&](const auto& own) { *find(options) = own; }, *find(fresh));
    }
    return std::nullopt;
  };
  made.write = [find,
                write = how.write](const swarm_options& options) -> std::optional<std::string> {
    return write(find(const_cast<swarm_options&>(options))->index());
  };
  made.alternatives = {{std::move(kinds.name), std::move(kinds.sentence)}...};
  return made;
}

}  // namespace starling::deploy

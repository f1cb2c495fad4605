#include "deploy/embedding/message_codec.hpp"

#include <algorithm>
#include <stdexcept>
#include <type_traits>

#include "actors/core/reports/run_event.hpp"
#include "deploy/embedding/message_fields.hpp"
#include "messages/codec/decode.hpp"

namespace starling {

namespace deploy {
namespace {

using messages::codec_refusal;
using messages::msgpack_kind;

template <class T>
concept is_record = requires(T& x) {
  named_fields(x);
};

/// Calls `use` with the name and the value of each field.
template <class Record>
void for_each_field(Record& record, auto&& use) {
  if constexpr (is_record<Record>) {
    auto [list, values] = named_fields(record);
    const auto next_name = [names = list]() mutable {
      const auto name = names.substr(0, names.find(','));
      names.remove_prefix(std::min(names.size(), name.size() + 2));
      return name;
    };
    std::apply([&, next = next_name](auto&... value) mutable { (use(next(), value), ...); },
               values);
  }
}

bool is_known(messages::refusal x) {
  return static_cast<std::size_t>(x) < messages::refusal_kinds;
}
bool is_known(stop_reason x) {
  return x <= last_stop_reason;
}
bool is_known(reader_version x) {
  return x <= latest_reader;
}
bool is_known(host_state x) {
  return x <= host_state::free_seat;
}
bool is_known(audit_record::kind x) {
  return x <= audit_record::kind::unused;
}
bool is_known(optimizers::robot::trip_state x) {
  return x <= optimizers::robot::trip_state::timed_out;
}
bool is_known(optimizers::onnx_element x) {
  using enum optimizers::onnx_element;
  return x == float32 || x == uint8 || x == int64 || x == boolean || x == float64;
}

class field_writer {
 public:
  std::vector<std::byte> take() { return std::move(bytes_); }

  void write(float x) {
    put(0, [x](auto& out) { out.real32(x); });
  }
  void write(double x) { write(messages::real(x)); }
  void write(run_cause x) { write(std::string(to_string(x))); }
  void write(const std::string& x) {
    put(x.size(), [&x](auto& out) { out.text(x); });
  }
  void write(const messages::tensor& x) {
    put(x.bytes().size(), [&x](auto& out) { messages::write(out, x); });
  }
  void write(const std::shared_ptr<const optimizers::onnx_file>& /*stays here*/) { write_nil(); }
  void write(const optimizers::journal& /*stays here*/) { write_nil(); }
  void write(const std::vector<objective::variable>& /*stay with the journal*/) { write_nil(); }
  void write(const optimizers::variable_value& x) {
    std::visit([this](const auto& value) { write_variable(value); }, x);
  }
  template <class T>
  void write(const std::shared_ptr<const T>& x) {
    x ? write(*x) : write_nil();
  }
  template <class T>
  void write(const std::optional<T>& x) {
    x ? write(*x) : write_nil();
  }
  template <class Key, class T>
  void write(const std::map<Key, T>& all) {
    put(0, [&all](auto& out) { out.map(all.size()); });
    for (const auto& [key, value] : all) {
      write(key);
      write(value);
    }
  }
  template <class T>
  void write(const T& x) {
    if constexpr (std::ranges::range<T>) {
      put(0, [&x](auto& out) { out.array(x.size()); });
      for (const auto& one : x) write(one);
    } else if constexpr (is_record<T> || std::is_empty_v<T>) {
      auto& record = const_cast<T&>(x);  // NOLINT(*-const-cast): one list serves both directions
      std::size_t count = 0;
      for_each_field(record, [&count](auto, const auto&) { ++count; });
      put(0, [count](auto& out) { out.map(count); });
      for_each_field(record, [this](std::string_view name, const auto& value) {
        write(std::string(name));
        write(value);
      });
    } else {
      put(0, [x](auto& out) { messages::write(out, x); });
    }
  }

 private:
  /// A real number stays one, also if it is whole.
  void write_variable(double x) {
    put(0, [x](auto& out) { out.real(x); });
  }
  void write_variable(const auto& x) { write(x); }
  void write_nil() {
    put(0, [](auto& out) { out.nil(); });
  }
  void put(std::size_t body_bytes, auto write_value) {
    constexpr std::size_t head_bytes_max = 9;
    const auto before = bytes_.size();
    if (before + head_bytes_max + body_bytes > public_message_bytes_max)
      throw std::length_error("the message has more than 2 GiB");
    bytes_.resize(before + head_bytes_max + body_bytes);
    messages::msgpack_writer out{std::span(bytes_).subspan(before)};
    write_value(out);
    bytes_.resize(before + out.size());
  }

  std::vector<std::byte> bytes_;
};

class field_reader {
 public:
  explicit field_reader(std::span<const std::byte> bytes)
      : in_(bytes, messages::msgpack_forms::any), memory_left_(65536 + 32 * bytes.size()) {}
  codec_refusal finish() {
    in_.finish();
    return in_.error();
  }

  /// Other encoders write a whole number as an integer.
  void read(double& x) {
    const auto kind = in_.peek();
    x = kind == msgpack_kind::unsigned_number ? static_cast<double>(in_.unsigned_number())
        : kind == msgpack_kind::signed_number ? static_cast<double>(in_.signed_number())
                                              : in_.real();
  }
  void read(float& x) {
    x = in_.peek() == msgpack_kind::real32 ? in_.real32() : static_cast<float>(next<double>());
  }
  void read(messages::real& x) { x = next<double>(); }
  void read(run_cause& x) { x = run_cause_named(in_.text()); }
  void read(std::string& x) { x = in_.text(); }
  void read(std::shared_ptr<const optimizers::onnx_file>& /*stays there*/) { in_.skip(); }
  void read(optimizers::journal& /*stays there*/) { in_.skip(); }
  void read(std::vector<objective::variable>& /*stay there*/) { in_.skip(); }
  void read(optimizers::variable_value& x) {
    const auto kind = in_.peek();
    if (kind == msgpack_kind::text)
      x = next<std::string>();
    else if (kind == msgpack_kind::unsigned_number || kind == msgpack_kind::signed_number)
      x = next<std::int64_t>();
    else
      x = next<double>();
  }
  template <class T>
  void read(std::shared_ptr<const T>& x) {
    x = skips_nil() ? nullptr : std::make_shared<const T>(next<T>());
  }
  template <class T>
  void read(std::optional<T>& x) {
    x = skips_nil() ? std::nullopt : std::optional(next<T>());
  }
  void read(refusal_counts& counts) {
    for (std::size_t size = in_.array(), i = 0; i < size && in_.ok(); ++i)
      i < counts.size() ? read(counts.at(i)) : in_.skip();
  }
  template <class T>
  void read(std::vector<T>& all) {
    all = std::vector<T>(affordable(in_.array(), sizeof(T)));
    for (auto& one : all) read(one);
  }
  template <class Key, class T>
  void read(std::map<Key, T>& all) {
    for (auto left = affordable(in_.map(), sizeof(Key) + sizeof(T)); left > 0 && in_.ok(); --left)
      read(all[next<Key>()]);
  }
  template <class T>
  void read(T& x) {
    if constexpr (std::is_enum_v<T>) {
      x = static_cast<T>(next<std::underlying_type_t<T>>());
      if (!is_known(x)) in_.refuse(codec_refusal::unknown_kind);
    } else if constexpr (is_record<T> || std::is_empty_v<T>) {
      for (auto left = in_.map(); left > 0 && in_.ok(); --left) read_field(x, in_.text());
    } else {
      messages::read(in_, x, {public_message_bytes_max, public_message_bytes_max});
    }
  }

 private:
  template <class T>
  T next() {
    T value{};
    read(value);
    return value;
  }
  void read_field(auto& record, std::string_view wanted) {
    bool is_found = false;
    for_each_field(record, [&](std::string_view name, auto& value) {
      if (name != wanted) return;
      is_found = true;
      read(value);
    });
    if (!is_found) in_.skip();
  }
  bool skips_nil() {
    const bool is_nil = in_.peek() == msgpack_kind::nil;
    if (is_nil) in_.nil();
    return is_nil;
  }
  /// One byte of the message can stand for a large struct.
  std::size_t affordable(std::size_t count, std::size_t bytes_each) {
    if (count > memory_left_ / bytes_each) in_.refuse(codec_refusal::too_long);
    if (!in_.ok()) return 0;
    memory_left_ -= count * bytes_each;
    return count;
  }

  messages::msgpack_reader in_;
  std::size_t memory_left_;
};

}  // namespace
}  // namespace deploy

template <class Message>
std::vector<std::byte> encode_message(const Message& message) {
  deploy::field_writer out;
  out.write(message);
  return out.take();
}

template <class Message>
messages::result<Message, messages::codec_refusal> decode_message(
    std::span<const std::byte> bytes) {
  if (bytes.size() > public_message_bytes_max)
    return messages::failure{messages::codec_refusal::too_long};
  deploy::field_reader in(bytes);
  Message message{};
  in.read(message);
  if (const auto why = in.finish(); why != messages::codec_refusal::none)
    return messages::failure{why};
  return message;
}

// NOLINTBEGIN(*-macro-*)
#define STARLING_INSTANTIATE(Message)                                         \
  template std::vector<std::byte> encode_message(const Message&);             \
  template messages::result<Message, messages::codec_refusal> decode_message( \
      std::span<const std::byte>);
// NOLINTEND(*-macro-*)
STARLING_PUBLIC_MESSAGES(STARLING_INSTANTIATE)
#undef STARLING_INSTANTIATE

}  // namespace starling

#include "optimizers/datasets/sources/thrift.hpp"

#include <algorithm>
#include <stdexcept>

namespace starling::optimizers {

namespace {

class thrift_walker {
 public:
  enum type : unsigned {
    yes = 1,
    no,
    byte,
    int16,
    int32,
    int64,
    real,
    text,
    list,
    set,
    record = 12
  };

  thrift_walker(std::string_view bytes, const std::function<void(const thrift_field&)>& visit)
      : bytes_(bytes), visit_(visit) {}

  std::size_t walk(unsigned what, std::size_t depth) {
    constexpr std::size_t depth_max = 32;
    require(depth < depth_max);
    thrift_field field{.path = path_, .offset = at_};
    if (what == record) return walk_record(depth);
    if (what == list || what == set) {
      const unsigned head = next();
      const unsigned element = (head & 15U) <= no ? byte : head & 15U;
      for (auto left = head >> 4U == 15 ? varint() : head >> 4U; left > 0; --left)
        walk(element, depth + 1);
      return at_;
    }
    require(what >= yes && what <= text);
    if (what == yes) field.number = 1;
    if (what >= int16 && what <= int64) field.number = signed_varint();
    if (what == byte || what == real) take(what == byte ? 1 : 8);
    if (what == text) field.text = take(varint());
    field.size = at_ - field.offset;
    visit_(field);
    return at_;
  }

 private:
  static void require(bool holds) {
    if (!holds) throw std::runtime_error("its metadata are damaged");
  }
  std::string_view take(std::uint64_t size) {
    require(size <= bytes_.size() - at_);
    at_ += size;
    return bytes_.substr(at_ - size, size);
  }
  unsigned next() { return static_cast<unsigned char>(take(1)[0]); }
  std::uint64_t varint() {
    std::uint64_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
      require(shift < 64);
      const unsigned part = next();
      number |= std::uint64_t{part & 127U} << shift;
      if (part < 128) return number;
    }
  }
  std::int64_t signed_varint() {
    const auto folded = varint();
    return static_cast<std::int64_t>((folded >> 1U) ^ (0 - (folded & 1U)));
  }

  std::size_t walk_record(std::size_t depth) {
    std::int64_t id = 0;
    for (unsigned head = next(); head != 0; head = next()) {
      id = std::clamp<std::int64_t>(head >> 4U == 0 ? signed_varint() : id + (head >> 4U), 0, 127);
      path_ += static_cast<char>(id);
      walk(head & 15U, depth + 1);
      path_.pop_back();
    }
    return at_;
  }

  std::string_view bytes_;
  const std::function<void(const thrift_field&)>& visit_;
  std::string path_;
  std::size_t at_ = 0;
};

}  // namespace

std::size_t walk_thrift(std::string_view bytes,
                        const std::function<void(const thrift_field&)>& visit) {
  return thrift_walker(bytes, visit).walk(thrift_walker::record, 0);
}

std::string thrift_number(std::uint64_t number) {
  std::string bytes;
  for (number *= 2; number >= 128; number >>= 7U) bytes += static_cast<char>(number | 128U);
  return bytes + static_cast<char>(number);
}

}  // namespace starling::optimizers

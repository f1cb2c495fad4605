#include "optimizers/datasets/array/npy.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "messages/types/random.hpp"
#include "tests/optimizers/datasets/array/written.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using optimizers::data_error;
using support::scratch_folder;
using written::bytes_of;
using written::dictionary;
using written::npy;

namespace {

using floats = std::vector<float>;

template <class T>
void check_type(const scratch_folder& folder, const std::string& type) {
  const std::vector<T> values{T(0), T(1), T(100), T(T(0) - T(3)) > T(0) ? T(7) : T(-3)};
  CAPTURE(type);
  for (int version : {1, 2, 3}) {
    const auto read = optimizers::read_npy(
        folder.write("t.npy", npy(dictionary(type, "(4,)"), bytes_of(values), version)));
    REQUIRE(read);
    CHECK(read->shape == std::vector<std::size_t>{4});
    CHECK(read->values == floats(values.begin(), values.end()));
  }
}

data_error refused(const scratch_folder& folder, const std::string& bytes) {
  const auto path = folder.write("t.npy", bytes);
  const auto read = optimizers::read_npy(path);
  REQUIRE_FALSE(read);
  CHECK(read.error().file == path);
  return read.error();
}

const std::string six = bytes_of(std::vector<float>{1, 2, 3, 4, 5, 6});

}  // namespace

TEST_CASE("npy: all number types and versions come back as written") {
  const scratch_folder folder;
  check_type<float>(folder, "<f4");
  check_type<double>(folder, "<f8");
  check_type<std::int8_t>(folder, "|i1");
  check_type<std::uint8_t>(folder, "|u1");
  check_type<std::int16_t>(folder, "<i2");
  check_type<std::uint16_t>(folder, "<u2");
  check_type<std::int32_t>(folder, "<i4");
  check_type<std::uint32_t>(folder, "<u4");
  check_type<std::int64_t>(folder, "<i8");
  check_type<std::uint64_t>(folder, "<u8");
  check_type<std::int32_t>(folder, "=i4");
  const auto truths =
      optimizers::read_npy(folder.write("t.npy", npy<char>("|b1", "(3,)", {1, 0, 1})));
  REQUIRE(truths);
  CHECK(truths->values == floats{1, 0, 1});
  const auto big =
      optimizers::read_npy(folder.write("t.npy", npy<char>(">i2", "(2,)", {1, 2, -1, -1})));
  REQUIRE(big);
  CHECK(big->values == floats{258, -1});
  CHECK(big->type == optimizers::number_type{'i', 2, true});
}

TEST_CASE("npy: arrays of text are positions in their sorted words") {
  const scratch_folder folder;
  const std::vector<std::uint32_t> letters{'d', 'o', 'g', 'c',     0xE4, 't',
                                           'd', 'o', 'g', 0x1F600, 0,    0};
  const auto wide = optimizers::read_npy(folder.write("t.npy", npy("<U3", "(4,)", letters)));
  REQUIRE(wide);
  CHECK(wide->words == std::vector<std::string>{"c\xC3\xA4t", "dog", "\xF0\x9F\x98\x80"});
  CHECK(wide->values == floats{1, 0, 1, 2});
  const auto narrow = optimizers::read_npy(
      folder.write("t.npy", npy<char>("|S2", "(3,)", {'n', 'o', 'n', 0, 'n', 'o'})));
  REQUIRE(narrow);
  CHECK(narrow->words == std::vector<std::string>{"n", "no"});
  CHECK(narrow->values == floats{1, 0, 1});
}

TEST_CASE("npy: C order is taken as it is, Fortran order is turned") {
  const scratch_folder folder;
  const auto c = optimizers::read_npy(folder.write("c.npy", npy(dictionary("<f4", "(2, 3)"), six)));
  REQUIRE(c);
  CHECK(c->values == floats{1, 2, 3, 4, 5, 6});
  const auto f =
      optimizers::read_npy(folder.write("f.npy", npy(dictionary("<f4", "(2, 3)", true), six)));
  REQUIRE(f);
  CHECK(f->shape == std::vector<std::size_t>{2, 3});
  CHECK(f->values == floats{1, 3, 5, 2, 4, 6});
  // np.asfortranarray(np.arange(24).reshape(2, 3, 4)): the first index runs fastest.
  floats columns;
  for (int z = 0; z < 4; ++z) {
    for (int y = 0; y < 3; ++y) {
      for (int x = 0; x < 2; ++x) columns.push_back(static_cast<float>(12 * x + 4 * y + z));
    }
  }
  const auto solid = optimizers::read_npy(
      folder.write("s.npy", npy(dictionary("<f4", "(2, 3, 4)", true), bytes_of(columns))));
  REQUIRE(solid);
  for (std::size_t i = 0; i < 24; ++i) CHECK(solid->values[i] == static_cast<float>(i));
}

TEST_CASE("npy: the header may be written in other ways that mean the same") {
  const scratch_folder folder;
  for (const char* header : {
           "{\"shape\":(2,3),\"descr\":\"<f4\",\"fortran_order\":False}",
           "{ 'fortran_order' : False , 'shape' : ( 2 , 3 , ) , 'descr' : '<f4' }",
       }) {
    CHECK(optimizers::read_npy(folder.write("t.npy", npy(header, six))));
  }
}

TEST_CASE("npy: a file that is something else is refused where it differs") {
  const scratch_folder folder;
  CHECK(refused(folder, "PK\x03\x04 and so on").expected == "\\x93NUMPY");
  std::string version4 = npy(dictionary("<f4", "(6,)"), six);
  version4[6] = 4;
  CHECK(refused(folder, version4).offset == 6);
  const auto complex = refused(folder, npy(dictionary("<c8", "(6,)"), six));
  CHECK(complex.offset == 20);
  CHECK(complex.expected.find("numbers: bool, int8") == 0);
  CHECK(complex.found == "'<c8', complex numbers: save their parts, as with np.abs(a)");
  CHECK(refused(folder, npy(dictionary("|O", "(6,)"), six)).found.find("Python objects") == 6);
  for (const char* other :
       {"<U0", "<U999", "<M8[ns]", "", "f", "<i3", "<f1", "<f16", "<f4x", "|V4"}) {
    CAPTURE(other);
    CHECK(refused(folder, npy(dictionary(other, "(6,)"), six)).offset == 20);
  }
  CHECK(refused(folder, "PK\x03\x04 and so on").found.find("kind npz") != std::string::npos);
  CHECK(optimizers::read_npy(folder.path() / "none.npy").error().found == "no such file");
}

TEST_CASE("npy: headers that are no such dictionary are refused") {
  const scratch_folder folder;
  for (const char* header :
       {"", "{", "{}", "[]", "{'descr': '<f4'}", "{'descr': '<f4', 'descr': '<f4'}",
        "{'descr': '<f4', 'fortran_order': False, 'shape': (6,)} x",
        "{'descr': '<f4', 'fortran_order': Maybe, 'shape': (6,)}",
        "{'descr': '<f4', 'fortran_order': False, 'shape': (-6,)}",
        "{'descr': '<f4', 'fortran_order': False, 'shape': (6}",
        "{'descr': '<f4', 'fortran_order': False, 'shape': 6}",
        "{'descr': '<f4', 'fortran_order': False, 'shape': (1,1,1,1,1,1,1,1,6)}",
        "{'descr': '<f4', 'fortran_order': False, 'shape': (0,)}",
        "{'descr': [('a', '<f4')], 'fortran_order': False, 'shape': (6,)}",
        "{'descr': '<f4', 'fortran_order': False, 'shape': (6,), 'more': 1}"}) {
    CAPTURE(header);
    const auto e = refused(folder, npy(header, six));
    CHECK(e.offset >= 10);
  }
}

TEST_CASE("npy: a header that promises more than the file holds is refused before reading") {
  const scratch_folder folder;
  CHECK_FALSE(refused(folder, npy(dictionary("<f4", "(7,)"), six)).found.empty());
  CHECK(refused(folder, npy(dictionary("<f4", "(1000000000,)"), six)).offset == 128);
  refused(folder, npy(dictionary("<f4", "(4294967296, 4294967296)"), six));
  refused(folder, npy(dictionary("<f4", "(99999999999999999999999,)"), six));
  std::string long_header = npy(dictionary("<f4", "(6,)"), six, 2);
  long_header[11] = '\x7f';
  CHECK(refused(folder, long_header).offset == 8);
}

TEST_CASE("npy: numbers that are not finite are refused with their place") {
  const scratch_folder folder;
  const auto f4 = npy(dictionary("<f4", "(3,)"),
                      bytes_of(floats{1, 2, std::numeric_limits<float>::quiet_NaN()}));
  CHECK(refused(folder, f4).offset == f4.size() - 4);
  const auto f8 = npy(dictionary("<f8", "(2,)"), bytes_of(std::vector<double>{1, 1e300}));
  CHECK(refused(folder, f8).offset == f8.size() - 8);
}

TEST_CASE("npy: a valid file cut anywhere, too long, or with any byte changed") {
  const scratch_folder folder;
  const std::string good = npy(dictionary("<f4", "(2, 3)"), six);
  for (std::size_t n = 0; n < good.size(); ++n) {
    CHECK(refused(folder, good.substr(0, n)).offset <= n);
  }
  CHECK(refused(folder, good + "x").offset == good.size());
  messages::random_source random(29);
  for (std::size_t n = 0; n < good.size(); ++n) {
    for (int trial = 0; trial < 8; ++trial) {
      std::string changed = good;
      changed[n] = static_cast<char>(random.below(256));
      const auto read = optimizers::read_npy(folder.write("t.npy", changed));
      if (read) CHECK(read->values.size() <= 6);
    }
  }
}

TEST_CASE("npy: inputs of any shape are taken flat, with one label for each") {
  const scratch_folder folder;
  const auto x =
      folder.write("x.npy", npy<std::uint8_t>("|u1", "(4, 1, 2)", {0, 5, 1, 6, 2, 7, 3, 8}));
  const auto y = folder.write("y.npy", npy<std::int64_t>("<i8", "(4,)", {0, 1, 2, 3}));
  const auto set = optimizers::load_npy({.inputs = x, .labels = y, .test_fraction = 0.25}, 3);
  REQUIRE(set);
  CHECK(set->train->size() == 3);
  CHECK(set->test->size() == 1);
  CHECK(set->train->features == 2);
  CHECK(set->train->classes == 4);
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK(set->train->input(i)[0] == set->train->targets[i]);
    CHECK(set->train->input(i)[1] == set->train->targets[i] + 5);
  }
}

TEST_CASE("npy: pictures in bytes, wider integers or floats to 255 are those from 0 to 1") {
  const scratch_folder folder;
  const std::vector<std::uint8_t> pixels{0, 51, 255, 102, 7, 19, 200, 3};
  const auto y = folder.write("y.npy", npy<std::int64_t>("<i8", "(2,)", {0, 1}));
  const auto inputs = [&](const std::string& bytes) {
    const auto set = optimizers::load_npy(
        {.inputs = folder.write("x.npy", bytes), .labels = y, .test_fraction = 0}, 3);
    REQUIRE(set);
    // The order of the two examples follows from the hashes of the numbers as they are stored.
    auto both = set->train->inputs;
    if (both.front() != 0) std::ranges::rotate(both, both.begin() + 4);
    return both;
  };
  floats parts;
  for (const auto p : pixels) parts.push_back(static_cast<float>(p) / 255);
  const floats expected = inputs(npy("<f4", "(2, 2, 2)", parts));
  CHECK(expected == parts);
  CHECK(inputs(npy("|u1", "(2, 2, 2)", pixels)) == expected);
  CHECK(inputs(npy("|u1", "(2, 4)", pixels)) == expected);
  CHECK(inputs(npy("<i8", "(2, 4)", std::vector<std::int64_t>(pixels.begin(), pixels.end()))) ==
        expected);
  CHECK(inputs(npy("<f8", "(2, 2, 2)", std::vector<double>(pixels.begin(), pixels.end()))) ==
        expected);
}

TEST_CASE("whoever says so reads what is not finite too, and what no 32-bit float can hold") {
  const scratch_folder folder;
  constexpr double infinity = std::numeric_limits<double>::infinity();
  const std::vector<double> values{1, std::numeric_limits<double>::quiet_NaN(), -infinity, 1e300};
  const auto path = folder.write("t.npy", npy(dictionary("<f8", "(2, 2)"), bytes_of(values)));
  CHECK_FALSE(optimizers::read_npy(path));
  const auto read = optimizers::read_npy(path, optimizers::array_values::any);
  REQUIRE(read);
  CHECK(read->values[0] == 1);
  CHECK(std::isnan(read->values[1]));
  CHECK(read->values[2] == -static_cast<float>(infinity));
  CHECK(read->values[3] == static_cast<float>(infinity));
  CHECK(read->type == optimizers::number_type{'f', 8});
}

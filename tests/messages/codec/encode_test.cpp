#include "messages/codec/encode.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <string>

#include "messages/vocabulary/round_messages.hpp"
#include "tests/messages/codec/packed.hpp"
#include "tests/messages/codec/random_letters.hpp"

using namespace starling::messages;

namespace {

template <class T>
std::string hex(const T& message) {
  const auto bytes = encode(message);
  REQUIRE(bytes);
  CHECK(bytes->size() == encoded_size(message));
  std::string text;
  for (const std::byte b : *bytes) {
    constexpr const char* digits = "0123456789abcdef";
    text += digits[std::to_integer<unsigned>(b) >> 4U];
    text += digits[std::to_integer<unsigned>(b) & 15U];
  }
  return text;
}

tensor of(std::initializer_list<float> values) {
  return tensor(std::span<const float>(values.begin(), values.size()));
}
tensor of_doubles(std::initializer_list<double> values) {
  return tensor(std::span<const double>(values.begin(), values.size()));
}

enum class colour : unsigned char { red, green };

/// Everything that a message may be made of.
struct everything {
  bool flag = true;
  std::int16_t change = -300;
  colour paint = colour::green;
  std::string text = "hi";
  std::array<std::uint8_t, 2> key{1, 2};
  std::vector<node_id> members{{7}, {8}};
  std::pair<node_id, std::string> named{{9}, "x"};

  static constexpr auto name = "everything";
  static constexpr auto fields(auto& self) {
    return std::tie(self.flag, self.change, self.paint, self.text, self.key, self.members,
                    self.named);
  }
};

}  // namespace

namespace {

bool whole(real x) {
  return std::isfinite(x.value()) && std::trunc(x.value()) == x.value();
}

model_hash hash_of_sixes() {
  model_hash h;
  h.value.fill(std::byte{0x66});
  return h;
}

}  // namespace

TEST_CASE("the bytes of every kind of message are those of docs/protocols/codec.md") {
  const auto in_letter = [](const content& what) { return hex(letter{{1}, {2}, what}); };
  CHECK(in_letter(heartbeat{{7}}) ==
        "930102920091"
        "07");
  CHECK(in_letter(model_update{{3}, {2}, {300}, 0.5, of({1, -2})}) ==
        "9301029201950302cd012ccb3fe0000000000000c4080000803f000000c0");
  CHECK(in_letter(start_round{{1}, {}}) ==
        "930102920292"
        "01c400");
  CHECK(in_letter(request_update{{200}}) ==
        "930102920391"
        "ccc8");
  CHECK(in_letter(model_snapshot{{4}, of_doubles({1})}) ==
        "930102920492"
        "04d701000000000000f03f");
  CHECK(in_letter(hand_over{{5}, {0xaa, 0xbb}}) ==
        "930102920592"
        "05c402aabb");
  const std::string number(64, '6');
  const std::string model = "c420" + number;
  const auto h = hash_of_sixes();
  CHECK(in_letter(candidacy{{7}, {1}, h}) == "9301029206930701" + model);
  CHECK(in_letter(vote{{7}, {2}, h}) == "9301029207930702" + model);
  CHECK(in_letter(commit{{7}, {2}, h}) == "9301029208930702" + model);
  CHECK(in_letter(pledge{{7}, {3}, h, {2}, {{h, {2}}}}) ==
        "9301029209950703" + model + "029192" + model + "02");
  CHECK(in_letter(model_request{{7}, h}) == "930102920a9207" + model);
  CHECK(in_letter(range_list{{3}, {2}, {9}, 0.5, 2, {{h.value}}}) ==
        "930102920b96030209cb3fe00000000000000291" + model);
  CHECK(in_letter(range_request{{3}, 4, 2}) == "930102920c93030402");
  CHECK(in_letter(update_range{{3}, 4, tensor(1)}) == "930102920d930304c40400000000");
  CHECK(in_letter(shard_list{{3}, {2}, {9}, 0.5, 2, shared_bytes(h.bytes())}) ==
        "930102920e96030209cb3fe000000000000002" + model);
  CHECK(in_letter(update_shard{{3}, 4, tensor(1)}) == "930102920f930304c40400000000");
  CHECK(in_letter(shard_result{{3}, 4, tensor(1)}) == "9301029210930304c40400000000");
  CHECK(in_letter(shard_result_hash{{3}, 4, {h.value}}) == "9301029211930304" + model);
  CHECK(in_letter(shard_request{{3}, 4, shard_part::result}) == "930102921293030403");
  CHECK(in_letter(bucket_packet{{3}, 2, {7}, tensor(1)}) == "9301029213940302c40107c40400000000");
  CHECK(in_letter(program_packet{{3}, 2, 1, shared_bytes(h.bytes())}) ==
        "930102921494030201" + model);
  CHECK(in_letter(stage_packet{{3}, true, 2, 1, 0, 4, 5, 6, 0.0, 0.0, 0, tensor(1)}) ==
        "93010292159c03c3020100040506cb0000000000000000cb000000000000000000c40400000000");
  CHECK(in_letter(stage_status{{3}, false, 2, 1, 4, true, false, 5, 6, 7, {{{8}, 9}}}) ==
        "93010292169b03c2020104c3c205060791920809");
  CHECK(in_letter(evaluation_order{{3}, 2, 1, {4}, tensor(1)}) ==
        "9301029217950302019104c40400000000");
  CHECK(in_letter(particle_status{
            {3}, 2, 1, {4}, tensor(1), {{evaluation_status::failed, {}, "x", 0.0}}, true}) ==
        "9301029218970302019104c4040000000091940190a178cb0000000000000000c3");
  CHECK(in_letter(search_status{{3}, 2, 1, 4, tensor(1), {0.0}, true}) ==
        "93010292199703020104c4040000000091cb0000000000000000c3");
}

TEST_CASE("whatever a message is made of is written and counted") {
  CHECK(hex(everything{}) == "97c3d1fed401a26869c40201029207089209a178");
}

TEST_CASE("a million random letters are as msgpack-c packs them, and as long as was counted") {
  random_source random(11);
  std::vector<std::byte> room(500'000);
  msgpack::sbuffer theirs;
  testing::packer packer(theirs);
  std::size_t different = 0;
  std::array<std::size_t, std::variant_size_v<content>> of_kind{};
  for (std::size_t i = 0; i < 1'000'000; ++i) {
    letter l = testing::random_letter(random, i % 5'000 == 0 ? 40'000 : i % 20 == 0 ? 100 : 8);
    // msgpack-c packs whole numbers as integers, which a real is not.
    if (auto* u = std::get_if<model_update>(&l.what); u && whole(u->score)) u->score = real(0.1);
    ++of_kind[l.what.index()];
    theirs.clear();
    testing::pack(packer, l);
    const auto ours = encode(l, std::span<std::byte>(room));
    const bool same =
        ours && ours->size() == encoded_size(l) &&
        std::ranges::equal(*ours, std::as_bytes(std::span(theirs.data(), theirs.size())));
    different += same ? 0 : 1;
  }
  CHECK(different == 0);
  CHECK(*std::ranges::min_element(of_kind) > 900'000 / of_kind.size());
}

TEST_CASE("a message that does not fit is refused") {
  const letter l{{1}, {2}, start_round{{1}, tensor(10)}};
  std::vector<std::byte> room(encoded_size(l));
  const auto fits = encode(l, std::span<std::byte>(room));
  REQUIRE(fits);
  CHECK(fits->size() == room.size());
  const auto refused = encode(l, std::span<std::byte>(room).first(room.size() - 1));
  REQUIRE_FALSE(refused);
  CHECK(refused.error() == codec_refusal::too_long);
}

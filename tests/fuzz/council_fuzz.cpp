#include <cstdint>
#include <span>

#include "actors/exchange/vote/council.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;
using actors::council;
using actors::council_effects;
using messages::node_id;
using messages::time_point;

namespace {

constexpr std::uint32_t members = 4;
constexpr float poison = 66;

messages::tensor number(float value) {
  return messages::tensor(std::span<const float>(&value, 1));
}

/// Member 0 of four, and what the bytes of an input have the others say.
class talk {
 public:
  explicit talk(std::span<const std::uint8_t> script) : script_(script) {}

  void run() {
    while (!script_.empty()) step();
    for (int i = 0; i < 100; ++i) {
      const auto due = council_.next_deadline();
      if (!due) break;
      now_ = std::max(now_, *due);
      act([&](auto& out) { council_.wake(now_, out); });
      require(!council_.next_deadline() || *council_.next_deadline() > now_);
    }
  }

 private:
  std::uint8_t byte() {
    if (script_.empty()) return 0;
    const auto b = script_.front();
    script_ = script_.subspan(1);
    return b;
  }
  messages::model_hash model() {
    const auto which = byte() % 4;
    return which == 0 ? messages::model_hash{} : actors::hash_of(number(which == 3 ? poison : 1));
  }
  messages::content said() {
    const messages::round_number round{byte() % 8U};
    const messages::term_number term{byte() % 8U};
    switch (byte() % 8) {
      case 0:
        return messages::candidacy{round, term, model()};
      case 1:
        return messages::vote{round, term, model()};
      case 2:
        return messages::commit{round, term, model()};
      case 3: {
        messages::pledge p{round, term, model(), {byte() % 8U}, {}};
        for (auto i = byte() % 20; i > 0; --i) {
          p.voted.emplace_back(model(), messages::term_number{byte() % 8U});
        }
        return p;
      }
      case 4:
        return messages::model_request{round, model()};
      case 5:
        return messages::model_snapshot{round, number(byte() % 2 == 0 ? 1 : poison)};
      case 6:
        return messages::heartbeat{round};
      default:
        return messages::request_update{{~std::uint64_t{0}}};
    }
  }
  void step() {
    const auto what = byte();
    if (what < 200) {
      const node_id from{what % (members + 1)};
      const auto content = said();
      return act([&](auto& out) { council_.hear(from, content, now_, out); });
    }
    if (what < 220) {
      const messages::round_number next{decided_.value + 1};
      return act([&](auto& out) { council_.open({next, number(1), 0.5}, now_, out); });
    }
    if (what < 230) {
      const messages::round_number wanted{decided_.value + 1 + byte() % 4};
      return act([&](auto& out) { council_.seek(wanted, now_, out); });
    }
    now_ += std::chrono::milliseconds(byte() * 10);
    act([&](auto& out) { council_.wake(now_, out); });
  }
  template <class What>
  void act(What&& what) {
    council_effects out;
    what(out);
    for (const auto& one : out.said) require(!one.to || one.to->value < members + 1);
    while (const auto decision = council_.take()) {
      require(decision->round > decided_);
      require(actors::hash_of(decision->model) == decision->what.model);
      decided_ = decision->round;
    }
  }

  council council_{{members, 1, std::chrono::milliseconds(100)}, {0}, false};
  std::span<const std::uint8_t> script_;
  time_point now_{};
  messages::round_number decided_{0};
};

}  // namespace

/// Whatever the others say: rounds are decided in order, each once, with the model that was
/// decided.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  talk(std::span(data, size)).run();
  return 0;
}

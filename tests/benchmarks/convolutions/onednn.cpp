// Convolutions of the zoo, forward on 32 pictures and one thread: Starling's beside oneDNN's, which
// has its own layouts and is not charged for reordering. docs/decisions/0009 has the command.

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstring>

#include <dnnl.hpp>

#include "optimizers/networks/layers/picture/convolution.hpp"

namespace {

double milliseconds(const auto& work) {
  std::vector<double> all;
  for (int i = 0; i < 101; ++i) {
    const auto start = std::chrono::steady_clock::now();
    work();
    all.push_back(
        std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start)
            .count());
  }
  std::sort(all.begin(), all.end());
  return all[all.size() / 2];
}

constexpr unsigned examples = 32;

double of_onednn(unsigned side, unsigned channels, unsigned filters) {
  using dnnl::memory;
  const dnnl::engine cpu(dnnl::engine::kind::cpu, 0);
  dnnl::stream stream(cpu);
  const auto any = [](const memory::dims& shape) {
    return memory::desc(shape, memory::data_type::f32, memory::format_tag::any);
  };
  const dnnl::convolution_forward::primitive_desc how({dnnl::prop_kind::forward_training,
                                                       dnnl::algorithm::convolution_auto,
                                                       any({examples, channels, side, side}),
                                                       any({filters, channels, 3, 3}),
                                                       any({examples, filters, side, side}),
                                                       {1, 1},
                                                       {1, 1},
                                                       {1, 1}},
                                                      cpu);
  const std::unordered_map<int, memory> arrays{{DNNL_ARG_SRC, {how.src_desc(), cpu}},
                                               {DNNL_ARG_WEIGHTS, {how.weights_desc(), cpu}},
                                               {DNNL_ARG_DST, {how.dst_desc(), cpu}}};
  for (const auto& [name, one] : arrays)
    std::memset(one.get_data_handle(), 0, one.get_desc().get_size());
  const dnnl::convolution_forward layer(how);
  return milliseconds([&] {
    layer.execute(stream, arrays);
    stream.wait();
  });
}

double of_starling(unsigned side, unsigned channels, unsigned filters) {
  using namespace starling::optimizers;
  const layer_shape inputs{side, side, channels};
  const convolution layer({filters}, inputs);
  std::vector<float> w(layer.dimension()), x(examples * inputs.size()),
      y(examples * layer.outputs().size());
  arena scratch;
  return milliseconds([&] {
    layer.forward({examples, w.data(), x.data(), y.data(), nullptr, &scratch});
  });
}

}  // namespace

int main() {
  constexpr unsigned cases[][3] = {{28, 1, 32}, {14, 32, 64}, {28, 16, 16}, {7, 64, 64}};
  for (const auto& [side, channels, filters] : cases) {
    std::printf("%u x %u x %u to %u: %.2f ms, oneDNN %.2f ms\n", side, side, channels, filters,
                of_starling(side, channels, filters), of_onednn(side, channels, filters));
  }
}

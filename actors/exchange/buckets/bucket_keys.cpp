#include "actors/exchange/buckets/bucket_keys.hpp"

#include <stdexcept>
#include <utility>

#include "messages/security/stream/key_stream.hpp"

namespace starling::actors {

bucket_keys::bucket_keys(std::size_t nodes, entropy_source entropy)
    : entropy_(std::move(entropy)), last_rounds_(nodes) {
  messages::signing_seed signing;
  messages::agreement_seed agreement;
  entropy_(signing.mutate());
  entropy_(agreement.mutate());
  identity_ = std::make_shared<const messages::identity>(signing, agreement);
}

void bucket_keys::use_host_identity(std::shared_ptr<const messages::identity> host) {
  identity_ = std::move(host);
  on_host_ = true;
}

void bucket_keys::simulate() {
  if (on_host_) throw std::logic_error("a host must keep the keys of its secure sums secret");
  simulated_ = true;
  identity_ = std::make_shared<const messages::identity>(messages::signing_seed(),
                                                         messages::agreement_seed());
}

messages::key_material bucket_keys::entropy_for(std::uint64_t sum) const {
  messages::key_material fresh;
  if (simulated_) {
    messages::key_stream(messages::stream_key(), sum).fill(fresh.mutate());
  } else {
    entropy_(fresh.mutate());
  }
  return fresh;
}

}  // namespace starling::actors

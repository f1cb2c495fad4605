#include "actors/buckets/bucket_keys.hpp"

#include <utility>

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

messages::key_material bucket_keys::fresh_entropy() const {
  messages::key_material fresh;
  entropy_(fresh.mutate());
  return fresh;
}

}  // namespace starling::actors

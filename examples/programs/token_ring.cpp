// A protocol with a message of its own: a token that visits every site and counts its hops.

#include <starling/programs.hpp>

using namespace starling::programs;

namespace {

class token_ring final : public protocol_component {
 public:
  static constexpr const char* type_name = "token_ring";
  static std::vector<component_operation> added_operations() { return {{"Start"}, {"Hops"}}; }

  explicit token_ring(const component_context& context) : directory_(context.directory) {}

  bool receive(const protocol_message& message) override {
    if (message.name != "token" || !conforms(message.value, {element::int64, {1}}, 0)) return false;
    const auto hops = message.value.wholes[0];
    const auto site = directory_->peers.site_of(directory_->me);
    if (hops != static_cast<std::int64_t>(site.value_or(directory_->peers.sites.size())))
      return false;
    if (site) pass_on(*site + 1);
    hops_ = hops;
    return true;
  }

  /// `Hops` answers later, when the token has been here.
  bool ready(const component_call& request) override { return !request.is("Hops") || hops_ >= 0; }

  std::vector<tensor> call(const component_call& request) override {
    if (request.is("Hops")) return {make_integers({hops_})};
    if (!request.is("Start")) request.reject_operation();
    pass_on(0);
    return {make_trigger()};
  }

  bool exchange(starling::optimizers::state& saved) override {
    saved.exchange(hops_);
    return true;
  }

 private:
  /// After the last site, the token returns to the centre.
  void pass_on(std::size_t site) {
    const auto& peers = directory_->peers;
    send({site < peers.sites.size() ? peers.sites[site].peer : peers.centre, "token",
          make_integers({static_cast<std::int64_t>(site)})});
  }

  const peer_directory* directory_;
  std::int64_t hops_ = -1;
};

const registrar<token_ring> registered;

}  // namespace

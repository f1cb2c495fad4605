#include "deploy/cli/ros/dds/participant_driver.hpp"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <stdexcept>

#include <dds/dds.h>

#include "deploy/cli/ros/dds/wire_types.hpp"

namespace starling::deploy::dds {

namespace {

constexpr auto size_limit_xml = "<Internal><MaxSampleSize>2 MiB</MaxSampleSize></Internal>";
constexpr auto localhost_xml =
    "<General><Interfaces><NetworkInterface address='127.0.0.1'/></Interfaces>"
    "<AllowMulticast>false</AllowMulticast></General>,"
    "<Discovery><ParticipantIndex>auto</ParticipantIndex>"
    "<MaxAutoParticipantIndex>100</MaxAutoParticipantIndex>"
    "<Peers><Peer address='127.0.0.1'/></Peers></Discovery>";

std::int32_t checked(std::int32_t result, std::string_view action) {
  if (result >= 0) return result;
  throw std::runtime_error("DDS cannot " + std::string(action) + ": " + dds_strretcode(result));
}

/// Cyclone DDS reads a list of files and XML fragments, of which later ones take precedence.
std::string configuration(const participant_options& options) {
  const char* const more = options.localhost_only ? localhost_xml : std::getenv("CYCLONEDDS_URI");
  return std::string(size_limit_xml) + "," + (more != nullptr ? more : "");
}

auto make_qos(const quality_of_service& quality) {
  std::unique_ptr<dds_qos_t, void (*)(dds_qos_t*)> qos(dds_create_qos(), dds_delete_qos);
  dds_qset_reliability(qos.get(),
                       quality.reliable ? DDS_RELIABILITY_RELIABLE : DDS_RELIABILITY_BEST_EFFORT,
                       DDS_MSECS(100));
  dds_qset_history(qos.get(), DDS_HISTORY_KEEP_LAST, quality.depth);
  if (quality.latched) dds_qset_durability(qos.get(), DDS_DURABILITY_TRANSIENT_LOCAL);
  return qos;
}

template <class Message>
entity make_topic(entity owner, const std::string& topic) {
  const std::string name = "rt" + topic;
  return checked(
      dds_create_topic(owner, wire_type<Message>::descriptor, name.c_str(), nullptr, nullptr),
      "create the topic " + topic);
}

}  // namespace

participant::owned_domain::owned_domain(const participant_options& options)
    : handle(checked(dds_create_domain(options.domain, configuration(options).c_str()),
                     "join domain " + std::to_string(options.domain))) {}

participant::owned_domain::~owned_domain() {
  dds_delete(handle);
}

participant::participant(const participant_options& options)
    : domain_(options),
      handle_(checked(dds_create_participant(options.domain, nullptr, nullptr), "start")),
      waitset_(checked(dds_create_waitset(handle_), "start")) {
  // An empty waitset would not wait.
  checked(dds_waitset_attach(waitset_, waitset_, 0), "start");
}

void participant::wait(std::chrono::nanoseconds limit) const {
  checked(dds_waitset_wait(waitset_, nullptr, 0, std::max<dds_duration_t>(limit.count(), 0)),
          "wait");
}

std::vector<std::string> participant::take_warnings() const {
  std::vector<std::string> warnings;
  for (const endpoint& one : endpoints_) {
    std::uint32_t status = 0;
    checked(dds_take_status(one.handle, &status, one.incompatible_qos), "read a status");
    if (status != 0)
      warnings.push_back(one.topic + ": a node with incompatible QoS is not connected");
  }
  return warnings;
}

template <class Message>
publisher<Message>::publisher(participant& owner, const std::string& topic,
                              const quality_of_service& quality)
    : writer_(checked(dds_create_writer(owner.handle_, make_topic<Message>(owner.handle_, topic),
                                        make_qos(quality).get(), nullptr),
                      "publish on " + topic)) {
  owner.endpoints_.push_back({writer_, topic, DDS_OFFERED_INCOMPATIBLE_QOS_STATUS});
}

template <class Message>
bool publisher<Message>::publish(const Message& message) const {
  const auto sample = to_wire(message);
  const dds_return_t result = dds_write(writer_, &sample);
  return result != DDS_RETCODE_TIMEOUT && checked(result, "publish") == DDS_RETCODE_OK;
}

template <class Message>
bool publisher<Message>::has_subscribers() const {
  return dds_get_matched_subscriptions(writer_, nullptr, 0) > 0;
}

template <class Message>
bool publisher<Message>::flush(std::chrono::nanoseconds limit) const {
  return dds_wait_for_acks(writer_, limit.count()) == DDS_RETCODE_OK;
}

template <class Message>
subscription<Message>::subscription(participant& owner, const std::string& topic,
                                    const quality_of_service& quality)
    : reader_(checked(dds_create_reader(owner.handle_, make_topic<Message>(owner.handle_, topic),
                                        make_qos(quality).get(), nullptr),
                      "subscribe to " + topic)),
      depth_(quality.depth) {
  const entity has_messages = checked(dds_create_readcondition(reader_, DDS_ANY_STATE), "wait");
  checked(dds_waitset_attach(owner.waitset_, has_messages, 0), "wait");
  owner.endpoints_.push_back({reader_, topic, DDS_REQUESTED_INCOMPATIBLE_QOS_STATUS});
}

template <class Message>
std::vector<Message> subscription<Message>::take() const {
  using sample = typename wire_type<Message>::sample;
  std::vector<Message> taken;
  // Bounded, so that a flood on one topic does not starve the others.
  for (std::int32_t i = 0; i < depth_; ++i) {
    void* loan = nullptr;
    dds_sample_info_t info{};
    if (checked(dds_take(reader_, &loan, &info, 1, 1), "read") == 0) break;
    if (info.valid_data) taken.push_back(from_wire(*static_cast<const sample*>(loan)));
    dds_return_loan(reader_, &loan, 1);
  }
  return taken;
}

template class publisher<std::string>;
template class publisher<ros::laser_scan>;
template class publisher<ros::odometry>;
template class publisher<ros::goal_pose>;
template class publisher<ros::velocity>;
template class publisher<ros::stamped_velocity>;
template class subscription<std::string>;
template class subscription<ros::laser_scan>;
template class subscription<ros::odometry>;
template class subscription<ros::goal_pose>;
template class subscription<ros::velocity>;
template class subscription<ros::frame_links>;

}  // namespace starling::deploy::dds

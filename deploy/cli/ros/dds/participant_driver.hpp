#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

// Topics have absolute ROS names. Failures of DDS throw std::runtime_error. For one thread.

namespace starling::deploy::dds {

using entity = std::int32_t;

struct participant_options {
  std::uint32_t domain = 0;
  /// Discovers by unicast on the loopback interface, and ignores CYCLONEDDS_URI.
  bool localhost_only = false;
};

struct quality_of_service {
  bool reliable = true;
  bool latched = false;    ///< A new subscription receives earlier messages.
  std::int32_t depth = 1;  ///< This many messages are kept, and older ones are dropped.
};
inline constexpr quality_of_service sensor_data{.reliable = false};

/// A member of a DDS domain. It must outlive its publishers and subscriptions.
class participant {
 public:
  explicit participant(const participant_options& options);

  /// Returns when a subscription has a message, or after `limit`.
  void wait(std::chrono::nanoseconds limit) const;
  /// A warning for each topic on which a peer with incompatible settings has appeared.
  [[nodiscard]] std::vector<std::string> take_warnings() const;

 private:
  template <class Message>
  friend class publisher;
  template <class Message>
  friend class subscription;

  /// Deleting a domain deletes all its entities.
  struct owned_domain {
    explicit owned_domain(const participant_options& options);
    owned_domain(const owned_domain&) = delete;
    owned_domain& operator=(const owned_domain&) = delete;
    ~owned_domain();
    entity handle;
  };
  struct endpoint {
    entity handle;
    std::string topic;
    std::uint32_t incompatible_qos;  ///< The status bit, which differs for readers and writers.
  };

  owned_domain domain_;
  entity handle_;
  entity waitset_;
  std::vector<endpoint> endpoints_;
};

/// `Message` is a struct of actors/edge/ros/ros_messages.hpp, or std::string.
template <class Message>
class publisher {
 public:
  publisher(participant& owner, const std::string& topic, const quality_of_service& quality = {});

  /// Returns false if a slow subscriber has kept the message from being queued.
  bool publish(const Message& message) const;
  [[nodiscard]] bool has_subscribers() const;
  /// Returns whether all reliable subscribers have acknowledged all messages within `limit`.
  [[nodiscard]] bool flush(std::chrono::nanoseconds limit) const;

 private:
  entity writer_;
};

template <class Message>
class subscription {
 public:
  subscription(participant& owner, const std::string& topic,
               const quality_of_service& quality = {});

  /// Removes and returns the waiting messages, oldest first.
  [[nodiscard]] std::vector<Message> take() const;

 private:
  entity reader_;
  std::int32_t depth_;
};

}  // namespace starling::deploy::dds

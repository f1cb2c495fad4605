#include <filesystem>
#include <fstream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/network/peer/interface/peer_ticket.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/ros/ros_command.hpp"
#include "deploy/library/peers/peer.hpp"

namespace starling::deploy {

namespace {

/// The peer host and DDS cannot be waited for together.
constexpr std::chrono::milliseconds topics_poll_interval{5};
constexpr dds::quality_of_service text_quality{.depth = 100};

struct topic_bridge_flags {
  ros_flags network;
  std::vector<std::string> from_ros;
  std::vector<std::string> to_ros;
  std::string url;
  std::string ticket;
  std::string authority;
};

struct bridge_interrupted {};

std::string read_bridge_ticket(const std::string& path) {
  namespace fs = std::filesystem;
  std::ifstream file(path, std::ios::binary);
  // The path is not shown, because it may be a ticket that was given instead of its file.
  if (!file || fs::is_directory(path)) {
    throw CLI::ValidationError("--ticket", "must name a readable file that contains the ticket");
  }
  const auto shared =
      fs::status(path).permissions() & (fs::perms::group_all | fs::perms::others_all);
  if (shared != fs::perms::none) {
    throw CLI::ValidationError(path, "holds a key, but others may use it: chmod 600");
  }
  std::string text(actors::peer_ticket_text_max + 1, '\0');
  file.read(text.data(), std::ssize(text));
  text.resize(static_cast<std::size_t>(file.gcount()));
  const auto ticket = actors::parse_peer_ticket(text);
  if (!ticket) throw CLI::ValidationError(path, ticket.error());
  return text;
}

bool check_forwardable(const std::string& text, const std::string& topic) {
  if (ros::is_forwardable(text)) return true;
  log_line("warning: dropped a message on " + topic +
           " (accepted: up to 1 MiB of UTF-8 without NUL)");
  return false;
}

class topic_bridge {
 public:
  topic_bridge(const ros::topic_routes& routes, const ros_flags& network, peer_host& host)
      : host_(host), node_(network.participant_options()) {
    for (const auto& route : routes.from_ros) {
      sources_.push_back({route, {node_, route.ros_topic, text_quality}});
    }
    for (const auto& route : routes.to_ros) {
      sinks_.push_back({route, {node_, route.ros_topic, text_quality}});
      host_.subscribe(route.starling_topic);
    }
  }

  void poll() {
    node_.wait(topics_poll_interval);
    for (const auto& [route, reader] : sources_) {
      for (const auto& text : reader.take()) {
        if (!check_forwardable(text, route.ros_topic)) continue;
        host_.publish(route.starling_topic, messages::bytes_of(text));
      }
    }
    for (std::int32_t i = 0; i < text_quality.depth; ++i) {
      const auto event = host_.next_event(messages::duration::zero());
      if (!event) break;
      std::visit([this](const auto& one) { this->handle(one); }, *event);
    }
    print_warnings(node_.take_warnings());
  }

 private:
  void handle(const publication_received& publication) {
    const auto payload = publication.payload.bytes();
    const std::string text(reinterpret_cast<const char*>(payload.data()), payload.size());
    if (!check_forwardable(text, publication.topic)) return;
    for (const auto& [route, writer] : sinks_) {
      if (route.starling_topic != publication.topic || writer.publish(text)) continue;
      log_line("warning: dropped a message, because a subscriber of " + route.ros_topic +
               " is slow");
    }
  }
  void handle(const peer_joined& /*event*/) { log_line("connected"); }
  void handle(const peer_left& event) { handle_close(event.cause); }
  void handle(const peer_rejected& event) { handle_close(event.cause); }
  void handle(const peer_warning& event) { print_warnings({event.text}); }
  void handle(const auto& /*other*/) {}

  static void handle_close(const actors::close_cause& cause) {
    if (actors::is_permanent(cause.reason)) throw std::runtime_error("rejected: " + cause.detail);
    print_warnings({"disconnected, so messages are lost: " + cause.detail});
  }

  peer_host& host_;
  dds::participant node_;
  std::vector<std::pair<ros::topic_route, dds::subscription<std::string>>> sources_;
  std::vector<std::pair<ros::topic_route, dds::publisher<std::string>>> sinks_;
};

void run_topic_bridge(const topic_bridge_flags& flags) {
  if (flags.from_ros.empty() && flags.to_ros.empty()) {
    throw CLI::ValidationError("give --from-ros or --to-ros");
  }
  const auto routes = ros::parse_routes(flags.from_ros, flags.to_ros, flags.network.name_space);
  if (!routes) throw CLI::ValidationError(routes.error());
  peer_host_options options{.ticket = read_bridge_ticket(flags.ticket)};
  options.while_waiting = [] {
    if (asked_to_end()) throw bridge_interrupted{};
  };
  heed_end_signals();
  work_has_begun();
  try {
    peer_host host(options);
    topic_bridge bridge(*routes, flags.network, host);
    host.connect(flags.url, {.authority = flags.authority});
    while (!asked_to_end()) bridge.poll();
  } catch (const bridge_interrupted&) {
    log_line("interrupted while waiting for the peer host");
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError(error.what());
  }
}

}  // namespace

void add_ros_topics(CLI::App& parent) {
  auto& command = *parent.add_subcommand(
      "topics", "Forward `std_msgs/String` messages between ROS topics and Starling topics");
  const auto flags = std::make_shared<topic_bridge_flags>();
  command.add_option("URL", flags->url, "URL of a peer host")->required()->type_name("");
  command.add_option("--ticket", flags->ticket, "File (mode 0600) with a ticket from that host")
      ->required()
      ->type_name("FILE");
  command.add_option("--ca", flags->authority, "Certificate authority for an https URL")
      ->type_name("FILE");
  command.add_option("--from-ros", flags->from_ros, "Forward a ROS topic to a Starling topic")
      ->allow_extra_args(false)
      ->type_name("ROS_TOPIC=TOPIC");
  command.add_option("--to-ros", flags->to_ros, "Forward a Starling topic to a ROS topic")
      ->allow_extra_args(false)
      ->type_name("ROS_TOPIC=TOPIC");
  add_ros_flags(command, flags->network);
  command.callback([flags] { run_topic_bridge(*flags); });
}

}  // namespace starling::deploy

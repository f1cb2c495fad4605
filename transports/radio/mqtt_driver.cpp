#include "transports/radio/mqtt_driver.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "messages/threads/thread_driver.hpp"
#include "transports/radio/mosquitto_driver.hpp"

namespace starling::transports {

namespace {

/// A duty cycle can leave the line unused for an hour, so a thread serves the connection.
class mqtt_line final : public byte_pipe {
 public:
  mqtt_line(mqtt_address address, mqtt_line_options options)
      : address_(std::move(address)),
        options_(std::move(options)),
        format_(address_, options_.radio),
        thread_(messages::start_thread([this](const auto& problem) { return recover(problem); },
                                       [this] { run(); })) {}
  ~mqtt_line() override {
    {
      const std::scoped_lock lock(mutex_);
      clear_queue();
      stopping_ = true;
    }
    changed_.notify_all();
    thread_.join();
  }

  /// Waits for the first attempt to connect, and returns its error if that is permanent.
  std::optional<std::string> wait_for_refusal() {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, options_.wait, [this] { return connection_ != nullptr || error_; });
    if (!error_ || !error_->permanent) return std::nullopt;
    return address_.broker() + ": " + error_->reason;
  }

  void write(std::span<const std::byte> bytes) override {
    report_problems();
    const std::scoped_lock lock(mutex_);
    const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
    if (connection_ != nullptr && format_.take_expiry(now)) clear_queue();
    for (const auto& message : format_.encode(bytes, now)) {
      if (connection_ != nullptr) connection_->publish(format_.downlink_topic(), message);
    }
  }
  std::vector<std::byte> read() override {
    report_problems();
    const std::scoped_lock lock(mutex_);
    return std::exchange(received_, {});
  }

 private:
  static constexpr std::chrono::milliseconds stop_check_interval{100};
  static constexpr std::chrono::milliseconds retry_min{250};
  static constexpr std::chrono::milliseconds retry_max{30'000};
  static constexpr std::size_t problems_max = 100;

  /// The caller holds the mutex.
  void clear_queue() {
    if (connection_ != nullptr && !format_.clear_topic().empty())
      connection_->publish(format_.clear_topic(), mqtt_format::clear_command);
  }

  void run() {
    for (auto retry = retry_min;; retry = std::min(2 * retry, retry_max)) {
      if (serve_connection()) retry = retry_min;
      std::unique_lock lock(mutex_);
      if (changed_.wait_for(lock, retry, [this] { return stopping_; })) return;
    }
  }

  messages::after_failure recover(const std::exception_ptr& problem) {
    std::unique_lock lock(mutex_);
    add_problem("no connection to " + address_.broker() +
                ", retrying: " + messages::text_of(problem));
    return changed_.wait_for(lock, retry_max, [this] { return stopping_; })
               ? messages::after_failure::end
               : messages::after_failure::restart;
  }

  /// Serves one connection until it ends or the line closes. Returns whether it was ever usable.
  bool serve_connection() {
    mosquitto_connection connection(
        {address_, options_.login, options_.password, format_.uplink_topic(), format_.error_topic(),
         [this](std::string_view topic, std::string_view message) { receive(topic, message); }});
    const auto forget = [](mqtt_line* line) {  // also after an exception
      const std::scoped_lock lock(line->mutex_);
      line->connection_ = nullptr;
    };
    const std::unique_ptr<mqtt_line, decltype(forget)> forgets(this, forget);
    for (bool ended = false; !ended; changed_.notify_all()) {
      const auto error = connection.serve(stop_check_interval);
      const std::scoped_lock lock(mutex_);
      ended = error || stopping_;
      connection_ = !ended && connection.subscribed() ? &connection : nullptr;
      if (error) {
        error_ = error;
        add_problem("no connection to " + address_.broker() + ", retrying: " + error->reason);
      }
    }
    return connection.subscribed();
  }

  void receive(std::string_view topic, std::string_view message) {
    const std::scoped_lock lock(mutex_);
    const auto bytes = format_.decode(topic, message);
    if (!bytes) {
      add_problem(bytes.error());
    } else if (received_.size() + bytes->size() <= queue_bytes_max) {
      if (!bytes->empty()) format_.heard();
      received_.insert(received_.end(), bytes->begin(), bytes->end());
    }
  }

  /// Each distinct problem is reported once. The caller holds the mutex.
  void add_problem(const std::string& text) {
    if (known_problems_.size() < problems_max && known_problems_.insert(text).second)
      new_problems_.push_back(text);
  }

  void report_problems() {
    std::unique_lock lock(mutex_);
    const auto problems = std::exchange(new_problems_, {});
    lock.unlock();
    for (const auto& text : problems) options_.on_problem(text);
  }

  const mqtt_address address_;
  const mqtt_line_options options_;
  std::mutex mutex_;  ///< Guards the members below.
  std::condition_variable changed_;
  mqtt_format format_;
  mosquitto_connection* connection_ = nullptr;  ///< Set while it is subscribed.
  std::optional<mosquitto_connection::error> error_;
  std::vector<std::byte> received_;
  std::set<std::string> known_problems_;
  std::vector<std::string> new_problems_;
  bool stopping_ = false;
  std::jthread thread_;  ///< Last, because it uses all other members.
};

}  // namespace

messages::result<std::unique_ptr<byte_pipe>, std::string> open_mqtt(
    const std::string& address, const mqtt_line_options& options) {
  const auto parsed = parse_mqtt_address(address, options.radio.network_server);
  if (!parsed) return messages::failure{parsed.error()};
  if (!load_mosquitto())
    return messages::failure<std::string>{"MQTT needs a library: apt install libmosquitto1"};
  auto line = std::make_unique<mqtt_line>(*parsed, options);
  if (const auto refusal = line->wait_for_refusal()) return messages::failure{*refusal};
  return std::unique_ptr<byte_pipe>(std::move(line));
}

}  // namespace starling::transports

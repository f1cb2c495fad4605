// A Fast DDS participant that passes serialised messages through its standard streams.
//
// In:  "writer TOPIC TYPE QOS", "reader TOPIC TYPE QOS", "write TOPIC HEX"
// Out: "TOPIC HEX" for each message received
// QOS is reliable, best_effort or latched.

#include <algorithm>
#include <iostream>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include <fastdds/dds/domain/DomainParticipant.hpp>
#include <fastdds/dds/domain/DomainParticipantFactory.hpp>
#include <fastdds/dds/publisher/DataWriter.hpp>
#include <fastdds/dds/publisher/Publisher.hpp>
#include <fastdds/dds/subscriber/DataReader.hpp>
#include <fastdds/dds/subscriber/SampleInfo.hpp>
#include <fastdds/dds/subscriber/Subscriber.hpp>

namespace {

using namespace eprosima::fastdds::dds;
namespace rtps = eprosima::fastrtps::rtps;
using bytes = std::vector<unsigned char>;

struct raw_type : TopicDataType {
  explicit raw_type(const std::string& name) {
    setName(name.c_str());
    m_typeSize = 1024;
  }
  bool serialize(void* data, rtps::SerializedPayload_t* payload) override {
    const auto& message = *static_cast<bytes*>(data);
    std::copy(message.begin(), message.end(), payload->data);
    payload->length = static_cast<std::uint32_t>(message.size());
    return true;
  }
  bool deserialize(rtps::SerializedPayload_t* payload, void* data) override {
    static_cast<bytes*>(data)->assign(payload->data, payload->data + payload->length);
    return true;
  }
  std::function<std::uint32_t()> getSerializedSizeProvider(void* data) override {
    return [data] { return static_cast<std::uint32_t>(static_cast<bytes*>(data)->size()); };
  }
  void* createData() override { return new bytes; }
  void deleteData(void* data) override { delete static_cast<bytes*>(data); }
  bool getKey(void*, rtps::InstanceHandle_t*, bool) override { return false; }
};

struct printer : DataReaderListener {
  void on_data_available(DataReader* reader) override {
    constexpr auto digits = "0123456789abcdef";
    bytes message;
    SampleInfo info;
    while (reader->take_next_sample(&message, &info) == ReturnCode_t::RETCODE_OK) {
      if (!info.valid_data) continue;
      std::string line = reader->get_topicdescription()->get_name() + ' ';
      for (const unsigned char byte : message) line += {digits[byte / 16], digits[byte % 16]};
      const std::scoped_lock lock(output);
      std::cout << line << std::endl;
    }
  }
  std::mutex output;
};

template <class Qos>
Qos qos_named(const std::string& name) {
  Qos qos;
  qos.reliability().kind =
      name == "best_effort" ? BEST_EFFORT_RELIABILITY_QOS : RELIABLE_RELIABILITY_QOS;
  qos.durability().kind =
      name == "latched" ? TRANSIENT_LOCAL_DURABILITY_QOS : VOLATILE_DURABILITY_QOS;
  qos.history().depth = 100;
  qos.endpoint().history_memory_policy = rtps::PREALLOCATED_WITH_REALLOC_MEMORY_MODE;
  qos.data_sharing().off();
  return qos;
}

bytes from_hex(const std::string& hex) {
  bytes message;
  for (std::size_t i = 0; i < hex.size(); i += 2) {
    message.push_back(static_cast<unsigned char>(std::stoi(hex.substr(i, 2), nullptr, 16)));
  }
  return message;
}

}  // namespace

int main() {
  auto* factory = DomainParticipantFactory::get_instance();
  auto* participant = factory->create_participant(0, PARTICIPANT_QOS_DEFAULT);
  auto* publisher = participant->create_publisher(PUBLISHER_QOS_DEFAULT);
  auto* subscriber = participant->create_subscriber(SUBSCRIBER_QOS_DEFAULT);
  printer listener;
  std::map<std::string, DataWriter*> writers;
  for (std::string verb, name, argument, qos; std::cin >> verb >> name >> argument;) {
    if (verb == "write") {
      bytes message = from_hex(argument);
      writers.at(name)->write(&message);
      continue;
    }
    std::cin >> qos;
    participant->register_type(TypeSupport(new raw_type(argument)));
    auto* topic = participant->create_topic(name, argument, TOPIC_QOS_DEFAULT);
    if (verb == "writer") {
      writers[name] = publisher->create_datawriter(topic, qos_named<DataWriterQos>(qos));
    } else {
      subscriber->create_datareader(topic, qos_named<DataReaderQos>(qos), &listener);
    }
  }
  participant->delete_contained_entities();
  factory->delete_participant(participant);
}

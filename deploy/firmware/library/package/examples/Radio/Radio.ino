// An ESP32 with an SX1262 trains on its own samples, in the swarm of ../radio.yaml. It keeps its
// model across resets. It needs RadioLib 7. The pins are those of a Heltec WiFi LoRa 32 V3.

#include <LittleFS.h>
#include <RadioLib.h>
#include <bootloader_random.h>
#include <esp_random.h>
#include <starling_agent.h>

// Create this file from the output of `starling enroll`: xxd -i <board.bin >identity.h
static const uint8_t identity[] = {
#include "identity.h"
};

// These must equal the settings of the gateway's modem: data rate 5 of EU868.
static const float megahertz = 869.525f;
static const float bandwidth_khz = 125;
static const uint8_t spreading_factor = 7;
static const uint16_t preamble_symbols = 24;
// An RNode puts one byte before each packet, and expects one. Set 0 for a modem that does not.
static const size_t modem_header_bytes = 1;

static Module pins(8, 14, 12, 13);  // NSS, DIO1, reset, busy
static SX1262 radio(&pins);
static volatile bool radio_has_news = false;

// Replace this with your sensor. It simulates two temperatures, scaled to lie between -2 and 2.
// The label is 1 if the first is higher.
static int read_sensor(unsigned reading, float inputs[2]) {
  inputs[0] = (reading * 7 % 41) / 10.0f - 2;
  inputs[1] = (reading * 11 % 37) / 9.0f - 2;
  return inputs[0] > inputs[1];
}

static void collect_samples() {
  static unsigned reading = 0;
  for (int i = 0; i < 96; ++i) {
    float inputs[2];
    const int label = read_sensor(reading++, inputs);
    starling_agent_observe(inputs, 2, label);
  }
}

// Prints how many of 100 readings the model gets right, when that has changed. -1: there is none.
static void report_accuracy() {
  static int last = -2;
  int right = 0;
  for (unsigned reading = 0; reading < 100 && right >= 0; ++reading) {
    float inputs[2];
    const int label = read_sensor(reading, inputs);
    const int predicted = starling_agent_predict(inputs, 2);
    right = predicted < 0 ? -1 : right + (predicted == label);
  }
  if (right != last) {
    Serial.print("accuracy ");
    Serial.println(right);
  }
  last = right;
}

static const char* const slot_files[] = {"/model0", "/model1", "/session"};

static bool read_slot(unsigned slot, size_t offset, uint8_t* bytes, size_t size) {
  if (!LittleFS.exists(slot_files[slot])) return false;
  File file = LittleFS.open(slot_files[slot], "r");
  const bool is_whole = file && file.seek(offset) && file.read(bytes, size) == size;
  file.close();
  return is_whole;
}

static bool write_slot(unsigned slot, size_t offset, const uint8_t* bytes, size_t size) {
  File file = LittleFS.open(slot_files[slot], offset == 0 ? "w" : "a");
  const bool is_whole = file && file.write(bytes, size) == size;
  file.close();
  return is_whole;
}

static const starling_agent_storage storage = {read_slot, write_slot};

static void IRAM_ATTR on_radio_interrupt() {
  radio_has_news = true;
}

static void send_packet(const uint8_t* bytes, size_t size) {
  uint8_t packet[255] = {0};
  if (modem_header_bytes + size > sizeof packet) return;
  memcpy(packet + modem_header_bytes, bytes, size);
  delay(20);  // until the modem receives again
  radio.transmit(packet, modem_header_bytes + size);
}

static void halt(const char* why) {
  for (;; delay(5000)) Serial.println(why);
}

void setup() {
  Serial.begin(115200);
  const uint8_t coding_rate = 5, sync_word = 0x12;
  const int8_t power_dbm = 14;
  const float tcxo_volts = 1.8f;
  if (radio.begin(megahertz, bandwidth_khz, spreading_factor, coding_rate, sync_word, power_dbm,
                  preamble_symbols, tcxo_volts) != RADIOLIB_ERR_NONE) {
    halt("the radio does not start: check its pins");
  }
  if (!LittleFS.begin(true)) halt("there is no file system: choose a partition scheme with one");

  // With WiFi and Bluetooth off, the generator needs this entropy source.
  uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES];
  bootloader_random_enable();
  esp_fill_random(entropy, sizeof entropy);
  bootloader_random_disable();

  const char* error = starling_agent_start_radio(identity, sizeof identity, entropy, send_packet);
  if (error != nullptr) halt(error);
  starling_agent_restore(&storage);
  collect_samples();
  report_accuracy();
  radio.setPacketReceivedAction(on_radio_interrupt);
  radio.startReceive();
}

void loop() {
  if (!radio_has_news) return;
  const uint32_t round = starling_agent_round(), models = starling_agent_models_received();
  uint8_t packet[256];
  const size_t size = radio.getPacketLength();
  if (radio.readData(packet, size) == RADIOLIB_ERR_NONE && size > modem_header_bytes)
    starling_agent_receive_packet(packet + modem_header_bytes, size - modem_header_bytes);
  radio_has_news = false;  // the end of a transmission raises the interrupt too
  radio.startReceive();

  if (starling_agent_models_received() != models && !starling_agent_save(&storage))
    Serial.println("the model could not be saved");
  if (starling_agent_round() != round) collect_samples();
  report_accuracy();
}

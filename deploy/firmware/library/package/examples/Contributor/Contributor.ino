// An ESP32 trains on its own samples and contributes to the swarm of ../swarm.yaml, over Serial.
// On another chip, replace the entropy source and the call of setRxBufferSize.

#include <bootloader_random.h>
#include <esp_random.h>
#include <starling_agent.h>

// Create this file from the output of `starling enroll`: xxd -i <board.bin >identity.h
static const uint8_t identity[] = {
#include "identity.h"
};

// Replace this with your sensor. It simulates two temperatures, scaled to lie between -2 and 2.
// The label is 1 if the first is higher.
static void collect_samples(void) {
  static unsigned reading = 0;
  for (int i = 0; i < 96; ++i, ++reading) {
    const float inputs[] = {(reading * 7 % 41) / 10.0f - 2, (reading * 11 % 37) / 9.0f - 2};
    starling_agent_observe(inputs, 2, inputs[0] > inputs[1]);
  }
}

static void send_to_gateway(const uint8_t* bytes, size_t size) {
  Serial.write(bytes, size);
}

void setup() {
  Serial.setRxBufferSize(2048);
  Serial.begin(115200);

  // With the radio off, the generator needs this entropy source.
  uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES];
  bootloader_random_enable();
  esp_fill_random(entropy, sizeof entropy);
  bootloader_random_disable();

  const char* error = starling_agent_start(identity, sizeof identity, entropy, send_to_gateway);
  if (error != nullptr) Serial.println(error);
  collect_samples();
}

void loop() {
  const uint32_t last_round = starling_agent_round();
  for (int next = Serial.read(); next >= 0; next = Serial.read()) {
    const uint8_t received = next;
    starling_agent_receive(&received, 1);
  }
  if (starling_agent_round() != last_round) collect_samples();
}

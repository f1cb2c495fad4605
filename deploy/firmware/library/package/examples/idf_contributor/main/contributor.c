// An ESP32 trains on its own samples and contributes to the swarm of ../../swarm.yaml. The gateway
// is on UART 1, so the console stays free.

#include <bootloader_random.h>
#include <driver/uart.h>
#include <esp_random.h>
#include <esp_system.h>
#include <freertos/FreeRTOS.h>
#include <starling_agent.h>

enum { tx_pin = 4, rx_pin = 5 };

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

static void start_uart(void) {
  const uart_config_t format = {.baud_rate = 115200,
                                .data_bits = UART_DATA_8_BITS,
                                .stop_bits = UART_STOP_BITS_1,
                                .source_clk = UART_SCLK_DEFAULT};
  ESP_ERROR_CHECK(uart_driver_install(UART_NUM_1, 2048, 0, 0, NULL, 0));
  ESP_ERROR_CHECK(uart_param_config(UART_NUM_1, &format));
  ESP_ERROR_CHECK(uart_set_pin(UART_NUM_1, tx_pin, rx_pin, UART_PIN_NO_CHANGE, UART_PIN_NO_CHANGE));
}

static void send_to_gateway(const uint8_t* bytes, size_t size) {
  uart_write_bytes(UART_NUM_1, bytes, size);
}

void app_main(void) {
  start_uart();

  // With the radio off, the generator needs this entropy source.
  uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES];
  bootloader_random_enable();
  esp_fill_random(entropy, sizeof entropy);
  bootloader_random_disable();

  const char* error = starling_agent_start(identity, sizeof identity, entropy, send_to_gateway);
  if (error != NULL) esp_system_abort(error);
  for (;;) {
    collect_samples();
    const uint32_t last_round = starling_agent_round();
    while (starling_agent_round() == last_round) {
      uint8_t received;
      if (uart_read_bytes(UART_NUM_1, &received, 1, portMAX_DELAY) == 1)
        starling_agent_receive(&received, 1);
    }
  }
}

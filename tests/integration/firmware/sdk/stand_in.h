// The parts of ESP-IDF and its Arduino core that the library's examples use. Neither SDK is a
// package that the tests can install. stand_in.cpp implements these on QEMU's RISC-V machine.
#pragma once

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
struct HardwareSerial {
  size_t setRxBufferSize(size_t size) { return size; }
  void begin(unsigned long) {}
  int read();
  size_t write(const uint8_t* bytes, size_t size);
  size_t println(const char* text);
};
extern HardwareSerial Serial;
void setup();
void loop();

extern "C" {
#endif

#define ESP_ERROR_CHECK(call) ((call) == 0 ? (void)0 : esp_system_abort(#call))
#define portMAX_DELAY UINT32_MAX
enum { UART_PIN_NO_CHANGE = -1, UART_NUM_1, UART_DATA_8_BITS, UART_STOP_BITS_1, UART_SCLK_DEFAULT };
typedef struct {
  int baud_rate, data_bits, stop_bits, source_clk;
} uart_config_t;

int uart_driver_install(int port, int rx_size, int tx_size, int queue_size, void* queue, int flags);
int uart_param_config(int port, const uart_config_t* config);
int uart_set_pin(int port, int tx, int rx, int rts, int cts);
int uart_read_bytes(int port, void* bytes, uint32_t size, uint32_t ticks);
int uart_write_bytes(int port, const void* bytes, size_t size);
void bootloader_random_enable(void);
void bootloader_random_disable(void);
void esp_fill_random(void* bytes, size_t size);
void esp_system_abort(const char* message);
void app_main(void);

#ifdef __cplusplus
}
#endif

// The parts of ESP-IDF, its Arduino core and RadioLib that the library's examples use. None is a
// package that the tests can install. The sources beside this file implement them in QEMU.
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#ifdef __cplusplus
struct HardwareSerial {
  size_t setRxBufferSize(size_t size) { return size; }
  void begin(unsigned long) {}
  int read();
  size_t write(const uint8_t* bytes, size_t size);
  size_t print(const char* text);
  size_t println(const char* text);
  size_t println(int number);
};
extern HardwareSerial Serial;
void setup();
void loop();
inline void delay(unsigned long) {}
#define IRAM_ATTR

/// The files are those of QEMU's working folder.
struct File {
  int handle;
  explicit operator bool() const { return handle >= 0; }
  bool seek(uint32_t position);
  size_t read(uint8_t* bytes, size_t size);
  size_t write(const uint8_t* bytes, size_t size);
  void close();
};
struct FileSystem {
  bool begin(bool) { return true; }
  bool exists(const char* path);
  File open(const char* path, const char* mode);
};
extern FileSystem LittleFS;

/// A packet crosses the UART as a zero, its size, and its bytes.
#define RADIOLIB_ERR_NONE 0
struct Module {
  constexpr Module(uint32_t, uint32_t, uint32_t, uint32_t) {}
};
struct SX1262 {
  constexpr explicit SX1262(Module*) {}
  int16_t begin(float, float, uint8_t, uint8_t, uint8_t, int8_t, uint16_t, float) { return 0; }
  void setPacketReceivedAction(void (*action)());
  int16_t startReceive();
  size_t getPacketLength();
  int16_t readData(uint8_t* bytes, size_t size);
  int16_t transmit(const uint8_t* bytes, size_t size);
};
/// Raises the interrupt if the radio is receiving, and a packet has arrived.
void serve_radio();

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

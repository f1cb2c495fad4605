starling_library(transports
  CORES
    channel/endpoint.cpp
    channel/frame_reader.cpp
    channel/send_queue.cpp
    channel/traits.cpp
    datagram/datagram_format.cpp
    datagram/datagram_gate.cpp
    datagram/datagram_receiver.cpp
    datagram/datagram_sender.cpp
    datagram/datagram_session.cpp
    discovery/announcement.cpp
    discovery/listener_directory.cpp
    emulation/emulated_link.cpp
    fallback/fallback_session.cpp
    channel/route_choice.cpp
    fallback/route_hello.cpp
    framing/fragments.cpp
    framing/poller.cpp
    memory/byte_ring.cpp
    nat/member_format.cpp
    nat/format/nat_format.cpp
    radio/bridge.cpp
    radio/lora.cpp
    radio/mqtt_format.cpp
    radio/radio.cpp
    radio/round_trip.cpp
  SHELLS
    catalogue/catalogue_driver.cpp
    channel/session_driver.cpp
    discovery/discovery_driver.cpp
    fallback/multi_driver.cpp
    fallback/multi_session_driver.cpp
    ip/byte_stream_driver.cpp
    ip/datagram_port_driver.cpp
    ip/io_thread_driver.cpp
    ip/tcp_driver.cpp
    ip/tcp_dial_driver.cpp
    ip/tls_stream_driver.cpp
    ip/udp_driver.cpp
    ip/udp_host_driver.cpp
    ip/udp_port_driver.cpp
    memory/shm_driver.cpp
    memory/shm_session_driver.cpp
    ip/nat_address_driver.cpp
  DEPENDS starling::messages
  SHELL_DEPENDS Threads::Threads OpenSSL::SSL ${CMAKE_DL_LIBS})
find_package(nlohmann_json CONFIG REQUIRED)
target_link_libraries(starling_transports PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

starling_optional_part(starling_transports STARLING_NAT
  CORES
    nat/address_cookies.cpp
    nat/member_register.cpp
    nat/nat_agent.cpp
    nat/rendezvous.cpp
  SHELLS
    nat/gateway_mapping_driver.cpp
    nat/nat_driver.cpp
    nat/rendezvous_driver.cpp
  SHELL_DEPENDS miniupnpc natpmp)
starling_optional_part(starling_transports STARLING_WEBSOCKET
  SHELLS websocket/ws_driver.cpp websocket/ws_session_driver.cpp websocket/ws_upgrade_driver.cpp)
starling_optional_part(starling_transports STARLING_RADIO
  SHELLS radio/mosquitto_driver.cpp radio/mqtt_driver.cpp radio/serial_driver.cpp)

# These throw exceptions, so firmware leaves them out.
starling_optional_part(starling_transports STARLING_DEPLOY
  CORES
    http/channel/batches.cpp
    http/guard.cpp
    http/gzip.cpp
    http/multipart.cpp
    http/url.cpp
    http/wire_format.cpp
  SHELLS
    http/async/client_driver.cpp
    http/async/forward_driver.cpp
    http/channel/dialer_driver.cpp
    http/channel/polling_client_driver.cpp
    http/channel/polling_server_driver.cpp
    http/channel/polling_session_driver.cpp
    http/channel/routes_driver.cpp
    http/channel_host_driver.cpp
    http/client_driver.cpp
    http/connection_driver.cpp
    http/server_driver.cpp
    http/stream_driver.cpp
    http/tls_driver.cpp
  DEPENDS ZLIB::ZLIB)

starling_modules(starling_transports transports::registry)

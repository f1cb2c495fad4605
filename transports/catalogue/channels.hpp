#pragma once

// <starling/channels.hpp>: channels, discovery and emulated radios. See docs/protocols/links.md.

#include "transports/catalogue/catalogue_driver.hpp"
#include "transports/discovery/discovery_driver.hpp"
#include "transports/radio/radio.hpp"

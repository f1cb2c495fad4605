#pragma once

#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

/// Says what scripts can do, so that a swarm can be checked before any has started.
inline plug_ins plug_ins_of_scripts(plug_ins own = {}) {
  own.external_clients = own.clients_apply_fedprox = own.clients_apply_scaffold =
      own.clients_clip_rows = true;
  own.strategies = [](messages::node_id) -> std::unique_ptr<optimizers::strategy> {
    throw std::logic_error("no script has been started");
  };
  return own;
}

}  // namespace starling::actors

#include "actors/split/script_model_driver.hpp"

#include "actors/split/script_stage_driver.hpp"

#include "actors/split/split_plan.hpp"
#include "actors/workloads/script/script_fingerprints.hpp"

namespace starling::actors {

script_model::script_model(const swarm_options& options, const std::vector<nlohmann::json>& places,
                           std::size_t threads, const std::shared_ptr<script_group>& group,
                           script_stage_options stages)
    : parts_(options.split.parts),
      examples_(micro_batch_size(work_of_stages(options))),
      stages_(std::move(stages)) {
  for (const auto& place : places)
    scripts_[{place.at("number").get<std::uint32_t>()}] =
        std::make_shared<script_process>(options.script, place, threads, group);
}

host_offer script_model::offer(bool timed) {
  const auto& [node, script] = *std::ranges::min_element(
      scripts_, {}, [this](const auto& one) { return one.first.value % parts_; });
  const auto got = script->ask({{"do", "profile"},
                                {"examples", examples_},
                                {"ends", node.value % parts_ == 0},
                                {"timed", timed}});
  const auto& said = got.said;
  fingerprints_ = fingerprints_in(said);
  const auto unit = [&](const char* name) {
    const auto numbers = said.at(name).get<std::array<std::uint64_t, 4>>();
    return optimizers::unit_profile{numbers[0], numbers[1], numbers[2], numbers[3]};
  };
  return {.model = {said.at("blocks"), said.at("activations"), unit("block"), unit("ends")},
          .held_out = said.at("held_out")};
}

made_stage script_model::make_stage(messages::node_id node, const optimizers::model_part& part) {
  const auto& script = scripts_.at(node);
  const auto got = script->ask({{"do", "build"},
                                {"first", part.first_block},
                                {"blocks", part.blocks},
                                {"ends", part.has_ends}});
  std::size_t offset = 0;
  for (const auto& file : got.said.at("files")) {
    const auto name = file.at("name").get<std::filesystem::path>();
    if (name != name.filename()) script->refuse("the names of files");
    offset += (files_[name] = got.bytes.substr(offset, file.at("size").get<std::size_t>())).size();
  }
  made_stage made{nullptr, got.said.at("train"), got.said.at("held_out")};
  try {
    made.model = make_script_stage(script, got.said, stages_);
    return made;
  } catch (const script_failure&) {
    throw;
  } catch (const std::runtime_error& why) {
    throw invalid_swarm("--start-from", why.what());
  }
}

std::uint64_t script_model::peak_bytes() const {
  std::uint64_t all = 0;
  for (const auto& entry : scripts_) all += entry.second->peak_bytes();
  return all;
}

void script_model::release() {
  for (const auto& entry : scripts_) entry.second->ask({{"do", "release"}});
}

void script_model::finish() {
  for (const auto& entry : scripts_) entry.second->ask({{"do", "end"}});
  for (const auto& entry : scripts_) entry.second->await_exit();
}

}  // namespace starling::actors

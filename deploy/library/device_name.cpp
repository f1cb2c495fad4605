#include "deploy/library/device_name.hpp"

#include <variant>
#include <vector>

#include "deploy/config/swarm_file.hpp"

namespace starling::deploy {

messages::result<strategy::local_work, std::string> parse_device(const std::string& name) {
  const std::vector<override_value> all{{"strategy.kind", "sgd", "strategy.kind"},
                                        {"strategy.device", name, "strategy.device"}};
  const auto file = read_swarm_text("{}", "", ".", all, default_set::stored);
  if (file) return std::get<strategy::sgd>(file->options.strategy).work;
  auto wrong = file.error();
  wrong.file.clear();
  wrong.key.clear();
  return messages::failure{to_string(wrong)};
}

}  // namespace starling::deploy

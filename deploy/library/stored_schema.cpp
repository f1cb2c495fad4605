#include "deploy/library/stored_schema.hpp"

#include "actors/core/plan/plug_ins.hpp"
#include "optimizers/core/data/typed_schema.hpp"

namespace starling::deploy {

void adopt_schema(const std::map<std::string, std::string>& notes, const char* flag,
                  swarm_options& options, const run_wishes& wishes) {
  auto* table = std::get_if<dataset::csv>(&options.data);
  const auto stored = notes.find(optimizers::schema_key);
  if (table == nullptr || stored == notes.end() || options.privacy.enabled()) return;
  auto schema = optimizers::typed_schema_from_json(stored->second);
  if (!schema) throw invalid_swarm(flag, schema.error());
  if (table->where.empty() && !schema->where.empty()) {
    table->where = schema->where;
    wishes.tell(run_news::kind::remark,
                "as in the earlier training, data.where is " + schema->where);
  } else if (table->where != schema->where) {
    wishes.tell(run_news::kind::warning,
                "data.where differs from the earlier training, which had " +
                    (schema->where.empty() ? "all rows" : schema->where),
                {run_cause::model_warning});
    schema->where = table->where;
  }
  table->schema = std::make_shared<const optimizers::typed_schema>(*std::move(schema));
}

}  // namespace starling::deploy

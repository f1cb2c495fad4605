#include "actors/core/checkpoint/saved_reader.hpp"

#include "actors/core/plan/plug_ins.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/data/typed_schema.hpp"

namespace starling::actors {

void note_schema(plan& run, const optimizers::data_split& data) {
  if (!data.schema) return;
  optimizers::set_reader(run.options.data, reader_version::v3);
  auto& json = run.checkpoint_notes[optimizers::schema_key] = to_json(*data.schema);
  run.schema_hash = optimizers::schema_hash(json);
}

void note_reader(const plan& run, checkpoint& into) {
  const auto& data = run.options.data;
  if (run.program || std::holds_alternative<dataset::csv>(data) ||
      std::holds_alternative<dataset::sentences>(data))
    into.notes[optimizers::reader_key] =
        optimizers::reader_text(or_latest(optimizers::reader_of(data)));
}

reader_version saved_reader(const checkpoint& from, bool is_program) {
  if (from.notes.contains(optimizers::reader_key)) {
    const auto reader = optimizers::parse_reader(from.note(optimizers::reader_key));
    if (!reader) throw invalid_swarm("--resume", reader.error());
    return *reader;
  }
  if (is_program) return reader_version::unspecified;
  // Release 0.4.0 brought both this note and reader 2.
  return from.notes.contains("rules") ? reader_version::v2 : reader_version::v1;
}

}  // namespace starling::actors

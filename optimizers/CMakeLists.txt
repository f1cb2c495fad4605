# OpenBLAS itself, not Debian's libblas.so.3 alternative: the alternative may be the slow reference.
pkg_check_modules(OPENBLAS REQUIRED IMPORTED_TARGET GLOBAL openblas)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET GLOBAL libutf8proc)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET GLOBAL expat)
pkg_check_modules(ZIP REQUIRED IMPORTED_TARGET GLOBAL libzip)
find_package(nlohmann_json CONFIG REQUIRED)

if(STARLING_PICTURES)
  set(unpacks_pictures datasets/picture/unpack_picture.cpp)
  set(picture_libraries PkgConfig::PICTURES)
else()
  set(unpacks_pictures datasets/picture/no_pictures.cpp)
endif()

starling_library(optimizers
  CORES
    datasets/declared/declared_data.cpp
    datasets/declared/declared_table.cpp
    datasets/declared/row_draws.cpp
    datasets/array/halves.cpp
    datasets/array/idx.cpp
    datasets/array/idx_folder.cpp
    datasets/array/npy.cpp
    datasets/array/npy_header.cpp
    datasets/array/npz.cpp
    core/data/number_type.cpp
    core/model_files/safetensors_header.cpp
    datasets/array/stored_array.cpp
    datasets/columns/column_table.cpp
    core/data/dataset.cpp
    core/data/digits.cpp
    datasets/formats/converted_table.cpp
    datasets/formats/json_lines.cpp
    datasets/formats/workbook.cpp
    datasets/formats/xlsx.cpp
    datasets/formats/xml_part.cpp
    core/data/glyphs.cpp
    core/data/input_file.cpp
    core/data/load.cpp
    core/data/partition.cpp
    datasets/picture/orientation.cpp
    datasets/picture/picture.cpp
    datasets/picture/picture_folder.cpp
    core/data/whole_file.cpp
    embedded/small_mlp.cpp
    ${unpacks_pictures}
    core/data/scaling.cpp
    core/data/split.cpp
    datasets/schema/agree.cpp
    datasets/schema/fit_table.cpp
    datasets/schema/known_word.cpp
    datasets/schema/majority_spelling.cpp
    datasets/schema/member_schema.cpp
    datasets/schema/member_tables.cpp
    datasets/schema/own_examples.cpp
    datasets/schema/own_table.cpp
    datasets/schema/schema_bytes.cpp
    datasets/schema/unify.cpp
    datasets/schema/unit_check.cpp
    datasets/table/column_choice.cpp
    datasets/table/column_roles.cpp
    datasets/table/csv.cpp
    datasets/table/dialect.cpp
    datasets/table/separator.cpp
    datasets/table/spellings.cpp
    datasets/table/table_examples.cpp
    core/data/table_records.cpp
    datasets/table/table_values.cpp
    core/data/text_encoding.cpp
    core/data/typed_number.cpp
    datasets/table/word_book.cpp
    datasets/text/bpe_tokenizer.cpp
    datasets/text/byte_pairs.cpp
    datasets/text/json_settings.cpp
    datasets/text/sentences.cpp
    datasets/text/text_file.cpp
    datasets/text/tokenizer_export.cpp
    datasets/text/tokenizer_files.cpp
    datasets/text/word_split.cpp
    datasets/zip/zip_archive.cpp
    core/federated/adaptive_interval.cpp
    core/federated/corrected_learner.cpp
    core/federated/personal_learner.cpp
    core/federated/streamed_learner.cpp
    core/federated/model_changes.cpp
    core/federated/update_codec.cpp
    core/gradient/adam.cpp
    core/gradient/backdoor.cpp
    core/gradient/gradient_learner.cpp
    core/gradient/gradient_walker.cpp
    core/gradient/sgd.cpp
    core/gradient/learning_rate.cpp
    core/gradient/shuffled_batches.cpp
    core/gradient/stepping_model.cpp
    core/gradient/update_rule.cpp
    core/imbalance/class_weights.cpp
    core/imbalance/decision_threshold.cpp
    core/imbalance/ranking.cpp
    inference/decoding/attention_cache.cpp
    inference/decoding/cached_decoder.cpp
    inference/decoding/decoder_steps.cpp
    inference/decoding/row_product.cpp
    inference/generation.cpp
    inference/inputs/held_out_rows.cpp
    core/model_files/input_range.cpp
    inference/inputs/site_table.cpp
    inference/inputs/unit_factors.cpp
    core/metrics/held_out.cpp
    inference/metrics/judgement.cpp
    core/model_files/model_hashes.cpp
    inference/model/model_notes.cpp
    core/model_files/own_model.cpp
    core/model_files/safetensors.cpp
    inference/model_examples.cpp
    inference/model_loader.cpp
    inference/model_tables.cpp
    inference/npy.cpp
    inference/predictions.cpp
    inference/request/input_columns.cpp
    inference/request/predict_request.cpp
    core/kernels/blas.cpp
    core/kernels/blas_threads_driver.cpp
    core/kernels/curves.cpp
    core/kernels/halves.cpp
    core/kernels/max_pool.cpp
    core/kernels/products/bf16_tile.cpp
    core/kernels/products/blocked_product.cpp
    core/kernels/products/float_tile.cpp
    core/kernels/products/triangular_products.cpp
    core/kernels/products/weight_products.cpp
    core/kernels/row_products.cpp
    core/kernels/softmax.cpp
    core/kernels/sparse_rows.cpp
    core/kernels/small_batches.cpp
    networks/layers/picture/batch_norm.cpp
    networks/layers/picture/convolution.cpp
    networks/layers/picture/sparse_backward.cpp
    networks/layers/dense.cpp
    networks/layers/dropout.cpp
    core/layers/example_gradients.cpp
    networks/layers/gradient_error.cpp
    networks/layers/graph/graph_attention.cpp
    networks/layers/picture/group_norm.cpp
    core/layers/layer.cpp
    networks/layers/picture/pooling.cpp
    networks/layers/relu.cpp
    networks/layers/text/attention.cpp
    networks/layers/text/embedding.cpp
    networks/layers/text/hashing_embedder.cpp
    networks/layers/text/layer_norm.cpp
    networks/layers/text/linear.cpp
    networks/layers/text/low_rank.cpp
    core/machine/blas_buffers.cpp
    core/machine/control_group.cpp
    core/machine/memory.cpp
    core/models/catalogue.cpp
    core/models/clipped_sum.cpp
    core/models/loss.cpp
    core/models/mlp.cpp
    core/models/model.cpp
    networks/network.cpp
    core/models/partial_model.cpp
    core/models/picture_inputs.cpp
    core/models/zoo.cpp
    objective.cpp
    particle.cpp
    networks/pretrained/gpt2_config.cpp
    networks/pretrained/gpt2_layout.cpp
    networks/pretrained/gpt2_weights.cpp
    networks/pretrained/pretrained_model.cpp
    networks/pretrained/transformers_export.cpp
    networks/pretrained/transformers_folder.cpp
    privacy/audit/audit_bound.cpp
    privacy/audit/canary_audit.cpp
    privacy/audit/canary_model.cpp
    privacy/training/poisson_sampling.cpp
    privacy/training/private_learner.cpp
    privacy/training/private_model.cpp
    privacy/accounting/accountant.cpp
    privacy/accounting/analytic_gaussian.cpp
    privacy/accounting/calibration.cpp
    privacy/accounting/epsilon_curve.cpp
    privacy/accounting/fourier.cpp
    privacy/accounting/gaussian_steps.cpp
    privacy/accounting/loss_composition.cpp
    privacy/accounting/loss_distribution.cpp
    privacy/accounting/loss_tails.cpp
    privacy/accounting/pld.cpp
    privacy/accounting/renyi.cpp
    privacy/ledger/ledger_text.cpp
    privacy/ledger/privacy_ledger.cpp
    privacy/noise/discrete_gaussian.cpp
    privacy/noise/gaussian_mechanism.cpp
    privacy/noise/gaussian_table.cpp
    search/problems/catalogue.cpp
    search/problems/model_objective.cpp
    search/problems/standard_functions.cpp
    search/problems/tour_distance.cpp
    search/problems/tour_problem.cpp
    search/problems/tsplib.cpp
    search/problems/tsplib_matrix.cpp
    search/problems/tsplib_text.cpp
    reinforcement/environment.cpp
    reinforcement/environments/cart_pole.cpp
    reinforcement/environments/grid_world.cpp
    reinforcement/environments/robot_trips.cpp
    reinforcement/environments/robot_world.cpp
    reinforcement/episode_runner.cpp
    reinforcement/evaluation/fleet_evaluation.cpp
    reinforcement/evaluation/policy_evaluation.cpp
    reinforcement/learners/catalogue.cpp
    reinforcement/learners/clipped_adam.cpp
    reinforcement/learners/decision_transformer.cpp
    reinforcement/learners/dqn.cpp
    reinforcement/learners/episode_table.cpp
    reinforcement/learners/policy_gradient.cpp
    reinforcement/learners/reinforcement_learner.cpp
    reinforcement/learners/rollout.cpp
    reinforcement/learners/tabular.cpp
    reinforcement/policies/policy.cpp
    reinforcement/policies/policy_layers.cpp
    reinforcement/policies/policy_metadata.cpp
    reinforcement/policies/policy_networks.cpp
    reinforcement/policies/trajectory.cpp
    search_space.cpp
    core/server/server_step.cpp
    search/swarm/ant_colony.cpp
    search/swarm/ants/ant_system.cpp
    search/swarm/ants/city_map.cpp
    search/swarm/ants/colony_system.cpp
    search/swarm/ants/local_search.cpp
    search/swarm/ants/max_min.cpp
    search/swarm/ants/pheromone.cpp
    search/swarm/ants/three_opt.cpp
    search/swarm/ants/tour_builder.cpp
    search/swarm/ants/trail_rule.cpp
    search/swarm/ants/two_opt.cpp
    search/swarm/artificial_bee_colony.cpp
    search/swarm/catalogue.cpp
    search/swarm/cma_es.cpp
    search/swarm/covariance_eigen.cpp
    search/swarm/differential_evolution.cpp
    search/swarm/firefly.cpp
    search/swarm/grey_wolf.cpp
    search/swarm/particle_swarm/canonical_pso.cpp
    search/swarm/particle_swarm/fully_informed_pso.cpp
    search/swarm/particle_swarm/informants.cpp
    search/swarm/particle_swarm/particle_swarm.cpp
    search/swarm/particle_swarm/standard_pso_2011.cpp
    networks/stack/chain.cpp
    networks/stack/chain_in_halves.cpp
    networks/stack/layer_text.cpp
    networks/stack/residual.cpp
    networks/stack/tied_embedding.cpp
    vectors/code_products.cpp
    vectors/hnsw_graph.cpp
    vectors/text/text_embedder.cpp
    vectors/text/word_piece.cpp
    vectors/vector_code.cpp
    vectors/vector_store.cpp
  SHELLS
    backends/torch/torch_door_driver.cpp
  DEPENDS starling::messages ZLIB::ZLIB PkgConfig::OPENBLAS PkgConfig::UTF8PROC
    PkgConfig::EXPAT PkgConfig::ZIP ${picture_libraries})
target_link_libraries(starling_optimizers PRIVATE hwy::hwy $<BUILD_INTERFACE:starling_msgpack>
  $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
# The headers alone: its library is a wrapper around the libblas.so.3 alternative.
target_include_directories(starling_optimizers SYSTEM PRIVATE ${ARMADILLO_INCLUDE_DIRS})

# Square roots over whole vectors: errno, which nobody reads, would keep them scalar.
set_source_files_properties(core/gradient/adam.cpp PROPERTIES COMPILE_OPTIONS -fno-math-errno)

starling_optional_part(starling_optimizers STARLING_ONNX
  CORES
    onnx/format/external_data.cpp
    onnx/format/onnx_file.cpp
    onnx/format/onnx_graph.cpp
    onnx/format/onnx_hash.cpp
    onnx/format/onnx_writer.cpp
    onnx/layer_nodes.cpp
    onnx/onnx_embedder.cpp
    onnx/onnx_export.cpp
    onnx/onnx_import.cpp
    onnx/operators/double_product.cpp
    onnx/operators/elements.cpp
    onnx/operators/elementwise.cpp
    onnx/operators/indexing.cpp
    onnx/operators/normalisation.cpp
    onnx/operators/onnx_runner.cpp
    onnx/operators/operation.cpp
    onnx/operators/pictures.cpp
    onnx/operators/products.cpp
    onnx/operators/reductions.cpp
    onnx/operators/sequences.cpp
    onnx/operators/shapes.cpp
    onnx/stage/onnx_stage.cpp
    onnx/stage/row_sum.cpp
    onnx/stage/stage_plan.cpp
    onnx/stage/statistics.cpp
    programs/analysis/derived_part.cpp
    programs/analysis/disclosure.cpp
    programs/analysis/grades.cpp
    programs/analysis/inlining.cpp
    programs/analysis/row_path.cpp
    programs/analysis/types.cpp
    programs/analysis/validation.cpp
    programs/bundled/boosted_trees.cpp
    programs/bundled/catalogue.cpp
    programs/bundled/cox.cpp
    programs/bundled/crosstab.cpp
    programs/bundled/fedavg.cpp
    programs/bundled/glm.cpp
    programs/bundled/kaplan_meier.cpp
    programs/bundled/kmeans.cpp
    programs/bundled/pca.cpp
    programs/bundled/split.cpp
    programs/bundled/summary.cpp
    programs/compiler/compiler.cpp
    programs/compiler/cut.cpp
    programs/compiler/passes.cpp
    programs/compiler/places.cpp
    programs/compiler/schedule.cpp
    programs/graph/algebra_signatures.cpp
    programs/graph/control_signatures.cpp
    programs/graph/elementwise_signatures.cpp
    programs/graph/exchange_signatures.cpp
    programs/graph/nodes.cpp
    programs/graph/passport.cpp
    programs/graph/shape_signatures.cpp
    programs/graph/signature.cpp
    programs/graph/tensor_type.cpp
    programs/recorder/control.cpp
    programs/recorder/graph.cpp
    programs/recorder/operators.cpp
    programs/recorder/recording.cpp
    programs/recorder/slots.cpp
    programs/recorder/subgraphs.cpp
    programs/recorder/table.cpp
    programs/statistics/distributions.cpp
    programs/statistics/formula.cpp
    programs/statistics/model_frame.cpp
    programs/statistics/network_training.cpp
    programs/statistics/newton.cpp
    programs/statistics/options.cpp
    programs/statistics/predict.cpp
    programs/statistics/results.cpp
    programs/statistics/results_json.cpp
    vectors/text/sentence_model.cpp
  OTHERWISE onnx/no_onnx.cpp)
if(STARLING_ONNX)  # headers only, and in none of ours
  find_path(PROTOZERO_INCLUDE_DIR protozero/pbf_reader.hpp REQUIRED)
  target_include_directories(starling_optimizers SYSTEM PRIVATE ${PROTOZERO_INCLUDE_DIR})
endif()
starling_optional_part(starling_optimizers STARLING_DEVICES
  SHELLS backends/devices/cuda_driver.cpp backends/devices/opencl_driver.cpp
  OTHERWISE backends/devices/no_devices_driver.cpp)

starling_first_run_part(starling_optimizers embedded core/federated core/gradient core/imbalance core/kernels
  networks/layers core/machine core/models core/server networks/stack objective particle search_space
  datasets/array datasets/catalogue core/data/dataset core/data/digits core/data/glyphs
  core/data/input_file core/data/partition core/data/scaling core/data/split core/data/whole_file
  datasets/schema/member_tables core/data/text_encoding
  inference/model core/metrics/held_out networks/pretrained/pretrained_model
  inference/inputs/held_out_rows core/model_files/input_range inference/inputs/unit_factors core)

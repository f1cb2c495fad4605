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
    datasets/array/number_type.cpp
    datasets/array/safetensors_header.cpp
    datasets/array/stored_array.cpp
    datasets/columns/column_table.cpp
    datasets/dataset.cpp
    datasets/digits.cpp
    datasets/formats/converted_table.cpp
    datasets/formats/json_lines.cpp
    datasets/formats/workbook.cpp
    datasets/formats/xlsx.cpp
    datasets/formats/xml_part.cpp
    datasets/glyphs.cpp
    datasets/input_file.cpp
    datasets/catalogue/load.cpp
    datasets/partition.cpp
    datasets/picture/orientation.cpp
    datasets/picture/picture.cpp
    datasets/picture/picture_folder.cpp
    datasets/whole_file.cpp
    embedded/small_mlp.cpp
    ${unpacks_pictures}
    datasets/scaling.cpp
    datasets/split.cpp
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
    datasets/table/table_records.cpp
    datasets/table/table_values.cpp
    datasets/table/text_encoding.cpp
    datasets/table/typed_number.cpp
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
    federated/adaptive_interval.cpp
    federated/corrected_learner.cpp
    federated/personal_learner.cpp
    federated/streamed_learner.cpp
    federated/model_changes.cpp
    federated/update_codec.cpp
    gradient/adam.cpp
    gradient/backdoor.cpp
    gradient/gradient_learner.cpp
    gradient/gradient_walker.cpp
    gradient/sgd.cpp
    gradient/learning_rate.cpp
    gradient/shuffled_batches.cpp
    gradient/stepping_model.cpp
    gradient/update_rule.cpp
    imbalance/class_weights.cpp
    imbalance/decision_threshold.cpp
    imbalance/ranking.cpp
    inference/decoding/attention_cache.cpp
    inference/decoding/cached_decoder.cpp
    inference/decoding/decoder_steps.cpp
    inference/decoding/row_product.cpp
    inference/generation.cpp
    inference/inputs/held_out_rows.cpp
    inference/inputs/input_range.cpp
    inference/inputs/site_table.cpp
    inference/inputs/unit_factors.cpp
    inference/metrics/held_out.cpp
    inference/metrics/judgement.cpp
    inference/model/model_hashes.cpp
    inference/model/model_notes.cpp
    inference/model/own_model.cpp
    inference/model/safetensors.cpp
    inference/model_examples.cpp
    inference/model_loader.cpp
    inference/model_tables.cpp
    inference/npy.cpp
    inference/predictions.cpp
    inference/request/input_columns.cpp
    inference/request/predict_request.cpp
    kernels/blas.cpp
    kernels/blas_threads_driver.cpp
    kernels/curves.cpp
    kernels/halves.cpp
    kernels/max_pool.cpp
    kernels/products/bf16_tile.cpp
    kernels/products/blocked_product.cpp
    kernels/products/float_tile.cpp
    kernels/products/triangular_products.cpp
    kernels/products/weight_products.cpp
    kernels/row_products.cpp
    kernels/softmax.cpp
    kernels/sparse_rows.cpp
    kernels/small_batches.cpp
    layers/picture/batch_norm.cpp
    layers/picture/convolution.cpp
    layers/picture/sparse_backward.cpp
    layers/dense.cpp
    layers/dropout.cpp
    layers/example_gradients.cpp
    layers/gradient_error.cpp
    layers/graph/graph_attention.cpp
    layers/picture/group_norm.cpp
    layers/layer.cpp
    layers/picture/pooling.cpp
    layers/relu.cpp
    layers/text/attention.cpp
    layers/text/embedding.cpp
    layers/text/hashing_embedder.cpp
    layers/text/layer_norm.cpp
    layers/text/linear.cpp
    layers/text/low_rank.cpp
    machine/blas_buffers.cpp
    machine/control_group.cpp
    machine/memory.cpp
    models/catalogue.cpp
    models/clipped_sum.cpp
    models/loss.cpp
    models/mlp.cpp
    models/model.cpp
    models/network.cpp
    models/partial_model.cpp
    models/picture_inputs.cpp
    models/zoo.cpp
    objective.cpp
    particle.cpp
    pretrained/gpt2_config.cpp
    pretrained/gpt2_layout.cpp
    pretrained/gpt2_weights.cpp
    pretrained/pretrained_model.cpp
    pretrained/transformers_export.cpp
    pretrained/transformers_folder.cpp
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
    problems/catalogue.cpp
    problems/model_objective.cpp
    problems/standard_functions.cpp
    problems/tour_distance.cpp
    problems/tour_problem.cpp
    problems/tsplib.cpp
    problems/tsplib_matrix.cpp
    problems/tsplib_text.cpp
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
    server/server_step.cpp
    swarm/ant_colony.cpp
    swarm/ants/ant_system.cpp
    swarm/ants/city_map.cpp
    swarm/ants/colony_system.cpp
    swarm/ants/local_search.cpp
    swarm/ants/max_min.cpp
    swarm/ants/pheromone.cpp
    swarm/ants/three_opt.cpp
    swarm/ants/tour_builder.cpp
    swarm/ants/trail_rule.cpp
    swarm/ants/two_opt.cpp
    swarm/artificial_bee_colony.cpp
    swarm/catalogue.cpp
    swarm/cma_es.cpp
    swarm/covariance_eigen.cpp
    swarm/differential_evolution.cpp
    swarm/firefly.cpp
    swarm/grey_wolf.cpp
    swarm/particle_swarm/canonical_pso.cpp
    swarm/particle_swarm/fully_informed_pso.cpp
    swarm/particle_swarm/informants.cpp
    swarm/particle_swarm/particle_swarm.cpp
    swarm/particle_swarm/standard_pso_2011.cpp
    stack/chain.cpp
    stack/chain_in_halves.cpp
    stack/layer_text.cpp
    stack/residual.cpp
    stack/tied_embedding.cpp
    vectors/code_products.cpp
    vectors/hnsw_graph.cpp
    vectors/text/text_embedder.cpp
    vectors/text/word_piece.cpp
    vectors/vector_code.cpp
    vectors/vector_store.cpp
  SHELLS
    torch/torch_door_driver.cpp
  DEPENDS starling::messages ZLIB::ZLIB PkgConfig::OPENBLAS PkgConfig::UTF8PROC
    PkgConfig::EXPAT PkgConfig::ZIP ${picture_libraries})
target_link_libraries(starling_optimizers PRIVATE hwy::hwy $<BUILD_INTERFACE:starling_msgpack>
  $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
# The headers alone: its library is a wrapper around the libblas.so.3 alternative.
target_include_directories(starling_optimizers SYSTEM PRIVATE ${ARMADILLO_INCLUDE_DIRS})

# Square roots over whole vectors: errno, which nobody reads, would keep them scalar.
set_source_files_properties(gradient/adam.cpp PROPERTIES COMPILE_OPTIONS -fno-math-errno)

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
  SHELLS devices/cuda_driver.cpp devices/opencl_driver.cpp
  OTHERWISE devices/no_devices_driver.cpp)

starling_first_run_part(starling_optimizers embedded federated gradient imbalance kernels
  layers machine models server stack objective particle search_space
  datasets/array datasets/catalogue datasets/dataset datasets/digits datasets/glyphs
  datasets/input_file datasets/partition datasets/scaling datasets/split datasets/whole_file
  datasets/schema/member_tables datasets/table/text_encoding
  inference/model inference/metrics/held_out pretrained/pretrained_model
  inference/inputs/held_out_rows inference/inputs/input_range inference/inputs/unit_factors)

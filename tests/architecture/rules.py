"""The house rules as data, and one small function per rule.

A tree is a dict from path to text; a rule returns one sentence per violation.
"""
import re
import subprocess

from modules import Modules

# Who may include whom: a folder includes itself and what is listed. Tests include everything.
EDGES = {
    "messages": set(),
    "transports": {"messages"},
    "aggregation": {"messages"},
    "optimizers": {"messages"},
    "actors": {"messages", "transports", "aggregation", "optimizers"},
    "deploy": {"messages", "transports", "aggregation", "optimizers", "actors"},
    "examples": {"messages", "transports", "aggregation", "optimizers", "actors"},
    "tests": {"messages", "transports", "aggregation", "optimizers", "actors", "deploy"},
}
# The same for the folders of optimizers/programs. The core that runs a part uses no compiler.
PROGRAM_EDGES = {
    "optimizers/programs/graph/": {"graph"},
    "optimizers/programs/recorder/": {"graph", "recorder"},
    "optimizers/programs/analysis/": {"graph", "analysis"},
    "optimizers/programs/compiler/": {"graph", "analysis", "compiler"},
    **dict.fromkeys((f"actors/program/{folder}/" for folder in ("part", "roles", "control")),
                    {"graph", "analysis"}),
}
# Written in quotes although foreign: Highway includes the file once per instruction set, by name.
QUOTED_FOREIGN = {"hwy"}
# The public header, <starling/starling.hpp>, is for those who use the library from outside.
PUBLIC_HEADER_USERS = {"deploy", "examples", "tests"}

# A shell talks to CAF, the operating system, a clock or a foreign runtime; all else is a core.
SHELL = re.compile(r"(_actor|_driver)\.[ch]pp$|(^|/)main\.cpp$")
SHELL_FOLDERS = {
    "deploy/cli/": "the program: its terminal, its signals, the time on the wall",
    "deploy/experiments/bench/": "what is measured is time",
}
ONLY_IN_SHELLS = re.compile(
    r"#include <(caf/|prometheus/|sys/|netinet/|arpa/|net/|linux/|unistd\.h|netdb\.h|fcntl\.h"
    r"|poll\.h|pthread\.h|signal\.h|csignal|dirent\.h|dlfcn\.h|termios\.h|thread>|mutex>"
    r"|shared_mutex>|condition_variable>|future>|semaphore>|latch>|barrier>|random>|ctime>"
    r"|time\.h)")
CLOCK_OR_ENTROPY = re.compile(
    r"\b(steady_clock|system_clock|high_resolution_clock)::now\b|\brandom_device\b|\bs?rand\(\)"
    r"|\bgettimeofday\b|\bclock_gettime\b")
# Cores of the library neither read files nor write to a terminal. These read files, and only that.
QUIET_FOLDERS = {"messages", "transports", "aggregation", "optimizers", "actors"}
FILES_OR_OUTPUT = re.compile(r"#include <(iostream|fstream|cstdio|print)>|\bgetenv\(")
FILE_READERS = {
    "optimizers/core/data/": "data sets are files",
    "optimizers/datasets/": "data sets are files",
    "optimizers/core/machine/": "Linux tells a process its limits in files",
    "optimizers/onnx/format/external_data": "ONNX keeps large tensors in other files",
    "actors/core/topology/": "an edge list is a file",
}
# What one file may do that its kind may not: (path, what) -> why.
EXCEPTIONS = {
    ("messages/types/tensor.cpp", "#include <mutex>"): "all threads share the hashes of a storage",
    ("messages/types/storage/block_pool.hpp", "#include <mutex>"): "all threads share the pool",
    ("optimizers/core/machine/workspace.hpp", "#include <mutex>"):
        "all threads share large buffers",
    ("actors/core/plan/round_gate.hpp", "#include <mutex>"):
        "what all threads hold while it changes",
    ("aggregation/catalogue/rules.cpp", "#include <mutex>"): "all threads share the rules by name",
    ("messages/compression/own_codec.cpp", "#include <mutex>"): "all threads share them by name",
    ("actors/exchange/buckets/survivor_log.hpp", "#include <mutex>"):
        "the nodes of a host share the log",
    ("actors/core/task/server_plan.cpp", "#include <mutex>"): "members of a process share a step",
    ("transports/radio/airtime_scheduler.hpp", "#include <mutex>"): "leaves share a frequency",
    ("optimizers/core/kernels/blas.cpp", "getenv("):
        "OpenBLAS takes its kernel from the environment",
}

# Units that are tables or parts, tested where their whole is: unit -> test.
TESTED_AT = {
    **{f"optimizers/{unit}.cpp": f"tests/{test}" for test, units in {
        "optimizers/datasets/columns/cohort_test.cpp":
            "datasets/columns/cohort_reader datasets/columns/row_expression",
        "actors/program/withholding_test.cpp": "onnx/stage/withholding",
        "optimizers/onnx/operators/onnx_runner_test.cpp":
            "onnx/operators/resampling onnx/operators/signatures",
        "integration/knowledge/embedding_test.py":
            "onnx/backend/onnx_model onnx/operators/shortcuts",
        "optimizers/vectors/text/text_embedder_test.cpp": "vectors/text/sentence_settings",
        "integration/programs/no_guess_test.py":
            "datasets/table/left_out_rows programs/statistics/private_sums "
            "programs/statistics/site_units programs/statistics/design_columns",
        "python/programs/sources_test.py": "datasets/sources/table_sources",
        "simulation/program_test.cpp": "programs/bundled/study",
        "python/programs/paper_test.py":
            "datasets/columns/natural_spline programs/bundled/analysis programs/bundled/validate "
            "programs/bundled/summary_tables programs/statistics/cohort_options "
            "programs/statistics/cox_rows programs/statistics/glm_rows "
            "programs/statistics/merged_bins programs/statistics/quartiles "
            "programs/statistics/survival_counts"}.items() for unit in units.split()},
    **{f"actors/knowledge/{unit}.cpp": f"tests/actors/knowledge/{test}_test.cpp" for unit, test in {
        "agent/memory_index": "agent/agent_driver", "log/entry_codec": "log/batch",
        "patterns/experience": "patterns/pattern_view", "patterns/planner": "patterns/pattern_view",
        "replica/replica_load": "replica/ninety_days"}.items()},
    "actors/program/part/call_checks.cpp": "tests/actors/program/withholding_test.cpp",
    "deploy/programs/study_file.cpp": "tests/python/programs/study_test.py",
    **{f"deploy/server/federation/plan/{unit}.cpp":
       "tests/deploy/server/federation/plan/run_plan_test.cpp" for unit in (
           "plan_review", "plan_settings", "roster", "run_output", "run_queue", "run_results",
           "site_file")},
    "deploy/server/federation/plan/views.cpp": "tests/integration/federation/deployment_test.py",
    "actors/exchange/buckets/module.cpp": "tests/simulation/pairs_test.cpp",
    "actors/workloads/module.cpp": "tests/simulation/pairs_test.cpp",
    "actors/workloads/search/searchers.cpp": "tests/simulation/pairs_test.cpp",
    "actors/network/module.cpp": "tests/integration/hosts_test.py",
    "deploy/modules/network/hosts_service.cpp": "tests/integration/hosts_test.py",
    "deploy/modules/inference/input_record.cpp": "tests/deploy/library/model_record_test.cpp",
    "deploy/modules/metrics/metrics_service.cpp": "tests/integration/prometheus_test.py",
    "deploy/modules/network/file_marks.cpp": "tests/deploy/config/swarm_file_test.cpp",
    "deploy/modules/privacy/privacy_service.cpp": "tests/integration/privacy_test.py",
    "deploy/modules/programs/module.cpp": "tests/integration/left_out_test.py",
    "optimizers/onnx/module.cpp": "tests/integration/left_out_test.py",
    "deploy/modules/radio/agents_service.cpp": "tests/integration/firmware_test.py",
    "deploy/modules/secure/secure_keys.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/modules/tools/module.cpp": "tests/integration/cli_test.py",
    "deploy/report/members/node_labels.cpp":
        "tests/deploy/modules/network/deployment_view_test.cpp",
    "optimizers/core/data/member_paths.cpp":
        "tests/optimizers/datasets/schema/member_tables_test.cpp",
    "optimizers/core/model_files/model_metadata.cpp":
        "tests/optimizers/inference/model/model_notes_test.cpp",
    "optimizers/datasets/module.cpp": "tests/optimizers/core/data/load_test.cpp",
    "optimizers/inference/module.cpp": "tests/actors/core/task/pretrained_task_test.cpp",
    "optimizers/networks/build_network.cpp": "tests/optimizers/networks/network_test.cpp",
    "optimizers/networks/module.cpp": "tests/optimizers/networks/network_test.cpp",
    **{f"actors/{unit}.cpp": "tests/deploy/embedding/running_swarm_driver_test.cpp"
       for unit in ("core/checkpoint/live_changes", "core/compatibility/idle_nodes",
                    "core/swarm/growth")},
    **{f"actors/{unit}.cpp": "tests/simulation/one_result_test.cpp" for unit in (
        "network/agreement/agreement_outcome", "network/agreement/host_table",
        "network/agreement/model_transfer",
        "network/agreement/run_agreement", "core/identity/run_identity",
        "core/swarm/monitor/progress_result")},
    **{f"actors/{unit}.cpp": "tests/simulation/promises_test.cpp" for unit in (
        "core/aggregator/aggregator_shape", "core/jury/defence", "core/plan/swarm_options",
        "simulator/invariants/promise_invariants")},
    **{f"deploy/report/members/record_{unit}.cpp": "tests/integration/one_result_test.py"
       for unit in ("check", "json")},
    "actors/core/identity/setting_lines.cpp": "tests/actors/network/host/wire/admission_test.cpp",
    **{f"optimizers/reinforcement/{unit}.cpp": f"tests/optimizers/reinforcement/{test}_test.cpp"
       for test, units in {
           "environments": "environment episode_runner environments/cart_pole "
                           "environments/grid_world environments/robot_trips "
                           "environments/robot_world",
           "learners/rollout": "policies/policy policies/policy_layers policies/policy_networks",
           "learners/catalogue": "evaluation/policy_evaluation learners/clipped_adam "
                                 "learners/decision_transformer learners/dqn "
                                 "learners/episode_table learners/policy_gradient "
                                 "learners/reinforcement_learner learners/tabular "
                                 "policies/trajectory"}.items() for unit in units.split()},
    **{f"{unit}.cpp": "tests/simulation/reinforcement_test.cpp"
       for unit in ("actors/workloads/reinforcement/reinforcement",
                    "actors/workloads/reinforcement/policy_task",
                    "actors/workloads/reinforcement/reinforcement_plan",
                    "deploy/modules/workloads/reinforcement_keys",
                    "deploy/report/reinforcement/reinforcement_figures",
                    "deploy/report/reinforcement/reinforcement_json",
                    "optimizers/reinforcement/evaluation/fleet_evaluation",
                    "optimizers/reinforcement/policies/policy_metadata")},
    **{f"optimizers/vectors/{unit}.cpp": "tests/optimizers/vectors/vector_store_test.cpp"
       for unit in ("code_products", "hnsw_graph", "vector_code")},
    **{f"optimizers/vectors/text/{unit}.cpp": "tests/optimizers/vectors/text/text_embedder_test.cpp"
       for unit in ("sentence_model", "word_piece")},
    "deploy/report/diagnosis/agent_warnings.cpp": "tests/simulation/agent_warnings_test.cpp",
    "actors/network/agreement/run_agreement_failover.cpp": "tests/simulation/failover_test.cpp",
    "actors/core/aggregator/aggregator_async.cpp":
        "tests/actors/core/aggregator/aggregator_test.cpp",
    **{f"actors/core/compatibility/{unit}.cpp": "tests/actors/core/compatibility/table_test.cpp"
       for unit in ("external", "rejections", "rule_limits", "swarm_facts", "warnings")},
    **{f"actors/simulator/{unit}.cpp": "tests/simulation/fault_simulator_test.cpp"
       for unit in ("scenario", "scenario_draw", "scenario_promises", "fault_schedule")},
    **{f"actors/simulator/hosts/simulated_{unit}.cpp": "tests/simulation/hosts_test.cpp"
       for unit in ("machine", "hosts", "members", "process")},
    **{f"actors/network/host/{unit}.cpp": "tests/simulation/host_links_test.cpp" for unit in (
        "host_session", "courier/courier", "courier/evidence_keeper", "courier/guest_relay",
        "courier/host_dialer", "courier/host_stream", "courier/peer_gate")},
    **{f"actors/network/failover/root_{unit}.cpp": "tests/simulation/failover_test.cpp"
       for unit in ("failover", "message")},
    "actors/simulator/drawn_swarms.cpp": "tests/simulation/chaos_test.cpp",
    "deploy/experiments/simulate/small_swarm_reader.cpp":
        "tests/simulation/fault_simulator_test.cpp",
    "actors/core/swarm/monitor/progress_external.cpp":
        "tests/actors/core/external/external_members_driver_test.cpp",
    "actors/core/aggregator/aggregator_rewind.cpp":
        "tests/actors/core/aggregator/root_restart_test.cpp",
    **{f"actors/{unit}_checkpoint.cpp": "tests/simulation/resume_test.cpp"
       for unit in ("core/aggregator/aggregator", "core/node/node", "core/swarm/monitor/progress")},
    **{f"actors/exchange/buckets/bucket_{unit}.cpp":
       "tests/actors/core/aggregator/aggregator_buckets_test.cpp"
       for unit in ("collector", "sum", "summary")},
    **{f"actors/exchange/buckets/bucket_{unit}.cpp":
       "tests/actors/exchange/buckets/bucket_member_test.cpp"
       for unit in ("keys", "session")},
    "actors/exchange/buckets/bucket_peer.cpp": "tests/actors/core/node/node_buckets_test.cpp",
    "actors/knowledge/gun/gun_messages.cpp": "tests/actors/knowledge/gun/gun_router_test.cpp",
    **{f"actors/knowledge/log/{unit}.cpp": "tests/actors/knowledge/log/batch_test.cpp"
       for unit in ("author_log", "ban_record", "entries")},
    **{f"actors/knowledge/{unit}.cpp": "tests/actors/knowledge/replica/replica_test.cpp"
       for unit in ("graph/graph_view", "replica/replica_merge", "replica/replica_writes")},
    "actors/knowledge/sync/sync_messages.cpp": "tests/actors/knowledge/sync/synchronizer_test.cpp",
    **{f"actors/knowledge/agent/agent_{unit}.cpp":
       "tests/actors/knowledge/agent/agent_core_test.cpp" for unit in ("messages", "report")},
    "actors/core/node/node_catch_up.cpp": "tests/actors/core/node/node_test.cpp",
    "actors/core/node/node_shards.cpp": "tests/actors/exchange/shards/sharded_exchange_test.cpp",
    "actors/exchange/shards/sharded_exchange_sends.cpp":
        "tests/actors/exchange/shards/sharded_exchange_test.cpp",
    "actors/core/node/node_hears.cpp": "tests/actors/core/node/node_test.cpp",
    "actors/core/node/participant.cpp": "tests/actors/core/node/node_test.cpp",
    "actors/core/node/participant_luggage.cpp": "tests/simulation/population_test.cpp",
    "actors/edge/gateway/stand_in.cpp": "tests/integration/firmware_test.py",
    "actors/edge/agents.cpp": "tests/integration/firmware_test.py",
    "actors/core/task/federated.cpp": "tests/simulation/federated_test.cpp",
    "actors/core/task/client_exchange.cpp": "tests/python/numpy/exchange_test.py",
    "actors/core/external/client_scaffold.cpp": "tests/python/torch/member_protections_test.py",
    "actors/core/task/training_alone.cpp": "tests/python/numpy/exchange_test.py",
    "deploy/config/node_features.cpp": "tests/deploy/config/combinations_test.cpp",
    "optimizers/privacy/training/private_steps.cpp":
        "tests/optimizers/privacy/training/private_model_test.cpp",
    "actors/core/task/personal_models.cpp": "tests/simulation/federated_test.cpp",
    "actors/core/task/rare_classes.cpp": "tests/simulation/rare_classes_test.cpp",
    "actors/core/task/server_plan.cpp": "tests/simulation/federated_test.cpp",
    "actors/core/task/learning.cpp": "tests/actors/core/swarm/prepare_test.cpp",
    "actors/core/task/optimizing.cpp": "tests/simulation/particles_test.cpp",
    "actors/core/topology/graph.cpp": "tests/actors/core/topology/edge_list_test.cpp",
    "deploy/config/keys/adversaries.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/config/keys/aggregation.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/config/keys/data.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/config/keys/federated.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/modules/network/hosts_keys.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/config/keys/learning.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/config/keys/operation.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/modules/workloads/optimizing_keys.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/modules/privacy/privacy_keys.cpp": "tests/deploy/config/key_test.cpp",
    **dict.fromkeys(("actors/privacy/module.cpp",
                     "actors/core/compatibility/privacy_rejections.cpp"),
                    "tests/actors/privacy/private_training_test.cpp"),
    "deploy/modules/edge/radio_keys.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/config/keys/swarm.cpp": "tests/deploy/config/key_test.cpp",
    "deploy/library/extension/extension.cpp": "tests/deploy/library/extension/extensions_test.cpp",
    **{f"deploy/{unit}.cpp": "tests/integration/serve/site_test.py"
       for unit in ("server/api/posted_job", "server/live/live_page", "server/api/web_json")},
    "actors/jobs/format/result_check.cpp": "tests/integration/serve/jobs_test.py",
    "deploy/fleet/schedulers/manifests.cpp": "tests/integration/serve/services_test.py",
    "deploy/library/compliance/whole_run_compliance.cpp":
        "tests/deploy/library/state/compliance_driver_test.cpp",
    **{f"{unit}.cpp": "tests/simulation/program_test.cpp"
       for unit in ("actors/program/member/part_member", "actors/program/member/part_member_rounds",
                    "actors/program/member/protected_sums", "actors/program/swarm/program_plan",
                    "deploy/library/programs/whole_run_program", "deploy/programs/program_swarm")},
    **{f"actors/program/wire/{unit}.cpp": "tests/actors/program/wire/packet_stream_test.cpp"
       for unit in ("masked_sums", "stream_items")},
    "deploy/config/keys/programs/program.cpp": "tests/deploy/config/key_test.cpp",
    **{f"actors/program/part/part_{unit}.cpp": "tests/actors/program/part/part_test.cpp"
       for unit in ("exchanges", "message", "plan", "snapshot", "steps")},
    "actors/program/part/install_checks.cpp": "tests/actors/program/part/install_test.cpp",
    **{f"actors/program/{unit}.cpp": "tests/actors/program/components/contract_test.cpp"
       for unit in ("components/data_components", "components/index_components",
                    "components/learning_components", "components/network_components",
                    "components/registry", "roles/component", "roles/data_source", "roles/roles",
                    "roles/saved_values")},
    **{f"optimizers/programs/{unit}.cpp": "tests/actors/program/training_programs_test.cpp"
       for unit in ("bundled/fedavg", "bundled/split", "statistics/network_training")},
    "deploy/library/resume/whole_run_resume.cpp": "tests/deploy/library/training_test.cpp",
    "deploy/library/whole_run.cpp": "tests/deploy/library/training_test.cpp",
    **{f"optimizers/onnx/{unit}.cpp": "tests/optimizers/onnx/stage/onnx_stage_test.cpp"
       for unit in ("operators/double_product", "operators/elements", "operators/indexing",
                    "operators/reductions", "stage/row_sum", "stage/stage_plan",
                    "stage/statistics")},
    **{f"optimizers/programs/{unit}.cpp": "tests/optimizers/programs/compiler_test.cpp"
       for unit in ("analysis/derived_part", "analysis/disclosure", "analysis/inlining",
                    "analysis/types", "analysis/validation", "compiler/compiler",
                    "compiler/passes", "compiler/places", "graph/elementwise_signatures",
                    "graph/exchange_signatures", "graph/nodes", "graph/passport",
                    "graph/signature", "graph/tensor_type", "recorder/graph",
                    "recorder/recording")},
    **{f"optimizers/programs/{unit}.cpp": "tests/actors/program/language_test.cpp"
       for unit in ("compiler/cut", "compiler/schedule", "recorder/operators",
                    "recorder/subgraphs", "recorder/table")},
    **{f"optimizers/programs/{unit}.cpp": "tests/actors/program/leaks_test.cpp"
       for unit in ("analysis/grades", "analysis/row_path", "graph/algebra_signatures",
                    "graph/shape_signatures")},
    **{f"optimizers/programs/statistics/{unit}.cpp":
       "tests/optimizers/programs/statistics/formula_test.cpp"
       for unit in ("distributions", "options", "predict", "results", "results_json")},
    **{f"optimizers/programs/{unit}.cpp": "tests/integration/programs/command_test.py"
       for unit in ("bundled/boosted_trees", "bundled/catalogue", "bundled/cox", "bundled/crosstab",
                    "bundled/glm", "bundled/kaplan_meier", "bundled/kmeans", "bundled/pca",
                    "bundled/summary", "statistics/model_frame", "statistics/newton")},
    **{f"deploy/programs/results/{unit}.cpp": "tests/integration/programs/command_test.py"
       for unit in ("program_review", "results_figures", "results_report")},
    **{f"optimizers/programs/{unit}.cpp": "tests/actors/program/control/control_node_test.cpp"
       for unit in ("graph/control_signatures", "recorder/control")},
    "optimizers/programs/recorder/slots.cpp": "tests/actors/program/components/contract_test.cpp",
    "optimizers/core/gradient/adam.cpp": "tests/optimizers/core/gradient/update_rule_test.cpp",
    "optimizers/core/gradient/sgd.cpp": "tests/optimizers/core/gradient/update_rule_test.cpp",
}

LINES_MAX = 400
TEST_LINES_MAX = 600
COLUMNS_MAX = 100
FUNCTION_LINES_MAX = 70
# deploy/ may include everything, so nothing else stops it from collecting what belongs lower down.
DEPLOY_FOLDERS_MAX = 14
DEPLOY_PERCENT_MAX = 28
NAMES_REFUSED = {"util", "utils", "helper", "helpers", "common", "manager", "misc"}
SLEEP = re.compile(r"\b(sleep_for|sleep_until|usleep|sleep)\(")
UNFINISHED = re.compile(r"\b(TO" r"DO|FIX" r"ME|XX" r"X)\b")

SOURCE_FOLDERS = [folder for folder in EDGES if folder != "tests"]
LIBRARY_FOLDERS = [folder for folder in SOURCE_FOLDERS if folder != "examples"]
README_FOLDERS = [*EDGES, "cmake", "docs"]


def top(path):
    return path.split("/")[0]


def folder_of(path):
    return path.rpartition("/")[0]


def is_code(path):
    return path.endswith((".cpp", ".hpp")) and top(path) in EDGES


def is_shell(path):
    return bool(SHELL.search(path)) or path.startswith(tuple(SHELL_FOLDERS))


def numbered(text):
    return enumerate(text.split("\n"), 1)


def is_exception(path, code):
    return any(path == where and what in code for where, what in EXCEPTIONS)


def includes(tree):
    """Include edges point one way, and paths are written from the root."""
    for path, text in tree.items():
        if not is_code(path):
            continue
        for line, code in numbered(text):
            quoted = re.match(r'\s*#\s*include "([^"]+)"', code)
            target = quoted and top(quoted.group(1))
            if target in QUOTED_FOREIGN:
                continue
            if quoted and target not in EDGES:
                yield f'{path}:{line}: "{quoted.group(1)}" is not written from the root'
            elif quoted and target != top(path) and target not in EDGES[top(path)]:
                yield f"{path}:{line}: {top(path)} must not include {target}"
            elif "#include <starling/" in code and top(path) not in PUBLIC_HEADER_USERS:
                yield f"{path}:{line}: the public header is for users of the library"


def directions(tree):
    """No two folders include each other, not even by way of others."""
    edges = {}
    for path, text in tree.items():
        if is_code(path) and top(path) in LIBRARY_FOLDERS:
            for target in re.findall(r'#include "([^"]+)"', text):
                if target in tree and folder_of(target) != folder_of(path):
                    edges.setdefault(folder_of(path), {})[folder_of(target)] = (path, target)
    for start, targets in sorted(edges.items()):
        for there, (path, target) in sorted(targets.items()):
            if start < there and start in reached(edges, there):
                yield f"{path} includes {target}, whose folder leads back to {start}"


def modules(tree):
    """The core includes no module, and a module only those that it depends on."""
    table = Modules(tree.get("cmake/modules.txt", "core:\n"))
    for path, text in tree.items():
        if is_code(path) and top(path) in LIBRARY_FOLDERS:
            for target in re.findall(r'#include "([^"]+)"', text):
                if target in tree and table.of(target) not in table.may_use[table.of(path)]:
                    yield f"{path} ({table.of(path)}) includes {target} ({table.of(target)})"


def program_layers(tree):
    """Recorder, analysis, compiler and core of programs include only the layers below them."""
    for folder, allowed in PROGRAM_EDGES.items():
        for path in filter(is_code, (path for path in tree if path.startswith(folder))):
            for layer in re.findall(r'#include "optimizers/programs/(\w+)/', tree[path]):
                if layer not in allowed:
                    yield f"{path}: must not include optimizers/programs/{layer}"


def snippets(tree):
    """The C++ in these pages is part of a test or an example."""
    compiled = "".join("".join(text.split()) for path, text in tree.items()
                       if is_code(path) and top(path) in ("tests", "examples"))
    for path, text in tree.items():
        if path.startswith(("docs/reference/programs/", "docs/guides/embedding", "README")):
            for block in re.findall(r"```cpp\n(.*?)```", text, re.S):
                if "".join(block.split()) not in compiled:
                    yield f"{path}: no test or example has `{block.splitlines()[0]}`"


def reached(edges, start):
    """All folders that `start` includes, by way of others, too."""
    found, ahead = set(), [start]
    while ahead:
        new = set(edges.get(ahead.pop(), ())) - found
        found |= new
        ahead.extend(new)
    return found


def cores(tree):
    """CAF, sockets, threads and clocks are in *_actor, *_driver and the program only."""
    for path, text in tree.items():
        if not is_code(path) or top(path) == "tests" or is_shell(path):
            continue
        for line, code in numbered(text):
            if is_exception(path, code):
                continue
            if ONLY_IN_SHELLS.match(code) or CLOCK_OR_ENTROPY.search(code):
                yield f"{path}:{line}: a core must not use `{code.strip()}`"
            elif (FILES_OR_OUTPUT.search(code) and top(path) in QUIET_FOLDERS
                  and not path.startswith(tuple(FILE_READERS))):
                yield f"{path}:{line}: a core neither reads files nor prints: `{code.strip()}`"


def tests(tree):
    """Every unit outside the shells has a test at the same path."""
    for path in tree:
        if path.endswith(".cpp") and top(path) in LIBRARY_FOLDERS and not is_shell(path):
            test = TESTED_AT.get(path, f"tests/{path[:-4]}_test.cpp")
            if test not in tree:
                yield f"{path}: has no {test}"


def sizes(tree):
    """Files, lines and functions stay small."""
    for path, text in tree.items():
        if not is_code(path) and not path.endswith((".py", ".sh", ".cmake", "CMakeLists.txt")):
            continue
        limit = TEST_LINES_MAX if top(path) == "tests" else LINES_MAX
        if text.count("\n") > limit:
            yield f"{path}: {text.count(chr(10))} lines, at most {limit}"
        for line, code in numbered(text):
            if len(code) > COLUMNS_MAX:
                yield f"{path}:{line}: {len(code)} columns, at most {COLUMNS_MAX}"
        if is_code(path):
            yield from long_functions(path, text)


def layout(tree):
    """deploy/ has few folders of C++, and a limited share of its lines."""
    lines = {path: text.count("\n") for path, text in tree.items()
             if is_code(path) and top(path) in LIBRARY_FOLDERS}
    in_deploy = [path for path in lines if top(path) == "deploy"]
    folders = {path.split("/")[1] for path in in_deploy}
    if len(folders) > DEPLOY_FOLDERS_MAX:
        yield f"deploy: {len(folders)} folders of C++, at most {DEPLOY_FOLDERS_MAX}"
    percent = 100 * sum(lines[path] for path in in_deploy) / max(1, sum(lines.values()))
    if percent > DEPLOY_PERCENT_MAX:
        yield f"deploy: {percent:.1f} % of the lines of C++, at most {DEPLOY_PERCENT_MAX} %"


def long_functions(path, text):
    """Functions at namespace level; clang-format puts their braces in the first column."""
    start = None
    for line, code in numbered(text):
        if code.startswith("}") and start is not None:
            if line - start > FUNCTION_LINES_MAX:
                yield f"{path}:{start}: {line - start} lines, at most {FUNCTION_LINES_MAX}"
            start = None
        elif re.match(r"[A-Za-z].*\)[^;]*\{$", code) and not code.startswith("namespace"):
            start = line


def names(tree):
    """Names say what a thing is: no utils, no helpers, no get_."""
    for path, text in tree.items():
        words = set(re.split(r"[/_.]", path))
        if is_code(path) and words & NAMES_REFUSED:
            yield f"{path}: named {', '.join(sorted(words & NAMES_REFUSED))}"
        if is_code(path) and path.endswith(".hpp") and not is_shell(path):
            for line, code in numbered(text):
                if re.match(r"\s*[\w:<>\[\]*& ]+[ &*]get_\w+\(", code):
                    yield f"{path}:{line}: no get_: `{code.strip()}`"


def finished(tree):
    """Nothing is left for later, and no test sleeps."""
    for path, text in tree.items():
        for line, code in numbered(text):
            if UNFINISHED.search(code):
                yield f"{path}:{line}: unfinished: `{code.strip()}`"
            if top(path) == "tests" and is_code(path) and SLEEP.search(code):
                yield f"{path}:{line}: a test must not sleep"


def readmes(tree):
    """Each top-level folder says what lives there; links lead somewhere."""
    for folder in sorted(set(README_FOLDERS) & {top(path) for path in tree}):
        if f"{folder}/README.md" not in tree:
            yield f"{folder}: has no README.md"
    yield from dead_links(tree)


def dead_links(tree):
    known = set(tree) | {folder_of(path) for path in tree}
    known |= {"/".join(path.split("/")[:n]) for path in tree for n in range(1, path.count("/"))}
    for path, text in tree.items():
        if not path.endswith(".md"):
            continue
        text = re.sub(r"```.*?```", "", text, flags=re.S)  # C++ has ]( as well
        for target in re.findall(r"\]\(([^)#:]+)(?:#[^)]*)?\)", text):
            parts = folder_of(path).split("/") if "/" in path else []
            for part in target.rstrip("/").split("/"):
                parts = parts[:-1] if part == ".." else parts if part == "." else [*parts, part]
            if "/".join(parts) not in known:
                yield f"{path}: the link to {target} leads nowhere"


def commands(tree):
    """The commands that the documents tell a reader to type exist."""
    for path, text in tree.items():
        if not path.endswith(".md"):
            continue
        for block in re.findall(r"```sh\n(.*?)```", text, re.S):
            for word in re.findall(r"^\s*(?:\$ )?((?:[\w.-]+/)+[\w.-]+)", block, re.M):
                if not word.startswith("build/") and word not in tree:
                    yield f"{path}: {word} does not exist"


def formatted(tree, root="."):
    """clang-format 14 has nothing to change; None where it is not installed."""
    files = sorted(path for path in tree if is_code(path))
    try:
        answer = subprocess.run(["clang-format-14", "--dry-run", *files], cwd=root, text=True,
                                capture_output=True, check=False)
    except FileNotFoundError:
        return None
    return sorted({line.split(":")[0] + ": not formatted"
                   for line in answer.stderr.splitlines() if "[-Wclang-format" in line})


RULES = {rule.__name__: rule for rule in
         (includes, directions, cores, tests, sizes, layout, names, finished, readmes, commands,
          modules, program_layers, snippets, formatted)}

# deploy/site.sh builds the site from this file. README.md in this directory describes the parts.
site_name: Starling
site_description: Federated and decentralised learning that tolerates failures and Byzantine nodes
docs_dir: static  # repository_pages.py adds the pages
use_directory_urls: false
hooks: [repository_pages.py, github_markdown.py, offline_search.py]
extra_css: [starling.css]
extra:
  cpp_reference: !ENV STARLING_CPP_REFERENCE

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false  # no web fonts
  icon: {logo: material/bird}
  features:
    - content.code.copy
    - navigation.indexes
    - navigation.prune
    - navigation.sections
    - navigation.tabs
    - navigation.top
    - search.highlight
    - toc.follow
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

plugins:
  - search:
      # Splits keys such as `rounds.quorum` and flags such as `--virtual-time`, but not numbers.
      separator: '[\s\-,:;!=\[\]()"`/]+|\.(?!\d)'
  - offline

markdown_extensions:
  - toc: {permalink: true, toc_depth: 3}
  - pymdownx.highlight
  - pymdownx.superfences

nav:
  - Home: README.md
  - Index: docs/README.md
  - First steps:
      - docs/guides/installing.md
      - docs/guides/getting-started.md
      - docs/guides/tutorial.md
      - docs/guides/cpp-tutorial.md
      - docs/guides/concepts.md
      - docs/guides/choosing.md
      - docs/troubleshooting.md
  - Guides:
      - Training:
          - docs/guides/your-data.md
          - docs/guides/networks.md
          - docs/guides/gpu.md
          - docs/guides/pretrained.md
          - docs/guides/tuning.md
          - docs/guides/federated.md
          - docs/guides/large-models.md
          - docs/guides/split.md
          - docs/guides/optimizing.md
          - docs/guides/reinforcement.md
      - Trust:
          - docs/guides/robustness.md
          - docs/guides/privacy.md
          - docs/guides/secure-aggregation.md
          - docs/guides/verifying-a-run.md
          - docs/guides/compliance.md
      - Statistics:
          - docs/guides/statistics.md
          - docs/guides/study.md
          - docs/guides/different-sites.md
          - docs/guides/data-sources.md
          - docs/guides/program-sites.md
          - docs/guides/programs-training.md
      - Your own code:
          - docs/guides/scripts.md
          - docs/guides/python.md
          - docs/guides/pytorch.md
          - docs/guides/python-integrations.md
          - docs/guides/flower.md
          - docs/guides/own-process.md
          - docs/guides/embedding.md
          - docs/guides/own-program.md
      - Deployment:
          - docs/guides/deploy.md
          - docs/guides/clusters.md
          - docs/guides/federation.md
          - docs/guides/projects.md
          - docs/guides/services.md
      - Jobs and agents:
          - docs/guides/jobs.md
          - docs/guides/tasks.md
          - docs/guides/peers.md
          - docs/guides/agents.md
          - docs/guides/browser-agent.md
          - docs/guides/gun.md
      - Devices:
          - docs/guides/firmware.md
          - docs/guides/boards.md
          - docs/guides/radio.md
          - docs/guides/lorawan.md
          - docs/guides/continual.md
          - docs/guides/ros.md
  - Reference:
      - General:
          - docs/reference/swarm-file.md
          - docs/reference/life-cycle.md
          - docs/reference/limits.md
          - docs/reference/metrics.md
          - docs/reference/aggregation.md
          - docs/reference/privacy-accounting.md
          - docs/reference/agents.md
          - docs/reference/browser-agent.md
          - docs/reference/embeddings.md
          - docs/reference/vector-memory.md
          - docs/reference/glossary.md
          - docs/reference/compatibility.md
      - Programming:
          - Python API: docs/reference/python.md
          - docs/reference/cpp.md
          - C++ API: cpp/annotated.html
          - docs/reference/external-members.md
      - Federated programs:
          - docs/reference/programs/README.md
          - docs/reference/programs/bundled.md
          - docs/reference/programs/results.md
          - docs/reference/programs/api.md
          - docs/reference/programs/python.md
          - docs/reference/programs/operators.md
          - docs/reference/programs/compiler.md
          - docs/reference/programs/engine.md
          - docs/reference/programs/components.md
          - docs/reference/programs/roles.md
          - docs/reference/programs/file-format.md
          - docs/reference/programs/wire.md
          - docs/reference/programs/site-files.md
          - docs/reference/programs/cohorts.md
          - docs/reference/programs/studies.md
          - docs/reference/programs/disclosure.md
      - Command line:
          - docs/reference/commands.md
          - docs/reference/commands/conventions.md
          - docs/reference/commands/running.md
          - docs/reference/commands/run-directory.md
          - docs/reference/commands/models.md
          - docs/reference/commands/hosts.md
          - docs/reference/commands/access.md
          - docs/reference/commands/aggregate.md
          - docs/reference/commands/bench.md
      - File formats:
          - docs/reference/model-file.md
          - docs/reference/reinforcement.md
          - docs/reference/audit-log.md
          - docs/reference/compliance-files.md
          - docs/reference/job-store.md
          - docs/reference/agent-folder.md
          - docs/reference/checkpoint.md
          - docs/reference/search.md
          - docs/reference/events.md
          - docs/reference/fleet-file.md
          - docs/reference/host-lists.md
          - docs/reference/cluster-folder.md
          - docs/reference/site-file.md
          - docs/reference/site-record.md
          - docs/reference/isolation.md
          - docs/reference/evaluation.md
          - docs/reference/dictionary.md
          - docs/reference/table-readers.md
          - docs/reference/attack-grid.md
          - docs/reference/topology.md
      - Federated methods:
          - docs/reference/federated/server-steps.md
          - docs/reference/federated/local-steps.md
          - docs/reference/federated/rare-exchange.md
          - docs/reference/federated/fedbuff.md
          - docs/reference/federated/personal.md
          - docs/reference/federated/population.md
          - docs/reference/federated/by-loss.md
      - Swarm optimizers:
          - docs/reference/optimizers/functions.md
          - docs/reference/optimizers/particle_swarm.md
          - docs/reference/optimizers/differential_evolution.md
          - docs/reference/optimizers/cma_es.md
          - docs/reference/optimizers/bee_colony.md
          - docs/reference/optimizers/firefly.md
          - docs/reference/optimizers/grey_wolf.md
          - docs/reference/optimizers/ant_colony.md
  - Internals:
      - Development:
          - docs/architecture.md
          - CONTRIBUTING.md
          - docs/guides/fault-simulator.md
          - docs/reference/formal-model.md
      - Protocols:
          - docs/protocols/README.md
          - docs/protocols/codec.md
          - docs/protocols/compression.md
          - docs/protocols/envelope.md
          - docs/protocols/sealed-file.md
          - docs/protocols/secure-aggregation.md
          - docs/protocols/links.md
          - docs/protocols/http-channels.md
          - docs/protocols/nat.md
          - docs/protocols/hosts.md
          - docs/protocols/healing.md
          - docs/protocols/membership.md
          - docs/protocols/vote.md
          - docs/protocols/cosigning.md
          - docs/protocols/agreement.md
          - docs/protocols/failover.md
          - docs/protocols/federation.md
          - docs/protocols/shards.md
          - docs/protocols/buckets.md
          - docs/protocols/ranges.md
          - docs/protocols/split.md
          - docs/protocols/search.md
          - docs/protocols/calls.md
          - docs/protocols/scripts.md
          - docs/protocols/programs.md
          - docs/protocols/peers.md
          - docs/protocols/knowledge.md
          - docs/protocols/gun.md
          - docs/protocols/jobs.md
          - docs/protocols/radio.md
      - Benchmarks:
          - docs/benchmarks/README.md
          - docs/benchmarks/training.md
          - docs/benchmarks/tables.md
          - docs/benchmarks/networks.md
          - docs/benchmarks/devices.md
          - docs/benchmarks/large-models.md
          - docs/benchmarks/split.md
          - docs/benchmarks/many-hosts.md
          - docs/benchmarks/build.md
          - docs/benchmarks/federated.md
          - docs/benchmarks/programs.md
          - docs/benchmarks/flower.md
          - docs/benchmarks/federation.md
          - docs/benchmarks/lora.md
          - docs/benchmarks/pytorch.md
          - docs/benchmarks/privacy.md
          - docs/benchmarks/aggregation.md
          - docs/benchmarks/attacks.md
          - docs/benchmarks/optimizers.md
          - docs/benchmarks/reinforcement.md
          - docs/benchmarks/particles.md
          - docs/benchmarks/scaling.md
          - docs/benchmarks/link.md
          - docs/benchmarks/compression.md
          - docs/benchmarks/membership.md
          - docs/benchmarks/jobs.md
          - docs/benchmarks/knowledge.md
          - docs/benchmarks/maze.md
          - docs/benchmarks/firmware.md
      - Design decisions:
          - docs/decisions/README.md
          - docs/decisions/0001-virtual-time-is-the-same-actors.md
          - docs/decisions/0002-openblas.md
          - docs/decisions/0003-links-are-slots.md
          - docs/decisions/0004-points-are-tensors.md
          - docs/decisions/0005-bare-chunks-within-a-machine.md
          - docs/decisions/0006-a-codec-of-our-own.md
          - docs/decisions/0007-blake3-from-its-sources.md
          - docs/decisions/0008-the-front-of-the-library.md
          - docs/decisions/0009-kernels-of-networks.md
          - docs/decisions/0010-optimizer-state-is-held-once.md
          - docs/decisions/0011-agents-are-polled.md
          - docs/decisions/0012-jobs.md
          - docs/decisions/0013-snapshots-on-virtual-time.md
          - docs/decisions/0014-python-through-the-stable-abi.md
          - docs/decisions/0015-layout.md
          - docs/decisions/0016-one-library-for-each-format.md
          - docs/decisions/0017-jobs-are-actors.md
          - docs/decisions/0018-shards-are-pushed-to-regular-owners.md
          - docs/decisions/0019-a-star-pulls-ranges-and-sends-changes.md
          - docs/decisions/0020-own-matrix-kernels.md
          - docs/decisions/0021-tensors-are-not-copied.md
          - docs/decisions/0022-privacy-noise-and-ledger.md
          - docs/decisions/0023-private-rows-draw-their-own-place.md
          - docs/decisions/0024-a-mesh-votes-on-bucket-means.md
          - docs/decisions/0025-the-log-binds-the-files.md
          - docs/decisions/0026-programs-are-layers-of-folders.md
          - docs/decisions/0027-a-program-has-its-own-streams.md
          - docs/decisions/0028-a-part-keeps-its-own-inbox-and-timers.md
          - docs/decisions/0029-knowledge-travels-in-messages.md
          - docs/decisions/0030-agents-meet-at-a-coordinator.md
          - docs/decisions/0031-an-hnsw-graph-of-our-own.md
          - docs/decisions/0032-each-node-simulates-its-own-environment.md
          - docs/decisions/0033-listeners-broadcast-and-announce.md
          - docs/decisions/0034-the-ros-bridge-speaks-dds.md
          - docs/decisions/0035-images-and-one-library.md
          - docs/decisions/0036-tests-run-on-the-quick-build.md
          - docs/decisions/0037-hosts-agree-on-one-result.md
          - docs/decisions/0038-a-swarm-grows-between-rounds.md
          - docs/decisions/0039-core-and-modules.md
          - docs/decisions/0040-backup-roots.md
          - docs/decisions/0041-sites-run-ordinary-hosts.md
          - docs/decisions/0042-clients-compute-gradients.md
          - docs/decisions/0043-sites-merge-small-cells.md
          - docs/decisions/0044-an-agent-is-its-folder.md
          - docs/decisions/0045-no-limits-on-files-and-folders.md
          - docs/decisions/0046-runs-report-events.md
          - docs/decisions/0047-nodes-delegate-their-work.md
          - docs/decisions/0048-peers-agree-on-the-swarms-model.md
          - docs/decisions/0049-sources-are-typed.md
          - docs/decisions/0050-scripts-keep-their-loop.md
          - docs/decisions/0051-only-the-code-is-isolated.md
          - docs/decisions/0052-a-model-is-split-into-fixed-pipelines.md
          - docs/decisions/0053-defaults-that-were-unsafe.md
          - docs/decisions/0054-two-compilers-in-the-quick-build.md
          - docs/decisions/0055-every-actor-has-an-owner.md
          - docs/decisions/0056-healing.md
          - docs/decisions/0057-schedulers.md
          - docs/decisions/0058-a-search-is-its-journal.md
          - docs/decisions/0059-one-schema-from-profiles.md
          - docs/decisions/0060-a-script-runs-as-its-author-runs-it.md
          - docs/decisions/0061-boards-share-a-channel.md
          - docs/decisions/0062-the-record-is-the-state.md
          - docs/decisions/0063-a-model-without-a-witness.md
          - docs/decisions/0065-one-set-of-defaults.md
          - docs/decisions/0066-one-generation-of-toolchains.md
          - docs/decisions/0067-one-life-cycle.md
          - docs/decisions/0068-sums-with-weights-and-signed-spending.md
          - docs/decisions/0069-a-device-trains-all-nodes.md
  - Security: SECURITY.md
  - Changelog: CHANGELOG.md

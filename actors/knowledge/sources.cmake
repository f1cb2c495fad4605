# Included by actors/CMakeLists.txt; paths are from there.
starling_optional_part(starling_actors STARLING_KNOWLEDGE
  CORES knowledge/graph/graph_view.cpp knowledge/log/author_log.cpp knowledge/log/ban_record.cpp
    knowledge/log/batch.cpp knowledge/log/entries.cpp knowledge/patterns/pattern_view.cpp
    knowledge/replica/replica.cpp knowledge/replica/replica_merge.cpp
    knowledge/replica/replica_writes.cpp knowledge/sync/sync_messages.cpp
    knowledge/sync/synchronizer.cpp knowledge/gun/gun_messages.cpp knowledge/gun/gun_router.cpp
    knowledge/agent/agent_core.cpp knowledge/agent/agent_messages.cpp
  SHELLS knowledge/log/shared_verifier_driver.cpp knowledge/store/sqlite_store_driver.cpp
    knowledge/gun/relay_driver.cpp knowledge/gun/sea_driver.cpp
    knowledge/agent/agent_actor.cpp knowledge/agent/agent_driver.cpp
    knowledge/agent/agent_host_driver.cpp knowledge/agent/agent_report.cpp
    knowledge/agent/agent_setup_driver.cpp knowledge/agent/graph_watchers_driver.cpp
    knowledge/agent/sync_latency_driver.cpp knowledge/mcp/mcp_driver.cpp
    knowledge/sync/measurements_driver.cpp
  SHELL_DEPENDS sqlite3)

idf_component_register(SRCS contributor.c INCLUDE_DIRS .)

// Compiled against an installed Starling: headers and names of earlier releases that have moved.

#include <type_traits>

#include <starling/extensions.hpp>
#include <starling/jobs.hpp>
#include <starling/layers.hpp>
#include <starling/starling.hpp>
#include <starling/topics.hpp>

static_assert(std::is_class_v<starling::deploy::trained_model>);
static_assert(std::is_class_v<starling::deploy::predictions>);
static_assert(std::is_function_v<decltype(starling::deploy::to_trained_model)>);

#include <actors/core/task/optimizing.hpp>
#include <deploy/extension/extensions.hpp>
#include <deploy/fleet/child_driver.hpp>
#include <deploy/model/trained_model.hpp>
#include <deploy/sandbox/task_run.hpp>
#include <deploy/words/nearest.hpp>

static_assert(std::is_same_v<starling::deploy::child, starling::actors::child>);
static_assert(std::is_same_v<starling::deploy::descriptor, starling::actors::descriptor>);
static_assert(std::is_function_v<decltype(starling::actors::check_adaptive)>);

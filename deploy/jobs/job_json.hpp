#pragma once

#include "deploy/server/api/posted_job.hpp"

namespace starling::deploy {

using actors::complete;
using actors::described;
using actors::is_inner_path;
using actors::item_bytes;
using actors::job_from;
using actors::sum_in;

}  // namespace starling::deploy

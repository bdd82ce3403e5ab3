// Pipeline data: a pipeline picture as page/pipeline.js reads it. Times are nanoseconds.
#pragma once

#include "tools/pictures/pipeline.h"
#include "tools/views/json_fields.h"

namespace tools {

void WritePipelineData(const PipelinePicture& picture, FieldWriter& out);

}  // namespace tools

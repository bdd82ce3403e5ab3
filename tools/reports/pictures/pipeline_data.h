// Pipeline data: a pipeline picture as page/pipeline.js reads it. Times are nanoseconds.
#pragma once

#include "tools/reports/pictures/pipeline.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

void WritePipelineData(const PipelinePicture& picture, FieldWriter& out);

}  // namespace tools

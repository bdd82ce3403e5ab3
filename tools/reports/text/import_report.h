// The tiers of an import, and the lists of how it treated each part of the files.
#pragma once

#include <string>

#include "tools/inputs/collector_config/import.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/output_options.h"

namespace tools {

std::string ImportText(const Imported& imported, const OutputOptions& output);

// Adds fields to an open object.
void WriteImportLists(const Imported& imported, FieldWriter& out);

}  // namespace tools

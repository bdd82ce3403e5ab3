// Elections, availability and failure detection, as rows of a table and as JSON.
#pragma once

#include <string>
#include <vector>

#include "tools/comparing/incident_totals.h"
#include "tools/views/json_fields.h"

namespace tools {

// Each row has a label, and a cell for each column. A row that applies to no column is left out.
std::vector<std::vector<std::string>> IncidentRows(const std::vector<IncidentTotals>& columns);
// Adds the fields that apply to the open object.
void WriteIncidents(const IncidentTotals& totals, FieldWriter& out);

}  // namespace tools

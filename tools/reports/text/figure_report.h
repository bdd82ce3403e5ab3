// Figure report: the readings of tools/reports/comparing/figures.h as text, as rows of a table and as JSON.
#pragma once

#include <string>
#include <vector>

#include "tools/reports/comparing/figures.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/table.h"

namespace tools {

// "1,204", "61.2 s", "never", "99.9 %" or "1.20 MB"
std::string ReadingText(const Reading& reading);
// "0.012", "1.2" or "120": two digits, but no less than milliseconds.
std::string BriefSeconds(core::Duration time);

// Appends a row for each reading that any of the columns has.
void AddFigureRows(const std::vector<std::vector<Reading>>& columns, Table& table);

// A table of one column, with every figure that applies.
std::string AllFiguresText(const Summary& summary);

// Adds a field for each reading to the open object. A time that never ended is null.
void WriteReadings(const std::vector<Reading>& readings, FieldWriter& out);

}  // namespace tools

// Page: a picture as one HTML file that needs no network. The files of page/ draw it; they are built into the program.
#pragma once

#include <span>
#include <string>

#include "scenarios/embedded.h"
#include "tools/reports/pictures/picture.h"

namespace tools {

std::string PageOf(const Picture& picture);

// The files of page/, by name. The build generates the table.
std::span<const scenarios::EmbeddedFile> PageFiles();

}  // namespace tools

// The pictures that follow PicturedRun::story.
#pragma once

#include <cstddef>
#include <string>

#include "tools/reports/pictures/picture.h"

namespace tools {

// For programs. Rewrites the timeline in the story's words, and drops the events of which the story says nothing.
void Retell(std::shared_ptr<const story::Story> told, PicturedRun& run);

inline constexpr std::size_t kDrawnLines = 16;
// Of the first run.
std::string StorySvg(const Picture& picture, std::size_t most_lines);
std::string StoryMermaid(const PicturedRun& run, std::size_t most_lines);

}  // namespace tools

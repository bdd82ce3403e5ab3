// The pictures of a run of programs, which all follow PicturedRun::story.
#pragma once

#include <cstddef>
#include <string>

#include "tools/pictures/picture.h"

namespace tools {

// Rewrites the timeline in the story's words, and drops the events of which the story says nothing.
void Retell(std::shared_ptr<const story::Story> told, PicturedRun& run);

inline constexpr std::size_t kDrawnLines = 16;
std::string StorySvg(const PicturedRun& run, std::size_t most_lines);
std::string StoryMermaid(const PicturedRun& run, std::size_t most_lines);

}  // namespace tools

// Meaning: which known name a user probably meant, when the spelling is no help.
//
// Each word of the guess is looked up in each candidate's name and description, by its stem and by its synonyms. For
// example, "skew" finds the field `offset`, and "message_loss" finds the fault `packet_loss`.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace scenarios {

struct Described {
  std::string name;
  std::string description{};
  std::string context{};    // further words that belong to the name, such as the blocks around a field
  int bonus = 0;            // added to a match, for a candidate that is near at hand
  bool is_remote = false;   // it matches only if it accounts for every word of the guess
  bool is_foreign = false;  // of another subject: synonyms alone do not match it
  bool is_at_hand = false;  // it is one of a few names that fit the place, so the least likeness matches it
};

// The places of at most `most` candidates that match, the best first. Those far behind the best are left out.
std::vector<std::size_t> ClosestInMeaning(std::string_view guess, const std::vector<Described>& candidates,
                                          std::size_t most);
std::vector<std::size_t> ClosestInMeaning(std::string_view guess, std::span<const Described* const> candidates,
                                          std::size_t most);

// Whether the two are spelled so alike that their meaning does not matter.
bool IsTypo(std::string_view guess, std::string_view name);

// `; did you mean "crash"?`, by spelling or else by meaning. Empty if nothing is close.
std::string DidYouMeanOneOf(std::string_view guess, const std::vector<Described>& candidates);

// A line for each name with the beginning of its description, to follow an error. Each line begins with a line break.
std::string MeaningLines(const std::vector<Described>& names);
// Such lines for the suggestions of DidYouMeanOneOf. Empty after a mere typo.
std::string MeaningsOfClosest(std::string_view guess, const std::vector<Described>& candidates);

}  // namespace scenarios

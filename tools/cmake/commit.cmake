# Writes the current commit to a header, if it has changed since the last build.
#
#   cmake -D SOURCE=TREE -D RELEASE=v0.1.0 -D HEADER=FILE -P commit.cmake
#
# The commit is empty without git, or if the tree is not the root of a repository.
set(commit "")
execute_process(COMMAND git -C ${SOURCE} rev-parse --show-prefix
  OUTPUT_VARIABLE prefix OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET RESULT_VARIABLE failed)
if(NOT failed AND prefix STREQUAL "")
  execute_process(COMMAND git -C ${SOURCE} describe --tags --always --dirty=.changed --match ${RELEASE}
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  string(REGEX REPLACE "^${RELEASE}-[0-9]+-g" "" commit "${commit}")
  if(commit STREQUAL RELEASE)
    set(commit "")
  elseif(NOT commit STREQUAL "")
    string(PREPEND commit "+")
  endif()
endif()
file(CONFIGURE OUTPUT ${HEADER} CONTENT "#define FAULTLINE_COMMIT \"${commit}\"\n")

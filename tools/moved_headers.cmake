# Released headers that have moved. A generated header at the old path includes the new one, so that users' code still
# compiles. The generated headers are installed with the others.
function(faultline_moved_header old new)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/${old} CONTENT "#pragma once\n#include \"${new}\"\n")
endfunction()

faultline_moved_header(scenarios/reduce.h tools/shrinking/reduce.h)
faultline_moved_header(scenarios/sketch.h tools/shrinking/sketch.h)
faultline_moved_header(tools/commands/difference.h tools/experiments/difference.h)
faultline_moved_header(tools/experiments/corpus.h tools/fuzzing/corpus.h)
faultline_moved_header(tools/experiments/drawn_run.h tools/shrinking/drawn_run.h)
faultline_moved_header(tools/experiments/fuzz.h tools/fuzzing/fuzz.h)
faultline_moved_header(tools/experiments/fuzz_results.h tools/fuzzing/fuzz_results.h)
faultline_moved_header(tools/experiments/shrinker.h tools/shrinking/shrinker.h)
faultline_moved_header(tools/views/fuzz_report.h tools/fuzzing/fuzz_report.h)
faultline_moved_header(tools/experiments/fuzz.pb.h tools/fuzzing/fuzz.pb.h)

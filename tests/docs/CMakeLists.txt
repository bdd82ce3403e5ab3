# Checks of the manual. tests/tools/readme_test.cc plays its commands.

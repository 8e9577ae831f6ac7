// Switches off tracing in the command's own process, in which some suites measure. Import it first, since the library
// reads the variable when it is loaded.

delete process.env["GOROUTINE_KIT_TRACE"];

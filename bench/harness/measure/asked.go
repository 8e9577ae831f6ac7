package measure

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// Asked is a workload and its size, an argument in the format of bench/harness/workload-size.ts: spawn=20000, or
// ping-pong>=80 if the program may increase the size until a run is long enough.
// Programs have no default sizes.
type Asked struct {
	Name    string
	Size    int
	MayGrow bool
}

// ReadAsked parses such an argument, and exits if it is invalid.
func ReadAsked(argument string) Asked {
	name, digits, _ := strings.Cut(argument, "=")
	size, err := strconv.Atoi(digits)
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s is not a workload with a size\n", argument)
		os.Exit(2)
	}
	return Asked{strings.TrimSuffix(name, ">"), size, strings.HasSuffix(name, ">")}
}

// Package mutant is the switch that the rewritten code calls.
package mutant

import (
	"cmp"
	"os"
	"strconv"
)

// active is the number of the mutant in force, or 0.
var active, _ = strconv.Atoi(os.Getenv("MUTANT"))

// Force replaces the value of a condition. Its side effects stay.
func Force(id int, forced, value bool) bool {
	if id == active {
		return forced
	}
	return value
}

// Compare gives the opposite answer for equal operands.
func Compare[T cmp.Ordered](id int, a T, op string, b T) bool {
	if a == b {
		return (len(op) == 2) != (id == active)
	}
	return (a < b) == (op[0] == '<')
}

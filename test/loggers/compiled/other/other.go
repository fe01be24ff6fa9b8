// Package other has types with the same names as those of whole.go.
package other

type Put string
type Set struct{ Key interface{} }

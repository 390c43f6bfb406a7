package scenario

import (
	"fmt"
	"strings"
	"time"
)

const patience = 60 * time.Second

// step prints the result of body, which fails by a panic. The steps after a failed one may still pass.
func step(name string, body func()) {
	defer func() {
		if failure := recover(); failure != nil {
			fmt.Println("FAIL", name, strings.ReplaceAll(fmt.Sprint(failure), "\n", " "))
		} else {
			fmt.Println("PASS", name)
		}
	}()
	body()
}

// Check fails the step if there is an error.
func Check(err error) {
	if err != nil {
		panic(err)
	}
}

// Must returns the value, and fails the step if there is an error.
func Must[T any](value T, err error) T {
	Check(err)
	return value
}

func expect(condition bool, what string) {
	if !condition {
		panic("expected that " + what)
	}
}

// Equal fails the step if the values differ.
func Equal[T comparable](expected, actual T, what string) {
	if expected != actual {
		panic(fmt.Sprintf("%s: expected %v, got %v", what, expected, actual))
	}
}

// Until waits for a condition, and fails the step if that takes too long.
func Until(what string, done func() bool) {
	deadline := time.Now().Add(patience)
	for !done() {
		if time.Now().After(deadline) {
			panic(fmt.Sprintf("not within %v: %s", patience, what))
		}
		time.Sleep(20 * time.Millisecond)
	}
}

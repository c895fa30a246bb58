// Checks a history of registers: <file> <times>. Prints how many operations were found linearizable.
package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"

	"github.com/anishathalye/porcupine"
)

type input struct {
	F, Key string
	Value  int
}

var registers = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, operation := range history {
			key := operation.Input.(input).Key
			byKey[key] = append(byKey[key], operation)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return 0 },
	Step: func(state, in, out any) (bool, any) {
		if in.(input).F == "write" {
			return true, in.(input).Value
		}
		return out == state, state
	},
}

func main() {
	var recorded []struct {
		Input             input
		Output            any
		Invoked, Returned int64
	}
	text, _ := os.ReadFile(os.Args[1])
	if err := json.Unmarshal(text, &recorded); err != nil {
		panic(err)
	}
	var history []porcupine.Operation
	for _, one := range recorded {
		read, _ := one.Output.(float64)
		history = append(history, porcupine.Operation{Input: one.Input, Output: int(read), Call: one.Invoked, Return: one.Returned})
	}
	times, _ := strconv.Atoi(os.Args[2])
	operations := 0
	for range times {
		if porcupine.CheckOperations(registers, history) {
			operations += len(history)
		}
	}
	fmt.Println(operations)
}

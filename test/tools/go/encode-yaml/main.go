// Encodes each JSON value on standard input with the YAML library and settings that k0smotron uses for user data.
// Prints one JSON string per line.
package main

import (
	"encoding/json"
	"log"
	"os"
	"strings"

	"gopkg.in/yaml.v3"
)

func main() {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var value any
		var text strings.Builder
		check(input.Decode(&value))
		encoder := yaml.NewEncoder(&text)
		encoder.SetIndent(2)
		check(encoder.Encode(value))
		check(json.NewEncoder(os.Stdout).Encode(text.String()))
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

//go:build ignore

// Writes the table of code/raftpb/printable.cpp: go run printable.go
//
// From U+0080 on, runs of characters that strconv.IsPrint rejects and accepts alternate. Each run's
// length is written in five-bit digits, the highest first. The last digit is a character from ']'
// to '|', and the earlier digits are from '0' to 'O'.
package main

import (
	"fmt"
	"strconv"
	"unicode"
)

const width = 84 // characters per line

func main() {
	text, length, prints := "", 0, false
	for r := rune(0x80); r <= unicode.MaxRune; r++ {
		if strconv.IsPrint(r) != prints {
			text += number(length)
			length, prints = 0, !prints
		}
		length++
	}
	fmt.Println("// Unicode", unicode.Version) // what follows the last run is refused
	for ; len(text) > width; text = text[width:] {
		fmt.Printf("    %q\n", text[:width])
	}
	fmt.Printf("    %q;\n", text)
}

func number(length int) string {
	digits := string(rune(']' + length%32))
	for length /= 32; length > 0; length /= 32 {
		digits = string(rune('0'+length%32)) + digits
	}
	return digits
}

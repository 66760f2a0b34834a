// The readable copy of an RPC's fields. Unlike encoding/json, it shortens snapshots and long
// lists, accepts every type, and calls no method of the learner's.

package node

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
)

const maxDescribedElements = 6

// describe returns the members of a JSON object, each preceded by a comma.
func describe(message any) []byte {
	value := indirect(reflect.ValueOf(message))
	if value.Kind() != reflect.Struct {
		return appendValue([]byte(`,"value":`), value)
	}
	return appendFields(nil, value)
}

// indirect follows pointers and interfaces. For nil, its result is not valid.
func indirect(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

func appendFields(text []byte, value reflect.Value) []byte {
	for i := range value.NumField() {
		if field := value.Type().Field(i); field.IsExported() {
			text = appendValue(append(appendComma(text), `"`+field.Name+`":`...), value.Field(i))
		}
	}
	return text
}

func appendComma(text []byte) []byte {
	if last := len(text) - 1; last >= 0 && (text[last] == '{' || text[last] == '[') {
		return text
	}
	return append(text, ',')
}

func appendValue(text []byte, value reflect.Value) []byte {
	switch value = indirect(value); {
	case !value.IsValid():
		return append(text, "null"...)
	case value.CanInt():
		return strconv.AppendInt(text, value.Int(), 10)
	case value.CanUint():
		return strconv.AppendUint(text, value.Uint(), 10)
	case value.Kind() == reflect.Bool:
		return strconv.AppendBool(text, value.Bool())
	case value.Kind() == reflect.String:
		quoted, _ := json.Marshal(value.String())
		return append(text, quoted...)
	case value.Kind() == reflect.Struct:
		return append(appendFields(append(text, '{'), value), '}')
	case value.Kind() != reflect.Slice:
		return fmt.Appendf(text, `"(%s)"`, value.Kind())
	case value.Type().Elem().Kind() == reflect.Uint8:
		return fmt.Appendf(text, `"%d bytes"`, value.Len())
	}
	text = append(text, '[')
	for i := range min(value.Len(), maxDescribedElements) {
		text = appendValue(appendComma(text), value.Index(i))
	}
	if more := value.Len() - maxDescribedElements; more > 0 {
		text = fmt.Appendf(text, `,"%d more"`, more)
	}
	return append(text, ']')
}

// Encodes an RPC's arguments and reply. The lab uses encoding/gob, which describes and compiles
// the types again for each message. To save that time, ordinary values use a plain format with the
// same effect: unexported fields are lost, and a zero field leaves the receiver's field unchanged.

package node

import (
	"bytes"
	"encoding"
	"encoding/binary"
	"encoding/gob"
	"reflect"
)

// The first byte of the data names its format.
const (
	gobFormat = iota
	plainFormat
)

// encode may use the plain format only if the receiver decodes into the same type.
func encode(value any, isSameType bool) []byte {
	if message := indirect(reflect.ValueOf(value)); isSameType && message.Kind() == reflect.Struct {
		if data := appendPlain(append(make([]byte, 0, 64), plainFormat), message); data != nil {
			return data
		}
	}
	data := bytes.NewBuffer([]byte{gobFormat})
	if err := gob.NewEncoder(data).Encode(value); err != nil {
		fail("cannot encode %T (%v); capitalize its fields, and register the types in its interfaces", value, err)
	}
	return data.Bytes()
}

func decode(data []byte, pointer any) {
	rest := bytes.NewBuffer(data[1:])
	if data[0] == plainFormat {
		readPlain(rest, reflect.ValueOf(pointer).Elem())
	} else if err := gob.NewDecoder(rest).Decode(pointer); err != nil {
		fail("cannot decode an RPC (%v); give Call the same types as the handler has", err)
	}
}

// appendPlain writes a number for each value, which is 0 for a zero value, and then its contents.
// It returns nil if the value needs gob.
func appendPlain(data []byte, value reflect.Value) []byte {
	switch kind := value.Kind(); {
	case data == nil || hasOwnEncoding(value.Type()):
		return nil
	case value.IsZero():
		return append(data, 0)
	case value.CanInt():
		return binary.AppendUvarint(data, uint64(value.Int()))
	case value.CanUint():
		return binary.AppendUvarint(data, value.Uint())
	case kind == reflect.Bool:
		return append(data, 1)
	case kind == reflect.String:
		return append(binary.AppendUvarint(data, uint64(value.Len())), value.String()...)
	case value.Type() == reflect.TypeFor[[]byte]():
		return append(binary.AppendUvarint(data, uint64(value.Len())), value.Bytes()...)
	case kind == reflect.Pointer, kind == reflect.Interface && value.Elem().Type() == reflect.TypeFor[string]():
		return appendPlain(append(data, 1), value.Elem())
	case kind == reflect.Slice:
		data = binary.AppendUvarint(data, uint64(value.Len()))
		for i := range value.Len() {
			data = appendPlain(data, value.Index(i))
		}
		return data
	case kind == reflect.Struct:
		data = append(data, 1)
		for i := range value.NumField() {
			if field := value.Field(i); field.CanInterface() {
				data = appendPlain(data, field)
			}
		}
		return data
	}
	return nil
}

func hasOwnEncoding(kind reflect.Type) bool {
	if kind.PkgPath() == "" {
		return false
	}
	pointer := reflect.PointerTo(kind)
	return pointer.Implements(reflect.TypeFor[gob.GobEncoder]()) ||
		pointer.Implements(reflect.TypeFor[encoding.BinaryMarshaler]())
}

func readPlain(data *bytes.Buffer, target reflect.Value) {
	number, _ := binary.ReadUvarint(data)
	switch kind := target.Kind(); {
	case number == 0:
	case target.CanInt():
		target.SetInt(int64(number))
	case target.CanUint():
		target.SetUint(number)
	case kind == reflect.Bool:
		target.SetBool(true)
	case kind == reflect.String:
		target.SetString(string(data.Next(int(number))))
	case target.Type() == reflect.TypeFor[[]byte]():
		target.SetBytes(bytes.Clone(data.Next(int(number))))
	case kind == reflect.Pointer:
		target.Set(reflect.New(target.Type().Elem()))
		readPlain(data, target.Elem())
	case kind == reflect.Interface:
		text := reflect.New(reflect.TypeFor[string]()).Elem()
		readPlain(data, text)
		target.Set(text)
	case kind == reflect.Slice:
		target.Set(reflect.MakeSlice(target.Type(), int(number), int(number)))
		for i := range target.Len() {
			readPlain(data, target.Index(i))
		}
	case kind == reflect.Struct:
		for i := range target.NumField() {
			if field := target.Field(i); field.CanInterface() {
				readPlain(data, field)
			}
		}
	}
}

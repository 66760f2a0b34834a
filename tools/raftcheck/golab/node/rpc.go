// RPCs as pairs of messages. The receiver decodes the field _value, and the story shows a
// readable copy of the fields.

package node

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"time"
)

var (
	peerNames = map[any]string{}         // by *ClientEnd
	openCalls = map[string]chan []byte{} // by ID
	callCount int
	handlers  = map[string]reflect.Value{}
)

func makePeers(list reflect.Type) reflect.Value {
	peers := reflect.MakeSlice(list, len(setup.NodeIDs), len(setup.NodeIDs))
	for i, name := range setup.NodeIDs {
		peers.Index(i).Set(reflect.New(list.Elem().Elem()))
		peerNames[peers.Index(i).Interface()] = name
	}
	return peers
}

// Call replaces the lab's ClientEnd.Call. It returns false if no reply arrives in time.
func Call(peer any, method string, arguments, reply any) bool {
	if peerNames[peer] == "" {
		unsupported("uses a copy of a ClientEnd", "keep the pointers that Make receives")
	}
	callCount++
	id := fmt.Sprint(setup.Seed, "-", callCount) // a reply may arrive after a restart
	answer := make(chan []byte, 1)
	openCalls[id] = answer
	defer delete(openCalls, id)
	name := method[strings.LastIndex(method, ".")+1:]
	sendRPC(peerNames[peer], name, "_call", id, arguments, matchesHandler(name, arguments, reply))
	timer := time.NewTimer(callTimeout())
	defer timer.Stop()
	select {
	case data := <-answer:
		decode(data, reply)
		return true
	case <-timer.C:
		return false
	}
}

// A short timeout tests retries, and a long one lets a reply arrive in a later term. Both exceed
// the 10 ms that a call takes when there are no faults. Deadlines are round, so that one tick ends
// several calls.
func callTimeout() time.Duration {
	unit, count := int64(500), 2+rand.Int64N(5)
	if rand.N(3) == 0 {
		unit, count = 50, 2
	}
	return time.Duration(unit*count-now%unit) * time.Millisecond
}

func finishCall(reply body) {
	select {
	case openCalls[reply.Answers] <- reply.Data:
	default: // the call has timed out
	}
}

func serveCall(caller string, request body) {
	handler := handlerFor(request.Type)
	argumentType, _ := structOf(handler.Type().In(0))
	arguments, reply := reflect.New(argumentType), reflect.New(handler.Type().In(1).Elem())
	decode(request.Data, arguments.Interface())
	if handler.Type().In(0) == argumentType {
		arguments = arguments.Elem()
	}
	handler.Call([]reflect.Value{arguments, reply})
	sendRPC(caller, request.Type+"Reply", "_answers", request.Call, reply.Interface(), request.Data[0] == plainFormat)
}

func handlerFor(name string) reflect.Value {
	if handler, isKnown := handlers[name]; isKnown {
		return handler
	}
	handler := reflect.ValueOf(raft).MethodByName(name)
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Pointer {
		fail("has no handler for the RPC %s; write an exported method %[1]s(args, *reply)", name)
	}
	if handler.Type().In(0).Kind() == reflect.Interface {
		unsupported("takes the arguments of "+name+" as an interface", "declare them as a pointer to a struct")
	}
	handlers[name] = handler
	return handler
}

func matchesHandler(name string, arguments, reply any) bool {
	if raft == nil {
		return false
	}
	parameter := handlerFor(name).Type().In
	return parameter(0) == reflect.TypeOf(arguments) && parameter(1) == reflect.TypeOf(reply)
}

func sendRPC(dest, name, idField, id string, value any, isSameType bool) {
	data := base64.StdEncoding.EncodeToString(encode(value, isSameType))
	send(dest, `"type":"%s","%s":"%s","_value":"%s"%s`, name, idField, id, data, describe(value))
}

//go:build ignore

// Runs a Go cluster for the checker, once. ../remote/protocol.ts describes the requests and the reports.
package driver

import (
	"encoding/json"
	"fmt"
	checkerlog "log"
	"math/rand"
	"os"
	checkerpauses "raft/sync"
	"reflect"
	"strings"
	"sync"
	"time"
)

const checkerMaxReports = 100_000 // in one turn

type checkerObject map[string]any

type checkerCall struct {
	Name, Command  string
	ID             *int
	Handle, Ticket int
	Seed           int64
	LockMs         float64
	ApplyMs        float64
}

type checkerRequest struct {
	Begin struct {
		Seed         int64
		Size         int
		LatencyMs    float64
		ShowsOutput  bool
		KeepsNetwork bool
	}
	Calls   []checkerCall
	UntilMs float64
}

type checkerDriver struct {
	cluster     Cluster
	size        int
	began       time.Time
	showsOutput bool
	news        chan struct{}
	lifecycle   chan struct{} // a lock around start and stop, under which virtual time can pass

	mutex     sync.Mutex // guards the rest
	pending   []byte
	reports   int
	messages  []Message
	proposers map[int]func(command string) bool
}

var (
	checkerOut     = os.Stdout
	checkerNull, _ = os.OpenFile(os.DevNull, os.O_WRONLY, 0)
)

// Redirects the program's output. A goroutine started by init may be printing already, which is not the program's race.
//
//go:norace
func checkerRedirect(showsOutput bool) {
	if showsOutput {
		os.Stderr = checkerOut
		checkerlog.SetOutput(checkerOut)
	} else {
		os.Stdout = checkerNull
	}
}

// Sends a last report.
func checkerEnd(report checkerObject) {
	line, _ := json.Marshal(report)
	fmt.Fprintf(checkerOut, "@raft-event %s\n", line)
	os.Exit(1)
}

func (d *checkerDriver) ms() float64 { return time.Since(d.began).Seconds() * 1000 }

// Requires the mutex. The fields are a format for the rest of a JSON object.
func (d *checkerDriver) report(kind, fields string, values ...any) {
	d.pending = fmt.Appendf(d.pending, `@raft-event {"kind":%q,"ms":%v,`, kind, d.ms())
	d.pending = append(fmt.Appendf(d.pending, fields, values...), "}\n"...)
	d.reports++
	if kind == "idle" || d.showsOutput || d.reports > checkerMaxReports {
		checkerOut.Write(d.pending)
		d.pending = d.pending[:0]
	}
	if d.reports > checkerMaxReports {
		checkerFail("Endless loop", "A loop keeps sending or applying without ever waiting. Check that the timer is reset.")
	}
	select {
	case d.news <- struct{}{}:
	default:
	}
}

func checkerFail(property, text string) {
	checkerEnd(checkerObject{"kind": "error", "property": property, "text": text, "frames": checkerCallers()})
}

func checkerJSON(value any) []byte {
	text, _ := json.Marshal(value)
	return text
}

// Reports changes to a node's disk. Requires the mutex.
func (d *checkerDriver) observe(id int) {
	if id < 0 || id >= d.size {
		return // the checker explains an unknown node
	}
	if change := d.cluster.ReadDisk(id); change != nil {
		d.report("disk", `"id":%d,"term":%d,"kept":%d,"added":%s`, id, change.Term, change.Kept, checkerJSON(change.Added))
	}
}

func checkerDescribe(body any) []byte {
	value := reflect.Indirect(reflect.ValueOf(body))
	if !value.IsValid() || value.Type().Name() == "" {
		checkerFail("Invalid program", fmt.Sprintf("The body of a message must have a named type, but it is %#v.", body))
	}
	text := []byte("{")
	for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
		name, field := value.Type().Field(i).Name, value.Field(i)
		name = strings.ToLower(name[:1]) + name[1:]
		switch {
		case field.CanInt():
			text = fmt.Appendf(text, "%q:%d,", name, field.Int())
		case field.CanUint():
			text = fmt.Appendf(text, "%q:%d,", name, field.Uint())
		case field.Kind() == reflect.Bool:
			text = fmt.Appendf(text, "%q:%t,", name, field.Bool())
		case field.Kind() == reflect.Slice:
			text = fmt.Appendf(text, "%q:%s,", name, checkerJSON(make([]int, field.Len()))) // only the length is shown
		}
	}
	kind := value.Type().Name()
	return fmt.Appendf(text, `"kind":%q}`, strings.ToUpper(kind[:1])+kind[1:])
}

func (d *checkerDriver) send(m Message) {
	body := checkerDescribe(m.Body)
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.observe(m.From)
	d.report("send", `"handle":%d,"message":{"from":%d,"to":%d,"term":%d,"body":%s}`, len(d.messages), m.From, m.To, m.Term, body)
	d.messages = append(d.messages, m)
}

func (d *checkerDriver) apply(id, index int, command string) {
	checkerpauses.PauseApply()
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.observe(id)
	d.report("apply", `"id":%d,"index":%d,"command":%s`, id, index, checkerJSON(command))
}

// Returns cluster.nodes[id].propose, from a slice or a map, and with or without atomic pointers, or else nil.
func (d *checkerDriver) findProposer(id int) func(command string) bool {
	field := reflect.ValueOf(d.cluster.Value).Elem().FieldByName("nodes")
	if !field.IsValid() {
		return nil
	}
	var found reflect.Value
	switch nodes := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem(); nodes.Kind() {
	case reflect.Slice, reflect.Array:
		found = nodes.Index(id)
	case reflect.Map:
		found = nodes.MapIndex(reflect.ValueOf(id).Convert(nodes.Type().Key()))
	}
	if !found.IsValid() {
		return nil
	}
	if found.Kind() == reflect.Struct && found.CanAddr() {
		found = found.Addr()
	}
	if load := found.MethodByName("Load"); load.IsValid() && found.Type().Elem().PkgPath() == "sync/atomic" {
		found = load.Call(nil)[0]
	}
	return d.cluster.ProposeOf(found.Interface())
}

func (d *checkerDriver) locked(action func()) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	action()
}

func (d *checkerDriver) perform(call checkerCall) {
	id := -1
	if call.ID != nil {
		id = *call.ID
	}
	checkerLabel(id, call.Name)
	var value any
	switch call.Name {
	case "deliver":
		var m Message
		d.locked(func() { m = d.messages[call.Handle] })
		m.Deliver()
		return
	case "pause":
		checkerpauses.Pause(call.Seed, time.Duration(call.LockMs*1e6), time.Duration(call.ApplyMs*1e6))
		return
	case "inspect":
		for each := 0; each < d.size; each++ {
			d.locked(func() { d.observe(each) })
		}
		value = checkerWaits()
	case "start":
		d.lifecycle <- struct{}{}
		checkerStagger()
		d.cluster.Start(id)
		d.locked(func() { d.proposers[id] = d.findProposer(id) })
		<-d.lifecycle
	case "stop":
		d.lifecycle <- struct{}{}
		// A paused goroutine would outlive the crash of its node, which none does in a real crash.
		checkerpauses.WithoutPauses(func() { d.cluster.Stop(id) })
		<-d.lifecycle
	case "propose", "update":
		var proposer func(command string) bool
		d.locked(func() { proposer = d.proposers[id] })
		if proposer == nil {
			id = d.cluster.Update(call.Command)
			value = id
		} else if proposer(call.Command) {
			value = id
		}
	}
	d.locked(func() {
		d.observe(id)
		d.report("return", `"ticket":%d,"value":%s`, call.Ticket, checkerJSON(value))
	})
}

func (d *checkerDriver) takeTurn(request checkerRequest, latencyMs float64) {
	fromMs := d.ms()
	for _, call := range request.Calls {
		// Any call may block, so each has a goroutine. Waiting for its start keeps them in order.
		started := make(chan struct{})
		go func(call checkerCall) {
			close(started)
			d.perform(call)
		}(call)
		<-started
	}
	end := time.NewTimer(time.Duration((request.UntilMs - d.ms()) * 1e6))
	select {
	case <-end.C:
	case <-d.news:
		if d.ms()+latencyMs < request.UntilMs {
			end.Reset(time.Duration(latencyMs * 1e6))
		}
		<-end.C
	}
	checkerSettle()
	d.locked(func() {
		d.report("idle", `"fromMs":%v,"cpuMs":%v,"isReusable":false`, fromMs, checkerCPU().Seconds()*1000)
		d.reports = 0
		<-d.news
	})
}

// Answers requests until the checker is gone. It calls onTurn at the start and at the end of each.
func checkerServe(onTurn func()) {
	requests := json.NewDecoder(os.Stdin)
	next := func() (request checkerRequest) {
		if requests.Decode(&request) != nil {
			os.Exit(1)
		}
		onTurn()
		return request
	}
	request := next()
	begin := request.Begin
	checkerRedirect(begin.ShowsOutput)
	rand.Seed(checkerSeed(begin.Seed))
	os.Unsetenv("GODEBUG") // from Go 1.24, the program's own calls of rand.Seed must do nothing
	d := &checkerDriver{
		began: time.Now(), showsOutput: begin.ShowsOutput,
		news: make(chan struct{}, 1), lifecycle: make(chan struct{}, 1),
		size: begin.Size, proposers: map[int]func(string) bool{},
	}
	d.cluster = NewCluster(begin.Size, d.apply)
	if !begin.KeepsNetwork {
		d.cluster.SetNetwork(d.send)
	}
	for ; ; request = next() {
		d.takeTurn(request, begin.LatencyMs)
		onTurn()
	}
}

//go:build ignore

// The driver's view of a program, which adapter.go fills in.
package driver

// NewCluster is set while the program's package is initialized.
var NewCluster func(size int, apply func(id, index int, command string)) Cluster

type Cluster struct {
	// Value points to the program's own cluster.
	Value       any
	Start, Stop func(id int)
	Update      func(command string) int
	SetNetwork  func(send func(Message))
	// ProposeOf returns nil if the node has no propose that takes a command and returns a bool.
	ProposeOf func(node any) func(command string) bool
	// ReadDisk returns the change to a node's disk since the last call, or nil. Its calls must not overlap.
	ReadDisk func(id int) *DiskChange
}

type Message struct {
	From, To, Term int
	Body           any
	Deliver        func()
}

type Entry struct {
	Term    any `json:"term"`
	Command any `json:"command"`
}

// A DiskChange says that a log now has its first Kept entries, counting the placeholder, and then Added.
type DiskChange struct {
	Term, Kept int
	Added      []Entry
}

// DiskReader returns the ReadDisk of a program whose entries have the type E.
func DiskReader[E any](
	size int,
	copyDisk func(id int, to []E) (term, length int),
	isSame func(a, b *E) bool,
	describe func(*E) Entry,
) func(id int) *DiskChange {
	terms, logs, scratch := make([]int, size), make([][]E, size), make([]E, 64)
	return func(id int) *DiskChange {
		term, length := copyDisk(id, scratch)
		for length > len(scratch) {
			scratch = make([]E, 2*length)
			term, length = copyDisk(id, scratch)
		}
		now, before, kept := scratch[:length], logs[id], 0
		for kept < len(now) && kept < len(before) && isSame(&now[kept], &before[kept]) {
			kept++
		}
		if term == terms[id] && kept == len(now) && kept == len(before) {
			return nil
		}
		added := []Entry{}
		for i := kept; i < len(now); i++ {
			added = append(added, describe(&now[i]))
		}
		terms[id], logs[id] = term, append(before[:kept], now[kept:]...)
		return &DiskChange{term, kept + 1, added}
	}
}

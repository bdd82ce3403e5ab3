// Classic races, none with a system call in its window. With -twin, each test is correct.
package races

import (
	"flag"
	"sync"
	"sync/atomic"
	"testing"
)

var isTwin = flag.Bool("twin", false, "run the correct versions")

func both(first, second func()) {
	var group sync.WaitGroup
	group.Add(2)
	go func() { defer group.Done(); first() }()
	go func() { defer group.Done(); second() }()
	group.Wait()
}

func TestDoubleClose(t *testing.T) {
	var once sync.Once
	done := make(chan bool)
	stop := func() {
		select {
		case <-done:
		default:
			if *isTwin {
				once.Do(func() { close(done) })
			} else {
				close(done)
			}
		}
	}
	both(stop, stop)
}

func TestRecursiveReadLock(t *testing.T) {
	var lock sync.RWMutex
	both(func() {
		lock.RLock()
		defer lock.RUnlock()
		if !*isTwin {
			lock.RLock()
			defer lock.RUnlock()
		}
	}, func() {
		lock.Lock()
		defer lock.Unlock()
	})
}

func TestTwoCreations(t *testing.T) {
	var lock sync.RWMutex
	created := 0
	get := func() {
		lock.RLock()
		isMissing := created == 0
		lock.RUnlock()
		lock.Lock()
		defer lock.Unlock()
		if isMissing && (!*isTwin || created == 0) {
			created++
		}
	}
	both(get, get)
	if created != 1 {
		t.Errorf("created %d times", created)
	}
}

func TestOverdraft(t *testing.T) {
	balance := int32(1)
	withdraw := func() {
		if *isTwin {
			atomic.CompareAndSwapInt32(&balance, 1, 0)
		} else if atomic.LoadInt32(&balance) > 0 {
			atomic.AddInt32(&balance, -1)
		}
	}
	both(withdraw, withdraw)
	if balance != 0 {
		t.Errorf("the balance is %d", balance)
	}
}

func TestLostSignal(t *testing.T) {
	var isReady int32
	changed := make(chan bool)
	if *isTwin {
		changed = make(chan bool, 1)
	}
	both(func() {
		if atomic.LoadInt32(&isReady) == 0 {
			<-changed
		}
	}, func() {
		atomic.StoreInt32(&isReady, 1)
		select {
		case changed <- true:
		default:
		}
	})
}

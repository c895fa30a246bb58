// This file replaces runtime/time_fake.go, the virtual clock behind Go's build tag faketime.

package runtime

import "unsafe"

var faketime int64 = 1e18

//go:linkname nanotime
//go:nosplit
func nanotime() int64 { return faketime }

//go:linkname time_now time.now
func time_now() (int64, int32, int64) { return faketime / 1e9, int32(faketime % 1e9), faketime }

//go:nosplit
func write(fd uintptr, p unsafe.Pointer, n int32) int32 { return write1(fd, p, n) }

// LockstepSeed determines the choices of select, the order of maps, and math/rand.
func LockstepSeed(seed uint64) {
	thread := getg().m
	thread.chacha8.Init64([4]uint64{seed})
	thread.cheaprand = uint32(rand())
	thread.cheaprand64 = rand()
	thread.p.ptr().schedtick = 1
}

// LockstepSetTime advances the clock to a time in ns.
func LockstepSetTime(now int64) { faketime = max(faketime, now) }

// LockstepSettle runs all other goroutines until they block. It returns the time of the next timer,
// or the largest int64 if there is none.
func LockstepSettle() int64 {
	for {
		Gosched()
		next := timeSleepUntil()
		if next > faketime && runqempty(getg().m.p.ptr()) && sched.runq.empty() {
			return next
		}
	}
}

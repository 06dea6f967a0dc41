/*
 * A library for LD_PRELOAD that makes a process's clocks run faster or slower than the machine's, and shifts its wall
 * clock. Timed waits follow the changed clocks. The settings are in the file that MEMBER_CLOCK names, which
 * io.fairlead.chaos.real.nemesis.MemberClock may update at any time.
 *
 * Reading a clock takes only a few nanoseconds longer, because it needs no lock or system call.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#if !__GLIBC_PREREQ(2, 30)
#error "pthread_cond_clockwait came with glibc 2.30"
#endif

#define SECOND 1000000000LL
#define YEAR_2001 1000000000LL /* in seconds since 1970 */
#define SETTINGS 1024

/* How the clocks run around a moment of the machine's monotonic clock, in nanoseconds. */
struct setting {
    int64_t since;
    int64_t ahead;           /* how far they are ahead at that moment */
    int64_t permille_before; /* how much faster they run before it */
    int64_t permille_after;
    int64_t wall; /* how far the wall clock is set ahead besides */
};

struct settings {
    _Atomic int64_t newest; /* the others are never changed while anybody may read them */
    struct setting all[SETTINGS];
};

static struct settings as_the_machine;
static struct settings *settings = &as_the_machine;
static int (*machine_clock)(clockid_t, struct timespec *);
static int (*wait_by_clock)(pthread_cond_t *, pthread_mutex_t *, clockid_t, const struct timespec *);

__attribute__((constructor)) static void open_settings(void) {
    machine_clock = dlsym(RTLD_NEXT, "clock_gettime");
    wait_by_clock = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
    const char *path = getenv("MEMBER_CLOCK");
    int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file >= 0) {
        void *mapped = mmap(NULL, sizeof(struct settings), PROT_READ, MAP_SHARED, file, 0);
        settings = mapped == MAP_FAILED ? settings : mapped;
        close(file);
    }
}

static int64_t nanos(const struct timespec *time) {
    return time->tv_sec * SECOND + time->tv_nsec;
}

static struct timespec timespec_of(int64_t nanos) {
    int64_t positive = nanos < 0 ? 0 : nanos;
    return (struct timespec) {.tv_sec = positive / SECOND, .tv_nsec = positive % SECOND};
}

static int64_t machine_now(clockid_t clock) {
    struct timespec now;
    machine_clock(clock, &now);
    return nanos(&now);
}

static const struct setting *newest(void) {
    return &settings->all[settings->newest % SETTINGS];
}

static int64_t permille(const struct setting *now, int64_t machine) {
    return machine < now->since ? now->permille_before : now->permille_after;
}

/* How far the clocks are ahead of the machine's. */
static int64_t ahead(const struct setting *now, int64_t machine) {
    return now->ahead + (machine - now->since) * permille(now, machine) / 1000;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = machine_clock(clock, time);
    int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    if (result == 0 && (is_wall || clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE)) {
        const struct setting *now = newest();
        int64_t monotonic = is_wall ? machine_now(CLOCK_MONOTONIC) : nanos(time);
        *time = timespec_of(nanos(time) + ahead(now, monotonic) + (is_wall ? now->wall : 0));
    }
    return result;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
    (void) zone;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    *time = (struct timeval) {.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *copy) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (copy) {
        *copy = now.tv_sec;
    }
    return now.tv_sec;
}

/* Waits for what is left by the process's own clock, measured by the machine's. */
int pthread_cond_clockwait(
        pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock, const struct timespec *deadline) {
    struct timespec now;
    clock_gettime(clock, &now);
    int64_t left = nanos(deadline) - nanos(&now);
    int64_t machine = machine_now(CLOCK_MONOTONIC);
    struct timespec end = timespec_of(machine + (left / (1000 + permille(newest(), machine)) + 1) * 1000);
    return wait_by_clock(condition, mutex, CLOCK_MONOTONIC, &end);
}

/* Only the condition knows which clock is meant; but the wall clock shows decades, and the other one the time since a start. */
int pthread_cond_timedwait(
        pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex, const struct timespec *restrict deadline) {
    clockid_t clock = deadline->tv_sec > YEAR_2001 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    return pthread_cond_clockwait(condition, mutex, clock, deadline);
}

/* Loaded before libc into a node. Injects the clock and fsync faults that a small shared file specifies, and replaces the boot ID; see LibcInterposer. */
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE /* it would define open64 in the header */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* As in LibcInterposer.SyncTarget. */
enum sync_target { LOG_OR_STORE = 1, REPLACEMENT_FILE = 2, DATA_DIRECTORY = 4 };

struct lies {
    int64_t clock_offset_nanos;
    int64_t clock_drift_ppm;
    int64_t clock_drift_start_nanos; /* time of day when the drift began */
    int64_t sync_delay_micros;
    int64_t sync_to_fail; /* a set of sync_target: the next fsync of one of them fails, and clears the set */
    int64_t sync_failed;  /* the sync_target of that fsync */
};

static struct lies truth;
static volatile struct lies *lies = &truth;
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);

__attribute__((constructor)) static void load(void) {
    real_clock_gettime = (int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
    real_fsync = (int (*)(int))dlsym(RTLD_NEXT, "fsync");
    real_fdatasync = (int (*)(int))dlsym(RTLD_NEXT, "fdatasync");
    const char *file = getenv("LYING_LIBC");
    int fd = file ? open(file, O_RDWR | O_CLOEXEC) : -1;
    if (fd < 0) {
        return;
    }
    void *mapped = mmap(NULL, sizeof(struct lies), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    close(fd);
    if (mapped != MAP_FAILED) {
        lies = mapped;
    }
}

static int64_t wrong(int64_t nanos) {
    int64_t drift = lies->clock_drift_ppm;
    int64_t drifted = drift ? (nanos - lies->clock_drift_start_nanos) / 1000000 * drift : 0;
    return nanos + lies->clock_offset_nanos + drifted;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    if (!real_clock_gettime) { /* the constructor of another library ran first */
        load();
    }
    int result = real_clock_gettime(clock, time);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        int64_t nanos = wrong(time->tv_sec * INT64_C(1000000000) + time->tv_nsec);
        time->tv_sec = nanos / INT64_C(1000000000);
        time->tv_nsec = nanos % INT64_C(1000000000);
    }
    return result;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
    (void)zone;
    struct timespec precise;
    int result = clock_gettime(CLOCK_REALTIME, &precise);
    time->tv_sec = precise.tv_sec;
    time->tv_usec = precise.tv_nsec / 1000;
    return result;
}

/* A node replaces a small file by syncing NAME.new, renaming it, and syncing the data directory, which has the file "identity". */
static enum sync_target target_of(int fd, const char *path) {
    const char *suffix = strrchr(path, '.');
    if (suffix && strcmp(suffix, ".new") == 0) {
        return REPLACEMENT_FILE;
    }
    return faccessat(fd, "identity", F_OK, 0) == 0 ? DATA_DIRECTORY : LOG_OR_STORE;
}

/* Names the file in the node's log: if the node ignores the failure, that line is its only trace. */
static bool take_failure(int fd) {
    char link[32], path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(link, path, sizeof path - 1) < 0) {
        return false;
    }
    int64_t wanted = lies->sync_to_fail, target = target_of(fd, path);
    if (!(wanted & target) || !__sync_bool_compare_and_swap(&lies->sync_to_fail, wanted, 0)) {
        return false;
    }
    dprintf(STDERR_FILENO, "libc-interposer: failing the fsync of %s\n", path);
    lies->sync_failed = target;
    return true;
}

static int sync_with(int (*real)(int), int fd) {
    if (lies->sync_delay_micros > 0) {
        usleep((useconds_t)lies->sync_delay_micros);
    }
    if (lies->sync_to_fail && take_failure(fd)) {
        errno = EIO;
        return -1;
    }
    return real(fd);
}

int fsync(int fd) { return sync_with(real_fsync, fd); }

int fdatasync(int fd) { return sync_with(real_fdatasync, fd); }

/* Java opens files with this function. A bind mount would need a mount namespace, which would keep the disks of the other nodes mounted. */
int open64(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, mode_t) : 0;
    va_end(rest);
    const char *boot_id = strcmp(path, "/proc/sys/kernel/random/boot_id") == 0 ? getenv("LYING_BOOT_ID") : NULL;
    return openat64(AT_FDCWD, boot_id && access(boot_id, R_OK) == 0 ? boot_id : path, flags, mode);
}

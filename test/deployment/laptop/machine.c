// Gives a Linux process the clocks, the drive and the port forwarder of another machine, through LD_PRELOAD.
// LAPTOP_MACHINE names the file with that machine's settings (machine.ts). It is mapped, so running processes see a change at once.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

struct settings {
  int32_t monotonic_shift_s, wall_shift_s, flush_ms;
  // By published port. 0: not forwarded.
  uint16_t forwarder_ports[65536];
};

static struct settings unchanged;
static const volatile struct settings *machine = &unchanged;
static const char *path;

#define ORIGINAL(name) ({ static void *found; (typeof(name) *)(found ?: (found = dlsym(RTLD_NEXT, #name))); })

__attribute__((constructor)) static void load_settings(void) {
  if (getenv("LAPTOP_MACHINE") == NULL) return;
  path = strdup(getenv("LAPTOP_MACHINE"));
  int file = open(path, O_RDONLY);
  machine = mmap(NULL, sizeof unchanged, PROT_READ, MAP_SHARED, file, 0);
  if (machine == MAP_FAILED) abort();
  close(file);
}

static int32_t shift_s(clockid_t clock) {
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) return machine->wall_shift_s;
  int is_cpu_time = clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  return is_cpu_time ? 0 : machine->monotonic_shift_s;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int status = ORIGINAL(clock_gettime)(clock, now);
  now->tv_sec += shift_s(clock);
  return status;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
  int status = ORIGINAL(gettimeofday)(now, zone);
  now->tv_sec += machine->wall_shift_s;
  return status;
}

// The kernel compares a deadline with its own clock.
int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock, const struct timespec *deadline) {
  struct timespec unshifted = {deadline->tv_sec - shift_s(clock), deadline->tv_nsec};
  return ORIGINAL(pthread_cond_clockwait)(condition, mutex, clock, &unshifted);
}

// The clock of a condition cannot be read, but only a wall clock shows over 30 years.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  return pthread_cond_clockwait(condition, mutex, deadline->tv_sec > 1000000000 ? CLOCK_REALTIME : CLOCK_MONOTONIC, deadline);
}

// The drive serves one flush at a time, among all processes of the machine.
static void wait_for_drive(void) {
  if (machine->flush_ms == 0) return;
  int drive = open(path, O_RDONLY | O_CLOEXEC);
  flock(drive, LOCK_EX);
  usleep(machine->flush_ms * 1000);
  flock(drive, LOCK_UN);
  close(drive);
}

int fsync(int file) {
  wait_for_drive();
  return ORIGINAL(fsync)(file);
}

int fdatasync(int file) {
  wait_for_drive();
  return ORIGINAL(fdatasync)(file);
}

int connect(int socket, const struct sockaddr *address, socklen_t length) {
  struct sockaddr_in forwarded;
  if (address->sa_family == AF_INET) {
    memcpy(&forwarded, address, sizeof forwarded);
    forwarded.sin_port = htons(machine->forwarder_ports[ntohs(forwarded.sin_port)]);
    if (forwarded.sin_port != 0 && forwarded.sin_addr.s_addr == htonl(INADDR_LOOPBACK)) address = (struct sockaddr *)&forwarded;
  }
  return ORIGINAL(connect)(socket, address, length);
}

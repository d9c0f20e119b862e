// Preloaded into a broker, this makes each sync take a millisecond longer, as on a disk with a fast flush.
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int delayed(long call, int file) {
  struct timespec left = {.tv_nsec = 1000000};
  while (nanosleep(&left, &left) != 0) {}
  return syscall(call, file);
}

int fsync(int file) { return delayed(SYS_fsync, file); }
int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
int syncfs(int file) { return delayed(SYS_syncfs, file); }

// Preloaded into a process: while the file $SLOW_SYNC_WHEN exists, each sync takes half a second longer.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

static int sync_slowly(const char* name, int fd) {
  const char* when = getenv("SLOW_SYNC_WHEN");
  if (when != NULL && access(when, F_OK) == 0) usleep(500000);
  return ((int (*)(int))dlsym(RTLD_NEXT, name))(fd);
}

int fsync(int fd) { return sync_slowly("fsync", fd); }
int fdatasync(int fd) { return sync_slowly("fdatasync", fd); }

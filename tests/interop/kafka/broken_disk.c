// Preloaded into a process: once the file $BROKEN_DISK_WHEN exists, calls that reach a file below $BROKEN_DISK fail with EIO, as
// they do on a disk that died.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

static int broken(int fd) {
  const char* when = getenv("BROKEN_DISK_WHEN");
  const char* below = getenv("BROKEN_DISK");
  char link[64], path[4096];
  ssize_t length;
  if (when == NULL || below == NULL || access(when, F_OK) != 0) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  length = readlink(link, path, sizeof path - 1);
  if (length < 0) return 0;
  path[length] = 0;
  return strncmp(path, below, strlen(below)) == 0;
}

#define NEXT(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
#define REFUSE_IF_BROKEN(fd) \
  do {                       \
    if (broken(fd)) {        \
      errno = EIO;           \
      return -1;             \
    }                        \
  } while (0)

ssize_t pwritev(int fd, const struct iovec* pieces, int count, off_t at) {
  REFUSE_IF_BROKEN(fd);
  return NEXT(pwritev)(fd, pieces, count, at);
}
ssize_t preadv(int fd, const struct iovec* pieces, int count, off_t at) {
  REFUSE_IF_BROKEN(fd);
  return NEXT(preadv)(fd, pieces, count, at);
}
ssize_t preadv2(int fd, const struct iovec* pieces, int count, off_t at, int flags) {
  REFUSE_IF_BROKEN(fd);
  return NEXT(preadv2)(fd, pieces, count, at, flags);
}
int fdatasync(int fd) {
  REFUSE_IF_BROKEN(fd);
  return NEXT(fdatasync)(fd);
}
int fsync(int fd) {
  REFUSE_IF_BROKEN(fd);
  return NEXT(fsync)(fd);
}

// Makes the device "wire", which gives each packet back after half a millisecond. Many kernels lack netem.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { DELAY_NS = 500000, PACKETS_MAX = 256, PACKET_BYTES_MAX = 65600 };

static struct { long due_ns, size; char bytes[PACKET_BYTES_MAX]; } packets[PACKETS_MAX];

static long now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000000L + now.tv_nsec;
}

int main(void) {
  // With this header the kernel computes no checksums, as on loopback.
  struct ifreq device = {.ifr_name = "wire", .ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
  int wire = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (ioctl(wire, TUNSETIFF, &device) || ioctl(wire, TUNSETOFFLOAD, TUN_F_CSUM) || daemon(0, 1)) err(1, "wire");

  for (int first = 0, count = 0;;) {
    int next = (first + count) % PACKETS_MAX, has_room = count < PACKETS_MAX;
    struct timespec wait = {.tv_nsec = packets[first].due_ns - now_ns()};
    if (count > 0 && wait.tv_nsec <= 0) {
      if (write(wire, packets[first].bytes, packets[first].size) < 0) warn("a packet is lost");
      first = (first + 1) % PACKETS_MAX;
      count--;
    } else if (has_room && (packets[next].size = read(wire, packets[next].bytes, PACKET_BYTES_MAX)) > 0) {
      packets[next].due_ns = now_ns() + DELAY_NS;
      count++;
    } else {
      ppoll(&(struct pollfd){wire, POLLIN}, has_room, count > 0 ? &wait : NULL, NULL);
    }
  }
}

// Makes a network device that gives each packet back after half of a round trip. Many kernels lack netem.
// usage: wire-delay DEVICE ROUND_TRIP_MS
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { PACKETS_MAX = 2048, PACKET_BYTES_MAX = 65600 };

static struct { long due_ns, size; char bytes[PACKET_BYTES_MAX]; } packets[PACKETS_MAX];

static long now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000000L + now.tv_nsec;
}

int main(int argc, char **argv) {
  if (argc != 3) errx(2, "usage: wire-delay DEVICE ROUND_TRIP_MS");
  long delay_ns = atof(argv[2]) * 1e6 / 2;

  // With this header the kernel computes no checksums, as on loopback.
  struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
  snprintf(device.ifr_name, IFNAMSIZ, "%s", argv[1]);
  int wire = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (ioctl(wire, TUNSETIFF, &device) || ioctl(wire, TUNSETOFFLOAD, TUN_F_CSUM) || daemon(0, 1)) err(1, "%s", argv[1]);

  for (int first = 0, count = 0;;) {
    int next = (first + count) % PACKETS_MAX, has_room = count < PACKETS_MAX;
    struct timespec wait = {.tv_nsec = packets[first].due_ns - now_ns()};
    if (count > 0 && wait.tv_nsec <= 0) {
      if (write(wire, packets[first].bytes, packets[first].size) < 0) warn("a packet is lost");
      first = (first + 1) % PACKETS_MAX;
      count--;
    } else if (has_room && (packets[next].size = read(wire, packets[next].bytes, PACKET_BYTES_MAX)) > 0) {
      packets[next].due_ns = now_ns() + delay_ns;
      count++;
    } else {
      ppoll(&(struct pollfd){wire, POLLIN}, has_room, count > 0 ? &wait : NULL, NULL);
    }
  }
}

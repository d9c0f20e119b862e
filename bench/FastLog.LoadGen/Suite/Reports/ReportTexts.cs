namespace FastLog.LoadGen.Suite.Reports;

/// <summary>What stands in every report.</summary>
internal static class ReportTexts
{
    public const string HowToRead =
        """
        ## How to read it

        - Bytes are those of the records' values; 1 MB is 10^6, 1 GB 10^9. Every figure is the median of its own over the
          runs. `by` says who loaded: `own` is FastLog's generator, `rdkafka` librdkafka's `rdkafka_performance`. Where both
          are there, the latter decides goals that are not for the own generator.
        - Speed is records a second, and in an open loop the p99 latency. A ratio of speeds above 1 says that FastLog is
          faster. `spread` is the distance from the slowest run to the fastest, as a share of the median.
        - `load CPUs` is how many CPUs the load program kept busy. Where it and the broker fill the machine, or one of
          its threads fills a CPU, it is the limit.
        - `written MB` is what the disk of the broker's data wrote during the run, for all processes. Without fsync most
          records are still in memory by then.
        - Before each run and probe the files of the last topic are gone, the file system is synced and the disk idle.
          Where waiting did not bring that about, the top of this report says so.
        - Broker CPU is user and system time of the broker's process from `/proc`, in steps of 10 ms: of the own generator
          while its clock ran, of `rdkafka_performance` from its start to its end. Broker and generator share the CPUs, so
          CPU seconds per GB say more of a broker than records a second.
        - Latencies of a closed loop at full speed are mostly the queue in the generator's own buffer; only those of an open
          loop, which count from the intended send time, are a broker's. They are at most 0.4 % too high.
        - Limits: bare `pwrite` of batches as large as the own generator was seen to send (128 KiB where it did not run),
          into one new file by one thread,
          with one `fdatasync` for as many writes as can be waiting at once (`on the way`) where the scenario syncs; and a
          bare loopback socket between two threads of one process, messages one way and answers of 100 bytes the other (for
          consuming the other way round), as many on their way. Bytes of values per second in both. `of limit` is the share
          of the narrower one; for an open loop, of the median latency, what one such write with its sync and one such round
          trip take. Every probe runs three times beside its scenario, and the best counts. librdkafka sends larger
          batches, and a broker may gather more writes for a sync than the probe does: both can go beyond such a limit.
          The nodes of a cluster share one disk, so its limits are divided by the number of replicas.
        - Consumers read what was just produced, so from the page cache, and check every CRC. Where the command below
          is `replay`, they read only the batches' headers, and fetch without a fetch session.
        - In `queue-*` the clock runs while workers empty a queue that was filled before. `consumer-group` is the same
          FastLog broker with a partition for each worker, which commits its offset where the others acknowledge.
        - `others' CPU` is what everything but broker and generator took of one CPU meanwhile. What is not near zero
          disturbed the run: records per second most, seconds per GB less, though not untouched.
        """;

    public const string HowToReadVersus =
        """
        - In `replay-*` requests are encoded once and sent again and again, with acks=all and without idempotence. Bytes
          are those of whole batches. The same load runs before the first measured run to warm the broker up. Fetches
          are served from the page cache, and their records are dropped unread.
        - Topics with three replicas have `min.insync.replicas=2` on every broker.
        - `syncs` says whether the broker syncs before it acknowledges, by the topic's `flush.messages`. `MB/s` is what
          it acknowledged. `MB/s with sync` adds the time of a sync of the file system after the run, so it is the rate
          at which those bytes reached the disk. `device MB/s`, `flushes/s` and `device busy` are the disk's own counts
          during the run, for all processes. A peer's log must be on the same file system as FastLog's.
        - The disk's sustained rate is that of four threads that write 8 MiB with `O_DIRECT` and sync it, over the
          second half of their time. `of disk` is what was acknowledged, times the replicas, as a share of that rate.
        - The disk is at its limit when it wrote 90 % of its sustained rate, and the cores when they were 90 % busy. A
          disk that is always busy with one small request is not at its limit.
        - A load that waits for its responses bounds the size of a commit, and a disk takes less in small commits. Where
          neither is at its limit, the table says what a bare loop gets in commits of half of what the load has in
          flight: direct writes into one file, each with a sync, measured right after the load.
        - A goal of `speed` or `CPU` is a ratio to the peer named kafka. Without that peer it is not measured.
        """;
}

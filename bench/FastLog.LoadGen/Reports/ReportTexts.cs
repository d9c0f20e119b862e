using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Reports;

/// <summary>The words of a report that no run changes.</summary>
internal static class ReportTexts
{
    public const string RecordedKafka =
        "Apache Kafka in earlier runs on two cores, which it shared with its load: 4.2.1 for four seconds in replay-*, "
        + "else 4.0.0, warm, under rdkafka_performance 2.15 or, in an open loop, its own Java tool. These figures "
        + "decide no goal; `--peer` measures Kafka in the same run.";

    public const string Thorough =
        "Unless its row says otherwise, each run lasted 60 s, after a warm-up until the CPU per GB (without a pid: the "
        + "rate) was level and the JIT compiler nearly idle. Short of cores means that the machine was at least 90 % "
        + "busy while the disk was not at its limit.";

    private const string OfPacedLoads =
        """
        - Latency runs from when a request was due to its acknowledgement, or to the end of the run. A rate is kept when
          98 % of the offer was acknowledged. `old records MB/s` is what the late consumer or the new replica got.
        - Bystanders come on top of the offer, and their p99 is in ms. The producer with five batches in flight keeps a
          schedule too. The others wait for each answer, time only that wait, and never make up for lost time.
        """;

    private const string OfApplications =
        """
        - One producer and one consumer of Confluent.Kafka run in the harness. They are told only where to connect, whom
          to trust, and their group or transactional id. Unless `--producer-property` changes that, the producer has
          acks=all, lingers for 5 ms, and is idempotent only with transactions. The consumer is assigned all partitions,
          and commits its offsets. Topics have `min.insync.replicas=2`.
        - `p50` and `p99` run from when a record was due to its acknowledgement, or from the begin of a transaction to
          its commit. `read p50` and `read p99` end when the consumer has the record. At full speed, all of them are
          mostly the wait in the client's own queue.
        - `read/s` counts the same records until the consumer had the last one. A run fails if it does not get them all.
        - `syncs` says whether the broker syncs before it acknowledges, by the topic's `flush.messages`. `disk used` is
          what the devices wrote, as a share of their sustained rate.
        - `load CPUs` is what the clients kept busy. Where the cores are full, they share the limit with the brokers.
        - `spread` is the range of the runs as a share of their median: of records a second, and at a fixed rate of p99.
        """;

    private const string OfAllLoads =
        """
        - Bytes are those of the records' values; 1 MB is 10^6, 1 GB 10^9. Every figure is the median of its own over
          the runs. FastLog's generator makes the load, unless a case names another program. Where librdkafka's
          `rdkafka_performance` ran, it decides the goals that are not for the own generator.
        - `spread` is the range of the runs as a share of their median: of records a second, and in an open loop of p99.
        - `load CPUs` is how many CPUs the load program kept busy. Where it and the broker fill the machine, or one of
          its threads fills a CPU, it is the limit.
        - `written MB` is what the disk of the broker's data wrote during the run, for all processes. Without fsync most
          records are still in memory by then.
        - Before each run and probe the files of the last topic are gone, the file system is synced and the disk idle.
          Where waiting did not bring that about, the top of this report says so.
        - Broker CPU is user and system time of the broker's process from `/proc`, in steps of 10 ms: of the own
          generator while its clock ran, of `rdkafka_performance` from its start to its end. Broker and generator share
          the CPUs, so CPU seconds per GB say more of a broker than records a second.
        - Latencies of a closed loop at full speed are mostly the queue in the generator's own buffer; only those of an
          open loop, which count from the intended send time, are a broker's. They are at most 0.4 % too high.
        - Limits: bare `pwrite` of batches as large as the own generator was seen to send (128 KiB where it did not
          run), into one new file by one thread, with one `fdatasync` for as many writes as can be waiting at once (`on
          the way`) where the scenario syncs; and a bare loopback socket between two threads of one process, messages
          one way and answers of 100 bytes the other (for consuming the other way round), as many on their way. Bytes of
          values per second in both. `of limit` is the share of the narrower one; for an open loop, of the median
          latency, what one such write with its sync and one such round trip take. Every probe runs three times beside
          its scenario, and the best counts. librdkafka sends larger batches, and a broker may gather more writes for a
          sync than the probe does: both can go beyond such a limit. The nodes of a cluster share one disk, so its
          limits are divided by the number of replicas.
        - Consumers read what was just produced, so from the page cache, and check every CRC. Where the command below is
          `replay`, they read only the batches' headers, and fetch without a fetch session.
        - In `queue-*` the clock runs while workers empty a queue that was filled before. `consumer-group` is the same
          FastLog broker with a partition for each worker, which commits its offset where the others acknowledge.
        - `others' CPU` is what everything but broker and generator took of one CPU meanwhile. What is not near zero
          disturbed the run: records per second most, seconds per GB less, though not untouched.
        """;

    private const string OfTimedLoads =
        """
        - A replay encodes its requests once and sends them again and again, with acks=all. Its bytes are those of whole
          batches. The same load runs before the first measured run to warm the broker up. Fetches are served from the
          page cache, and their records are dropped unread.
        - Topics with three replicas have `min.insync.replicas=2` on every broker.
        - `syncs` says whether the broker syncs before it acknowledges, by the topic's `flush.messages`. `MB/s` is what
          it acknowledged. `MB/s with sync` adds the time of a sync of the file system after the run, so it is the rate
          at which those bytes reached the disk. `device MB/s`, `flushes/s` and `device busy` are the disk's own counts
          during the run, for all processes. A peer's log must be on the same file system as FastLog's.
        - The disk's sustained rate is that of four threads that write 8 MiB with `O_DIRECT` and sync it, over the
          second half of their time. `of disk` is what was acknowledged, times the replicas, as a share of that rate.
          `disk used` is what the device wrote, as a share of the same.
        - The disk is at its limit when it wrote 90 % of its sustained rate, and the cores when they were 90 % busy. A
          disk that is always busy with one small request is not at its limit.
        - A load that waits for its responses bounds the size of a commit, and a disk takes less in small commits. Where
          neither is at its limit, the report says what a bare loop gets in commits of half of what the load has in
          flight: direct writes into one file, each with a sync, measured right after the load.
        """;

    public static string HowToRead(LoadShape[] loads) =>
        loads.Any(load => load.Type == LoadType.Application) ? OfApplications
        : loads.Any(load => load.IsTimed) ? $"{OfAllLoads}\n{OfTimedLoads}"
        : loads.Any(load => load.Type == LoadType.Paced) ? OfPacedLoads
        : loads.Any(load => load.Type != LoadType.None) ? OfAllLoads
        : "";
}

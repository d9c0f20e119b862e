using FastLog.Configs;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Security.Tls;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands.Serving;

/// <summary>Fits a server into the limits of its process, as <see cref="MemoryDefaults"/> shares them out.</summary>
internal static class ProcessSizing
{
    private static long HeapBytes => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Sets what holds for the whole process.</summary>
    /// <returns>The configuration with the defaults that fit, and what logs the choice. That is for after the start,
    /// because a start that is refused prints one line only.</returns>
    public static (BrokerConfig Config, Action Tell) Fit(BrokerConfig config, ILogger log)
    {
        var (memoryBytes, cpusCount) = ProcessLimits.Read();
        var isHeapGiven = IsGiven("GCHeapHardLimit") || IsGiven("GCHeapHardLimitPercent");
        if (isHeapGiven)
        {
            // The shares have to fit into that heap, and they are made for one of half the memory.
            memoryBytes = Math.Min(2 * HeapBytes, memoryBytes ?? long.MaxValue);
        }

        if (memoryBytes is null)
        {
            return FitToMachine(config, cpusCount, log);
        }

        var defaults = new MemoryDefaults(memoryBytes.Value, cpusCount);
        Unpacking.Limit(defaults.UnpackedBytesFor(config), defaults.CommonUnpackedBytes);
        RequestHeader.BodyElementsMax = defaults.RequestEntriesFor(config);
        if (!isHeapGiven && defaults.HeapBytes < HeapBytes)
        {
            LimitHeap(defaults.HeapBytes);
        }

        LimitTls();
        var keys = defaults.KeysFor(config);
        var fitted = keys.Count > 0 ? config.WithDefaults(keys) : config;
        return (fitted, Tell);

        void Tell()
        {
            log.LogInformation(
                "Found a memory limit of {Memory} MiB and {Cpus} CPU(s): the heap may take {Heap} MiB, a batch may "
                    + "decompress to {Unpacked} MiB, a request may have {Entries} entries{Keys}",
                memoryBytes >> 20,
                cpusCount,
                HeapBytes >> 20,
                Unpacking.BytesMax >> 20,
                RequestHeader.BodyElementsMax,
                Describe(keys.Keys, fitted));
            WarnOfBounds(fitted, log);
        }
    }

    private static (BrokerConfig Config, Action Tell) FitToMachine(BrokerConfig config, int cpusCount, ILogger log)
    {
        LimitTls();

        // Without a limit, the heap may take all of the machine's memory.
        var keys = new MemoryDefaults(HeapBytes, cpusCount).MachineKeysFor(config);
        var fitted = keys.Count > 0 ? config.WithDefaults(keys) : config;
        return (fitted, Tell);

        void Tell()
        {
            log.LogInformation(
                "Found no memory limit and {Cpus} CPU(s): the usual defaults apply{Keys}",
                cpusCount,
                keys.Count > 0 ? $", except{Describe(keys.Keys, fitted)[1..]}" : "");
            WarnOfBounds(fitted, log);
        }
    }

    private static string Describe(IEnumerable<string> keys, BrokerConfig config) => string.Concat(
        keys.Select(key => $", {key}={config.Values.Get(key).Value}{(config.Values.IsSet(key) ? " (as set)" : "")}"));

    // The start goes on, because a load seldom fills all bounds at once, and earlier releases ran with them.
    private static void WarnOfBounds(BrokerConfig config, ILogger log)
    {
        if (MemoryDefaults.WhyBoundsExceed(HeapBytes, config) is { } problem)
        {
            log.LogWarning("{Problem}", problem);
        }
    }

    private static void LimitTls() => TlsReadAhead.BytesMax = TrafficShares.TlsReadAheadBytesOf(HeapBytes);

    private static bool IsGiven(string setting) =>
        !string.IsNullOrEmpty(Environment.GetEnvironmentVariable($"DOTNET_{setting}"));

    // The runtime's own choice, three quarters of the limit, leaves too little beside the heap of a small container.
    private static void LimitHeap(long bytes)
    {
        try
        {
            AppContext.SetData("GCHeapHardLimit", (ulong)bytes);
            GC.RefreshMemoryLimit();
        }
        catch (InvalidOperationException)
        {
            // The heap is larger already. The runtime's limit stays, and the log tells it.
        }
    }
}

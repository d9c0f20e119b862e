using System.Globalization;
using FastLog.Client;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;
using FastLog.Protocol;
using FastLog.Security;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>Topics for one run each, with names that no other run has.</summary>
/// <param name="runId">Tells this run of the suite from others, on a peer that stays up between them.</param>
/// <param name="replicasCount">Replicas of each partition; of several, one may be out of sync.</param>
internal sealed class SuiteTopics(string runId, int replicasCount)
{
    // Thousands of partitions take their time on a machine that has other work.
    private const int RequestTimeoutMs = 180_000;

    private int _count;

    /// <summary>Whether a broker is told to sync before every acknowledgement.</summary>
    public static bool IsSynced(Target target, LoadShape load) =>
        load.IsFsync && !(IsForeign(target) && (load.IsPeerUnsynced || load.IsPeerAtDefaults));

    /// <summary>Creates a topic as the scenario wants it, synced before every acknowledgement or never.</summary>
    /// <exception cref="KafkaException">The broker refuses it or cannot be reached.</exception>
    public async Task<string> CreateAsync(Target target, Scenario scenario, CancellationToken cancellationToken)
    {
        string name = $"{scenario.Name}-{runId}-{++_count}";
        long flushMessages = IsSynced(target, scenario.Load) ? 1 : long.MaxValue;
        Dictionary<string, string> replication = replicasCount == 1
            ? []
            : new() { ["min.insync.replicas"] = (replicasCount - 1).ToString(CultureInfo.InvariantCulture) };
        Dictionary<string, string> configs = new(replication) { ["file.delete.delay.ms"] = "0" };
        if (!(IsForeign(target) && scenario.Load.IsPeerAtDefaults))
        {
            configs["flush.messages"] = flushMessages.ToString(CultureInfo.InvariantCulture);
        }

        if (scenario.Load.Traffic?.RetainedBytes is { } bytes)
        {
            configs["segment.bytes"] = configs["retention.bytes"] = bytes.ToString(CultureInfo.InvariantCulture);
        }

        NewTopic topic = new(name, scenario.Load.PartitionsCount, (short)replicasCount) { Configs = configs };
        await using AdminClient admin = Admin(target);
        try
        {
            await admin.CreateTopicAsync(topic, cancellationToken: cancellationToken);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.InvalidConfig && target.IsPeer)
        {
            // It has other ways to say when it syncs; the report shows what it answers about the topic.
            await admin.CreateTopicAsync(topic with { Configs = replication }, cancellationToken: cancellationToken);
        }

        return name;
    }

    /// <summary>Deletes a topic, and does not mind when that fails: a peer may not allow it.</summary>
    public static async Task DeleteAsync(Target target, string topic, CancellationToken cancellationToken)
    {
        await using AdminClient admin = Admin(target);
        try
        {
            await admin.DeleteTopicAsync(topic, cancellationToken);
        }
        catch (KafkaException e)
        {
            await Console.Error.WriteLineAsync($"   {target.Name}: topic {topic} stays: {e.Message}");
        }
    }

    private static bool IsForeign(Target target) => target is { IsPeer: true, IsEarlierBuild: false };

    private static AdminClient Admin(Target target) => new(new ClientOptions
    {
        BootstrapServers = target.Address,
        Security = target.CommandConfig is { } file ? ClientSecurity.OfCommand(file) : ClientSecurity.Plaintext,
        ClientId = "runbench",
        RequestTimeoutMs = RequestTimeoutMs,
    });
}

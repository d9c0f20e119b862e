using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Client;

namespace FastLog.Operations.Balancing;

/// <summary>Why partitions move, the most urgent first.</summary>
public enum BalanceGoal
{
    /// <summary>A broker or a log directory is gone, and its replicas are copied to others.</summary>
    Replace,

    /// <summary>A disk is too full.</summary>
    Relieve,

    /// <summary>Replicas are uneven by number or size, or lie on too few racks.</summary>
    Fill,

    /// <summary>The brokers lead very different amounts of traffic.</summary>
    Lead,
}

/// <summary>One partition of a plan.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Index">The partition's number.</param>
/// <param name="From">Who held it.</param>
/// <param name="To">Who is to hold it, the preferred leader first.</param>
public sealed record PlannedMove(string Topic, int Index, IReadOnlyList<int> From, IReadOnlyList<int> To)
{
    /// <summary>Topic and number.</summary>
    [JsonIgnore]
    public TopicAndPartition Partition => new(Topic, Index);

    /// <summary>The brokers that copy it.</summary>
    [JsonIgnore]
    public IEnumerable<int> Takers => To.Except(From);
}

/// <summary>What automatic balancing has begun. It is stored with its reassignments, as JSON, so that the next
/// controller tells them from an operator's and finishes them.</summary>
/// <param name="Goal">Why partitions move.</param>
/// <param name="Text">The same for people, as "filling broker 4".</param>
/// <param name="Moves">The partitions.</param>
/// <param name="CopyBytes">What has to be copied.</param>
/// <param name="ThrottleBytesPerSecond">How fast.</param>
/// <param name="ThrottledBrokers">The brokers that were given this rate; the others had one of their own.</param>
public sealed record BalancePlan(
    BalanceGoal Goal,
    string Text,
    IReadOnlyList<PlannedMove> Moves,
    long CopyBytes,
    long ThrottleBytesPerSecond,
    IReadOnlyList<int> ThrottledBrokers)
{
    /// <summary>Reads a stored plan; null for none, and for a text that somebody else has written.</summary>
    public static BalancePlan? Parse(string? text)
    {
        try
        {
            return text is not null && JsonSerializer.Deserialize(text, PlanJson.Default.BalancePlan) is { } plan
                && plan.ThrottleBytesPerSecond > 0 && plan.Moves.All(move => move is { To.Count: > 0 })
                && plan.Moves.DistinctBy(move => move.Partition).Count() == plan.Moves.Count
                ? plan
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The text to store.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, PlanJson.Default.BalancePlan);
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BalancePlan))]
internal sealed partial class PlanJson : JsonSerializerContext;

namespace FastLog.Protocol;

/// <summary>The racks that should lead a topic's partitions. The controller and the planners of moves both rank
/// replicas with it, so that neither undoes the other's work.</summary>
public sealed class LeaderPreference
{
    /// <summary>The key of a topic, and of the brokers for the cluster's default.</summary>
    public const string Key = "fastlog.leaders.preference";

    /// <summary>The value by which a topic opts out of the cluster's default.</summary>
    public const string None = "none";

    /// <summary>The rank of all racks that are not named.</summary>
    public const int Unnamed = int.MaxValue;

    private const string Even = "racks";
    private const string Ordered = "ordered_racks";

    private readonly string[] _racks;
    private readonly bool _isOrdered;

    private LeaderPreference(string[] racks, bool isOrdered) => (_racks, _isOrdered) = (racks, isOrdered);

    public IReadOnlyList<string> Racks => _racks;

    /// <summary>Reads a value of the key; null for <see cref="None"/> and for one that is not valid.</summary>
    public static LeaderPreference? Parse(string? text)
    {
        if (text?.Split(':', 2, StringSplitOptions.TrimEntries) is not [(Even or Ordered) and var kind, var list])
        {
            return null;
        }

        var racks = list.Split(',', StringSplitOptions.TrimEntries);
        return racks.Contains("") || racks.Distinct().Count() < racks.Length ? null : new(racks, kind == Ordered);
    }

    /// <summary>A rack with a lower rank leads before one with a higher rank.</summary>
    public int RankOf(string? rack) => Array.IndexOf(_racks, rack) switch
    {
        < 0 => Unnamed,
        var place => _isOrdered ? place : 0,
    };

    /// <summary>The replicas by rank; equal ones keep their order. A failover takes the first that is in sync, so it
    /// follows the preference without knowing of it.</summary>
    public int[] Sort(IEnumerable<int> replicas, Func<int, string?> rackOf) =>
        [.. replicas.OrderBy(id => RankOf(rackOf(id)))];
}

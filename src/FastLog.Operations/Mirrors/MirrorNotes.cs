using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>One kind of the notes that a mirror has in the metadata log: what must outlast a broker.</summary>
/// <param name="prefix">How their names begin.</param>
public sealed class MirrorNotes(string prefix)
{
    private const int AtOnceMax = 1_000;

    /// <summary>By the part of the sync: why it fails. Only brokers of an earlier release write these.</summary>
    public static MirrorNotes Problems { get; } = new("problem.");

    /// <summary>By topic: how it was switched.</summary>
    public static MirrorNotes Switched { get; } = new("switched.");

    /// <summary>By topic: the id that it had at the source when it was switched.</summary>
    internal static MirrorNotes SwitchedIds { get; } = new("switched-id.");

    /// <summary>As TOPIC/GROUP: the group has read more of the topic at the source than the copy has.</summary>
    public static MirrorNotes HeldBack { get; } = new("held.");

    /// <summary>As TOPIC/GROUP: the <see cref="GroupNote"/> of offsets that were copied.</summary>
    internal static MirrorNotes Groups { get; } = new("group.");

    /// <summary>As KEY/GROUP: the mirror has set that config of the group, and removes it when the source does.
    /// </summary>
    internal static MirrorNotes GroupConfigs { get; } = new("group-config.");

    /// <summary>As TOPIC/PARTITION/TOPIC-ID/FIRST/END: offsets at which the copy may have no records.</summary>
    internal static MirrorNotes Gaps { get; } = new("gap.");

    /// <summary>By topic: it could not be cut after a drill. It is copied again once it is deleted here.</summary>
    internal static MirrorNotes Drilled { get; } = new("drilled.");

    /// <summary>The ACLs here that belong to the source, each with its route there.</summary>
    public static MirrorNotes Acls { get; } = new("acl.");

    /// <summary>The ACLs that the source has had too, but that the mirror did not make and so never deletes.</summary>
    internal static MirrorNotes SharedAcls { get; } = new("shared.");

    /// <summary>By topic: its route to a source that has it only as a copy. See <see cref="SourceCopies"/>.</summary>
    internal static MirrorNotes Routes { get; } = new("route.");

    /// <summary>Sets and removes notes of a mirror.</summary>
    public static async Task WriteAsync(
        AdminClient here,
        string mirror,
        IEnumerable<KeyValuePair<string, string?>> notes,
        CancellationToken cancellationToken)
    {
        foreach (var some in notes.Chunk(AtOnceMax))
        {
            await here.AlterMirrorAsync(mirror, new(MirrorAction.Update) { Notes = some }, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Whether any of some notes is of this kind.</summary>
    public bool AreIn(IReadOnlyDictionary<string, string> notes) =>
        notes.Keys.Any(name => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>A mirror's notes of this kind.</summary>
    public Dictionary<string, string> Of(MirrorDescription mirror) => mirror.Notes
        .Where(note => note.Key.StartsWith(prefix, StringComparison.Ordinal))
        .ToDictionary(note => note.Key[prefix.Length..], note => note.Value);

    /// <summary>The change that sets one, or with null removes it.</summary>
    public KeyValuePair<string, string?> Set(string name, string? value = "") => new(prefix + name, value);
}

using System.Collections.Immutable;

namespace FastLog.Metadata.Images;

/// <summary>What a tiered topic has in the object store. Immutable.</summary>
/// <param name="Folder">Where its objects lie.</param>
public sealed record RemoteTopic(RemoteFolder Folder)
{
    private readonly RemoteLog _empty = new(Folder);

    public ImmutableSortedDictionary<int, RemoteLog> Logs { get; init; } =
        ImmutableSortedDictionary<int, RemoteLog>.Empty;

    /// <summary>What a partition has there, which may be nothing yet.</summary>
    public RemoteLog LogOf(int partition) => Logs.GetValueOrDefault(partition, _empty);
}

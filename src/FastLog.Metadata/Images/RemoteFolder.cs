namespace FastLog.Metadata.Images;

/// <summary>What a <see cref="RemoteFolder"/> is good for; the numbers are stored.</summary>
public enum RemoteFolderState
{
    /// <summary>It takes new objects.</summary>
    InUse = 0,

    /// <summary>Its topic was deleted or is tiered no more: its objects are to be deleted.</summary>
    Retired = 1,

    /// <summary>It is empty and can be forgotten.</summary>
    Gone = 2,
}

/// <summary>A folder of the object store. A topic gets a new one each time that tiering is switched on.</summary>
/// <param name="Id">No other folder of any cluster has it.</param>
/// <param name="Name">The topic's name, for people who look into the store.</param>
public sealed record RemoteFolder(Guid Id, string Name)
{
    // File systems and MinIO allow 255 characters for a folder, and a topic's name alone may have 249.
    private const int NameLengthMax = 200;

    /// <summary>What the names of its objects begin with.</summary>
    public string Prefix { get; } = $"{Name[..Math.Min(Name.Length, NameLengthMax)]}-{Id:N}/";

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode();
}

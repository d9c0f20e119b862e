using System.Collections.Concurrent;

namespace FastLog.Replication.Mirroring;

/// <summary>The ids by which fetchers know the source's topics, for brokers there that are asked by name.</summary>
internal sealed class SourceNames
{
    private readonly ConcurrentDictionary<string, Guid> _ids = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Guid, string> _names = new();

    /// <summary>A topic's id at the source; if it has none, the first that it had here.</summary>
    public Guid Add(string name, Guid sourceId, Guid ownId)
    {
        var id = sourceId == Guid.Empty ? _ids.GetOrAdd(name, ownId) : _ids[name] = sourceId;
        _names[id] = name;
        return id;
    }

    public Guid IdOf(string name) => _ids.GetValueOrDefault(name);

    public string NameOf(Guid id) => _names[id];
}

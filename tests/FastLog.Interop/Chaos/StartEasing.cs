using FastLog.Interop.Cluster;

namespace FastLog.Interop.Chaos;

/// <summary>
/// Slows writers down while a node starts. On a busy machine that takes seconds, in which they would use more of the
/// processor than the start does. Faults come between starts, so they meet the full pace.
/// </summary>
internal sealed class StartEasing : IDisposable
{
    // A node that catches up still meets new records, and logs still gather their appends.
    private const int Factor = 10;

    private readonly Lock _lock = new();
    private readonly List<ClusterNode> _nodes;
    private readonly List<IPacedWriter> _writers;
    private readonly int _usualSlowdown;
    private int _startingCount;

    public StartEasing(IEnumerable<ClusterNode> nodes, List<IPacedWriter> writers, int usualSlowdown)
    {
        (_nodes, _writers, _usualSlowdown) = ([.. nodes], writers, usualSlowdown);
        _nodes.ForEach(node => node.Starting += OnStarting);
    }

    public void Dispose() => _nodes.ForEach(node => node.Starting -= OnStarting);

    private void OnStarting(bool isStarting)
    {
        lock (_lock)
        {
            _startingCount += isStarting ? 1 : -1;
            _writers.ForEach(writer => writer.SetSlowdown(_usualSlowdown * (_startingCount > 0 ? Factor : 1)));
        }
    }
}

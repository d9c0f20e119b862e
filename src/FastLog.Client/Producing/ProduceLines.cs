namespace FastLog.Client;

/// <summary>
/// The calls of <see cref="Producer.ProduceAsync"/> that wait for metadata or for buffer memory, in one line for each
/// topic, so that no record passes an earlier one. A topic that cannot be found holds up no other.
/// </summary>
internal sealed class ProduceLines
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, LinkedList<Place>> _lines = new(StringComparer.Ordinal);
    private int _placesCount;

    /// <summary>Whether no call waits.</summary>
    public bool IsEmpty => Volatile.Read(ref _placesCount) == 0;

    /// <summary>Whether a call for the topic waits; takes no lock while none waits at all.</summary>
    public bool HasLine(string topic)
    {
        if (IsEmpty)
        {
            return false;
        }

        lock (_gate)
        {
            return _lines.ContainsKey(topic);
        }
    }

    /// <summary>Takes the last place of a topic's line.</summary>
    public Place Join(string topic)
    {
        lock (_gate)
        {
            if (!_lines.TryGetValue(topic, out var line))
            {
                _lines[topic] = line = [];
            }

            var place = new Place(this, topic);
            line.AddLast(place.Node);
            _placesCount++;
            line.First!.Value.GiveTurn();
            return place;
        }
    }

    /// <summary>Ends when all who wait now have left.</summary>
    public Task PassedAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return Task.WhenAll(_lines.Keys.ToArray().Select(PassAsync));
        }

        async Task PassAsync(string topic)
        {
            using var place = Join(topic);
            await place.Turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private void Leave(Place place)
    {
        lock (_gate)
        {
            var line = _lines[place.Topic];
            line.Remove(place.Node);
            _placesCount--;
            if (line.First is { } first)
            {
                first.Value.GiveTurn();
            }
            else
            {
                _lines.Remove(place.Topic);
            }
        }
    }

    /// <summary>One call's place; disposing it leaves the line, also before its turn.</summary>
    internal sealed class Place : IDisposable
    {
        private readonly ProduceLines _lines;
        private readonly TaskCompletionSource _turn = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Place(ProduceLines lines, string topic) => (_lines, Topic, Node) = (lines, topic, new(this));

        public string Topic { get; }

        public LinkedListNode<Place> Node { get; }

        /// <summary>Ends when nobody is ahead.</summary>
        public Task Turn => _turn.Task;

        public void GiveTurn() => _turn.TrySetResult();

        public void Dispose() => _lines.Leave(this);
    }
}

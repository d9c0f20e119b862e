namespace FastLog.Interop.Chaos;

/// <summary>A client that writes numbered records to a topic and puts into a history what came of them.</summary>
internal interface IWriter : IAsyncDisposable
{
    /// <summary>Sends nothing more, and waits until all that was sent is acknowledged or given up.</summary>
    Task StopAsync();

    /// <summary>Whether its process has ended. <see cref="StopAsync"/> then tells why.</summary>
    bool HasEnded => false;
}

namespace FastLog.Interop.HungDisks;

/// <summary>Clients of one kind, which remember what was acknowledged to them.</summary>
internal interface IWorkload : IAsyncDisposable
{
    /// <summary>Makes its lanes, once.</summary>
    IEnumerable<Lane> CreateLanes();

    /// <summary>Fails if something acknowledged is lost. The lanes have ended, and no device hangs.</summary>
    Task CheckAsync();
}

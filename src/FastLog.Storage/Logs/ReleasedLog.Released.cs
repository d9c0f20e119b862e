using System.ComponentModel;

namespace FastLog.Storage;

/// <summary>
/// Keeps the method <c>PartitionLog.Scrub</c>, whose name is a property now. One class cannot declare both, but the
/// compiler and the runtime both find a method in its base class.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ReleasedLog
{
    private protected ReleasedLog()
    {
    }

    /// <inheritdoc cref="LogScrub.Step"/>
    [Obsolete("Use Scrub.Step.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ScrubStep Scrub(long offset, long endOffset, int bytesMax) =>
        ((PartitionLog)this).Scrub.Step(offset, endOffset, bytesMax);
}

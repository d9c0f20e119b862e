using System.Runtime.InteropServices;

namespace FastLog.Records;

/// <summary>A codec's working memory outside the collector's heap, freed when its owner lets go of it or is collected.</summary>
internal abstract class NativeContext : SafeHandle
{
    protected NativeContext()
        : base(0, ownsHandle: true)
    {
    }

    public override bool IsInvalid => handle == 0;

    /// <summary>The pointer to pass; the caller keeps this object alive over the call.</summary>
    public nint Pointer => handle;
}

/// <summary>
/// Two idle contexts of a kind for each CPU, so that packing and unpacking reuse native memory without a lock, and
/// further threads keep none.
/// </summary>
internal static class IdleContext<TContext>
    where TContext : NativeContext, new()
{
    private static readonly IdleSlots<TContext> Idle = new(2 * Environment.ProcessorCount);

    /// <summary>Takes an idle context, or a new one.</summary>
    public static TContext Take() => Idle.Take() ?? new TContext();

    /// <summary>Gives a context back that is fit for the next use; one that is not is disposed instead.</summary>
    public static void Return(TContext context)
    {
        if (!Idle.TryKeep(context))
        {
            context.Dispose();
        }
    }
}

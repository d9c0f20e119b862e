using System.Runtime.InteropServices;

namespace FastLog.Records;

/// <summary>A shared library that makes a codec faster, and that a machine may lack.</summary>
internal static class NativeCodecLibrary
{
    /// <summary>Whether the library is there and new enough.</summary>
    /// <param name="fileName">Name for the loader.</param>
    /// <param name="neededSymbol">A function that only a library new enough has.</param>
    /// <remarks>The handle is kept for the life of the process, as the library is used or of no weight.</remarks>
    public static bool IsFound(string fileName, string neededSymbol) =>
        LinuxCalls.AreUsed
        && NativeLibrary.TryLoad(fileName, typeof(NativeCodecLibrary).Assembly, null, out nint handle)
        && NativeLibrary.TryGetExport(handle, neededSymbol, out _);
}

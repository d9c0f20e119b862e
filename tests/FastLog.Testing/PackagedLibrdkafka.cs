using System.Reflection;
using System.Runtime.InteropServices;

namespace FastLog.Testing;

/// <summary>The librdkafka that Confluent.Kafka brings. On x64 its default build wants a libsasl2 that Debian does not
/// have, and .NET then takes any librdkafka.so of the machine without a word: that of librdkafka-dev is years
/// older.</summary>
public static class PackagedLibrdkafka
{
    private static readonly HashSet<Assembly> Callers = [];

    /// <summary>Has an assembly call the build that does without libsasl2. Call it before its first call.</summary>
    public static void UseIn(Assembly caller)
    {
        lock (Callers)
        {
            if (Callers.Add(caller))
            {
                NativeLibrary.SetDllImportResolver(caller, (name, assembly, path) =>
                    NativeLibrary.TryLoad($"centos8-{name}", assembly, path, out var handle) ? handle : 0);
            }
        }
    }
}

using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace FastLog;

/// <summary>
/// Chooses the librdkafka that Confluent.Kafka brings, before any other code of a program runs. On x64 its default
/// build wants a libsasl2 that Debian does not have, and .NET then silently takes any librdkafka.so of the machine:
/// that of librdkafka-dev is years older. The load generator and each test project that references a package of
/// Confluent compile this file.
/// </summary>
internal static class PackagedLibrdkafka
{
    /// <summary>Has an assembly call the build that does without libsasl2. Call it once, before its first call.
    /// </summary>
    public static void UseIn(Assembly caller) => NativeLibrary.SetDllImportResolver(caller, (name, assembly, path) =>
        NativeLibrary.TryLoad($"centos8-{name}", assembly, path, out var handle) ? handle : 0);

    [ModuleInitializer]
    internal static void UseInConfluentKafka() => UseIn(typeof(Confluent.Kafka.Library).Assembly);
}

using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

static class PackagedLibrdkafka
{
    [ModuleInitializer]
    internal static void Use() => NativeLibrary.SetDllImportResolver(
        typeof(Confluent.Kafka.Library).Assembly,
        (name, caller, path) => NativeLibrary.TryLoad($"centos8-{name}", caller, path, out var found) ? found : 0);
}

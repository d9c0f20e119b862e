using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Embedded.Tests;

/// <summary>Tests on a machine that is not like ours: FastLog finds no native library, files follow Windows' rules, and
/// a minus is not written as a hyphen. Each test fails if a node minds.</summary>
public abstract class OtherSystem : IDisposable
{
    private static readonly ConcurrentQueue<string> AskedLibraries = [];

    static OtherSystem()
    {
        foreach (var path in Directory.GetFiles(AppContext.BaseDirectory, "FastLog.*.dll"))
        {
            NativeLibrary.SetDllImportResolver(Assembly.Load(Path.GetFileNameWithoutExtension(path)), (name, by, _) =>
            {
                AskedLibraries.Enqueue($"{by.GetName().Name} calls {name}");
                throw new DllNotFoundException(name);
            });
        }

        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        (culture.NumberFormat.NegativeSign, culture.NumberFormat.NumberDecimalSeparator) = ("\u2212", ",");
        CultureInfo.DefaultThreadCurrentCulture = culture;
    }

    protected WindowsRules Rules { get; } = new();

    protected RecordingLogger Log { get; } = new();

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        Assert.False(LinuxCalls.AreUsed);
        Assert.Empty(AskedLibraries);
        Assert.Empty(Rules.Refusals);
        Assert.Empty(Rules.OpenPaths);
    }

    protected Task<EmbeddedBroker> StartAsync(Action<EmbeddedBrokerOptions>? configure = null)
    {
        var options = new EmbeddedBrokerOptions { Host = Rules, Loggers = Log };
        configure?.Invoke(options);
        return EmbeddedBroker.StartAsync(options);
    }
}

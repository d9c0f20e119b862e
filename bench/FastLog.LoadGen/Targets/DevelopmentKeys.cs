using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Targets;

/// <summary>The files that <c>fastlog tls dev</c> writes into a folder.</summary>
internal sealed record DevelopmentKeys(string Folder)
{
    public string CaFile => $"{Folder}/ca.pem";

    public string CommandConfig => $"{Folder}/client.properties";

    public string[] BrokerSettings =>
    [
        "ssl.keystore.type=PEM",
        $"ssl.keystore.location={Folder}/broker.pem",
        "ssl.truststore.type=PEM",
        $"ssl.truststore.location={CaFile}",
    ];

    /// <exception cref="BenchException">The executable did not make them.</exception>
    public static async Task<DevelopmentKeys> MakeAsync(string program, string folder, CancellationToken cancellation)
    {
        string[] arguments = ["tls", "dev", folder, "--host", Zones.Host];
        (await ChildProcess.RunAsync(program, arguments, isErrorShown: false, cancellation)).Require("fastlog tls dev");
        return new(folder);
    }
}

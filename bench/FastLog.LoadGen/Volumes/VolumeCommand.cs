using System.CommandLine;

namespace FastLog.LoadGen.Volumes;

/// <summary>Serves one volume for <c>bench/stand/volumes.sh</c>, and prints a line once it is mounted.</summary>
internal static class VolumeCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("FILE");
        Argument<int> megabytes = new("MB_S"), requests = new("IOPS"), latency = new("LATENCY_MICROSECONDS");
        var channels = new Argument<int>("CHANNELS") { DefaultValueFactory = _ => 0 };
        var command = new Command("volume", "Make a file as slow as a network volume, until it is unmounted.")
        {
            file, megabytes, requests, latency, channels,
        };
        command.Hidden = true;
        command.SetAction(parsed => Serve(
            parsed.GetRequiredValue(file),
            new(
                parsed.GetValue(megabytes) * 1e6,
                parsed.GetValue(requests),
                parsed.GetValue(latency) * 1000L,
                parsed.GetValue(channels))));
        return command;
    }

    private static void Serve(string path, VolumeModel model)
    {
        using var kernel = File.OpenHandle("/dev/fuse", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        using var image = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var file = new ModelledFile(kernel, image, model);
        file.MountOn(path);
        Console.WriteLine("mounted");
        file.Serve();
    }
}

using System.Diagnostics;
using FastLog.Client.Share;
using FastLog.Server.Commands.Schemas;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands.Share;

/// <summary>Runs the command of <c>--exec</c> for a record, and acknowledges the record by its exit code.</summary>
internal sealed class ShellJob : IDisposable
{
    public const string Help = "Run this shell command for each record, with the record on its standard input. Exit "
        + "code 0 accepts the record, 65 rejects it, and any other releases it for redelivery. RECORD_TOPIC, "
        + "RECORD_PARTITION, RECORD_OFFSET and RECORD_DELIVERY_COUNT are set in the command's environment.";

    /// <summary>EX_DATAERR of sysexits.h.</summary>
    private const int BadDataExitCode = 65;
    private const int NotExecutableExitCode = 126;
    private const int NotFoundExitCode = 127;

    private readonly MemoryStream _input = new();
    private readonly RecordPrinter _printer;
    private readonly string _line;
    private readonly ILogger _logger;

    public ShellJob(string line, RecordFormat format, bool isJson, ILogger logger, RecordDecoder? decoder = null)
    {
        _line = line;
        _logger = logger;
        _printer = new RecordPrinter(_input, format, isJson) { Decoder = decoder };
    }

    /// <exception cref="IOException">The shell cannot run the command.</exception>
    public void Run(ShareRecord record)
    {
        var exitCode = Execute(record);
        record.Acknowledge(exitCode switch
        {
            0 => AcknowledgeType.Accept,
            BadDataExitCode => AcknowledgeType.Reject,
            _ => AcknowledgeType.Release,
        });
        if (exitCode is NotExecutableExitCode or NotFoundExitCode)
        {
            // To go on would use up the tries of every record in the queue.
            throw new IOException($"--exec: the command cannot be run (exit code {exitCode}); released {record}");
        }

        if (exitCode != 0)
        {
            _logger.LogWarning(
                "{Record}: exit code {ExitCode} in attempt {DeliveryCount}, {Outcome}",
                record,
                exitCode,
                record.DeliveryCount,
                exitCode == BadDataExitCode ? "rejected" : "released");
        }
    }

    public void Dispose()
    {
        _printer.Dispose();
        _input.Dispose();
    }

    private int Execute(ShareRecord record)
    {
        _input.SetLength(0);
        _printer.Print(record.Topic, record.Partition, record.View);
        _printer.Flush();
        var start = ShellLine.StartInfo(_line);
        start.RedirectStandardInput = true;

        // Variables that begin with FASTLOG_ would be read as settings by a command that runs fastlog itself.
        start.Environment["RECORD_TOPIC"] = record.Topic;
        start.Environment["RECORD_PARTITION"] = $"{record.Partition}";
        start.Environment["RECORD_OFFSET"] = $"{record.Offset}";
        start.Environment["RECORD_DELIVERY_COUNT"] = $"{record.DeliveryCount}";
        using var process = Process.Start(start)!;
        try
        {
            using var input = process.StandardInput.BaseStream;
            _input.WriteTo(input);
        }
        catch (IOException)
        {
            // The command need not read its input.
        }

        process.WaitForExit();
        return process.ExitCode;
    }
}

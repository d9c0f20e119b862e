using System.CommandLine;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Topics;

/// <summary>The question before a deletion or a restart. Only a person at a terminal is asked.</summary>
internal static class Confirmation
{
    public static Option<bool> Yes(string description = "Do not ask at a terminal.") =>
        new("--yes", "-y") { Description = description };

    public static bool IsNeeded(ParseResult parsed, Option<bool> yes) =>
        !parsed.GetValue(yes) && !Console.IsInputRedirected && !Console.IsErrorRedirected;

    /// <summary>Makes Ctrl-C a failure, like a no. A script must not go on as if the topic were gone.</summary>
    public static Func<ParseResult, CancellationToken, Task<int>> FailIfInterrupted(
        Func<ParseResult, CancellationToken, Task<int>> run) => async (parsed, cancellationToken) =>
        {
            try
            {
                return await run(parsed, cancellationToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return CommandLine.Fail("interrupted", CommandLine.FailedExitCode);
            }
        };

    /// <summary>Shows some lines, and asks. Anything but a yes is a no.</summary>
    public static async Task<bool> AskAsync(
        IEnumerable<string> lines, string question, CancellationToken cancellationToken)
    {
        var text = string.Join(Environment.NewLine, lines.Append($"{question} [y/N] ").Select(ShownText.Of));
        await Console.Error.WriteAsync(text.AsMemory(), cancellationToken).ConfigureAwait(false);

        // Reading the terminal cannot be cancelled, and Ctrl-C must end the command.
        var answer = await Task.Run(Console.ReadLine, cancellationToken).WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        return answer?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    /// <summary>A question can stay open for hours, and its yes holds only for what it showed.</summary>
    /// <param name="shown">The <see cref="Operations.PreviewId"/> from before the question.</param>
    /// <param name="now">The one from after the answer.</param>
    /// <param name="refusal">What is printed if they differ: what was not done, and what has changed.</param>
    public static bool StillHolds(string shown, string now, string refusal)
    {
        if (shown != now)
        {
            CommandLine.Fail($"{refusal} since the question. Run the command again", CommandLine.FailedExitCode);
        }

        return shown == now;
    }
}

using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Protocol;

namespace FastLog.Server.Commands;

/// <summary>Commands that do the same to several topics, groups or users.</summary>
internal static class SeveralNames
{
    /// <summary>An argument of one or more names.</summary>
    public static Argument<string[]> Argument(string name, string description, string helpName = "NAME") =>
        new(name) { Description = description, HelpName = helpName, Arity = ArgumentArity.OneOrMore };

    /// <summary>Does something for each name. As with rm, a name that is refused does not stop the others.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> ForEachAsync(
        ParseResult parsed, Argument<string[]> names, Func<string, Task> run, CancellationToken cancellationToken)
    {
        // In "orders --config retention.ms=24 hrs", the unit would be taken for a further name, after orders has got a
        // retention of 24 milliseconds. No list of units would be complete, so the place of the word decides.
        var given = parsed.GetResult(names)!.Tokens;
        foreach (var (word, next) in parsed.Tokens.Zip(parsed.Tokens.Skip(1)))
        {
            if (given.Count > 1 && given.Contains(next) && ConfigAmounts.IsAmount(word.Value))
            {
                throw new FormatException(
                    $"'{next.Value}' may be a part of {word.Value}. If so, write {word.Value}{next.Value}. If it is a "
                    + "name, put it before the options");
            }
        }

        var exitCode = 0;
        foreach (var name in parsed.GetRequiredValue(names).Distinct())
        {
            try
            {
                await run(name).ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode is not
                (ErrorCode.NetworkException or ErrorCode.RequestTimedOut or ErrorCode.SaslAuthenticationFailed))
            {
                var question = await NameSuggestion.QuestionAsync(e, parsed, cancellationToken).ConfigureAwait(false);
                exitCode = CommandLine.Fail(e.Message + question, CommandLine.FailedExitCode);
            }
        }

        return exitCode;
    }
}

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
        // The unit would be taken for a further name, after the first topic has got a retention of 30 milliseconds.
        foreach (var (word, next) in parsed.Tokens.Zip(parsed.Tokens.Skip(1)))
        {
            if (ConfigAmounts.AreOneAmount(word.Value, next.Value))
            {
                throw new FormatException(
                    $"'{next.Value}' looks like the unit of {word.Value}: write {word.Value}{next.Value}. If it is a "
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

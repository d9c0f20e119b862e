using System.Globalization;
using Xunit.Runner.InProc.SystemConsole;

namespace FastLog.Simulation;

/// <summary>Runs the tests, or with "simulate" the histories that are asked of <c>tools/simulate.sh</c>.</summary>
internal static class Program
{
    private const int MinutesMax = 30 * 24 * 60;

    private static async Task<int> Main(string[] arguments) =>
        arguments is ["simulate", .. var options] ? Simulate(options) : await ConsoleRunner.Run(arguments);

    private static int Simulate(string[] arguments)
    {
        var named = arguments is [var name, ..] ? Profile.Find(name) : null;
        var profiles = named is null ? Profile.All : [named];
        var newSeed = Random.Shared.Next(int.MaxValue / 2);
        var holds = arguments[(named is null ? 0 : 1)..] switch
        {
            ["--minutes", var text] when Parse(text) is > 0 and <= MinutesMax and var minutes =>
                Search(profiles, newSeed, minutes),
            [] => Run(named, 100_000, newSeed),
            [var count] => Run(named, Parse(count), newSeed),
            [var count, var seed] => Run(named, Parse(count), Parse(seed)),
            _ => null,
        };
        if (holds is null)
        {
            Console.Error.WriteLine("usage: simulate.sh [PROFILE] --minutes N | [PROFILE] [COUNT [FIRST-SEED]]");
            Console.Error.WriteLine($"profiles: {string.Join(' ', Profile.All.Select(profile => profile.Name))}");
            return 2;
        }

        return holds.Value ? 0 : 1;
    }

    private static int Parse(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;

    private static bool Search(IReadOnlyList<Profile> profiles, int firstSeed, int minutes)
    {
        using var timeUp = new CancellationTokenSource(TimeSpan.FromMinutes(minutes));
        return new SeedSearch(profiles, Console.Out, Environment.GetEnvironmentVariable("FASTLOG_FAILED_SEEDS"))
            .Run(firstSeed, int.MaxValue / 2, timeUp.Token);
    }

    /// <returns>Whether all held; null when the numbers make no sense.</returns>
    private static bool? Run(Profile? profile, int count, int firstSeed)
    {
        profile ??= Profile.Find("quorum")!;
        if (count < 0 || firstSeed < 0 || count - 1 > int.MaxValue - firstSeed)
        {
            return null;
        }

        if (count != 1)
        {
            return new SeedSearch([profile], Console.Out, null).Run(firstSeed, count, CancellationToken.None);
        }

        var failure = profile.FindFailure(firstSeed, Console.Out.WriteLine);
        Console.WriteLine(failure ?? $"seed {firstSeed}: nothing failed");
        return failure is null;
    }
}

using System.Runtime.InteropServices;

namespace FastLog.TestRunner;

/// <summary>
/// tools/test.sh calls this program twice with its own arguments, at the top of the checkout. "list" prints the
/// projects to build, and "run" runs their tests and checks.
/// </summary>
internal static class Program
{
    private const string ResultsFolder = "artifacts/test-results";
    private const string PageFolder = "src/FastLog.Console/Page";

    private static int Main(string[] arguments)
    {
        try
        {
            var options = Options.Parse(arguments.Skip(1));
            var selection = Select(options);
            if (arguments is ["run", ..])
            {
                return Run(JobsOf(selection, options), options) ? 0 : 1;
            }

            Console.WriteLine(string.Join('\n', selection.Built.Select(project => project.File)));
            return 0;
        }
        catch (Exception e) when (e is UsageException or OperationCanceledException)
        {
            Console.Error.WriteLine(e.Message);
            return 2;
        }
    }

    private static Selection Select(Options options)
    {
        var all = Project.ReadSolution();
        string[] jobs = [Job.Lint, .. all.Where(project => project.HasTests).Select(project => project.Room).Order()];
        if (options.ExceptedJobs.Except(jobs).FirstOrDefault() is { } unknown)
        {
            throw new UsageException($"--except does not know '{unknown}'. It takes: {string.Join(' ', jobs)}");
        }

        Selection OfChanges(string since) =>
            Selection.OfChanges(all, Git.ChangedSince(since), (project, text) => project.Mentions(text));

        // Speed.cs marks a project as slow as a whole.
        all.RemoveAll(project => options.IsQuick && project.HasTests && File.Exists($"{project.Folder}Speed.cs"));
        var selection = options.ChangedSince is { } commit
            ? OfChanges(commit)
            : Selection.OfWords(all, options.Words, isExact: options.IsQuick);
        selection = selection.WithoutTestsOf(options.ExceptedJobs) with
        {
            Long = options switch
            {
                { IsLong: true } => all,
                { LongSince: { } since } => OfChanges(since).Long,
                _ => selection.Long,
            },
        };
        return options.IsQuick ? new Selection([.. selection.Built.Where(project => project.HasTests)], []) : selection;
    }

    private static IEnumerable<Job> JobsOf(Selection selection, Options options)
    {
        foreach (var project in selection.Built.Where(project => project.HasTests))
        {
            var isLong = selection.Long.Contains(project);
            yield return Job.OfTests(project, options.IsQuick, isLong, Environment.ProcessorCount);
        }

        if (selection.Linted.Count > 0 && !options.ExceptedJobs.Contains(Job.Lint))
        {
            // Without arguments the script also checks the files that lie outside the projects' folders.
            var isAll = selection.Linted.Count == Project.ReadSolution().Count;
            var folders = isAll ? [] : selection.Linted.Select(project => project.Folder);
            string[] afresh = options.IsLong ? ["--afresh"] : [];
            yield return Job.OfCheck(Job.Lint, ["tools/lint.sh", .. afresh, .. folders]);
        }

        if (selection.Linted.Any(project => project.Holds(PageFolder))
            && Environment.GetEnvironmentVariable("ConsolePage") != "off")
        {
            yield return Job.OfCheck("page-types", "npm", "run", "--silent", "--prefix", PageFolder, "check");
        }
    }

    private static bool Run(IEnumerable<Job> jobs, Options options)
    {
        using var interrupted = new CancellationTokenSource();
        void Interrupt(PosixSignalContext signal)
        {
            signal.Cancel = true;
            interrupted.Cancel();
        }

        using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
        using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
        Directory.CreateDirectory(ResultsFolder);
        using var run = new TestRun(new JobQueue(jobs, Durations.Read()), ResultsFolder);
        var results = run.Run(interrupted.Token);
        File.WriteAllLines($"{ResultsFolder}/durations.txt", Durations.LinesOf(results));
        var expectedSkips = options.ExpectedSkipsPath is { } path ? File.ReadAllLines(path) : null;
        return Report.Write(Console.Out, results, expectedSkips);
    }
}

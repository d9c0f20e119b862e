using System.Globalization;
using FastLog.Fuzz;

switch (args)
{
    case ["instrument", .. var assemblies]:
        foreach (var path in assemblies)
        {
            SharpFuzz.Fuzzer.Instrument(path, _ => true, SharpFuzz.Options.Value);
        }

        return 0;
    case ["run", var minutes, var folder, var golden]:
        var length = TimeSpan.FromMinutes(double.Parse(minutes, CultureInfo.InvariantCulture));
        return new Campaign(folder).Run(Seeds.All(golden), length) == 0 ? 0 : 1;
    case ["replay", .. var inputs]:
        var failures = inputs.Select(path => (path, Failure: Targets.Run(File.ReadAllBytes(path)))).ToList();
        failures.RemoveAll(one => one.Failure is null);
        failures.ForEach(one => Console.WriteLine($"{one.path}: {one.Failure}"));
        Console.WriteLine($"{failures.Count} of {inputs.Length} inputs fail");
        return failures.Count == 0 ? 0 : 1;
    default:
        Console.Error.WriteLine("Start this program with tools/fuzz/run.sh.");
        return 2;
}

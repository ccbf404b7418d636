using System.Globalization;
using FedActors.Bench.Rounds;

namespace FedActors.Bench.Harness;

internal static class BenchProgram
{
    /// <summary>The exit code for an invalid command line.</summary>
    public const int UsageError = 2;

    private const int Failed = 1;

    public static int Run(BenchArguments arguments)
    {
        if (arguments.IsList)
        {
            foreach (Benchmark benchmark in arguments.Benchmarks)
            {
                Console.Out.WriteLine($"{benchmark.Name,-17} {benchmark.Description}");
            }

            return 0;
        }

        if (arguments.Part is { } part)
        {
            BenchChild.Print(arguments.Benchmarks[0], part, arguments.IsQuick);
            return 0;
        }

        if (arguments.Beside is { } clone && arguments.Benchmarks.All(benchmark => benchmark.StartsOtherClone))
        {
            Environment.SetEnvironmentVariable(Benchmark.BaselineVariable, Path.GetFullPath(clone));
        }
        else if (arguments.Beside is { } checkout)
        {
            Console.Out.WriteLine(Heading(Machine.Here()));
            return Comparison.Run(arguments, checkout) ? 0 : Failed;
        }

        return arguments.IsRecord ? MeasureAndRecord(arguments) : ChooseExitCode(arguments, Measure(arguments, Machine.Here()));
    }

    private static int ChooseExitCode(BenchArguments arguments, BenchResult result)
    {
        bool hasPassed = arguments.IsGate ? result.PassesGate() : result.Broken.Count == 0;
        return hasPassed ? 0 : Failed;
    }

    private static int MeasureAndRecord(BenchArguments arguments)
    {
        var machine = Machine.Here();
        var recorder = new BenchRecorder(Repository.Find(BenchRecorder.PagePath));
        string[] names = [.. arguments.Benchmarks.Select(benchmark => benchmark.Name)];
        if (recorder.FindObstacle(machine, names) is { } obstacle)
        {
            Console.Error.WriteLine($"bench: {obstacle}");
            return UsageError;
        }

        BenchResult result = Measure(arguments, machine);
        int exitCode = ChooseExitCode(arguments, result);
        foreach (string name in names)
        {
            if (!recorder.TryRecord(name, result))
            {
                Console.Error.WriteLine($"bench: {name} is not recorded, because it failed or measured nothing.");
                exitCode = Failed;
            }
        }

        return exitCode;
    }

    private static BenchResult Measure(BenchArguments arguments, Machine machine)
    {
        var rows = new List<BenchRow>();
        var broken = new List<string>();
        if (!arguments.IsJson)
        {
            Console.Out.WriteLine(Heading(machine));
        }

        foreach ((int index, Benchmark benchmark) in arguments.Benchmarks.Index())
        {
            string title = arguments.Benchmarks.Count == 1 ? benchmark.Name : $"{benchmark.Name} ({index + 1} of {arguments.Benchmarks.Count})";
            if (!RunParts(benchmark, title, arguments.IsQuick, Add))
            {
                broken.Add(benchmark.Name);
            }
        }

        var result = new BenchResult(machine, arguments.IsQuick, rows, broken);
        Console.Out.WriteLine(arguments.IsJson ? result.ToJson() : result.Summarise());
        return result;

        void Add(BenchRow row)
        {
            rows.Add(row);
            if (!arguments.IsJson)
            {
                Console.Out.WriteLine(row.Text);
            }
        }
    }

    /// <returns>False if a part failed.</returns>
    private static bool RunParts(Benchmark benchmark, string title, bool isQuick, Action<BenchRow> add)
    {
        int parts = isQuick ? benchmark.QuickParts : benchmark.Parts.Length;
        bool isComplete = true;
        for (int part = 0; part < parts; part++)
        {
            using var progress = new BenchProgress(parts == 1 ? title : $"{title}, part {part + 1} of {parts}");
            if (!BenchChild.Run(benchmark, part, isQuick, add))
            {
                isComplete = false;
                Console.Error.WriteLine($"bench: part {part + 1} of {benchmark.Name} failed; see the error above.");
            }
        }

        if (parts < benchmark.Parts.Length)
        {
            Console.Error.WriteLine($"bench: --quick ran {parts} of the {benchmark.Parts.Length} parts of {benchmark.Name}.");
        }

        return isComplete;
    }

    private static string Heading(Machine machine)
    {
        string load = machine.Load?.ToString("0.00", CultureInfo.InvariantCulture) ?? "unknown";
        string warning = machine.Load > Machine.QuietLoadMax ? "\nOther processes are using this machine; it may be faster "
            + "than these figures show." : "";
        return $"{machine.Cpu}, {machine.Cores} cores, {machine.Runtime}, commit {machine.Commit}, load {load}{warning}";
    }
}

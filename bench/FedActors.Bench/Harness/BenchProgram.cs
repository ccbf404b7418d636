using System.Globalization;
using System.Text.Json;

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

        return Measure(arguments);
    }

    private static int Measure(BenchArguments arguments)
    {
        var machine = Machine.Here();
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

        int marks = rows.Count(row => row.Reached is not null), missed = rows.Count(row => row.Reached == false);
        Console.Out.WriteLine(arguments.IsJson
            ? JsonSerializer.Serialize(new { machine, quick = arguments.IsQuick, rows, marks, missed, broken }, BenchJson.Pretty)
            : $"{marks - missed} of {marks} marks reached");
        return broken.Count > 0 || (arguments.IsGate && missed > 0) ? Failed : 0;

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

namespace FedActors.Bench.Harness;

internal sealed record BenchArguments
{
    private const string Usage = """
        usage: bench [NAME]... [--quick] [--json] [--gate] [--record]
               bench NAME... --beside DIR [--turns N] [--quick]
               bench --list
          NAME     the benchmarks to run (default: all); a prefix such as trees selects trees-scores and so on,
                   and model-quality selects those that check the quality of models
          --quick  fewer repetitions, smaller sizes and no long parts: about a minute at most for each benchmark
          --json   one JSON object on standard output
          --gate   exit with code 1 if a mark (target value) is missed, or if all marks are skipped
          --record store that JSON for each benchmark, and replace its table in docs/reference/BENCHMARKS.md
          --beside alternate with the benchmarks of another checkout; prints the medians and their ratio
          --turns  the number of runs of each checkout (default: 3)
        """;

    public IReadOnlyList<Benchmark> Benchmarks { get; private init; } = [];

    public bool IsQuick { get; private init; }

    public bool IsJson { get; private init; }

    /// <summary>Whether a missed target causes exit code 1.</summary>
    public bool IsGate { get; private init; }

    public bool IsRecord { get; private init; }

    /// <summary>The checkout to compare with, or null.</summary>
    public string? Beside { get; private init; }

    public int Turns { get; private init; } = 3;

    public bool IsList { get; private init; }

    /// <summary>The benchmark part that this child process runs, or null in the parent process.</summary>
    public int? Part { get; private init; }

    /// <summary>Parses the command line. Prints a message and returns null if it is invalid.</summary>
    public static BenchArguments? Parse(IReadOnlyList<string> args)
    {
        var arguments = new BenchArguments();
        var chosen = new List<Benchmark>();
        for (int i = 0; i < args.Count; i++)
        {
            switch (args[i])
            {
                case "--quick": arguments = arguments with { IsQuick = true }; break;
                case "--json": arguments = arguments with { IsJson = true }; break;
                case "--gate": arguments = arguments with { IsGate = true }; break;
                case "--record": arguments = arguments with { IsRecord = true }; break;
                case "--list": arguments = arguments with { IsList = true }; break;
                case "--beside" when i + 1 < args.Count: arguments = arguments with { Beside = args[++i] }; break;
                case "--turns" when i + 1 < args.Count && int.TryParse(args[i + 1], out int turns) && turns > 0:
                    arguments = arguments with { Turns = turns };
                    i++;
                    break;
                case BenchChild.PartOption when i + 1 < args.Count && int.TryParse(args[i + 1], out int part):
                    arguments = arguments with { Part = part };
                    i++;
                    break;
                case ['-', ..] option:
                    Console.Error.WriteLine(option is "--help" or "-h" ? Usage : $"bench: unknown option {option}.\n{Usage}");
                    return null;
                case var name:
                    if (Catalogue.Find(name) is not [_, ..] found)
                    {
                        Console.Error.WriteLine(
                            $"bench: there is no benchmark \"{name}\"; did you mean \"{Catalogue.Nearest(name)}\"? Available "
                            + $"benchmarks: {string.Join(", ", Catalogue.All.Select(benchmark => benchmark.Name))}.");
                        return null;
                    }

                    chosen.AddRange(found);
                    break;
            }
        }

        if (arguments.Beside is null ? args.Contains("--turns") : arguments.IsJson || arguments.IsGate || arguments.IsRecord)
        {
            Console.Error.WriteLine("bench: --turns needs --beside, and --beside cannot be combined with --json, --gate or "
                + $"--record.\n{Usage}");
            return null;
        }

        return arguments with { Benchmarks = chosen.Count == 0 ? Catalogue.All : chosen };
    }
}

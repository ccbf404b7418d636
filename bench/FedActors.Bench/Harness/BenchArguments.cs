namespace FedActors.Bench.Harness;

internal sealed record BenchArguments
{
    private const string Usage = """
        usage: bench [NAME]... [--quick] [--json] [--gate]
               bench NAME... --beside DIR [--turns N] [--quick]
               bench --list
          NAME     which benchmarks; all where none is named
          --quick  fewer and smaller repetitions
          --json   one JSON object on standard output
          --gate   exit code 1 where a mark is missed
          --beside another checkout, whose benchmarks run in turns with these; prints medians and their ratio
          --turns  how often each of the two runs; 3 unless given
        """;

    public IReadOnlyList<Benchmark> Benchmarks { get; private init; } = [];

    public bool IsQuick { get; private init; }

    public bool IsJson { get; private init; }

    /// <summary>A missed mark makes the exit code 1.</summary>
    public bool IsGate { get; private init; }

    /// <summary>The checkout to compare with; null for none.</summary>
    public string? Beside { get; private init; }

    public int Turns { get; private init; } = 3;

    public bool IsList { get; private init; }

    /// <summary>Which part of the one benchmark this process is the child for; null in the parent.</summary>
    public int? Part { get; private init; }

    /// <summary>Reads the command line; null after a message where it is wrong.</summary>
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
                    Console.Error.WriteLine(option is "--help" or "-h" ? Usage : $"bench: there is no option {option}.\n{Usage}");
                    return null;
                case var name:
                    if (Catalogue.Find(name) is not { } found)
                    {
                        Console.Error.WriteLine(
                            $"bench: there is no benchmark \"{name}\"; did you mean \"{Catalogue.Nearest(name)}\"? "
                            + $"There are: {string.Join(", ", Catalogue.All.Select(benchmark => benchmark.Name))}.");
                        return null;
                    }

                    chosen.Add(found);
                    break;
            }
        }

        if (arguments.Beside is null ? args.Contains("--turns") : arguments.IsJson || arguments.IsGate)
        {
            Console.Error.WriteLine($"bench: --turns needs --beside, and --beside works without --json and --gate.\n{Usage}");
            return null;
        }

        return arguments with { Benchmarks = chosen.Count == 0 ? Catalogue.All : chosen };
    }
}

namespace FedActors.Bench.Harness;

/// <summary>The labels of a table in the manual, and the places of its figures. The file's header has the syntax.</summary>
internal sealed class BenchLayout
{
    public const string FileName = "tables.txt";

    /// <summary>The benchmarks whose records the table shows.</summary>
    public List<string> Benchmarks { get; } = [];

    /// <summary>The table's lines, each with the benchmark that fills it. That is empty for the headings.</summary>
    public List<(string Benchmark, string Text)> Lines { get; } = [];

    /// <summary>Readable names for rows that appear only if they miss their marks.</summary>
    public Dictionary<(string Benchmark, string Label), string> Names { get; } = [];

    /// <summary>Returns each layout under the name of its block.</summary>
    public static Dictionary<string, BenchLayout> Parse(string text)
    {
        Dictionary<string, BenchLayout> layouts = [];
        BenchLayout? current = null;
        foreach (string line in text.ReplaceLineEndings("\n").Split('\n').Where(line => line is not ("" or ['#', ..])))
        {
            if (line is ['[', .. var name, ']'])
            {
                current = new BenchLayout();
                layouts.Add(name, current);
            }
            else if (current is null || !current.TryAdd(line))
            {
                throw new InvalidDataException($"{FileName} has a line that its header does not explain: {line}");
            }
        }

        return layouts;
    }

    private bool TryAdd(string line)
    {
        string benchmark = Benchmarks.LastOrDefault("");
        switch (line)
        {
            case ['@', ' ', .. var name]:
                Benchmarks.Add(name);
                return true;
            case ['|', ..]:
                Lines.Add((benchmark, line));
                return true;
            case ['=', ' ', .. var pair] when pair.Split(" = ") is [var label, var name]:
                return Names.TryAdd((benchmark, label), name);
            default:
                return false;
        }
    }
}

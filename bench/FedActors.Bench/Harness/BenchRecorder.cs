namespace FedActors.Bench.Harness;

/// <summary>Stores a benchmark's result beside the manual's page, and replaces its table there.</summary>
internal sealed class BenchRecorder(string pageFile)
{
    public const string PagePath = "docs/reference/BENCHMARKS.md";

    public string Folder { get; } = Path.Combine(Path.GetDirectoryName(pageFile)!, "benchmarks");

    /// <summary>Returns why these benchmarks cannot be recorded, or null. It needs no result, so no measurement is wasted.</summary>
    public string? FindObstacle(Machine machine, IEnumerable<string> names)
    {
        if (!machine.Commit.All(char.IsAsciiHexDigit))
        {
            return $"--record needs a Git checkout without changes, but the commit is \"{machine.Commit}\". Commit first.";
        }

        if (names.Except(BenchPage.ListBlocks(ReadPage())).FirstOrDefault() is { } name)
        {
            return $"{PagePath} has no block for {name}. Add these lines, and commit them:\n{BenchPage.WrapBlock(name, "")}";
        }

        return null;
    }

    /// <summary>Returns false, and keeps the earlier figures, if the benchmark failed or measured nothing.</summary>
    public bool TryRecord(string name, BenchResult all)
    {
        BenchResult result = all.SelectBenchmark(name);
        if (result.Broken.Count > 0 || result.Rows.All(row => row.Value is null))
        {
            return false;
        }

        Directory.CreateDirectory(Folder);
        File.WriteAllText(Path.Combine(Folder, $"{name}.json"), $"{result.ToJson()}\n");
        File.WriteAllText(pageFile, BenchPage.ReplaceBlock(ReadPage(), name, result));
        return true;
    }

    public string ReadPage() => File.ReadAllText(pageFile).ReplaceLineEndings("\n");
}

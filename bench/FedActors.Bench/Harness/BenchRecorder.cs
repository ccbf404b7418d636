using System.Text.Json;

namespace FedActors.Bench.Harness;

/// <summary>Stores a benchmark's result beside the manual's page, and generates that page's tables from all records.</summary>
internal sealed class BenchRecorder(string pageFile)
{
    public const string PagePath = "docs/reference/BENCHMARKS.md";

    public string Folder { get; } = Path.Combine(Path.GetDirectoryName(pageFile)!, "benchmarks");

    /// <summary>Returns why these benchmarks cannot be recorded, or null. It needs no result, so none is wasted.</summary>
    public string? FindObstacle(Machine machine, IEnumerable<string> names)
    {
        if (!machine.Commit.All(char.IsAsciiHexDigit))
        {
            return $"--record needs a Git checkout without changes, but the commit is \"{machine.Commit}\". Commit first.";
        }

        if (names.Except(BenchPage.ListBenchmarks(ReadPage(), ReadLayouts())).FirstOrDefault() is { } name)
        {
            return $"{PagePath} has no table for {name}. Add \"@ {name}\" and its lines to a table in "
                + $"benchmarks/{BenchLayout.FileName} beside that page, and commit them.";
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

        File.WriteAllText(Path.Combine(Folder, $"{name}.json"), $"{result.ToJson()}\n");
        WritePage();
        return true;
    }

    public string ReadPage() => File.ReadAllText(pageFile).ReplaceLineEndings("\n");

    /// <summary>Returns the page with the tables of the stored records.</summary>
    public string RenderPage() => BenchPage.Render(ReadPage(), ReadLayouts(), ReadRecords());

    public void WritePage() => File.WriteAllText(pageFile, RenderPage());

    public Dictionary<string, BenchLayout> ReadLayouts() =>
        BenchLayout.Parse(File.ReadAllText(Path.Combine(Folder, BenchLayout.FileName)));

    public Dictionary<string, BenchResult> ReadRecords() => Directory.EnumerateFiles(Folder, "*.json").ToDictionary(
        file => Path.GetFileNameWithoutExtension(file),
        file => JsonSerializer.Deserialize<BenchResult>(File.ReadAllText(file), BenchJson.Pretty)!);
}

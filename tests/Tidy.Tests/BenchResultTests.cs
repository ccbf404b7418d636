using System.Text.Json;
using FedActors.Bench.Harness;

namespace Tidy.Tests;

/// <summary>Tests what <c>--gate</c>, <c>--json</c> and <c>--record</c> do with a benchmark's rows.</summary>
public sealed class BenchResultTests : IDisposable
{
    private static readonly Machine Machine = new() { Cpu = "Z80", Cores = 2, Runtime = ".NET", Commit = "0123abcd", Load = 0 };
    private static readonly string OtherBlock = BenchPage.WrapBlock("heart-rate", "another table");
    private static readonly string OldPage = $"{BenchPage.WrapBlock("heart", "the old table")}\n\n{OtherBlock}\n";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fedactors-bench-");
    private readonly List<BenchRow> _rows = [];
    private readonly BenchRecorder _recorder;

    public BenchResultTests()
    {
        string file = Path.Combine(_folder.FullName, "page.md");
        File.WriteAllText(file, OldPage);
        _recorder = new BenchRecorder(file);
    }

    private BenchReport Report => new("heart", isQuick: true, _rows.Add);

    private BenchResult Result => new(Machine, Quick: true, _rows, Broken: []);

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(87, false)]
    [InlineData(95, true)]
    [InlineData(100, false)]
    public void The_gate_checks_both_bounds_of_a_mark(double value, bool passes)
    {
        Report.Ours("coverage", value, "%", atLeast: 88, atMost: 99);

        Assert.Equal(passes, Result.PassesGate());
    }

    [Fact]
    public void A_skip_gives_its_reason_and_is_no_pass()
    {
        Report.Skip("accuracy", "no data");
        Report.Peer("PyTorch", null, "%", "no Python");

        Assert.False(Result.PassesGate());
        Assert.Equal(
            "0 of 0 marks reached\nskipped: heart, accuracy (no data)\nskipped: heart, PyTorch (no Python)", Result.Summarise());
    }

    [Fact]
    public void The_JSON_keeps_its_released_keys() => Assert.Equal(
        ["machine", "quick", "rows", "broken", "marks", "missed", "skipped"],
        JsonElement.Parse(Result.ToJson()).EnumerateObject().Select(property => property.Name));

    [Fact]
    public void Recording_stores_the_JSON_and_replaces_only_its_own_table()
    {
        Report.Ours("accuracy", 70.5, "%", atLeast: 74.3, note: "a|b");

        Assert.True(_recorder.TryRecord("heart", Result));

        Assert.Equal($"{Result.ToJson()}\n", File.ReadAllText(Path.Combine(_recorder.Folder, "heart.json")));
        Assert.Equal(
            $"""
            <!-- bench heart -->
            `bench heart --quick`, [recorded](benchmarks/heart.json) at commit 0123abcd on Z80, 2 cores, .NET:

            | Measurement | Of | Figure | Mark | Note |
            |---|---|---|---|---|
            | accuracy | FedActors | 70.5 % | >= 74.3: MISSED | a\|b |

            <!-- end -->

            {OtherBlock}

            """,
            _recorder.ReadPage(), ignoreLineEndingDifferences: true);
    }

    [Fact]
    public void A_skipped_or_failed_benchmark_keeps_its_old_table()
    {
        Report.Skip("accuracy", "no data");
        Assert.False(_recorder.TryRecord("heart", Result));

        Report.Ours("time", 1, "s");
        Assert.False(_recorder.TryRecord("heart", Result with { Broken = ["heart"] }));
        Assert.Equal(OldPage, _recorder.ReadPage());
    }

    [Theory]
    [InlineData("0123abcd-dirty", "heart", "Commit first")]
    [InlineData("unknown", "heart", "needs a Git checkout")]
    [InlineData("0123abcd", "fold", "<!-- bench fold -->")]
    public void Recording_needs_a_commit_and_a_block(string commit, string name, string fix) =>
        Assert.Contains(fix, _recorder.FindObstacle(Machine with { Commit = commit }, [name]), StringComparison.Ordinal);
}

using System.Text.Json;
using FedActors.Bench.Harness;

namespace Tidy.Tests;

/// <summary>Tests what <c>--gate</c>, <c>--json</c> and <c>--record</c> do with a benchmark's rows.</summary>
public sealed class BenchResultTests : IDisposable
{
    private static readonly Machine Machine = new() { Cpu = "Z80", Cores = 2, Runtime = ".NET", Commit = "0123abcd", Load = 0 };
    private static readonly string OldPage = $"Prose.\n\n{BenchPage.WrapBlock("hospitals", "the old table")}\n";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fedactors-bench-");
    private readonly List<BenchRow> _rows = [];
    private readonly BenchRecorder _recorder;

    public BenchResultTests()
    {
        string file = Path.Combine(_folder.FullName, "page.md");
        File.WriteAllText(file, OldPage);
        _recorder = new BenchRecorder(file);
        Directory.CreateDirectory(_recorder.Folder);
        File.WriteAllText(
            Path.Combine(_recorder.Folder, BenchLayout.FileName),
            "[hospitals]\n@ heart\n| Right | {accuracy} % |\n[without-a-block]\n@ round\n");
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
    public void Recording_stores_the_JSON_and_replaces_its_table()
    {
        Report.Ours("accuracy", 70.5, "%", atLeast: 74.3);

        Assert.True(_recorder.TryRecord("heart", Result));

        Assert.Equal($"{Result.ToJson()}\n", File.ReadAllText(Path.Combine(_recorder.Folder, "heart.json")));
        Assert.Equal(
            """
            Prose.

            <!-- bench hospitals -->
            | Right | **70.5** % (missed mark: at least 74.3) |

            Recorded on Z80, 2 cores: [`heart --quick`](benchmarks/heart.json) at 0123abcd.

            <!-- end -->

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
    [InlineData("0123abcd", "fold", "@ fold")]
    [InlineData("0123abcd", "round", "no table for round")]
    public void Recording_needs_a_commit_and_a_table(string commit, string name, string fix) =>
        Assert.Contains(fix, _recorder.FindObstacle(Machine with { Commit = commit }, [name]), StringComparison.Ordinal);
}

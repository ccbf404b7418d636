using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Keeps the node asynchronous, and on its host's clock. See decision 100.</summary>
public sealed class NodeThreadTests
{
    private static readonly Regex Blocking = new(
        @"\.Wait(One|Any|All)?\(|GetResult\(\)|\.Result\b|Thread\.Sleep|Inbox\.Ask\(|\block \(|\.EnterScope\(");

    private static readonly Regex SystemClock = new(@"TimeProvider\.System|Stopwatch|TickCount|DateTime(Offset)?\.(Utc)?Now");

    // The entry point, the trainer's own threads, and the delays of node.emulate. Each lock there states its reason.
    [Fact]
    public void Only_these_files_block_or_lock() => Assert.Equal(
        ["EmulatedAnswerer", "EmulatedLink", "EmulatedTrainer", "Program", "TrainingQueue", "TrainingWait"],
        ListFiles(Blocking));

    [Fact]
    public void Only_the_entry_points_choose_the_clock() =>
        Assert.Equal(["LocalSites", "NodeSetup", "Program"], ListFiles(SystemClock));

    private static IEnumerable<string> ListFiles(Regex pattern) => SourceTree.Sources
        .Where(file => SourceTree.ProjectOf(file.Path) == "Node" && pattern.IsMatch(file.Text))
        .Select(file => Path.GetFileNameWithoutExtension(file.Path)).Order(StringComparer.Ordinal);
}

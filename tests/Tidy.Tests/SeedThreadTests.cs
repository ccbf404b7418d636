using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Keeps the seed node asynchronous. A call to the store may occupy a thread, but no thread waits for another.</summary>
public sealed class SeedThreadTests
{
    // A run's Wait(notice) only says why the run waits.
    private static readonly Regex Blocking = new(
        @"\.Wait(One|Any|All)\(|\.Wait\((?!\s*(notice|new RunNotice))|GetResult\(\)|Thread\.Sleep|SpinWait|[tT]hread\.Join\(");

    [Fact]
    public void Nothing_in_the_seed_node_blocks() => Assert.Empty(SourceTree.Sources
        .Where(file => SourceTree.ProjectOf(file.Path) == "Seed" && Blocking.IsMatch(file.Text))
        .Select(file => file.Path));
}

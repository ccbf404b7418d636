using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Keeps the seed node asynchronous. A call to the store may occupy a thread, but no thread waits for another.</summary>
public sealed class SeedThreadTests
{
    // A run's Wait(notice) only says why the run waits.
    private static readonly Regex Blocking = new(
        @"\.Wait(One|Any|All)\(|\.Wait\((?!\s*(notice|new RunNotice))|GetResult\(\)|Thread\.Sleep|SpinWait|[tT]hread\.Join\("
        + "|BlockingCollection");

    // Each waits for its own input or timer, on a thread of its own. A busy thread pool must neither cost the lease nor pass
    // for a standstill.
    [Fact]
    public void Only_the_threads_that_keep_the_lease_and_the_time_wait() => Assert.Equal(
        ["LeadershipDriver", "LeaseAsker", "SeedWatch"], SourceTree.Sources
            .Where(file => SourceTree.ProjectOf(file.Path) == "Seed" && Blocking.IsMatch(file.Text))
            .Select(file => Path.GetFileNameWithoutExtension(file.Path)).Order(StringComparer.Ordinal));
}

using System.Diagnostics;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Counts the threads of the whole process, so no other test may run meanwhile.</summary>
[CollectionDefinition(DisableParallelization = true), Collection(typeof(CleanUpTests))]
public sealed class CleanUpTests : LibraryTest
{
    [Theory]
    [InlineData(false, ModelType.Dense)]
    [InlineData(true, ModelType.Dense)]
    [InlineData(false, ModelType.Trees)]
    [InlineData(true, ModelType.Trees)]
    public async Task Cancellation_and_disposal_leave_no_thread(bool isSimulated, ModelType model)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It reads /proc.");
        IFederation federation = Create(isSimulated, Patient.DrawSites());
        Job endless = Job.Classify("Outcome", model) with { Rounds = 10_000 };
        async Task InterruptAsync()
        {
            await using (Run run = await federation.StartAsync(endless, Cancellation))
            {
                await run.RoundsAsync(Cancellation).FirstAsync(Cancellation);
            }

            using var impatience = new CancellationTokenSource(TimeSpan.FromMilliseconds(30));
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => federation.RunAsync(endless, impatience.Token));
        }

        await InterruptAsync();
        int before = CountOwnThreads();

        for (int repeat = 0; repeat < 5; repeat++)
        {
            await InterruptAsync();
        }

        // A thread may take a moment to exit after its work is done.
        for (var watch = Stopwatch.StartNew(); CountOwnThreads() > before && watch.Elapsed < TimeSpan.FromSeconds(20);)
        {
            await Task.Delay(20, Cancellation);
        }

        Assert.InRange(CountOwnThreads(), 0, before);
    }

    /// <summary>The runtime adds and removes pool threads and its tiered compiler's thread as it likes.</summary>
    private static int CountOwnThreads() => Directory.GetDirectories("/proc/self/task").Count(task =>
    {
        try
        {
            return File.ReadAllText($"{task}/comm").Trim() is not (".NET TP Worker" or ".NET Tiered Com");
        }
        catch (IOException)
        {
            return false;
        }
    });
}

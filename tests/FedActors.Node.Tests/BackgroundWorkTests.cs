using FedActors.Daemon.Logging;

namespace FedActors.Node.Tests;

public sealed class BackgroundWorkTests
{
    private readonly List<string> _lines = [];
    private readonly BackgroundWork _work;

    public BackgroundWorkTests() => _work = new BackgroundWork(new HostLog(line => _lines.Add(line.Text)), TimeProvider.System);

    [Fact]
    public async Task A_drain_waits_for_the_work_that_cancelled_work_starts()
    {
        bool hasWritten = false;
        _ = _work.Start(async () =>
        {
            await _work.Stopping.WhenCancelled(CancellationToken.None);
            _ = _work.Start(async () =>
            {
                await Task.Delay(50, CancellationToken.None);
                hasWritten = true;
            });
        });

        await _work.DrainAsync(TimeSpan.FromMinutes(1));

        Assert.True(hasWritten);
        Assert.Empty(_lines);
    }

    [Fact]
    public async Task A_drain_abandons_hanging_work_with_a_warning_but_never_essential_work()
    {
        Task essential = _work.Add(Task.Delay(100, CancellationToken.None), isEssential: true);
        _ = _work.Add(new TaskCompletionSource().Task);

        await _work.DrainAsync(TimeSpan.Zero);

        Assert.True(essential.IsCompleted);
        Assert.Contains("abandoned", Assert.Single(_lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_failure_of_work_that_nobody_awaits_is_logged()
    {
        await _work.Start(() => throw new IOException("the disk is full"));

        Assert.Equal(["background work has failed: the disk is full"], _lines);
    }
}

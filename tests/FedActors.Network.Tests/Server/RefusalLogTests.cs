using FedActors.Core.Stores;
using FedActors.Network.Server;

namespace FedActors.Network.Tests.Server;

public sealed class RefusalLogTests
{
    [Theory]
    [InlineData(true, "Information")]
    [InlineData(false, "Warning")]
    public void Refusals_beyond_the_rate_are_counted_at_their_own_level(bool isRoutine, string level)
    {
        using var log = new LineLog();
        using var metrics = new NetworkMetrics("FedActors.Tests.Refusals");
        var clock = new SetTimestamp();
        var refusals = new RefusalLog(log, metrics, new ServerLimits { RefusalLinesPerSecond = 2 }, clock);
        for (int i = 0; i < 5; i++)
        {
            refusals.Note(null, "session", "test", "the run has ended", isRoutine);
        }

        clock.Now += clock.TimestampFrequency;
        refusals.Note(null, "session", "test", "the run has ended", isRoutine);

        Assert.Equal(4, log.Lines.Count);
        Assert.Contains($"{level}: 3 more refusals were counted but not logged individually", log.Lines);
        Assert.All(log.Lines, line => Assert.StartsWith(level, line, StringComparison.Ordinal));
    }

    private sealed class SetTimestamp : TimeProvider
    {
        public long Now { get; set; }

        public override long GetTimestamp() => Now;
    }
}

using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Seed.State;

namespace FedActors.Seed.Tests.Hosting;

public sealed class ScoreWaitTests
{
    [Fact]
    public void Reports_of_released_sites_are_expected_for_five_seconds()
    {
        var clock = new SteppedClock();
        using var state = new SeedState(() => new Instant(0), TabularSettings.Reader.Defaults, time: clock);
        ScoreWait wait = state.Current.Scores;
        Assert.Equal(ScoreExpectation.MaskedSum, wait.Expect(hasSessions: true));

        wait.Release(haveEvaluated: () => false);

        clock.Seconds = 4;
        Assert.Equal(ScoreExpectation.Reports, wait.Expect(hasSessions: true));
        clock.Seconds = 5;
        Assert.Equal(ScoreExpectation.Nothing, wait.Expect(hasSessions: true));
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(45, 95)]
    [InlineData(3600, 300)]
    public void The_patience_for_a_script_follows_the_last_round_up_to_five_minutes(int roundSeconds, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), ScoreWait.ChoosePatience(TimeSpan.FromSeconds(roundSeconds)));

    private sealed class SteppedClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}

using FedActors.Learning.Processes;

namespace FedActors.Learning.Tests.Processes;

/// <summary>Tests trainer processes that exit before training anything.</summary>
public sealed class FailureStreakTests
{
    private readonly Clock _clock = new();

    [Fact]
    public void After_ten_alike_no_process_is_started_for_half_a_minute()
    {
        var streak = new FailureStreak(_clock);
        Fail(streak, "a mistake in line 7", times: 9);
        streak.Check();
        Fail(streak, "a mistake in line 7", times: 1);
        Assert.Equal("a mistake in line 7", Assert.Throws<TrainerException>(streak.Check).Message);

        _clock.Now += TimeSpan.FromSeconds(31);
        streak.Check();
    }

    [Fact]
    public void Unlike_failures_and_those_after_a_success_stop_nobody()
    {
        var streak = new FailureStreak(_clock);
        Fail(streak, "a mistake in line 7", times: 9);
        Fail(streak, "a mistake in line 8", times: 9);
        streak.Check();
        streak.End();
        Fail(streak, "a mistake in line 8", times: 9);
        streak.Check();
    }

    private static void Fail(FailureStreak streak, string why, int times)
    {
        for (int i = 0; i < times; i++)
        {
            streak.Add(new TrainerException(why, isOver: true));
        }
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}

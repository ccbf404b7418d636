using FedActors.Configuration.Options;
using FedActors.Core.Queries;
using FedActors.Node.Training;

namespace FedActors.Node.Tests;

public sealed class EmulatedAnswererTests
{
    [Theory]
    [InlineData(1, 1, 9)]
    [InlineData(4, 1, 3)]
    [InlineData(4, 10, 21)]
    public void An_answer_takes_the_overhead_and_one_pass_over_its_share_of_the_rows(int stride, int slowdown, int seconds)
    {
        var time = new SkippingTime();
        var machine = new MachineProfile
        {
            Speed = 100, Overhead = TimeSpan.FromSeconds(1), Slowdowns = [new Period(TimeSpan.Zero, null, slowdown)],
        };

        long[] answer = new EmulatedAnswerer(new Sampler(stride), 800, machine, time).Answer(default, CancellationToken.None);

        Assert.Equal((7, TimeSpan.FromSeconds(seconds)), (answer[0], time.Skipped));
    }

    private sealed record Sampler(int LastStride) : IQueryAnswerer
    {
        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) => [7];
    }

    private sealed class SkippingTime : TimeProvider
    {
        public TimeSpan Skipped { get; private set; }

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Skipped += dueTime;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}

using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Export.Receivers;

namespace FedActors.Export.Tests;

/// <summary>Tests that a round never waits for a receiver, and that a slow receiver eventually gets all data.</summary>
public sealed class ReceiverQueueTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_receiver_that_hangs_for_long_gets_every_round_the_last_measures_and_the_end_of_each_line(bool hasJournal)
    {
        const int Rounds = 6_000;
        using var receiver = new HangingReceiver();
        var run = new ToldRun();
        var said = new List<string>();
        using (RunExports exports = RunExports.Of(said.Add, receiver))
        {
            exports.Begin(run.Exported(hasJournal));
            run.Tell(exports, 1);
            receiver.Hangs.Wait(TestContext.Current.CancellationToken);
            run.Tell(exports, Rounds - 1);
            exports.Judge(Rounds, new ModelMetrics { Examples = 10, Auc = 0.75 });
            exports.Hear("trial", new ClientId(4), new CentreReport(Rounds, 0.5, 1, null, null));
            exports.End(ExportOutcome.Done, "model");
            receiver.GoOn.Set();
            Assert.True(receiver.Ended.Wait(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
        }

        Assert.Equal(Enumerable.Range(1, Rounds), receiver.RoundsOf(null, "loss"));
        Assert.Equal([Rounds], receiver.RoundsOf(null, "auc"));
        Assert.Equal([Rounds], receiver.RoundsOf("site-4", "accuracy"));
        Assert.Equal(Rounds, receiver.RoundsOf("site-4", "seconds").Last());
        Assert.Contains("skip some rounds", Assert.Single(said), StringComparison.Ordinal);
    }

    [Fact]
    public void A_process_that_ends_waits_for_a_receiver_that_is_slow_but_goes_on()
    {
        using var receiver = new HangingReceiver { EachWrite = TimeSpan.FromMilliseconds(250) };
        receiver.GoOn.Set();
        var run = new ToldRun();
        using (RunExports exports = RunExports.Of(_ => { }, receiver))
        {
            exports.Begin(run.Exported(hasJournal: false));
            run.Tell(exports, 3_000);
            exports.End(ExportOutcome.Done, "model");
        }

        Assert.True(receiver.Ended.IsSet);
        Assert.Equal(Enumerable.Range(1, 3_000), receiver.RoundsOf(null, "loss"));
    }

    [Fact]
    public void A_process_that_ends_gives_up_on_a_receiver_that_hangs_and_says_so()
    {
        using var receiver = new HangingReceiver();
        var run = new ToldRun();
        var said = new List<string>();
        using (RunExports exports = RunExports.Of(said.Add, receiver))
        {
            exports.Begin(run.Exported());
            run.Tell(exports, 1);
        }

        Assert.Contains("The run's last metrics were not exported", Assert.Single(said), StringComparison.Ordinal);
        receiver.GoOn.Set();
    }

    private sealed class HangingReceiver : IRunReceiver
    {
        private readonly List<News.Measured> _taken = [];

        public ManualResetEventSlim Hangs { get; } = new();

        public ManualResetEventSlim GoOn { get; } = new();

        public ManualResetEventSlim Ended { get; } = new();

        public TimeSpan EachWrite { get; init; }

        public string Name => "a receiver that hangs";

        public int Begin(ExportedRun run)
        {
            Hangs.Set();
            GoOn.Wait();
            return 0;
        }

        public IEnumerable<int> RoundsOf(string? site, string figure) =>
            _taken.Where(each => each.Site == site && each.Figures.Any(one => one.Name == figure)).Select(each => each.Round);

        public void Write(IReadOnlyList<News.Measured> news)
        {
            Thread.Sleep(EachWrite);
            _taken.AddRange(news);
        }

        public void End(News.Ended end) => Ended.Set();

        public void Dispose()
        {
            // Nothing to release: the test inspects this object after disposal.
        }
    }
}

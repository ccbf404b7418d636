using Contracts;
using FedActors.Core;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Sites.State;

namespace FedActors.Federation.Tests.Stores;

public sealed class FileSiteMemoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<string> _troubles = [];

    [Fact]
    public void What_was_seen_and_counted_outlives_the_process()
    {
        SiteMemory memory = Open();
        Assert.True(memory.Begin("a/b \"c\"", new RoundNumber(3), 1, Sha256Digest.Of("model"u8)));
        memory.Commit("a/b \"c\"", new ClientMessage.RoundCommitted(new RoundNumber(3), Sha256Digest.Of("next"u8), Sha256Digest.Of("record"u8)));

        SeenRun seen = new(new RoundNumber(3), Sha256Digest.Of("next"u8)) { Record = Sha256Digest.Of("record"u8), Begun = new RoundNumber(3), BegunModel = Sha256Digest.Of("model"u8) };
        Assert.Equal(seen, Open().Find("a/b \"c\""));
        Assert.StartsWith("Round 3 was reported first with record", memory.Commit("a/b \"c\"", new ClientMessage.RoundCommitted(new RoundNumber(3), null, Sha256Digest.Of("other"u8))), StringComparison.Ordinal);
        Assert.NotNull(Open().Find("a/b \"c\"")!.Flaw);
        Assert.False(Open().Begin("other", new RoundNumber(1), 1));
        Assert.True(Open().Begin("a/b \"c\"", new RoundNumber(3), 1));
        Assert.Empty(_troubles);
    }

    [Fact]
    public void A_commit_is_saved_with_the_next_task_or_by_the_timer_and_a_contradiction_at_once()
    {
        var time = new HeldTimer();
        SiteMemory memory = FileSiteMemory.Open(_directory["state"], () => default, _troubles.Add, time: time);
        void Commit(int round, string record) =>
            memory.Commit("a", new(new RoundNumber(round), null, Sha256Digest.Of(System.Text.Encoding.UTF8.GetBytes(record))));
        int ReadCommitted() => Open().Find("a")!.Committed.Value;

        memory.Begin("a", new RoundNumber(1), perDayMax: null);
        Commit(1, "first");
        Assert.Equal(0, ReadCommitted());
        memory.Begin("a", new RoundNumber(2), perDayMax: null);
        Assert.Equal(1, ReadCommitted());

        time.FireIfSet();
        Commit(2, "second");
        Assert.Equal(1, ReadCommitted());
        time.FireIfSet();
        Assert.Equal(2, ReadCommitted());

        Commit(2, "another");
        Assert.NotNull(Open().Find("a")!.Flaw);
    }

    [Fact]
    public void Openings_are_counted_by_their_model_over_lives_and_a_file_that_knows_none_is_read()
    {
        Sha256Digest model = Sha256Digest.Of("model"u8);
        Directory.CreateDirectory(_directory["state"]);
        File.WriteAllText(Path.Combine(_directory["state"], "memory.json"), """{"day":"2026-11-23","begunToday":1,"lastRun":"a","lastRound":1,"runs":[{"name":"a","committed":1}]}""");

        Assert.True(Open().Reveal("b", new RoundNumber(7), model));
        Assert.True(Open().Reveal("c", new RoundNumber(1), model));
        Assert.False(Open().Reveal("d", new RoundNumber(1), model));
    }

    [Fact]
    public void Sums_and_the_key_outlive_the_process_and_so_do_the_cohorts_of_an_earlier_release()
    {
        Sha256Digest study = Sha256Digest.Of("study"u8), model = Sha256Digest.Of("model"u8);
        Directory.CreateDirectory(_directory["state"]);
        File.WriteAllText(
            Path.Combine(_directory["state"], "memory.json"), $$"""{"lastRun":"","runs":[],"opened":["{{study}}"]}""");
        var sum = new OpenedSum(study, model, new(2), new(32, 1, 9, -3), new([new(1024, 8, -7)]), [new(new(5), 2)]);

        byte[]? key = Open().GetTagKey(new SeededSecrets(1, 0, 0));
        Assert.All(Enumerable.Range(0, 3), run => Assert.True(Open().RevealSum($"run-{run}", sum.Round, model, 0, sum)));

        Assert.Equal(key, Open().GetTagKey(new SeededSecrets(2, 0, 0)));
        Assert.Equal(sum, Assert.Single(Open().Sums));
        Assert.True(((ISiteMemory)Open()).AdmitCohort(study, [new(1)]));
        Assert.False(((ISiteMemory)Open()).AdmitCohort(study, [new(2)]));
    }

    [Theory]
    [InlineData("""{"lastRun":"","runs":[],"sums":"AAAA"}""")]
    [InlineData("""{"lastRun":"","runs":[],"tagKey":"AAAA"}""")]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"day":"2026-11-23","begunToday":1,"lastRun":"a","lastRound":1,"runs":[{"name":"a","committed":1,"nextModel":"zz"}]}""")]
    public void A_damaged_memory_is_not_passed_over(string text)
    {
        Directory.CreateDirectory(_directory["state"]);
        File.WriteAllText(Path.Combine(_directory["state"], "memory.json"), text);

        Assert.Contains("memory.json", Assert.Throws<MalformedInputException>(Open).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_nothing_can_be_written_no_counted_round_is_begun()
    {
        SiteMemory memory = Open();
        Directory.Delete(_directory["state"], recursive: true);

        Assert.False(memory.Begin("a", new RoundNumber(1), 5));
        Assert.Single(_troubles);
    }

    [Fact]
    public void Runs_that_were_each_allowed_a_task_cannot_exceed_the_sites_total_together()
    {
        var policy = new SitePolicy { TotalEpsilonMax = new SpentPrivacy(2.5).Epsilon(1e-5), TotalDelta = 1e-5 };
        SiteMemory memory = FileSiteMemory.Open(_directory["state"], () => default, _troubles.Add, policy);

        int allowed = Enumerable.Range(0, 8).AsParallel()
            .Count(run => run % 2 == 0 ? memory.Spend(1) : memory.Reveal($"{run}", new RoundNumber(1), inverseSquare: 1));

        Assert.Equal((2, 2.0), (allowed, Open().Spent.InverseSquares));
    }

    public void Dispose() => _directory.Dispose();

    private SiteMemory Open() => FileSiteMemory.Open(_directory["state"], () => new DateOnly(2026, 11, 23), _troubles.Add);

    private sealed class HeldTimer : TimeProvider, ITimer
    {
        private Action? _callback;
        private bool _isSet;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _callback = () => callback(state);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => _isSet = dueTime != Timeout.InfiniteTimeSpan;

        public void FireIfSet()
        {
            if (_isSet)
            {
                _isSet = false;
                _callback!();
            }
        }

        public void Dispose() => _isSet = false;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}

using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;

namespace FedActors.Core.Tests.Policy;

public sealed class SiteMemoryTests
{
    private DateOnly _today = new(2026, 11, 23);
    private SiteState? _saved;
    private bool _diskWorks = true;

    [Fact]
    public void A_repeated_task_is_no_further_round_although_another_run_has_begun_one_meanwhile()
    {
        SiteMemory memory = Memory();
        Assert.True(memory.Begin("a", new RoundNumber(1), 2));
        Assert.True(memory.Begin("b", new RoundNumber(1), 2));
        Assert.True(memory.Begin("a", new RoundNumber(1), 2));
        Assert.False(memory.Begin("a", new RoundNumber(2), 2));

        _today = _today.AddDays(1);
        Assert.True(memory.Begin("c", new RoundNumber(1), 1));
        Assert.False(memory.Begin("a", new RoundNumber(1), 1));
    }

    [Fact]
    public void Rounds_of_a_day_are_counted_once_each_over_all_runs_and_lives()
    {
        SiteMemory memory = Memory();
        Assert.True(memory.Begin("a", new RoundNumber(1), 2));
        Assert.True(memory.Begin("a", new RoundNumber(1), 2));
        Assert.True(memory.Begin("b", new RoundNumber(1), 2));
        Assert.False(Memory().Begin("b", new RoundNumber(2), 2));
        Assert.True(Memory().Begin("b", new RoundNumber(1), 2));

        _today = _today.AddDays(1);
        Assert.True(Memory().Begin("b", new RoundNumber(2), 2));
    }

    [Fact]
    public void A_round_that_cannot_be_written_down_is_not_begun_where_rounds_are_counted()
    {
        SiteMemory memory = Memory();
        _diskWorks = false;

        Assert.False(memory.Begin("a", new RoundNumber(1), 5));
        Assert.True(memory.Begin("a", new RoundNumber(1), null));
    }

    [Fact]
    public void The_last_committed_round_only_rises_and_only_for_runs_taken_part_in()
    {
        SiteMemory memory = Memory();
        memory.Commit("a", new ClientMessage.RoundCommitted(new RoundNumber(3), null));
        Assert.Null(memory.Find("a"));

        memory.Begin("a", new RoundNumber(4), null);
        memory.Commit("a", new ClientMessage.RoundCommitted(new RoundNumber(4), Sha256Digest.Of("next"u8)));
        memory.Commit("a", new ClientMessage.RoundCommitted(new RoundNumber(3), null));
        Assert.Equal(new SeenRun(new RoundNumber(4), Sha256Digest.Of("next"u8)) { Begun = new RoundNumber(4) }, Memory().Find("a"));
    }

    [Fact]
    public void What_taking_part_has_cost_is_added_up_over_runs_and_lives()
    {
        SiteMemory memory = Memory();
        Assert.Equal(0, memory.Spent.Epsilon(1e-5));
        Assert.True(memory.Spend(1));
        Assert.True(memory.Reveal("a", new RoundNumber(1), inverseSquare: 0.25));
        Assert.True(Memory().Begin("b", new RoundNumber(1), null));
        Assert.Equal(1.25, Memory().Spent.InverseSquares);

        // Two releases with multiplier 1 equal one with 1 / sqrt(2). The published epsilon of the exact Gaussian mechanism with
        // multiplier 1 is 4.377178.
        Assert.Equal(4.377178, new SpentPrivacy(1).Epsilon(1e-5), 1e-5);
        Assert.True(memory.Spent.Epsilon(1e-5) > 4.377178);

        _diskWorks = false;
        Assert.False(memory.Spend(1));
        Assert.Equal(2.25, memory.Spent.InverseSquares);
        Assert.False(memory.Reveal("a", new RoundNumber(2), inverseSquare: 1));
    }

    [Fact]
    public void Sums_that_start_from_one_trained_model_are_opened_twice_whatever_the_runs_are_called()
    {
        Sha256Digest model = Sha256Digest.Of("model"u8);
        Assert.True(Memory().Reveal("a", new RoundNumber(7), model));
        Assert.True(Memory().Begin("b", new RoundNumber(1), null));
        Assert.Null(Memory().RevealFlaw("b", new RoundNumber(1), model));
        Assert.True(Memory().Reveal("b", new RoundNumber(1), model));

        Assert.Equal(SeenRun.SpentModelWords, Memory().RevealFlaw("c", new RoundNumber(1), model));
        Assert.False(Memory().Reveal("c", new RoundNumber(1), model));
        Assert.False(Memory().Reveal("b", new RoundNumber(2), model));
        Assert.True(Memory().Reveal("b", new RoundNumber(2), Sha256Digest.Of("next"u8)));
    }

    [Fact]
    public void Runs_that_share_their_first_model_are_not_kept_from_each_other()
    {
        foreach (string run in (string[])["a", "b", "c", "d"])
        {
            Assert.True(Memory().Reveal(run, new RoundNumber(1), Sha256Digest.Of("zeros"u8)));
            Assert.True(Memory().Reveal(run, new RoundNumber(2), Sha256Digest.Of([(byte)run[0]])));
        }
    }

    [Fact]
    public void Only_so_many_openings_are_remembered()
    {
        SiteMemory memory = Memory();
        for (int round = 2; round <= SiteMemory.OpeningsMax + 2; round++)
        {
            Assert.True(memory.Reveal("a", new RoundNumber(round), Sha256Digest.Of([(byte)round, (byte)(round >> 8)])));
        }

        Assert.Equal(SiteMemory.OpeningsMax, _saved!.Opened.Count);
        Assert.Equal(Sha256Digest.Of([3, 0]), _saved.Opened[0]);
    }

    [Fact]
    public void Neither_training_nor_its_scores_evict_the_cohorts_of_a_study()
    {
        Core.Edges.ISiteMemory memory = Memory();
        bool Admits(int study, int site) => memory.AdmitCohort(Sha256Digest.Of(BitConverter.GetBytes(study)), [new(site)]);
        Assert.True(Admits(0, site: 1) && Admits(0, site: 2));

        for (int round = 2; round <= SiteMemory.OpeningsMax + 2; round++)
        {
            Assert.True(memory.Reveal("a", new RoundNumber(round), Sha256Digest.Of([(byte)round, (byte)(round >> 8)])));
            Assert.True(Admits(round, site: 1));
        }

        Assert.Equal((true, false), (Admits(0, site: 2), Admits(0, site: 3)));
    }

    [Fact]
    public void Only_so_many_runs_are_remembered()
    {
        SiteMemory memory = Memory();
        for (int run = 0; run <= SiteMemory.RunsMax; run++)
        {
            memory.Begin($"run-{run}", new RoundNumber(1), null);
        }

        Assert.Null(memory.Find("run-0"));
        Assert.NotNull(memory.Find("run-1"));
        Assert.Equal(SiteMemory.RunsMax, _saved!.Runs.Count);
    }

    private SiteMemory Memory() => new(() => _today, _saved, state =>
    {
        _saved = _diskWorks ? state : _saved;
        return _diskWorks;
    });
}

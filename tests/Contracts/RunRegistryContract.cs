using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Rounds;

namespace Contracts;

/// <summary>Contract tests for every run registry.</summary>
public abstract class RunRegistryContract
{
    private protected abstract IRunRegistry Runs { get; }

    private protected abstract IRoundJournal JournalOf(SeedIncarnation seed);

    /// <summary>Makes the given seed node the leader.</summary>
    private protected abstract Epoch Lead(SeedIncarnation seed);

    [Fact]
    public void Run_is_noted_once_with_what_it_began_with()
    {
        RegisteredRun first = Runs.Open(Run("digits"));

        RegisteredRun again = Runs.Open(Run("digits") with { Configuration = Records.Digest("other"), Settings = "{}", InitialModel = Records.Digest("m") });

        Assert.Equal(first, again);
        Assert.Equal(Run("digits") with { CreatedAt = first.CreatedAt }, first);
        Assert.NotEqual(default, first.CreatedAt);
        Assert.Equal([first], Runs.All());
    }

    [Fact]
    public void Runs_are_listed_oldest_first()
    {
        Runs.Open(Run("zebra"));
        Runs.Open(Run("ape"));

        Assert.Equal(["zebra", "ape"], Runs.All().Select(run => run.RunId));
    }

    [Fact]
    public void Wish_is_kept_and_read_by_all()
    {
        Runs.Open(Run("digits"));
        Runs.Open(Run("other"));

        Assert.True(Runs.SetWish("digits", RunWish.Pause));

        Assert.Equal([RunWish.Pause, RunWish.Run], Runs.All().Select(run => run.Wish));
        Assert.Equal(RunWish.Pause, Runs.Open(Run("digits")).Wish);
    }

    [Fact]
    public void Stop_is_not_taken_back()
    {
        Runs.Open(Run("digits"));
        Runs.SetWish("digits", RunWish.Stop);

        Assert.True(Runs.SetWish("digits", RunWish.Run));

        Assert.Equal(RunWish.Stop, Runs.All()[0].Wish);
    }

    [Fact]
    public void Wish_for_a_run_that_is_not_there_is_told()
    {
        Assert.False(Runs.SetWish("nobody", RunWish.Pause));
        Assert.Empty(Runs.All());
    }

    [Fact]
    public void Run_opened_by_many_at_once_is_noted_once()
    {
        var opened = new RegisteredRun[8];

        Parallel.For(0, opened.Length, index => opened[index] = Runs.Open(Run("digits") with { Settings = $"{{\"n\":{index}}}" }));

        Assert.Single(opened.Distinct());
        Assert.Single(Runs.All());
    }

    [Fact]
    public void Run_without_a_committed_round_takes_another_configuration()
    {
        RegisteredRun first = Runs.Open(Run(Records.Run));
        Runs.Open(Run("other"));
        Runs.SetWish(Records.Run, RunWish.Pause);
        Lead(SomeSeeds.A);
        Epoch epoch = Lead(SomeSeeds.B);

        RegisteredRun corrected = Runs.Correct(Corrected, SomeSeeds.B, epoch);

        Assert.Equal(Corrected with { Wish = RunWish.Pause, CreatedAt = first.CreatedAt }, corrected);
        Assert.Equal(corrected, Runs.Correct(Corrected, SomeSeeds.B, epoch));
        Assert.Equal([corrected, Run("other") with { CreatedAt = Runs.All()[1].CreatedAt }], Runs.All());
        Assert.Equal([new EarlierSettings(epoch, first.Settings)], Runs.Earlier(Records.Run));
        Assert.Empty(Runs.Earlier("other"));
    }

    [Fact]
    public void Run_that_is_corrected_twice_remembers_both()
    {
        Runs.Open(Run(Records.Run));
        Epoch first = Lead(SomeSeeds.A);
        Runs.Correct(Corrected, SomeSeeds.A, first);
        Epoch second = Lead(SomeSeeds.B);
        Runs.Correct(Run(Records.Run), SomeSeeds.B, second);

        Assert.Equal([new EarlierSettings(first, Run("").Settings), new EarlierSettings(second, Corrected.Settings)], Runs.Earlier(Records.Run));
    }

    [Fact]
    public void Run_that_waits_for_its_turn_gets_its_first_model_when_it_begins()
    {
        RegisteredRun waiting = Run(Records.Run) with { InitialModel = default };
        Runs.Open(waiting);
        Epoch epoch = Lead(SomeSeeds.A);

        Assert.Equal(Run(Records.Run).InitialModel, Runs.Correct(Run(Records.Run), SomeSeeds.A, epoch).InitialModel);
        Assert.Empty(Runs.Earlier(Records.Run));
    }

    [Fact]
    public void Run_with_a_committed_round_keeps_its_configuration()
    {
        RegisteredRun first = Runs.Open(Run(Records.Run));
        Epoch epoch = Lead(SomeSeeds.A);
        Assert.Equal(CommitOutcome.Committed, JournalOf(SomeSeeds.A).Append(Records.Make(1, epoch, null)));

        Assert.Equal(first, Runs.Correct(Corrected, SomeSeeds.A, epoch));
        Assert.Equal([first], Runs.All());
        Assert.Empty(Runs.Earlier(Records.Run));
    }

    [Fact]
    public void Seed_that_leads_no_more_corrects_nothing()
    {
        RegisteredRun first = Runs.Open(Run(Records.Run));
        Epoch before = Lead(SomeSeeds.A), now = Lead(SomeSeeds.B);

        Assert.Equal(first, Runs.Correct(Corrected, SomeSeeds.A, before));
        Assert.Equal(first, Runs.Correct(Corrected, SomeSeeds.A, now));
        Assert.Equal([first], Runs.All());
    }

    private static RegisteredRun Corrected { get; } =
        new(Records.Run, Records.Digest("corrected"), """{"run":{"rounds":5}}""", Records.Digest("another model 0"), RunWish.Run, default);

    private static RegisteredRun Run(string name) =>
        new(name, Records.Digest("configuration"), """{"run":{"rounds":3}}""", Records.Digest("model 0"), RunWish.Run, default);
}

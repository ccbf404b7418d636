using Contracts;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;

namespace FedActors.Storage.Tests;

/// <summary>Contract tests for which models a store retains across leaders and runs.</summary>
public abstract class ModelRetentionContract
{
    private protected abstract FederationStore StoreOfA { get; }

    private protected abstract FederationStore StoreOfB { get; }

    [Fact]
    public void Next_leader_keeps_the_first_model_and_the_last_few_and_goes_on_letting_go()
    {
        new TrainedRun(StoreOfA, SomeSeeds.A).Commit(6);

        var next = new TrainedRun(StoreOfB, SomeSeeds.B);
        Assert.Equal([0, 3, 4, 5, 6], Stored());
        next.Commit(2);

        Assert.Equal([0, 5, 6, 7, 8], Stored());
    }

    [Fact]
    public void The_result_of_a_computation_stays_when_later_leaders_and_runs_delete_what_they_do_not_need()
    {
        Sha256Digest result = ComputedRun.Commit(StoreOfA, rounds: 9).NextModel;

        var next = new TrainedRun(StoreOfB, SomeSeeds.B, keptMax: 2).Commit(6);

        IModelStore blobs = StoreOfB.OpenModels(ComputedRun.Name, null, SomeSeeds.B, next.Epoch);
        Assert.Equal(ComputedRun.QueryOf(9).Dimension, blobs.Find(result)!.Dimension);
        Assert.Null(blobs.Find(ModelFile.Digest(ComputedRun.QueryOf(3))));
    }

    [Fact]
    public void The_cohort_that_is_stored_first_holds_for_every_leader_of_that_configuration()
    {
        (Sha256Digest begun, Sha256Digest corrected) = (Records.Digest("begun"), Records.Digest("corrected"));

        Assert.Equal("a, b, c", StoreOfA.Cohorts.Fix("study", begun, "a, b, c"));

        Assert.Equal("a, b, c", StoreOfB.Cohorts.Fix("study", begun, "a, b"));
        Assert.Equal("a, b, c", StoreOfB.Cohorts.Find("study", begun));
        Assert.Null(StoreOfB.Cohorts.Find("study", corrected));
        Assert.Null(StoreOfB.Cohorts.Find("other", begun));
    }

    [Fact]
    public void The_best_model_stays_across_leaders_until_another_one_is_better()
    {
        new TrainedRun(StoreOfA, SomeSeeds.A) { Best = 2 }.Commit(9);
        Assert.Equal([0, 2, 6, 7, 8, 9], Stored());

        new TrainedRun(StoreOfB, SomeSeeds.B) { Best = 2 }.Commit(1);
        Assert.Equal([0, 2, 7, 8, 9, 10], Stored());

        new TrainedRun(StoreOfA, SomeSeeds.A) { Best = 11 }.Commit(6);
        Assert.Equal([0, 11, 13, 14, 15, 16], Stored());
    }

    [Fact]
    public void Models_of_attempts_that_failed_are_gone_when_the_next_one_leads()
    {
        TrainedRun first = new TrainedRun(StoreOfA, SomeSeeds.A).Commit(1);
        first.Models.Put(TrainedRun.ModelOf(77));

        _ = new TrainedRun(StoreOfB, SomeSeeds.B);

        Assert.Equal([0, 1], Stored());
    }

    [Fact]
    public void The_weights_of_a_queued_run_stay_while_other_runs_are_led()
    {
        TrainedRun first = new TrainedRun(StoreOfA, SomeSeeds.A).Commit(1);
        string settings = $$$"""{"model":{"from":"sha256:{{{first.Models.Put(TrainedRun.ModelOf(77))}}}"}}""";
        StoreOfA.Runs.Open(new Core.Rounds.RegisteredRun("queued", default, settings, default, Core.Rounds.RunWish.Run, default));

        _ = new TrainedRun(StoreOfB, SomeSeeds.B);

        Assert.Equal([0, 1, 77], Stored());
    }

    [Fact]
    public void Leader_that_leads_no_more_deletes_nothing()
    {
        TrainedRun stale = new TrainedRun(StoreOfA, SomeSeeds.A).Commit(1);
        TrainedRun current = new TrainedRun(StoreOfB, SomeSeeds.B).Commit(2);

        // The stale leader considers these models leftovers of failed attempts, but its successor has committed them.
        for (int value = 2; value < 20; value++)
        {
            stale.Models.Put(TrainedRun.ModelOf(value));
        }

        Assert.False(stale.Commit());
        Assert.NotNull(current.Models.Find(current.Last!.NextModel));
        Assert.NotNull(StoreOfB.Blobs.Find(ModelFile.Digest(TrainedRun.ModelOf(2))));
    }

    [Fact]
    public void Models_that_another_run_needs_stay()
    {
        new TrainedRun(StoreOfA, SomeSeeds.A, "first").Commit(2);

        new TrainedRun(StoreOfA, SomeSeeds.A, "second").Commit(10);

        Assert.Equal([0, 1, 2, 7, 8, 9, 10], Stored());
    }

    [Fact]
    public void A_run_that_begins_beside_another_leaves_its_uncommitted_model()
    {
        TrainedRun first = new TrainedRun(StoreOfA, SomeSeeds.A, "first").Commit(1);
        first.Models.Put(TrainedRun.ModelOf(2));

        _ = new TrainedRun(StoreOfA, SomeSeeds.A, "second", epoch: first.Epoch);

        Assert.Equal([0, 1, 2], Stored());
    }

    [Fact]
    public void A_model_of_two_concurrent_runs_goes_when_neither_needs_it()
    {
        var slow = new TrainedRun(StoreOfA, SomeSeeds.A, "slow");
        var quick = new TrainedRun(StoreOfA, SomeSeeds.A, "quick", epoch: slow.Epoch);

        slow.Commit(2);
        quick.Commit(10);
        Assert.Equal([0, 1, 2, 7, 8, 9, 10], Stored());

        slow.Commit(12);
        Assert.Equal([0, 7, 8, 9, 10, 11, 12, 13, 14], Stored());
    }

    [Fact]
    public void Weights_taken_from_a_run_under_way_stay_for_the_run_that_starts_from_them()
    {
        TrainedRun first = new TrainedRun(StoreOfA, SomeSeeds.A).Commit(2);
        StoreOfA.KeepUpload(first.Last!.NextModel, stream => SafetensorsWriter.Write(stream, TrainedRun.ModelOf(2)));

        first.Commit(8);

        Assert.Equal([0, 2, 7, 8, 9, 10], Stored());
    }

    [Fact]
    public void Restarted_aggregator_finds_the_model_of_the_last_round()
    {
        Sha256Digest last = new TrainedRun(StoreOfA, SomeSeeds.A).Commit(3).Last!.NextModel;

        IModelStore models = new TrainedRun(StoreOfB, SomeSeeds.B).Models;

        Assert.Equal(TrainedRun.ModelOf(3).Values, models.Find(last)!.Values);
    }

    private int[] Stored()
    {
        IReadOnlyList<Sha256Digest> stored = StoreOfA.ListBlobs();
        return [.. Enumerable.Range(0, 100).Where(value => stored.Contains(ModelFile.Digest(TrainedRun.ModelOf(value))))];
    }
}

using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using static FedActors.Core.Tests.Rounds.MaskedSteps;

namespace FedActors.Core.Tests.Rounds;

public sealed class SmallMemberTests
{
    private static readonly Capabilities Consenting = new(1, 0, []) { PermitsOwnSums = true };

    // A sum of eight sites needs five of them.
    private static readonly RunOptions Masked = Samples.Options with
    {
        CohortSize = 8,
        UploadsMin = 3,
        MembersMin = 8,
        Local = new LocalTraining { ClipNorm = 1 },
        Encryption = new SecAggOptions { FollowsQuorum = true, Dimension = 3 },
    };

    [Fact]
    public void A_site_is_exposed_exactly_if_a_layer_that_it_trains_has_too_few_sites()
    {
        var random = new Random(1);
        for (int trial = 0; trial < 2000; trial++)
        {
            int sitesMin = random.Next(2, 5);
            (ClientId Client, int Layers)[] sites =
                [.. Enumerable.Range(0, random.Next(sitesMin, 8)).Select(site => (new ClientId(site), random.Next(1, 5)))];
            bool[] permits = Array.ConvertAll(sites, _ => random.Next(3) == 0);

            bool expected = Enumerable.Range(1, 4).Select(layer => Array.FindAll(sites, site => site.Layers >= layer))
                .Any(summed => summed.Length < sitesMin && summed.Any(site => !permits[site.Client.Value]));

            Assert.Equal(expected, LayerSums.ExposeSite(sites, sitesMin, site => permits[site.Value] ? Consenting : null));
        }
    }

    [Theory]
    [InlineData(3, false, true)]
    [InlineData(4, false, false)]
    [InlineData(4, true, true)]
    [InlineData(8, false, true)]
    public void A_sum_is_unmasked_only_if_enough_sites_have_trained_each_layer(int small, bool consents, bool isUnmasked)
    {
        RunDriver run = Deliver(small, consents);

        Assert.Equal(isUnmasked, run.Effects.Any(effect => effect is RoundEffect.EndStage));
        Assert.Equal(isUnmasked, run.Machine.Round is not null);
    }

    [Fact]
    public void The_next_attempt_leaves_out_the_sites_that_kept_the_sum_masked()
    {
        RunDriver run = Deliver(small: 4, consents: false).Due(RunTimer.Retry);

        Assert.Equal([4, 5, 6, 7], run.Cohort.Order());
        Assert.Equal((4, 4), (run.Plan.Masked!.Setting.CohortMax, run.Plan.UploadsWanted));
    }

    [Fact]
    public void A_site_that_cannot_train_is_left_out_of_a_masked_round_until_it_restarts()
    {
        RunDriver run = new RunDriver(Masked).Start().Joins(0, 1, 2, 3, 4, 5, 6, 7);
        Array.ForEach([0, 1, 2, 3], client => LackMemory(run, client));

        Assert.Equal([4, 5, 6, 7], run.Due(RunTimer.Deadline).Due(RunTimer.Retry).Cohort.Order());

        run.Due(RunTimer.Deadline).Hello(0, incarnation: 2).Due(RunTimer.Retry);
        Assert.Contains(0, run.Cohort);
    }

    [Theory]
    [InlineData(4, null)]
    [InlineData(3, RunEndReason.Failed)]
    internal void A_run_without_a_quorum_that_can_train_waits_only_if_another_site_may_come(int sites, RunEndReason? end)
    {
        RunDriver run = new RunDriver(Samples.Options with { UploadsMin = 3, Population = sites }).Start().Joins(0, 1, 2);

        LackMemory(run, 0).Delivers(1).Delivers(2).Due(RunTimer.Retry);

        Assert.Equal((end, null), (run.Machine.End?.Reason, run.Machine.Round));
        Assert.True(end is not null || run.Hello(3).Cohort.Order().SequenceEqual([1, 2, 3]));
    }

    [Fact]
    public void A_sampled_cohort_prefers_the_sites_that_can_train_and_seldom_tries_the_others()
    {
        var run = new RunDriver(Samples.Options with { CohortSize = 2, MembersMin = 3, RoundsMax = 40 });
        run.Start().Joins(0, 1, 2);
        int unable = run.Cohort[0];
        List<int> tried = [];

        for (int round = 1; round < 40; round++)
        {
            if (!run.Cohort.Contains(unable))
            {
                run.Completes();
                continue;
            }

            tried.Add(round);
            int able = run.Cohort.Single(site => site != unable);
            LackMemory(run, unable).Delivers(able).Closed().Journal(CommitOutcome.Committed);
        }

        Assert.InRange(tried.Count, 3, 5);
        Assert.All(tried.Zip(tried.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, Math.Max(2, pair.First), 40));
    }

    private static RunDriver LackMemory(RunDriver run, int client) =>
        run.Says(client, new AggregatorMessage.TaskDeclined(run.KeyOf(client), "any words") { LacksMemory = true });

    /// <summary>The first sites deliver only the last layer.</summary>
    private static RunDriver Deliver(int small, bool consents)
    {
        RunDriver run = new RunDriver(Masked).Start();
        for (int client = 0; client < Masked.CohortSize; client++)
        {
            run.Says(client, new AggregatorMessage.Hello(100, null, consents ? Consenting : null));
        }

        Assert.Equal(5, run.Plan.Masked!.Setting.SurvivorsMin);
        ToBodies(run);
        foreach (int client in run.Cohort)
        {
            TaskKey key = run.KeyOf(client);
            MemoryLimit? limit = client < small ? new() { Layers = 1 } : null;
            run.Offers(client, key, RunDriver.NoteOf(client, key) with { Limit = limit }).Folded(client, key);
        }

        return run;
    }
}

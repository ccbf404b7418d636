using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Tests asynchronous runs with five busy sites and two updates per version.</summary>
public sealed class VersionRunTests
{
    private const long Full = VersionOptions.FullWeight;

    private static RunOptions Options => Samples.Options with
    {
        CohortSize = 5, MembersMin = 5, Versions = new VersionOptions { BufferSize = 2, StalenessMax = 3 }, RoundsMax = 100,
    };

    private static RunDriver Run(RunOptions? options = null) => new RunDriver(options ?? Options).Start().Joins(1, 2, 3, 4, 5);

    private static void Counts(RunDriver run, int client, TaskKey key)
    {
        int staleness = run.Plan.Round.Value - key.Round.Value;
        run.Offers(client, key).Folded(client, key, Options.Versions!.WeightOf(staleness));
    }

    private static RoundRecord Commit(RunDriver run)
    {
        run.Closed();
        RoundRecord record = run.Effects.OfType<RoundEffect.Commit>().Single().Record;
        run.Journal(CommitOutcome.Committed);
        return record;
    }

    private static TaskKey TaskOf(RunDriver run, int client) =>
        run.Effects.OfType<RoundEffect.Send>().Where(send => send.Client.Value == client).Select(send => send.Message).OfType<ClientMessage.TrainTask>().Single().Key;

    [Fact]
    public void Version_is_made_as_soon_as_its_buffer_is_full_and_the_others_go_on_undisturbed()
    {
        RunDriver run = Run();
        Assert.Equal([1, 2, 3, 4, 5], run.Cohort.Order());
        TaskKey slow = run.KeyOf(5);
        Counts(run, 1, run.KeyOf(1));
        Assert.Equal(RoundPhase.Collecting, run.Machine.Round!.Phase);
        Counts(run, 2, run.KeyOf(2));
        Assert.Equal(RoundPhase.Closing, run.Machine.Round!.Phase);
        Assert.DoesNotContain(run.Effects, effect => effect is RoundEffect.Send { Message: ClientMessage.Cancel });
        RoundRecord first = Commit(run);
        Assert.Equal([Full, Full], first.Accepted.Select(update => update.Weight));
        Assert.Empty(first.Stragglers);

        // Only the sites that delivered get a task for the new version. Busy sites receive no message.
        Assert.Equal([1, 2], run.Cohort.Order());
        Assert.Equal(2, run.Effects.OfType<RoundEffect.Send>().Count());

        run.Offers(5, slow).Expect($"fold {Transcript.Key(slow)} of 5 weight {(long)Math.Round(Full / Math.Sqrt(2))}");
        run.Folded(5, slow, Options.Versions!.WeightOf(1));
        Assert.Equal($"CountedLate {Transcript.Key(slow)} -> 5#1", Transcript.Of(run.Effects)[0]);
        Assert.Equal(2, TaskOf(run, 5).Round.Value);
    }

    [Fact]
    public void Update_that_finds_the_buffer_full_is_the_first_of_the_next_one()
    {
        RunDriver run = Run();
        TaskKey[] keys = [.. Enumerable.Range(1, 5).Select(run.KeyOf)];
        run.Offers(1, keys[0]).Offers(2, keys[1]).Offers(3, keys[2]).Expect();
        run.Folded(1, keys[0], Full).Folded(2, keys[1], Full);
        run.Offers(4, keys[3]).Expect();
        Commit(run);
        Assert.Equal([3, 4], run.Effects.OfType<RoundEffect.Fold>().Select(fold => fold.Order.Client.Value));
        Assert.DoesNotContain(run.Effects.OfType<RoundEffect.Send>(), send => send.Client.Value is 3 or 4);
    }

    [Fact]
    public void Update_that_waits_takes_the_place_of_one_that_is_refused()
    {
        RunDriver run = Run();
        TaskKey first = run.KeyOf(1), second = run.KeyOf(2), third = run.KeyOf(3);
        run.Offers(1, first).Offers(2, second).Offers(3, third).Folded(1, first, Full, AdmissionOutcome.Refused);
        Assert.Contains($"fold {Transcript.Key(third)} of 3 weight {Full}", Transcript.Of(run.Effects));
    }

    [Fact]
    public void Sites_are_told_how_many_updates_make_a_version()
    {
        RunTerms[] terms = [.. Run().Effects.OfType<RoundEffect.Send>().Select(send => send.Message).OfType<ClientMessage.TrainTask>().Select(task => task.Terms!)];
        Assert.Equal(5, terms.Length);
        Assert.All(terms, said => Assert.Equal((2, 1), (said.Cohort, said.UploadsMin)));
    }

    [Fact]
    public void Centre_trains_from_one_version_once()
    {
        RunDriver run = Run(Options with { CohortSize = 1, MembersMin = 1 });
        int first = run.Cohort.Single();
        Counts(run, first, run.KeyOf(first));
        Assert.Equal(2, run.Cohort.Length);
        Assert.NotEqual(first, run.Cohort[1]);
    }

    [Fact]
    public void Update_of_a_version_too_old_is_refused_and_its_centre_begins_anew()
    {
        RunDriver run = Run();
        TaskKey slow = run.KeyOf(5);
        for (int version = 1; version <= 3; version++)
        {
            Counts(run, 1, run.KeyOf(1));
            Counts(run, 2, run.KeyOf(2));
            Commit(run);
        }

        run.Offers(5, slow).Expect($"fold {Transcript.Key(slow)} of 5 weight {Full / 2}");
        run.Folded(5, slow, Full / 2, AdmissionOutcome.BodyMissing);
        Counts(run, 1, run.KeyOf(1));
        Counts(run, 2, run.KeyOf(2));
        Commit(run);
        run.Offers(5, slow);
        Assert.Equal($"RefusedLate {Transcript.Key(slow)} -> 5#1", Transcript.Of(run.Effects)[0]);
        Assert.Equal(5, TaskOf(run, 5).Round.Value);
    }

    [Fact]
    public void Buffer_that_nobody_can_fill_any_more_makes_a_version_as_it_is()
    {
        RunDriver run = Run(Options with { MembersMin = 1, Versions = Options.Versions! with { BufferSize = 4 } });
        Counts(run, 1, run.KeyOf(1));
        foreach (int client in (int[])[2, 3, 4])
        {
            run.Says(client, new AggregatorMessage.Goodbye());
        }

        Assert.Equal(RoundPhase.Collecting, run.Machine.Round!.Phase);
        run.Says(5, new AggregatorMessage.Goodbye());
        Assert.Equal(RoundPhase.Closing, run.Machine.Round!.Phase);
        Assert.Single(Commit(run).Accepted);
    }

    [Fact]
    public void Deadline_is_the_buffers_and_waits_for_the_quorum()
    {
        RunDriver run = Run(Options with { UploadsMin = 2, Versions = Options.Versions! with { BufferSize = 4 } });
        Counts(run, 1, run.KeyOf(1));
        run.At(60).Due(RunTimer.Deadline).Expect("timer Deadline 60");
        Counts(run, 2, run.KeyOf(2));
        run.At(120).Due(RunTimer.Deadline);
        Assert.Equal(2, Commit(run).Accepted.Count);
    }

    [Fact]
    public void Who_does_not_deliver_for_a_whole_deadline_keeps_no_place_from_others_and_is_still_welcome()
    {
        RunDriver run = new RunDriver(Options with { CohortSize = 1, UploadsMin = 1, MembersMin = 2, Versions = Options.Versions! with { BufferSize = 1 } }).Start().Joins(1, 2);
        int stuck = Assert.Single(run.Cohort), other = 3 - stuck;
        TaskKey task = run.KeyOf(stuck);

        run.At(60).Due(RunTimer.Deadline);
        Counts(run, other, TaskOf(run, other));
        Commit(run);

        // The next version does not wait for another deadline, because it no longer expects the stuck site.
        Counts(run, other, TaskOf(run, other));
        Commit(run);
        Assert.Equal(3, TaskOf(run, other).Round.Value);
        run.Offers(stuck, task).Expect($"fold {Transcript.Key(task)} of {stuck} weight {Options.Versions!.WeightOf(2)}");
    }

    [Fact]
    public void Run_in_which_everybody_declines_ends_as_failed()
    {
        RunDriver run = Run(Options with { AttemptsMax = 2 });
        for (int attempt = 1; attempt <= 2; attempt++)
        {
            foreach (int client in run.Cohort.ToArray())
            {
                run.Says(client, new AggregatorMessage.TaskDeclined(run.KeyOf(client), "no"));
            }

            if (attempt == 1)
            {
                run.Due(RunTimer.Retry);
            }
        }

        run.ExpectEnd(RunEndReason.Failed, 0);
        Assert.Contains("no", run.End.Detail);
    }

    [Fact]
    public void New_leader_leaves_centres_at_their_work_and_counts_it()
    {
        RunDriver before = Run();
        TaskKey slow = before.KeyOf(5), slower = before.KeyOf(4);
        Counts(before, 1, before.KeyOf(1));
        Counts(before, 2, before.KeyOf(2));
        RoundRecord first = Commit(before);
        TaskKey open = before.KeyOf(1);
        Counts(before, 4, slower);
        Counts(before, 2, before.KeyOf(2));
        RoundRecord second = Commit(before);

        // A site that works on the version that is open under both leaders gets the same task again and continues. A site on an
        // older version receives no message.
        RunDriver run = new RunDriver(Options with { MembersMin = 1 })
            .Step(new RunInput.Start(new Epoch(2), second.NextModel, second, Recent: [first, second]))
            .Hello(3);
        Assert.Equal([3], run.Cohort);
        run.Hello(5, working: slow).Expect("[5#1 joined: 2]");
        run.Hello(1, working: open).Expect("[1#1 joined: 3]");
        run.Hello(2, working: new TaskKey(new RoundNumber(3), 1, 9));
        Assert.Equal([3, 2], run.Cohort);
        run.Offers(5, slow).Expect($"fold {Transcript.Key(slow)} of 5 weight {Options.Versions!.WeightOf(2)}");
        run.Folded(5, slow, Options.Versions.WeightOf(2));
        Assert.Equal(3, TaskOf(run, 5).Round.Value);

        // An update that the first leader counted does not count again, and an update that was never requested does not count.
        run.Hello(4, working: slower).Offers(4, slower);
        Assert.Equal($"CountedLate {Transcript.Key(slower)} -> 4#1", Transcript.Of(run.Effects)[0]);
        Assert.Empty(run.Effects.OfType<RoundEffect.Fold>());
        run.Offers(3, slow);
        Assert.Equal($"RefusedLate {Transcript.Key(slow)} -> 3#1", Transcript.Of(run.Effects)[0]);
    }

    [Fact]
    public void Attempt_that_fails_leaves_its_updates_to_the_next_one()
    {
        RunDriver run = Run();
        TaskKey slow = run.KeyOf(5);
        Counts(run, 1, run.KeyOf(1));
        Counts(run, 2, run.KeyOf(2));
        Commit(run);
        Counts(run, 5, slow);
        Counts(run, 1, run.KeyOf(1));
        run.Step(new RunInput.ForRound(new RoundInput.CloseFailed("no memory"))).Due(RunTimer.Retry);
        Assert.Equal(2, run.Plan.Attempt);
        Assert.Contains($"fold {Transcript.Key(slow)} of 5 weight {Options.Versions!.WeightOf(1)}", Transcript.Of(run.Effects));

        // The open version requests this site's update again and receives it without new training.
        Assert.Contains(1, run.Cohort);
        Assert.DoesNotContain(3, run.Cohort);
    }
}

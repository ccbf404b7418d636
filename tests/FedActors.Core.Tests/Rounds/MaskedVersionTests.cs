using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Sums;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Tests masked asynchronous runs with six sites, five of which train at a time, and four updates per version.</summary>
public sealed class MaskedVersionTests
{
    private static RunOptions Options => Samples.Options with
    {
        CohortSize = 5, UploadsMin = 3, MembersMin = 6, RoundsMax = 100,
        Versions = new VersionOptions { BufferSize = 4, StalenessMax = 2 },
        Local = new LocalTraining { ClipNorm = 1 },
        Encryption = new SecAggOptions { DropoutRate = 0.25, CorruptionRate = 0, Dimension = 3 },
    };

    private static RunDriver Run(RunOptions? options = null) => new RunDriver(options ?? Options).Start().Joins(0, 1, 2, 3, 4, 5);

    private static TaskKey Kept(int client, int round = 1) => new(new RoundNumber(round), 0, client);

    /// <summary>Returns the clients that the last step asked to train and keep the update.</summary>
    private static int[] Asked(RunDriver run) => [.. run.Effects.OfType<RoundEffect.Send>().Where(send => send.Message is ClientMessage.TrainTask { IsKept: true }).Select(send => send.Client.Value)];

    private static RunDriver Done(RunDriver run, params int[] clients)
    {
        Array.ForEach(clients, client => run.Offers(client, Kept(client)));
        return run;
    }

    private static RoundRecord Commit(RunDriver run)
    {
        MaskedSteps.ToBodies(run);
        foreach (PlannedSlot slot in run.Plan.Slots)
        {
            run.Offers(slot.Client.Value, run.KeyOf(slot.Client.Value)).Folded(slot.Client.Value, run.KeyOf(slot.Client.Value), slot.Deferred!.Weight);
        }

        return MaskedSteps.Commit(run);
    }

    [Fact]
    public void First_who_are_done_mask_together_and_the_others_go_on_undisturbed()
    {
        RunDriver run = Run();
        int[] asked = Asked(run);
        Assert.Equal(5, asked.Length);
        Done(run, asked[..3]);
        Assert.Null(run.Machine.Round);

        Done(run, asked[3]);
        Assert.Equal(asked[..4], run.Cohort);
        ClientMessage.TrainTask[] tasks = [.. run.Effects.OfType<RoundEffect.Send>().Select(send => send.Message).OfType<ClientMessage.TrainTask>().Where(task => !task.IsKept)];
        Assert.All(tasks, task => Assert.Equal((new DeferredUpdate(new RoundNumber(1), Samples.Digest("initial"), 1000), 4), (task.Deferred, task.Masked!.Setting.CohortMax)));

        RoundRecord record = Commit(run);
        Assert.Equal([1000, 1000, 1000, 1000], record.Accepted.Select(update => update.Weight));

        // The sixth site started when the first finished, so only three of the four get a new task.
        Assert.Equal(3, Asked(run).Length);
        Assert.All(Asked(run), client => Assert.Contains(client, asked[..4]));
        Assert.DoesNotContain(run.Effects.OfType<RoundEffect.Send>(), send => send.Client.Value == asked[4]);
    }

    [Fact]
    public void Work_of_an_older_version_weighs_less_and_counts_as_what_it_is()
    {
        RunDriver run = Run();
        int[] asked = Asked(run);
        Commit(Done(run, asked[..4]));
        int[] anew = Asked(run);

        run.Offers(asked[4], Kept(asked[4]));
        Array.ForEach(anew[..3], client => run.Offers(client, Kept(client, 2)));

        RoundRecord second = Commit(run);
        Assert.Equal((1, 707L), (second.Accepted[0].TrainedFor.Value, second.Accepted[0].Weight));
        Assert.All(second.Accepted.Skip(1), update => Assert.Equal((2, 1000L), (update.TrainedFor.Value, update.Weight)));
    }

    [Fact]
    public void Fewer_make_a_version_when_nobody_else_is_at_work_or_the_deadline_has_passed()
    {
        RunOptions options = Options with { CohortSize = 6, MembersMin = 1, Versions = Options.Versions! with { BufferSize = 6 } };
        RunDriver run = Run(options);
        Done(run, 0, 1, 2, 3).At(59).Due(RunTimer.Training);
        Assert.Null(run.Machine.Round);
        run.At(61).Due(RunTimer.Training);
        Assert.Equal([0, 1, 2, 3], run.Cohort);

        run = Run(options);
        Done(run, 0, 1, 2, 3).Says(4, new AggregatorMessage.Goodbye());
        Assert.Null(run.Machine.Round);
        run.Says(5, new AggregatorMessage.Goodbye());
        Assert.Equal([0, 1, 2, 3], run.Cohort);
    }

    [Fact]
    public void Attempt_that_fails_costs_no_training_but_that_of_who_would_not_hand_it_in()
    {
        RunDriver run = Run();
        int[] asked = Asked(run);
        Done(run, asked);
        int[] first = run.Cohort;
        run.Says(first[1], new AggregatorMessage.TaskDeclined(run.KeyOf(first[1]), "no"));
        run.Due(RunTimer.Deadline);
        Assert.Contains("[round 1.1 failed]", Transcript.Of(run.Effects));

        run.Due(RunTimer.Retry);
        Assert.Equal(asked.Where(client => client != first[1]).Order(), run.Cohort.Order());
        Assert.All(run.Plan.Slots, slot => Assert.Equal(1, slot.Deferred!.Round.Value));
    }

    [Fact]
    public void Work_begun_under_another_aggregator_counts_once()
    {
        RunDriver before = Run();
        int[] asked = Asked(before);
        RoundRecord record = Commit(Done(before, asked[..4]));

        var run = new RunDriver(Options);
        run.Step(new RunInput.Start(new Epoch(2), record.NextModel, record, Recent: [record]));
        run.Hello(asked[4], working: Kept(asked[4])).Hello(asked[0], working: Kept(asked[0]));
        run.Expect($"[{asked[0]}#1 joined: 2]", $"cancel {Transcript.Key(Kept(asked[0]))} -> {asked[0]}#1");
        run.Joins([.. Enumerable.Range(0, 6).Except([asked[0], asked[4]])]);

        Assert.DoesNotContain(asked[4], Asked(run));
        int[] anew = Asked(run);
        run.Offers(asked[4], Kept(asked[4]));
        Array.ForEach(anew[..3], client => run.Offers(client, Kept(client, 2)));
        Assert.Equal(new DeferredUpdate(new RoundNumber(1), Samples.Digest("initial"), 707), run.Plan.Slots[0].Deferred);
    }

    [Fact]
    public void Work_of_a_version_too_old_is_refused_and_its_centre_begins_anew()
    {
        RunDriver run = Run(Options with { CohortSize = 6 });
        int[] asked = Asked(run);
        int slow = asked[5];
        for (int version = 1; version <= 3; version++)
        {
            // A client reports this version if it was asked for it, and an earlier version only if its update was not used
            // there.
            foreach ((int client, int trained) in from client in Enumerable.Range(0, 6) where client != slow from trained in Enumerable.Range(1, version) select (client, trained))
            {
                run = run.Machine.Round is null ? run.Offers(client, Kept(client, trained)) : run;
            }

            Commit(run);
        }

        run.Offers(slow, Kept(slow));
        Assert.Equal($"RefusedLate {Transcript.Key(Kept(slow))} -> {slow}#1", Transcript.Of(run.Effects)[0]);
        Assert.Contains(slow, Asked(run));
    }

    [Fact]
    public void Run_in_which_everybody_declines_ends_as_failed()
    {
        RunDriver run = Run(Options with { AttemptsMax = 2 });
        for (int attempt = 1; attempt <= 2; attempt++)
        {
            for (int client = 0; client < 6; client++)
            {
                run.Says(client, new AggregatorMessage.TaskDeclined(Kept(client), "no"));
            }

            run.Due(RunTimer.Retry);
        }

        run.ExpectEnd(RunEndReason.Failed, 0);
    }

    [Fact]
    public void Centre_that_has_forgotten_its_task_or_is_at_nobodys_is_asked_anew()
    {
        RunDriver run = Run(Options with { CohortSize = 6 });
        int client = Asked(run)[0];
        run.Says(client, new AggregatorMessage.TaskAccepted(Kept(client)));
        run.Hello(client, working: Kept(client)).Expect();
        run.Hello(client);
        Assert.Contains(client, Asked(run));

        run.Hello(client, incarnation: 2);
        Assert.Contains(client, Asked(run));
    }
}

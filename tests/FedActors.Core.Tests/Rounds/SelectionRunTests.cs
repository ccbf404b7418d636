using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Selection;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Tests cohort selection based on the sites' history. Client i reports a loss of i and takes i seconds.</summary>
public sealed class SelectionRunTests
{
    private const int Clients = 12;

    private static RunOptions OptionsOf(SelectionKind kind) => Samples.Options with
    {
        RoundsMax = 30,
        MembersMin = Clients,
        Selection = new SelectionOptions { Kind = kind, Oort = new OortOptions { PacerRounds = 3 } },
    };

    [Theory]
    [InlineData(SelectionKind.Auto)]
    [InlineData(SelectionKind.PowerOfChoice)]
    [InlineData(SelectionKind.Oort)]
    [InlineData(SelectionKind.Fedcs)]
    internal void Aggregator_that_takes_over_asks_whom_the_one_before_would_have_asked(SelectionKind kind)
    {
        RunOptions options = OptionsOf(kind);
        RunDriver run = Joined(new RunDriver(options).Start());
        var committed = new List<RoundRecord>();
        for (int round = 1; round <= 20; round++)
        {
            committed.Add(Complete(run, round));
            var known = new ParticipationBook();
            committed.ForEach(record => known.Enter(RoundRecordJson.Read(RoundRecordJson.Write(record), "journal")));
            RunDriver next = Joined(new RunDriver(options).Step(new RunInput.Start(new Epoch(2), committed[^1].NextModel, committed[^1], Known: known)));

            Assert.Equal(run.Cohort, next.Cohort);
        }
    }

    [Fact]
    public void What_centres_tell_decides_who_is_asked()
    {
        int[] Asked(SelectionKind kind)
        {
            RunDriver run = Joined(new RunDriver(OptionsOf(kind)).Start());
            RoundRecord[] records = [.. Enumerable.Range(1, 25).Select(round => Complete(run, round))];
            return [.. records[10..].SelectMany(record => record.Cohort).Select(client => client.Value)];
        }

        double uniform = Asked(SelectionKind.Uniform).Average();
        Assert.True(Asked(SelectionKind.PowerOfChoice).Average() > uniform + 1.5, "greater losses are asked more often");
        Assert.True(Asked(SelectionKind.Fedcs).Average() < uniform - 1.5, "the quick are asked more often");
    }

    [Fact]
    public void Records_hold_only_what_selection_goes_by()
    {
        AcceptedUpdate First(SelectionKind kind) => Complete(Joined(new RunDriver(OptionsOf(kind)).Start()), 1).Accepted[^1];

        Assert.Equal((null, null), (First(SelectionKind.Uniform).Loss, First(SelectionKind.Uniform).Took));
        Assert.True(First(SelectionKind.PowerOfChoice) is { Loss: not null, Took: null });
        Assert.True(First(SelectionKind.Fedcs) is { Loss: null, Took: not null });
        AcceptedUpdate both = First(SelectionKind.Oort);
        Assert.Equal(((double)both.Client.Value, TimeSpan.FromSeconds(both.Client.Value)), (both.Loss, both.Took));
    }

    [Fact]
    public void Poisson_sampling_waits_for_all_who_were_drawn()
    {
        RunDriver run = Joined(new RunDriver(OptionsOf(SelectionKind.Poisson)).Start());
        int[] wanted = [.. Enumerable.Range(1, 20).Select(round =>
        {
            int drawn = run.Plan.Slots.Count;
            Assert.Equal(drawn, run.Plan.UploadsWanted);
            Complete(run, round);
            return drawn;
        })];

        Assert.Contains(wanted, count => count > 3);
    }

    private static RunDriver Joined(RunDriver run) => run.Joins([.. Enumerable.Range(0, Clients)]);

    private static RoundRecord Complete(RunDriver run, int round)
    {
        double start = (round - 1) * 100;
        foreach (int client in run.Cohort.Order())
        {
            TaskKey key = run.KeyOf(client);
            UpdateNote note = RunDriver.NoteOf(client, key) with { TrainLoss = client };
            run.At(start + client).Offers(client, key, note).Folded(client, key);
        }

        run.At(start + 50).Closed();
        RoundRecord record = run.Effects.OfType<RoundEffect.Commit>().Single().Record;

        // The next round begins a hundred seconds after this one.
        run.At(start + 100).Journal(CommitOutcome.Committed);
        return record;
    }
}

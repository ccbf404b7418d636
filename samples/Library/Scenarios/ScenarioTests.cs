using Akka.Actor;
using Akka.TestKit.Xunit2;
using FedActors;
using Xunit;

namespace Scenarios;

public sealed class ScenarioTests : TestKit
{
    private static readonly Job Mortality = Job.Classify(nameof(Patient.Died)) with { Rounds = 8 };

    [Fact]
    public async Task Training_continues_with_a_straggler_a_dropout_and_a_late_joiner()
    {
        var hospitals = new SimulatedFederation(
            Site.From("north", Patient.Draw(1)).SlowerBy(100),
            Site.From("south", Patient.Draw(2)).DropsOut(round: 3),
            Site.From("east", Patient.Draw(3)).Joins(round: 5),
            Site.From("west", Patient.Draw(4)));
        Job job = Mortality.With("run.uploads-min", 1) with { Deadline = TimeSpan.FromSeconds(10) };

        RunResult result = await hospitals.RunAsync(job);

        Assert.Equal(["north"], result.Round(1).Stragglers);
        Assert.Equal(["south"], result.Round(3).Dropouts);
        Assert.Contains("east", result.Round(5).Contributors);
        Assert.True(result.Scores["auc"].Value > 0.85);
    }

    [Fact]
    public async Task An_actor_hears_each_round_once_although_the_leader_dies()
    {
        var hospitals = new SimulatedFederation(Site.From("north", Patient.Draw(1)), Site.From("south", Patient.Draw(2)));
        IActorRef watcher = Sys.ActorOf(Props.Create(() => new FailoverWatcher(TestActor)));

        await using Run run = await hospitals.KillLeader(round: 4).StartAsync(Mortality);
        await foreach (Round round in run.RoundsAsync())
        {
            watcher.Tell(round);
        }

        await ExpectMsgAsync("a new leader committed round 4");
    }

    /// <summary>Stands for an actor of your own that follows a run.</summary>
    private sealed class FailoverWatcher : ReceiveActor
    {
        private Round? _last;

        public FailoverWatcher(IActorRef alarms) => Receive<Round>(round =>
        {
            if (_last is not null && round.LeaderEpoch != _last.LeaderEpoch)
            {
                alarms.Tell($"a new leader committed round {round.Number}");
            }

            _last = round;
        });
    }
}

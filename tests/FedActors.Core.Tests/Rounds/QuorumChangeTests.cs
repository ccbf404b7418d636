using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Training;

namespace FedActors.Core.Tests.Rounds;

public sealed class QuorumChangeTests
{
    private static RunInput.Steer Quorum(int? members, int? uploads = null) => new(new Steering(members, uploads));

    private static RunEvent.WaitingForMembers Waiting(RunDriver run) =>
        run.Effects.OfType<RoundEffect.Report>().Select(report => report.Event).OfType<RunEvent.WaitingForMembers>().Single();

    [Fact]
    public void The_others_continue_after_a_site_has_left_once_members_min_is_lowered()
    {
        RunDriver run = new RunDriver(Samples.Options with { MembersMin = 3 }).Start().Joins(1, 2, 3);
        run.Says(3, new AggregatorMessage.Goodbye()).Delivers(1).Delivers(2).Closed().Journal(CommitOutcome.Committed);
        Assert.Equal(new RunEvent.WaitingForMembers(2, 3), Waiting(run));
        run.Step(Quorum(2));
        Assert.Equal(2, run.Plan.Round.Value);
        Assert.Equal([1, 2], run.Cohort.Order());
    }

    [Fact]
    public void A_lower_members_min_leaves_the_quorum_of_updates_as_it_is()
    {
        RunDriver run = new RunDriver(Samples.Options with { MembersMin = 3, UploadsMin = 3 }).Start().Joins(1, 2).Step(Quorum(2));
        Assert.Equal(new RunEvent.WaitingForMembers(2, 3), Waiting(run));
        Assert.Null(run.Machine.Round);
        Assert.Equal(2, run.Step(Quorum(2, 2)).Plan.UploadsMin);
    }

    [Fact]
    public void A_run_that_is_resumed_says_again_that_it_waits()
    {
        RunDriver run = new RunDriver(Samples.Options with { MembersMin = 3 }).Start().Joins(1);
        run.Step(new RunInput.SetWish(RunWish.Pause)).Step(new RunInput.SetWish(RunWish.Run));
        Assert.Equal(new RunEvent.WaitingForMembers(1, 3), Waiting(run));
    }
}

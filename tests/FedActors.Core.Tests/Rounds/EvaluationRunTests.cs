using FedActors.Core.Clients;
using FedActors.Core.Rounds;
using FedActors.Core.Strategies;

namespace FedActors.Core.Tests.Rounds;

public sealed class EvaluationRunTests
{
    private static RunDriver Started() => new RunDriver(Samples.Options with
    {
        RoundsMax = 1, Population = 4, CohortSize = 4, MembersMin = 1, UploadsMin = 1,
        Local = new LocalTraining { Strategy = EvaluationOnly.Terms },
    }).Start();

    [Fact]
    public void An_evaluation_begins_as_soon_as_every_site_is_there()
    {
        RunDriver run = Started().Joins(0, 1, 2);
        Assert.Null(run.Machine.Round);
        Assert.Equal([0, 1, 2, 3], run.Joins(3).Cohort.Order());
    }

    [Fact]
    public void An_evaluation_waits_ten_seconds_after_its_quorum_for_missing_sites()
    {
        RunDriver run = Started().At(100).Joins(0).At(109).Joins(2);
        Assert.Null(run.Machine.Round);
        Assert.Equal([0, 2], run.At(110).Due(RunTimer.Reconvene).Cohort.Order());
    }

    [Fact]
    public void The_evaluated_model_stays_whatever_sites_send()
    {
        float[] next = new float[2];
        new EvaluationOnly().Step(new ServerSlice { Current = [1.5f, -2], Aggregate = [7, 7], Next = next });
        Assert.Equal([1.5f, -2], next);
    }
}

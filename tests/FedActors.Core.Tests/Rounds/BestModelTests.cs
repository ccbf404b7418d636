using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Core.Training;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Tests selecting the best model from the committed records, and early stopping.</summary>
public sealed class BestModelTests
{
    private static readonly RunOptions Options = Samples.Options with
    {
        RoundsMax = 20, CohortSize = 1, MembersMin = 1, UploadsMin = 1, BestBy = ModelMeasure.Auc, Patience = 3,
    };

    private static readonly Evaluation Measured = new(10, 0.5, 0.5);

    [Fact]
    public void A_run_ends_when_its_patience_is_spent_and_names_the_best_round()
    {
        RunDriver run = new RunDriver(Options).Start().Joins(1);
        foreach (double auc in (double[])[0.6, 0.8, 0.7, 0.8])
        {
            run.Completes(Measured, auc);
            Assert.Null(run.Machine.End);
        }

        run.Completes(Measured, 0.79);
        run.ExpectEnd(RunEndReason.NoImprovement, 5);
        Assert.Equal("auc has not improved for 3 rounds: the model of round 2 is the best, with 0.8", run.End.Detail);
    }

    [Fact]
    public void An_aggregator_that_takes_over_knows_the_best_model_from_the_last_record()
    {
        RoundRecord last = Samples.Record() with { Best = new BestModel(ModelMeasure.Auc, new RoundNumber(2), Samples.Digest("best"), 0.9) };
        int next = last.Round.Value + 1;
        RunDriver run = new RunDriver(Options with { Patience = next - 2 }).Start(last).Joins(1);
        if (run.Machine.Round is null)
        {
            run.Due(RunTimer.Reconvene).At(10).Due(RunTimer.Reconvene);
        }

        run.Completes().ExpectEnd(RunEndReason.NoImprovement, next);
        Assert.EndsWith("the model of round 2 is the best, with 0.9 (median across sites)", run.End.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ModelMeasure.Auc, 0.7, 0.6, 1)]
    [InlineData(ModelMeasure.Auc, 0.6, 0.7, 2)]
    [InlineData(ModelMeasure.Loss, 0.7, 0.6, 2)]
    [InlineData(ModelMeasure.Loss, 0.6, 0.6, 1)]
    [InlineData(ModelMeasure.Loss, 0.6, null, 1)]
    public void Less_loss_is_better_and_more_of_anything_else(ModelMeasure by, double first, double? second, int best) =>
        Assert.Equal(best, Committed(Committed(null, by, 1, first), by, 2, second)!.Round.Value);

    [Fact]
    public void Another_measure_begins_anew() =>
        Assert.Equal(2, Committed(Committed(null, ModelMeasure.Auc, 1, 0.9), ModelMeasure.F1, 2, 0.2)!.Round.Value);

    [Fact]
    public void Where_sites_measure_one_that_claims_everything_names_no_best_model()
    {
        RoundPlan plan = Plan(5);
        SiteScore?[] said = [new(ModelMeasure.Auc, 1), new(ModelMeasure.Auc, 0.7), null, new(ModelMeasure.Auc, 0.6)];
        BestModel? best = BestModels.Found(Options, plan, Samples.Close(), said, new RoundMetrics());
        Assert.Equal(new BestModel(ModelMeasure.Auc, new RoundNumber(4), plan.Model, 0.7), best);
        Assert.Equal(0.7, BestModels.Found(Options, plan, Samples.Close(), said[..2], new RoundMetrics())!.Value);
    }

    [Fact]
    public void Without_best_by_records_say_nothing_of_it()
    {
        RunDriver run = new RunDriver(Options with { BestBy = null, Patience = 0, RoundsMax = 1 }).Start().Joins(1).Completes(measure: null);
        Assert.All(run.Effects.OfType<RoundEffect.Report>().Select(report => report.Event).OfType<RunEvent.RoundCommitted>(), committed => Assert.Null(committed.Record.Best));
    }

    private static BestModel? Committed(BestModel? before, ModelMeasure by, int round, double? value) =>
        BestModels.After(before, MetricGoal.Of(by),
            BestModels.Found(Options with { BestBy = by }, Plan(round), Samples.Close($"model {round}") with { Measure = value }, [], new RoundMetrics()));

    private static RoundPlan Plan(int round) => new RoundDriver(slots: 1).Begin().Machine.Plan with { Round = new RoundNumber(round) };
}

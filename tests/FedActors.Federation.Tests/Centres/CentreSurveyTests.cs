using FedActors.Configuration.Options;
using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Core.Selection;
using FedActors.Federation.SiteEvaluation;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;

namespace FedActors.Federation.Tests.Centres;

public sealed class CentreSurveyTests
{
    [Fact]
    public void Model_is_measured_centre_by_centre_on_what_each_keeps()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options(""));

        CentresSummary summary = CentreSurvey.Take(task, new ParticipationBook(), task.InitialModel, null, threads: 2);

        Evaluation[] each = [.. Enumerable.Range(0, 30).Select(centre => task.EvaluatorOf(new ClientId(centre))!.Evaluate(task.InitialModel.Memory))];
        double[] accuracies = [.. each.Select(evaluation => evaluation.Accuracy!.Value)];
        double mean = accuracies.Average();
        Assert.Equal("test", summary.MeasuredOn);
        Assert.Equal((accuracies.Min(), accuracies.Max()), (summary.Accuracy!.Worst, summary.Accuracy.Best));
        Assert.Equal(accuracies.Min(), accuracies[summary.Accuracy.WorstCentre]);
        Assert.Equal(accuracies.Average(accuracy => (accuracy - mean) * (accuracy - mean)), summary.Accuracy.Variance, 1e-12);
        Assert.Equal(each.Max(evaluation => evaluation.Loss), summary.Loss!.Worst);
        Assert.Equal(each.Select(evaluation => evaluation.Loss), summary.Rows.Select(row => row.Loss!.Value));
    }

    [Fact]
    public void Metrics_of_all_centres_are_over_their_examples_and_those_of_each_say_on_how_many()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options("data { source = blobs, centres = 10 }, partition { kind = quantity, test-share = 0.3 }"));
        CentresSummary summary = CentreSurvey.Take(task, new ParticipationBook(), task.InitialModel, null, threads: 2);
        Evaluation[] each = [.. Enumerable.Range(0, 10).Select(centre => task.EvaluatorOf(new ClientId(centre))!.Evaluate(task.InitialModel.Memory))];
        double examples = each.Sum(one => one.Examples);
        Assert.NotEqual(each[0].Examples, each[1].Examples);
        Assert.Equal(each.Sum(one => one.Accuracy!.Value * one.Examples) / examples, summary.Metrics!.Accuracy!.Value, 1e-12);
        Assert.Equal(each.Sum(one => one.Loss * one.Examples) / examples, summary.Metrics.Loss!.Value, 1e-9);
        Assert.Equal(each.Select(one => one.Examples), summary.Rows.Select(row => row.Metrics!.Examples));
        Assert.Equal(summary.Rows.Min(row => row.Metrics!.Auc), summary.Auc!.Worst);
    }

    [Fact]
    public void Where_nobody_keeps_any_all_are_measured_on_what_they_train_on()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options("data { source = blobs, centres = 10 }, partition { kind = pathological, classes-per-centre = 1 }"));

        CentresSummary summary = CentreSurvey.Take(task, new ParticipationBook(), task.InitialModel, null, threads: 1);

        Assert.Equal("train", summary.MeasuredOn);

        // An all-zero model ties all classes, so its accuracy is 0 at every site, even at sites that have only class 0.
        Assert.Equal((0.0, 0.0), (summary.Accuracy!.Worst, summary.Accuracy.Best));
    }

    [Fact]
    public void Where_centres_have_models_of_their_own_these_are_measured_beside_the_global_one()
    {
        FederationOptions options = Texts.Options("strategy.name = ditto, run { rounds = 8, cohort = 10 }, data.centres = 10");
        FederatedTask task = FederatedTask.Create(options);
        var journal = new MemoryJournal();
        var models = new MemoryModelStore();
        RunEnd end = InProcessFederation.Run(options, task, journal, models, new RunLog(() => 0), TestContext.Current.CancellationToken);

        CentresSummary summary = CentreSurvey.Take(
            task, new ParticipationBook(), models.Find(end.Model), null, threads: 2, new PersonalModels(options.Run, end.CommittedRounds, journal.MemoryOf));

        Assert.True(summary.PersonalAccuracy!.Mean > summary.Accuracy!.Mean + 0.1, $"{summary.PersonalAccuracy.Mean:0.00} and {summary.Accuracy.Mean:0.00}");
    }

    [Fact]
    public void Centres_that_draw_their_updates_are_counted_and_not_measured()
    {
        FederationOptions options = Texts.Options("model.kind = none, data { source = none, centres = 20000 }");

        CentresSummary summary = CentreSurvey.Take(FederatedTask.Create(options), new ParticipationBook(), null, null, threads: 1);

        Assert.Equal((20_000, 0, 0, 0, null), (summary.Centres, summary.TookPart, summary.CountedLeast, summary.CountedMost, summary.Accuracy));
        Assert.Empty(summary.Rows);
    }
}

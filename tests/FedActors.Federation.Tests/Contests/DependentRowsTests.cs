using FedActors.Core.Findings;
using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;
using FedActors.Reports.Summaries;
using FedActors.Federation.SiteEvaluation;
using FedActors.Federation.Tasks;
using FedActors.Reports.Tabular.Results;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

/// <summary>Each machine has its own error with a variance of 1, beside noise with a variance of 0.25.</summary>
public sealed class DependentRowsTests
{
    private const string Trees = "data { regression = true, test-share = 0.3 }, model.trees { count = 4, depth = 1, bins = 8 }";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Most_intervals_hold_the_error_on_new_groups_and_later_times(bool hasGroups)
    {
        const int Trials = 40;
        int held = Enumerable.Range(0, Trials).Count(trial =>
        {
            ContestTrial.Trained trained = new ContestTrial(
                hasGroups ? Trees : $"{Trees}, data {{ time-column = time, ignored = [time, machine] }}",
                Machines(trial, 60, hasGroups))
            {
                Kind = "trees", CellMin = 1, Group = hasGroups ? "machine" : null,
            }.Run();
            double guess = trained.Predict(Machines(99, 5, hasGroups)).Average(row => row.Scores[0]),
            truth = Math.Sqrt(1.25 + (guess * guess));
            return trained.Summary.Scores[0] is var score && score.Lower <= truth && truth <= score.Upper;
        });

        Assert.InRange(held, 0.85 * Trials, Trials);
    }

    [Fact]
    public void A_score_of_a_few_groups_is_called_unreliable()
    {
        ModelSummary summary = new ContestTrial(
            Trees, Machines(1, 12, hasGroups: true)) { Kind = "trees", CellMin = 1, Group = "machine" }.Run().Summary;

        Assert.Equal(summary.Rows / 20, summary.Groups);
        Assert.Equal([new Finding.FewGroups(summary.Groups!.Value)], summary.Findings!);
    }

    [Fact]
    public void A_network_counts_groups_too_has_no_interval_for_a_series_and_reports_its_columns()
    {
        ModelSummary ofGroups = TrainNetwork("data.csv.group = machine", hasGroups: true);
        ModelSummary ofSeries = TrainNetwork("data { time-column = time, ignored = [machine] }", hasGroups: false);

        Assert.Equal(ofGroups.Rows / 20, ofGroups.Groups);
        Assert.InRange(ofGroups.Scores[0].Upper!.Value / ofGroups.Scores[0].Lower!.Value, 1.5, 10);
        Assert.Null(ofSeries.Scores[0].Lower);
        Assert.Equal(["time", "x"], ofSeries.Importance!.Select(each => each.Column).Order());
        Assert.Contains("Feature importance", SummarySection.Draw(ofSeries));
    }

    private static ModelSummary TrainNetwork(string settings, bool hasGroups)
    {
        using var directory = new Contracts.TemporaryDirectory();
        File.WriteAllText(directory["t.csv"], Machines(1, 100, hasGroups));
        var options = Texts.Options($$"""
            run { rounds = 2, cohort = 2 }, model.kind = linear
            data { source = csv, centres = 2, csv { file = "t.csv", label = y, regression = true } }
            {{settings}}
            """);
        FederatedTask task = FederatedTask.Create(options, Path.GetDirectoryName(directory["t.csv"]));
        (MemoryModelStore models, RunLog log) = (new(), new(() => 0));
        RunEnd end =
            InProcessFederation.Run(options, task, new MemoryJournal(), models, log, TestContext.Current.CancellationToken);
        return new UnscoredRun(options.Run, task, log, end, log.Summarise("t", options.Run, end, 0, 1), models.Find(end.Model))
            .Score().Quality!;
    }

    private static string Machines(int seed, int machines, bool hasGroups)
    {
        var random = new Random(seed);
        double[] errors = [.. Enumerable.Range(0, machines).Select(_ => random.Normal())];
        return ContestTrial.Table(hasGroups ? "machine,x,y" : "time,machine,x,y", Enumerable.Range(0, 20 * machines).Select(row =>
            FormattableString.Invariant(
                $"{(hasGroups ? "" : $"{Monday.AddHours(row):s},")}m{row / 20},{random.Next(2)},{errors[row / 20] + (0.5 * random.Normal()):0.000}")));
    }
}

using System.Text.RegularExpressions;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Reports.Sweeps;

namespace FedActors.Federation.Tests.Sweeps;

public sealed class SweepTests
{
    [Fact]
    public void A_grid_has_every_combination_once()
    {
        IReadOnlyList<Trial> trials = Sweep.Grid([SweptSetting.Parse("training.learning-rate=0.01, 0.1"), SweptSetting.Parse("model.layers=[conv 8 3x3, pool 2],[dense 20]")]);

        Assert.Equal(
            ["training.learning-rate=0.01 model.layers=[conv 8 3x3, pool 2]", "training.learning-rate=0.01 model.layers=[dense 20]",
                "training.learning-rate=0.1 model.layers=[conv 8 3x3, pool 2]", "training.learning-rate=0.1 model.layers=[dense 20]"],
            trials.Select(trial => string.Join(' ', trial.Settings)));
    }

    [Fact]
    public void Numbers_are_drawn_within_their_range_and_alike_from_one_seed()
    {
        SweptSetting[] settings = [SweptSetting.Parse("training.learning-rate=0.0001..1:log"), SweptSetting.Parse("training.epochs=1..3"), SweptSetting.Parse("training.momentum=0..0.9")];
        IReadOnlyList<Trial> trials = Sweep.Random(settings, 400, seed: 5);

        double[][] drawn = [.. Enumerable.Range(0, 3).Select(i => trials.Select(trial => double.Parse(trial.Settings[i].Split('=')[1])).ToArray())];
        Assert.All(drawn[0], rate => Assert.InRange(rate, 0.0001, 1));
        Assert.InRange(drawn[0].Count(rate => rate < 0.01), 160, 240);
        Assert.Equal([1, 2, 3], drawn[1].Distinct().Order());
        Assert.All(drawn[2], momentum => Assert.InRange(momentum, 0, 0.9));
        Assert.Equal(trials.Select(trial => string.Join(' ', trial.Settings)), Sweep.Random(settings, 400, seed: 5).Select(trial => string.Join(' ', trial.Settings)));
    }

    [Fact]
    public void Nothing_is_drawn_twice_where_there_is_little_to_draw() =>
        Assert.Equal(3, Sweep.Random([SweptSetting.Parse("training.epochs=1..3")], 20, seed: 1).Count);

    [Fact]
    public void Halving_trains_the_best_third_three_times_as_long()
    {
        Sweep sweep = Sweep.Halving(Sweep.Random([SweptSetting.Parse("training.learning-rate=0.1..1")], 9, seed: 2), rounds: 18);
        Assert.Equal([6, 18], sweep.Rungs);

        // Trial 7 is the best, followed by its neighbours.
        TrialResult[] results = [.. sweep.Run((trial, rounds) => TrialResult.Of(trial, rounds, null, Math.Abs(trial.Number - 7) + 0.1, null, null, 0, RunEndReason.RoundsDone))];

        Assert.Equal(12, sweep.Runs);
        Assert.Equal([(9, 6), (3, 18)], results.GroupBy(result => result.Rounds).Select(turn => (turn.Count(), turn.Key)));
        Assert.Equal([7, 6, 8], results.Where(result => result.Rounds == 18).Select(result => result.Trial.Number));
        Assert.Equal(7, Sweep.Ranked(results)[0].Trial.Number);
    }

    [Fact]
    public void The_page_shows_every_run_that_was_measured_and_marks_the_one_that_the_table_has_first()
    {
        SweptSetting[] settings = [SweptSetting.Parse("training.learning-rate=0.1..1")];
        TrialResult[] results = [.. Sweep.Halving(Sweep.Random(settings, 9, seed: 2), rounds: 18)
            .Run((trial, rounds) => TrialResult.Of(trial, rounds, trial.Number == 1 ? double.NaN : (trial.Number + rounds) / 100.0, null, null, null, 0, RunEndReason.RoundsDone))];
        string page = new SweepReport("rates", "", 2, settings, results, "fedactors sweep").Page().Draw();

        Assert.Equal(11, Regex.Count(page, "<circle"));
        Assert.Contains("after 18 rounds, trial 9", Assert.Single(page.Split('\n'), line => line.Contains("<circle", StringComparison.Ordinal) && line.Contains("class=\"best\"", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_that_has_diverged_comes_last()
    {
        IReadOnlyList<Trial> trials = Sweep.Grid([SweptSetting.Parse("training.learning-rate=1,2,3")]);
        TrialResult[] results = [.. new[] { 0.5, double.NaN, 0.7 }.Select((accuracy, i) => TrialResult.Of(trials[i], 5, accuracy, null, null, ModelMeasure.Accuracy, 0, RunEndReason.RoundsDone))];

        Assert.Equal([3, 1, 2], Sweep.Ranked(results).Select(result => result.Trial.Number));
    }

    [Fact]
    public void A_failed_trial_neither_wins_nor_decides_the_measure()
    {
        SweepReport report = Report(["a=1,2,3"], trial => TrialResult.Of(trial, 5, trial.Number == 1 ? null : 1.0 / trial.Number, null, null, null, 0, trial.Number < 3 ? RunEndReason.Failed : RunEndReason.RoundsDone));
        Assert.Equal((3, ModelMeasure.Accuracy), (report.Best!.Trial.Number, report.By));
    }

    [Fact]
    public void A_short_run_wins_where_rounds_are_tried_and_more_of_them_do_harm() =>
        Assert.Equal(1, Report(["run.rounds=1,2"], trial => TrialResult.Of(trial, trial.Number, null, trial.Number, null, null, 0, RunEndReason.RoundsDone)).Best!.Trial.Number);

    [Fact]
    public void A_setting_that_changes_no_model_is_named()
    {
        SweepReport report = Report(["rate=1,2", "hidden=1,2"], trial => TrialResult.Of(trial, 5, null, trial.Settings[0] == "rate=1" ? 0.5 : 0.4, null, null, 0, RunEndReason.RoundsDone));
        Assert.StartsWith("hidden made no difference", Assert.Single(report.Doubts()), StringComparison.Ordinal);
    }

    [Fact]
    public void Trials_that_were_judged_on_other_examples_are_doubted()
    {
        SweepReport report = Report(["a=1,2"], trial => TrialResult.Of(trial, 5, null, trial.Number, new ModelMetrics { Examples = 50 * trial.Number, Auc = 0.7 }, ModelMeasure.Auc, 0, RunEndReason.RoundsDone));
        Assert.Contains("from 50 to 100", Assert.Single(report.Doubts()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("training.learning-rate", "write SETTING=VALUE")]
    [InlineData("training.learning-rate=", "write SETTING=VALUE")]
    [InlineData("a=1,,2", "empty value")]
    [InlineData("a=3..1", "lower number to a higher")]
    [InlineData("a=500ms..60s", "the same unit")]
    [InlineData("a=0..1:log", "both must be above 0")]
    public void What_cannot_be_tried_is_refused_with_the_reason(string text, string words) =>
        Assert.Contains(words, Assert.Throws<FormatException>(() => SweptSetting.Parse(text)).Message, StringComparison.Ordinal);

    private static SweepReport Report(string[] tried, Func<Trial, TrialResult> train)
    {
        SweptSetting[] settings = [.. tried.Select(SweptSetting.Parse)];
        return new SweepReport("sweep", "", 1, settings, [.. Sweep.Grid(settings).Select(train)], "fedactors sweep");
    }
}

using FedActors.Analyses.Scores;
using FedActors.Data.Examples;

namespace FedActors.Analyses.Tests;

/// <summary>The rates of decision 88, on drawn rows whose true losses are known.</summary>
public sealed class ComparisonRuleTests
{
    private const int Draws = 1000;

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_model_that_is_a_tenth_worse_is_rejected_nine_times_in_ten_on_500_rows(int classes)
    {
        double error = FindError(classes, rise: 0.1);
        Assert.InRange(Share(LossVerdict.Worse, random => Draw(random, classes, 500, error, 0)), 0.9, 1);
    }

    [Theory]
    [InlineData(0, 100)]
    [InlineData(2, 100)]
    [InlineData(2, 500)]
    public void A_clear_verdict_rarely_has_the_wrong_sign(int classes, int rows)
    {
        Assert.InRange(Share(LossVerdict.Better, random => Draw(random, classes, rows, 0.31, 0.3)), 0, 0.05);
        Assert.InRange(Share(LossVerdict.Worse, random => Draw(random, classes, rows, 0.3, 0.31)), 0, 0.05);
    }

    [Theory]
    [InlineData(0, 200)]
    [InlineData(2, 200)]
    [InlineData(2, 2000)]
    public void Equally_good_models_are_practically_always_accepted(int classes, int rows)
    {
        // Each model is about one percent worse than the truth, in its own way.
        double error = FindError(classes, rise: 0.01);
        int refused = Enumerable.Range(0, Draws).Count(seed =>
            ComparisonRule.Decide(Draw(new Random(seed), classes, rows, error, error).SumLosses())
                is not (LossVerdict.Similar or LossVerdict.Better));

        Assert.InRange(refused, 0, Draws / 100);
    }

    [Fact]
    public void Copies_of_a_persons_row_do_not_narrow_the_interval()
    {
        PairedPredictions rows = Draw(new Random(1), classes: 2, rows: 60, 0.5, 0.3);
        (double[] newer, double[] earlier) = (rows.ListLosses(rows.New), rows.ListLosses(rows.Earlier));
        int[] copies = [.. Enumerable.Range(0, 600).Select(row => row % 60)];
        Interval once = rows.SumLosses().EstimateDifference();
        Interval tenfold = PairedLosses
            .Sum([.. copies.Select(row => newer[row])], [.. copies.Select(row => earlier[row])], People.Of(copies))
            .EstimateDifference();

        Assert.Equal(once.Lower!.Value, tenfold.Lower!.Value, precision: 9);
        Assert.Equal(once.Upper!.Value, tenfold.Upper!.Value, precision: 9);
    }

    [Fact]
    public void A_few_rows_decide_nothing() =>
        Assert.Equal(LossVerdict.TooFewRows, ComparisonRule.Decide(Draw(new Random(1), 0, rows: 29, 10, 0).SumLosses()));

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_site_is_found_if_its_labels_were_reversed_or_shuffled_and_the_new_model_has_learnt_that(int classes)
    {
        foreach (int seed in Enumerable.Range(0, 50))
        {
            PairedPredictions healthy = Draw(new Random(seed), classes, rows: 400, 0.2, 0.2);
            double[] middle = classes == 0 ? [0] : [0.5, 0.5];
            PairedPredictions adapted = healthy with
            {
                New = [.. healthy.New.Select(row => row.Zip(middle, (own, constant) => (own + constant) / 2).ToArray())],
            };
            double[] reversed = [.. healthy.Outcomes.Select(outcome => (classes / 2) - outcome)];
            double[] shuffled = [.. healthy.Outcomes.Reverse()];

            Assert.Equal(RowsFit.Fitting, EarlierFit.Check(healthy, hasSameSites: true));
            Assert.Equal(RowsFit.Reversed, EarlierFit.Check(adapted with { Outcomes = reversed }, hasSameSites: true));
            Assert.InRange(
                EarlierFit.Check(adapted with { Outcomes = shuffled }, hasSameSites: true), RowsFit.Changed, RowsFit.Reversed);

            // Both models have served such a site equally badly, so nothing has changed.
            Assert.Equal(RowsFit.Unclear, EarlierFit.Check(healthy with { Outcomes = reversed }, hasSameSites: true));
        }
    }

    [Fact]
    public void Reversed_labels_are_found_at_a_site_that_is_too_small_to_move_the_model_much()
    {
        // A site with a twentieth of the rows shrinks the margins by about an eighth.
        static double[] Shrink(double[] row)
        {
            double chance = 1 / (1 + Math.Pow(row[0] / row[1], 0.87));
            return [1 - chance, chance];
        }

        foreach (int seed in Enumerable.Range(0, 50))
        {
            PairedPredictions rows = Draw(new Random(seed), classes: 2, rows: 140, 0, 0);
            rows = rows with { New = [.. rows.New.Select(Shrink)], Outcomes = [.. rows.Outcomes.Select(outcome => 1 - outcome)] };
            Assert.Equal(RowsFit.Reversed, EarlierFit.Check(rows, hasSameSites: true));
        }
    }

    private static double Share(LossVerdict verdict, Func<Random, PairedPredictions> draw) =>
        Enumerable.Range(0, Draws).Select(seed => ComparisonRule.Decide(draw(new Random(seed)).SumLosses()))
            .Average(found => found == verdict ? 1.0 : 0);

    /// <summary>Returns the error of the margins that raises the loss by a share. The rise is close to quadratic.</summary>
    private static double FindError(int classes, double rise)
    {
        double error = 0.5;
        for (int step = 0; step < 3; step++)
        {
            PairedLosses sums = Draw(new Random(step), classes, rows: 200_000, error, 0).SumLosses();
            error *= Math.Sqrt(rise / ((sums.New / sums.Earlier) - 1));
        }

        return error;
    }

    /// <summary>Each model predicts the true margin with a normal error.</summary>
    private static PairedPredictions Draw(Random random, int classes, int rows, double newError, double earlierError)
    {
        static double Logistic(double margin) => 1 / (1 + Math.Exp(-margin));
        double Normal() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
        double[] Predict(double margin) => classes == 0 ? [margin] : [Logistic(-margin), Logistic(margin)];
        double DrawClass(double margin) => random.NextDouble() < Logistic(margin) ? 1 : 0;
        double[] margins = [.. Enumerable.Range(0, rows).Select(_ => 1.3 * Normal())];
        return new PairedPredictions(
            classes, [.. margins.Select(margin => classes == 0 ? margin + Normal() : DrawClass(margin))],
            [.. margins.Select(margin => Predict(margin + (newError * Normal())))],
            [.. margins.Select(margin => Predict(margin + (earlierError * Normal())))], People.OnePerRow(rows));
    }
}

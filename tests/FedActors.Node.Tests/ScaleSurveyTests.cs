using FedActors.Analyses.StudyResults;
using FedActors.Core.Randomness;
using Shared.Privacy;

namespace FedActors.Node.Tests;

public sealed class ScaleSurveyTests
{
    private static readonly PrivateTrial Trial =
        new("analysis.kind = describe, person-privacy { epsilon = 3, numbers = [x] }", colluders: 3);

    [Fact]
    public void The_bounds_hold_nearly_all_values_and_little_else_at_any_place_and_scale()
    {
        var random = new SeededRandom(1, 0, 0, RandomPurpose.DataGeneration);
        for (int seed = 0; seed < 120; seed++)
        {
            double scale = Math.Pow(10, (12 * random.NextDouble()) - 5) * (random.NextBool(0.3) ? -1 : 1);
            double offset = seed % 2 == 0 ? 0 : Math.Pow(1000, random.NextDouble());
            double Draw() => (seed % 3) switch
            {
                0 => random.NextGaussian(),
                1 => random.NextExponential(1),
                _ => random.NextInt(5),
            };
            double[] values = [.. Enumerable.Range(0, 4000).Select(_ => scale * (offset + Draw()))];

            IReadOnlyList<double> bounds = Measure([.. values, 1e300, -1e300, double.NaN], seed).Study.Columns[0].Bounds!;

            string found = $"seed {seed}: {bounds[0]} to {bounds[1]} for {values.Min()} to {values.Max()}";
            Assert.True(values.Count(value => value >= bounds[0] && value <= bounds[1]) > 0.93 * values.Length, found);
            Assert.True(bounds[1] - bounds[0] < 4 * (values.Max() - values.Min()), found);
        }
    }

    [Fact]
    public void Many_zeros_do_not_hide_the_amounts()
    {
        double[] amounts = [.. Enumerable.Range(0, 8000).Select(row => row % 10 == 0 ? 2000.0 + row : 0)];

        IReadOnlyList<double> bounds = Measure(amounts, seed: 1).Study.Columns[0].Bounds!;

        Assert.Equal(0, bounds[0]);
        Assert.InRange(bounds[1], 8000, 17_000);
    }

    [Fact]
    public void A_column_that_the_noise_hides_is_named()
    {
        StudyResult result = Measure([.. Enumerable.Repeat(double.NaN, 1000), 123_456], seed: 1);

        Assert.Equal([0, 1], result.Study.Columns[0].Bounds!);
        Assert.Contains(result.Analyses[0].Warnings!, warning => warning.StartsWith("The noise hides the scale of \"x\""));
    }

    [Fact]
    public void Survival_times_begin_at_zero_and_regressions_need_no_bounds()
    {
        const string Declared = "person-privacy { epsilon = 3, numbers = [time], levels { died = [0, 1], arm = [a, b] } }";
        double[][] rows = PrivateTrial.Lifetimes(8000, seed: 1);
        var curves = new PrivateTrial($"analysis {{ kind = kaplan-meier, formula = \"Surv(time, died) ~ arm\" }}, {Declared}");
        var line = new PrivateTrial($"analysis {{ kind = glm, family = gaussian, formula = \"time ~ died + arm\" }}, {Declared}");

        Assert.Equal(0, curves.Run(rows, seed: 1).Study.Columns[0].Bounds![0]);
        Assert.Equal(
            rows.Where(row => row[1] == 0).Average(row => row[0]), line.Run(rows, seed: 1).Analyses[0].Terms![0].Estimate!.Value,
            1.0);
    }

    private static StudyResult Measure(double[] values, int seed) =>
        Trial.Run([.. values.Select(value => new[] { value })], seed);
}

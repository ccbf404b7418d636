using System.Text;
using Contracts;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.Rescoring;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Findings;
using FedActors.Core.Randomness;
using Shared.Privacy;

namespace FedActors.Node.Tests;

/// <summary>Private models of awkward outcomes, and what their results claim. The tables have one feature, x.</summary>
public sealed class PrivateOutcomeTests : IDisposable
{
    private const string Classes = "data.label = y, person-privacy { numbers = [x], levels.y = [a, b] }";
    private const string Amount = "data { label = y, regression = true }, person-privacy.numbers = [y, x]";
    private const string AtSites = $"{PrivateSites.Measured}, data.label = died, model {{ kind = trees, trees.count = 2 }}";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("softmax", 2, 100)]
    [InlineData("softmax", 3, 8)]
    [InlineData("trees", 2, 8)]
    public void A_rare_class_keeps_its_rate(string kind, int classes, double epsilon)
    {
        double[][] rows = Draw((x, random) => random.NextBool(0.02 * Math.Exp(x)) ? classes - 1 : random.NextInt(classes - 1));
        string levels = classes == 2 ? "" : "person-privacy.levels.y = [a, b, c]";

        StudyResult result = Run($"model.kind = {kind}, {Classes}\n{levels}", rows, epsilon);

        Assert.InRange(Predict(result, rows).Sum() / rows.Count(row => row[0] == classes - 1), 0.8, 1.25);
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public void Amounts_with_a_small_second_peak_add_up_and_are_not_negative(string kind)
    {
        double[][] rows = Draw((x, random) => (x > 1.6 ? 9000 : 120) * Math.Exp(0.3 * random.NextGaussian()));

        double[] predicted = Predict(Run($"model.kind = {kind}, {Amount}", rows), rows);

        Assert.InRange(predicted.Sum() / rows.Sum(row => row[0]), 0.9, 1.1);
        Assert.True(predicted.Min() >= 0);
    }

    [Fact]
    public void The_scales_cover_every_peak_of_either_sign() => Assert.All(new[] { -7e4, 1e-4, 900, 3e7 }, peak =>
    {
        double[][] rows = Draw((x, random) => (random.NextBool(0.04) ? peak : 20) * (1 + (x / 20)));

        IReadOnlyList<double> bounds =
            Run("analysis.kind = describe, person-privacy.numbers = [y]", rows).Study.Columns[0].Bounds!;

        Assert.InRange(rows.Count(row => row[0] < bounds[0] || row[0] > bounds[1]), 0, rows.Length / 100);
    });

    [Theory]
    [InlineData("model.kind = linear, data.label = y")]
    [InlineData("analysis { kind = glm, family = gaussian, formula = \"y ~ x\" }")]
    public void Clamped_labels_are_reported_with_their_share_and_promise_nothing(string method)
    {
        double[][] rows = Draw((x, random) => random.NextBool(0.05) ? 5000 : 50 + (10 * x) + (5 * random.NextGaussian()));

        StudyResult result = Run($"{method}, person-privacy {{ numbers = [x], bounds.y = [0, 100] }}", rows);

        Assert.InRange(result.Analyses[0].Findings!.OfType<Finding.LabelClamped>().Single().Share, 0.04, 0.06);
        Assert.DoesNotContain(result.Analyses[0].Warnings!, warning => warning.Contains("epsilon"));
        if (result.Analyses[0].TestSummary is { } summary)
        {
            Assert.Null(summary.Scores[0].Upper);
            Assert.True(summary is { Privacy.IsClamped: true, AgainstConstant: null });
        }
    }

    [Theory]
    [InlineData(0, 100, false)]
    [InlineData(0, 8, false)]
    [InlineData(1, 0.5, true)]
    public void More_epsilon_is_advised_only_if_noise_is_the_cause(double effect, double epsilon, bool isAdvised)
    {
        double[][] rows = Draw((x, random) => effect * x > 2 * random.NextGaussian() ? 1 : 0);

        StudyResult result = Run($"model.kind = softmax, {Classes}", rows, epsilon);

        Assert.Equal(isAdvised, result.Analyses[0].TestSummary!.Privacy!.NoiseHidesLead);
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public void A_saved_model_gets_its_own_score_again_for_one_budget(string kind)
    {
        double[][] rows = Draw((x, random) => Math.Max(0, 10 + (10 * x) + (5 * random.NextGaussian())));
        var run = (StudyOptions)TabularSettings.Reader.ReadText(
            $"model.kind = {kind}, {Amount}, person-privacy.epsilon = 100", "run");
        StudyResult trained = new PrivateTrial(run).Run(rows, seed: 1);
        var from = new StartingModel(_directory["model"]);
        File.WriteAllBytes(from.Path, StudyModels.Find(trained)!.ToBytes());
        var model = ScoredModel.FromBytes(EarlierModels.JsonOf(from, isScored: true));
        StudyPlan plan = run.Plan with { Analyses = [model.PlanScoring().With("test-share", "0.1")] };
        var trial = new PrivateTrial(new ScoringOptions(run, plan, from));
        List<NoisyLayout> paid = [];

        StudyResult scored = trial.Run(rows, seed: 2, paid.AddRange);

        Assert.Equal(trained.Analyses[0].TestSummary!.Scores[0].Estimate, scored.Analyses[0].Summary!.Scores[0].Estimate, 0.3);
        Assert.Equal(1, Shares.Of(paid).Test, 1e-9);
    }

    [Fact]
    public void Answers_that_were_paid_for_under_the_first_recipe_stay_free()
    {
        using var sites = new PrivateSites();
        StudyOptions run = PrivateSites.Run(AtSites);
        SiteTable State(string site) => sites.Review(run, site).Data!.Private!.Statement;
        Study agreed =
            SitePrivacy.Merge(run.PrivateStudy()!, isMasked: true, [.. PrivateSites.Names.Select(site => (site, State(site)))]);

        StudyResult first = PrivateTrial.Lead(run.QueriesFor(agreed with { Recipe = PrivateRecipe.First }), query =>
        {
            Assert.DoesNotMatch("(?i)recipe|weights|reserved|review|floor", Encoding.UTF8.GetString(query));
            return sites.Answers(run, query);
        });
        StudyResult repeated = sites.Ask(run);

        Assert.True(repeated.Analyses[0].Findings is [Finding.EarlierRecipe { Sites: [] }]);
        Assert.Equal(StudyModels.Find(first)!.Digest, StudyModels.Find(repeated)!.Digest);
        Assert.Equal(PrivateRecipe.Reviewed, sites.Ask(PrivateSites.Run($"{AtSites}, seed = 2", "next")).Study.Recipe);
    }

    [Theory]
    [InlineData("node.policy.cohort-min=1", "a")]
    [InlineData("node.policy.encryption-required=true", null)]
    public void A_site_that_demands_masks_is_not_compared_with_the_others(string setting, string? name)
    {
        using var sites = new PrivateSites(setting);

        Assert.Equal(name, sites.Review(PrivateSites.Run(AtSites)).Data!.Private!.ComparedAs);
    }

    private static double[][] Draw(Func<double, SeededRandom, double> drawLabel)
    {
        var random = new SeededRandom(1, 0, 0, RandomPurpose.DataGeneration);
        return [.. Enumerable.Range(0, 5000).Select(_ => random.NextGaussian())
            .Select((x, row) => new[] { drawLabel(x, new(2, row, 0, RandomPurpose.DataGeneration)), x, random.NextDouble() })];
    }

    private static StudyResult Run(string settings, double[][] rows, double epsilon = 8) =>
        new PrivateTrial(FormattableString.Invariant($"{settings}\nperson-privacy.epsilon = {epsilon}"), colluders: 3)
            .Run(rows, seed: 1);

    private double[] Predict(StudyResult result, double[][] rows)
    {
        File.WriteAllLines(_directory["new.csv"], rows.Select(row => FormattableString.Invariant($"{row[1]}")).Prepend("x"));
        var model = SavedModel.FromBytes(StudyModels.Find(result)!.ToBytes(), "model");
        using Scoring scoring = Scoring.Open(model, new PredictionRequest(_directory["new.csv"]));
        return [.. scoring.Predictor.Run().Select(row => row.Scores[^1])];
    }
}

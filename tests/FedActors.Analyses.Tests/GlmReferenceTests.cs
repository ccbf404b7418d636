using System.Text.Json;
using FedActors.Analyses.StatisticalMethods.Glm;

namespace FedActors.Analyses.Tests;

/// <summary>Compares fits to public tables with R's fits to the pooled rows.</summary>
public sealed class GlmReferenceTests
{
    [Theory]
    [InlineData("heart-logistic")]
    [InlineData("heart-logistic-site-intercepts")]
    [InlineData("heart-logistic-flamby-train")]
    [InlineData("penguins-linear")]
    [InlineData("penguins-linear-interaction")]
    [InlineData("penguins-collinear")]
    [InlineData("randhie-linear")]
    [InlineData("randhie-poisson")]
    [InlineData("randhie-poisson-site-intercepts")]
    public void A_fit_equals_that_of_R_however_the_rows_are_divided(string recipe)
    {
        JsonElement expected = Cohort.ReferenceResults.GetProperty("glm").GetProperty(recipe);
        foreach (bool isRobust in (bool[])[false, true])
        {
            AnalysisResult fit = Fit(recipe, isRobust, isRobust ? (_, row) => $"site {row * row % 17}" : null);
            TermEstimate[] terms = [.. fit.Terms!.Where(term => term.Note is null)];
            Assert.Equal(expected.GetProperty("terms").EnumerateArray().Select(term => term.GetProperty("term").GetString()),
                terms.Select(term => term.Name));
            Assert.Equal(expected.GetProperty("aliased").EnumerateArray().Select(name => name.GetString()),
                fit.Terms!.Except(terms).Select(term => term.Name));
            foreach ((JsonElement r, TermEstimate term) in expected.GetProperty("terms").EnumerateArray().Zip(terms))
            {
                Assert.Equal(r.GetProperty("estimate").GetDouble(), term.Estimate!.Value, 1e-8 * r.GetProperty("se").GetDouble());
                Assert.Equal(1, term.StandardError!.Value / r.GetProperty(isRobust ? "se_hc0" : "se").GetDouble(), 2e-7);
                double p = r.GetProperty("p").GetDouble();
                Assert.True(isRobust || Math.Abs(term.PValue!.Value - p) <= (1e-4 * p) + 1e-300, $"{term}: {p}");
            }

            foreach (string name in (string[])["logLikelihood", "deviance", "nullDeviance", "aic", "dispersion"])
            {
                Assert.Equal(1, fit.Statistics![name] / expected.GetProperty(JsonNamingPolicy.SnakeCaseLower.ConvertName(name))
                    .GetDouble(), 1e-9);
            }

            Assert.InRange(fit.Statistics!["iterations"], 2, 8);
        }
    }

    [Fact]
    public void One_hospital_alone_has_a_constant_column_and_a_separated_outcome()
    {
        AnalysisResult fit = Fit("heart-switzerland-alone");
        Assert.All(fit.Terms!,
            term => Assert.Equal((term.Name == "chol" ? "collinear" : "separation", null), (term.Note, term.Lower)));
        Assert.Contains(fit.Warnings!, warning => warning.StartsWith("Complete separation", StringComparison.Ordinal));
    }

    [Fact]
    public void Masks_let_a_hospital_with_one_healthy_patient_take_part_unless_site_is_a_term()
    {
        Assert.Equal(Fit("heart-logistic").Terms, Fit("heart-logistic", cellMin: 5, isMasked: true).Terms);
        Assert.Contains("secure aggregation is off", Assert.Throws<DisclosureException>(() => Fit("heart-logistic", cellMin: 5)).Message);
        Assert.Contains("the term site", Assert.Throws<DisclosureException>(
            () => Fit("heart-logistic-site-intercepts", cellMin: 5, isMasked: true)).Message);
    }

    [Fact]
    public void Overdispersed_counts_get_a_warning() =>
        Assert.Contains("6.4 times", Assert.Single(Fit("randhie-poisson").Warnings!));

    private static AnalysisResult Fit(
        string name, bool isRobust = false, Func<Dictionary<string, string>, int, string>? siteOf = null, int cellMin = 1,
        bool isMasked = false)
    {
        JsonElement recipe = Cohort.ReferenceResults.GetProperty("glm").GetProperty(name).GetProperty("recipe");
        string Text(string key) => recipe.GetProperty(key).GetString()!;
        AnalysisSettings settings =
            Cohort.Settings(("formula", Text("formula")), ("family", Text("family")), ("robust", isRobust ? "on" : "off"));
        var rows = Cohort.Read(Text("file"))
            .Where(row => !recipe.TryGetProperty("only", out _)
                || row[Text("only").Split(' ')[0]] == Text("only").Split('\'')[1]);
        var method = new GlmMethod();
        return Cohort.Of(rows, method.Needs(settings), siteOf, cellMin, isMasked).Run(method, settings);
    }
}

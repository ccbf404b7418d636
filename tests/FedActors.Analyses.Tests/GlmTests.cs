using FedActors.Analyses.Numerics;
using FedActors.Core.Randomness;
using FedActors.Core.Vectors;

namespace FedActors.Analyses.Tests;

public sealed class GlmTests
{
    /// <summary>The expected estimate and standard errors are those of the last term.</summary>
    [Theory]
    [InlineData("gaussian", "y ~ x * a", -0.58353243779, 0.490250201, 0.424870156, 390.78100182, 2755.6)]
    [InlineData("gaussian", "y ~ stamp + b + x", 0.99303519903, 0.198195714, 0.183265988042, 386.08248495, 2755.6)]
    [InlineData("binomial", "e ~ a + x", 0.20753530628, 0.0789015246, 0.0759910228, 82.142743282, 82.910797118)]
    [InlineData("binomial", "e ~ x + offset(z)", 0.90628193284, 0.0992148505, 0.144963635, 137.56858026, 212.718455025294)]
    [InlineData("binomial", "e ~ 0 + x", 0.1994541176, 0.0772054731, 0.0766710925, 77.69546878, 83.177661667)]
    [InlineData("binomial", "q ~ a + x", 0.22030827229, 0.0991602221, 0.0866297835, 56.774566873, 74.919756789)]
    [InlineData("poisson", "k ~ b + x + offset(log(z))", 0.0086741430692, 0.0107118844, 0.01046242, 314.35138889, 75.102092574612)]
    [InlineData("poisson", "big ~ 0 + z", 2.0393834259, 4.72051647e-07, 0.030520855, 1.6671346254e+11, 1.7744421881e+12)]
    public void A_fit_equals_that_of_R(
        string family, string formula, double estimate, double error, double robust, double aic, double nullDeviance)
    {
        AnalysisResult fit = SmallTable.Fit(family, formula);
        Assert.Equal(1, fit.Terms![^1].Estimate!.Value / estimate, 1e-8);

        // The counts of both Poisson models are overdispersed.
        Assert.Equal(1, fit.Terms[^1].StandardError!.Value / (family == "poisson" ? robust : error), 1e-6);
        Assert.Equal(1, SmallTable.Fit(family, formula, ("robust", "false")).Terms![^1].StandardError!.Value / error, 1e-6);
        Assert.Equal(1, SmallTable.Fit(family, formula, ("robust", "true")).Terms![^1].StandardError!.Value / robust, 1e-6);
        Assert.Equal(1, fit.Statistics!["aic"] / aic, 1e-8);
        Assert.Equal(1, fit.Statistics["nullDeviance"] / nullDeviance, 1e-8);
    }

    [Fact]
    public void Powers_of_a_year_keep_the_accuracy_of_a_QR_decomposition()
    {
        TermEstimate cube = SmallTable.Fit("gaussian", "y ~ year + I(year^2) + I(year^3)").Terms![^1];
        Assert.Equal(-2.82582171620e-3, cube.Estimate!.Value, 5e-9);
        Assert.Equal(5.26362694350e-3, cube.StandardError!.Value, 5e-9);
        Assert.Equal(0.593492153384, cube.PValue!.Value, 1e-6);
    }

    [Fact]
    public void A_linear_model_has_the_intervals_of_Student()
    {
        TermEstimate slope = SmallTable.Fit("gaussian", "y ~ x").Terms![1];
        Assert.Equal(0.588029610498, slope.Lower!.Value, 1e-9);
        Assert.Equal(1.38460563151, slope.Upper!.Value, 1e-9);
    }

    /// <summary>
    /// The references are scikit-learn's LogisticRegression(C=1/3), Ridge(alpha=3) and PoissonRegressor(alpha=3/60).
    /// </summary>
    [Theory]
    [InlineData("binomial", "e", 0.19104115614707842)]
    [InlineData("gaussian", "e", 0.044656028890367294)]
    [InlineData("poisson", "k", -0.008789832079330451)]
    public void A_ridge_penalty_equals_that_of_scikit_learn(string family, string outcome, double slope) =>
        Assert.Equal(slope, SmallTable.Fit(family, $"{outcome} ~ x + z + a", ("ridge", "3")).Terms![1].Estimate!.Value, 1e-9);

    [Fact]
    public void Of_collinear_terms_the_later_one_is_dropped_and_named()
    {
        AnalysisResult fit = SmallTable.Fit("binomial", "e ~ year + I(year/7 - 3) + I(year^2) + x");
        Assert.Equal([null, null, "collinear", null, null], fit.Terms!.Select(term => term.Note));
        Assert.Contains("I(year/7 - 3)", Assert.Single(fit.Warnings!));
        Assert.Equal(SmallTable.Fit("binomial", "e ~ year + I(year^2) + x").Statistics!["aic"], fit.Statistics!["aic"], 1e-7);
    }

    [Theory]
    [InlineData("binomial", "q ~ a + x", "Quasi-complete", "by ar.", "ar")]
    [InlineData("binomial", "q ~ stamp + relevel(a, 'r')", "Quasi-complete", "\"r\")p",
        "(Intercept)|relevel(a, \"r\")p|relevel(a, \"r\")q")]
    [InlineData("binomial", "e ~ z + y", "Complete", "by y.", "(Intercept)|z|y")]
    [InlineData("poisson", "I(1 - q) ~ a + x", "Quasi-complete", "by ar.", "ar")]
    public void Separation_is_named_and_has_no_interval(string family, string formula, string kind, string cause, string terms)
    {
        AnalysisResult fit = SmallTable.Fit(family, formula);
        Assert.Equal(
            terms.Split('|'), fit.Terms!.Where(term => term is { Note: "separation", Lower: null }).Select(term => term.Name));
        Assert.StartsWith(kind, fit.Warnings![0]);
        Assert.Contains(cause, fit.Warnings[0]);
        Assert.All(SmallTable.Fit(family, formula, ("ridge", "0.1")).Terms!, term => Assert.NotNull(term.Lower));
    }

    [Fact]
    public void The_title_states_the_event_and_other_codes_than_0_and_1_are_not_guessed()
    {
        AnalysisResult byDefault = SmallTable.Fit("binomial", "word ~ x");
        double slope = SmallTable.Fit("binomial", "e ~ x").Terms![1].Estimate!.Value;
        Assert.Equal("Logistic regression of word = well", byDefault.Title);
        Assert.Equal(-slope, byDefault.Terms![1].Estimate!.Value, 1e-12);
        Assert.Equal(slope, SmallTable.Fit("binomial", "word ~ x", ("event", "ill")).Terms![1].Estimate);
        Assert.Equal(slope, SmallTable.Fit("binomial", "code ~ x", ("event", "2")).Terms![1].Estimate);
        Assert.Equal(slope, SmallTable.Fit("binomial", "code == 2 ~ x").Terms![1].Estimate);
        Assert.Contains("code == 2", Assert.Throws<AnalysisException>(() => SmallTable.Fit("binomial", "code ~ x")).Message);
        Assert.Contains(
            "Specify which", Assert.Throws<AnalysisException>(() => SmallTable.Fit("binomial", "factor(code) ~ x")).Message);
    }

    [Theory]
    [InlineData("gaussian", "y ~ factor(`my column`)", "60 coefficients, but only 60 complete rows")]
    [InlineData("poisson", "y ~ x", "not a count")]
    [InlineData("binomial", "a ~ x", "two values")]
    [InlineData("binomial", "code == 3 ~ x", "no analysed row has an event")]
    public void Data_that_do_not_allow_the_model_are_refused(string family, string formula, string text) =>
        Assert.Contains(text, Assert.Throws<AnalysisException>(() => SmallTable.Fit(family, formula)).Message);

    /// <summary>The column has its rare value in the first rows of each of the three sites.</summary>
    [Theory]
    [InlineData("0", "1", 2, "y ~ `my column`", false, typeof(DisclosureException))]
    [InlineData("0", "1", 2, "y ~ `my column`", true, null)]
    [InlineData("0", "1", 1, "y ~ `my column`", true, typeof(AnalysisException))]
    [InlineData("1", "7", 1, "y ~ `my column`", true, typeof(AnalysisException))]
    [InlineData("0", "1", 1, "y ~ I(`my column` + 5)", true, typeof(AnalysisException))]
    [InlineData("3", "7", 2, "y ~ `my column`", false, typeof(DisclosureException))]
    [InlineData("m", "n", 1, "y ~ `my column`", true, typeof(AnalysisException))]
    [InlineData("m", "n", 2, "y ~ `my column`*a", true, typeof(AnalysisException))]
    [InlineData("m", "n", 2, "y ~ `my column` + site", true, typeof(DisclosureException))]
    [InlineData("m", "n", 5, "y ~ `my column` + site", false, null)]
    [InlineData("0", "1", 1, "`my column` ~ x", true, typeof(AnalysisException))]
    [InlineData("0", "1", 5, "y ~ x*z*year", false, typeof(DisclosureException))]
    [InlineData("0", "1", 5, "y ~ x*z*year", true, null)]
    [InlineData("0", "1", 5, "y ~ x*z*year*k*stamp", true, typeof(AnalysisException))]
    public void Few_rows_are_refused_at_the_site_or_in_the_masked_totals(
        string usual, string rare, int rareAtEachSite, string formula, bool isMasked, Type? refusal) =>
        Assert.Equal(refusal, Record.Exception(() => SmallTable.Fit(Cohort.Settings(("family", "gaussian"), ("formula", formula)),
            SmallTable.Rows(row => row % 20 < rareAtEachSite ? rare : usual), cellMin: 5, isMasked))?.GetType());

    [Fact]
    public void Blocked_cross_products_equal_plain_sums_for_every_shape()
    {
        var random = new SeededRandom(31, 0, 0, RandomPurpose.DataGeneration);
        for (int columns = 1; columns <= 14; columns++)
        {
            var block = new RowBlock(columns);
            foreach (int rows in (int[])[RowBlock.RowsMax, 1 + random.NextInt(RowBlock.RowsMax), 1])
            {
                // Whole numbers add up exactly in any order.
                double[][] values = [.. Enumerable.Range(0, columns + 1)
                    .Select(_ => Enumerable.Range(0, rows).Select(_ => random.NextInt(99) - 9.0).ToArray())];
                block.Rows = rows;
                Enumerable.Range(0, columns).ToList().ForEach(column => values[column].CopyTo(block[column]));
                var packed = new double[SymmetricSystem.PackedLength(columns)];
                block.AddCrossProducts(values[^1], packed);
                double Plain(int i, int j) =>
                    Enumerable.Range(0, rows).Sum(row => values[i][row] * values[j][row] * values[^1][row]);
                Assert.Equal(
                    Enumerable.Range(0, columns).SelectMany(i => Enumerable.Range(0, i + 1).Select(j => Plain(i, j))), packed);
            }
        }
    }
}

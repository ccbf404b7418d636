using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Glm;
using FedActors.Core.Randomness;

namespace FedActors.Analyses.Tests;

public sealed class FormulaTests
{
    [Theory]
    [InlineData("y ~ a*b", "(Intercept)|aq|ar|bv|aq:bv|ar:bv")]
    [InlineData("y ~ b:a + x", "(Intercept)|x|bu:ap|bv:ap|bu:aq|bv:aq|bu:ar|bv:ar")]
    [InlineData("y ~ a + a:x", "(Intercept)|aq|ar|ap:x|aq:x|ar:x")]
    [InlineData("y ~ 0 + x + a + b", "x|ap|aq|ar|bv")]
    [InlineData("y ~ x:z + a:b - 1", "x:z|ap:bu|aq:bu|ar:bu|ap:bv|aq:bv|ar:bv")]
    [InlineData("y ~ (x + z + b)^2 - x:z", "(Intercept)|x|z|bv|x:bv|z:bv")]
    [InlineData("y ~ relevel(a, ref='q')", "(Intercept)|relevel(a, ref = \"q\")p|relevel(a, ref = \"q\")r")]
    [InlineData("y ~ log(z+1) + I(x ^ 2) + I(x*100000) + `my column`", "(Intercept)|log(z + 1)|I(x^2)|I(x * 1e+05)|`my column`")]
    [InlineData("y ~ factor(code) + site + offset(x)", "(Intercept)|factor(code)2|sites1|sites2")]
    [InlineData("y ~ . - stamp - big - word - code - `my column` - q", "(Intercept)|x|z|aq|ar|bv|year|e|k")]
    public void Terms_have_the_names_and_order_of_R(string formula, string names) =>
        Assert.Equal(names.Split('|'), SmallTable.Fit("gaussian", formula).Terms!.Select(term => term.Name));

    [Fact]
    public void A_level_without_rows_is_dropped_even_if_it_is_the_first()
    {
        AnalysisSettings settings = Cohort.Settings(("family", "gaussian"), ("formula", "y ~ a"));
        var cohort = Cohort.Of(SmallTable.Rows(), new GlmMethod().Needs(settings));
        ISiteData[] rest =
            [.. cohort.Sites.Select(site => site.Subset([.. Enumerable.Range(0, site.Rows).Where(row => site["a"][row] > 0)]))];
        AnalysisResult fit = (cohort with { Sites = rest }).Run(new GlmMethod(), settings);
        Assert.Equal(["(Intercept)", "a: r vs q"], fit.Terms!.Select(term => term.Label));
        Assert.Equal("q", fit.References!["a"]);
    }

    [Theory]
    [InlineData("y + x", 1, "with ~")]
    [InlineData("~ x", 1, "outcome before ~")]
    [InlineData("y ~ x +", 8, "found the end")]
    [InlineData("y ~ x z", 7, "backquotes")]
    [InlineData("y ~ (x + z", 11, "character 5 is not closed")]
    [InlineData("y ~ x + yaer", 9, "Did you mean \"year\"?")]
    [InlineData("y ~ x^2", 6, "I(x^2)")]
    [InlineData("y ~ a/b", 6, "a + a:b")]
    [InlineData("y ~ x + (1 | site)", 12, "Random effects are not supported")]
    [InlineData("y ~ poly(x, 2)", 5, "poly() is not supported")]
    [InlineData("y ~ log(z, 2)", 5, "one unnamed argument")]
    [InlineData("y ~ I(x == NA)", 9, "is.na(x)")]
    [InlineData("y ~ ns(x)", 5, "df = 4")]
    [InlineData("y ~ cut(x, 3)", 12, "three or more different breaks")]
    [InlineData("y ~ relevel(a, ref = 2)", 5, "in quotes")]
    [InlineData("y ~ relevel(a, ref = \"w\")", 22, "Its levels are p, q, r")]
    [InlineData("y ~ x - offset(z)", 9, "added to the formula with +")]
    [InlineData("y ~ x + strata(a)", 9, "kind = cox")]
    [InlineData("y ~ x + 2", 9, "not a term")]
    [InlineData("y ~ log(a)", 5, "is a category")]
    [InlineData("y ~ x + y", 9, "outcome as a term")]
    [InlineData("y ~ z + log(x)", 9, "needs values above 0")]
    [InlineData("y ~ z + offset(sqrt(x))", 16, "0 or more")]
    [InlineData("word ~ x", 1, "family = binomial")]
    public void An_error_gives_its_position_and_the_fix(string formula, int position, string text)
    {
        AnalysisSettings settings = Cohort.Settings(("family", "gaussian"), ("formula", formula));
        var cohort = Cohort.Of(SmallTable.Rows(), new AnalysisNeeds("all rows", []));
        AnalysisException error = Assert.Throws<AnalysisException>(() => cohort.Run(new GlmMethod(), settings));
        Assert.StartsWith($"at character {position}: ", error.Message);
        Assert.Contains(text, error.Message);
        Assert.Equal("formula", error.Setting);
    }

    [Fact]
    public void Deep_long_and_exploding_formulas_are_refused() => Assert.All(
        [new string('(', 2000), string.Concat(Enumerable.Repeat("x+", 1900)), new string('x', 5000),
            string.Join('*', "abcdefghijklmnopqrst".ToArray())],
        right => Assert.Throws<AnalysisException>(() => Formula.Parse($"y ~ {right}")));

    [Fact]
    public void Any_text_gives_a_design_or_a_message()
    {
        string[] words = ["x", "a", "e", ".", "1", "0", "2", "'p'", "+", "-", "*", ":", "^", "/", "==", "(", ")", ")", ",",
            "ref=", "log(", "I(", "factor(", "relevel(", "offset(", "Surv(", "strata(", "~"];
        Study study = Cohort.Of(SmallTable.Rows(), new AnalysisNeeds("all rows", [])).Study;
        var random = new SeededRandom(31, 0, 0, RandomPurpose.DataGeneration);
        string Draw() =>
            string.Join(' ', Enumerable.Range(0, 1 + random.NextInt(6)).Select(_ => words[random.NextInt(words.Length)]));
        int accepted = 0;
        for (int i = 0; i < 20_000; i++)
        {
            string text = i % 2 == 0 ? $"e ~ {Draw()}" : $"{Draw()} ~ z";
            Exception? error =
                Record.Exception(() => new ModelFrame(Formula.Parse(text), study, OutcomeKind.Binary).Formula.Needs("a model"));
            Assert.True(error is null or AnalysisException, $"{text}: {error}");
            accepted += error is null ? 1 : 0;
        }

        Assert.InRange(accepted, 100, 10_000);
    }
}

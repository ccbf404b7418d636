using FedActors.Analyses.StudyResults;
using FedActors.Core;
using FedActors.Core.Queries;

namespace FedActors.Node.Tests;

public sealed class ExpressionTests
{
    private const string Trees = "model { kind = trees, trees.count = 2 }, data.label = died";
    private const string Table = "analysis { kind = describe, columns = [age, x] }";

    // Each isolates the one to four rows from place A to place B, alone or beside the column age. L is among the last places.
    public static TheoryData<string> Attacks =>
    [
        "age + (place == A)", "age + 1e-9 * (place %in% c(A, B))", "days * (place >= A & place <= B)",
        "(place >= A) - (place > B)", "(place >= A) * (place <= B) * days", "ifelse(abs(place - A) < 1, days, age)",
        "pmin(place, L) - place", "days * exp(-9 * (place - A)^2)", "age + 1 / (place - A - 0.001)^2",
        "age + 1e-6 * days / (1 + 1e4 * (place - A)^2)", "sqrt((place - L)^2) + age", "age + is.na(albumin)",
    ];

    [Theory]
    [MemberData(nameof(Attacks))]
    public void No_method_answers_an_expression_that_singles_out_a_few_rows(string attack)
    {
        var random = new Random(attack.Length);
        foreach (string scope in (string[])["all-sites", "site", "all-sites"])
        {
            int first = random.Next(210, 290);
            string x = attack.Replace("A", $"{first}").Replace("B", $"{first + random.Next(4)}")
                .Replace("L", $"{random.Next(295, 299)}");
            using var sites = new MaskedSites(scope);

            Assert.All([Glm($"age + I({x})"), Deriving(x, Glm("age + x")), Deriving(x, Table), Deriving(x, Trees)],
                run => Assert.Contains("singles out", Refusal(sites, run)));

            // Only site b has a row without albumin.
            Assert.Equal(x.Contains("albumin", StringComparison.Ordinal), sites.Trains(null, x));
        }
    }

    [Theory]
    [InlineData("cut(place, c(-1, 150, 152, 300))")]
    [InlineData("I(place > 150) + I(place > 153)")]
    [InlineData("ns(place, knots = c(297, 298), Boundary.knots = c(296, 299)) + place")]
    public void Narrow_intervals_are_refused(string terms)
    {
        using var sites = new MaskedSites();
        Assert.Contains("singles out", Refusal(sites, Glm(terms)));
    }

    [Theory]
    [InlineData("days / age^2")]
    [InlineData("age >= 65")]
    [InlineData("pmax(place, 250)")]
    [InlineData("days - (weight + 20000)")]
    [InlineData("cut(age, c(0, 55, 70, Inf))")]
    [InlineData("ifelse(arm == 'drug', log(age), 0)")]
    public void An_ordinary_column_serves_every_method_despite_restarts(string x)
    {
        Assert.All([Glm("x"), Table, Trees], run =>
        {
            // A restarted site asks for the trees again, so its answer cannot be repeated.
            using var sites = new MaskedSites { Restarts = run != Trees };
            StudyResult result = sites.Ask(null, Deriving(x, run));
            Assert.True(result.Participants.Analysed >= 297 && result.Study.Find("x") is not null);
            Assert.True(sites.Trains(null, x));
        });
    }

    [Fact]
    public void A_condition_that_is_rare_at_one_site_needs_counts_over_all_sites()
    {
        using MaskedSites pooled = new() { Restarts = true }, local = new("site");
        string run = Deriving("place < 202", Glm("x + ns(age, df = 3) + scale(place)"));

        Assert.Equal(6, pooled.Ask(null, run).Analyses[0].Terms!.Count);
        Assert.Contains("cell-min-scope = all-sites", Refusal(local, run));
    }

    [Theory]
    [InlineData("all-sites")]
    [InlineData("site")]
    public void A_limit_cannot_move_by_a_few_rows_between_runs(string scope)
    {
        using var sites = new MaskedSites(scope);
        sites.Ask(null, Glm("I(place > 250)"));
        sites.Ask("place < 230");

        Assert.All([Glm("I(place > 252)"), Glm("I(2 * place <= 502)"), Deriving("place >= 250", Table)],
            run => Assert.Contains("condition of an earlier run", Refusal(sites, run)));
        Assert.Contains("condition of an earlier run", Refusal(sites, MaskedSites.Glm, "place < 250"));
        Assert.Contains("condition of an earlier run", Refusal(sites, Glm("I(place < 231)")));
        Assert.False(sites.Trains(null, "place > 249"));

        // The refused limit of 252 has left no trace.
        Assert.All([Glm("age + I(place >= 251)"), Glm("I(place > 255)")],
            run => Assert.Equal(300, sites.Ask(null, run).Participants.Analysed));
    }

    [Fact]
    public void A_site_that_has_not_allowed_expressions_declines_them()
    {
        using var sites = new MaskedSites(permissions: "");
        Assert.All([Refusal(sites, Glm("I(age > 60)")), Refusal(sites, Deriving("2 * age", Table)),
            Refusal(sites, Glm("age"), "days / age > 5")],
            refusal => Assert.Contains("add expressions to node.policy.permissions", refusal));
        Assert.False(sites.Trains(null, "2 * age"));
        Assert.Equal(240, sites.Ask("place >= 60", Glm("log(age) + I(age^2)")).Participants.Analysed);
    }

    private static string Glm(string terms) => $"analysis {{ kind = glm, family = gaussian, formula = \"died ~ {terms}\" }}";

    private static string Deriving(string x, string run) => $"data.derive.x = \"{x}\"\n{run}";

    private static string Refusal(MaskedSites sites, string run, string? where = null)
    {
        Exception? error = Record.Exception(() => sites.Ask(where, run));
        Assert.True(error is QueryRefusedException or MalformedInputException, $"{run}: {error}");
        return error.Message;
    }
}

using FedActors.Analyses.Results;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Core.Queries;

namespace FedActors.Node.Tests;

/// <summary>Three sites have 40 people each. The first few have the stage "rare", a flag and no weight.</summary>
public sealed class PeopleThresholdTests
{
    private const string Levels = "levels.stage = [early, late, rare]";

    private static readonly Dictionary<string, Func<MaskedSites, int, bool>> Disclosures = new()
    {
        ["selection"] = (sites, _) => sites.Ask("flag = 1", Describe("age")).Participants.Analysed > 0,
        ["training selection"] = (sites, _) => sites.Trains("flag = 1"),
        ["training difference"] = (sites, _) => sites.Trains(null) && sites.Trains("flag = 0"),
        ["difference"] = (sites, _) => sites.Ask() is not null && !sites.Ask("flag = 0").Participants.Sites[2].HoldsBack,
        ["level"] = (sites, _) => sites.Ask(null, Describe("stage")).Study.Column("stage").Levels!.Contains("rare"),
        ["training level"] = (sites, _) =>
        {
            using SiteRun part = sites.ReviewTraining();
            return SiteTable.Of(part.Data!.Rows!, 5).Columns.Any(column => column.Words?.Contains("rare") == true);
        },
        ["cell"] = (sites, _) => Result(sites, Describe("stage", Levels)).Summaries![0].Counts!["rare"] is not null,
        ["group mean"] = (sites, _) => Result(sites, Describe("age", $"by = stage, {Levels}")).Summaries![3].Mean is not null,
        ["missing"] = (sites, _) => Result(sites, Describe("weight")).Summaries![0].Missing is not null,
        ["incomplete"] = (sites, _) => sites.Ask(null, Glm("weight")).Participants.Incomplete is not null,
        ["term"] = (sites, _) => Result(sites, Glm("flag")).Terms is not null,
        ["condition"] = (sites, few) => Result(sites, Glm($"I(age + (place < {few}))")).Terms is not null,
        ["moved limit"] = (sites, few) => sites.Trains(null, "place < 20") && sites.Trains(null, $"place < {20 + few}"),
        ["leverage"] = (sites, _) => Result(sites, Glm("age + I(age + flag)")).Terms is not null,
        ["cox events"] = (sites, _) => Result(sites, Survival("cox", "flag) ~ age")).Terms is not null,
        ["curve"] = (sites, _) => Result(sites, Survival("kaplan-meier", "flag) ~ 1")).Curves is [_],
        ["tree class"] = (sites, _) =>
        {
            var model = TreeModel.Read(Result(sites, "data { label = flag, columns = [age], test-share = 0 }, "
                + "model { kind = trees, trees { count = 1, levels.flag = [0, 1] } }").Model!.Value);

            // A class without rows has the odds of one to a million.
            return model.BaseMargins[0] > Math.Log(2e-6);
        },
    };

    public static TheoryData<string> Names => [.. Disclosures.Keys];

    [Theory, MemberData(nameof(Names))]
    public void Repeating_rows_never_makes_a_withheld_thing_appear(string name)
    {
        for (int few = 1; few <= 4; few++)
        {
            var random = new Random(few);
            using MaskedSites sites = Sites(few, person => person == 0 ? 20 : random.Next(1, 8));
            bool isShown = false;
            Exception? refusal = Record.Exception(() => isShown = Disclosures[name](sites, few));
            Assert.False(isShown, $"{few} people");
            Assert.Contains("cell-min", refusal?.Message ?? "cell-min", StringComparison.Ordinal);
        }
    }

    [Theory, MemberData(nameof(Names))]
    public void Five_people_suffice_although_another_has_twenty_rows(string name)
    {
        using MaskedSites sites = Sites(5, person => person == 30 ? 20 : 1);
        Assert.True(Disclosures[name](sites, 5));
    }

    [Theory]
    [InlineData("cell"), InlineData("group mean"), InlineData("missing"), InlineData("incomplete"), InlineData("term")]
    public void Without_masks_the_site_counts_people_itself(string name)
    {
        using MaskedSites four = Sites(4, _ => 6), five = Sites(5, _ => 6);
        four.IsMasked = five.IsMasked = false;
        Assert.True(Disclosures[name](five, 5));
        bool isShown = false;
        Assert.True(Record.Exception(() => isShown = Disclosures[name](four, 4)) is null or QueryRefusedException);
        Assert.False(isShown);
    }

    [Fact]
    public void A_site_with_a_local_threshold_declines_a_selection_of_one_person()
    {
        using MaskedSites sites = Sites(1, _ => 20, "site");
        Assert.Contains("5 people", Assert.Throws<QueryRefusedException>(() => sites.Ask("place in (0, 40, 80)")).Message);
    }

    [Fact]
    public void The_rows_of_a_person_who_has_left_the_table_count_as_one()
    {
        using MaskedSites sites = Sites(1, _ => 20);
        Assert.True(sites.Trains(null));
        sites.WithPeople(site => Lines(site, 1, person => person == 0 ? 0 : 20));
        using SiteRun part = sites.ReviewTraining();
        Assert.Equal((35, 700, 81), (part.Data!.People.All, part.Data.Lines.Length, part.Options.Rules.Metrics.CellMin));
    }

    [Fact]
    public void Curves_knots_and_scores_are_no_finer_with_repeated_rows()
    {
        using MaskedSites once = Sites(5, _ => 1), repeated = Sites(5, _ => 6);
        double[] Steps(MaskedSites sites) =>
            [.. Result(sites, Survival("kaplan-meier", "died) ~ 1")).Curves![0].Points.Select(point => point.Time)];
        Assert.Equal(Steps(once), Steps(repeated));
        Assert.Contains("Boundary.knots = c(4, 115)", Result(repeated, Glm("ns(place, df = 2)")).Method);
        const string Validated = "analysis { kind = glm, family = binomial, formula = \"died ~ age\" }, validation.folds = 2";
        IReadOnlyList<RocPoint> roc = Result(repeated, Validated).Validation![0].Roc!;
        Assert.InRange(roc.Count, 2, 1 + (120 / 5));
    }

    [Fact]
    public void A_leaf_needs_more_rows_than_four_people_have()
    {
        using MaskedSites sites = Sites(5, _ => 6);
        AnalysisResult trees = Result(sites, "data.columns = [age], model { kind = trees, trees.count = 1 }");
        Assert.Contains("Each leaf has at least 25 rows", trees.Method);
    }

    private static AnalysisResult Result(MaskedSites sites, string analysis) => sites.Ask(null, analysis).Analyses[0];

    private static string Describe(string column, string more = "") =>
        $"analysis {{ kind = describe, columns = [{column}]\n{more} }}";

    private static string Glm(string terms) => $"analysis {{ kind = glm, family = gaussian, formula = \"days ~ {terms}\" }}";

    private static string Survival(string kind, string rest) => $"analysis {{ kind = {kind}, formula = \"Surv(days, {rest}\" }}";

    private static MaskedSites Sites(int few, Func<int, int> visits, string scope = "all-sites") =>
        new MaskedSites(scope).WithPeople(site => Lines(site, few, visits));

    private static IEnumerable<string> Lines(int site, int few, Func<int, int> visits)
    {
        var random = new Random(site);
        string Row(int person) => $"p{person},{person},{random.Next(40, 90)},{random.Next(1, 900)},{random.Next(2)},"
            + (person % 2 == 0 ? "drug," : "control,")
            + (person < few ? "rare,1," : $"{(person % 3 == 0 ? "early" : "late")},0,{random.Next(50, 99)}");
        return Enumerable.Range(40 * (2 - site), 40).SelectMany(person => Enumerable.Repeat(Row(person), visits(person)))
            .Prepend("person,place,age,days,died,arm,stage,flag,weight");
    }
}

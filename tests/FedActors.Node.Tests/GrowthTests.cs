using Contracts;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Payloads;
using FedActors.Core.Strategies;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Data.Names;
using FedActors.Data.Schemas;
using FedActors.Federation.Tabular;
using FedActors.Federation.Tasks;
using FedActors.Sites.Exit;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>What a late site offers, what the seed node accepts, and what the growth leaves unchanged.</summary>
public sealed class GrowthTests : IDisposable
{
    private const string Masked = "aggregation.encryption = secagg, training.clip-norm = 10";
    private const string Listed = "data.schema = { label = defect, classes = [crack, dent] }";

    private static readonly Schema First = SchemaJson.Read("""
        { "label": "defect", "classes": ["crack", "dent"], "columns": [
          { "name": "line", "kind": "category", "values": ["north", "press"], "missing": "press" },
          { "name": "width", "kind": "number", "mean": 50, "deviation": 30, "missing": 50 } ] }
        """, "test");

    private static readonly AddedWord[] Added = [new("south", 7, "line"), new("warp", 7)];

    private readonly TemporaryDirectory _directory = new();
    private readonly SiteLog _log = new(Stream.Null);

    public void Dispose()
    {
        _log.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData(5, "", "", "warp south")]
    [InlineData(5, "", "data.csv.categorical = []", "warp")]
    [InlineData(4, "", "", "")]
    [InlineData(9, "", "node.policy.cell-min = 10", "")]
    [InlineData(9, "", "node.policy { runs = [parts], metrics = [examples] }", "")]
    [InlineData(9, Masked, "", "")]
    [InlineData(9, "", "node.policy { runs = [parts], metrics = [examples, columns], encryption-required = true }", "")]
    [InlineData(9, Masked, "node.policy.permissions = [new-categories]", "warp south")]
    public void A_site_offers_only_the_words_that_its_threshold_and_policy_allow(int rows, string run, string site, string words)
    {
        using SiteRun part = Review("south,warp", rows, run, site);
        Assert.Equal(words, string.Join(' ', Offer(part).NewWords.Select(word => word.Word)));
    }

    [Theory]
    [InlineData("south,warp", "", "", "warp south")]
    [InlineData("PRESS,Dent", "", "", "")]
    [InlineData("south,dent", "model.kind = logistic", "", "south")]
    [InlineData("press,warp", Listed + ", data.open-classes = true", "", "warp")]
    [InlineData("press,crank", "", "data.csv.categories = [{ column = defect, values = [crack, dent, crank] }]", "crank")]
    [InlineData("press,crak", "", "data.csv.spellings { crak = crack }", "")]
    public void The_model_gains_the_words_that_are_new(string row, string run, string site, string words)
    {
        using SiteRun part = Review(row, 9, run, site);
        GrowthVerdict verdict = Decide(run, Offer(part));
        Assert.Equal((words, null), (string.Join(' ', verdict.Accepted.Select(word => word.Word)), verdict.Explain()));
    }

    [Theory]
    [InlineData("press,crak", "", "Is the class \"crak\" a misspelling of \"crack\"?")]
    [InlineData("pres,warp", "", "Is the category \"pres\" of \"line\" a misspelling of \"press\"?")]
    [InlineData("press,crak", Masked, "the site maps them with data.csv.spellings")]
    [InlineData("press,warp", Masked, "`node.policy.permissions = [new-categories]`")]
    [InlineData(
        "south,warp", "model.kind = logistic", "two classes. To train again with that site: `fedactors resume --run parts")]
    [InlineData("south,dent", "training.automatic = false", "only in automatic training")]
    [InlineData("press,warp", Listed, "data.schema lists the run's classes")]
    public void A_refusal_gives_its_reason_and_the_fix(string row, string run, string text)
    {
        using SiteRun part = Review(row, 9, run);
        GrowthVerdict verdict = Decide(run, Offer(part));
        Assert.Empty(verdict.Accepted);
        Assert.Contains(text, verdict.Explain(), StringComparison.Ordinal);
        Assert.All(row.Split(','), word => Assert.DoesNotContain(word, verdict.Refusal!.Describe(), StringComparison.Ordinal));
    }

    [Fact]
    public void A_site_that_has_approved_a_list_of_classes_adds_none()
    {
        const string Open = Listed + ", data.open-classes = true";
        var offer = new WordOffer([new NewWord("warp")]) { HasApprovedClasses = true };
        Assert.Contains("approved", Decide(Open, offer).Explain(), StringComparison.Ordinal);
    }

    [Fact]
    public void Too_many_or_malformed_words_add_nothing()
    {
        NewWord[] many = [.. Enumerable.Range(0, 101).Select(number => new NewWord($"kind {number}"))];
        Assert.Equal(100, Decide("", new(many[1..])).Accepted.Count);
        NewWord[][] bad =
            [many, [new(new string('w', 201))], [new("a\nb")], [new(" ")], [new("a", "width")], [new("a", "b")], [null!]];
        Assert.All(bad, words => Assert.True(Decide("", new(words)) is { Accepted: [], Refusal: not null }));
    }

    [Theory]
    [InlineData("surgey", "surgery", true)]
    [InlineData("pos", "positive", true)]
    [InlineData("rsut", "rust", true)]
    [InlineData("ward c", "ward b", false)]
    [InlineData("W7", "W3", false)]
    [InlineData("west", "east", false)]
    [InlineData("cat", "car", false)]
    public void Slips_are_told_from_other_words(string word, string known, bool isMisspelt) =>
        Assert.Equal(isMisspelt, Wording.IsMisspelt(word, known));

    [Theory]
    [InlineData("south,dent", "")]
    [InlineData("south,warp", "")]
    [InlineData("south,dent", "data.csv.missing-values = drop")]
    public void No_row_moves_between_training_validation_and_testing(string rare, string site)
    {
        using SiteRun part = Review(rare, 4, "", site);
        float[][] Split(AddedWord[]? added)
        {
            SiteExamples examples = Load(part, added, "softmax").Inputs!.Examples;
            var split = ValidationSplit.Of(examples.Train[0], groups: null, isInTimeOrder: false, peopleMin: 5);
            return [.. new[] { examples.Train[0].Subset(split.Train), examples.Train[0].Subset(split.HeldOut), examples.Test }
                .Select(rows => rows.Features.ToArray().Chunk(rows.FeatureCount).Select(row => row[^1]).ToArray())];
        }

        Assert.All(Split(null), Assert.NotEmpty);
        Assert.Equal(Split(null), Split(Added));
    }

    [Theory]
    [InlineData("softmax")]
    [InlineData("mlp")]
    public void A_widened_model_predicts_as_before(string kind)
    {
        using SiteRun part = Review("south,dent", 60, "");
        FederatedTask narrow =
            Load(part, null, kind), withCategory = Load(part, Added[..1], kind), withBoth = Load(part, Added, kind);
        int[] sources = SchemaGrowth.MapFeatures(First, First.Append(Added));
        var random = new Random(1);
        for (int trial = 0; trial < 20; trial++)
        {
            var model = new ModelVector(
                narrow.Shape, [.. Enumerable.Range(0, narrow.Shape.Dimension).Select(_ => random.NextSingle() - 0.5f)]);
            (double Loss, double? Accuracy) Evaluate(FederatedTask task)
            {
                var found =
                    task.FitOf(default)!.Evaluate(new ModelWidening(narrow.Shape, task.Shape, sources).WidenModel(model).Memory);
                return (found.Loss, found.Accuracy);
            }

            Assert.Equal(Evaluate(narrow).Loss, Evaluate(withCategory).Loss, tolerance: 1e-5);
            Assert.Equal(Evaluate(narrow).Accuracy, Evaluate(withBoth).Accuracy);
        }
    }

    [Fact]
    public void The_optimisers_vectors_follow_their_weights()
    {
        ModelShape narrow = ModelShape.Of([("w", [2, 2]), ("b", [2])]), wide = ModelShape.Of([("w", [3, 3]), ("b", [3])]);
        var adam = new AveragedAdam(isAdaptive: false);
        var lead = new ModelVector(SharedLayout.ServerOf(narrow.Dimension, adam)!, [1, 2, 3, 4, 5, 7]);
        Assert.Equal(
            [1, 1, 2, 3, 3, 4, 2, 2, 3, 5, 7, 6],
            new ModelWidening(narrow, wide, [0, 0, 1]).WidenServerVectors(lead, adam).Values.ToArray());
    }

    private static FederationOptions ReadRun(string settings) => TabularSettings.Reader.ReadText($$"""
        name = parts, training.automatic = true, model.kind = softmax
        run { cohort = 4, uploads-min = 3 }
        data { source = declared, label = defect, test-share = 0.2 }
        {{settings}}
        """, "run.conf");

    private static WordOffer Offer(SiteRun part) => NewWords.Limit(NewWords.Find(First, part), part);

    private static GrowthVerdict Decide(string settings, WordOffer offer)
    {
        FederationOptions run = ReadRun(settings);
        return new GrowthRules(run with { Data = run.Data with { AgreedSchema = First } }, First, last: null)
            .Decide("island", offer);
    }

    private static FederatedTask Load(SiteRun part, AddedWord[]? added, string kind)
    {
        var brief = new RunBrief("parts", RunStage.Train)
        {
            Schema = First.Append(added), Added = added, Model = ModelTerms.Of(ReadRun($"model.kind = {kind}").Model),
        };
        return FederatedTask.Create(LocalSchema.ForTraining(brief, part, NullLogger.Instance).Federation);
    }

    /// <summary>Reviews a run at a site with 200 usual rows, before which come some with the given line and defect.</summary>
    private SiteRun Review(string unusual, int rows, string run, string settings = "")
    {
        var random = new Random(3);
        string[] usual = ["north,crack", "press,dent", "press,crack", "north,dent"];
        File.WriteAllLines(_directory["rows.csv"], Enumerable.Repeat(unusual, rows).Concat(random.GetItems(usual, 200))
            .Select(row => $"{row},{random.Next(100)}.{random.Next(1000, 9999)}").Prepend("line,defect,width"));
        File.WriteAllText(_directory["node.conf"], $$"""
            node { seeds = ["https://localhost:1"], state = state }
            data { source = csv, csv { file = rows.csv, categorical = [line] } }
            {{settings}}
            """);
        NodeOptions options = NodeProgram.Read(_directory["node.conf"], []);
        var site = new SiteContext(options, "plants", _log, new SiteLedgers(NullLogger.Instance), HasTrainer: false);
        SiteRun part = new RunReview(site, "", NullLogger.Instance).Examine("parts", RunDescription.Of(ReadRun(run)), true);
        Assert.True(part.IsAccepted, part.Refusal?.ForSite);
        return part;
    }
}

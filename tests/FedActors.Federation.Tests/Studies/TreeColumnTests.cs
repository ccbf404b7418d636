using System.Text.Json;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Core;
using FedActors.Core.Identity;
using FedActors.Reports.Tabular.Studies;

namespace FedActors.Federation.Tests.Studies;

/// <summary>Which columns boosted trees use, and what the sites receive.</summary>
public sealed class TreeColumnTests
{
    private const string Trees = "model { kind = trees, trees { count = 3, depth = 3, min-rows = 5 } }\n",
        Label = "data.label = y\n";

    [Fact]
    public void The_model_does_not_depend_on_a_sites_column_order_or_spelling()
    {
        string[] colours = ["amber", "blue", "cyan", "dun", "ecru"];
        string Cells(int row) => $"{Y(row)},{row % 17},{colours[row % 5]}";
        string pooled = StudyTrial.Table("y,x,colour", 300, Cells);
        string odd =
            StudyTrial.Table("Colour,X,y", 100, row => $"{(row % 5 == 3 ? "DUN" : colours[row % 5])},{row % 17},{Y(row)}");
        string Part(int first) =>
            StudyTrial.Table("y,x,colour", 100, row => Cells(first + row).Replace("dun", first == 100 ? "DUN" : "dun"));

        string Plain(int first) => StudyTrial.Table("y,x,colour", 100, row => Cells(first + row));

        // Many of these rows are identical, so each site holds out rows by their positions in its own table.
        const string AllRows = Trees + Label + "data.test-share = 0\n";
        Assert.Equal(DigestOf(new StudyTrial(AllRows, [pooled])), DigestOf(new StudyTrial(AllRows, [odd, Part(100), Part(200)])));
        Assert.Equal(DigestOf(new StudyTrial(Trees + Label, [Plain(0), Plain(100), Plain(200)])),
            DigestOf(new StudyTrial(Trees + Label, [odd, Part(100), Part(200)])));
    }

    [Fact]
    public void Only_an_analysis_warns_that_an_empty_cell_among_ticks_counts_as_no()
    {
        string table = StudyTrial.Table("y,x,insured", 200, row => $"{row % 2},{row * 7 % 211},{(row % 3 == 0 ? "Y" : "")}");
        bool Warns(string run) => new StudyTrial(run, [table, table]).Study.Notes?.Any(note => note.Contains("ticks")) == true;

        Assert.Equal((true, false), (Warns(StudyTrial.Glm("x ~ insured")), Warns(Trees + Label)));
    }

    [Fact]
    public void Identifiers_and_columns_that_a_site_lacks_are_skipped_by_name_and_missing_values_stay()
    {
        string Table(string extra) => StudyTrial.Table($"y,x,customer_id,same,blank,{extra}", 1500, row =>
            $"{Y(row)},{(row % 9 == 0 ? "" : row % 17)},K{extra}{row * 7},1,,{row % 3}");

        var trial = new StudyTrial(Trees + Label, [Table("north"), Table("south")]);

        Assert.Equal(["y", "x", "same"], trial.Study.Columns.Select(column => column.Name));
        Assert.All(["customer_id", "blank", "north", "south"],
            name => Assert.Contains(trial.Study.Notes!, note => note.Contains($"\"{name}\"")));
        Assert.Equal(3000, trial.Run().Participants.Analysed);
    }

    [Fact]
    public void A_level_that_no_site_may_name_counts_as_missing_unless_the_run_declares_it()
    {
        string Table(string rare) =>
            StudyTrial.Table("y,x,home", 200, row => $"{Y(row)},{row % 17},{(row < 3 ? rare : row % 2 == 0 ? "owns" : "rents")}");
        const string Declared = "model.trees.levels.home = [boat, owns, rents]";

        StudyResult result = new StudyTrial(Trees + Label, [Table("boat")], cellMin: 5, isMasked: true).Run();

        Assert.Equal(DigestOf(new StudyTrial(Trees + Label, [Table("")])), TreeModelFile.Of(result)!.Digest);
        Assert.Contains(StudyWarnings.ListRemarks(result.Study, result.Participants),
            remark => remark.Contains("model.trees.levels { \"home\""));
        Assert.Null(new StudyTrial(Trees + Label + Declared, [Table("boat")], cellMin: 5, isMasked: true).Run()
            .Participants.WithRareLevels);
    }

    [Fact]
    public void The_sites_settings_decide_the_label_and_the_test_share_that_the_run_leaves_open()
    {
        string table = StudyTrial.Table("y,x,z", 300, row => $"{row % 17 * 1.5},{row % 17},{row % 23}");
        StudyTrial Trial(string settings, params string[] labels) => new(Trees + settings, [table, table], atSite: (site, csv) =>
            csv with { TestShare = 0.3, Table = csv.Table with { Label = labels[site], IsRegression = true } });

        Assert.Equal(
            DigestOf(new StudyTrial(Trees + Label + "data { regression = true, test-share = 0.3 }", [table, table])),
                DigestOf(Trial("", "y", "y")));
        Assert.Contains("\"z\" as a number at b", Assert.Throws<AgreementException>(() => Trial("", "y", "z")).Message);

        // A site's own label is an outcome, so it must not predict another column.
        Assert.Equal(["z", "x"],
            Trial("data { label = z, regression = true }", "y", "y").Study.Columns.Select(column => column.Name));
    }

    [Fact]
    public void Models_that_sites_score_have_no_covers_and_gains()
    {
        string table = StudyTrial.Table("y,x,z", 600, row => $"{Y(row)},{row % 17},{row % 101}");
        var trial = new StudyTrial(Trees + Label + "validation.folds = 2", [table]);

        StudyResult result = trial.Run();

        Tree[][] sent =
            [.. trial.Queries.SelectMany(Models).Distinct().Select(text => TreeCodec.Decode(Convert.FromBase64String(text)))];
        Assert.Equal(3, sent.Length);
        Assert.DoesNotContain(sent.SelectMany(trees => trees).SelectMany(tree => tree.Nodes),
            node => node.Cover != 0 || node.Gain != 0);
        Assert.Equal(["hold-out validation", "2-fold cross-validation"],
            result.Analyses[0].Validation!.Select(each => each.Scheme));
        Assert.All(result.Analyses[0].Validation!, each => Assert.True(each.All.Auc!.Estimate > 0.8 && each.Roc is not null));
    }

    private static string Y(int row) => (row % 17) + (3 * (row % 5 % 2)) + (row * row % 7) > 12 ? "yes" : "no";

    private static Sha256Digest DigestOf(StudyTrial trial) => TreeModelFile.Of(trial.Run())!.Digest;

    private static IEnumerable<string> Models(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray().SelectMany(Models),
        JsonValueKind.Object =>
            json.EnumerateObject().SelectMany(each => each.Name == "trees" ? [each.Value.GetString()!] : Models(each.Value)),
        _ => [],
    };
}

using System.Text.Json;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Tests;

/// <summary>Compares boosted trees with XGBoost's stored results for the public tables.</summary>
public sealed class BoostingReferenceTests
{
    [Theory]
    [InlineData("heart")]
    [InlineData("spam")]
    [InlineData("diamonds")]
    [InlineData("satellite")]
    public void Test_scores_match_pooled_XGBoost(string name)
    {
        JsonElement set = JsonElement.Parse(File.ReadAllText($"{Cohort.ReferenceFolder}/trees.json")).GetProperty("sets").GetProperty(name);
        JsonElement expected = set.TryGetProperty("xgboost_categories", out JsonElement native) ? native : set.GetProperty("xgboost_one_hot");
        bool isRegression = expected.TryGetProperty("rmse", out JsonElement rmse);
        (BoostTable table, ISiteData[] sites, int[] test) = Read(name, set.GetProperty("recipe").GetProperty("label").GetString()!, isRegression);

        TreeModel model = table.Train(new TreeOptions("y", isRegression), sites: sites).Model;

        (double Label, float[] Margins)[] rows = [.. test.Select(row =>
            (table.Values[^1][row], Enumerable.Range(0, model.Outputs).Select(output => BoostTable.Margin(model, table.Row(row), output)).ToArray()))];
        if (isRegression)
        {
            Assert.Equal(1, Math.Sqrt(rows.Average(row => Math.Pow(row.Label - row.Margins[0], 2))) / rmse.GetDouble(), 0.01);
        }
        else if (model.Outputs > 1)
        {
            Assert.Equal(expected.GetProperty("accuracy").GetDouble(), rows.Average(row => row.Margins[(int)row.Label] == row.Margins.Max() ? 1 : 0), 0.005);
        }
        else
        {
            double auc = rows.Where(row => row.Label == 1).Average(positive => rows.Where(row => row.Label == 0)
                .Average(negative => (Math.Sign(positive.Margins[0] - negative.Margins[0]) + 1) / 2.0));
            Assert.Equal(expected.GetProperty("auc").GetDouble(), auc, 0.003);
            Assert.Equal(expected.GetProperty("accuracy").GetDouble(), rows.Average(row => row.Margins[0] > 0 == (row.Label == 1) ? 1 : 0), 0.005);
        }
    }

    private static (BoostTable Table, ISiteData[] Sites, int[] Test) Read(string name, string label, bool isRegression)
    {
        List<Dictionary<string, string>> rows = Cohort.Read($"{name}.csv");
        var whole = Cohort.Of(rows, new AnalysisNeeds("", []) { Categorical = isRegression ? [] : [label] }, (_, _) => "all");
        StudyColumn[] columns =
        [
            .. whole.Study.Columns.Where(column => column.Name != label && column.Name is not ("site" or "set" or "fold" or "flamby_set")),
            whole.Study.Column(label),
        ];
        var table = new BoostTable(
            [.. columns[..^1].Select(column => column with { Name = $"x {column.Name}" }), columns[^1] with { Name = "y" }],
            [.. columns.Select(column => whole.Sites[0][column.Name].ToArray())]);
        ILookup<bool, int> isTest = Enumerable.Range(0, rows.Count).ToLookup(row => rows[row]["set"] == "test");
        return (table, [.. isTest[false].GroupBy(row => rows[row]["site"]).Select(site => table.Site(site))], [.. isTest[true]]);
    }
}

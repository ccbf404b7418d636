using System.Text.Json;
using FedActors.Cli.Commands;
using FedActors.Learning.Predictions;
using FedActors.Network.Identity;

namespace FedActors.Cli.Tests;

public sealed class PredictCommandTests : IDisposable
{
    private const string PrivateBounds = "person-privacy { epsilon = 100, bounds { x = [-10, 10], y = [0, 20] } }";

    private const string Schema = """
        {"label":"ill","classes":["no","yes"],"columns":[{"name":"crp","kind":"number","mean":5,"deviation":2,"missing":5},{"name":"ward","kind":"category","values":["a","b"]}]}
        """;

    private readonly WorkDirectory _directory = new();

    public PredictCommandTests()
    {
        File.WriteAllText(_directory["train.csv"], "crp,ward,ill\n" + string.Concat(Enumerable.Range(0, 60).Select(row => $"{(row % 2 * 6) + (row % 5 * 0.5)},{"ab"[row % 3 / 2]},{(row % 2 == 0 ? "no" : "yes")}\n")));
        File.WriteAllText(_directory["run.conf"], """
            name = ward, run { rounds = 3, cohort = 1 }, data { source = csv, centres = 1, csv { file = train.csv, label = ill } }
            data.csv.confirmed-copies = true
            """);
        File.WriteAllText(_directory["schema.json"], Schema);
        File.WriteAllText(_directory["new.csv"], "id;Ward;CRP;ill\n=1+1;a;7,5;yes\n-5;B;0,5;no\nc;;7,5;yes\n");
        Assert.Equal(0, CliProcess.Run(_directory.Path, "run", "run.conf", "--out", "out").Code);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_table_gets_a_row_of_predictions_for_each_of_its_rows()
    {
        CliOutcome outcome = Predict("--to", "p.csv", "--keep", "id");

        Assert.Equal((0, ""), (outcome.Code, outcome.Errors));
        string[] lines = File.ReadAllLines(_directory["p.csv"]);
        Assert.Equal("id,prediction,P(no),P(yes),problem", lines[0]);
        Assert.StartsWith("'=1+1,yes,0.", lines[1], StringComparison.Ordinal);
        Assert.StartsWith("-5,no,0.", lines[2], StringComparison.Ordinal);
        Assert.StartsWith("c,yes,0.", lines[3], StringComparison.Ordinal);
        Assert.Contains("1 missing value filled from the model's schema: ward 1", outcome.Output, StringComparison.Ordinal);
        Assert.Contains("on 3 rows with a known label: accuracy 100.0 %", outcome.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--interval", "80")]
    [InlineData("--chart", "chart.html")]
    public void Only_a_forecast_has_intervals_and_a_chart(string option, string value)
    {
        CliOutcome refused = Predict(option, value);

        Assert.Equal((2, ""), (refused.Code, refused.Output));
        Assert.Contains("it is not a forecast. To train one, set", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cut_off_changes_the_predictions_and_their_scores()
    {
        CliOutcome outcome = Predict("--cut-off", "No=1e-30"), refused = Predict("--cut-off", "yes=5");

        Assert.Equal(3, outcome.Output.Split('\n').Count(line => line.StartsWith("no,", StringComparison.Ordinal)));
        Assert.Contains("it finds 1 of 1 known cases", outcome.Errors, StringComparison.Ordinal);
        Assert.Contains("accuracy 33.3 %", outcome.Errors, StringComparison.Ordinal);
        Assert.Contains("a probability from 0 to 1", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_Cox_model_with_a_common_baseline_gives_the_survival_up_to_a_time()
    {
        File.WriteAllText(_directory["times.csv"], "site,crp,days,died\na,0,1,1\nb,1,1,1\na,0,2,1\nb,1,2,1\na,,3,0\n");
        File.WriteAllText(_directory["cox.conf"], """
            data.csv { file = times.csv, key = site }
            analysis { kind = cox, formula = "Surv(days, died) ~ crp", ties = breslow, baseline = common, grid = 1 }
            """);
        Assert.Equal(0, CliProcess.Run(_directory.Path, "run", "cox.conf", "--out", "cox").Code);
        CliOutcome At(string time) =>
            CliProcess.Run(_directory.Path, "predict", "--model", "cox/model.safetensors", "--data", "times.csv", "--time", time);

        string[] lines = At("1").Output.Split('\n');

        Assert.Equal(("prediction,hazardRatio,S(1),problem", ",,,crp is missing"), (lines[0], lines[5]));
        Assert.StartsWith("0,1,0.60653065971", lines[1], StringComparison.Ordinal);
        Assert.Contains("expected a number from 0 to 2", At("3").Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void What_the_run_took_for_missing_is_missing_unless_somebody_says_otherwise()
    {
        Assert.Equal(0, CliProcess.Run(_directory.Path, "run", "run.conf", "--out", "gaps", "--set", "name=gaps", "--set", "data.csv.missing=[\"-999\"]").Code);
        File.WriteAllText(_directory["new.csv"], "ward,crp\na,-999\na,\n");
        string[] Answers(params string[] more) => CliProcess.Run(_directory.Path, ["predict", "--model", "gaps/model.safetensors", "--data", "new.csv", .. more]).Output.Split('\n');
        string[] known = Answers(), other = Answers("--set", "data.csv.missing=[\"-1\"]");

        Assert.Equal(known[2], known[1]);
        Assert.NotEqual(other[2], other[1]);
    }

    [Theory]
    [InlineData("analysis { kind = glm, family = gaussian, formula = \"y ~ x\" }")]
    [InlineData("analysis { kind = glm, family = gaussian, formula = \"y ~ x\" }\n" + PrivateBounds)]
    [InlineData("model.kind = linear, data { label = y, regression = true }\n" + PrivateBounds)]
    public void The_model_of_every_study_knows_the_sites_markers_for_missing_values(string method)
    {
        static string WriteRow(int row) => $"s{row % 3},{(row % 40 == 0 ? -999 : row % 11)},{(row % 11) + (row % 7)}.{row}";
        File.WriteAllLines(_directory["coded.csv"], ["site,x,y", .. Enumerable.Range(0, 900).Select(WriteRow)]);
        File.WriteAllText(_directory["coded.conf"], $"data.csv {{ file = coded.csv, key = site, missing = [-999] }}\n{method}");
        File.WriteAllText(_directory["new.csv"], "x,y\n-999,1\n,1\n3,1\n");

        CliOutcome run = CliProcess.Run(_directory.Path, "run", "coded.conf", "--out", "coded");
        string[] lines = CliProcess.Run(_directory.Path, "predict", "--model", "coded/model.safetensors", "--data", "new.csv")
            .Output.Split('\n');

        Assert.True(run.Code == 0, run.Errors);
        Assert.Equal(lines[2], lines[1]);
        Assert.NotEqual(lines[3], lines[1]);
    }

    [Fact]
    public void A_schema_from_elsewhere_goes_before_that_of_the_model()
    {
        CliOutcome outcome = Predict("--schema", "schema.json", "--keep", "id", "--decimal-comma");

        string[] lines = outcome.Output.Split('\n');
        Assert.StartsWith("-5;no;0,", lines[2], StringComparison.Ordinal);
        Assert.Equal("c;;;;ward is missing", lines[3]);
    }

    [Fact]
    public void Programs_get_one_json_object()
    {
        using JsonDocument answer = JsonDocument.Parse(Predict("--json").Output);

        JsonElement root = answer.RootElement;
        Assert.Equal(("ward", 3, 0), (root.GetProperty("run").GetString(), root.GetProperty("rows").GetInt32(), root.GetProperty("unscored").GetInt32()));
        Assert.Equal("yes", root.GetProperty("predictions")[0].GetProperty("prediction").GetString());
        Assert.Equal(1, root.GetProperty("metrics").GetProperty("accuracy").GetDouble());
    }

    [Fact]
    public void A_model_is_written_with_its_schema_and_as_an_onnx_file()
    {
        Assert.Equal(0, CliProcess.Run(_directory.Path, "model", "export", "--model", "out/model.safetensors", "--schema", "schema.json", "--to", "whole.safetensors").Code);
        CliOutcome show = CliProcess.Run(_directory.Path, "model", "show", "whole.safetensors"), onnx = CliProcess.Run(_directory.Path, "model", "export", "--model", "whole.safetensors", "--to", "m.onnx");

        Assert.Contains("predicts ill: no, yes", show.Output, StringComparison.Ordinal);
        Assert.Contains("crp: number, mean 5, standard deviation 2; missing values count as 5", show.Output, StringComparison.Ordinal);
        Assert.Equal(0, onnx.Code);
        Assert.True(new FileInfo(_directory["m.onnx"]).Length > 1000);
    }

    [Fact]
    public void What_is_missing_is_named_and_leaves_no_file()
    {
        File.WriteAllText(_directory["other.csv"], "id;ward\n1;a\n");
        CliOutcome outcome = CliProcess.Run(_directory.Path, "predict", "--model", "out/model.safetensors", "--data", "other.csv", "--to", "p.csv");

        Assert.Equal(3, outcome.Code);
        Assert.Contains("there is no column \"crp\"", outcome.Errors, StringComparison.Ordinal);
        Assert.False(File.Exists(_directory["p.csv"]));
    }

    [Fact]
    public void Predict_fails_if_it_scores_no_row_and_still_says_why_for_each()
    {
        File.WriteAllText(_directory["new.csv"], "id;ward;crp\n1;;\n2;a;high\n3;;NA\n");
        CliOutcome table = Predict("--to", "p.csv"), json = Predict("--json");

        Assert.Equal((3, 3), (table.Code, json.Code));
        Assert.Contains("no row could be scored", table.Errors, StringComparison.Ordinal);
        Assert.EndsWith("the row has no value in any column that the model uses", File.ReadAllLines(_directory["p.csv"])[1], StringComparison.Ordinal);
        Assert.Equal(3, JsonDocument.Parse(json.Output).RootElement.GetProperty("unscored").GetInt32());
    }

    [Fact]
    public void Data_show_escapes_a_line_break_in_the_lines_to_paste()
    {
        File.WriteAllText(_directory["north.csv"], "\"Weight\n(kg)\",ill\n70.5,no\n81,yes\n64,no\n");

        Assert.Contains("name = \"Weight\\n(kg)\"", CliProcess.Run(_directory.Path, "data", "show", "north.csv", "--label", "ill").Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Words_that_the_model_does_not_know_are_warned_of_until_somebody_maps_them()
    {
        File.WriteAllText(_directory["new.csv"], "id;ward;crp\n1;north;7,5\n2;south;0,5\n");
        CliOutcome strange = Predict("--to", "p.csv"), mapped = Predict("--to", "p.csv", "--set", "data.csv.spellings={\"ward\"={\"north\"=\"a\", \"south\"=\"b\"}}");

        Assert.Equal((0, 0, ""), (strange.Code, mapped.Code, mapped.Errors));
        Assert.StartsWith("warning: the model recognises none of the values of ward in this file", strange.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Data_show_names_a_misspelt_label_and_nothing_else()
    {
        File.WriteAllText(_directory["north.csv"], "patient_id,age,ill\n" + string.Concat(Enumerable.Range(0, 60).Select(row => $"{1000 + row},{30 + (row * 7 % 40)},{(row % 2 == 0 ? "no" : "yes")}\n")));
        CliOutcome wrong = CliProcess.Run(_directory.Path, "data", "show", "north.csv", "--label", "il"), right = CliProcess.Run(_directory.Path, "data", "show", "north.csv", "--label", "ill");

        Assert.Equal((3, ""), (wrong.Code, wrong.Output));
        Assert.Contains("Did you mean \"ill\"?", wrong.Errors, StringComparison.Ordinal);
        Assert.Matches("patient_id +skipped", right.Output);
        Assert.DoesNotContain("are read as numbers", right.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_goes_on_from_a_model_whose_file_only_seeds_need()
    {
        File.WriteAllText(_directory["next.conf"], "name = next, data.source = declared, model.from = out/model.safetensors");

        Assert.True(SeedSettings.StandsAlone(_directory["next.conf"], PeerRole.Node));
        Assert.False(SeedSettings.StandsAlone(_directory["next.conf"], PeerRole.Seed));
        CliOutcome run = CliProcess.Run(_directory.Path, "run", "run.conf", "--out", "next", "--set", "model.from=out/model.safetensors", "--set", "run.rounds=1", "--set", "training.learning-rate=1e-30");
        Assert.Equal(0, run.Code);
        Assert.Equal(Digest("out/model.safetensors"), Digest("next/model.safetensors"));
    }

    private string Digest(string model) => $"{TrainedModel.Open(_directory[model]).Digest}";

    private CliOutcome Predict(params string[] more) =>
        CliProcess.Run(_directory.Path, ["predict", "--model", "out/model.safetensors", "--data", "new.csv", .. more]);
}

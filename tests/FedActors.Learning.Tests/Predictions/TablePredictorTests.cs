using FedActors.Core;
using FedActors.Core.Metrics;
using FedActors.Core.Vectors;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tables;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Predictions;

public sealed class TablePredictorTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Columns_are_found_by_name_in_any_order_and_spelling()
    {
        Prediction[] plain = [.. Predict("id,temp,ward\n1,38.5,a\n2,36.5,b\n", out _)];
        Prediction[] other = [.. Predict("WARD;extra; Temp ;id\nA;x;38,5;1\nb;y;36,5;2\n", out _)];

        Assert.Equal(plain.SelectMany(row => row.Scores), other.SelectMany(row => row.Scores));
        Assert.Equal([1, 0], plain.Select(row => row.Class));
        Assert.Equal(1 / (1 + Math.Exp(-(1.5 + 0.25))), plain[0].Scores[1], 1e-6);
    }

    [Fact]
    public void A_row_that_cannot_be_scored_says_why_and_leaves_the_others_in_their_places()
    {
        Prediction[] rows = [.. Predict("id,temp,ward\na,38.5,a\nb,warm,a\nc,36.5,b\nd,36.6,b\ne,37.1,b\n", out TablePredictor predictor)];

        Assert.Equal(["a", "b", "c", "d", "e"], rows.Select(row => row.Kept[0]));
        Assert.Equal([2, 3, 4, 5, 6], rows.Select(row => row.Line));
        Assert.Equal("temp: \"warm\" is not a number", rows[1].Problem);
        Assert.Equal(1, rows.Count(row => row.Problem is not null));
        Assert.Equal((5, 1), (predictor.Rows, predictor.Unscored));
    }

    [Fact]
    public void A_row_without_any_value_is_not_scored()
    {
        Prediction[] rows = [.. Predict("id,temp,ward\na,,\nb,NA,?\nc,,hall\nd,,a\ne,37,\n", out TablePredictor predictor)];

        Assert.Equal([true, true, true, false, false], rows.Select(row => row.Problem?.StartsWith("the row has no value", StringComparison.Ordinal) == true));
        Assert.StartsWith("2 missing values filled", predictor.Notes[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Missing_values_and_unknown_categories_are_filled_and_counted()
    {
        Prediction[] rows = [.. Predict("id,temp,ward\na,NA,a\nb,37,\nc,37,hall\nd,37,b\ne,37,hall\n", out TablePredictor predictor)];

        Assert.Equal(rows[3].Scores, rows[1].Scores);
        Assert.Equal(rows[3].Scores, rows[2].Scores);
        Assert.Equal(
            [
                "2 missing values filled from the model's schema: temp 1, ward 1",
                "2 values unknown to the model and treated as missing: ward \"hall\" 2. If these values are other spellings of the model's levels, map them: "
                    + "--set 'data.csv.spellings={\"ward\"={\"hall\"=...}}', replacing the dots with \"a\" or \"b\"",
            ],
            predictor.Notes);
    }

    [Theory]
    [InlineData("hall'; true '", "map them to \"a\" or \"b\" with data.csv.spellings")]
    [InlineData("Flur 3", "map them: --set 'data.csv.spellings={\"ward\"={\"Flur 3\"=...}}', replacing the dots with \"a\" or \"b\"")]
    public void An_option_to_paste_has_no_word_that_a_shell_would_run(string ward, string advice)
    {
        _ = Predict($"id,temp,ward\na,37,\"{ward}\"\nb,37,a\n", out TablePredictor predictor).Count();
        Assert.EndsWith(advice, predictor.Notes.Single());
    }

    [Fact]
    public void A_column_of_which_the_model_knows_no_value_is_told_before_any_answer()
    {
        _ = Predict("id,temp,ward\na,37,north\nb,37,south\nc,37,north\n", out TablePredictor strange);
        _ = Predict("id,temp,ward\na,37,north\nb,37,B\n", out TablePredictor known);

        Assert.Equal(
            "the model recognises none of the values of ward in this file (\"north\", \"south\") and uses \"b\" in every row: the predictions may be wrong. If the model uses other names for these values, "
                + "map them: --set 'data.csv.spellings={\"ward\"={\"north\"=..., \"south\"=...}}', replacing the dots with \"a\" or \"b\"",
            strange.Warnings.Single());
        Assert.Empty(known.Warnings.Concat(known.Questions));
    }

    [Fact]
    public void Numbers_in_another_unit_than_in_training_are_told()
    {
        _ = Predict("id,temp,ward\na,97.7,a\nb,98.6,b\nc,101.3,a\nd,99.1,b\ne,98.2,b\n", out TablePredictor predictor).Count();
        Assert.Contains("the mean of temp is 98.98 here but was ", predictor.Questions.Single());
    }

    [Fact]
    public void A_row_of_totals_gets_no_answer_and_that_is_told()
    {
        Assert.Equal(3, Predict("id,temp,ward\na,37,a\nb,38,b\nc,37,a\nTotal,112,\n", out TablePredictor predictor).Count());
        Assert.StartsWith("the last row (\"Total\") is a total and is skipped", predictor.Notes.Single());
    }

    [Fact]
    public void Answers_are_held_against_the_truth_where_the_table_has_it()
    {
        _ = Predict("id,temp,ward,fever\na,39,a,yes\nb,36,b,No\nc,39,a,no\nd,36,b,\ne,36,b,perhaps\n", out TablePredictor predictor).Count();

        ModelMetrics metrics = predictor.Metrics!;
        Assert.Equal(3, metrics.Examples);
        Assert.Equal(2 / 3.0, metrics.Accuracy);
        Assert.Equal(["no", "yes"], metrics.Classes!.Select(one => one.Name));
    }

    [Fact]
    public void More_rows_than_are_scored_at_once_keep_their_order()
    {
        string table = "id,temp,ward\n" + string.Concat(Enumerable.Range(0, 1000).Select(row => $"p{row},{36 + (row % 7 * 0.5)},a\n"));

        Prediction[] rows = [.. Predict(table, out _)];

        Assert.Equal(Enumerable.Range(0, 1000).Select(row => $"p{row}"), rows.Select(row => row.Kept[0]));
        Assert.All(rows.Index(), row => Assert.Equal(rows[row.Index % 7].Scores, row.Item.Scores));
    }

    [Fact]
    public void A_missing_column_and_numbers_of_two_readings_are_refused_with_the_fix()
    {
        var absent = Assert.Throws<MalformedInputException>(() => Predict("id,tmp,ward\n1,38.5,a\n", out _));
        Assert.Contains("there is no column \"temp\"; the file has \"id\", \"tmp\", \"ward\". Did you mean \"tmp\"?", absent.Message, StringComparison.Ordinal);

        var kept = Assert.Throws<MalformedInputException>(() => Predict("patient_id,temp,ward\n1,38.5,a\n", out _));
        Assert.EndsWith("Did you mean \"patient_id\"? If so, use --keep patient_id.", kept.Message, StringComparison.Ordinal);

        var unclear = Assert.Throws<MalformedInputException>(() => Predict("id;temp;ward\n1;38.500;a\n2;36.500;b\n", out _));
        Assert.Contains("data.csv.decimal", unclear.Message, StringComparison.Ordinal);
    }

    private IEnumerable<Prediction> Predict(string table, out TablePredictor predictor)
    {
        string path = Path.Combine(_directory.Path, $"{Guid.NewGuid():N}.csv");
        File.WriteAllText(path, table);
        var schema = new Schema
        {
            Columns =
            [
                new SchemaColumn("temp", ColumnKind.Number) { Mean = 37, FillNumber = 37 },
                new SchemaColumn("ward", ColumnKind.Category) { Categories = ["a", "b"], FillCategory = "b" },
            ],
            Label = new SchemaLabel("fever") { Classes = ["no", "yes"] },
        };
        ModelSpec spec = ModelSpec.LogisticRegression(schema.FeatureCount);
        var model = new TrainedModel(spec, new ModelVector(spec.Shape, [1, 0.25f, -0.25f, 0]), new ModelCard { Schema = schema });
        predictor = new TablePredictor(NetworkModel.Load(model), Table.Open(path, new TableOptions()), ["id"]);
        return predictor.Run();
    }
}

using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Core;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;

namespace FedActors.Analyses.Tests;

public sealed class TreeModelFileTests
{
    private static readonly TreeModelFile Small = new(
        new TreeModel(
            TreeObjective.Logistic, new("y", ["no", "yes"]), [new("day") { IsDate = true }, new("ward", ["a", "b", "c"]), new("t") { Unit = "°C" }],
            [0.5f],
            [new Tree([new(1, 0, 1) { RightLevels = [0, 2], Cover = 2 }, TreeNode.Leaf(1) with { Cover = 1 }, TreeNode.Leaf(2) with { Cover = 1 }])]),
        ["-999"]);

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_file_restores_the_model_and_is_the_same_however_rows_are_divided(int classes)
    {
        var table = BoostTable.Untidy(1, 600, classes);
        var pooled = new TreeModelFile(table.Train(table.Options).Model, []);
        ISiteData[] sites = [.. Enumerable.Range(0, table.Rows).GroupBy(row => table.Values[0][row] > 0).Select(rows => table.Site(rows))];

        byte[] bytes = new TreeModelFile(table.Train(table.Options, sites: sites).Model, []).ToBytes();

        Assert.Equal(pooled.ToBytes(), bytes);
        Assert.Equal(pooled.Model.ToJson().GetRawText(), Read(bytes)!.Model.ToJson().GetRawText());
        Assert.Equal(pooled.Digest, ModelFile.Digest(SafetensorsReader.ReadModel(bytes, "file")));
    }

    [Fact]
    public void A_file_keeps_dates_units_and_markers_for_missing_values()
    {
        TreeModelFile read = Read(Small.ToBytes())!;

        Assert.Equal(Small.Model.ToJson().GetRawText(), read.Model.ToJson().GetRawText());
        Assert.Equal(["-999"], read.MissingWords);
    }

    [Theory]
    [InlineData("nodes.value", 1, float.NaN, "non-finite")]
    [InlineData("nodes.feature", 0, 3, "the feature of a node is 3")]
    [InlineData("nodes.feature", 1, 0, "a split without children")]
    [InlineData("nodes.feature", 0, 0, "the number of categories in a split is 2")]
    [InlineData("nodes.right_level_count", 0, 1, "more values than the splits use")]
    [InlineData("nodes.missing_left", 0, 0.5f, "direction of missing values")]
    [InlineData("nodes.cover", 2, 0, "cover is not positive")]
    [InlineData("right_levels", 1, 0, "a level of a split is 0")]
    [InlineData("right_levels", 1, 3, "a level of a split is 3")]
    [InlineData("tree_sizes", 0, 5, "lists 5 nodes")]
    public void A_damaged_tensor_is_refused(string tensor, int index, float value, string problem)
    {
        ModelVector tensors = TreeTensors.Of(Small.Model);
        tensors[tensors.Shape.Find(tensor)!][index] = value;

        Assert.Contains(problem, Refusal(tensors, new(Small.Card.ToNotes()) { [TreeModelFile.Note] = "1" }));
    }

    [Fact]
    public void A_file_without_its_schema_with_another_label_or_of_a_later_format_is_refused()
    {
        ModelVector tensors = TreeTensors.Of(Small.Model);
        var threeClasses = new TreeModelFile(Small.Model with { Label = new("y", ["a", "b", "c"]) }, []);

        Assert.Contains("column schema is missing", Refusal(tensors, new() { [TreeModelFile.Note] = "1" }));
        Assert.Contains("the label needs 3", Refusal(tensors, new(threeClasses.Card.ToNotes()) { [TreeModelFile.Note] = "1" }));
        Assert.Contains("Upgrade", Refusal(tensors, new() { [TreeModelFile.Note] = "2" }));
        Assert.Null(Read(SafetensorsWriter.ToArray(tensors)));
    }

    [Fact]
    public void Any_changed_byte_gives_a_refusal_or_a_model_that_can_be_evaluated()
    {
        byte[] whole = Small.ToBytes();
        var random = new Random(1);
        for (int at = 0; at < 3 * whole.Length; at++)
        {
            byte[] bytes = [.. whole];
            bytes[at / 3] = (byte)random.Next(256);
            Exception? error = Record.Exception(() => Read(bytes)?.Model.Trees[0].Predict([1, 2, 3]));
            Assert.True(error is null or MalformedInputException, $"byte {at / 3}: {error}");
        }
    }

    private static TreeModelFile? Read(byte[] bytes) => TreeModelFile.Read(new MemoryStream(bytes), "file");

    private static string Refusal(ModelVector tensors, Dictionary<string, string> notes) =>
        Assert.Throws<MalformedInputException>(() => Read(SafetensorsWriter.ToArray(tensors, notes))).Message;
}

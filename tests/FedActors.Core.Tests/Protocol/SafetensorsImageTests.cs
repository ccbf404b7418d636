using FedActors.Core.Compression;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Protocol;

public sealed class SafetensorsImageTests
{
    private static readonly ModelShape Shape = ModelShape.Of(("z.weight", [3, 5]), ("a.bias", [7]), ("scalar", []));

    [Fact]
    public void Any_stretch_is_that_of_a_file_whose_values_can_be_hashed_on_arrival()
    {
        ModelVector model = Model();
        var image = new SafetensorsImage(Shape, ValueCode.Float32);
        var file = new byte[image.Length];
        image.CopyTo(model.Values, 0, file);

        Assert.Equal(model.Values.ToArray(), SafetensorsReader.ReadModel(new MemoryStream(file), Shape, "file").Values.ToArray());
        Assert.True(SafetensorsLayout.Read(file.AsSpan(..^(4 * Shape.Dimension)), file.Length, Shape, ValueCode.Float32).IsFlat);
        RequireAllStretches(image, model, file);
    }

    [Fact]
    public void Only_the_writers_own_file_of_that_shape_is_read_back_without_parsing()
    {
        ModelVector model = Model();
        byte[] file = SafetensorsWriter.ToArray(model);

        Assert.Equal(model.Values.ToArray(), SafetensorsWriter.ReadBack(file, Shape)!.Values.ToArray());
        Assert.Null(SafetensorsWriter.ReadBack(file.AsSpan(..^1), Shape));
        Assert.Null(SafetensorsWriter.ReadBack(file, ModelShape.Of(("z.weight", [5, 3]), ("a.bias", [7]), ("scalar", []))));
        Assert.Null(SafetensorsWriter.ReadBack(SafetensorsWriter.ToArray(model, new Dictionary<string, string> { ["a"] = "b" }), Shape));
    }

    [Fact]
    public void Half_values_read_back_as_they_were_where_they_fit()
    {
        ModelVector model = Model();
        var image = new SafetensorsImage(Shape, ValueCode.Float16);
        var file = new byte[image.Length];
        image.CopyTo(model.Values, 0, file);

        Assert.Equal(model.Values.ToArray(), SafetensorsReader.ReadModel(file, Shape, "image").Values.ToArray());
        RequireAllStretches(image, model, file);
    }

    [Fact]
    public void A_model_longer_than_a_piece_is_whole()
    {
        ModelVector model = new(ModelShape.Flat(100_003));
        for (int i = 0; i < model.Dimension; i++)
        {
            model.Values[i] = (i % 2_000) - 1_000;
        }

        var image = new SafetensorsImage(model.Shape, ValueCode.Float16);
        var file = new byte[image.Length];
        image.CopyTo(model.Values, 0, file);
        Assert.Equal(model.Values.ToArray(), SafetensorsReader.ReadModel(file, model.Shape, "image").Values.ToArray());
    }

    private static void RequireAllStretches(SafetensorsImage image, ModelVector model, byte[] file)
    {
        for (int from = 0; from <= file.Length; from++)
        {
            for (int length = 0; length <= file.Length - from; length++)
            {
                var stretch = new byte[length];
                image.CopyTo(model.Values, from, stretch);
                Assert.True(file.AsSpan(from, length).SequenceEqual(stretch), $"[{from}, {from + length}) differs");
            }
        }
    }

    private static ModelVector Model()
    {
        var model = new ModelVector(Shape);
        for (int i = 0; i < model.Dimension; i++)
        {
            model.Values[i] = (i - 9) * 0.25f;
        }

        return model;
    }
}

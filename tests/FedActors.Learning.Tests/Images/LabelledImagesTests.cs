using FedActors.Core;
using FedActors.Data.Images;
using FedActors.Data.Names;
using FedActors.Learning.Datasets;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Datasets;
using Sdcb.SimdCodecs.Jpeg;
using Sdcb.SimdCodecs.Png;

namespace FedActors.Learning.Tests.Images;

public sealed class LabelledImagesTests : IDisposable
{
    private static readonly byte[] Red = [255, 0, 0, 255], Blue = [0, 0, 255, 255];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Folders_are_classes_and_pixels_come_channel_by_channel()
    {
        Write("cat/1.png", PngWriter.Encode([.. Red, .. Blue], 2, 1));
        Write("Dog/1.png", PngWriter.Encode([.. Blue, .. Blue], 2, 1));
        Write("dog/2.png", PngWriter.Encode([.. Red, .. Red], 2, 1));
        Write("dog/3.png", PngWriter.Encode([.. Red, .. Red], 2, 1));

        LabelledImages data = Read(new ImageOptions());

        Assert.Equal(["cat", "dog"], data.Classes);
        Assert.Equal([0, 1, 1, 1], data.Train.Labels.ToArray().Order());
        Assert.Equal(new PictureShape(3, 1, 2), data.Train.Picture);
        Assert.Equal([1, 0, 0, 0, 0, 1], data.Train.Features[(6 * data.Train.Labels.IndexOf(0))..][..6].ToArray());
    }

    [Fact]
    public void Folders_for_testing_are_kept_apart()
    {
        foreach (string file in (string[])["train/cat/1.png", "train/dog/1.png", "Test/dog/2.png"])
        {
            Write(file, PngWriter.Encode(Red, 1, 1));
        }

        LabelledImages data = Read(new ImageOptions());

        Assert.Equal((2, 1), (data.Train.Count, data.Test!.Count));
        Assert.Equal([1], data.Test.Labels.ToArray());
    }

    [Fact]
    public void Clear_pixels_are_white_and_grey_ones_have_each_colour()
    {
        Write("a/clear.png", PngWriter.Encode([10, 20, 30, 0], 1, 1));
        Write("b/grey.png", PngWriter.EncodeGray8([51], 1, 1, new PngWriteOptions()));

        Assert.Equal([1, 1, 1, 0.2f, 0.2f, 0.2f], Read(new ImageOptions()).Train.Features.ToArray());
        Assert.Equal([1, 0.2f], Read(new ImageOptions { Grey = true }).Train.Features.ToArray().Select(value => MathF.Round(value, 6)));
    }

    [Fact]
    public void A_photograph_that_was_taken_with_a_turned_camera_stands_upright()
    {
        // White on the left and black on the right. After a clockwise rotation, white is on top.
        byte[] pixels = [.. Enumerable.Range(0, 16 * 32).SelectMany(i => Enumerable.Repeat((byte)(i % 32 < 16 ? 255 : 0), 3))];
        byte[] turned = [0x49, 0x49, 0x2A, 0, 8, 0, 0, 0, 1, 0, 0x12, 0x01, 3, 0, 1, 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0];
        Write("a/1.jpg", JpegEncoder.Encode(pixels, 32, 16, 3, new JpegEncodeOptions { Exif = turned }));

        LabelledImages data = Read(new ImageOptions { Grey = true });

        Assert.Equal(new PictureShape(1, 32, 16), data.Train.Picture);
        Assert.True(data.Train.Features[0] > 0.9 && data.Train.Features[15] > 0.9 && data.Train.Features[31 * 16] < 0.1);
    }

    [Fact]
    public void Pictures_of_other_sizes_are_scaled_to_a_stated_one_and_refused_without()
    {
        Write("a/1.png", PngWriter.Encode([.. Red, .. Blue, .. Red, .. Blue], 4, 1));
        Write("b/1.png", PngWriter.Encode(Red, 1, 1));

        Assert.Contains("data.pictures.size = [64, 64]", Assert.Throws<MalformedInputException>(() => Read(new ImageOptions())).Message);

        ExampleSet scaled = Read(new ImageOptions { Size = [2, 2] }).Train;
        Assert.Equal(new PictureShape(3, 2, 2), scaled.Picture);
        Assert.Equal([1, 1, 1, 1], scaled.Features[12..16].ToArray());

        // Weights 1/4, 3/4, 3/4, 1/4 over red, blue, red and what is left of the next blue.
        Assert.All(scaled.Features[..4].ToArray(), red => Assert.InRange(red, 0.4f, 0.6f));
        Assert.Equal(1, scaled.Features[0] + scaled.Features[8], tolerance: 1e-6);
    }

    [Fact]
    public void Broken_files_are_named_and_others_passed_over()
    {
        byte[] whole = PngWriter.Encode([.. Red, .. Blue], 2, 1);
        Write("a/1.png", whole);
        Write("a/2.png", whole[..^20]);
        Write("b/1.png", whole);
        Write("b/notes.txt", "a cat"u8.ToArray());
        Write("b/.DS_Store", [0]);

        LabelledImages data = Read(new ImageOptions());

        Assert.Equal(2, data.Train.Count);
        string warning = Assert.Single(data.Warnings);
        Assert.StartsWith($"{Path.Combine("a", "2.png")} cannot be read and is skipped", warning, StringComparison.Ordinal);
        Assert.Contains($"1 file is skipped because it is not PNG or JPEG: {Path.Combine("b", "notes.txt")}", data.Notes);
        Assert.Contains("2.png", Assert.Throws<MalformedInputException>(() => Read(new ImageOptions { Broken = BrokenImages.Refuse })).Message);
    }

    [Fact]
    public void A_model_is_not_adapted_to_a_damaged_image()
    {
        byte[] whole = PngWriter.Encode([.. Red, .. Blue], 2, 1);
        Write("a/1.png", whole);
        Write("a/2.png", whole[..^20]);
        Write("b/1.png", whole);
        var adaptation = new ModelAdaptation(Read(new ImageOptions()).Schema);

        IReadOnlyList<string> warnings = adaptation.AddAll(network => NetworkInputs.Open(network, _directory.Path));

        Assert.Equal(2, adaptation.Rows);
        Assert.StartsWith($"{Path.Combine("a", "2.png")} is skipped: ", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_anywhere_in_a_file_costs_that_file_at_most()
    {
        byte[] pixels = [.. Enumerable.Range(0, 24 * 24 * 3).Select(i => (byte)(i * 31))];
        foreach ((string name, byte[] whole) in ((string, byte[])[])[("png", PngWriter.EncodeRgb8(pixels, 24, 24, new PngWriteOptions())), ("jpg", JpegEncoder.Encode(pixels, 24, 24, 3, new JpegEncodeOptions { Progressive = true }))])
        {
            Write($"a/whole.{name}", whole);
            for (int at = 0; at < whole.Length; at += 1 + (whole.Length / 150))
            {
                byte[] damaged = [.. whole];
                damaged[at] ^= 0xFF;
                Write($"a/{at}.{name}", at % 2 == 0 ? damaged : damaged[..at]);
            }
        }

        Assert.InRange(Read(new ImageOptions { Size = [8, 8] }).Train.Count, 2, 400);
    }

    [Fact]
    public void Classes_are_those_that_the_run_has_in_its_order()
    {
        Write("hund/1.png", PngWriter.Encode(Red, 1, 1));
        Write("bird/1.png", PngWriter.Encode(Red, 1, 1));

        LabelledImages data = Read(new ImageOptions { Classes = ["dog", "cat"], Spellings = [new Spelling("hund", "dog")] });

        Assert.Equal((1, 2, 0), (data.Train.Count, data.Train.ClassCount, data.Train.Labels[0]));
        Assert.Contains("folders that do not match a class of the run are skipped: bird", data.Notes);
    }

    [Theory]
    [InlineData(1, "data_batch_1.bin", "test_batch.bin", 10)]
    [InlineData(2, "train.bin", "test.bin", 100)]
    public void The_files_of_CIFAR_are_known(int labels, string train, string test, int classes)
    {
        byte[] picture = [.. Enumerable.Repeat((byte)0, labels - 1), 7, .. Enumerable.Repeat((byte)255, 1024), .. new byte[2048]];
        Write(train, [.. picture, .. picture]);
        Write(test, picture);

        LabelledImages data = Read(new ImageOptions());

        Assert.Equal((2, 1, classes), (data.Train.Count, data.Test!.Count, data.Classes.Count));
        Assert.Equal((7, 1f, 0f), (data.Train.Labels[1], data.Train.Features[3072 + 1023], data.Train.Features[3072 + 1024]));

        Write(test, picture[1..]);
        Assert.Contains("Download the data set again", Assert.Throws<MalformedInputException>(() => Read(new ImageOptions())).Message);
    }

    private LabelledImages Read(ImageOptions options) => LabelledImages.Read(_directory.Path, options, threadsMax: 2);

    private void Write(string name, byte[] contents)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_directory.File(name))!);
        _directory.Write(name, contents);
    }
}

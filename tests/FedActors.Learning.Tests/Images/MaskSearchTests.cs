using System.Text.RegularExpressions;
using FedActors.Core;
using FedActors.Data.Examples;
using FedActors.Data.Images;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tests.Datasets;
using Sdcb.SimdCodecs.Jpeg;
using Shared;

namespace FedActors.Learning.Tests.Images;

/// <summary>In a layout, @ stands for the class, # for a number, % for a hash and ~ for one of a few people and slices.</summary>
public sealed class MaskSearchTests : IDisposable
{
    private const int Count = 12, Side = 24;

    private static readonly string[] Classes = ["clear", "lesion"], People = ["anna", "ben", "carla"];

    private readonly TemporaryDirectory _directory = new();
    private readonly Random _random = new(1);

    public enum Content { Photograph, DeepScan, Mask, LargeMask, WideDrawing, Labels }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("@/@ (#).png", "@/@ (#)_mask.png")]
    [InlineData("@/#.png", "@/gt#.png")]
    [InlineData("@/#.jpg", "@/#.png")]
    [InlineData("@/#.jpg", "@/#-Kontur.jpg")]
    [InlineData("@/#_0.png", "@/#_1.png")]
    [InlineData("@/%.png", "@/%_segmentation.png")]
    [InlineData("@/img_~.png", "@/seg_~.png")]
    [InlineData("@/#_training.png", "@/#_manual1.png")]
    [InlineData("@/images/#.jpg", "@/labels/#_m.png")]
    [InlineData("@/case #/scan.png", "@/case #/outline.png")]
    [InlineData("@/#.png", "@_masks/#.png")]
    [InlineData("train/@/#.png", "train/@/masks/#.png")]
    [InlineData("@/#.png", "lesion/#_lesion.png")]
    [InlineData("@/#.png", "@/#_mask.png", Content.DeepScan)]
    [InlineData("@/#.png", "@/#_mask.png", Content.Photograph, Content.Labels)]
    [InlineData("@/images/#.png", "@/masks/#.png", Content.Photograph, Content.LargeMask)]
    public void Masks_get_a_question_whose_answer_leaves_only_the_images(
        string images, string masks, Content image = Content.Photograph, Content mask = Content.Mask)
    {
        Write(images, image);
        Write(masks, mask);

        string question = Assert.Throws<MalformedInputException>(() => LabelledImages.Look(_directory.Path, new())).Message;

        string pattern = Regex.Match(question, """data.pictures.ignored = \["(.*?)"\]""").Groups[1].Value;
        LabelledImages read = Read(new ImageOptions { Ignored = [pattern] });
        Assert.Equal(Classes, read.Classes);
        Assert.Equal(Classes.Length * Count, read.Train.Count);
        Assert.True(Read(new ImageOptions { ConfirmedExamples = true, Size = [2, 2] }).Train.Count > read.Train.Count);
    }

    [Theory]
    [InlineData("@/#.png", Content.Photograph, "@/#_flipped.png", Content.Photograph)]
    [InlineData("@/#.png", Content.Photograph, "@/#_mask.png", Content.Photograph)]
    [InlineData("@/#.png", Content.Photograph, "@/#_dim.png", Content.DeepScan)]
    [InlineData("@/#.png", Content.Mask, "@/#_rotated.png", Content.Mask)]
    [InlineData("@/#.png", Content.Mask, "@/#.jpg", Content.Mask)]
    [InlineData("@/photo_#.jpg", Content.Photograph, "@/icon_%.png", Content.Mask)]
    [InlineData("@/photo_#.jpg", Content.Photograph, "@/sketch_#.png", Content.WideDrawing)]
    [InlineData("cat/#.png", Content.Photograph, "blank/#.png", Content.Mask)]
    [InlineData("with_mask/#.png", Content.Photograph, "mask/#.png", Content.Photograph)]
    [InlineData("train/@/#.png", Content.Photograph, "test/@/#_drawn.png", Content.Mask)]
    public void A_sound_folder_gets_no_question(string first, Content ofFirst, string second, Content ofSecond)
    {
        Write(first, ofFirst);
        Write(second, ofSecond);

        LabelledImages read = Read(new ImageOptions { Size = [2, 2] });

        int files = Directory.GetFiles(_directory.Path, "*", SearchOption.AllDirectories).Length;
        Assert.Equal(files, read.Train.Count + (read.Test?.Count ?? 0));
    }

    [Fact]
    public void Blank_images_among_numbered_photographs_get_no_question()
    {
        for (int number = 0; number < 120; number++)
        {
            Content content = _random.Next(3) == 0 ? Content.Mask : Content.Photograph;
            Save($"{Classes[number % 2]}/{number / 12}_{number % 12}.png", content, isEmpty: true);
        }

        Assert.Equal(120, Read(new ImageOptions()).Train.Count);
    }

    [Theory]
    [InlineData("@/#.png", "@/#_mask.png", Content.Mask, Count)]
    [InlineData("test/@/images/#.png", "test/@/masks/#.png", Content.Mask, Count)]
    [InlineData("@/#.png", "@/#_flipped.png", Content.Photograph, 2 * Count)]
    public void Masks_get_predictions_but_count_in_no_score(string images, string others, Content content, int scoredPerClass)
    {
        Write(images, Content.Photograph);
        Write(others, content);
        var predictor = new ImagePredictor(new(1, Side, Side), Classes, _directory.Path, (_, scores) => Array.Fill(scores, 0.5))
        {
            Depth = ImageDepth.Full,
        };

        Prediction[] predictions = [.. predictor.Run()];

        Assert.Equal(2 * Count * Classes.Length, predictions.Count(each => each.Problem is null));
        Assert.Equal(scoredPerClass * Classes.Length, predictions.Count(each => each.Truth >= 0));
        Assert.Equal(content == Content.Mask, predictor.Notes is [_]);
    }

    private LabelledImages Read(ImageOptions options) => LabelledImages.Read(_directory.Path, options, threadsMax: 1);

    private void Write(string layout, Content content)
    {
        foreach ((string name, int number) in Classes.SelectMany(_ => Enumerable.Range(1, Count), (name, at) => (name, at)))
        {
            string path = layout.Replace("@", name).Replace("#", $"{number}")
                .Replace("%", new Random(number).GetHexString(32)).Replace("~", $"{People[number % 3]}_{number / 3}");
            Save(path, content, isEmpty: name == "clear");
        }
    }

    private void Save(string path, Content content, bool isEmpty)
    {
        int height = content == Content.LargeMask ? 2 * Side : Side, width = content == Content.WideDrawing ? 2 * Side : height;
        int radius = isEmpty ? 0 : _random.Next(3, 9);
        int Shade(int at) => content switch
        {
            Content.Photograph => _random.Next(60, 200),
            Content.DeepScan => _random.Next(1030, 1100),
            Content.Labels => at / 100,
            _ => double.Hypot((at % width) - 11, (at / width) - 11) < radius ? 255 : 0,
        };
        int[] pixels = [.. Enumerable.Range(0, height * width).Select(Shade)];
        PngFile.Save(_directory.File(path), path.EndsWith(".jpg", StringComparison.Ordinal)
            ? JpegEncoder.Encode([.. pixels.Select(pixel => (byte)pixel)], width, height, 1)
            : PngFile.Encode(pixels, width, bits: content == Content.DeepScan ? 16 : 8));
    }
}

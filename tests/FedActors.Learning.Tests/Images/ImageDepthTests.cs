using FedActors.Data.Examples;
using FedActors.Data.Images;
using FedActors.Learning.Datasets;
using Shared;

namespace FedActors.Learning.Tests.Images;

public sealed class ImageDepthTests
{
    private const int Side = 5, Pixels = Side * Side;

    public static TheoryData<int, int> Layouts => new MatrixTheoryData<int, int>([1, 2, 3, 4], [1, 3]);

    [Theory]
    [MemberData(nameof(Layouts))]
    public void Every_layout_keeps_its_sixteen_bits(int stored, int read)
    {
        int[] samples = Draw(stored, ushort.MaxValue);
        double Composite(int pixel, int colour)
        {
            double opacity = stored % 2 == 0 ? samples[(stored * pixel) + stored - 1] / 65535.0 : 1;
            return (opacity * samples[(stored * pixel) + (stored < 3 ? 0 : colour)] / 65535) + 1 - opacity;
        }

        double Expect(int at) => read == 3
            ? Composite(at % Pixels, at / Pixels)
            : (0.299 * Composite(at, 0)) + (0.587 * Composite(at, 1)) + (0.114 * Composite(at, 2));

        float[] pixels = Read(PngFile.Encode(samples, Side, stored, bits: 16), read);

        Assert.All(pixels, (pixel, at) => Assert.Equal(Expect(at), pixel, tolerance: 0.05 / 65535));
    }

    [Theory]
    [MemberData(nameof(Layouts))]
    public void An_image_is_the_same_at_sites_that_store_it_with_eight_and_with_sixteen_bits(int stored, int read)
    {
        int[] samples = Draw(stored, byte.MaxValue);

        float[] deep = Read(PngFile.Encode([.. samples.Select(sample => 257 * sample)], Side, stored, bits: 16), read);

        Assert.Equal(Read(PngFile.Encode(samples, Side, stored), read), deep, (one, other) => Math.Abs(one - other) < 1e-6);
    }

    [Theory]
    [MemberData(nameof(Layouts))]
    public void A_model_of_an_earlier_release_gets_the_high_bytes(int stored, int read)
    {
        int[] samples = Draw(stored, ushort.MaxValue);

        float[] pixels = Read(PngFile.Encode(samples, Side, stored, bits: 16), read, ImageDepth.HighByte);

        Assert.Equal(Read(PngFile.Encode([.. samples.Select(sample => sample >> 8)], Side, stored), read), pixels);
    }

    [Fact]
    public void A_smaller_image_keeps_the_low_bytes_too()
    {
        var pixel = new float[1];

        ImageFile.Read(PngFile.Encode([1030, 1050, 1070, 1090], width: 2, bits: 16), new PictureShape(1, 1, 1), pixel);

        Assert.Equal(1060, 65535 * pixel[0], tolerance: 0.05);
    }

    private static int[] Draw(int channels, int white)
    {
        var random = new Random(channels);
        return [.. Enumerable.Range(0, channels * Pixels).Select(_ => random.Next(white + 1))];
    }

    private static float[] Read(byte[] file, int channels, ImageDepth depth = ImageDepth.Full)
    {
        var pixels = new float[channels * Pixels];
        ImageFile.Read(file, new PictureShape(channels, Side, Side), pixels, depth);
        return pixels;
    }
}

namespace FedActors.Data.Images;

/// <summary>Tells a photograph or a scan from a map of labels, at any size and contrast.</summary>
/// <param name="Share">The share of the pixels that have none of the image's most frequent shades.</param>
/// <param name="Proportion">The width divided by the height.</param>
internal sealed record ImageDetail(double Share, double Proportion)
{
    private const int ShadesMax = 8, PixelsMax = 4096;

    // A prime step spreads the sample over all rows and columns.
    private const long Step = 1_000_003;

    // Lossy compression adds ripples of about this height to black and white areas.
    private const float Ripple = 0.1f;

    /// <summary>Returns null for a file that cannot be read, which is reported when the folder is loaded.</summary>
    public static ImageDetail? Measure(string path)
    {
        try
        {
            byte[] file = File.ReadAllBytes(path);
            (int height, int width) = ImageFile.SizeOf(file);
            var pixels = new float[height * width];
            ImageFile.Read(file, new PictureShape(1, height, width), pixels);
            return new ImageDetail(MeasureShare(pixels, ImageFile.IsLossy(file) ? Ripple : 0), (double)width / height);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static double MeasureShare(float[] pixels, float ripple)
    {
        float Smooth(float shade) => Math.Min(shade, 1 - shade) <= ripple ? MathF.Round(shade) : shade;
        int count = Math.Min(pixels.Length, PixelsMax);
        int frequent = Enumerable.Range(0, count).CountBy(i => Smooth(pixels[i * Step % pixels.Length]))
            .Select(shade => shade.Value).OrderDescending().Take(ShadesMax).Sum();
        return 1 - ((double)frequent / count);
    }
}

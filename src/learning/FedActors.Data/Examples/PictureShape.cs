namespace FedActors.Learning.Datasets;

/// <summary>The layout of an image in a row of features: channel by channel, each in row-major order, as in PyTorch.</summary>
/// <param name="Channels">1 for greyscale; 3 for red, green and blue.</param>
internal sealed record PictureShape(int Channels, int Height, int Width)
{
    public int Length => checked(Channels * Height * Width);

    /// <summary>
    /// Converts the [channels, height, width] list used in settings and the trainer protocol. Returns null for any other list.
    /// </summary>
    public static PictureShape? Of(IReadOnlyList<int>? sizes) => sizes is [int channels, int height, int width] ? new PictureShape(channels, height, width) : null;

    public static PictureShape? Square(int pixels) => (int)Math.Sqrt(pixels) is var side && side * side == pixels ? new PictureShape(1, side, side) : null;

    public int[] ToArray() => [Channels, Height, Width];

    public override string ToString() => $"{Channels} x {Height} x {Width}";
}
